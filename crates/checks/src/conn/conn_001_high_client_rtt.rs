//! `CONN_001`: many clients of a server have long round trips.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::tables::connection::{open, page};
use nats_hindsight_model::rows::tables::{Connection, ConnectionPage};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;

use super::programs::{Group, Programs};
use super::servers::{Server, open_connections};
use crate::check::{Check, Follow, Scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, FindingDraft, Judging, Phrase, Verb, millis_between, with_rows};

pub(super) static CHECK: Check = Check {
    code: "CONN_001",
    slug: "high-client-rtt",
    title: "many clients of a server have long round trips",
    severity: Severity::Info,
    category: "Performance",
    subject: "server",
    required: &[&[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&RTT, &SHARE, &LEAST, &YOUNG],
    scan: Scan::follow::<HighClientRtt>(),
    page: include_str!("conn_001_high_client_rtt.md"),
};

static RTT: Threshold = Threshold::millis("rtt", 100, "a round trip is long from here on");

static SHARE: Threshold =
    Threshold::percent("share", 20, "share of the clients that have long round trips");

static LEAST: Threshold = Threshold::count("least", 5, "fewer clients are no finding");

static YOUNG: Threshold = Threshold::seconds(
    "young",
    10,
    "younger connections are left out, because their first value includes the login",
);

struct HighClientRtt;

/// Round trip in milliseconds, and age of the connection in milliseconds.
type Trip = (u64, i64);

impl Follow for HighClientRtt {
    type Facts = Vec<Server<Programs<Trip>>>;
    type State = ();
    const COLUMNS: &'static [&'static Declared] = &[
        page::NOW.declared(),
        open::KIND.declared(),
        open::PROTOCOL.declared(),
        open::START.declared(),
        open::RTT.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];

    fn observe(view: &View<'_>) -> Self::Facts {
        open_connections(view, |clients| {
            let trips: Result<Vec<Option<Trip>>, Missing> =
                clients.iter().map(|told| trip(&told.row)).collect();
            let measured = clients.into_iter().zip(trips?);
            let measured = measured.filter_map(|(told, trip)| Some((told, trip?)));
            Ok(Programs::of(measured, ("round trip", open::RTT.declared())))
        })
    }

    fn judge((): &mut (), servers: &Self::Facts, out: &mut Judging<'_>) {
        for server in servers {
            let subject = server.subject.clone();
            match &server.told {
                Err(reason) => out.unknown(subject, *reason, Vec::new()),
                Ok(clients) => match draft(&subject, clients, out) {
                    Some(draft) => out.finding(subject, draft),
                    None => out.ok(subject, []),
                },
            }
        }
    }
}

/// The round trip of a connection; `None` if it is never measured, or was not yet.
fn trip(row: &Row<'_, Connection>) -> Result<Option<Trip>, Missing> {
    let now = row.above::<ConnectionPage>().get(page::NOW)?;
    let age_ms = millis_between(row.get(open::START)?, now);
    let rtt = row.get(open::RTT)?;
    let is_measured = !rtt.is_zero() && row.get(open::PROTOCOL)? != "mqtt";
    let rtt_ms = u64::try_from(rtt.as_millis()).unwrap_or(u64::MAX);
    Ok(is_measured.then_some((rtt_ms, age_ms)))
}

fn draft(server: &Subject, clients: &Programs<Trip>, out: &Judging<'_>) -> Option<FindingDraft> {
    let (rtt, young) = (out.settings.count(&RTT), out.settings.millis(&YOUNG));
    let is_settled = |trip: &&Trip| trip.1 >= young;
    let is_slow = |trip: &&Trip| trip.1 >= young && trip.0 >= rtt;
    let all = clients.all().filter(is_settled).count() as u64;
    let slow = clients.all().filter(is_slow).count() as u64;
    let is_share =
        u128::from(slow) * 100 >= u128::from(all) * u128::from(out.settings.count(&SHARE));
    if slow < out.settings.count(&LEAST).max(1) || !is_share {
        return None;
    }
    let slow_of = |group: &Group<Trip>| group.all.iter().filter(is_slow).count();
    let groups: Vec<&Group<Trip>> =
        clients.worst.iter().filter(|group| slow_of(group) > 0).collect();
    let names: BTreeSet<&str> = groups.iter().map(|group| group.program.name()).collect();
    let names: Vec<&str> = names.into_iter().collect();
    let step = Phrase::from("connect ").names(&names).text(" to a server nearby");
    let claim = Claim::new(Verb::HAVE, "many clients with long round trips", step)
        .detail(format!("{slow} of {all}"))
        .explained_by("SERVER_003", server.clone());
    let rows = groups.iter().map(|group| {
        let mut row = group.program.row(slow_of(group));
        let worst = group.all.iter().filter(is_slow).map(|trip| trip.0).max();
        row.insert("rtt_ms".to_owned(), worst.into());
        row.into()
    });
    let details = json!({ "slow": slow, "measured": all });
    Some(FindingDraft {
        severity: Severity::Info,
        claim,
        summary: format!("{slow} of {all} clients have a round trip of {rtt} ms or more"),
        key_fields: BTreeMap::new(),
        details: with_rows(details, [("clients", rows.collect())]),
        // The longest round trip of a program may be that of a login.
        evidence: groups
            .iter()
            .filter(|group| group.all.iter().max().is_some_and(|trip| is_slow(&trip)))
            .map(|group| group.worst.clone())
            .collect(),
        members: BTreeSet::new(),
    })
}
