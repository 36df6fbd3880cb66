//! Settings as the server applies them, after defaults and inheritance.
//!
//! The server writes most defaults into the configuration that it reports, such as those of
//! `max_ack_pending` and `duplicate_window`. This module has the rules that it does not write down.

use smol_str::SmolStr;

use crate::rows::tables::account::detail;
use crate::rows::tables::{
    AccountDetail, Consumer, ConsumerPeer, JetStream, Stream, consumer, jetstream, stream,
};
use crate::rows::{Column, Missing, Row};

/// The first release in which `max_consumers` of an existing stream can be changed.
pub const MAX_CONSUMERS_EDITABLE: (u64, u64, u64) = (2, 12, 5);

const DEFAULT_ACK_WAIT_MS: i64 = 30_000;

/// Whether a stream removes messages once they are acknowledged, and keeps them until then.
pub fn removes_acknowledged(row: &Row<'_, Stream>) -> Result<bool, Missing> {
    Ok(row.get(stream::RETENTION)? != "limits")
}

/// `file` or `memory`. Without the configuration, the name of the Raft group has its initial, as in `S-R3F-…`
/// (`groupName` in the server). The number there can be outdated, but the storage type cannot be edited. Needs the
/// column `storage`.
#[doc(hidden)]
pub fn storage(row: &Row<'_, Stream>) -> Result<SmolStr, Missing> {
    row.get(stream::STORAGE).or_else(|missing| {
        match row.text(stream::RAFT_GROUP).map(|it| it.as_bytes()) {
            Some([b'S', b'-', b'R', _, b'F', b'-', ..]) => Ok("file".into()),
            Some([b'S', b'-', b'R', _, b'M', b'-', ..]) => Ok("memory".into()),
            _ => Err(missing),
        }
    })
}

/// Whether the server accepts more than one replica for a stream. Needs the column `persist_mode`.
pub fn can_be_replicated(row: &Row<'_, Stream>) -> bool {
    row.text(stream::PERSIST_MODE).is_none_or(|mode| mode != "async")
}

/// The number of replicas of a consumer, as in `ConsumerConfig.replicas` of the server. `None` if
/// the input does not show it.
pub fn consumer_replicas(row: &Row<'_, Consumer>) -> Option<u64> {
    let stream = row.above::<Stream>();
    let of_stream = stream.get(stream::REPLICAS).ok();
    let own = row.get(consumer::REPLICAS).ok();
    if let Some(own @ 1..) = own {
        return Some(own.min(of_stream.unwrap_or(own)));
    }
    // Output of the `nats` tool may omit `durable_name`, but only a replicated consumer has peers.
    let has_peers = row.below::<ConsumerPeer>().next().is_some();
    if has_peers || removes_acknowledged(&stream).unwrap_or(false) {
        return of_stream;
    }
    if row.get(consumer::DURABLE).ok()?.is_empty() { Some(1) } else { of_stream }
}

/// How long a client may work on a message, in milliseconds. Needs the column `ack_wait`.
pub fn ack_wait_ms(row: &Row<'_, Consumer>) -> Result<i64, Missing> {
    Ok(match row.get(consumer::ACK_WAIT)? {
        0 => DEFAULT_ACK_WAIT_MS,
        nanoseconds => i64::try_from(nanoseconds / 1_000_000).unwrap_or(i64::MAX),
    })
}

/// The limit on the consumers of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsumerLimit {
    /// The number of consumers that it allows.
    pub most: i64,
    /// Where it is set.
    pub origin: LimitOrigin,
}

/// Where a limit on consumers is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitOrigin {
    /// `max_consumers` of the stream.
    Stream,
    /// The JWT of the account.
    Account,
    /// A tier in that JWT, which counts the consumers with this number of replicas.
    Tier(u64),
    /// `default_max_consumers` of the server, from 2.15 on. The JWT has no limit.
    Server,
    /// The same without a JWT. No endpoint shows the limit of an account in a configuration file,
    /// which would replace this one.
    AssumedServer,
}

const TIERS: [Column<AccountDetail, i64>; 5] = [
    detail::R1_MAX_CONSUMERS,
    detail::R2_MAX_CONSUMERS,
    detail::R3_MAX_CONSUMERS,
    detail::R4_MAX_CONSUMERS,
    detail::R5_MAX_CONSUMERS,
];

/// The lower of the limits of a stream and its account, or the default of the server if neither
/// has one. Needs the columns of these limits, and `decoded` of the account.
pub fn consumer_limit(
    row: &Row<'_, Stream>,
    account: Option<Row<'_, AccountDetail>>,
) -> Result<Option<ConsumerLimit>, Missing> {
    let limit = |most: i64, origin| (most > 0).then_some(ConsumerLimit { most, origin });
    let mut limits = vec![limit(row.get(stream::MAX_CONSUMERS)?, LimitOrigin::Stream)];
    let mut default = LimitOrigin::AssumedServer;
    if let Some(jwt) = account.filter(|account| account.get(detail::DECODED).is_ok()) {
        default = LimitOrigin::Server;
        limits.push(limit(jwt.get(detail::MAX_CONSUMERS)?, LimitOrigin::Account));
        let replicas = row.get(stream::REPLICAS)?;
        if let Some((_, tier)) = (1..).zip(TIERS).find(|(tier, _)| *tier == replicas) {
            limits.push(limit(jwt.get(tier).unwrap_or(0), LimitOrigin::Tier(replicas)));
        }
    }
    match limits.into_iter().flatten().min_by_key(|limit| limit.most) {
        Some(lowest) => Ok(Some(lowest)),
        None => Ok(limit(row.above::<JetStream>().get(jetstream::DEFAULT_MAX_CONSUMERS)?, default)),
    }
}
