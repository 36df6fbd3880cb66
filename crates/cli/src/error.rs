//! Expected errors and their exit codes.

use std::io::{self, Write as _};

use nats_hindsight_analyzer::engine::EngineError;
use nats_hindsight_analyzer::plain;
use nats_hindsight_export::ExportError;
use nats_hindsight_model::intake::IntakeError;
use nats_hindsight_settings::SettingsError;
use nats_hindsight_settings::range::EmptyRange;
use nats_hindsight_snapshot::secrets::{Content, quotable};

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// The arguments are wrong or do not fit together.
    #[error("{0}")]
    Usage(String),
    /// The settings are wrong.
    #[error(transparent)]
    Settings(#[from] SettingsError),
    /// No input could be opened.
    #[error(transparent)]
    Intake(#[from] IntakeError),
    /// A saved report cannot be used.
    #[error("{0}")]
    Report(String),
    /// The engine could not start.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// A result could not be written.
    #[error(
        "cannot write {what}: {source}; check that the folder exists, that you may write to it, \
         and that the disk has space"
    )]
    Write { what: String, source: io::Error },
}

impl From<EmptyRange> for CliError {
    fn from(error: EmptyRange) -> Self {
        Self::Usage(error.to_string())
    }
}

impl From<ExportError> for CliError {
    /// For rows that are taken from memory. Who writes them to files names these.
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::Engine(error) => error.into(),
            ExportError::Write(source) => Self::Write { what: "to memory".to_owned(), source },
        }
    }
}

impl CliError {
    /// Standard output could not be written.
    pub(crate) fn stdout(source: io::Error) -> Self {
        Self::Write { what: "to standard output".to_owned(), source }
    }

    /// The reader closed the pipe because it had seen enough. That is not a failure.
    fn is_broken_pipe(&self) -> bool {
        matches!(self, Self::Write { source, .. } if source.kind() == io::ErrorKind::BrokenPipe)
    }

    /// The exit code: 3 if the input cannot be read, 2 if the command can be corrected.
    pub(crate) fn code(&self) -> u8 {
        match self {
            broken if broken.is_broken_pipe() => 0,
            Self::Intake(_) | Self::Report(_) => 3,
            Self::Usage(_) | Self::Settings(_) | Self::Engine(_) | Self::Write { .. } => 2,
        }
    }

    /// Prints the error to standard error.
    pub(crate) fn print(&self) {
        if self.is_broken_pipe() {
            return;
        }
        print_message("error", &self.to_string());
        if let Self::Settings(SettingsError::Config(error)) = self {
            // If standard error is closed, there is nowhere to report it.
            let _ = writeln!(anstream::stderr(), "{}", quotable(Content::Text, &error.excerpt()));
        }
    }
}

/// Prints one line to standard error. Masks and escapes the text, which may come from a recording.
pub(crate) fn print_message(kind: &str, text: &str) {
    let text = quotable(Content::Name, text);
    let _ = writeln!(anstream::stderr(), "{kind}: {}", plain::Untrusted(&text));
}
