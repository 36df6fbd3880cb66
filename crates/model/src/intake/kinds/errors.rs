//! The file in which a redacted copy or a cut keeps the errors that the texts of its original quote.

use std::io;

use nats_hindsight_bundle::quoted::{MAX_ERRORS, Quote, QuotedError};
use serde::{Deserialize, Serialize};

use super::{Candidate, Found};
use crate::intake::input::Outcome;

const MAX_BYTES: u64 = 4 << 20;

/// The errors of one text. Its only key tells the file from others.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ErrorFile {
    /// In the order of their lines.
    #[serde(rename = "hindsight_quoted_errors")]
    pub quotes: Vec<Quote>,
}

impl ErrorFile {
    /// The name of the file at a position among those of a copy.
    pub fn name(at: usize) -> String {
        format!("errors-{:04}.json", at + 1)
    }

    /// Writes it as JSON.
    pub fn write(&self, out: &mut dyn io::Write) -> io::Result<()> {
        writeln!(out, "{}", serde_json::to_string_pretty(self)?)
    }
}

pub(super) fn begins(head: &[u8]) -> bool {
    let inside = head.trim_ascii_start().strip_prefix(b"{");
    inside.is_some_and(|it| it.trim_ascii_start().starts_with(b"\"hindsight_quoted_errors\""))
}

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let ErrorFile { quotes } = serde_json::from_slice(&file.input.read_up_to(MAX_BYTES)?)?;
    if quotes.len() > MAX_ERRORS {
        return Err(io::Error::other(format!("it lists more than {MAX_ERRORS} errors")));
    }
    Ok(Some(Found {
        kind: "replies",
        outcome: Outcome::read("the errors that a text of the original quotes"),
        errors: quotes.into_iter().map(|it| QuotedError::new(it, file.catalogue())).collect(),
        ..Found::default()
    }))
}
