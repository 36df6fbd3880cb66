//! Makes the overview of a system: sentences, causes, events and the headline.

mod causes;
mod caveat;
mod events;
mod headline;
mod histories;
mod names;
mod not_seen;
mod range;
mod rows;
mod says;
mod since;
mod steps;
mod unread;

pub(super) use caveat::Caveat;
pub(super) use histories::{Histories, Joins};
pub(super) use names::Names;
pub(super) use unread::Unread;

use crate::report::{Finding, SystemReport};

/// Completes a report whose findings and unknowns are final, and whose subjects have their names.
pub(super) fn complete(report: &mut SystemReport, caveat: &Caveat) {
    let end = report.epochs.last().map_or("", |epoch| epoch.time.as_str());
    let names = explain(&mut report.findings, end);
    report.events = events::events(&report.findings, &names);
    report.headline = headline::headline(report, caveat);
    range::limit_headline(report);
}

/// Adds to findings their sentences and causes. `end` is the time of the last epoch.
pub(super) fn explain(findings: &mut [Finding], end: &str) -> Names {
    let names = Names::among(findings.iter().map(|finding| &finding.subject));
    for finding in findings.iter_mut() {
        says::complete(finding, &names, end);
    }
    causes::link(findings);
    names
}
