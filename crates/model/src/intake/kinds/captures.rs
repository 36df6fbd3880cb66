//! The captures file of `collect --prometheus`. Only its times are read, so its URL and selector reach no report and
//! no redacted copy.

use std::io;

use nats_hindsight_snapshot::fetched::{self, Period};

use super::{Candidate, Found};
use crate::intake::input::{FileState, Outcome};

pub(super) use nats_hindsight_snapshot::fetched::begins;

/// Kind of the problem that metrics of some times were asked for and not fetched. A captures file has at most one.
#[doc(hidden)]
pub const NOT_FETCHED: &str = "metrics_not_fetched";

/// Most gaps that the problem names, which the headline repeats.
const IN_PROBLEM: usize = 2;
/// Most gaps that the list of files names.
const IN_OUTCOME: usize = 20;

const WHAT: &str = "the list of Prometheus queries";

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let bytes = file.input.read_up_to(fetched::MAX_BYTES + 1)?;
    let gaps = fetched::gaps(&bytes).map_err(io::Error::other)?;
    let mut found = Found { kind: "captures", outcome: Outcome::read(WHAT), ..Found::default() };
    if !gaps.is_empty() {
        found.outcome = Outcome::new(
            FileState::PartlyRead,
            format!("{WHAT}, with no complete reply for {}", listed(&gaps, IN_OUTCOME)),
            "run `hindsight collect --prometheus` for that time into the same folder",
        );
        let text = format!("Metrics were not fetched completely for {}", listed(&gaps, IN_PROBLEM));
        found.problems.push(file.input.problem(NOT_FETCHED, text));
    }
    Ok(Some(found))
}

fn listed(gaps: &[Period], most: usize) -> String {
    let named = gaps.iter().take(most).map(Period::to_string).collect::<Vec<_>>().join(", ");
    match gaps.len().saturating_sub(most) {
        0 => named,
        1 => format!("{named} and 1 more range"),
        more => format!("{named} and {more} more ranges"),
    }
}
