//! Thresholds in the metadata of a stream or consumer, as `nats server check` and other tools read them.
//! They count only where monitoring is enabled, and 0 switches one off.

use std::marker::PhantomData;

use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, stream};
use nats_hindsight_model::rows::{Declared, Labels, span};

use super::entries::{Entity, Seen};
use super::{Hidden, Judged, Outcome, RowCheck};
use crate::report::Unit;
use crate::verdict::{Judging, Reading};
use crate::words::{duration_ms, number};

/// What the names of all keys begin with.
pub(crate) const PREFIX: &str = "io.nats.monitor.";

/// The key without which the others do nothing.
const ENABLED: &str = "enabled";

/// A threshold that can be set in metadata.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Key {
    /// Its full name, which begins with [`PREFIX`].
    full: &'static str,
    unit: Unit,
    read: fn(&str) -> Option<u64>,
}

/// A whole number.
const fn count(full: &'static str) -> Key {
    Key { full, unit: Unit::Count, read: |text| text.parse().ok() }
}

/// Nanoseconds.
const fn time(full: &'static str) -> Key {
    Key { full, unit: Unit::Nanoseconds, read: nanoseconds }
}

/// Most entries that a mirror or source may be behind.
pub(crate) static LAG: Key = count("io.nats.monitor.lag-critical");
/// For how long a mirror or source may hear nothing.
pub(crate) static SEEN: Key = time("io.nats.monitor.seen-critical");
/// Least sources.
pub(crate) static MIN_SOURCES: Key = count("io.nats.monitor.min-sources");
/// Most sources.
pub(crate) static MAX_SOURCES: Key = count("io.nats.monitor.max-sources");
/// Members of the group, the leader included.
pub(crate) static PEERS: Key = count("io.nats.monitor.peer-expect");
/// Most entries that a replica may be behind.
pub(crate) static PEER_LAG: Key = count("io.nats.monitor.peer-lag-critical");
/// For how long a replica may be silent.
pub(crate) static PEER_SEEN: Key = time("io.nats.monitor.peer-seen-critical");
/// Messages from which on it is a warning.
pub(crate) static MSGS_WARN: Key = count("io.nats.monitor.msgs-warn");
/// Messages from which on it is critical.
pub(crate) static MSGS_CRITICAL: Key = count("io.nats.monitor.msgs-critical");
/// Subjects from which on it is a warning.
pub(crate) static SUBJECTS_WARN: Key = count("io.nats.monitor.subjects-warn");
/// Subjects from which on it is critical.
pub(crate) static SUBJECTS_CRITICAL: Key = count("io.nats.monitor.subjects-critical");

/// A subject whose owner can set thresholds.
pub(crate) trait Owned: Entity {
    /// Its metadata. The column has to be declared.
    fn metadata<'a>(seen: &Seen<'a, Self>) -> Result<&'a Labels, Hidden>;
}

impl Owned for Stream {
    fn metadata<'a>(seen: &Seen<'a, Self>) -> Result<&'a Labels, Hidden> {
        // All replicas have the same configuration, so any of them can tell it.
        Ok(seen.any_row()?.labels(stream::METADATA)?)
    }
}

impl Owned for Consumer {
    fn metadata<'a>(seen: &Seen<'a, Self>) -> Result<&'a Labels, Hidden> {
        Ok(seen.row()?.labels(consumer::METADATA)?)
    }
}

/// What a check says where an owner set a threshold.
pub(crate) trait Watch: 'static {
    /// The table.
    type Of: Owned;
    /// What it remembers; `()` for nothing.
    type Past: Default + PartialEq + Send + 'static;
    /// The threshold.
    const KEY: &'static Key;
    /// The columns that it reads, that of the metadata included.
    const COLUMNS: &'static [&'static Declared];

    /// Judges a subject with this threshold.
    fn judge(
        seen: &Seen<'_, Self::Of>,
        limit: u64,
        past: &mut Self::Past,
        at: &Judging<'_>,
    ) -> Judged;
}

/// Makes a check on rows of what watches a threshold. Without the threshold it does not apply.
pub(crate) struct Watched<W>(PhantomData<W>);

impl<W: Watch> RowCheck for Watched<W> {
    type Table = W::Of;
    type Past = W::Past;
    const COLUMNS: &'static [&'static Declared] = W::COLUMNS;

    fn judge(seen: &Seen<'_, W::Of>, past: &mut W::Past, at: &Judging<'_>) -> Judged {
        match W::KEY.set_in(W::Of::metadata(seen)?) {
            Some(limit) => W::judge(seen, limit, past, at),
            None => Ok(Outcome::NotApplicable),
        }
    }
}

/// All keys of streams.
pub(crate) static OF_STREAMS: [&Key; 11] = [
    &LAG,
    &SEEN,
    &MIN_SOURCES,
    &MAX_SOURCES,
    &PEERS,
    &PEER_LAG,
    &PEER_SEEN,
    &MSGS_WARN,
    &MSGS_CRITICAL,
    &SUBJECTS_WARN,
    &SUBJECTS_CRITICAL,
];

/// Most messages that are delivered and not acknowledged.
pub(crate) static OUTSTANDING_ACK: Key = count("io.nats.monitor.outstanding-ack-critical");
/// Most requests of clients that wait.
pub(crate) static WAITING: Key = count("io.nats.monitor.waiting-critical");
/// Most messages that wait.
pub(crate) static UNPROCESSED: Key = count("io.nats.monitor.unprocessed-critical");
/// For how long nothing may be delivered.
pub(crate) static LAST_DELIVERY: Key = time("io.nats.monitor.last-delivery-critical");
/// For how long nothing may be acknowledged.
pub(crate) static LAST_ACK: Key = time("io.nats.monitor.last-ack-critical");
/// Most messages that are being delivered again.
pub(crate) static REDELIVERY: Key = count("io.nats.monitor.redelivery-critical");
/// Whether every group must have a client that is pinned: 1 for yes.
pub(crate) static PINNED: Key =
    Key { read: |text| flag(text).map(u64::from), ..count("io.nats.monitor.pinned") };

/// All keys of consumers.
pub(crate) static OF_CONSUMERS: [&Key; 7] =
    [&OUTSTANDING_ACK, &WAITING, &UNPROCESSED, &LAST_DELIVERY, &LAST_ACK, &REDELIVERY, &PINNED];

impl Key {
    /// Its name below `io.nats.monitor.`.
    pub(crate) fn name(&self) -> &'static str {
        self.full.trim_start_matches(PREFIX)
    }

    /// The key with its value: `io.nats.monitor.msgs-critical is 30`.
    pub(crate) fn set_to(&self, value: u64) -> String {
        let value = match self.unit {
            Unit::Nanoseconds => duration_ms(i64::try_from(value / 1_000_000).unwrap_or(i64::MAX)),
            _ => number(value),
        };
        format!("{} is {value}", self.full)
    }

    /// A measured value with this threshold as its limit.
    pub(crate) const fn reading(&self, name: &'static str, value: u64, limit: u64) -> Reading {
        Reading::new(name, self.unit, value as f64).limit(self.full, limit)
    }

    /// The threshold in this metadata; `None` if there is none that counts.
    pub(crate) fn set_in(&self, metadata: &Labels) -> Option<u64> {
        let (_, text) = metadata.iter().find(|(name, _)| *name == self.full)?;
        let is_enabled = text_of_enabled(metadata).and_then(flag) == Some(true);
        (self.read)(text).filter(|value| is_enabled && *value > 0)
    }
}

/// Whether this metadata has any key of monitoring.
pub(crate) fn is_in(metadata: &Labels) -> bool {
    metadata.iter().any(|(key, _)| key.starts_with(PREFIX))
}

/// The keys in this metadata that do nothing, each with the reason. `known` are those that its kind of
/// subject has. Where the owner switched monitoring off, there are none.
pub(crate) fn ineffective<'a>(
    metadata: &'a Labels,
    known: &[&Key],
) -> Vec<(&'a str, &'static str)> {
    let enabled = text_of_enabled(metadata);
    if enabled.and_then(flag) == Some(false) {
        return Vec::new();
    }
    let why = |name: &str, text: &str| {
        if name == ENABLED {
            return flag(text).is_none().then_some("is neither true nor false");
        }
        let Some(key) = known.iter().find(|key| key.name() == name) else {
            let is_of = |keys: &[&Key]| keys.iter().any(|key| key.name() == name);
            return Some(match (is_of(&OF_STREAMS), is_of(&OF_CONSUMERS)) {
                (true, _) => "is for streams",
                (_, true) => "is for consumers",
                _ => "does not exist",
            });
        };
        match (key.read)(text) {
            None => Some("cannot be read"),
            Some(0) if key.name() != PINNED.name() => Some("is 0, which switches it off"),
            Some(_) => enabled.is_none().then_some("needs `io.nats.monitor.enabled`"),
        }
    };
    let own = metadata.iter().filter_map(|(key, text)| Some((key.strip_prefix(PREFIX)?, text)));
    own.filter_map(|(name, text)| Some((name, why(name, text)?))).collect()
}

fn text<'a>(metadata: &'a Labels, key: &str) -> Option<&'a str> {
    let mut all = metadata.iter();
    all.find(|(name, _)| name.strip_prefix(PREFIX) == Some(key)).map(|(_, text)| text.as_str())
}

fn text_of_enabled(metadata: &Labels) -> Option<&str> {
    text(metadata, ENABLED)
}

fn flag(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "1" | "t" | "true" => Some(true),
        "0" | "f" | "false" => Some(false),
        _ => None,
    }
}

/// Reads a time span of Go, which may have days, weeks, months of 30 days and years of 365.
fn nanoseconds(text: &str) -> Option<u64> {
    const DAY: u64 = 86_400_000_000_000;
    let longer = [
        ("d", DAY),
        ("D", DAY),
        ("w", 7 * DAY),
        ("W", 7 * DAY),
        ("M", 30 * DAY),
        ("y", 365 * DAY),
        ("Y", 365 * DAY),
    ];
    u64::try_from(span(text.trim(), &longer)?.as_nanos()).ok()
}

#[cfg(test)]
mod tests {
    use nats_hindsight_model::rows::Labels;

    use super::{LAG, OF_STREAMS, SEEN, UNPROCESSED, ineffective, nanoseconds};

    fn metadata(labels: &[(&str, &str)]) -> Labels {
        let named =
            |(key, text): &(&str, &str)| (format!("io.nats.monitor.{key}").into(), (*text).into());
        labels.iter().map(named).collect()
    }

    #[test]
    fn a_threshold_counts_only_where_monitoring_is_enabled() {
        let set = |enabled: &str| {
            UNPROCESSED.set_in(&metadata(&[("enabled", enabled), ("unprocessed-critical", "50")]))
        };
        assert_eq!([set("True"), set("1"), set("no"), set("0")], [Some(50), Some(50), None, None]);
        assert_eq!(LAG.set_in(&metadata(&[("lag-critical", "5")])), None);
        assert_eq!(SEEN.set_in(&metadata(&[("enabled", "t"), ("seen-critical", "0s")])), None);
    }

    #[test]
    fn a_threshold_is_named_by_its_full_key_and_its_value() {
        assert_eq!(LAG.set_to(6000), "io.nats.monitor.lag-critical is 6,000");
        assert_eq!(SEEN.set_to(90_000_000_000), "io.nats.monitor.seen-critical is 1 min 30 s");
    }

    #[test]
    fn durations_are_those_of_go_and_longer_ones() {
        const SECOND: u64 = 1_000_000_000;
        let seconds = |text: &str| nanoseconds(text).map(|ns| ns / SECOND);
        assert_eq!(seconds("1h30m"), Some(5400));
        assert_eq!(
            [seconds("2d"), seconds("1w"), seconds("1M")],
            [172_800, 604_800, 2_592_000].map(Some)
        );
        assert_eq!(
            [seconds("1y1d"), seconds("1.5m"), seconds(".5h")],
            [31_622_400, 90, 1800].map(Some)
        );
        assert_eq!(nanoseconds("1.5µs"), Some(1500));
        for wrong in ["", "5", "h", "5 m", "-5m", "5x", "99999999999999y"] {
            assert_eq!(nanoseconds(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn keys_that_do_nothing_have_a_reason() {
        let names = |labels: &[(&str, &str)]| {
            let metadata = metadata(labels);
            let all = ineffective(&metadata, &OF_STREAMS);
            all.into_iter().map(|(name, _)| name.to_owned()).collect::<Vec<_>>()
        };
        let good = [("enabled", "true"), ("msgs-critical", "5"), ("seen-critical", "5m")];
        assert!(names(&good).is_empty());
        assert_eq!(names(&good[1..]), ["msgs-critical", "seen-critical"]);
        let wrong = [
            ("enabled", "1"),
            ("msg-critical", "5"),
            ("seen-critical", "300"),
            ("waiting-critical", "1"),
        ];
        assert_eq!(names(&wrong), ["msg-critical", "seen-critical", "waiting-critical"]);
        assert!(names(&[("enabled", "false"), ("msg-critical", "5")]).is_empty());
        assert_eq!(names(&[("enabled", "yes")]), ["enabled"]);
    }
}
