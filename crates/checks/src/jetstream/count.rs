//! Numbers of a stream that have thresholds in its metadata.

use nats_hindsight_model::rows::tables::Stream;

use crate::internal::Relation;
use crate::kit::monitor::{Key, Owned};
use crate::kit::{Bad, Judged, Outcome, Seen};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::{number, quantity};

/// The finding that a number of sources or replicas is not what `key` asks for.
pub(super) fn differs((one, many): (&str, &str), count: u64, (key, wanted): (&Key, u64)) -> Bad {
    let step = Phrase::from(format!("check the {many} of "))
        .subject()
        .text(", and correct either the configuration or the metadata");
    let how = if count < wanted { "few" } else { "many" };
    let (counted, set) = (quantity(count, one, many), key.set_to(wanted));
    let claim = Claim::new(Verb::HAVE, format!("too {how} {many}"), step)
        .run(Command::new("nats stream info {stream}"))
        .detail(format!("{} ({set})", number(count)))
        .afterwards(Phrase::from("to find the cause, check who edited or moved ").subject());
    Bad::new(Severity::Critical, claim, format!("the stream has {counted}, but {set}"))
        .detail("count", count)
        .detail("set", wanted)
}

/// A number with a threshold for a warning and one for a critical finding.
pub(super) struct Counted {
    pub(super) count: u64,
    /// What is counted, in the singular and the plural.
    pub(super) unit: (&'static str, &'static str),
    pub(super) warn: &'static Key,
    pub(super) critical: &'static Key,
    /// Whether the critical one means too many if it stands alone. Tools have always read it so for
    /// subjects and not for messages.
    pub(super) alone_is_most: bool,
}

impl Counted {
    /// Judges the number. If the warning is the lower threshold, it can be too high, else too low.
    pub(super) fn judge(&self, stream: &Seen<'_, Stream>, at: &Judging<'_>) -> Judged {
        let metadata = Stream::metadata(stream)?;
        let (warn, critical) = (self.warn.set_in(metadata), self.critical.set_in(metadata));
        let is_most = match (warn, critical) {
            (None, None) => return Ok(Outcome::NotApplicable),
            (Some(warn), Some(critical)) => warn < critical,
            (None, Some(_)) => self.alone_is_most,
            (Some(_), None) => false,
        };
        let Self { count, unit: (one, many), .. } = *self;
        let levels = [
            critical.map(|limit| (Severity::Critical, self.critical, limit)),
            warn.map(|limit| (Severity::Warning, self.warn, limit)),
        ];
        let is_reached = |limit: u64| if is_most { count >= limit } else { count <= limit };
        let mut set = levels.into_iter().flatten();
        let reached = set.clone().find(|(_, _, limit)| is_reached(*limit));
        if let Some((_, key, limit)) = reached.or_else(|| set.next_back()) {
            at.measure(stream.subject(), key.reading(many, count, limit));
        }
        let Some((severity, key, limit)) = reached else { return Ok(Outcome::Ok) };
        let (how, step) = if is_most {
            ("many", "check the publishers, the consumers and the limits of ")
        } else {
            ("few", "check for stopped publishers, a purge or expired messages in ")
        };
        let (counted, set) = (quantity(count, one, many), key.set_to(limit));
        let claim =
            Claim::new(Verb::HAVE, format!("too {how} {many}"), Phrase::from(step).subject())
                .run(Command::new("nats stream info {stream}"))
                .detail(format!("{} ({set})", number(count)))
                .afterwards(
                    Phrase::from("to find the cause, check what was published to or removed from ")
                        .subject(),
                );
        Bad::new(severity, claim, format!("the stream has {counted}, and {set}"))
            .related(Relation::Implicated, (!is_most).then(|| Subject::clone(stream.subject())))
            .kind(if is_most { "too_many" } else { "too_few" })
            .detail("set", limit)
            .into()
    }
}
