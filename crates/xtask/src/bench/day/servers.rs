//! What differs between servers and epochs in the replies of servers.

use nats_hindsight_snapshot::Endpoint;

use super::form::{Fill, Holes, either, form, holes, list, number, part, row, text};
use super::recorded::{Recorded, Reply};
use super::system::{At, ROUTES, SERVERS};
use super::{jetstream, services};
use crate::bench::Any;

/// The form of a reply. Streams are copied from `streams`, and connections from `clients`.
pub(super) fn reply(reply: &Reply, streams: &Recorded, clients: &Recorded) -> Any<Fill> {
    let json = &reply.body;
    let mut all: Holes = holes!["";
        "/server/name" => text(At::name),
        "/server/id" => text(At::id),
        "/server/ver" => text(At::version),
        "/server/tags/0" => text(At::name),
        "/server/seq" => number(|at| at.counter(60)),
        "/server/time" => text(|at| at.now(1)),
        "/data/server_id" => text(At::id),
        "/data/server_name" => text(At::name),
        "/data/now" => text(|at| at.now(2)),
    ];
    // Not every endpoint has all of these.
    all.retain(|(pointer, _)| part(json, pointer).is_ok());
    all.extend(match reply.line.endpoint {
        Endpoint::VARZ => varz(json)?,
        Endpoint::STATSZ => statsz(json)?,
        Endpoint::ROUTEZ => routez(json)?,
        Endpoint::ACCOUNT_STATZ => account_statz(json)?,
        Endpoint::SUBSZ => holes!["/data";
            "/num_subscriptions" => number(subscriptions),
            "/num_inserts" => number(|at| at.counter(40) + subscriptions(at)),
            "/num_removes" => number(|at| at.counter(40)),
            "/num_matches" => number(|at| at.counter(9000)),
        ],
        Endpoint::JSZ => jetstream::jsz(json, streams)?,
        Endpoint::RAFTZ if reply.is_of_account() => jetstream::raft_groups(streams)?,
        Endpoint::RAFTZ => jetstream::meta_group(json)?,
        Endpoint::CONNZ if reply.is_of_account() => services::connections(clients)?,
        Endpoint::CONNZ_CLOSED if reply.is_of_account() => services::closed(clients)?,
        _ => Holes::new(),
    });
    form(json, all)
}

fn subscriptions(at: At) -> u64 {
    4000 + 3 * at.clients()
}

/// Messages and bytes in both directions, at about `rate` messages a minute.
pub(super) fn traffic(prefix: &str, fields: [&str; 4], rate: u64) -> Holes {
    let rates = [rate, rate * 380, rate + rate / 8, rate * 430];
    let counter = |(field, rate)| (format!("{prefix}{field}"), number(move |at| at.counter(rate)));
    fields.into_iter().zip(rates).map(counter).collect()
}

pub(super) const IN_AND_OUT: [&str; 4] = ["/in_msgs", "/in_bytes", "/out_msgs", "/out_bytes"];
const RECEIVED_AND_SENT: [&str; 4] =
    ["/received/msgs", "/received/bytes", "/sent/msgs", "/sent/bytes"];

/// What VARZ and STATSZ both report.
fn load(json: &str, prefix: &str) -> Any<Holes> {
    let mut all: Holes = holes![prefix;
        "/start" => text(At::started),
        "/mem" => number(|at| 900_000_000 + 4096 * at.noise(4, 10_000)),
        "/cpu" => number(|at| 30 + at.noise(5, 25)),
        "/connections" => number(At::clients),
        "/total_connections" => number(|at| 300 + at.counter(2)),
        "/subscriptions" => number(subscriptions),
        "/slow_consumers" => number(At::slow_consumers),
    ];
    let [config, stats, meta] =
        ["config", "stats", "meta"].map(|of| format!("{prefix}/jetstream/{of}"));
    all.extend(jetstream::totals(json, [&config, &stats, &meta])?);
    Ok(all)
}

fn varz(json: &str) -> Any<Holes> {
    let mut all = load(json, "/data")?;
    all.extend(traffic("/data", IN_AND_OUT, 200_000));
    all.extend(holes!["/data";
        "/version" => text(At::version),
        "/tags/0" => text(At::name),
        "/port" => number(|at| 4222 + at.server),
        "/connect_urls" => list(At::servers, text(|at| format!("127.0.0.1:{}", 4222 + at.server))),
        "/cluster/cluster_port" => number(|at| 6222 + at.server),
        "/cluster/urls" => list(At::peers, text(|at| format!("127.0.0.1:{}", 6222 + at.peer))),
        "/uptime" => text(At::uptime),
        "/config_load_time" => text(At::started),
        "/routes" => number(|at| at.routes().len()),
        "/remotes" => number(|at| at.peers().len()),
        "/slow_consumer_stats/clients" => number(At::slow_consumers),
    ]);
    Ok(all)
}

fn route_id(at: At) -> usize {
    10 + at.peer * ROUTES + at.item
}

fn statsz(json: &str) -> Any<Holes> {
    let mut route = traffic("", RECEIVED_AND_SENT, 5000);
    route.extend(holes!["";
        "/rid" => number(route_id),
        "/name" => text(|at| at.remote().name()),
    ]);
    let mut all = load(json, "/statsz")?;
    all.extend(traffic("/statsz", RECEIVED_AND_SENT, 200_000));
    all.extend(holes!["/statsz";
        "/routes" => list(At::routes, form(part(json, "/statsz/routes/0")?, route)?),
        "/active_servers" => number(|_| SERVERS),
    ]);
    Ok(all)
}

pub(super) fn rtt() -> Fill {
    text(|at| format!("{}µs", 150 + at.noise(6, 700)))
}

fn routez(json: &str) -> Any<Holes> {
    let route = |is_pinned: bool| {
        let mut all = traffic("", IN_AND_OUT, 5000);
        all.extend(holes!["";
            "/rid" => number(route_id),
            "/remote_id" => text(|at| at.remote().id()),
            "/remote_name" => text(|at| at.remote().name()),
            "/port" => number(|at| 6222 + at.peer),
            "/start" => text(|at| at.started().max(at.remote().started())),
            "/last_activity" => text(|at| at.now(7)),
            "/uptime" => text(At::uptime),
            "/rtt" => rtt(),
        ]);
        form(row(json, "/data/routes", |row| row.contains("\"account\"") == is_pinned)?, all)
    };
    Ok(holes!["/data";
        "/num_routes" => number(|at| at.routes().len()),
        "/routes" => list(At::routes, either(|at| at.item == 0, route(true)?, route(false)?)),
    ])
}

fn account_statz(json: &str) -> Any<Holes> {
    let mut all = Holes::new();
    for account in (0..3).map(|index| format!("/data/account_statz/{index}")) {
        match part(json, &format!("{account}/acc"))? {
            "\"APP\"" => {
                all.extend(traffic(&account, RECEIVED_AND_SENT, 60_000));
                all.extend(holes![account;
                    "/conns" => number(At::clients),
                    "/total_conns" => number(At::clients),
                    "/slow_consumers" => number(At::slow_consumers),
                ]);
            }
            "\"SYS\"" => all.extend(traffic(&account, RECEIVED_AND_SENT, 140_000)),
            _ => {}
        }
    }
    Ok(all)
}
