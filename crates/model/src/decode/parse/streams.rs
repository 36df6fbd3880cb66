//! JSZ, reduced to the streams that a server keeps.
//!
//! These replies are never cached: each holds the time and the ages of what the server last heard,
//! so no two are the same.

use std::sync::Arc;

use nats_hindsight_snapshot::format::{Body, Reply};

use super::reply::{Content, ServerReply};
use super::servers;
use crate::epoch::JszRecord;
use crate::intake::FROM_API;
use crate::rows::tables::{JetStream, jetstream};
use crate::rows::{Layout, Quota, Row};

/// Parses a reply, and counts the streams beyond the quota.
pub(super) fn parse(
    line: &Reply<'_>,
    body: &Body<'_>,
    layout: &Arc<Layout>,
    quota: &Quota,
) -> Result<ServerReply, String> {
    let reply = servers::parse_rows(line, body, layout, quota)?;
    let Some((table, rows)) = &reply.rows else { return Ok(reply) };
    let row = Row::<JetStream>::of_reply(*table, rows);
    // A configuration without a domain says that there is none. An envelope without one does not:
    // the server may run without JetStream.
    let domain = row.get(jetstream::CONFIG).and_then(|()| row.get(jetstream::DOMAIN)).ok();
    let mut record = JszRecord {
        server: Arc::clone(&reply.server),
        domain: domain.or_else(|| reply.server.domain.clone()),
        filed: line.filter().is_some(),
        from_api: line.subject == FROM_API,
        arrival_us: line.arrival_us,
        streams: 0,
        rows: Arc::clone(rows),
    };
    record.streams = record.rows().count() as u64;
    let (beyond, accounts) = (quota.skipped.get(), quota.accounts.take());
    let content = Content::Jsz { record: Arc::new(record), beyond, accounts };
    Ok(ServerReply { content, ..reply })
}
