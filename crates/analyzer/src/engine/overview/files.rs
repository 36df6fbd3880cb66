//! Findings in configuration files. They have no time, and show what would happen rather than what did.

use crate::internal::Trouble;
use crate::report::{Finding, SourceCoverage, SystemReport};
use crate::words::is_unknown;

pub(super) fn is_from_file(finding: &Finding) -> bool {
    finding.claim.circumstances().is_prediction
        && finding.opened.moment.at.as_deref().is_some_and(is_unknown)
}

/// Whether an effect is only the message in which a server names the same fault.
pub(super) fn is_restated_by(cause: &Finding, effect: &Finding) -> bool {
    let is_message = effect.momentary && effect.claim.circumstances().meaning.is_some();
    is_from_file(cause)
        && (effect.trouble == Trouble::NotReady
            || (is_message && effect.trouble != Trouble::ClientRejected))
}

/// Whether nothing but configuration shows NATS itself.
pub(super) fn has_only_files(report: &SystemReport) -> bool {
    let files = SourceCoverage::of_configurations(Vec::new(), Vec::new());
    report.sources.iter().filter(|it| it.shows_nats).map(|it| &it.name).eq([&files.name])
}
