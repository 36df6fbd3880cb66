//! Prints results.

use std::io::{self, IsTerminal as _};

use clap::ValueEnum;
use jiff::Timestamp;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_model::intake::UNKNOWN_TIME;
use nats_hindsight_render::markdown;

use crate::error::CliError;

/// When to use colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Color {
    /// On a terminal, unless `NO_COLOR` is set.
    #[default]
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

/// Formats of what changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// For a terminal.
    #[default]
    Text,
    /// For programs.
    Json,
    /// For a ticket or a change request.
    Markdown,
}

impl Format {
    /// What an entry of a list begins with.
    pub(crate) fn bullet(self) -> &'static str {
        if self == Self::Markdown { "- " } else { "" }
    }

    /// A sentence, escaped for this format.
    pub(crate) fn prose(self, says: &Sentence) -> String {
        if self == Self::Markdown { markdown::prose(says) } else { plain::shown(&says.to_string()) }
    }
}

/// Digits of an id that are shown. The beginning of an id is enough wherever one is asked for.
const SHORT: usize = 4;

/// A line about something that happened at a time in RFC 3339.
pub(crate) fn event_line(time: &str, mark: &str, id: &str, says: &str) -> String {
    let time = match time.parse::<Timestamp>() {
        Ok(time) if time == UNKNOWN_TIME => format!("{:19}", "time unknown"),
        _ => time.get(..19).unwrap_or(time).replace('T', " "),
    };
    let id = id.get(..SHORT).unwrap_or_default();
    format!("{time}  {mark:<8}  {id:<SHORT$}  {says}\n")
}

/// The start of an epoch to the second, followed by `zone` if it is known.
pub(crate) fn epoch_time(time: Timestamp, zone: &str) -> String {
    if time == UNKNOWN_TIME {
        return "an unknown time".to_owned();
    }
    format!("{}{zone}", time.strftime("%Y-%m-%d %H:%M:%S"))
}

impl Color {
    fn choice(self) -> anstream::ColorChoice {
        match self {
            Self::Auto => anstream::ColorChoice::Auto,
            Self::Always => anstream::ColorChoice::Always,
            Self::Never => anstream::ColorChoice::Never,
        }
    }
}

/// Prints a result. `render` gets whether to use colour.
pub(crate) fn print(color: Color, render: impl FnOnce(bool) -> String) -> Result<(), CliError> {
    let out = anstream::AutoStream::new(io::stdout().lock(), color.choice());
    if out.current_choice() == anstream::ColorChoice::Never {
        // Not through the stream: it drops control characters, which JSON may contain.
        write(out.into_inner(), &render(false))
    } else {
        write(out, &render(true))
    }
}

/// Prints text without colour.
pub(crate) fn print_plain(text: &str) -> Result<(), CliError> {
    write(io::stdout().lock(), text)
}

/// Prints an event of a command that runs until it is stopped. Here a closed pipe is an error,
/// which ends the command quietly.
pub(crate) fn print_event(text: &str) -> Result<(), CliError> {
    send(io::stdout().lock(), text).map_err(CliError::stdout)
}

/// The outcome of printing a result. A reader that closes the pipe has seen enough: the command goes
/// on, because its exit code and its files still count.
pub(crate) fn printed(result: io::Result<()>) -> Result<(), CliError> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => result.map_err(CliError::stdout),
    }
}

fn write(out: impl io::Write, text: &str) -> Result<(), CliError> {
    printed(send(out, text))
}

fn send(mut out: impl io::Write, text: &str) -> io::Result<()> {
    out.write_all(text.as_bytes()).and_then(|()| out.flush())
}

/// Columns of a line where there is no terminal.
const COLUMNS: usize = 80;

pub(crate) fn columns() -> usize {
    let size = io::stdout().is_terminal().then(terminal_size::terminal_size).flatten();
    size.map_or(COLUMNS, |(width, _)| usize::from(width.0))
}
