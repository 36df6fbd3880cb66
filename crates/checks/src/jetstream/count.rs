//! Numbers for which the owner of a stream set thresholds.

use nats_hindsight_model::rows::tables::Stream;

use crate::kit::monitor::{Key, Owned};
use crate::kit::{Bad, Judged, Outcome, Seen};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Phrase, Verb};

/// A number that is not what the owner wants: `too few sources`.
pub(super) fn differs(what: &'static str, count: u64, wanted: u64) -> Bad {
    let step = Phrase::from("ask who changed ").subject().text(", or correct its metadata");
    let claim =
        Claim::new(Verb::HAVE, what, step).detail(format!("{count}, its owner set {wanted}"));
    Bad::new(Severity::Critical, claim, format!("{what}: {count}; its owner set {wanted}"))
        .detail("count", count)
        .detail("set", wanted)
}

/// A number with a threshold for a warning and one for a critical finding.
pub(super) struct Counted {
    pub(super) count: u64,
    /// What is counted.
    pub(super) unit: &'static str,
    pub(super) warn: &'static Key,
    pub(super) critical: &'static Key,
    /// Whether the critical one means too many if it stands alone. Tools have always read it so for
    /// subjects and not for messages.
    pub(super) alone_is_most: bool,
}

impl Counted {
    /// Judges the number. If the warning is the lower threshold, it can be too high, else too low.
    pub(super) fn judge(&self, stream: &Seen<'_, Stream>) -> Judged {
        let metadata = Stream::metadata(stream)?;
        let (warn, critical) = (self.warn.set_in(metadata), self.critical.set_in(metadata));
        let is_most = match (warn, critical) {
            (None, None) => return Ok(Outcome::NotApplicable),
            (Some(warn), Some(critical)) => warn < critical,
            (None, Some(_)) => self.alone_is_most,
            (Some(_), None) => false,
        };
        let Self { count, unit, .. } = *self;
        let is_reached = |limit: &u64| if is_most { count >= *limit } else { count <= *limit };
        let reached = critical.filter(is_reached).map(|limit| (Severity::Critical, limit));
        let reached = reached.or(warn.filter(is_reached).map(|limit| (Severity::Warning, limit)));
        let Some((severity, limit)) = reached else { return Ok(Outcome::Ok) };
        let how = if is_most { "many" } else { "few" };
        let step = Phrase::from("look at what writes to ").subject();
        let claim = Claim::new(Verb::HAVE, format!("too {how} {unit}"), step)
            .detail(format!("{count}, its owner set {limit}"))
            .explained_by("HINT_009", Subject::clone(stream.subject()));
        Bad::new(severity, claim, format!("{count} {unit}; its owner set {limit}"))
            .kind(if is_most { "too_many" } else { "too_few" })
            .detail("set", limit)
            .into()
    }
}
