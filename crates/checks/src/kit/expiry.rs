//! Things that end at a known time, such as certificates.

use jiff::Timestamp;

use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::Judging;

/// When an end is worth telling.
pub(crate) static EXPIRING_WITHIN: Threshold = Threshold::seconds(
    "expiring_within",
    30 * 86_400,
    "an expiry within this time is reported as info",
);

/// When it is time to act.
pub(crate) static URGENT_WITHIN: Threshold =
    Threshold::seconds("urgent_within", 7 * 86_400, "an expiry within this time is a warning");

/// When there is hardly any time left.
pub(crate) static CRITICAL_WITHIN: Threshold =
    Threshold::seconds("critical_within", 86_400, "an expiry within this time is critical");

/// An expiry in words that hold before and after it: `valid until 2026-12-01 14:00 UTC`.
pub(crate) fn valid_until(end: Timestamp) -> String {
    format!("valid until {} UTC", end.strftime("%Y-%m-%d %H:%M"))
}

/// How bad it is that something ends in so many milliseconds; `None` if there is time.
pub(crate) fn urgency(left_ms: i64, at: &Judging<'_>) -> Option<Severity> {
    let stages = [
        (&CRITICAL_WITHIN, Severity::Critical),
        (&URGENT_WITHIN, Severity::Warning),
        (&EXPIRING_WITHIN, Severity::Info),
    ];
    let stage = stages.into_iter().find(|(within, _)| left_ms <= at.settings.millis(within));
    stage.map(|(_, severity)| severity)
}
