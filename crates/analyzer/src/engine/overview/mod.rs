//! Makes the overview of a system.
//!
//! | module | does |
//! |---|---|
//! | `says`, `steps`, `names` | put the claim of each finding into words and commands |
//! | `events`, `rows` | group linked findings into events |
//! | `advice` | folds what could be better into a few rows, each with its gain |
//! | `told`, `chain`, `since`, `impact` | make the clauses, the times and the impact of an event |
//! | `story`, `sentence`, `news`, `plan`, `good` | tell the worst event with its steps, or what looks good |
//! | `headline`, `caveat`, `pasted`, `unread`, `not_seen`, `logs`, `heaps`, `timeless`, `range`, `skipped`, `readiness`, `totals` | say what to know first, and what the input lacks |

mod advice;
mod caveat;
mod chain;
mod events;
mod good;
mod headline;
mod heaps;
mod histories;
mod impact;
mod logs;
mod names;
mod news;
mod not_seen;
mod pasted;
mod plan;
mod range;
mod readiness;
mod rows;
mod says;
mod sentence;
mod since;
mod skipped;
mod steps;
mod story;
mod timeless;
mod told;
mod totals;
mod unread;

pub(super) use advice::Passed;
pub(super) use caveat::Caveat;
pub(super) use histories::{Histories, Joins};
pub(super) use names::Names;
pub(super) use pasted::Pasted;
pub(super) use says::put_into_words;
pub(super) use skipped::skipped_around;
pub(super) use unread::Unread;

use told::Told;

use crate::report::SystemReport;

/// Completes a report whose findings and unknowns are final, and whose subjects have their names.
pub(super) fn complete(report: &mut SystemReport, caveat: &Caveat, passed: &Passed) {
    skipped::correct_reasons(report);
    let names =
        Names::in_claims(report.findings.iter().map(|finding| (&finding.subject, &finding.claim)));
    report.events = events::events(report, &names, passed);
    let chains = chain::Chains::of(&report.diagnosis);
    let events = Told::all(report, &chains, &names, &|server| caveat.misses(server));
    let story = story::story(report, &events, &chains, caveat);
    let headline = headline::headline(report, &events, &story, caveat);
    let notes = readiness::notes(report, &events);
    report.diagnosis.root = news::root(&events);
    (report.story, report.headline) = (story, headline);
    heaps::tell(report);
    skipped::limit_headline(report);
    range::limit_headline(report);
    readiness::lead_headline(report, notes);
}
