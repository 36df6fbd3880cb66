//! Makes the overview of a system: sentences, causes, events and the headline.

mod causes;
mod caveat;
mod events;
mod headline;
mod histories;
mod not_seen;
mod range;
mod rows;
mod says;
mod since;
mod unread;

pub(super) use caveat::Caveat;
pub(super) use histories::{Histories, Joins};
pub(super) use says::names_with_kind;
pub(super) use unread::Unread;

use crate::report::{Finding, SystemReport};

/// Completes a report whose findings and unknowns are final, and whose subjects have their names.
pub(super) fn complete(report: &mut SystemReport, caveat: &Caveat) {
    explain(&mut report.findings);
    report.events = events::events(&report.findings);
    report.headline = headline::headline(report, caveat);
    range::limit_headline(report);
}

/// Adds to findings their sentences and causes.
pub(super) fn explain(findings: &mut [Finding]) {
    findings.iter_mut().for_each(says::complete);
    causes::link(findings);
}
