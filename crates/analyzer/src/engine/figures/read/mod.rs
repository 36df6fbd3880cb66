//! Takes from one epoch what the overview, the topology and the tables show of it.

mod accounts;
mod clients;
mod links;
mod servers;
mod streams;

use std::collections::BTreeMap;

use nats_hindsight_checks::heap::{self, Holders};
use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

pub(super) use clients::{Connection, Connections};
pub(super) use links::{Leaf, Links};
pub(crate) use servers::Server;
pub(super) use streams::Streams;

use crate::report::{AccountValues, ServiceValues, Subject};

/// The endpoints from which checks learn which servers there are.
const PRESENCE: Endpoints = Endpoints::of(SERVER_ENDPOINTS).or(Endpoints::of(&[Endpoint::EVENTS]));

/// The endpoints that a sample is taken from.
pub(super) const ENDPOINTS: Endpoints =
    PRESENCE.or(Endpoints::of(Endpoint::VERBS)).or(Endpoints::of(&[
        Endpoint::JSZ,
        Endpoint::GATEWAYZ,
        Endpoint::ACCOUNT_STATZ,
        Endpoint::ACCOUNTZ_DETAIL,
    ]));

/// The columns that a sample reads, apart from those that every layout has.
pub(super) fn columns() -> impl Iterator<Item = &'static Declared> {
    let all = [
        servers::COLUMNS,
        streams::COLUMNS,
        accounts::COLUMNS,
        clients::COLUMNS,
        links::COLUMNS,
        heap::COLUMNS,
    ];
    all.into_iter().flatten().copied()
}

/// How much is wanted of an epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Counts, and the numbers that have a series.
    Numbers,
    /// Also replicas, lists of names, and every connection.
    Rows,
}

/// One epoch. Accounts are known by id. A part is `None` if the epoch has no data for it.
pub(crate) struct Sample {
    pub(crate) servers: Vec<Server>,
    pub(crate) streams: Streams,
    pub(super) accounts: Option<Vec<(Subject, AccountValues)>>,
    pub(super) connections: Option<Connections>,
    pub(super) services: Option<Vec<(Subject, ServiceValues)>>,
    pub(super) links: Links,
    /// Empty unless a heap profile needs them.
    pub(crate) holders: Holders,
    /// Names of accounts, by id.
    pub(super) names: BTreeMap<SmolStr, SmolStr>,
}

impl Sample {
    pub(super) fn of(view: &View<'_>, detail: Detail) -> Self {
        // The checks have made this census already. It lacks only servers that answered nothing but other endpoints.
        let usual = view.only(&[SERVER_ENDPOINTS, &[Endpoint::EVENTS]].concat()).census();
        let is_whole = view.sightings().all(|one| usual.servers.contains_key(&one.server.id));
        let census = if is_whole { usual } else { view.census() };
        let roster = view.roster();
        let mut names = roster.account_names.clone();
        let servers = servers::read(view, &census);
        let streams = streams::read(view, &servers, detail, &mut names);
        Self {
            accounts: accounts::read(view, &streams, &mut names),
            connections: clients::connections(view, detail),
            services: clients::services(view, &roster, &census, detail),
            links: links::read(view, &census),
            holders: Holders::default(),
            servers,
            streams,
            names,
        }
    }

    pub(super) fn with_holders(view: &View<'_>, detail: Detail) -> Self {
        let holders = Holders::of(view, &view.only(streams::JOINED).streams());
        Self { holders, ..Self::of(view, detail) }
    }
}

/// The sum of the known values; `None` if there are none.
pub(super) fn sum(values: impl IntoIterator<Item = Option<u64>>) -> Option<u64> {
    values.into_iter().flatten().reduce(u64::saturating_add)
}

/// A round-trip time, unless it was not measured yet.
fn rtt_ns(rtt: Option<std::time::Duration>) -> Option<u64> {
    u64::try_from(rtt?.as_nanos()).ok().filter(|nanos| *nanos > 0)
}
