//! What stands in the way of an all-clear besides the epochs: evidence that was not read, and errors that the input
//! itself reports. Nothing says which system they are about, so they count for all.

use std::collections::BTreeSet;

use nats_hindsight_model::intake::{FileState, Intake, NOT_FETCHED, REPORTED_TROUBLE};

use crate::report::{Input, Sentence};
use crate::words::count;

/// Most troubles that the headline states.
const TROUBLES: usize = 2;

/// What the files of a run hold that no epoch does.
#[derive(Clone, Debug, Default)]
pub(crate) struct Unread {
    not_read: usize,
    partly_read: usize,
    troubles: BTreeSet<String>,
    /// The times for which metrics were asked for and not fetched.
    not_fetched: BTreeSet<String>,
}

impl Unread {
    pub(crate) fn of(intake: &Intake) -> Self {
        let inputs: Vec<Input> = intake.inputs.iter().map(Input::from).collect();
        let files = || inputs.iter().flat_map(Input::files);
        let with = |state| files().filter(|file| file.outcome.state == state).count();
        let troubles = intake.problems.iter().filter(|problem| problem.kind == REPORTED_TROUBLE);
        let gaps = || intake.problems.iter().filter(|problem| problem.kind == NOT_FETCHED);
        Self {
            not_read: with(FileState::NotRead),
            // A captures file with gaps has that state, and its problem says more.
            partly_read: with(FileState::PartlyRead).saturating_sub(gaps().count()),
            not_fetched: gaps().map(|problem| problem.text.clone()).collect(),
            troubles: troubles.map(|problem| problem.text.clone()).collect(),
        }
    }

    /// The trouble that the input states. The problems of the report have all of it.
    pub(super) fn troubles(&self) -> Option<Sentence> {
        let mut stated: Vec<String> =
            self.troubles.iter().take(TROUBLES).map(|text| split(text).0.to_owned()).collect();
        if self.troubles.len() > TROUBLES {
            let more = count(self.troubles.len() - TROUBLES, "more problem", "more problems");
            stated.push(format!("The input shows {more}"));
        }
        (!stated.is_empty()).then(|| stated.join(". ").into())
    }

    /// What to do about the first trouble, or else about the files.
    pub(super) fn step(&self) -> Option<&str> {
        if let Some(step) = self.troubles.iter().find_map(|text| split(text).1) {
            Some(step)
        } else if !self.not_fetched.is_empty() {
            Some("run `hindsight collect --prometheus` for the missing time into the same folder")
        } else if self.not_read > 0 {
            Some("send the files that could not be read again; `hindsight inspect` lists them")
        } else if self.partly_read > 0 {
            Some("send the whole output or file; `hindsight inspect` says what is missing")
        } else if self.troubles.is_empty() {
            None
        } else {
            Some("follow up on the errors that the input reports")
        }
    }

    /// The times that were not fetched. The problems of the report have those of further folders.
    pub(super) fn not_fetched(&self) -> impl Iterator<Item = Sentence> {
        self.not_fetched.iter().take(TROUBLES).map(|text| Sentence::from(text.as_str()))
    }

    /// How many files with evidence were not read.
    pub(super) fn files(&self) -> Option<Sentence> {
        let files = |number| {
            format!(
                "{} {}",
                count(number, "file", "files"),
                if number == 1 { "was" } else { "were" }
            )
        };
        Some(Sentence::from(match (self.not_read, self.partly_read) {
            (0, 0) => return None,
            (unread, 0) => format!("{} not read", files(unread)),
            (0, partly) => format!("{} read only in part", files(partly)),
            (unread, partly) => format!("{} not read, and {partly} only in part", files(unread)),
        }))
    }
}

/// The statement of a trouble, and its advice: the last of several sentences, if that is one of ours.
fn split(text: &str) -> (&str, Option<&str>) {
    const ADVICE: [&str; 4] = ["`nats ", "Run ", "Raise ", "The log "];
    let text = text.trim_end_matches('.');
    match text.rsplit_once(". ") {
        Some((statement, last)) if ADVICE.iter().any(|start| last.starts_with(start)) => {
            (statement, Some(last))
        }
        _ => (text, None),
    }
}
