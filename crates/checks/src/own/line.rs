//! A command line in a step: its words as a shell reads them, and what it becomes for a row.

use nats_hindsight_model::rows::TableKind;

use super::table::Table;
use super::template::{About, Part, Placeholders};
use crate::report::{Command, Invocation};

/// Subcommands of the `nats` tool that only read.
const READING: &str =
    "info report ls list state view get find subjects check ping rtt stats status history graph";

/// Subcommands of the `nats` tool that change the system.
const CHANGING: &str = "add create edit update rm del delete purge rmm seal copy cp restore put \
    pause resume unpin reset next step-down stepdown peer-remove balance kick reload compact \
    revert pub publish";

/// How many words after `nats` can be subcommands: `nats stream cluster step-down`.
const SUBCOMMANDS: usize = 3;

#[derive(Debug)]
pub(super) struct Line {
    words: Vec<Word>,
    /// Whether it has a pipe, a redirection or a variable, which a list of arguments cannot express.
    needs_shell: bool,
    /// Whether it is a command of the `nats` tool that is known to change the system.
    pub(super) changes: bool,
}

#[derive(Debug)]
struct Word {
    /// As it is written, with the white space in front of it.
    written: String,
    parts: Vec<Part>,
}

/// Whether these words are a command of the `nats` tool, and not a sentence about "the nats server".
pub(super) fn is_of_nats(words: &[&str]) -> bool {
    has_subcommand(words, READING) || has_subcommand(words, CHANGING)
}

fn has_subcommand(words: &[&str], all: &str) -> bool {
    let ["nats", rest @ ..] = words else { return false };
    // A name behind `nats stream info` may read like a subcommand.
    let is_in = |list: &str, word: &str| list.split(' ').any(|known| known == word);
    let is_known = |word: &&&str| is_in(READING, word) || is_in(CHANGING, word);
    let first = rest.iter().filter(|word| !word.starts_with('-')).take(SUBCOMMANDS).find(is_known);
    first.is_some_and(|word| is_in(all, word))
}

impl Line {
    pub(super) fn read(text: &str, placeholders: &mut Placeholders) -> Self {
        let (split, needs_shell) = split(text);
        let values: Vec<&str> = split.iter().map(|(_, value)| value.as_str()).collect();
        let mut words = Vec::new();
        for (at, (written, value)) in split.iter().enumerate() {
            if value == "{}" && placeholders.table == Table::Replies(TableKind::Consumers) {
                let name = |key: &&'static str| Word {
                    written: format!(" {{{key}}}"),
                    parts: vec![Part::Name(key)],
                };
                words.extend(names_of_consumer(&values[..at]).iter().map(name));
            } else {
                words.push(Word { written: written.clone(), parts: placeholders.read(value) });
            }
        }
        Self { words, needs_shell, changes: has_subcommand(&values, CHANGING) }
    }

    /// The command for a row; `None` if it needs a shell or a value that the row lacks, or if a name would change
    /// its meaning.
    pub(super) fn command(&self, about: About<'_>) -> Option<Command> {
        // Such a name moves behind `--`, and so would the value of a flag that is a word of its own.
        let is_moved = |word: &Word| word.looks_like_option(about);
        let has_value = |pair: &[Word]| {
            pair[0].is_flag() && !pair[0].written.contains('=') && !pair[1].is_flag()
        };
        let is_torn = self.words.iter().any(is_moved) && self.words.windows(2).any(has_value);
        if self.needs_shell || is_torn {
            return None;
        }
        self.words.iter().try_fold(Command::new(""), |command, word| {
            let value = word.value(about)?;
            Some(match value.split_once('=').filter(|_| word.is_flag()) {
                _ if word.is_fixed() => command.word(&value),
                Some((flag, value)) => command.flag(flag, value),
                None => command.arg(&value),
            })
        })
    }

    /// The line as text, with its values quoted. A placeholder stays if its value is missing, or if a program
    /// would take it for a flag or a file of arguments.
    pub(super) fn text(&self, about: About<'_>) -> String {
        let word = |word: &Word| {
            let written = word.written.trim_start();
            let is_filled = !word.is_fixed() && !word.looks_like_option(about);
            let Some(value) = word.value(about).filter(|_| is_filled) else {
                return word.written.clone();
            };
            let quoted = Invocation { command: vec![value], ..Invocation::default() }.line();
            format!("{}{quoted}", &word.written[..word.written.len() - written.len()])
        };
        self.words.iter().map(word).collect()
    }
}

impl Word {
    fn is_fixed(&self) -> bool {
        self.parts.iter().all(|part| matches!(part, Part::Text(_)))
    }

    fn is_flag(&self) -> bool {
        matches!(self.parts.first(), Some(Part::Text(text)) if text.starts_with('-'))
    }

    /// Whether a name makes it look like a flag or a file of arguments.
    fn looks_like_option(&self, about: About<'_>) -> bool {
        let is_risky = |value: String| value.starts_with(['-', '@']);
        !self.is_fixed() && !self.is_flag() && self.value(about).is_some_and(is_risky)
    }

    fn value(&self, about: About<'_>) -> Option<String> {
        self.parts.iter().map(|part| part.argument(about)).collect()
    }
}

/// What `{}` stands for behind these words, if the subject is a consumer.
fn names_of_consumer(before: &[&str]) -> &'static [&'static str] {
    let mut words = before.iter().copied().filter(|word| !word.starts_with('-'));
    match [(); 5].map(|()| words.next()) {
        [Some("nats"), Some("stream" | "str" | "s"), ..]
        | [Some("nats"), Some(_), Some("ls" | "list" | "report" | "find"), None, _] => &["stream"],
        [Some("nats"), Some("consumer" | "con" | "c"), Some(_), None, _]
        | [Some("nats"), Some("consumer" | "con" | "c"), Some("cluster"), Some(_), None] => {
            &["stream", "consumer"]
        }
        _ => &["consumer"],
    }
}

/// The words of a line, each as written and without its quotes, and whether it needs a shell. An operator is
/// a word of its own.
fn split(text: &str) -> (Vec<(String, String)>, bool) {
    let (mut words, mut needs_shell) = (Vec::new(), false);
    let (mut word, mut quote) = ((String::new(), String::new()), None);
    let mut end = |word: &mut (String, String)| {
        if word.0.ends_with(|c: char| !c.is_whitespace()) {
            words.push(std::mem::take(word));
        }
    };
    for c in text.trim().chars() {
        // `orders.>` is a subject, and not a redirection.
        let is_operator = "|&;<>()".contains(c) && !(c == '>' && word.1.ends_with('.'));
        let (is_operator, is_space) = match quote {
            Some(_) => (false, false),
            None => (is_operator, c.is_whitespace()),
        };
        if is_operator || is_space {
            end(&mut word);
        }
        word.0.push(c);
        match (quote, c) {
            (None, '\'' | '"') => quote = Some(c),
            (Some(open), _) if open == c => quote = None,
            _ if is_space => {}
            _ => word.1.push(c),
        }
        needs_shell |= is_operator || (matches!(c, '$' | '\\') && quote != Some('\''));
        if is_operator {
            end(&mut word);
        }
    }
    end(&mut word);
    (words, needs_shell || quote.is_some())
}
