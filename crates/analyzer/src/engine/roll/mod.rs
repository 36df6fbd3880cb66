//! The roll call of an epoch: which servers answered, which are missing, and why.
//!
//! "Did not answer" sends an operator to a machine, so it needs a request that went unanswered.
//!
//! | module | does |
//! |---|---|
//! | `replies` | notes how the requests to each server went, while the epoch is observed |
//! | `lack` | finds what the servers that answered were not checked for |
//! | `absent` | finds the known servers without a reply |
//! | `blame` | gives the true reason where a check misses a reply |

mod absent;
mod blame;
mod lack;
mod replies;

use std::collections::BTreeMap;

use nats_hindsight_model::census::Census;
use nats_hindsight_model::clusters::Clusters;
use smol_str::SmolStr;

pub(super) use absent::{Absence, Absent};
pub(super) use blame::Blame;
pub(super) use lack::Lack;
pub(super) use replies::Replies;

/// The roll call of one epoch.
#[derive(Default)]
pub(crate) struct RollCall {
    replies: Replies,
    /// Seats and names of the servers that answered, with cluster and id, in order.
    seats: Vec<(SmolStr, SmolStr, SmolStr)>,
    absent: Vec<Absent>,
    /// Positions in `absent`, by seat and by name.
    absent_by_name: BTreeMap<SmolStr, Vec<usize>>,
    presence: Presence,
    was_gathered: bool,
}

/// How much of the system an epoch shows. The headline needs it, so it outlasts the epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Presence {
    /// Number of servers that answered.
    pub(super) checked: usize,
    /// Servers of this system without a reply, ordered by seat.
    pub(super) absent: Vec<Absent>,
    /// Number of further servers that VARZ counts as peers, and that nothing names.
    pub(super) unnamed: usize,
    /// Clusters that only gateways lead to.
    pub(super) clusters: Vec<SmolStr>,
    /// Monitoring URLs that failed, and that no known server belongs to.
    pub(super) ports: Vec<SmolStr>,
    pub(super) lacks: Vec<Lack>,
    /// Whether the collector was stopped before it was done.
    pub(super) interrupted: bool,
}

impl RollCall {
    /// `servers` is absent if no selected check reads the replies of servers.
    pub(super) fn of(
        mut replies: Replies,
        servers: Option<(&Census, &Clusters)>,
        time: jiff::Timestamp,
    ) -> Self {
        let mut presence = Presence {
            checked: replies.members(),
            lacks: std::mem::take(&mut replies.lacks),
            interrupted: replies.interrupted,
            ..Presence::default()
        };
        let Some((census, clusters)) = servers else {
            return Self { replies, presence, ..Self::default() };
        };
        let absent = absent::find(&replies, census, clusters, time);
        presence.absent = absent.iter().filter(|server| server.is_missed).cloned().collect();
        presence.unnamed = absent::unnamed(census, clusters, &absent);
        presence.clusters = absent::clusters(&replies, census, &absent);
        // A follower names only the leader of the meta group, but counts all members. These may be in several
        // clusters, so routes count more.
        let has_routes =
            !census.routes.is_empty() || census.servers.values().any(|it| it.remotes.is_some());
        if !replies.pinged && !has_routes && presence.clusters.is_empty() {
            let known = presence.checked + presence.absent.len();
            presence.unnamed = presence.unnamed.max(replies.meta_size.saturating_sub(known));
        }
        presence.ports = absent::ports(census, clusters);
        let seats = seats(&replies, clusters);
        let absent_by_name = by_name(&absent);
        Self {
            replies,
            seats,
            absent,
            absent_by_name,
            presence,
            was_gathered: census.was_gathered(),
        }
    }

    pub(super) fn into_presence(self) -> Presence {
        self.presence
    }
}

/// Checks name a server by its seat, and Raft groups by its name.
fn seats(replies: &Replies, clusters: &Clusters) -> Vec<(SmolStr, SmolStr, SmolStr)> {
    let mut all = Vec::new();
    for cluster in &clusters.all {
        let seats = cluster.seats.iter();
        all.extend(seats.map(|(id, seat)| (seat.clone(), cluster.key.clone(), id.clone())));
    }
    let named = replies.servers.iter();
    all.extend(named.map(|(id, one)| (one.name.clone(), one.cluster.clone(), id.clone())));
    all.sort_unstable();
    all.dedup();
    all
}

fn by_name(absent: &[Absent]) -> BTreeMap<SmolStr, Vec<usize>> {
    let mut all: BTreeMap<SmolStr, Vec<usize>> = BTreeMap::new();
    for (at, server) in absent.iter().enumerate() {
        all.entry(server.seat.clone()).or_default().push(at);
        if server.name != server.seat {
            all.entry(server.name.clone()).or_default().push(at);
        }
    }
    all
}

impl Presence {
    /// Whether every known server answered what matters.
    pub(super) fn is_full(&self) -> bool {
        self.absent.is_empty()
            && self.unnamed == 0
            && self.clusters.is_empty()
            && self.ports.is_empty()
            && self.lacks.is_empty()
    }

    /// Whether a request to a server went unanswered.
    pub(super) fn has_silence(&self) -> bool {
        !self.ports.is_empty() || self.absent.iter().any(|server| server.absence.was_asked())
    }
}
