//! Clusters, by the routes between their servers.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::{Arc, OnceLock};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::route;
use nats_hindsight_model::rows::tables::{Route, Routing};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::account::told;
use super::{Hidden, Judged, Link, ON_CLUSTERS, Outcome, ToldRow, all_answered, judge_clusters};
use crate::check::{Check, Follow, Scan};
use crate::report::Subject;
use crate::subjects::{self, seat_of};
use crate::verdict::{Judging, Reason, Suspicion};

/// What all checks on routes declare. Their columns include `route::ID` and `route::REMOTE_ID`.
pub(crate) const ON_ROUTES: Check =
    Check { required: &[&[Endpoint::ROUTEZ]], enriching: SERVER_ENDPOINTS, ..ON_CLUSTERS };

/// A check that judges the routes of a cluster together. Unlike a check on its servers, it needs no VARZ.
pub(crate) trait RouteCheck: 'static {
    /// The columns that it reads.
    const COLUMNS: &'static [&'static Declared];

    /// Judges the routes that are listed. If there may be others, only a finding counts.
    fn judge(mesh: &Mesh<'_>, at: &Judging<'_>) -> Judged;

    /// The trouble that the routes show if the cluster cannot be judged.
    fn suspect(_: &Mesh<'_>, _: &Judging<'_>) -> Option<Suspicion> {
        None
    }
}

/// The scan of a check on routes.
pub(crate) const fn scan_routes<C: RouteCheck>() -> Scan {
    Scan::follow::<Meshes<C>>()
}

/// Ids of two servers, in order.
pub(crate) type Pair = [SmolStr; 2];

/// The replies to ROUTEZ that list any route, each with the id of its server.
struct RouteLists {
    census: Arc<TrackedCensus>,
    lists: Vec<(SmolStr, ToldRow)>,
    /// For the id of a server, the positions of its own list and of those with a route to it.
    by_end: BTreeMap<SmolStr, BTreeSet<usize>>,
    /// Whether all routes have an RTT, once a check has asked.
    has_rtts: OnceLock<Result<(), Hidden>>,
}

impl RouteLists {
    fn new(census: Arc<TrackedCensus>, lists: Vec<(SmolStr, ToldRow)>) -> Self {
        let mut by_end: BTreeMap<SmolStr, BTreeSet<usize>> = BTreeMap::new();
        for (at, list) in lists.iter().enumerate() {
            let remotes = routes(list).filter_map(|(_, link)| link.get(route::REMOTE_ID).ok());
            for end in remotes.chain([list.0.clone()]) {
                by_end.entry(end).or_default().insert(at);
            }
        }
        Self { census, lists, by_end, has_rtts: OnceLock::new() }
    }
}

/// The routes of one cluster.
pub(crate) struct Mesh<'a> {
    cluster: &'a Cluster,
    all: &'a RouteLists,
}

impl<'a> Mesh<'a> {
    /// Whether only one server answered, which needs no routes.
    pub(crate) fn is_alone(&self) -> bool {
        self.cluster.answered.len() == 1
    }

    /// The pairs of servers of which some route stands out, each with all its routes as both ends list them: a
    /// pool has several. Both ends have to list theirs.
    pub(crate) fn pairs_with(
        &self,
        stands_out: impl Fn(&Link<'a, Route>) -> bool,
    ) -> BTreeMap<Pair, Vec<Link<'a, Route>>> {
        // A server that does not tell its cluster is one by itself, so a route may join two. Then it counts for the
        // server with the lower id.
        let is_own = |pair: &Pair| {
            self.cluster.seats.contains_key(&pair[0]) && pair.iter().all(|id| self.lists_routes(id))
        };
        let all = || self.near_lists().flat_map(routes);
        let found = all().filter(|(_, link)| stands_out(link)).filter_map(pair);
        let found = found.filter(|(pair, _)| is_own(pair));
        let mut pairs: BTreeMap<Pair, Vec<_>> = found.map(|(pair, _)| (pair, Vec::new())).collect();
        if !pairs.is_empty() {
            for (pair, link) in all().filter_map(pair) {
                pairs.entry(pair).and_modify(|links| links.push(link));
            }
        }
        pairs
    }

    /// The routes of this cluster that only one end lists, by pair.
    pub(crate) fn one_sided(&self) -> BTreeMap<Pair, Vec<Link<'a, Route>>> {
        let mut pairs: BTreeMap<Pair, Vec<_>> = BTreeMap::new();
        for (pair, link) in self.own_lists().flat_map(routes).filter_map(pair) {
            if !pair.iter().all(|id| self.lists_routes(id)) {
                pairs.entry(pair).or_default().push(link);
            }
        }
        pairs
    }

    /// The routes that the servers of this cluster list.
    pub(crate) fn own_routes(&self) -> impl Iterator<Item = Link<'a, Route>> + use<'a> {
        self.own_lists().flat_map(routes).map(|(_, link)| link)
    }

    fn own_lists(&self) -> impl Iterator<Item = &'a (SmolStr, ToldRow)> + use<'a> {
        let seats = &self.cluster.seats;
        self.near_lists().filter(move |(id, _)| seats.contains_key(id))
    }

    /// The lists that have a route from or to a server of this cluster.
    fn near_lists(&self) -> impl Iterator<Item = &'a (SmolStr, ToldRow)> + use<'a> {
        let all = self.all;
        let places = self.cluster.answered.iter().filter_map(|id| all.by_end.get(id));
        let places: BTreeSet<usize> = places.flatten().copied().collect();
        places.into_iter().map(move |at| &all.lists[at])
    }

    /// The cluster, to measure a number of it.
    pub(crate) fn subject(&self) -> Arc<Subject> {
        Arc::new(subjects::cluster(self.cluster))
    }

    /// Fails if a route of this or any other cluster lacks `route::RTT`, which the check has to declare.
    pub(crate) fn all_have_rtt(&self) -> Result<(), Hidden> {
        let read_all = || {
            for (_, link) in self.all.lists.iter().flat_map(routes) {
                link.get(route::RTT)?;
            }
            Ok(())
        };
        self.all.has_rtts.get_or_init(read_all).clone()
    }

    /// The name of a server, by its id.
    pub(crate) fn name(&self, id: &SmolStr) -> SmolStr {
        self.all.census.servers.get(id).map_or(id, |server| &server.name).clone()
    }

    /// The seat of a server that answered, by its id.
    pub(crate) fn seat(&self, id: &SmolStr) -> Option<Subject> {
        self.all.census.servers.get(id).map(|server| seat_of(id, server))
    }

    fn lists_routes(&self, id: &SmolStr) -> bool {
        self.all.census.routes.contains_key(id)
    }

    /// What becomes of a verdict if routes may be missing.
    fn if_all_tell(&self, judged: Judged) -> Judged {
        if matches!(judged, Ok(Outcome::Bad(_))) {
            return judged;
        }
        all_answered(self.cluster)?;
        let is_listed = || self.cluster.answered.iter().all(|id| self.lists_routes(id));
        match judged {
            Ok(Outcome::Ok) if !is_listed() => Err(Hidden::from(Reason::ServerSilent)),
            other => other,
        }
    }
}

/// The routes in a reply, each with the id of the server that lists it.
fn routes((id, told): &(SmolStr, ToldRow)) -> impl Iterator<Item = (&SmolStr, Link<'_, Route>)> {
    let rows = told.read::<Routing>().into_iter().flat_map(|list| list.below());
    rows.map(move |row| (id, Link::new(told, row)))
}

fn pair<'a>((by, link): (&SmolStr, Link<'a, Route>)) -> Option<(Pair, Link<'a, Route>)> {
    let mut pair = [by.clone(), link.get(route::REMOTE_ID).ok()?];
    pair.sort();
    Some((pair, link))
}

/// Makes a check on routes follow the sequence.
struct Meshes<C>(PhantomData<C>);

impl<C: RouteCheck> Follow for Meshes<C> {
    type Facts = Arc<RouteLists>;
    type State = ClusterTracker;
    const COLUMNS: &'static [&'static Declared] = C::COLUMNS;

    fn observe(view: &View<'_>) -> Self::Facts {
        view.shared(|| {
            let census = view.census();
            let rows =
                view.rows::<Routing>().filter(|(.., row)| row.below::<Route>().next().is_some());
            let lists = rows.map(|(id, bare, row)| (id.into(), told(&census, id, bare, &row)));
            RouteLists::new(Arc::clone(&census), lists.collect())
        })
    }

    fn judge(tracker: &mut ClusterTracker, all: &Self::Facts, out: &mut Judging<'_>) {
        judge_clusters(tracker, &all.census, out, |cluster, at| {
            let mesh = Mesh { cluster, all };
            mesh.if_all_tell(C::judge(&mesh, at))
                .map_err(|hidden| hidden.suspecting(C::suspect(&mesh, at)))
        });
    }
}
