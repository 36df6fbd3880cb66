//! The roles of streams and consumers.

use crate::rows::tables::{Consumer, Stream, consumer, stream};
use crate::rows::{Missing, Row};

/// What a stream is used for. If several roles apply, it has the first of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StreamRole {
    /// The server created it for MQTT sessions or messages, and manages it.
    Mqtt,
    /// A key-value bucket.
    Bucket,
    /// An object store.
    ObjectStore,
    /// It holds message schedules, on subjects that no consumer needs to read.
    Schedules,
    /// The last message on each subject is the value of a counter.
    Counters,
    /// A message is removed when its consumer acknowledges it.
    WorkQueue,
    /// A message is removed when all interested consumers have acknowledged it.
    Interest,
    /// A mirror of another stream.
    Mirror,
    /// Any other stream, or one whose configuration is not in the input.
    Plain,
}

const PREFIXES: [(&str, StreamRole); 3] =
    [("$MQTT_", StreamRole::Mqtt), ("KV_", StreamRole::Bucket), ("OBJ_", StreamRole::ObjectStore)];

impl StreamRole {
    /// The role of the stream in a row.
    pub fn of(row: &Row<'_, Stream>) -> Self {
        if let Some(role) = row.text(stream::NAME).and_then(|name| Self::of_name(name)) {
            return role;
        }
        if row.get(stream::ALLOW_SCHEDULES).unwrap_or(false) {
            return Self::Schedules;
        }
        if row.get(stream::ALLOW_COUNTER).unwrap_or(false) {
            return Self::Counters;
        }
        match row.text(stream::RETENTION).map(smol_str::SmolStr::as_str) {
            Some("workqueue") => Self::WorkQueue,
            Some("interest") => Self::Interest,
            _ if row.text(stream::MIRROR).is_some_and(|name| !name.is_empty()) => Self::Mirror,
            _ => Self::Plain,
        }
    }

    /// The role that follows from the name alone, for inputs such as logs.
    pub fn of_name(name: &str) -> Option<Self> {
        PREFIXES.iter().find(|(prefix, _)| name.starts_with(prefix)).map(|(_, role)| *role)
    }

    /// Whether its messages are current state, which is needed however old it is and whether or
    /// not a consumer reads it.
    pub const fn holds_state(self) -> bool {
        matches!(
            self,
            Self::Mqtt | Self::Bucket | Self::ObjectStore | Self::Schedules | Self::Counters
        )
    }
}

/// Who a consumer belongs to, and how long it is meant to live.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConsumerRole {
    /// The server keeps it for an MQTT session, also while the device is offline.
    MqttSession,
    /// A mirror or source reads through it.
    Sourcing,
    /// An ephemeral consumer without acks: an ordered consumer or a watcher. Its client replaces it
    /// when it is lost.
    Ordered,
    /// The server removes it once its client is gone.
    Ephemeral,
    /// An application relies on it to keep its position.
    Durable,
}

impl ConsumerRole {
    /// The role of the consumer in a row. It fails if the input lacks its configuration.
    pub fn of(row: &Row<'_, Consumer>) -> Result<Self, Missing> {
        let acks = |policy| row.text(consumer::ACK_POLICY).is_some_and(|own| own == policy);
        if acks("flow_control") || row.get(consumer::SOURCING).unwrap_or(false) {
            return Ok(Self::Sourcing);
        }
        if StreamRole::of(&row.above()) == StreamRole::Mqtt && acks("explicit") {
            return Ok(Self::MqttSession);
        }
        if !row.get(consumer::DURABLE)?.is_empty() {
            return Ok(Self::Durable);
        }
        Ok(if acks("none") { Self::Ordered } else { Self::Ephemeral })
    }
}
