//! Finds the command line above an output, which names what an output without a heading is about.

use super::lines::{Line, is_one_of};

/// The last lines that were not part of an output.
#[derive(Default)]
pub(super) struct Recent<'a> {
    lines: [&'a str; 4],
    next: usize,
}

/// A call of the tool, without its flags.
pub(crate) struct Command<'a> {
    pub(crate) words: Vec<&'a str>,
}

pub(crate) const STREAM: &str = "stream|str|st|s";
pub(crate) const CONSUMER: &str = "consumer|con|cons|obs|c";
pub(super) const SERVER: &str = "server|srv|sys|system";

/// Longer lines are prose or data.
const MAX_COMMAND: usize = 512;

impl<'a> Recent<'a> {
    pub(super) fn push(&mut self, line: Line<'a>) {
        self.lines[self.next] = line.text;
        self.next = (self.next + 1) % self.lines.len();
    }

    /// The nearest command, with the answers to its questions as arguments.
    pub(super) fn command(&self) -> Option<Command<'a>> {
        let mut answers = Vec::new();
        for back in 1..=self.lines.len() {
            let line = self.lines[(self.next + self.lines.len() - back) % self.lines.len()];
            if line.starts_with("? Select a ") {
                answers.extend(line.split_whitespace().nth(4));
            } else if let Some(mut command) = Command::parse(line) {
                command.words.extend(answers.iter().rev());
                return Some(command);
            }
        }
        None
    }
}

impl<'a> Command<'a> {
    pub(crate) fn parse(line: &'a str) -> Option<Self> {
        const SWITCHES: &str =
            "-a|--all|-r|--raw|-l|--leaders|--trace|--no-select|--no-context|--state|--tlsfirst";
        if line.len() > MAX_COMMAND {
            return None;
        }
        let (before, after) =
            line.rsplit_once("nats ").or_else(|| line.rsplit_once("nats.exe "))?;
        let before = before.trim_end();
        let is_typed = before.ends_with(['$', '#', '>', '%', '❯', '➜', '`', '/', '\\'])
            || before.ends_with(" --");
        if !is_typed && !before.is_empty() {
            return None;
        }
        let mut given = after.split(['`', '|', '>', ';', '#', '&']).next()?.split_whitespace();
        let mut words = Vec::new();
        while let Some(word) = given.next() {
            if !word.starts_with('-') {
                words.push(word.trim_matches(['"', '\'']));
            } else if !word.contains('=') && !is_one_of(SWITCHES, word) {
                given.next();
            }
        }
        // Without a prompt, "nats stream info output" is a caption.
        if !is_typed
            && words.len() > 2
            && words[2..].iter().all(|word| is_one_of("output|shows|says|gives", word))
        {
            words.truncate(2);
        }
        Some(Self { words })
    }

    /// Whether it is a command of a group such as [`STREAM`].
    pub(crate) fn is_about(&self, group: &str) -> bool {
        self.words.first().is_some_and(|word| is_one_of(group, word))
    }

    /// Its arguments after the subcommand, if they are exactly so many names.
    pub(super) fn names(&self, group: &str, count: usize) -> Option<&[&'a str]> {
        const VERBS: &str = "info|nfo|i|state|status|add|create|edit|update|report|ls|list";
        let is_name = |name: &&str| {
            !name.is_empty()
                && name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c))
                && !name.ends_with('.')
        };
        let [_, verb, names @ ..] = self.words.as_slice() else { return None };
        let fits = self.is_about(group) && is_one_of(VERBS, verb) && names.len() == count;
        (fits && names.iter().all(is_name)).then_some(names)
    }
}
