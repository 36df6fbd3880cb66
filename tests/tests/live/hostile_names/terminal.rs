//! The effect of an output on a terminal.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Stdio};

use nats_hindsight_tests::verdicts::{SCALED, as_arguments};
use unicode_width::UnicodeWidthStr;

/// The maximum number of columns of a line.
pub(crate) const WIDEST: usize = 80;

/// The output of a run.
pub(crate) struct Printed {
    pub(crate) code: i32,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// Runs the binary, with colour or without.
pub(crate) fn hindsight<S: AsRef<OsStr>>(args: &[S], colour: bool) -> Printed {
    let mut command = Command::new(nats_hindsight_testkit::hindsight().unwrap());
    command.args(args).stdin(Stdio::null()).env_remove("NO_COLOR").env_remove("CLICOLOR_FORCE");
    if colour {
        command.env("CLICOLOR_FORCE", "1");
    }
    let output = command.output().unwrap();
    Printed {
        code: output.status.code().unwrap(),
        out: String::from_utf8(output.stdout).unwrap(),
        err: String::from_utf8(output.stderr).unwrap(),
    }
}

/// The output for an input, with all checks. The command may have options of its own.
pub(crate) fn printed(input: &Path, command: &str, format: &str, colour: bool) -> String {
    let path = input.display().to_string();
    let scaled = as_arguments(SCALED);
    let mut args: Vec<&str> =
        command.split(' ').chain([path.as_str(), "--format", format]).collect();
    if command.starts_with("analyze") {
        args.extend(scaled.iter().map(String::as_str));
        args.extend(["--fail-on", "never"]);
    }
    let printed = hindsight(&args, colour);
    assert_eq!(printed.code, 0, "{}", printed.err);
    assert_harmless(&printed.err, command);
    printed.out
}

/// Whether a character does more than being printed. This list is not shared with the product,
/// which might lack a character.
pub(crate) fn is_harmful(c: char) -> bool {
    let hidden = "\u{ad}\u{34f}\u{61c}\u{feff}\u{2028}\u{2029}";
    c.is_control()
        || hidden.contains(c)
        || matches!(u32::from(c), 0x200b..=0x200f | 0x202a..=0x202e | 0x2060..=0x206f
            | 0xe0000..=0xe0fff)
}

/// Fails if a text contains a control character other than a line break, or a line that is a
/// command of a build system.
pub(crate) fn assert_harmless(text: &str, what: &str) {
    let found = text.chars().find(|c| *c != '\n' && is_harmful(*c));
    let line = text.lines().find(|line| line.chars().any(is_harmful));
    assert_eq!(found, None, "{what}: {line:?}");
    assert!(!text.lines().any(|line| line.trim_start().starts_with("::")), "{what}: {text}");
}

/// Removes our own colours: `ESC [ numbers m`.
pub(crate) fn without_colour(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text;
    while let Some(at) = rest.find("\u{1b}[") {
        let (before, sequence) = rest.split_at(at);
        out.push_str(before);
        let end = sequence[2..].find(|c: char| !c.is_ascii_digit() && c != ';').map(|end| end + 2);
        let end = end.filter(|end| sequence[*end..].starts_with('m')).unwrap();
        rest = &sequence[end + 1..];
    }
    out + rest
}

/// Width of a text on a terminal.
pub(crate) fn columns(text: &str) -> usize {
    text.width()
}

/// Whether a line fits the terminal. A command is never broken, so that it can be copied.
pub(crate) fn fits(line: &str) -> bool {
    columns(line) <= WIDEST || line.trim_start().starts_with("nats ")
}

/// The part of a line from one column to another.
pub(crate) fn slice(line: &str, from: usize, to: usize) -> String {
    let mut at = 0;
    let mut out = String::new();
    for c in line.chars() {
        if at >= from && at < to {
            out.push(c);
        }
        at += columns(&c.to_string());
    }
    out
}
