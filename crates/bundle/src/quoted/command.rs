//! What the command or the stack trace before an error says about it.

use super::Action;
use crate::tool::prompt::{CONSUMER, Command, STREAM};

/// Most lines that are not indented between a command, or one of its errors, and the next error.
const REACH: u32 = 4;

/// Calls of client libraries as stack traces show them, in lower case.
const CALLS: [(&str, Action); 6] = [
    ("js.publish(", Action::Publish),
    ("jetstream.publish", Action::Publish),
    ("jetstream publish", Action::Publish),
    ("jetstreamclientimpl.publish", Action::Publish),
    ("jscontext.publish", Action::Publish),
    (", in _fetch_", Action::Pull),
];

/// A command or a stack trace. All its errors are about one failure.
#[derive(Clone, Default)]
pub(super) struct Attempt {
    pub(super) line: u32,
    pub(super) stream: String,
    pub(super) consumer: String,
    pub(super) action: Action,
    /// The number of further lines that may belong to it.
    reach: u32,
    pub(super) is_command: bool,
}

impl Attempt {
    /// Moves on to a line that is not blank.
    pub(super) fn advance(&mut self, line: u32, text: &str, lower: &str) {
        let continues = text.starts_with([' ', '\t']) || lower.starts_with("caused by");
        if let Some(command) = Command::parse(text.trim()) {
            *self =
                Self { line, reach: REACH, is_command: true, ..Self::of_command(&command, text) };
        } else if lower.starts_with("traceback (") && self.reach == 0 {
            *self = Self { line, reach: REACH, ..Self::default() };
        } else if text.starts_with("$ ") || (self.reach == 0 && !continues) {
            *self = Self { line, ..Self::default() };
        } else if !continues {
            self.reach -= 1;
        }
        if let Some((_, action)) = CALLS.iter().find(|(call, _)| lower.contains(call)) {
            self.action = *action;
        }
    }

    /// Notes an error. The tool exits after one of its own, so nothing later belongs to its command.
    pub(super) fn failed(&mut self, is_final: bool) {
        self.reach = if is_final || self.reach == 0 { 0 } else { REACH };
    }

    fn of_command(command: &Command<'_>, text: &str) -> Self {
        let word = |at: usize| command.words.get(at).copied().unwrap_or_default();
        let first = if word(1) == "cluster" { 3 } else { 2 };
        let name = |at: usize| {
            let is_name = word(at).chars().all(|it| it.is_alphanumeric() || "-_".contains(it));
            if is_name { word(at).to_owned() } else { String::new() }
        };
        let mut attempt = Self::default();
        // More words than a command takes are a sentence that begins with one.
        let names = command.words.len().saturating_sub(first);
        let names_nothing = ["ls", "list", "report", "find", "restore"].contains(&word(1));
        if command.is_about(STREAM) && names <= 2 && !names_nothing {
            attempt.stream = name(first);
        } else if command.is_about(CONSUMER) && names <= 2 {
            (attempt.stream, attempt.consumer) = (name(first), name(first + 1));
            if word(1) == "next" {
                attempt.action = Action::Pull;
            }
        } else if command.is_about("kv") && names <= 3 && !name(first).is_empty() {
            attempt.stream = format!("KV_{}", name(first));
        } else if command.is_about("pub|publish")
            && text.split(' ').any(|it| ["-J", "--jetstream"].contains(&it))
        {
            attempt.action = Action::Publish;
        }
        attempt
    }
}

/// Whether a line is a command whose arguments may be any text, such as a payload or a pattern.
pub(super) fn has_free_arguments(text: &str) -> bool {
    let sends = |it: Command<'_>| {
        it.is_about("pub|publish|req|request|reply|kv|errors") || text.contains("--description")
    };
    text.starts_with("$ ") && !text.starts_with("$ nats:")
        || text.starts_with("grep ")
        || !text.contains('`')
            && (text.contains("| grep ") || Command::parse(text).is_some_and(sends))
}
