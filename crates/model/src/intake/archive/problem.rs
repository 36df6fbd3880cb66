//! Problems of an archive, as problems of the input that holds it.

use nats_hindsight_bundle as bundle;

use crate::intake::ENTRY_SEPARATOR;
use crate::intake::input::InputSource;
use crate::intake::problem::Problem;

pub(in crate::intake) fn of_archive(problem: &bundle::Problem, input: &InputSource) -> Problem {
    let entry = problem.entry.as_ref().map(|entry| format!("{ENTRY_SEPARATOR}{entry}"));
    let offset = problem.offset.map(|offset| format!(", offset {offset}"));
    let (entry, offset) = (entry.unwrap_or_default(), offset.unwrap_or_default());
    Problem {
        where_: Some(format!("{}{entry}{offset}", input.name)),
        ..input.problem(problem.kind, problem.text.as_str())
    }
}
