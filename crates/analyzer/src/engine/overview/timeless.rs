//! Findings from evidence without a time.

use crate::internal::{Timing, Trouble};
use crate::report::{Finding, SourceCoverage, SystemReport};

pub(super) fn is_standing(finding: &Finding) -> bool {
    finding.claim.circumstances().timing == Timing::Standing
}

pub(super) fn is_reported(finding: &Finding) -> bool {
    finding.claim.circumstances().timing == Timing::Reported
}

/// Whether an effect is only the message in which a server names the same fault.
pub(super) fn is_restated_by(cause: &Finding, effect: &Finding) -> bool {
    let is_message = effect.momentary && effect.claim.circumstances().meaning.is_some();
    is_standing(cause)
        && (effect.trouble == Trouble::NotReady
            || (is_message && effect.trouble != Trouble::ClientRejected))
}

/// Whether nothing but configuration shows NATS itself.
pub(super) fn has_only_files(report: &SystemReport) -> bool {
    let files = SourceCoverage::of_configurations(Vec::new(), Vec::new());
    report.sources.iter().filter(|it| it.shows_nats).map(|it| &it.name).eq([&files.name])
}
