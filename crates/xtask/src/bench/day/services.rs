//! The replies of service instances, and the connections of the account.

use nats_hindsight_snapshot::Endpoint;

use super::form::{Fill, Holes, form, holes, list, number, part, text};
use super::recorded::{Recorded, Reply};
use super::servers::{IN_AND_OUT, rtt, traffic};
use super::system::At;
use crate::bench::Any;

/// Closed connections in the list of each server. One more is closed every minute.
const CLOSED: usize = 20;

pub(super) fn reply(reply: &Reply) -> Any<Fill> {
    let mut all: Holes = holes!["";
        "/id" => text(At::instance_id),
        "/name" => text(At::service_name),
        "/version" => text(At::instance_version),
    ];
    if reply.line.endpoint != Endpoint::SRV_PING {
        all.extend(holes![""; "/endpoints/0/subject" => text(subject)]);
    }
    if reply.line.endpoint == Endpoint::SRV_STATS {
        all.extend(holes!["";
            "/started" => text(|at| at.just_before(at.instance_minute(), 1)),
            "/endpoints/0/num_requests" => number(At::requests),
            "/endpoints/0/processing_time" => number(|at| at.requests() * 51_136),
            "/endpoints/0/average_processing_time" => number(|_| 51_136),
        ]);
    }
    form(&reply.body, all)
}

fn subject(at: At) -> String {
    format!("{}.call", at.service_name())
}

fn subscriptions(at: At) -> String {
    let (name, id) = (at.service_name(), at.instance_id());
    let of_verb = |verb| format!(r#""$SRV.{verb}","$SRV.{verb}.{name}","$SRV.{verb}.{name}.{id}""#);
    format!(r#"[{},"{}"]"#, ["PING", "INFO", "STATS"].map(of_verb).join(","), subject(at))
}

/// The connections of the service instances on a server.
pub(super) fn connections(recorded: &Recorded) -> Any<Holes> {
    let connected = |at: At| {
        at.instances().into_iter().filter(|instance| instance.server == at.server).collect()
    };
    let since = |at: At| at.instance_minute().max(at.start_minute());
    let mut row = traffic("", IN_AND_OUT, 90);
    row.extend(holes!["";
        "/cid" => number(move |at| 100 + 2 * since(at) + at.item as u64),
        "/port" => number(|at| 40_000 + at.item),
        "/start" => text(move |at| at.just_before(since(at), 1)),
        "/last_activity" => text(|at| at.now(12)),
        "/uptime" => text(At::uptime),
        "/rtt" => rtt(),
        "/name" => text(At::service_name),
        "/subscriptions_list" => number(subscriptions),
    ]);
    page(recorded.reply(&Endpoint::CONNZ, "$SRV.PING")?, connected, row)
}

/// The last connections of short-lived clients.
pub(super) fn closed(recorded: &Recorded) -> Any<Holes> {
    let last = |at: At| {
        let minute = usize::try_from(at.minute()).unwrap_or(usize::MAX);
        let all = (0..CLOSED).map(|ago| At { item: minute - ago, ..at });
        all.filter(|closed| closed.item as u64 > at.start_minute()).collect()
    };
    let row = holes!["";
        "/cid" => number(|at| 1_000_000 + at.item),
        "/port" => number(|at| 41_000 + at.item % 20_000),
        "/start" => text(|at| at.just_before(at.item as u64 - 1, at.server)),
        "/last_activity" => text(|at| at.just_before(at.item as u64, at.server)),
        "/stop" => text(|at| at.just_before(at.item as u64, at.server)),
    ];
    page(recorded.reply(&Endpoint::CONNZ_CLOSED, "Client Closed")?, last, row)
}

fn page(recorded: &Reply, rows: fn(At) -> Vec<At>, row: Holes) -> Any<Holes> {
    Ok(holes!["/data";
        "/num_connections" => number(move |at| rows(at).len()),
        "/total" => number(move |at| rows(at).len()),
        "/connections" => list(rows, form(part(&recorded.body, "/data/connections/0")?, row)?),
    ])
}
