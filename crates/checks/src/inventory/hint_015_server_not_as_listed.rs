//! `HINT_015`: a server does not match the inventory.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::Server;
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::version::direction;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::draft;
use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Trouble};
use crate::report::{Severity, Subject};
use crate::server::steps::find_in_log;
use crate::subjects::{self, PRESENCE, clusters};
use crate::verdict::{Claim, Command, Fact, FindingDraft, Judging, Phrase, Reason, Verb};
use nats_hindsight_verdict::inventory::ListedCluster;

pub(super) static CHECK: Check = Check {
    code: "HINT_015",
    slug: "server-not-as-listed",
    title: "a server does not match the inventory",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "server",
    required: &[&[Endpoint::VARZ, Endpoint::STATSZ]],
    enriching: PRESENCE,
    thresholds: &[],
    scan: Scan::follow::<ServerNotAsListed>().finds(Trouble::Inventory).marks("version"),
    page: include_str!("hint_015_server_not_as_listed.md"),
};

struct ServerNotAsListed;

impl Follow for ServerNotAsListed {
    type Facts = Arc<TrackedCensus>;
    type State = ClusterTracker;

    fn observe(view: &View<'_>) -> Self::Facts {
        view.census()
    }

    fn judge(tracker: &mut ClusterTracker, census: &Self::Facts, out: &mut Judging<'_>) {
        let listed = &out.settings.inventory().clusters;
        if listed.is_empty() {
            return;
        }
        let clusters = clusters(tracker, census, out);
        let there: BTreeMap<&str, _> =
            clusters.all.iter().map(|cluster| (cluster.key.as_str(), cluster)).into_map();
        for (key, cluster) in &there {
            judge_cluster(cluster, listed.get(*key), census, out);
        }
        // Somebody who does not answer may know more.
        let all_known = !census.servers.is_empty()
            && clusters.all.iter().all(|one| one.silent.is_empty() && one.membership_known);
        for (name, wanted) in listed {
            let cluster = there.get(name.as_str()).copied();
            let known = cluster.map_or(all_known, |cluster| cluster.membership_known);
            let here: BTreeSet<&str> = cluster
                .into_iter()
                .flat_map(|cluster| cluster.seats.values().chain(cluster.silent.keys()))
                .map(SmolStr::as_str)
                .collect();
            for server in wanted.servers.iter().filter(|server| !here.contains(server.as_str())) {
                let subject = subjects::server(name, server);
                if known {
                    out.finding(subject.clone(), missing(subject));
                } else {
                    out.unknown(subject, Reason::MembershipUnknown, Vec::new());
                }
            }
        }
    }
}

fn judge_cluster(
    cluster: &Cluster,
    listed: Option<&ListedCluster>,
    census: &TrackedCensus,
    out: &mut Judging<'_>,
) {
    let names = listed.map_or(&[][..], |listed| &listed.servers);
    let is_listed = |seat: &SmolStr| names.iter().any(|name| name == seat);
    for (id, seat) in &cluster.seats {
        let subject = subjects::server(&cluster.key, seat);
        let (Some(listed), Some(server)) =
            (listed.filter(|_| is_listed(seat)), census.servers.get(id))
        else {
            out.finding(subject, unlisted());
            continue;
        };
        match (&listed.version, &server.version) {
            (None, _) => out.ok(subject, []),
            (Some(wanted), Some(version)) if version.value == *wanted => out.ok(subject, []),
            (Some(wanted), Some(_)) => {
                let cause = subjects::cluster(cluster);
                out.finding(subject, outdated(server, wanted, cause));
            }
            (Some(_), None) => out.unknown(subject, Reason::VersionUnseen, Vec::new()),
        }
    }
    for seat in cluster.departed.keys().filter(|seat| !is_listed(seat)) {
        out.ended(subjects::server(&cluster.key, seat), "the server left the cluster");
    }
    for seat in cluster.silent.keys() {
        let subject = subjects::server(&cluster.key, seat);
        out.unknown(subject, Reason::ServerSilent, Vec::new());
    }
}

fn unlisted() -> FindingDraft {
    let step = Phrase::from("check whether ")
        .subject()
        .text(" should be in this system, and if so, update the inventory");
    let claim = claim(Verb::BE, "not in the inventory", step).proven("the server responded");
    draft(
        "unlisted",
        claim,
        "the server is running, but the inventory does not list it",
        Vec::new(),
    )
}

fn missing(subject: Subject) -> FindingDraft {
    let step =
        Phrase::from("start ").subject().text(", or update the inventory after a planned removal");
    let claim = claim(Verb::BE, "missing from its cluster", step)
        .detail("listed in the inventory")
        .afterwards(Phrase::from("to find the cause, read the log of ").subject())
        .concluded("all other servers responded, and none has a route to this one")
        .related(Relation::MissingPeer, [subject]);
    draft(
        "missing",
        claim,
        "the inventory lists the server, but it is not in the cluster",
        Vec::new(),
    )
}

fn outdated(server: &Server, wanted: &str, cluster: Subject) -> FindingDraft {
    let version = server.version.as_ref().map_or("", |version| version.value.as_str());
    // A downgrade can make streams unreadable, and it is the inventory that lags during an upgrade.
    let step = if direction(version, wanted) == Some(Ordering::Less) {
        Phrase::from("upgrade ").subject().text(" to ").name(wanted).text(", one server at a time")
    } else {
        Phrase::from("if ")
            .name(version)
            .text(" is the intended version of ")
            .subject()
            .text(", update the inventory")
    };
    let what = Phrase::default().name(version).text(" instead of ").name(wanted);
    let claim = claim(Verb::RUN, what, step).related(Relation::Implicated, [cluster]);
    let fact = server.version.as_ref().map(|version| Fact::of("version", version, &server.name));
    let summary = format!("the server runs {version}, but the inventory specifies {wanted}");
    draft("version", claim, &summary, fact.into_iter().collect())
}

fn claim(verb: Verb, what: impl Into<Phrase>, step: Phrase) -> Claim {
    Claim::new(verb, what, step)
        .run(Command::new("nats server list"))
        .afterwards(find_in_log("Starting nats-server"))
}
