//! The small parts that every section uses: sentences, names, commands and severity marks.

use maud::{Markup, html};

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Invocation, Piece, Sentence, Severity};

/// A sentence with its names in bold. Backticks in its words enclose code; those in a name are part of the name.
pub(super) fn says(sentence: &Sentence) -> Markup {
    let mut spans: Vec<Vec<Markup>> = Vec::new();
    let mut span = Vec::new();
    for piece in sentence.pieces() {
        match piece {
            Piece::Name(text) => span.push(html! { b { (name(text)) } }),
            Piece::Text(text) => {
                for (at, words) in text.split('`').enumerate() {
                    if at > 0 {
                        spans.push(std::mem::take(&mut span));
                    }
                    span.push(html! { (plain::shown(words)) });
                }
            }
        }
    }
    html! {
        @for (at, parts) in spans.iter().enumerate() {
            @if at % 2 == 1 { code { @for part in parts { (part) } } }
            @else { @for part in parts { (part) } }
        }
        // A backtick without a partner stays what it is.
        @if spans.len() % 2 == 1 { "`" }
        @for part in &span { (part) }
    }
}

/// The same for text without names.
pub(super) fn prose(text: &str) -> Markup {
    says(&text.into())
}

/// A sentence with a capital letter and a full stop.
pub(super) fn in_full(sentence: &Sentence) -> Markup {
    let is_ended = match sentence.pieces().last() {
        Some(Piece::Text(text)) => text.ends_with(['.', '?', '!']),
        Some(Piece::Name(_)) => false,
        None => true,
    };
    html! { (says(&sentence.capitalized())) @if !is_ended { "." } }
}

/// A name from the recording. If it could run from right to left, `bdi` keeps that to itself.
pub(super) fn name(text: &str) -> Markup {
    let text = plain::shown(text);
    html! { @if text.is_ascii() { (text) } @else { bdi { (text) } } }
}

/// A command with what it does and the account to run it in. A step without a command has nothing here.
pub(super) fn command(run: &Invocation) -> Markup {
    let is_preview = run.command.iter().any(|word| word == "--dry-run");
    html! {
        @if !run.command.is_empty() {
            p.command.changes[run.changes] {
                small { @if run.changes { "Makes changes" } @else if is_preview { "Preview" } @else { "Check" } }
                " " (command_line(run))
                @if let Some(account) = run.run_in() { " " small { (name(&account)) } }
            }
        }
    }
}

/// A command that wraps between its words, and not after the dashes of a flag.
pub(super) fn command_line(run: &Invocation) -> Markup {
    html! {
        code {
            @for (at, word) in run.line().split(' ').enumerate() {
                @if at > 0 { " " }
                @if word.contains('-') { span { (word) } } @else { (word) }
            }
        }
    }
}

/// The mark of a severity, which differs in shape as well as in colour. It is hollow if the finding is resolved.
pub(super) fn mark(severity: Severity, is_open: bool) -> Markup {
    let word = severity.as_str();
    let label = if is_open { word.to_owned() } else { format!("{word} resolved") };
    let (fill, stroke) = if is_open { (colour(word), None) } else { ("none", Some(colour(word))) };
    html! {
        svg class="mark" width="16" height="16" role="img" aria-label=(label) {
            use href=(format!("#{word}")) class=(word) fill=(fill) stroke=[stroke] {}
        }
    }
}

/// The colour of a shape where the style does not apply.
pub(super) fn colour(word: &str) -> &'static str {
    match word {
        "critical" => "#b3261e",
        "warning" => "#c77700",
        "info" => "#2d6fb5",
        "other" => "#cfd6de",
        "ink" => "#59626e",
        "line" => "#e2e6ea",
        _ => "#edf0f3",
    }
}

#[cfg(test)]
mod tests {
    use super::{Invocation, Sentence, command, in_full, says};

    #[test]
    fn only_backticks_in_words_enclose_code() {
        let sentence = Sentence::from("set `max_age` on ").name("`<i>`").text(" or `it");
        assert_eq!(
            says(&sentence).into_string(),
            "set <code>max_age</code> on <b>`&lt;i&gt;`</b> or `it"
        );
        let around = Sentence::from("`-").name("א").text("`");
        assert_eq!(says(&around).into_string(), "<code>-<b><bdi>א</bdi></b></code>");
    }

    #[test]
    fn a_full_sentence_has_one_full_stop_and_keeps_the_case_of_settings() {
        let full = |words: &str| in_full(&words.into()).into_string();
        assert_eq!(full("start it"), "Start it.");
        assert_eq!(full("Start it."), "Start it.");
        assert_eq!(full("max_age is 0"), "max_age is 0.");
    }

    #[test]
    fn a_command_that_changes_something_says_so() {
        let words = ["nats", "stream", "purge", "<b>"].map(str::to_owned).to_vec();
        let run = Invocation { command: words, changes: true, ..Invocation::default() };
        let shown = command(&run).into_string();
        assert!(shown.contains("Makes changes") && shown.contains("'&lt;b&gt;'"), "{shown}");
        assert_eq!(command(&Invocation::default()).into_string(), "");
    }
}
