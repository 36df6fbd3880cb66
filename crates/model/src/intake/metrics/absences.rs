//! Tells a server that is down from one whose scrape failed, by the number of peers that the others count.

use std::collections::BTreeMap;
use std::sync::Arc;

use smol_str::SmolStr;

use super::observations::{Observation, Sign};
use super::rounds::{Absent, Round, Seat};

/// Most absent servers that a round lists, which are those seen last. The pods of a Deployment never return.
const MAX_ABSENT: usize = 64;

/// What the servers of a cluster that answered say of those that did not.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Peers {
    CountAll,
    CountNone,
    Undecided,
}

/// Whether a round shows that a server was silent.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Silence {
    Certain,
    /// It counts if the round before or after agrees: one reply can be late, and scrapes are not simultaneous.
    Likely,
    /// It lasts if it was certain before.
    Possible,
    NotShown,
}

#[derive(Default)]
struct Cluster {
    answered: i64,
    absent: i64,
    /// The most peers that a server counts.
    remotes: Option<i64>,
    /// Members that have no metrics at all, as of the last round without an absence.
    unscraped: i64,
}

impl Cluster {
    fn peers(&self) -> Peers {
        match self
            .remotes
            .map(|remotes| remotes.saturating_sub(self.answered - 1).saturating_sub(self.unscraped))
        {
            Some(counted) if counted >= self.absent => Peers::CountAll,
            Some(..=0) => Peers::CountNone,
            _ => Peers::Undecided,
        }
    }
}

/// Lists the absent servers of each round.
pub(super) fn note(rounds: &mut [Round]) {
    if let [only] = rounds {
        doubt_single(only);
    }
    let mut known: BTreeMap<Seat, Absent> = BTreeMap::new();
    let mut clusters: BTreeMap<Option<SmolStr>, Cluster> = BTreeMap::new();
    let mut before: BTreeMap<Seat, Silence> = BTreeMap::new();
    for at in 0..rounds.len() {
        let mut absent = roll_call(&rounds[at], &mut known);
        count(&rounds[at], &absent, &mut clusters);
        let mut now = BTreeMap::new();
        for one in &mut absent {
            let seat = one.server.seat();
            let peers = clusters.get(&seat.0).map_or(Peers::Undecided, Cluster::peers);
            let silence = match (silence(&rounds[at], &seat, peers), before.get(&seat)) {
                (Silence::Certain | Silence::Likely, Some(Silence::Likely)) => {
                    for earlier in
                        rounds[at - 1].absent.iter_mut().filter(|it| it.server.seat() == seat)
                    {
                        earlier.is_silent = true;
                    }
                    Silence::Certain
                }
                (Silence::Likely | Silence::Possible, Some(Silence::Certain)) => Silence::Certain,
                (silence, _) => silence,
            };
            one.is_silent = silence == Silence::Certain;
            now.insert(seat, silence);
        }
        rounds[at].absent = absent;
        before = now;
    }
}

/// A single scrape cannot show that its values repeat. It is frozen if it lacks the series that the scrapes of its peers
/// have, and those count no further peer.
fn doubt_single(round: &mut Round) {
    let proven: Vec<&Arc<Observation>> = round.answered().filter(|it| it.is_proven).collect();
    let counts_no_other = |it: &&Arc<Observation>| {
        it.remotes
            .and_then(|remotes| usize::try_from(remotes).ok())
            .is_some_and(|remotes| remotes < proven.len())
    };
    if proven.is_empty() || !proven.iter().all(counts_no_other) {
        return;
    }
    let cluster = proven[0].server.cluster.clone();
    for observation in &mut round.observations {
        if !observation.is_proven
            && observation.remotes > Some(0)
            && observation.server.cluster == cluster
        {
            Arc::make_mut(observation).sign = Sign::NoReply;
        }
    }
}

fn roll_call(round: &Round, known: &mut BTreeMap<Seat, Absent>) -> Vec<Absent> {
    for observation in &round.observations {
        let server = Arc::clone(&observation.server);
        if observation.sign == Sign::Answered {
            known.insert(
                server.seat(),
                Absent { server, last_seen: Some(round.start), is_silent: false },
            );
        } else {
            known.entry(server.seat()).or_insert(Absent {
                server,
                last_seen: None,
                is_silent: false,
            });
        }
    }
    let is_absent = |one: &&Absent| one.last_seen != Some(round.start);
    let mut by_age: Vec<_> =
        known.values().filter(is_absent).map(|it| (it.last_seen, it.server.seat())).collect();
    by_age.sort_unstable();
    for (_, seat) in by_age.iter().rev().skip(MAX_ABSENT) {
        known.remove(seat);
    }
    known.values().filter(is_absent).cloned().collect()
}

fn count(round: &Round, absent: &[Absent], clusters: &mut BTreeMap<Option<SmolStr>, Cluster>) {
    let before = std::mem::take(clusters);
    for observation in round.answered() {
        let cluster = clusters.entry(observation.server.cluster.clone()).or_default();
        cluster.answered += 1;
        cluster.remotes = cluster.remotes.max(observation.remotes);
    }
    for one in absent {
        clusters.entry(one.server.cluster.clone()).or_default().absent += 1;
    }
    for (name, cluster) in clusters {
        let members = cluster.remotes.unwrap_or(0).saturating_add(1);
        cluster.unscraped = match before.get(name) {
            // A member whose first scrape arrives is no longer unscraped.
            Some(old) if cluster.absent > 0 => {
                let newcomers =
                    (cluster.answered + cluster.absent - old.answered - old.absent).max(0);
                old.unscraped - newcomers
            }
            _ => members.saturating_sub(cluster.answered + cluster.absent),
        }
        .max(0);
    }
}

fn silence(round: &Round, seat: &Seat, peers: Peers) -> Silence {
    let got_no_reply = round.of_seat(seat).is_some_and(|it| it.sign == Sign::NoReply);
    match peers {
        // Even if the exporter gets no reply: then only the monitoring port is out of its reach.
        Peers::CountAll => Silence::NotShown,
        _ if got_no_reply => Silence::Certain,
        Peers::CountNone => Silence::Likely,
        Peers::Undecided if round.answered().any(|it| it.has_waited && !it.is_partial) => {
            Silence::Likely
        }
        Peers::Undecided if round.answered().any(|it| it.remotes.is_some()) => Silence::Possible,
        Peers::Undecided => Silence::NotShown,
    }
}
