//! The columns of the table of servers.

use nats_hindsight_analyzer::report::{Amount, ServerValues, Table, TableRow};

use super::cell::{placed, size, span};
use super::grid::{Heading, grid, left, line, owner, owners_differ, right};
use super::{Cell, Grid, Kind, Medium};

const HEADINGS: [Heading; 16] = [
    left("Name", "Server"),
    left("Cluster", "Cluster"),
    left("Version", "Version"),
    right("Uptime", "Uptime"),
    left("Pod", "Pod"),
    right("Restarts", "Restarts"),
    left("Node", "Node"),
    left("Image", "Image"),
    right("Conns", "Connections"),
    right("Subs", "Subscriptions"),
    right("Mem", "Memory"),
    right("CPU", "CPU"),
    right("Slow", "Slow consumers"),
    right("", "HA assets"),
    left("File storage", "JetStream file storage"),
    left("Memory storage", "JetStream memory storage"),
];

pub(super) fn servers(table: &Table<ServerValues>, medium: Medium) -> Grid<'_> {
    let with_cluster = owners_differ(table);
    let with_memory = table.rows.iter().any(|row| row.values.memory_storage > Some(0));
    let lines = table.rows.iter().map(|row| line(row, cells(row, with_cluster, with_memory)));
    grid((Kind::Servers, medium), table, &HEADINGS, lines.collect())
}

fn cells(row: &TableRow<ServerValues>, with_cluster: bool, with_memory: bool) -> [Cell<'_>; 16] {
    let it = &row.values;
    let name = Cell::of(row.subject.short_name()).note(if row.offline { "no reply" } else { "" });
    let if_jetstream = |cell| if it.jetstream == Some(false) { Cell::default() } else { cell };
    let [pod, node, image, restarts] = placed(it.platform.as_ref());
    let memory = Cell::against(it.memory_storage, it.max_memory_store, size);
    [
        Cell { star: it.meta_leader, ..name },
        Cell::of(if with_cluster { owner(&row.subject) } else { "" }),
        Cell::known(it.version.as_ref()).field(row, "version"),
        Cell::known(it.uptime_ns.map(span)).field(row, "uptime_ns"),
        pod,
        restarts,
        node,
        image,
        Cell::count(it.connections).field(row, "connections"),
        Cell::count(it.subscriptions).field(row, "subscriptions"),
        Cell::size(it.memory).field(row, "memory"),
        Cell::amount(it.cpu.map(Amount::whole), |cpu| format!("{cpu}%")).field(row, "cpu"),
        Cell::count(it.slow_consumers).field(row, "slow_consumers"),
        if_jetstream(Cell::count(it.ha_assets).field(row, "ha_assets")),
        if_jetstream(
            Cell::against(it.file_storage, it.max_file_store, size).field(row, "file_storage"),
        ),
        if with_memory {
            if_jetstream(memory.field(row, "memory_storage"))
        } else {
            Cell::default()
        },
    ]
}
