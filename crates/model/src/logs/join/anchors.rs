//! What the epochs know that ties a log to a server and to UTC: processes, and connections.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_bundle::log::Link;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::{SmolStr, format_smolstr};

use super::parts::{Part, Seat};
use crate::census::Census;
use crate::decode::{DecodeCache, load};
use crate::epoch::Tables;
use crate::intake::{EpochIndex, Intake};
use crate::logs::burst::Burst;
use crate::rows::tables::connection::{closed, open};
use crate::rows::tables::link::route;
use crate::rows::tables::{
    ClosedConnection, ClosedPage, Connection, ConnectionPage, Route, Routing,
};
use crate::rows::{Column, Layout, Row, Table};
use crate::systems::{Identity, Process, System, processes};

/// Most epochs of a system that are searched.
const EPOCHS: usize = 6;

const ENDPOINTS: &[Endpoint] =
    &[Endpoint::STATSZ, Endpoint::VARZ, Endpoint::ROUTEZ, Endpoint::CONNZ, Endpoint::CONNZ_CLOSED];

/// A connection as a line names it: kind, id and address.
type Key = (Link, u64, SmolStr);

/// A connection that an epoch lists.
#[derive(Clone, Debug)]
pub(super) struct Listed {
    pub(super) seat: Seat,
    pub(super) start: Option<i64>,
    pub(super) stop: Option<i64>,
}

#[derive(Default)]
pub(super) struct Anchors {
    /// The seat and the start of each process, by its id.
    processes: BTreeMap<SmolStr, (Seat, Option<i64>)>,
    /// The first system with each seat.
    systems: BTreeMap<Seat, usize>,
    connections: BTreeMap<Key, Listed>,
    /// By system and address.
    routes: BTreeMap<(usize, SmolStr), SmolStr>,
}

fn key(burst: &Burst) -> Option<Key> {
    burst.connection.as_ref().map(|it| (burst.link, it.0, it.1.clone()))
}

fn seat(process: &Process) -> Seat {
    Seat {
        name: process.seat.1.clone(),
        cluster: Some(process.seat.0.clone()).filter(|it| !it.is_empty()),
    }
}

fn address<T: Table>(
    row: &Row<'_, T>,
    ip: Column<T, SmolStr>,
    port: Column<T, u64>,
) -> Option<SmolStr> {
    let (ip, port) = (row.text(ip)?, row.get(port).ok()?);
    Some(if ip.contains(':') {
        format_smolstr!("[{ip}]:{port}")
    } else {
        format_smolstr!("{ip}:{port}")
    })
}

/// The rows in all replies of one kind, each with the id of its server.
fn listed<'a, Reply: Table, T: Table>(
    tables: &Tables<'a>,
) -> impl Iterator<Item = (&'a str, Row<'a, T>)> {
    tables
        .replies::<Reply>()
        .flat_map(|reply| reply.row.below::<T>().map(move |row| (reply.server, row)))
}

impl Anchors {
    pub(super) fn of(
        intake: &Intake,
        identities: &[Identity],
        systems: &[System],
        parts: &[Part],
    ) -> Self {
        let mut anchors = Self::default();
        let wanted: BTreeSet<Key> =
            parts.iter().flat_map(|it| &it.fragment.bursts).filter_map(key).collect();
        for (number, system) in systems.iter().enumerate() {
            let last = system.epochs.len().saturating_sub(1);
            let spread: BTreeSet<usize> = (0..EPOCHS).map(|at| at * last / (EPOCHS - 1)).collect();
            for (at, _) in spread.into_iter().filter_map(|at| system.epochs.get(at)) {
                let index = &intake.epochs[*at];
                anchors.add_processes(number, &identities[*at].servers, index);
                anchors.add_epoch(number, index, &wanted);
            }
        }
        anchors
    }

    fn add_processes(&mut self, system: usize, processes: &[Process], index: &EpochIndex) {
        for process in processes {
            let start =
                process.start.filter(|_| !index.is_time_unknown()).map(Timestamp::as_microsecond);
            let known = self.processes.entry(process.id.clone()).or_insert((seat(process), start));
            known.1 = known.1.or(start);
            self.systems.entry(known.0.clone()).or_insert(system);
        }
    }

    fn add_epoch(&mut self, system: usize, index: &EpochIndex, wanted: &BTreeSet<Key>) {
        let cache = DecodeCache::default().with_layout(layout());
        let (epoch, _) =
            load(index, &|endpoint| ENDPOINTS.contains(endpoint), &cache.for_epochs(1));
        let tables = Tables::new(&epoch, Endpoints::of(ENDPOINTS));
        self.add_processes(system, &processes(&Census::of(&tables)), index);
        let micros = |time: Result<Timestamp, _>| time.ok().map(Timestamp::as_microsecond);
        let mut add = |server: &str,
                       (link, id, address): (Link, Option<u64>, Option<SmolStr>),
                       start,
                       stop| {
            let key = id
                .zip(address)
                .map(|(id, address)| (link, id, address))
                .filter(|it| wanted.contains(it));
            if let Some((key, (seat, _))) = key.zip(self.processes.get(server)) {
                self.connections.insert(key, Listed { seat: seat.clone(), start, stop });
            }
        };
        for (server, row) in listed::<ConnectionPage, Connection>(&tables) {
            let key = (Link::Client, row.get(open::ID).ok(), address(&row, open::IP, open::PORT));
            add(server, key, micros(row.get(open::START)), None);
        }
        for (server, row) in listed::<ClosedPage, ClosedConnection>(&tables) {
            for link in [Link::Client, Link::Leaf] {
                let key = (link, row.get(closed::ID).ok(), address(&row, closed::IP, closed::PORT));
                add(server, key, micros(row.get(closed::START)), micros(row.get(closed::STOP)));
            }
        }
        for (server, row) in listed::<Routing, Route>(&tables) {
            let address = address(&row, route::IP, route::PORT);
            add(
                server,
                (Link::Route, row.get(route::ID).ok(), address.clone()),
                micros(row.get(route::START)),
                None,
            );
            if let Some((address, name)) = address.zip(row.text(route::REMOTE_NAME)) {
                self.routes.insert((system, address), name.clone());
            }
        }
    }

    pub(super) fn process(&self, id: &str) -> Option<&(Seat, Option<i64>)> {
        self.processes.get(id)
    }

    /// The connection of a burst, if an epoch lists it.
    pub(super) fn connection(&self, burst: &Burst) -> Option<&Listed> {
        if self.connections.is_empty() { None } else { self.connections.get(&key(burst)?) }
    }

    /// All seats, each with its system.
    pub(super) fn seats(&self) -> impl Iterator<Item = (usize, &Seat)> {
        self.systems.iter().map(|(seat, system)| (*system, seat))
    }

    /// The system that has this server, or else its cluster.
    pub(super) fn system_of(&self, seat: &Seat) -> Option<usize> {
        let of_cluster =
            || self.seats().find(|(_, it)| it.cluster.is_some() && it.cluster == seat.cluster);
        self.systems.get(seat).copied().or_else(|| Some(of_cluster()?.0))
    }

    pub(super) fn routes(&self, system: Option<usize>) -> BTreeMap<SmolStr, SmolStr> {
        let own = self.routes.iter().filter(|((of, _), _)| Some(*of) == system);
        own.map(|((_, address), name)| (address.clone(), name.clone())).collect()
    }
}

/// The columns that tell a connection, and when it opened and closed.
fn layout() -> Layout {
    let columns = [
        [open::ID.declared(), open::IP.declared(), open::PORT.declared(), open::START.declared()],
        [
            closed::ID.declared(),
            closed::IP.declared(),
            closed::PORT.declared(),
            closed::START.declared(),
        ],
        [
            route::ID.declared(),
            route::IP.declared(),
            route::PORT.declared(),
            route::START.declared(),
        ],
    ];
    let more = [closed::STOP.declared(), route::REMOTE_NAME.declared()];
    Layout::new(columns.into_iter().flatten().chain(more))
}
