//! What a report could not see, for the formats that list only findings.
//!
//! An empty list of findings reads as an all-clear. Where the headline gives none, these formats
//! repeat the headline.

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Headline, Report, SystemReport};

/// One line for each system in which findings may be missing: its label, its headline and what was
/// not seen. The lines are safe to show.
pub fn lines(report: &Report) -> impl Iterator<Item = String> {
    let line = |system: &SystemReport| {
        Some(plain::shown(&format!("system {}: {}", system.system, of(&system.headline)?)))
    };
    report.systems.iter().filter_map(line)
}

/// The headline and what was not seen, if findings may be missing.
pub(crate) fn of(headline: &Headline) -> Option<String> {
    if headline.complete {
        return None;
    }
    let missing: Vec<String> = headline.not_seen.iter().map(ToString::to_string).collect();
    let missing = (!missing.is_empty()).then(|| format!("Not seen: {}", missing.join("; ")));
    let parts: Vec<String> = bad_news(headline).into_iter().chain(missing).collect();
    Some(if parts.is_empty() { headline.judged.to_string() } else { parts.join(" ") })
}

/// What the headline says, unless it is an all-clear: what is missing must not stand behind one.
fn bad_news(headline: &Headline) -> Option<String> {
    Some(headline.says.to_string())
        .filter(|says| !says.is_empty() && !says.starts_with(Headline::ALL_CLEAR))
}
