//! The files of a run in words: how many were read, and what became of each.

use nats_hindsight_analyzer::report::{FileState, Input, Outcome};

/// The states in the order in which files are listed, each with its name.
const STATES: [(FileState, &str); 4] = [
    (FileState::NotRead, "not read"),
    (FileState::PartlyRead, "read in part"),
    (FileState::Read, "read"),
    (FileState::Ignored, "ignored"),
];

/// One file.
pub(crate) struct File<'a> {
    pub(crate) path: &'a str,
    pub(crate) digest: &'a str,
    pub(crate) state: &'static str,
    pub(crate) outcome: &'a Outcome,
}

/// All files, those inside archives included; those that were not read first, and otherwise by path.
pub(crate) fn listed(inputs: &[Input]) -> Vec<File<'_>> {
    let mut all: Vec<&Input> = inputs.iter().flat_map(Input::files).collect();
    all.sort_by_key(|input| &input.path);
    let in_state = |(state, name)| {
        let files = all.iter().filter(move |input| input.outcome.state == state);
        files.map(move |input| File {
            path: &input.path,
            digest: &input.digest,
            state: name,
            outcome: &input.outcome,
        })
    };
    STATES.into_iter().flat_map(in_state).collect()
}

/// `3 read, 1 not read, 2 ignored`; nothing if all files were read and none is redacted.
pub(crate) fn counts(inputs: &[Input]) -> Option<String> {
    let number = |state| {
        inputs.iter().flat_map(Input::files).filter(|file| file.outcome.state == state).count()
    };
    let [not_read, partly_read, read, ignored] = STATES.map(|(state, name)| (number(state), name));
    let counts =
        [read, partly_read, not_read, ignored].into_iter().filter(|(number, _)| *number > 0);
    let counts: Vec<String> = counts.map(|(number, name)| format!("{number} {name}")).collect();
    let is_redacted = inputs.iter().flat_map(Input::files).any(|file| file.outcome.redacted);
    let redacted = if is_redacted { "; names are redacted" } else { "" };
    (not_read.0 + partly_read.0 + ignored.0 > 0 || is_redacted)
        .then(|| counts.join(", ") + redacted)
}
