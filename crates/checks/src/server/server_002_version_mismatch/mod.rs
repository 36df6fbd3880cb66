//! `SERVER_002`: a cluster has mixed server versions.

mod claim;
mod finding;
mod history;

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::version;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use self::history::History;
use crate::check::{Check, Follow, Scan};
use crate::disagreement::majority;
use crate::internal::Trouble;
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects::{self, hidden_members, no_server_answered, own_seat, server};
use crate::verdict::{Judging, Reason};

pub(super) static CHECK: Check = Check {
    code: "SERVER_002",
    slug: "server-version-mismatch",
    title: "a cluster has mixed server versions",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "cluster",
    required: &[SERVER_ENDPOINTS, &[Endpoint::ROUTEZ, Endpoint::VARZ]],
    enriching: &[],
    thresholds: &[&RECENT, &OVERDUE_AFTER],
    scan: Scan::follow::<VersionMismatch>()
        .and_logs(logged::versions::mismatch)
        .finds(Trouble::MixedVersions),
    page: include_str!("page.md"),
};

pub(crate) static RECENT: Threshold = Threshold::seconds(
    "recent",
    3600,
    "a version change within this time counts as a rollout in progress",
);
static OVERDUE_AFTER: Threshold =
    Threshold::seconds("overdue_after", 86_400, "time after which mixed versions are overdue");

struct VersionMismatch;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ClusterTracker,
    histories: BTreeMap<SmolStr, History>,
}

/// The servers of one cluster that answered, by version.
struct Mix<'a> {
    cluster: &'a Arc<Cluster>,
    census: &'a Census,
    /// Server ids by version.
    versions: BTreeMap<&'a str, Vec<&'a str>>,
    /// Ids of servers that answered without a version.
    unversioned: Vec<&'a str>,
}

impl Follow for VersionMismatch {
    type Facts = Arc<TrackedCensus>;
    type State = State;

    fn observe(view: &View<'_>) -> Arc<TrackedCensus> {
        view.census()
    }

    fn judge(state: &mut State, census: &Arc<TrackedCensus>, out: &mut Judging<'_>) {
        for cluster in &subjects::clusters(&mut state.tracker, census, out).all {
            if cluster.answered.is_empty() {
                let histories = &mut state.histories;
                no_server_answered(cluster, out, |_, _| drop(histories.remove(&cluster.key)));
                continue;
            }
            let history = state.histories.entry(cluster.key.clone()).or_default();
            if history.still_agrees(cluster, &out.context) {
                out.ok(subjects::cluster(cluster), cluster.seats.values().cloned());
                continue;
            }
            let mix = Mix::new(cluster, census);
            history.observe(&mix, &out.context);
            judge_cluster(&mix, history, out);
        }
    }
}

fn judge_cluster(mix: &Mix<'_>, history: &mut History, out: &mut Judging<'_>) {
    let cluster = mix.cluster;
    let subject = subjects::cluster(cluster);
    if mix.versions.len() > 1 {
        let origin = history.origin(mix, out.recent_ms(&RECENT), &out.context);
        let lasting = history.lasting(mix, &out.context);
        let overdue = lasting.ms.is_some_and(|ms| ms > out.settings.millis(&OVERDUE_AFTER));
        let draft = finding::draft(mix, &origin, lasting, overdue);
        out.finding(subject, finding::with_fixes(draft, mix, out.settings.releases()));
    } else if !mix.unversioned.is_empty() {
        let hides = mix.unversioned.iter().map(|id| server(&cluster.key, mix.name(id))).collect();
        out.unknown(subject, Reason::VersionUnseen, hides);
    } else if let Some((reason, hides)) = hidden_members(cluster) {
        out.unknown(subject, reason, hides);
    } else {
        let members = cluster.seats.values().cloned();
        match history.over_because(mix) {
            Some(because) => out.ok_ended(subject, members, because),
            None => out.ok(subject, members),
        }
        history.agree(mix, &out.context);
    }
}

impl<'a> Mix<'a> {
    fn new(cluster: &'a Arc<Cluster>, census: &'a Census) -> Self {
        let mut versions: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        let mut unversioned = Vec::new();
        for id in &cluster.answered {
            match census.servers.get(id).and_then(|server| server.version.as_ref()) {
                Some(version) => versions.entry(&version.value).or_default().push(id),
                None => unversioned.push(id.as_str()),
            }
        }
        Self { cluster, census, versions, unversioned }
    }

    fn name(&self, id: &'a str) -> &'a str {
        self.census.servers.get(id).map_or(id, |server| server.name.as_str())
    }

    fn version(&self, id: &str) -> Option<&'a str> {
        self.census.servers.get(id)?.version.as_ref().map(|version| version.value.as_str())
    }

    /// The version of more than half.
    fn majority(&self) -> Option<&'a str> {
        majority(self.versions.iter().map(|(version, ids)| (*version, ids.len())))
    }

    fn oldest_version(&self) -> Option<&'a str> {
        self.versions.keys().copied().min_by(|a, b| version::order(a, b))
    }

    /// Ids of the servers that are not on the majority version; all where there is none.
    fn outliers(&self) -> Vec<&'a str> {
        let majority = self.majority();
        self.cluster
            .answered
            .iter()
            .map(SmolStr::as_str)
            .filter(|id| self.version(id).is_some_and(|version| Some(version) != majority))
            .collect()
    }

    /// Age of a server's process in milliseconds.
    fn age_ms(&self, id: &str) -> Option<i64> {
        self.census.servers.get(id)?.age_ms
    }

    /// Seat of a server, unless another server holds it at the same time.
    fn seat(&self, id: &str) -> Option<&'a SmolStr> {
        own_seat(self.cluster, self.census, id)
    }
}
