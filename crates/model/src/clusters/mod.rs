//! Clusters along a track: which servers belong to each, and which of them are silent or departed.
//!
//! A cluster is a connected component of the route graph among servers of one cluster name. The
//! name alone is not enough, because Helm charts give the same names to twenty edge sites. A
//! cluster that splits stays one subject, so that it does not look like two clean clusters.

mod components;
mod expected;
mod matching;
mod membership;
mod remembered;
mod steady;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::ops::Deref;
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use foldhash::fast::RandomState;
use jiff::Timestamp;
use smol_str::SmolStr;

use crate::census::Census;
use crate::order::IntoMap as _;
use expected::Followed;
use remembered::RememberedCluster;

pub use remembered::Member;

/// Follows the clusters of one track from epoch to epoch.
#[derive(Debug)]
pub struct ClusterTracker {
    state: Arc<State>,
}

/// What the tracker remembers of the epochs so far.
#[derive(Clone, Debug, Default)]
struct State {
    known: Vec<RememberedCluster>,
    followed: Followed,
}

/// A census that several trackers follow.
///
/// Trackers in the same state reach the same result from the same census, so only the first one
/// computes it.
#[derive(Debug)]
pub struct TrackedCensus {
    census: Census,
    result: Mutex<Option<CachedResult>>,
}

impl TrackedCensus {
    /// A census without a result.
    pub fn new(census: Census) -> Self {
        Self { census, result: Mutex::default() }
    }
}

impl Deref for TrackedCensus {
    type Target = Census;

    fn deref(&self) -> &Census {
        &self.census
    }
}

/// The last result that a tracker computed from a census.
#[derive(Debug)]
struct CachedResult {
    before: Arc<State>,
    time: Timestamp,
    after: Arc<State>,
    clusters: Arc<Clusters>,
}

impl Default for ClusterTracker {
    fn default() -> Self {
        // New trackers share one state, so that they share results as well.
        static NEW: LazyLock<Arc<State>> = LazyLock::new(Arc::default);
        Self { state: Arc::clone(&NEW) }
    }
}

/// The clusters of one epoch.
#[derive(Debug, Default)]
pub struct Clusters {
    /// Every known cluster, in the order in which they first appeared. One in which no seat changed may be the
    /// very same as in the epoch before.
    pub all: Vec<Arc<Cluster>>,
    /// Problems, as (kind, text).
    pub problems: Vec<(&'static str, String)>,
    /// The place of its cluster and the seat of each server that answered, by id.
    places: OnceLock<HashMap<SmolStr, (usize, SmolStr), RandomState>>,
}

impl Clusters {
    /// The first cluster in which a server answered, and its seat there.
    pub(crate) fn seat_of(&self, id: &str) -> Option<(&Cluster, &SmolStr)> {
        let places = self.places.get_or_init(|| {
            let mut places = HashMap::default();
            for (at, cluster) in self.all.iter().enumerate().rev() {
                places.extend(
                    cluster.seats.iter().map(|(id, seat)| (id.clone(), (at, seat.clone()))),
                );
            }
            places
        });
        places.get(id).map(|(at, seat)| (&*self.all[*at], seat))
    }
}

/// One cluster in one epoch.
#[derive(Clone, Debug, Default)]
pub struct Cluster {
    /// Name; from the second cluster of that name on with a number.
    pub key: SmolStr,
    /// Ids of the servers that answered.
    pub answered: Vec<SmolStr>,
    /// Seat of each server that answered, by id.
    pub seats: BTreeMap<SmolStr, SmolStr>,
    /// Expected members that did not answer, by seat.
    pub silent: BTreeMap<SmolStr, Member>,
    /// Earlier members that did not answer and that no peer lists any more, by seat.
    pub departed: BTreeMap<SmolStr, Member>,
    /// Members that now answer in another cluster, by seat.
    pub moved: BTreeMap<SmolStr, Member>,
    /// Names of the peers that list a silent member, by its seat.
    pub named_by: BTreeMap<SmolStr, Vec<SmolStr>>,
    /// Seats that two servers have at the same time.
    pub shared_seats: BTreeSet<SmolStr>,
    /// Seats that are new in this epoch.
    pub newcomers: BTreeSet<SmolStr>,
    /// Whether it is certain that there are no further members.
    pub membership_known: bool,
    /// Why there may be further members, as (server, reason).
    pub doubts: Vec<(SmolStr, String)>,
    /// Whether any of its servers gave a route list.
    pub has_routes: bool,
    /// The cluster in which all of its servers answer now.
    pub renamed_to: Option<SmolStr>,
}

impl ClusterTracker {
    /// Adds the next epoch of the track.
    pub fn next_epoch(&mut self, census: &TrackedCensus, time: Timestamp) -> Arc<Clusters> {
        let mut cached = census.result.lock().unwrap_or_else(PoisonError::into_inner);
        let same = |result: &&CachedResult| {
            Arc::ptr_eq(&result.before, &self.state) && result.time == time
        };
        if let Some(result) = cached.as_ref().filter(same) {
            self.state = Arc::clone(&result.after);
            return Arc::clone(&result.clusters);
        }
        let mut state = State::clone(&self.state);
        let clusters = Arc::new(state.next_epoch(census, time));
        let before = std::mem::replace(&mut self.state, Arc::new(state));
        let after = Arc::clone(&self.state);
        *cached = Some(CachedResult { before, time, after, clusters: Arc::clone(&clusters) });
        clusters
    }
}

impl State {
    fn next_epoch(&mut self, census: &Census, time: Timestamp) -> Clusters {
        let steady = steady::find(&self.known, census);
        let kept = self.known.iter().zip(&steady).filter(|(_, is_steady)| **is_steady);
        let kept: HashSet<_, RandomState> = kept.map(|(known, _)| &known.name).collect();
        let components = components::find(census, &|server| !kept.contains(server.cluster_name()));
        for (known, is_steady) in self.known.iter_mut().zip(steady) {
            if !is_steady {
                known.unsettle();
            }
        }
        let mut clusters = Clusters::default();
        let assigned = matching::assign(&mut self.known, &components, &mut clusters.problems);
        let first = self.followed.is_none();
        expected::add(&mut self.known, census, &assigned, &components, self.followed);
        self.followed = self.followed.next(census, time);
        let to = assigned.iter().copied().map(Some);
        let by_cluster = matching::by_cluster(self.known.len(), &components, to);
        for (known, components) in self.known.iter_mut().zip(by_cluster) {
            let cluster = known.update(census, &components, time, first);
            report_shared(&cluster, &mut clusters.problems);
            clusters.all.push(cluster);
        }
        self.find_renamed(census, &mut clusters);
        clusters
    }

    /// Finds members that answer in another cluster. If all members of a cluster do, it was
    /// renamed.
    fn find_renamed(&mut self, census: &Census, clusters: &mut Clusters) {
        for (index, seat, to) in moves(census, clusters) {
            let cluster = Arc::make_mut(&mut clusters.all[index]);
            let member = cluster.silent.remove(&seat).or_else(|| cluster.departed.remove(&seat));
            if let Some(member) = member {
                cluster.moved.insert(seat.clone(), member);
                self.known[index].members_mut().remove(&seat);
            }
            let empty = cluster.answered.is_empty() && cluster.silent.is_empty();
            if empty && cluster.departed.is_empty() {
                cluster.renamed_to = Some(to);
            }
        }
    }
}

/// Members that answer in another cluster, as (index of their cluster, seat, key of the other).
fn moves(census: &Census, clusters: &Clusters) -> Vec<(usize, SmolStr, SmolStr)> {
    let mut moves = Vec::new();
    if clusters.all.iter().all(|one| one.silent.is_empty() && one.departed.is_empty()) {
        return moves;
    }
    let all = || clusters.all.iter();
    let by_seat: BTreeMap<&SmolStr, &SmolStr> =
        all().flat_map(|one| one.seats.values().map(|seat| (seat, &one.key))).into_map();
    let by_id: BTreeMap<&SmolStr, &SmolStr> =
        all().flat_map(|one| one.answered.iter().map(|id| (id, &one.key))).into_map();
    for (index, cluster) in all().enumerate() {
        for (seat, member) in cluster.silent.iter().chain(&cluster.departed) {
            let same_seat = by_seat.get(seat).copied();
            let same_seat = same_seat.filter(|key| is_newcomer(census, clusters, key, seat));
            let to = by_id.get(&member.id).copied().or(same_seat);
            if let Some(to) = to.filter(|to| **to != cluster.key) {
                moves.push((index, seat.clone(), to.clone()));
            }
        }
    }
    moves
}

/// Whether a seat is new in a cluster. Otherwise servers would seem to move between sites that have
/// the same server names.
fn is_newcomer(census: &Census, clusters: &Clusters, key: &str, seat: &str) -> bool {
    census.servers.len() > 1
        && clusters.all.iter().any(|c| c.key == key && c.newcomers.contains(seat))
}

fn report_shared(cluster: &Cluster, problems: &mut Vec<(&'static str, String)>) {
    for seat in &cluster.shared_seats {
        problems.push((
            "shared_seat",
            format!(
                "two servers of cluster {} answer as {seat} at once; each is judged by its id, and \
                 changes between epochs are not judged for them",
                cluster.key
            ),
        ));
    }
}
