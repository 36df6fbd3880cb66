//! `HINT_001`: a server that was there does not answer any more.

mod loss;
mod replacements;
mod visitors;

use std::collections::BTreeSet;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS, Unanswered};
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, Clusters, Member, TrackedCensus};
use nats_hindsight_model::epoch::{Leave, PeerRecord};
use nats_hindsight_model::events::{Events, Farewell, Farewells};
use nats_hindsight_snapshot::Endpoint;
use serde_json::Value;
use smol_str::SmolStr;

use self::loss::Loss;
use self::replacements::{Replacements, SeatKey};
use self::visitors::Visitors;
use crate::check::{Check, Follow, Scan};
use crate::evidence::peer_count;
use crate::internal::Trouble;
use crate::kit::LISTED_SERVERS;
use crate::logged;
use crate::report::{Severity, Verb};
use crate::settings::Threshold;
use crate::subjects::server;
use crate::verdict::{
    Citation, EpochContext, Fact, Judging, Reason, Suspicion, entry, millis_between,
};

pub(super) static CHECK: Check = Check {
    code: "HINT_001",
    slug: "server-lost",
    title: "a server that was there does not answer any more",
    severity: Severity::Warning,
    category: "Health",
    subject: "server",
    required: &[SERVER_ENDPOINTS],
    enriching: &[Endpoint::EVENTS],
    thresholds: &[&LONG_GONE],
    scan: Scan::follow::<ServerLost>().and_logs(logged::absences::lost).finds(Trouble::ServerDown),
    page: include_str!("hint_001_server_lost.md"),
};

static LONG_GONE: Threshold =
    Threshold::seconds("long_gone", 86_400, "a server that is gone for longer is reported as info");

struct ServerLost;

/// What is taken from one epoch.
struct Facts {
    census: Arc<TrackedCensus>,
    events: Events,
}

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ClusterTracker,
    farewells: Farewells,
    replacements: Replacements,
    /// Members that entered lame duck mode, until they answer again.
    lame_ducks: BTreeSet<SeatKey>,
    visitors: Visitors,
    /// Ids of missing processes that their peers stopped counting. The count rises again as soon as the next process
    /// connects, which may be before that one is first read.
    uncounted: BTreeSet<SmolStr>,
}

/// What became of a member.
enum Fate {
    Unresponsive,
    Lost,
    Replaced(SmolStr),
    Unknown(Reason),
}

/// Whether a member announced that it leaves.
#[derive(Clone, Copy)]
enum Notice {
    /// It sent an event.
    Given(Farewell),
    /// Its peers list it and do not count it as active: it is in lame duck mode.
    NotCounted,
    /// It sent no event, although the collector would have heard it.
    NotGiven,
    /// The collector did not listen all the time.
    NotHeard,
}

impl Notice {
    /// Whether it left in lame duck mode, as it should.
    const fn is_lame_duck(self) -> bool {
        matches!(self, Self::NotCounted | Self::Given(Farewell { leave: Leave::LameDuck, .. }))
    }

    /// How it ended, in the word of the report; none if that is not known.
    const fn ended(self) -> Option<&'static str> {
        match self {
            Self::Given(Farewell { leave: Leave::Shutdown, .. }) => Some("shutdown"),
            Self::Given(Farewell { leave: Leave::LameDuck, .. }) => Some("lame_duck"),
            Self::NotGiven => Some("without_notice"),
            Self::NotCounted | Self::NotHeard => None,
        }
    }

    const fn farewell(self) -> Option<Farewell> {
        match self {
            Self::Given(farewell) => Some(farewell),
            _ => None,
        }
    }
}

impl Follow for ServerLost {
    type Facts = Facts;
    type State = State;

    fn observe(view: &View<'_>) -> Facts {
        Facts { census: view.census(), events: Events::of(view) }
    }

    fn judge(state: &mut State, facts: &Facts, out: &mut Judging<'_>) {
        let census = &facts.census;
        let clusters = state.tracker.next_epoch(census, out.context.time);
        state.farewells.next_epoch(&facts.events, out.context.epoch);
        state.note_uncounted(&clusters, census);
        for cluster in &clusters.all {
            state.replacements.observe(cluster, census);
            state.visitors.observe(cluster, census, out.context.time);
            state.note_lame_ducks(cluster, census);
            state.judge_cluster(cluster, census, out);
            state.replacements.remember(cluster);
        }
        state.forget_farewells(&clusters);
    }
}

impl State {
    fn judge_cluster(&mut self, cluster: &Cluster, census: &Census, out: &mut Judging<'_>) {
        for seat in cluster.seats.values() {
            let key = (cluster.key.clone(), seat.clone());
            self.lame_ducks.remove(&key);
            self.replacements.answered(&key);
            out.ok(server(&cluster.key, seat), [seat.clone()]);
        }
        for (seat, member) in &cluster.moved {
            let to = cluster.renamed_to.as_deref().unwrap_or("another cluster");
            let because = format!("{} answers in {to} now", member.name);
            out.ended(server(&cluster.key, seat), because);
        }
        for (seat, member) in cluster.silent.iter().chain(&cluster.departed) {
            // Of a server that only its peers have ever named, nothing is known unless it was asked.
            let listed = cluster.silent.contains_key(seat);
            let requests = census.requests_to(&member.id, member.url.as_deref());
            let timed_out = requests.is_some_and(|requests| requests.timeout.is_some());
            if listed && member.last_seen.is_none() && !timed_out {
                out.unknown(server(&cluster.key, seat), Reason::ServerSilent, Vec::new());
            } else {
                self.judge_missing(cluster, member, census, out);
            }
        }
    }

    fn judge_missing(
        &self,
        cluster: &Cluster,
        member: &Member,
        census: &Census,
        out: &mut Judging<'_>,
    ) {
        let subject = server(&cluster.key, &member.seat);
        let (kind, replaced_by) = match self.fate(cluster, member, census) {
            Fate::Unknown(reason) => {
                if census.ends_stalled_connection(&member.id) {
                    out.suspect(subject.clone(), hung_or_stalled());
                }
                return out.unknown(subject, reason, Vec::new());
            }
            Fate::Unresponsive => ("unresponsive", None),
            Fate::Lost => ("lost", None),
            Fate::Replaced(by) => ("replaced", Some(by)),
        };
        let notice = self.notice(cluster, member, &out.context);
        if notice.ended().is_none() {
            out.unseen("how_it_ended", subject.clone());
        }
        let named_by = cluster.named_by.get(&member.seat).cloned().unwrap_or_default();
        let evidence = evidence(self, cluster, member, census);
        let gone_ms = member.last_seen.map_or(0, |seen| millis_between(seen, out.context.time));
        let long_gone = gone_ms > out.settings.millis(&LONG_GONE);
        let visited = self.visitors.has(cluster, member).then_some(&cluster.key);
        let loss = Loss { kind, replaced_by, notice, member, named_by, visited };
        out.finding(subject, loss.draft(long_gone, evidence));
    }

    /// Members that peers list and do not count as active are in lame duck mode. An epoch with a
    /// newcomer shows nothing, because peers may not count that one yet.
    fn note_lame_ducks(&mut self, cluster: &Cluster, census: &Census) {
        if cluster.newcomers.is_empty() && census.count_no_others(&cluster.answered) {
            let listed = cluster.named_by.keys();
            self.lame_ducks.extend(listed.map(|seat| (cluster.key.clone(), seat.clone())));
        }
    }

    fn note_uncounted(&mut self, clusters: &Clusters, census: &Census) {
        let before = std::mem::take(&mut self.uncounted);
        let missing =
            clusters.all.iter().flat_map(|it| it.silent.values().chain(it.departed.values()));
        let ids = missing.map(|member| &member.id);
        self.uncounted
            .extend(ids.filter(|id| before.contains(*id) || census.is_uncounted(id)).cloned());
    }

    /// Forgets the events of servers that are no member any more, neither present nor lost.
    fn forget_farewells(&mut self, clusters: &Clusters) {
        let ids: BTreeSet<&str> = clusters
            .all
            .iter()
            .flat_map(|cluster| {
                let lost = cluster.silent.values().chain(cluster.departed.values());
                cluster.answered.iter().chain(lost.map(|member| &member.id))
            })
            .map(SmolStr::as_str)
            .collect();
        self.farewells.retain(|id| ids.contains(id));
    }

    fn notice(&self, cluster: &Cluster, member: &Member, context: &EpochContext) -> Notice {
        let not_counted = self.lame_ducks.contains(&(cluster.key.clone(), member.seat.clone()));
        match self.farewells.get(&member.id) {
            Some(farewell) => Notice::Given(farewell.event),
            None if not_counted => Notice::NotCounted,
            None => {
                let heard = |seen| self.farewells.would_have_heard(seen, context.time);
                if member.last_seen.is_some_and(heard) {
                    Notice::NotGiven
                } else {
                    Notice::NotHeard
                }
            }
        }
    }

    fn fate(&self, cluster: &Cluster, member: &Member, census: &Census) -> Fate {
        let key = (cluster.key.clone(), member.seat.clone());
        if self.replacements.may_be_back(&key) {
            return Fate::Unknown(Reason::MembershipUnknown);
        }
        if let Some(by) = self.replacements.replaced_by(&key, cluster) {
            return Fate::Replaced(by.clone());
        }
        let listed = cluster.named_by.contains_key(&member.seat);
        let is_dropped = !listed
            && ((cluster.has_routes && cluster.membership_known)
                || self.uncounted.contains(&member.id));
        let Some(requests) = census.requests_to(&member.id, member.url.as_deref()) else {
            let is_lost = is_dropped && census.was_gathered();
            return if is_lost { Fate::Lost } else { Fate::Unknown(Reason::NotAsked) };
        };
        match (listed, requests.timeout.is_some(), requests.no_responders.is_some()) {
            (true, true, _) => Fate::Unresponsive,
            (true, _, true) => Fate::Unknown(Reason::Contradiction),
            (_, false, false) => Fate::Unknown(Reason::NotAsked),
            _ if is_dropped => Fate::Lost,
            (_, timed_out, _) if is_known_to_be_silent(cluster, member, timed_out, census) => {
                Fate::Unresponsive
            }
            _ if cluster.answered.is_empty() => Fate::Unknown(Reason::NoPeer),
            _ => Fate::Unknown(Reason::MembershipUnknown),
        }
    }
}

/// From one connection, a hung server and a stalled network look the same.
fn hung_or_stalled() -> Suspicion {
    let proof = "connect through another server or from another host, and record again";
    Suspicion::new(Verb::BE, "hung, or the collector's connection stalled", proof)
}

/// Whether an unanswered request proves anything without the word of peers. The system account does not
/// reach a leaf node of another system, and a server without a name may be back under a new id.
fn is_known_to_be_silent(
    cluster: &Cluster,
    member: &Member,
    timed_out: bool,
    census: &Census,
) -> bool {
    let is_beyond = census.expected.server(&member.id).is_some_and(|server| server.by_account);
    // Older headers do not mark such leaf nodes. They never answer VARZ, which has the address.
    let was_in_reach = member.address.is_some() || cluster.key != member.name;
    let is_named = member.name != member.id;
    let was_reached = !census.was_cut_off(&member.id);
    !is_beyond && was_reached && (timed_out || member.url.is_some() || (is_named && was_in_reach))
}

/// What it said when it left, how the request to it went, and what its peers say of it.
fn evidence(state: &State, cluster: &Cluster, member: &Member, census: &Census) -> Vec<Fact> {
    let farewell = state.farewells.get(&member.id).map(|farewell| {
        let name = match farewell.event.leave {
            Leave::Shutdown => "shutdown",
            Leave::LameDuck => "lame duck mode",
        };
        let at = farewell.event.at.to_string();
        Citation::event(&member.name).fact(name, at, "arrival").recorded_in(farewell.epoch)
    });
    let request = census.requests_to(&member.id, member.url.as_deref()).and_then(|requests| {
        let timeout = requests.timeout.as_ref().map(|request| (request, "timeout"));
        let refused = || Some((requests.no_responders.as_ref()?, "no_responders"));
        let (Unanswered { endpoint, recorded }, status) = timeout.or_else(refused)?;
        Some(if *recorded {
            Citation::request(endpoint.clone(), &member.name).fact("request", status, "status")
        } else {
            Citation::reply(endpoint.clone(), &member.name).fact("reply", Value::Null, "")
        })
    });
    let listing = cluster.answered.iter().filter(|id| census.routes.contains_key(*id));
    let peers = listing.take(LISTED_SERVERS).flat_map(|id| of_peer(id, member, census));
    let counting =
        cluster.answered.iter().take(LISTED_SERVERS).filter(|_| census.is_uncounted(&member.id));
    let counts = counting.filter_map(|id| peer_count(census.servers.get(id)?));
    farewell.into_iter().chain(request).chain(peers).chain(counts).collect()
}

/// The route that a peer lists to a member, if any, and how many servers that peer counts.
fn of_peer(id: &SmolStr, member: &Member, census: &Census) -> Vec<Fact> {
    let name = census.servers.get(id).map_or(id.as_str(), |server| server.name.as_str());
    let routes = Citation::data(Endpoint::ROUTEZ, name, census.bare_routes.contains(id));
    let (field, value) = if member.name == member.id {
        ("remote_id", &member.id)
    } else {
        ("remote_name", &member.name)
    };
    let same = |peer: &PeerRecord| {
        if field == "remote_id" { peer.id == *value } else { peer.name == *value }
    };
    let listed = census.routes.get(id).is_some_and(|peers| peers.iter().any(same));
    let path = format!("{}.{field}", entry("routes", field, value));
    let mut facts = vec![routes.fact("route to it", listed.then_some(value.as_str()), path)];
    let active = census.servers.get(id).and_then(|server| server.active_servers);
    if let Some(count) = active.filter(|_| listed) {
        let statsz = Citation::reply(Endpoint::STATSZ, name);
        facts.push(statsz.fact("active_servers", count, "statsz.active_servers"));
    }
    facts
}
