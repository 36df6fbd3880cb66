//! Members that the header expects, from epochs that are not part of the analysis.

use jiff::{SignedDuration, Timestamp};
use smol_str::SmolStr;

use super::components::Component;
use super::remembered::{Member, RememberedCluster};
use crate::census::Census;
use crate::expected::ExpectedServer;

/// Longest time from the last epoch of a server without a name to the start of its successor.
const LONGEST_RESTART: SignedDuration = SignedDuration::from_hours(1);

/// The epochs that were followed so far.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Followed {
    /// Start of the last one.
    last: Option<Timestamp>,
    /// Start of the first one, until a header tells whom it expects from before. A lost header tells nobody.
    untold: Option<Timestamp>,
}

impl Followed {
    pub(super) fn is_none(self) -> bool {
        self.last.is_none()
    }

    /// The same, with one more epoch.
    pub(super) fn next(self, census: &Census, time: Timestamp) -> Self {
        let untold = if self.is_none() { Some(time) } else { self.untold };
        Self { last: Some(time), untold: untold.filter(|_| census.expected.servers.is_empty()) }
    }

    /// Whether an expected member is new: all are in the first epoch, later those that answered since the
    /// epoch before. Those that answered in the epoch before itself are missing only if its recording is
    /// damaged.
    fn is_new(self, expected: &ExpectedServer, known: &[RememberedCluster]) -> bool {
        self.is_none()
            || expected.last_seen > self.last
            || (expected.last_seen == self.last && !is_known(known, expected))
            || (self.untold.is_some() && expected.last_seen < self.untold)
    }
}

/// Adds the members that the header expects to their clusters, if they are new.
pub(super) fn add(
    known: &mut Vec<RememberedCluster>,
    census: &Census,
    assigned: &[usize],
    components: &[Component<'_>],
    followed: Followed,
) {
    for expected in &census.expected.servers {
        if expected.by_account || census.servers.contains_key(expected.id.as_str()) {
            continue;
        }
        if followed.is_new(expected, known) && !may_be_replaced(expected, census) {
            let at = cluster_of(known, expected, assigned, components);
            known[at].add_expected(expected);
        }
    }
}

/// Whether a cluster has a member of this id, or one of its name.
fn is_known(known: &[RememberedCluster], expected: &ExpectedServer) -> bool {
    known.iter().any(|cluster| {
        let same_cluster = expected.cluster.as_ref().is_none_or(|name| *name == cluster.name);
        cluster.members.values().any(|member| {
            member.id == expected.id
                || (same_cluster && !expected.name.is_empty() && member.name == expected.name)
        })
    })
}

/// Whether another server may be the next process of an expected one. The header has no seat for a server without a
/// name, so its successor may be any other one without a name that is new, or that started soon after it was last seen.
fn may_be_replaced(expected: &ExpectedServer, census: &Census) -> bool {
    let is_soon_after = |start: Timestamp| {
        let pause = expected.last_seen.map(|seen| start.duration_since(seen));
        pause.is_some_and(|pause| pause.is_positive() && pause <= LONGEST_RESTART)
    };
    is_unnamed(expected)
        && census.servers.values().any(|server| {
            server.name == server.id
                && server.cluster.as_deref() == expected.cluster.as_deref()
                && (census.expected.server(&server.id).is_none()
                    || server.start.as_ref().is_some_and(|start| is_soon_after(start.value)))
        })
}

fn is_unnamed(expected: &ExpectedServer) -> bool {
    expected.name.is_empty() || expected.name == expected.id
}

fn own_name(expected: &ExpectedServer) -> &SmolStr {
    if is_unnamed(expected) { &expected.id } else { &expected.name }
}

pub(super) fn cluster_name(expected: &ExpectedServer) -> &SmolStr {
    expected.cluster.as_ref().unwrap_or_else(|| own_name(expected))
}

/// The cluster whose peers list a server, else the first with the name of its cluster, else a new
/// one.
fn cluster_of(
    known: &mut Vec<RememberedCluster>,
    expected: &ExpectedServer,
    assigned: &[usize],
    components: &[Component<'_>],
) -> usize {
    let listing = assigned
        .iter()
        .zip(components)
        .find(|(_, component)| component.ids.contains(&expected.id))
        .map(|(index, _)| *index);
    let name = cluster_name(expected);
    let same_name = listing.or_else(|| known.iter().position(|cluster| cluster.name == *name));
    same_name.unwrap_or_else(|| {
        known.push(RememberedCluster::named(name));
        known.len() - 1
    })
}

impl RememberedCluster {
    fn add_expected(&mut self, expected: &ExpectedServer) {
        let name = own_name(expected);
        let seat = self.seat_of(&expected.id, name);
        let member = self.members_mut().entry(seat.clone()).or_insert_with(|| Member {
            seat,
            name: name.clone(),
            ..Member::default()
        });
        member.id = expected.id.clone();
        if let Some(version) = &expected.version {
            member.version = Some(version.clone());
        }
        member.last_seen = member.last_seen.max(expected.last_seen);
    }
}
