//! The file streams that each server keeps, as far as it takes to know them again.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Account, Server, Stream, jetstream, server, stream};
use nats_hindsight_model::rows::{Declared, Row, entry};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::kit::{Hidden, Identity, Seen, ToldRow};
use crate::verdict::{Citation, Fact};

pub(super) const COLUMNS: &[&Declared] = &[
    stream::MESSAGES.declared(),
    stream::LAST_SEQ.declared(),
    stream::FIRST_TS.declared(),
    stream::LAST_TS.declared(),
    stream::CREATED.declared(),
    stream::RAFT_GROUP.declared(),
    stream::STORAGE.declared(),
    stream::METADATA.declared(),
    stream::NAME.declared(),
    stream::account::ID.declared(),
    stream::account::NAME.declared(),
    jetstream::API_LEVEL.declared(),
    jetstream::DISABLED.declared(),
    server::JETSTREAM.declared(),
    server::START.declared(),
];

/// The account and the name of a stream.
pub(super) type Key = (SmolStr, SmolStr);

/// A replica of a file stream.
#[derive(Clone)]
pub(super) struct Kept {
    pub(super) key: Key,
    pub(super) messages: u64,
    pub(super) created: Option<Timestamp>,
    /// The API level that it needs.
    pub(super) level: u64,
    identity: Option<Identity>,
    last_seq: u64,
    /// The times of its first and its last message.
    times: Option<[Timestamp; 2]>,
    /// Whether the reply came without an envelope.
    bare: bool,
}

impl Kept {
    /// `None` for a memory stream.
    fn of(told: &ToldRow, row: &Row<'_, Stream>) -> Result<Option<Self>, Hidden> {
        if row.get(stream::STORAGE)? != "file" {
            return Ok(None);
        }
        let account = row.above::<Account>();
        let account =
            account.get(stream::account::ID).or_else(|_| account.get(stream::account::NAME))?;
        Ok(Some(Self {
            key: (account, row.get(stream::NAME)?),
            messages: row.get(stream::MESSAGES)?,
            created: row.get(stream::CREATED).ok(),
            level: needed_level(row),
            identity: Identity::of(row).ok(),
            last_seq: row.get(stream::LAST_SEQ)?,
            times: row
                .get(stream::FIRST_TS)
                .ok()
                .zip(row.get(stream::LAST_TS).ok())
                .map(Into::into),
            bare: told.is_bare(),
        }))
    }

    /// Whether this is the stream of an earlier look, or a backup of it, and not a new one of that name.
    pub(super) fn continues(&self, before: &Self) -> bool {
        let is_same = self
            .identity
            .as_ref()
            .zip(before.identity.as_ref())
            .is_none_or(|(now, was)| now.is_same(was));
        let has_old_messages = self.messages > 0
            && self.times.zip(before.times).is_some_and(|(now, was)| now[0] <= was[1]);
        is_same || has_old_messages
    }

    /// The same, or it may have been given another time of creation and have removed all its old messages since.
    pub(super) fn may_continue(&self, before: &Self) -> bool {
        self.continues(before) || self.last_seq >= before.last_seq
    }

    /// Cites its messages in the reply of a server.
    pub(super) fn fact(&self, server: &str) -> Fact {
        let path = [
            entry("account_details", "id", &self.key.0),
            entry("stream_detail", "name", &self.key.1),
        ];
        Citation::data(Endpoint::JSZ, server, self.bare).fact(
            "messages before",
            self.messages,
            path.join(".") + ".state.messages",
        )
    }
}

/// The API level that a stream states in its metadata.
pub(crate) fn needed_level(row: &Row<'_, Stream>) -> u64 {
    let labels = row.labels(stream::METADATA).ok();
    let level = labels.and_then(|all| all.iter().find(|(key, _)| *key == "_nats.req.level"));
    level.and_then(|(_, level)| level.parse().ok()).unwrap_or(0)
}

/// A server that lists all its streams.
pub(super) struct Keeper {
    /// By their keys.
    pub(super) streams: Vec<Kept>,
    pub(super) process: SmolStr,
    pub(super) start: Timestamp,
    pub(super) level: u64,
    pub(super) version: SmolStr,
}

impl Keeper {
    /// `None` for a server without JetStream.
    pub(super) fn of(seen: &Seen<'_, Server>) -> Result<Option<Self>, Hidden> {
        if !seen.has_jetstream()? {
            return Ok(None);
        }
        let streams = seen.replicas()?.filter_map(|(told, row)| Kept::of(told, &row).transpose());
        let mut streams = streams.collect::<Result<Vec<Kept>, Hidden>>()?;
        streams.sort_by(|a, b| a.key.cmp(&b.key));
        let (jsz, process) = (seen.jetstream()?, seen.context());
        if jsz.get(jetstream::DISABLED)? {
            return Ok(None);
        }
        let (start, level) = (seen.get(server::START)?, jsz.get(jetstream::API_LEVEL)?);
        Ok(Some(Self {
            streams,
            process: process.id.clone(),
            start,
            level,
            version: process.version.clone().unwrap_or_default(),
        }))
    }

    pub(super) fn get(&self, key: &Key) -> Option<&Kept> {
        self.streams.binary_search_by(|kept| kept.key.cmp(key)).ok().map(|at| &self.streams[at])
    }
}
