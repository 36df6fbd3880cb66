//! A report on a time range says so, because it leaves out the findings of all other epochs.

use crate::report::{Headline, Sentence, Story, SystemReport};
use crate::words::{count, second_beside};

pub(super) fn limit_headline(report: &mut SystemReport) {
    let Some(runs) = &report.range else { return };
    let time = |epoch: usize| report.epochs.get(epoch).map_or("", |row| row.time.as_str());
    let all = count(report.epochs.len(), "epoch", "epochs");
    let (Some([first, _]), Some([_, last])) = (runs.first(), runs.last()) else {
        let says = Sentence::from("No epoch of this system lies in the time range.");
        let not_seen = vec![format!("the time range leaves out {all}").into()];
        let headline = std::mem::take(&mut report.headline);
        report.headline =
            Headline { caveat: says.clone(), says, not_seen, complete: false, ..headline };
        report.story = Story::default();
        return;
    };
    let end = time(report.epochs.len().saturating_sub(1));
    let [from, to] = [*first, *last].map(|epoch| second_beside(time(epoch), end));
    let when = if first == last { format!("at {from}") } else { format!("from {from} to {to}") };
    let shown: usize = runs.iter().map(|[first, last]| last - first + 1).sum();
    let headline = &mut report.headline;
    if headline.severity.is_none() && headline.caveat.is_empty() {
        headline.says = format!("{} {when}.", Headline::ALL_CLEAR).into();
    }
    headline.not_seen.insert(0, format!("the report covers only {shown} of {all}, {when}").into());
    headline.complete = false;
}
