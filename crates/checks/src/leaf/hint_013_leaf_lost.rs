//! `HINT_013`: a leaf node is disconnected from its hub.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::link::leaf;
use nats_hindsight_model::rows::tables::{Leaf, LeafList};
use nats_hindsight_model::rows::{Declared, entry};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Trouble};
use crate::kit::YOUNG;
use crate::logged;
use crate::report::{Severity, Subject, rfc3339};
use crate::settings::Threshold;
use crate::subjects::{seat_of, silent_servers, unheard};
use crate::verdict::{
    Citation, Claim, Command, FindingDraft, Judging, Phrase, Reason, Verb, millis_between,
};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "HINT_013",
    slug: "leaf-lost",
    title: "a leaf node is disconnected from its hub",
    severity: Severity::Warning,
    category: "Health",
    subject: "leaf node",
    required: &[&[Endpoint::LEAFZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&LONG_GONE, &ROAMING, &ROAMING_WITHIN, &YOUNG],
    scan: Scan::follow::<LeafLost>().and_logs(logged::links::leaf_nodes).finds(Trouble::LeafDown),
    page: include_str!("hint_013_leaf_lost.md"),
};

static LONG_GONE: Threshold = Threshold::seconds(
    "long_gone",
    86_400,
    "a leaf node that has been disconnected for longer is reported as info",
);

pub(crate) static ROAMING: Threshold = Threshold::count(
    "roaming",
    5,
    "a leaf node that disconnected more often than this is reported as info",
);

pub(crate) static ROAMING_WITHIN: Threshold = Threshold::seconds(
    "roaming_within",
    7 * 86_400,
    "time within which these disconnects are counted",
);

/// Milliseconds after which a leaf node that does not come back is forgotten.
const FORGOTTEN_AFTER_MS: i64 = 30 * 86_400_000;

struct LeafLost;

/// A server that may accept leaf nodes.
struct Hub {
    subject: Subject,
    name: SmolStr,
    cluster: SmolStr,
    age_ms: Option<i64>,
    /// Whether its reply came without an envelope; `None` if it did not list its leaf nodes.
    bare: Option<bool>,
}

/// What an epoch says of leaf nodes.
struct Leafs {
    hubs: Vec<Hub>,
    silent: BTreeSet<Subject>,
    /// Why a server that answers did not list its leaf nodes.
    unlisted: Reason,
    /// The servers that each leaf node is connected to, as places among the hubs.
    connected: BTreeMap<SmolStr, BTreeSet<usize>>,
    /// The addresses of leaf nodes without a name, as servers before 2.9.15 list them.
    unnamed: BTreeSet<SmolStr>,
}

/// What is remembered of a leaf node.
struct Known {
    /// The cluster that it was connected to, and one of its servers.
    hub: (SmolStr, SmolStr),
    seen: Timestamp,
    is_away: bool,
    /// How often it went away.
    times: u64,
    /// When it did so within `roaming_within`.
    departures: Vec<Timestamp>,
    /// Its own seat, if it answered.
    seat: Option<Subject>,
}

impl Follow for LeafLost {
    type Facts = Leafs;
    type State = BTreeMap<SmolStr, Known>;
    const COLUMNS: &'static [&'static Declared] =
        &[leaf::NAME.declared(), leaf::IS_SPOKE.declared(), leaf::IP.declared()];

    fn observe(view: &View<'_>) -> Leafs {
        let census = view.census();
        let lists: BTreeMap<&str, _> =
            view.rows::<LeafList>().map(|(id, bare, row)| (id, (bare, row))).into_map();
        let mut leafs = Leafs {
            hubs: Vec::new(),
            silent: silent_servers(view, &census),
            unlisted: unheard(view, &Endpoint::LEAFZ),
            connected: BTreeMap::new(),
            unnamed: BTreeSet::new(),
        };
        for (at, (id, server)) in census.members().enumerate() {
            let list = lists.get(id.as_str());
            let rows = list.into_iter().flat_map(|(_, list)| list.below::<Leaf>());
            for row in rows.filter(|row| !row.get(leaf::IS_SPOKE).unwrap_or_default()) {
                if row.get(leaf::NAME).is_err() {
                    leafs.unnamed.extend(row.get(leaf::IP));
                }
                // Without a name of its own, a leaf node has another one after each restart.
                let Some(name) = row.get(leaf::NAME).ok().filter(|name| !is_id(name)) else {
                    continue;
                };
                leafs.connected.entry(name).or_default().insert(at);
            }
            leafs.hubs.push(Hub {
                subject: seat_of(id, server),
                name: server.name.clone(),
                cluster: server.cluster.clone().unwrap_or_else(|| server.name.clone()),
                age_ms: server.age_ms,
                bare: list.map(|(bare, _)| *bare),
            });
        }
        leafs
    }

    fn judge(known: &mut Self::State, leafs: &Leafs, out: &mut Judging<'_>) {
        for (name, hubs) in &leafs.connected {
            remember(known, name, hubs, leafs, out.context.time);
            out.ok(Subject::LeafNode { leaf: name.clone() }, []);
        }
        // An address may be shared, and may change with each reconnect, so it cannot be followed.
        for address in &leafs.unnamed {
            out.unknown(
                Subject::LeafNode { leaf: address.clone() },
                Reason::FieldUnseen,
                Vec::new(),
            );
        }
        known.retain(|name, one| {
            if leafs.connected.contains_key(name) {
                return true;
            }
            let subject = Subject::LeafNode { leaf: name.clone() };
            if let Some((reason, hides)) = hidden(one, leafs) {
                out.unknown(subject, reason, hides);
                return true;
            }
            if millis_between(one.seen, out.context.time) >= FORGOTTEN_AFTER_MS {
                out.ended(subject, "the leaf node has been disconnected for 30 days");
                return false;
            }
            if !one.is_away {
                let (now, within) = (out.context.time, out.settings.millis(&ROAMING_WITHIN));
                one.departures.retain(|then| millis_between(*then, now) <= within);
                one.departures.push(now);
                one.times += 1;
            }
            one.is_away = true;
            out.finding(subject, draft(name, one, leafs, out));
            true
        });
    }
}

/// Whether a name is the id of a server: a public key.
fn is_id(name: &str) -> bool {
    name.len() == 56
        && name.starts_with('N')
        && name.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit())
}

fn remember(
    known: &mut BTreeMap<SmolStr, Known>,
    name: &SmolStr,
    hubs: &BTreeSet<usize>,
    leafs: &Leafs,
    now: Timestamp,
) {
    let Some(hub) = hubs.first().and_then(|at| leafs.hubs.get(*at)) else { return };
    let before = known.remove(name);
    let own = leafs.hubs.iter().find(|hub| hub.name == *name).map(|hub| hub.subject.clone());
    let seat = own.or_else(|| before.as_ref()?.seat.clone());
    let (times, departures) = before.map(|it| (it.times, it.departures)).unwrap_or_default();
    let hub = (hub.cluster.clone(), hub.name.clone());
    known.insert(name.clone(), Known { hub, seen: now, is_away: false, times, departures, seat });
}

/// The servers that a leaf node may be connected to: those of the same cluster.
fn hubs<'a>(one: &'a Known, leafs: &'a Leafs) -> impl Iterator<Item = &'a Hub> {
    leafs.hubs.iter().filter(move |hub| hub.cluster == one.hub.0)
}

/// Why nobody knows whether a leaf node is connected, and which servers hide it.
fn hidden(one: &Known, leafs: &Leafs) -> Option<(Reason, Vec<Subject>)> {
    let is_near = |subject: &&Subject| matches!(subject, Subject::Server { cluster, .. } if *cluster == one.hub.0);
    let silent: Vec<Subject> = leafs.silent.iter().filter(is_near).cloned().collect();
    if !silent.is_empty() || hubs(one, leafs).next().is_none() {
        return Some((Reason::ServerSilent, silent));
    }
    let unlisted = hubs(one, leafs).filter(|hub| hub.bare.is_none());
    let unlisted: Vec<Subject> = unlisted.map(|hub| hub.subject.clone()).collect();
    (!unlisted.is_empty()).then_some((leafs.unlisted, unlisted))
}

fn draft(name: &str, one: &Known, leafs: &Leafs, out: &Judging<'_>) -> FindingDraft {
    let away_ms = millis_between(one.seen, out.context.time);
    let young = out.settings.millis(&YOUNG);
    let kind = if one.departures.len() as u64 > out.settings.count(&ROAMING) {
        "roaming"
    } else if away_ms > out.settings.millis(&LONG_GONE) {
        "long_gone"
    } else if hubs(one, leafs).any(|hub| hub.age_ms.is_some_and(|age| age < young)) {
        "reconnecting"
    } else {
        "lost"
    };
    let (cluster, server) = &one.hub;
    let step = Phrase::from("check that ")
        .subject()
        .text(" is running and can reach the leafnode port of ")
        .name(cluster);
    let log =
        |words: &str| Phrase::from(words).name(server).text(" for \"Leafnode connection closed\"");
    let mut claim = Claim::new(Verb::BE, "disconnected from the hub", step)
        .run(Command::new("nats server report leafnodes"))
        .then(log("search the log of "))
        .at_that_time()
        .detail(Phrase::from("last connected to ").name(server))
        .afterwards(log("to find the cause, search the log of "))
        .concluded("no server of the hub lists the leafnode connection");
    if let Some(seat) = &one.seat {
        claim = claim.related(Relation::MissingPeer, [seat.clone()]);
    }
    let evidence = hubs(one, leafs).map(|hub| {
        let reply = Citation::data(Endpoint::LEAFZ, &hub.name, hub.bare == Some(true));
        let path = format!("{}.name", entry("leafs", "name", name));
        reply.fact("leaf connection", serde_json::Value::Null, path)
    });
    FindingDraft {
        severity: if kind == "lost" { Severity::Warning } else { Severity::Info },
        claim,
        summary: format!(
            "no server of {cluster} lists the leaf node, which was last seen on {server} {} ago",
            words::duration_ms(away_ms)
        ),
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: json!({
            "kind": kind, "hub": cluster, "server": server, "last_seen": rfc3339(one.seen),
            "times_away": one.times,
        }),
        evidence: evidence.collect(),
        members: BTreeSet::new(),
    }
}
