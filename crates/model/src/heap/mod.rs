//! Heap profiles of nats-server, reduced to what the memory is used for.

mod classify;
mod table;

use jiff::Timestamp;
use nats_hindsight_bundle::profile::Heap;
use nats_hindsight_snapshot::secrets::{Content, quotable};

pub(crate) use classify::is_of_server;

/// Go takes one sample for each 512 KiB, and an idle server holds several MiB. Below this, shares are mostly chance.
const TELLING_BYTES: u64 = 16 << 20;

/// What memory is used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Use {
    MessageIds,
    SubjectIndex,
    MemoryStreams,
    PendingData,
    Subscriptions,
    BlockCache,
    Deletes,
    AckPending,
    Assets,
    Queues,
    Raft,
    Connections,
    Compression,
    Mqtt,
    Monitoring,
    /// Allocated by nats-server in a place that the table does not know.
    Other,
    /// Allocated by the Go runtime, or by a program that embeds the server.
    Outside,
}

/// The memory of one use.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    pub used_for: Use,
    pub bytes: u64,
    /// The function that allocated most of it.
    pub function: String,
}

/// One profile. Profiles sort by their time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeapProfile {
    pub time: Option<Timestamp>,
    /// The name of its server. A profile does not hold it, so it comes from the archive, the reply or the file name.
    pub server: Option<String>,
    /// The cluster of its server, if an archive names one.
    pub cluster: Option<String>,
    /// UUID of the epoch whose archive holds it.
    pub epoch: Option<String>,
    /// The input that holds it.
    pub path: String,
    /// The largest first.
    pub parts: Vec<Part>,
}

impl HeapProfile {
    pub(crate) fn new(heap: &Heap, path: &str, server: Option<&str>) -> Self {
        Self {
            time: heap.time,
            server: server.map(|name| quotable(Content::Name, name).into_owned()),
            cluster: None,
            epoch: None,
            path: path.to_owned(),
            parts: classify::parts(heap),
        }
    }

    /// Go's estimate of the bytes in use.
    pub fn bytes(&self) -> u64 {
        self.parts.iter().map(|part| part.bytes).fold(0, u64::saturating_add)
    }

    /// Whether it has enough samples for shares.
    pub fn is_telling(&self) -> bool {
        self.bytes() >= TELLING_BYTES
    }
}
