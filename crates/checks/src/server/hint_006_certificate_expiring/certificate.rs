//! The certificates with which a server proves who it is.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::kit::{Hidden, Seen};
use crate::verdict::Fact;

/// The certificate of one listener of one server.
pub(super) struct Certificate {
    pub(super) listener: &'static str,
    column: Column<Server, Timestamp>,
    pub(super) server: SmolStr,
    pub(super) server_id: SmolStr,
    pub(super) end: Timestamp,
    /// By the server's own clock.
    pub(super) left_ms: i64,
}

/// The listeners, each with the column that has the end of its certificate.
const LISTENERS: [(&str, Column<Server, Timestamp>); 6] = [
    ("clients", server::CERT_CLIENTS),
    ("routes", server::CERT_CLUSTER),
    ("gateways", server::CERT_GATEWAY),
    ("leaf nodes", server::CERT_LEAF),
    ("MQTT", server::CERT_MQTT),
    ("websockets", server::CERT_WEBSOCKET),
];

/// The certificates whose end a server tells.
pub(super) fn of(server: &Seen<'_, Server>) -> Result<Vec<Certificate>, Hidden> {
    let (row, now) = (server.row()?, server.get(server::NOW)?);
    let told = LISTENERS.into_iter().filter_map(|(listener, column)| {
        let end = row.get(column).ok()?;
        let left_ms = end.as_millisecond() - now.as_millisecond();
        let (name, server_id) = (server.name().clone(), server.context().id.clone());
        Some(Certificate { listener, column, server: name, server_id, end, left_ms })
    });
    Ok(told.collect())
}

/// Cites the ends of some certificates.
pub(super) fn facts(servers: &[Seen<'_, Server>], certificates: &[Certificate]) -> Vec<Fact> {
    let by_name: BTreeMap<_, _> = servers.iter().rev().map(|it| (it.name(), it)).collect();
    let of = |one: &Certificate| {
        let server = by_name.get(&one.server);
        server.map(|server| server.told_facts(&[one.column.declared()])).unwrap_or_default()
    };
    certificates.iter().flat_map(of).collect()
}

impl Certificate {
    /// The certificate in the details of a finding.
    pub(super) fn row(&self) -> Value {
        json!({ "listener": self.listener, "server": self.server, "ends": self.end.to_string() })
    }
}
