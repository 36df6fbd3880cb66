//! `CLUSTER_006`: a cluster has high connection churn.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_snapshot::wire::COLLECTOR_NAME;
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{
    Bad, ClusterCheck, Ended, Events, Frequency, Judged, ON_CLUSTERS, ON_SERVER_LOAD, Outcome,
    Seen, WINDOW, Window, cluster_of, scan_clusters,
};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_006",
    slug: "connection-churn-high",
    title: "a cluster has high connection churn",
    severity: Severity::Warning,
    category: "Errors",
    required: ON_SERVER_LOAD.required,
    thresholds: &[&NEW, &WINDOW, &LIFETIME],
    scan: scan_clusters::<ConnectionChurnHigh>().finds(Trouble::Churn),
    page: include_str!("cluster_006_connection_churn_high.md"),
    ..ON_CLUSTERS
};

static NEW: Threshold =
    Threshold::count("new", 500, "minimum number of new connections within the window");

static LIFETIME: Threshold =
    Threshold::seconds("lifetime", 60, "average connection lifetime below which it is reported");

struct ConnectionChurnHigh;

#[derive(Default)]
struct Past {
    last: Option<Count>,
    window: Window,
}

/// The servers of a cluster in one epoch.
struct Count {
    time: Timestamp,
    /// The start of each process.
    processes: BTreeMap<SmolStr, Timestamp>,
    /// Connections since these starts.
    total: u64,
}

impl ClusterCheck for ConnectionChurnHigh {
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::CONNECTIONS.declared(),
        server::TOTAL_CONNECTIONS.declared(),
        closed::ACCOUNT.declared(),
        closed::NAME.declared(),
        closed::IP.declared(),
        closed::STOP.declared(),
        closed::REASON.declared(),
        closed::PENDING.declared(),
        closed::KIND.declared(),
        closed::LANG.declared(),
        closed::USER.declared(),
        closed::PROTOCOL.declared(),
    ];
    const OR_STATSZ: bool = true;
    const SINCE_BEFORE: bool = true;

    fn judge(servers: &[Seen<'_, Server>], past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let mut now = Count { time: at.context.time, processes: BTreeMap::new(), total: 0 };
        let mut open = 0_u64;
        for server in servers {
            now.processes.insert(server.name().clone(), server.get(server::START)?);
            now.total = now.total.saturating_add(server.get(server::TOTAL_CONNECTIONS)?);
            open = open.saturating_add(server.get(server::CONNECTIONS)?);
        }
        let (total, time) = (now.total, now.time);
        let same = past.last.as_ref().is_none_or(|before| before.processes == now.processes);
        let Some(before) = past.last.replace(now) else { return Err(Reason::FirstEpoch.into()) };
        // The clients of a server that left or restarted had to connect again.
        if !same {
            return Ok(Outcome::Ok);
        }
        let ended = Ended::of_all(servers, at);
        // The collector connects for every epoch.
        let new = total.saturating_sub(before.total).saturating_sub(ended.named(COLLECTOR_NAME));
        let (events, often) = (Events::between(before.time, time, new), churn(open, at));
        if let Some(cluster) = cluster_of(servers) {
            let reading = Reading::count("new connections", new);
            at.measure(&cluster, reading.limit("threshold", often.expected_in(events.millis())));
        }
        let Some(excess) = past.window.look(events, often) else { return Ok(Outcome::Ok) };
        let bad = bad(servers, excess.events, open, &ended);
        if are_probes(servers, before.time) {
            bad.milder().kind("probes").into()
        } else {
            bad.into()
        }
    }
}

/// How many new connections are churn: `new`, and more than replace the open ones within `lifetime`.
fn churn(open: u64, at: &Judging<'_>) -> Frequency {
    let often = Frequency::of(&NEW, at);
    let turnover = Frequency { least: open, window_ms: at.settings.millis(&LIFETIME) };
    let replacing = turnover.expected_in(often.window_ms).saturating_add(1);
    Frequency { least: often.least.max(replacing), ..often }
}

/// Whether nine in ten of the connections that closed after a time never sent CONNECT.
fn are_probes(servers: &[Seen<'_, Server>], after: Timestamp) -> bool {
    let all = servers.iter().filter_map(|server| server.closed().ok()).flat_map(|(_, all)| all);
    let (mut clients, mut probes) = (0, 0);
    for one in all.filter(|one| one.is_client() && one.get(closed::STOP).is_ok_and(|it| it > after))
    {
        // Anonymous MQTT clients have neither a name nor a language.
        if one.sent_connect() || one.get(closed::PROTOCOL).is_ok_and(|it| it == "mqtt") {
            clients += 1;
        } else {
            probes += 1;
        }
    }
    probes > 9 * clients
}

/// How long a connection lasts on average, if as many end as begin.
fn lifetime_ms(open: u64, new: u64, time_ms: i64) -> i64 {
    let lifetime = i128::from(open) * i128::from(time_ms) / i128::from(new.max(1));
    i64::try_from(lifetime).unwrap_or(i64::MAX)
}

fn bad(servers: &[Seen<'_, Server>], events: Events, open: u64, ended: &Ended) -> Bad {
    let (new, within_ms) = (events.count, events.millis());
    let lifetime_ms = lifetime_ms(open, new, within_ms);
    let names: Vec<SmolStr> =
        ended.names().into_iter().filter(|name| name != COLLECTOR_NAME).collect();
    let step = if names.is_empty() {
        Phrase::from("find the application that keeps reconnecting to ").subject()
    } else {
        Phrase::from("check why ").names(&names).text(" cannot reuse one long-lived connection")
    };
    let counted = words::quantity(new, "new connection", "new connections");
    let counted = format!("{counted} in {}", words::duration_ms(within_ms));
    let claim = Claim::new(Verb::HAVE, "high connection churn", step)
        .run(Command::new("nats server report connections --state=closed --top=50"))
        .detail(counted.as_str())
        .afterwards(
            Phrase::from("to find the cause, check which applications kept reconnecting to ")
                .subject(),
        );
    let claim = servers.iter().fold(claim, |claim, server| {
        let seat = || Subject::clone(server.subject());
        claim.related(Relation::Implicated, [seat()])
    });
    let lifetime = words::duration_ms(lifetime_ms);
    let summary = format!("clients opened {counted}, with an average lifetime of {lifetime}");
    let columns = [server::CONNECTIONS.declared(), server::TOTAL_CONNECTIONS.declared()];
    Bad::new(Severity::Warning, claim, summary)
        .detail("new", new)
        .detail("lifetime_ms", lifetime_ms)
        .detail("who", ended.details())
        .facts(servers.iter().flat_map(|server| server.told_facts(&columns)))
}

#[cfg(test)]
mod tests {
    use super::lifetime_ms;

    #[test]
    fn connections_last_as_long_as_their_number_takes_to_change() {
        assert_eq!(lifetime_ms(100, 6_000, 3_600_000), 60_000);
        assert_eq!(lifetime_ms(0, 600, 60_000), 0);
        assert_eq!(lifetime_ms(u64::MAX, 1, i64::MAX), i64::MAX);
    }
}
