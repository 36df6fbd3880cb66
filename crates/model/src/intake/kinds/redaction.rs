//! The note in a redacted copy. It says what the original had and the copy lacks, because that rules out an all-clear.

use std::io;

use serde::{Deserialize, Serialize};

use super::{Candidate, Found};
use crate::intake::ENTRY_SEPARATOR;
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::intake::problem::REPORTED_TROUBLE;

/// Most bytes of a note, and most files that it may stand for.
const MAX_BYTES: u64 = 16 << 20;
const MAX_FILES: usize = 10_000;

/// The file `redacted.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RedactionNote {
    /// The release that wrote it. This field is the first one, and tells the file from others.
    pub redacted_by_hindsight: String,
    /// Tells which key was used, and nothing of that key.
    pub key_id: String,
    /// Files of the original with evidence that could not be read.
    pub not_read: usize,
    /// Files of the original that could be read only in part.
    pub partly_read: usize,
    /// The errors that the original itself reports.
    pub troubles: Vec<String>,
}

pub(super) fn begins(head: &[u8]) -> bool {
    let inside = head.trim_ascii_start().strip_prefix(b"{");
    inside.is_some_and(|it| it.trim_ascii_start().starts_with(b"\"redacted_by_hindsight\""))
}

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let input = file.input;
    let note: RedactionNote = serde_json::from_slice(&input.read_up_to(MAX_BYTES)?)?;
    let lost = [
        (note.not_read, FileState::NotRead, "a file of the original that could not be read"),
        (
            note.partly_read,
            FileState::PartlyRead,
            "a file of the original that could be read only in part",
        ),
    ];
    let lost = lost.into_iter().flat_map(|(count, state, what)| {
        let outcome = Outcome::new(state, what, "`hindsight inspect` on the original says why");
        std::iter::repeat_n(outcome, count.min(MAX_FILES))
    });
    let stand_in = |(outcome, number)| {
        InputSource::unavailable(format!("{}{ENTRY_SEPARATOR}{number}", input.name), outcome, None)
    };
    Ok(Some(Found {
        kind: "redaction",
        outcome: Outcome { redacted: true, ..Outcome::read("the note of `hindsight redact`") },
        nested: lost.zip(1_usize..).map(stand_in).collect(),
        problems: note.troubles.into_iter().map(|it| input.problem(REPORTED_TROUBLE, it)).collect(),
        ..Found::default()
    }))
}
