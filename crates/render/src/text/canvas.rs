//! The page that the text report is written on. Text gets into it only through this module.

use anstyle::{AnsiColor, Style};

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Invocation, Severity};

/// Columns of a line.
pub(super) const COLUMNS: usize = 80;

/// Columns before the rows of a finding.
pub(super) const INDENT: usize = 4;

/// The style of a piece of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Strong,
    Faint,
    Of(Severity),
}

impl Tone {
    fn style(self) -> Style {
        match self {
            Self::Plain => Style::new(),
            Self::Strong => Style::new().bold(),
            Self::Faint => Style::new().dimmed(),
            Self::Of(Severity::Critical) => AnsiColor::Red.on_default().bold(),
            Self::Of(Severity::Warning) => AnsiColor::Yellow.on_default().bold(),
            Self::Of(Severity::Info) => AnsiColor::Cyan.on_default(),
        }
    }
}

/// A page under construction. It escapes all text that it is given, and adds styles after that.
pub(super) struct Canvas {
    out: String,
    styled: bool,
    columns: usize,
}

impl Canvas {
    pub(super) fn new(styled: bool) -> Self {
        Self { out: String::new(), styled, columns: COLUMNS }
    }

    /// The same page with lines of another length.
    pub(super) fn with_columns(self, columns: usize) -> Self {
        Self { columns, ..self }
    }

    pub(super) fn columns(&self) -> usize {
        self.columns
    }

    /// How many lines the page has so far.
    pub(super) fn lines(&self) -> usize {
        self.out.lines().count()
    }

    pub(super) fn into_text(self) -> String {
        self.out
    }

    /// An empty line.
    pub(super) fn blank(&mut self) {
        self.out.push('\n');
    }

    /// One line of several pieces, cut where the line ends.
    pub(super) fn line(&mut self, indent: usize, pieces: &[(Tone, &str)]) {
        // GitHub Actions runs a line that begins with `::` as a command, and a name can begin a line.
        let mut signs = pieces.iter().flat_map(|(_, text)| text.chars()).skip_while(|c| *c == ' ');
        let is_command = signs.next() == Some(':') && signs.next() == Some(':');
        self.out.extend(std::iter::repeat_n(' ', indent.saturating_sub(is_command.into())));
        self.out.extend(is_command.then_some('\\'));
        let mut room = self.columns.saturating_sub(indent);
        let last = pieces.len().saturating_sub(1);
        for (i, (tone, text)) in pieces.iter().enumerate() {
            let mut text = plain::cut(text, room);
            if i == last {
                text.truncate(text.trim_end().len());
            }
            room = room.saturating_sub(plain::width(&text));
            self.push(*tone, &text);
        }
        self.out.push('\n');
    }

    /// A heading.
    pub(super) fn heading(&mut self, text: &str) {
        self.blank();
        self.wrapped(0, Tone::Strong, text);
    }

    /// A paragraph.
    pub(super) fn paragraph(&mut self, indent: usize, text: &str) {
        self.wrapped(indent, Tone::Plain, text);
    }

    /// Text in one style, on as many lines as it needs.
    pub(super) fn wrapped(&mut self, indent: usize, tone: Tone, text: &str) {
        for line in wrap(text, self.columns.saturating_sub(indent)) {
            self.line(indent, &[(tone, &line)]);
        }
    }

    /// Says how many entries of a list are not shown, and where they are.
    pub(super) fn rest(&mut self, total: usize, shown: usize, place: &str) {
        if total > shown {
            let text = format!("… and {} more {place}", total - shown);
            self.line(2, &[(Tone::Faint, &text)]);
        }
    }

    /// A paragraph behind a label, wrapped beside it.
    pub(super) fn labelled(&mut self, indent: usize, label: &str, text: &str) {
        let beside = indent + LABEL;
        for (i, line) in wrap(text, self.columns.saturating_sub(beside)).iter().enumerate() {
            let label = plain::pad(if i == 0 { label } else { "" }, LABEL);
            self.line(indent, &[(Tone::Faint, &label), (Tone::Plain, line)]);
        }
    }

    /// A command, with its account at the right or above it. It is never cut or wrapped, so that it can be copied.
    pub(super) fn command(&mut self, indent: usize, run: &Invocation) {
        if run.command.is_empty() {
            return;
        }
        let line = plain::shown(&run.line());
        let notes =
            run.run_in().into_iter().chain(run.changes.then(|| "changes the system".to_owned()));
        let note = plain::shown(&notes.collect::<Vec<_>>().join(", "));
        // Whoever copies the whole line must not hand a shell an account name with `$(…)` in it.
        let is_inert = note.chars().all(|c| c.is_alphanumeric() || " ,._-".contains(c));
        let note = if note.is_empty() { note } else { format!("({note})") };
        let used = indent + plain::width(&line) + plain::width(&note);
        let space = self
            .columns
            .checked_sub(used)
            .filter(|space| *space > 0 && is_inert && !note.is_empty());
        if space.is_none() {
            self.wrapped(indent, Tone::Faint, &note);
        }
        self.out.extend(std::iter::repeat_n(' ', indent));
        self.push(Tone::Strong, &line);
        if let Some(space) = space {
            self.out.extend(std::iter::repeat_n(' ', space));
            self.push(Tone::Faint, &note);
        }
        self.out.push('\n');
    }

    fn push(&mut self, tone: Tone, safe: &str) {
        let style = if self.styled { tone.style() } else { Style::new() };
        self.out.push_str(&style.render().to_string());
        self.out.push_str(safe);
        self.out.push_str(&style.render_reset().to_string());
    }
}

/// Columns of a label and the space behind it.
pub(super) const LABEL: usize = 10;

/// Breaks text at spaces into lines of at most `columns`. A longer word goes on in the next line, because two names
/// that were shortened could look alike.
pub(super) fn wrap(text: &str, columns: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut used = 0;
    for word in words(text).iter().flat_map(|word| pieces(word, columns)) {
        let width = plain::width(&word);
        if used > 0 && used + 1 + width > columns {
            lines.push(std::mem::take(&mut line));
            used = 0;
        }
        if used > 0 {
            line.push(' ');
            used += 1;
        }
        line.push_str(&word);
        used += width;
    }
    if !line.is_empty() {
        lines.push(line);
    }
    lines
}

/// The words of a text. `95 %` and `ORDERS > billing` are one word each.
fn words(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in text.split(' ').filter(|word| !word.is_empty()) {
        match words.last_mut() {
            Some(last) if word.starts_with('%') || word == ">" || last.ends_with(" >") => {
                last.push(' ');
                last.push_str(word);
            }
            _ => words.push(word.to_owned()),
        }
    }
    words
}

/// A word as it is shown, in pieces of at most `columns`.
fn pieces(word: &str, columns: usize) -> Vec<String> {
    if !word.is_empty() && plain::width(word) <= columns {
        return vec![plain::shown(word)];
    }
    let (mut pieces, mut line) = (Vec::new(), String::new());
    for c in word.chars().map(|c| plain::shown(c.encode_utf8(&mut [0; 4]))) {
        if !line.is_empty() && plain::width(&line) + plain::width(&c) > columns {
            // A path or a subject is easier to read if it breaks after a dot.
            let dot = line.rfind(['.', ',']).map(|at| at + 1).filter(|at| *at > line.len() / 2);
            let rest = line.split_off(dot.unwrap_or(line.len()));
            pieces.push(std::mem::replace(&mut line, rest));
        }
        line.push_str(&c);
    }
    pieces.push(line);
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_is_longer_than_a_terminal() {
        let mut canvas = Canvas::new(false);
        let hostile = format!("a\u{1b}[2J\nb {} 注文 {}", "x".repeat(200), "y ".repeat(90));
        canvas.paragraph(4, &hostile);
        canvas.labelled(2, "label", &hostile);
        canvas.line(7, &[(Tone::Strong, &hostile), (Tone::Plain, "end")]);
        for line in canvas.into_text().lines() {
            assert!(plain::width(line) <= COLUMNS, "{line}");
            assert_eq!(plain::shown(line), line);
        }
    }

    #[test]
    fn no_name_begins_a_line_as_a_workflow_command() {
        let mut canvas = Canvas::new(false);
        canvas.paragraph(2, &format!("{}::error::x", "a".repeat(COLUMNS - 2)));
        canvas.line(0, &[(Tone::Plain, " "), (Tone::Plain, "::error::x")]);
        let text = canvas.into_text();
        assert_eq!(text.matches("::error::x").count(), 2);
        assert!(text.lines().all(|line| !line.trim_start().starts_with("::")), "{text}");
    }

    #[test]
    fn styles_come_after_escaping() {
        let mut canvas = Canvas::new(true);
        canvas.line(0, &[(Tone::Of(Severity::Warning), "\u{1b}[31mred")]);
        let text = canvas.into_text();
        assert!(text.contains("\\u{1b}[31mred"), "{text}");
        assert!(text.starts_with('\u{1b}') && text.ends_with("\u{1b}[0m\n"), "{text}");
    }
}
