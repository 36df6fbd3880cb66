//! A report on a time range says so, because it leaves out the findings of all other epochs.

use crate::report::{Headline, Sentence, Story, SystemReport};
use crate::words::{count, second_beside};

/// The time of one epoch, or of the first and the last of several. `end` decides whether the day is named.
pub(super) fn span(first: &str, last: Option<&str>, end: &str) -> String {
    let from = second_beside(first, end);
    match last {
        Some(last) => format!("from {from} to {}", second_beside(last, end)),
        None => format!("at {from}"),
    }
}

pub(super) fn limit_headline(report: &mut SystemReport) {
    let Some(runs) = &report.range else { return };
    let time = |epoch: usize| report.epochs.get(epoch).map_or("", |row| row.time.as_str());
    let read = if report.skipped.is_some() { " read" } else { "" };
    let all = count(report.epochs.len(), "epoch", "epochs") + read;
    let (Some([first, _]), Some([_, last])) = (runs.first(), runs.last()) else {
        let says = Sentence::from("No epoch of this system lies in the time range.");
        let not_seen = vec![format!("the time range leaves out {all}").into()];
        let headline = std::mem::take(&mut report.headline);
        report.headline =
            Headline { caveat: says.clone(), says, not_seen, complete: false, ..headline };
        report.story = Story::default();
        return;
    };
    let when = span(time(*first), (first != last).then(|| time(*last)), report.end());
    let shown: usize = runs.iter().map(|[first, last]| last - first + 1).sum();
    let headline = &mut report.headline;
    if headline.severity.is_none() && headline.caveat.is_empty() {
        headline.says = format!("{} {when}.", Headline::ALL_CLEAR).into();
    }
    headline.not_seen.insert(0, format!("the report covers only {shown} of {all}, {when}").into());
    headline.complete = false;
}
