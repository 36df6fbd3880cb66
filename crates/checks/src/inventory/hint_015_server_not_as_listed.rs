//! `HINT_015`: servers are not those of the inventory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::Server;
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::draft;
use crate::check::{Check, Follow, Scan};
use crate::report::{Severity, Subject};
use crate::subjects::{self, PRESENCE, clusters};
use crate::verdict::{Claim, Fact, FindingDraft, Judging, Phrase, Reason, Verb};
use nats_hindsight_verdict::inventory::ListedCluster;

pub(super) static CHECK: Check = Check {
    code: "HINT_015",
    slug: "server-not-as-listed",
    title: "a server is not as the inventory has it",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "server",
    required: &[&[Endpoint::VARZ, Endpoint::STATSZ]],
    enriching: PRESENCE,
    thresholds: &[],
    scan: Scan::follow::<ServerNotAsListed>(),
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
        out.ended(subjects::server(&cluster.key, seat), "it is gone");
    }
    for seat in cluster.silent.keys() {
        let subject = subjects::server(&cluster.key, seat);
        out.unknown(subject, Reason::ServerSilent, Vec::new());
    }
}

fn unlisted() -> FindingDraft {
    let step = Phrase::from("take ").subject().text(" out of the system, or add it to the list");
    let claim = Claim::new(Verb::BE, "not in the inventory", step).proven("it answers");
    draft("unlisted", claim, "it answers, and nobody listed it", Vec::new())
}

fn missing(subject: Subject) -> FindingDraft {
    let step = Phrase::from("start ").subject().text(", or take it out of the inventory");
    let claim = Claim::new(Verb::BE, "missing", step)
        .concluded("the others answered, and none of them names it")
        .explained_by("HINT_001", subject);
    draft("missing", claim, "it is in the inventory, and not there", Vec::new())
}

fn outdated(server: &Server, wanted: &str, cluster: Subject) -> FindingDraft {
    let version = server.version.as_ref().map_or("", |version| version.value.as_str());
    let step = Phrase::from("bring ").subject().text(" to ").name(wanted);
    let what = Phrase::default().name(version).text(" instead of ").name(wanted);
    let claim = Claim::new(Verb::RUN, what, step).explained_by("SERVER_002", cluster);
    let fact = server.version.as_ref().map(|version| Fact::of("version", version, &server.name));
    let summary = format!("it runs {version}; the inventory wants {wanted}");
    draft("version", claim, &summary, fact.into_iter().collect())
}
