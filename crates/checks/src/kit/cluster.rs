//! Clusters, by the rows of their servers.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;
use smol_str::SmolStr;

use super::entries::{Entries, Seen};
use super::hidden::Hidden;
use super::rows::{is_heard, since_before};
use super::server::ON_SERVERS;
use super::{Judged, Outcome, report};
use crate::check::{Check, Follow, Scan};
use crate::report::Subject;
use crate::subjects::{cluster as subject_of, clusters, hidden_members, no_server_answered};
use crate::verdict::Judging;

/// What all checks on clusters declare.
pub(crate) const ON_CLUSTERS: Check = Check { subject: "cluster", ..ON_SERVERS };

/// A check that judges the servers of a cluster together.
pub(crate) trait ClusterCheck: 'static {
    /// What it remembers of a cluster from epoch to epoch; `()` for nothing.
    type Past: Default + Send + 'static;
    /// The columns that it reads.
    const COLUMNS: &'static [&'static Declared];
    /// Whether the rows of STATSZ will do, as for a check on rows.
    const OR_STATSZ: bool = false;
    /// Whether `ok` is said of the time since the epoch before, as for a check on rows.
    const SINCE_BEFORE: bool = false;

    /// Judges the servers whose rows are there. If there may be others, only a finding counts.
    fn judge(servers: &[Seen<'_, Server>], past: &mut Self::Past, at: &Judging<'_>) -> Judged;
}

/// The scan of a check on clusters.
pub(crate) const fn scan_clusters<C: ClusterCheck>() -> Scan {
    Scan::follow::<Clusters<C>>()
}

/// Makes a check on clusters follow the sequence.
struct Clusters<C>(PhantomData<C>);

impl<C: ClusterCheck> Follow for Clusters<C> {
    type Facts = (Arc<TrackedCensus>, Arc<Entries<Server>>);
    type State = (ClusterTracker, BTreeMap<SmolStr, (C::Past, Option<Timestamp>)>);
    const COLUMNS: &'static [&'static Declared] = C::COLUMNS;

    fn observe(view: &View<'_>) -> Self::Facts {
        (view.census(), view.shared(|| Entries::of(view)))
    }

    fn judge((tracker, pasts): &mut Self::State, facts: &Self::Facts, out: &mut Judging<'_>) {
        let (census, entries) = facts;
        let clusters = clusters(tracker, census, out);
        let keys: BTreeSet<&SmolStr> = clusters.all.iter().map(|cluster| &cluster.key).collect();
        pasts.retain(|key, _| keys.contains(key));
        let servers = by_cluster(&clusters.all, entries, C::OR_STATSZ);
        for (cluster, members) in clusters.all.iter().zip(servers) {
            judge_cluster(cluster, out, |at| {
                if !census.has_member(&cluster.answered) {
                    return Ok(Outcome::NotApplicable);
                }
                let (past, heard) = pasts.entry(cluster.key.clone()).or_default();
                let judged = judge::<C>(cluster, members, past, at);
                let last = if is_heard(&judged) { heard.replace(at.context.time) } else { *heard };
                if C::SINCE_BEFORE { since_before(judged, last, at) } else { judged }
            });
        }
    }
}

/// Judges each cluster of the next epoch in which a server answered. The others were renamed, or are `unknown`.
pub(crate) fn judge_clusters(
    tracker: &mut ClusterTracker,
    census: &TrackedCensus,
    out: &mut Judging<'_>,
    judge: impl Fn(&Cluster, &Judging<'_>) -> Judged,
) {
    for cluster in &clusters(tracker, census, out).all {
        judge_cluster(cluster, out, |at| judge(cluster, at));
    }
}

fn judge_cluster(
    cluster: &Cluster,
    out: &mut Judging<'_>,
    judge: impl FnOnce(&Judging<'_>) -> Judged,
) {
    if cluster.answered.is_empty() {
        no_server_answered(cluster, out, |_, _| ());
    } else {
        report(subject_of(cluster), judge(out), out);
    }
}

/// The cluster of some servers, to measure a number of it.
pub(crate) fn cluster_of(servers: &[Seen<'_, Server>]) -> Option<Arc<Subject>> {
    let Subject::Server { cluster, .. } = &**servers.first()?.subject() else { return None };
    Some(Arc::new(Subject::Cluster { cluster: cluster.clone() }))
}

/// Fails if a cluster may have members that did not answer.
pub(crate) fn all_answered(cluster: &Cluster) -> Result<(), Hidden> {
    hidden_members(cluster).map_or(Ok(()), |(reason, by)| Err(Hidden::behind_all(reason, by)))
}

/// The servers that answered in each cluster.
fn by_cluster<'a>(
    clusters: &[Arc<Cluster>],
    entries: &'a Entries<Server>,
    or_statsz: bool,
) -> Vec<Vec<Seen<'a, Server>>> {
    let (mut all, mut places) = (Vec::new(), BTreeMap::new());
    for cluster in clusters {
        for id in &cluster.answered {
            places.entry(id).or_insert_with(Vec::new).push(all.len());
        }
        all.push(Vec::new());
    }
    for server in entries.iter() {
        for place in places.get(&server.context().id).into_iter().flatten() {
            all[*place].push(server.or_statsz(or_statsz));
        }
    }
    all
}

fn judge<C: ClusterCheck>(
    cluster: &Cluster,
    members: Vec<Seen<'_, Server>>,
    past: &mut C::Past,
    at: &Judging<'_>,
) -> Judged {
    let (told, untold): (Vec<_>, Vec<_>) =
        members.into_iter().partition(|server| server.row().is_ok());
    let judged = C::judge(&told, past, at);
    if matches!(judged, Ok(Outcome::Bad(_))) {
        return judged;
    }
    if let Some(hidden) = untold.first().and_then(|server| server.row().err()) {
        let by = untold.iter().map(|server| Subject::clone(server.subject())).collect();
        return Err(Hidden { by, ..hidden });
    }
    all_answered(cluster)?;
    judged
}
