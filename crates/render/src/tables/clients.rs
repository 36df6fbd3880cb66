//! The columns of the tables of connections and services.

use nats_hindsight_analyzer::report::{ConnectionValues, ServiceValues, Table, TableRow};
use nats_hindsight_analyzer::words::{first_of, second_beside};

use super::cell::{placed, rtt, size};
use super::grid::{Heading, grid, left, line, owner, right};
use super::{Cell, Grid, Kind, Medium};

const CONNECTIONS: [Heading; 9] = [
    right("CID", "CID"),
    left("Name", "Client"),
    left("Server", "Server"),
    left("Account", "Account"),
    right("Pending", "Pending"),
    right("RTT", "RTT"),
    right("Subs", "Subscriptions"),
    left("Peak pending", "Peak pending, against max_pending"),
    left("State", "State"),
];

const SERVICES: [Heading; 11] = [
    left("Service", "Service"),
    left("Account", "Account"),
    right("Instances", "Instances"),
    left("Versions", "Versions"),
    right("Requests", "Requests"),
    right("Errors", "Errors"),
    left("Servers", "Connected to"),
    left("Pods", "Pods"),
    right("Restarts", "Restarts"),
    left("Nodes", "Nodes"),
    left("Images", "Images"),
];

/// Servers of a service before the rest is only counted.
const SERVERS: usize = 6;

pub(super) fn connections(table: &Table<ConnectionValues>, medium: Medium) -> Grid<'_> {
    let with_peak = table.rows.iter().any(|row| row.values.peak_pending > Some(0));
    let lines = table.rows.iter().map(|row| line(row, connection(row, with_peak)));
    let mut grid = grid((Kind::Connections, medium), table, &CONNECTIONS, lines.collect());
    let closed = table.rows.iter().filter(|row| row.offline).count();
    if closed > 0 {
        grid.caption = grid.caption.text(&format!(" ({closed} closed)"));
    }
    grid
}

fn connection(row: &TableRow<ConnectionValues>, with_peak: bool) -> [Cell<'_>; 9] {
    let it = &row.values;
    let max = it.max_pending.and_then(|max| i64::try_from(max).ok());
    let peak = Cell::against(it.peak_pending, max, size).field(row, "peak_pending");
    let state = match (&it.closed_at, &it.closed_reason) {
        (Some(at), Some(reason)) => format!("closed at {}: {reason}", second_beside(at, at)),
        _ if row.offline => "no longer listed".to_owned(),
        _ => String::new(),
    };
    [
        Cell::of(it.cid.to_string()),
        Cell::of(&it.name),
        Cell::of(row.subject.short_name()),
        Cell::known(it.account.as_ref()),
        Cell::size(it.pending),
        Cell::amount(it.rtt_ns, rtt),
        Cell::count(it.subscriptions),
        if with_peak { peak } else { Cell::default() },
        Cell::quiet(state),
    ]
}

pub(super) fn services(table: &Table<ServiceValues>, medium: Medium) -> Grid<'_> {
    let lines = table.rows.iter().map(|row| line(row, service(row)));
    grid((Kind::Services, medium), table, &SERVICES, lines.collect())
}

fn service(row: &TableRow<ServiceValues>) -> [Cell<'_>; 11] {
    let it = &row.values;
    let [pods, nodes, images, restarts] = placed(it.platform.as_ref());
    let versions = Some(it.versions.join(", ")).filter(|all| !all.is_empty());
    [
        Cell::of(row.subject.short_name()),
        Cell::of(owner(&row.subject)),
        Cell::count(it.instances).field(row, "instances"),
        Cell::known(versions).field(row, "versions"),
        Cell::count(it.requests).field(row, "requests"),
        Cell::count(it.errors).field(row, "errors"),
        Cell::of(first_of(&it.servers, SERVERS)),
        pods,
        restarts,
        nodes,
        images,
    ]
}
