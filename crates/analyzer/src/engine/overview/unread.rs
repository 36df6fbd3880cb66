//! What stands in the way of an all-clear besides the epochs: evidence that was not read, and errors that the input
//! itself reports. Nothing says which system they are about, so they count for all.

use std::collections::BTreeSet;

use nats_hindsight_model::intake::{FileState, Intake, REPORTED_TROUBLE};

use crate::report::{Input, Sentence};
use crate::words::count;

/// What the files of a run hold that no epoch does.
#[derive(Clone, Debug, Default)]
pub(crate) struct Unread {
    not_read: usize,
    partly_read: usize,
    troubles: BTreeSet<String>,
}

impl Unread {
    pub(crate) fn of(intake: &Intake) -> Self {
        let inputs: Vec<Input> = intake.inputs.iter().map(Input::from).collect();
        let files = || inputs.iter().flat_map(Input::files);
        let with = |state| files().filter(|file| file.outcome.state == state).count();
        let troubles = intake.problems.iter().filter(|problem| problem.kind == REPORTED_TROUBLE);
        Self {
            not_read: with(FileState::NotRead),
            partly_read: with(FileState::PartlyRead),
            troubles: troubles.map(|problem| problem.text.clone()).collect(),
        }
    }

    /// That the input reports errors. The problems of the report quote them.
    pub(super) fn troubles(&self) -> Option<Sentence> {
        let problems = count(self.troubles.len(), "problem", "problems");
        (!self.troubles.is_empty()).then(|| format!("The input itself reports {problems}").into())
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
