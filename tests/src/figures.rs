//! Reports with figures: those of recordings, and large ones that are made up from their rows.

use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{self, Options};
use nats_hindsight_analyzer::report::{
    Amount, Contributor, Link, LinkKind, Report, RowGroup, Sentence, Series, Subject, Table,
    Topology, TopologyCluster, TopologyLeaf, TopologyServer,
};

use crate::made_up;
use crate::recording::{fixtures, open_folder};

/// Rows of a table that a report lists, and those of them that a page shows at first.
const LISTED: usize = 100;
const SHOWN: usize = 29;

/// The report of a folder or file in `fixtures/`, as the page gets it.
///
/// # Panics
/// If it cannot be judged.
pub fn with_figures(fixture: &str) -> Report {
    let options = Options { threads: Some(1), ..Options::default() };
    let intake = open_folder(&fixtures().join(fixture));
    match engine::analyze_with_figures(&intake, &options, &|_, _| ControlFlow::Continue(())) {
        Ok(report) => report,
        Err(error) => panic!("{error}"),
    }
}

/// One archive with so many streams of three consumers each, and with nine servers and 200 accounts.
pub fn of_many_streams(streams: usize) -> Report {
    let mut report = with_figures("bundles/healthy/epoch-000.zip");
    grow_tables(&mut report, (9, streams), None);
    report
}

/// [`made_up::large`] with 10,000 streams, 20 clusters, and the longest series in every finding and row.
///
/// # Panics
/// If the recording that it borrows from has no measure.
pub fn largest() -> Report {
    let mut report = made_up::large();
    let real = with_figures("owners-limits").systems.remove(0);
    let system = &mut report.systems[0];
    let epochs = system.epochs.len();
    let Some(measured) = real.findings.iter().find(|finding| finding.measure.is_some()) else {
        panic!("no finding has a measure")
    };
    for finding in &mut system.findings {
        finding.why.clone_from(&measured.why);
        finding.measure.clone_from(&measured.measure);
        finding.measure.iter_mut().for_each(|measure| measure.series = jagged(epochs, 300));
    }
    (system.overview, system.tables) = (real.overview, real.tables);
    system.overview.epoch = Some(epochs - 1);
    system.topology = Some(supercluster(20));
    grow_tables(&mut report, (500, 10_000), Some(&jagged(epochs, 28)));
    report
}

/// A least and a greatest value in each column but one, which was not seen.
fn jagged(epochs: usize, columns: usize) -> Series {
    let start = |column: usize| column * epochs / columns;
    let points = |column: usize| {
        let level = (300_000 + column * 600_000 / columns + column * 7_919 % 90_000) as f64;
        [(start(column), Amount(level * 0.8)), (start(column + 1) - 1, Amount(level))]
    };
    let gap = columns / 2;
    Series {
        runs: [0..gap, gap + 1..columns].map(|part| part.flat_map(points).collect()).into(),
        unseen: vec![[start(gap), start(gap + 1) - 1]],
    }
}

fn grow_tables(report: &mut Report, (servers, streams): (usize, usize), series: Option<&Series>) {
    let Some(tables) = &mut report.systems[0].tables else { panic!("the report has no tables") };
    if let Some(table) = &mut tables.streams {
        let mut consumers = table.rows.iter().flat_map(|row| &row.values.top_consumers);
        let consumers = consumers.next().map(|one| vec![one.clone(); 3]).unwrap_or_default();
        table.rows.iter_mut().for_each(|row| row.values.top_consumers.clone_from(&consumers));
    }
    grow(tables.servers.as_mut(), servers, series);
    grow(tables.streams.as_mut(), streams, series);
    grow(tables.accounts.as_mut(), 200, series);
    grow(tables.connections.as_mut(), 3_400, series);
}

/// Copies the rows of a table until it lists as many as a report does. Their names end in `-copy-N`.
fn grow<V: Clone>(table: Option<&mut Table<V>>, total: usize, series: Option<&Series>) {
    let Some(table) = table else { return };
    table.rows = table.rows.iter().cycle().take(total.min(LISTED)).cloned().collect();
    for (at, row) in table.rows.iter_mut().enumerate() {
        if let Subject::Server { server: name, .. }
        | Subject::Stream { stream: name, .. }
        | Subject::Account { account: name, .. } = &mut row.subject
        {
            *name = format!("{name}-copy-{at}").into();
        }
        row.group =
            (total > SHOWN).then_some(if at < SHOWN { RowGroup::Size } else { RowGroup::Folded });
        if let Some(series) = series {
            row.series.values_mut().for_each(|own| own.clone_from(series));
        }
    }
    table.total = total;
    table.rest.count = total.saturating_sub(SHOWN);
}

/// Clusters of 25 servers, of which the first two have lost their gateway. The first has 100 leaf nodes, one of them
/// disconnected.
fn supercluster(clusters: usize) -> Topology {
    let name = |at: usize| format!("c{at:02}");
    let cluster = |at: usize| {
        let server = |seat: usize| TopologyServer {
            name: format!("n{:03}", at * 25 + seat),
            offline: seat == 0 && at < 2,
            ..TopologyServer::default()
        };
        let servers = (0..25).map(server).collect();
        TopologyCluster { name: name(at), servers, ..TopologyCluster::default() }
    };
    let link = |kind, from, to, is_up: bool| Link {
        kind,
        from,
        to,
        server: None,
        rtt_ns: None,
        up: Some(is_up.into()),
        expected: 1,
        finding: None,
    };
    let pairs = (0..clusters).flat_map(|to| (0..to).map(move |from| (from, to)));
    let gateways = pairs.map(|(from, to)| link(LinkKind::Gateway, name(from), name(to), to > 1));
    let leaf = |at: usize| format!("leaf-{at}");
    let leaves = (0..LISTED).map(|at| link(LinkKind::Leaf, leaf(at), name(0), at > 0));
    Topology {
        clusters: (0..clusters).map(cluster).collect(),
        leaf_nodes: (0..LISTED)
            .map(|at| TopologyLeaf { name: leaf(at), ..TopologyLeaf::default() })
            .collect(),
        more_leaf_nodes: 0,
        links: gateways.chain(leaves).collect(),
    }
}

/// The report of a recording with this text as a name in every command, curve and stream, and in a made-up map.
pub fn with_every_name(fixture: &str, text: &str) -> Report {
    let mut report = with_figures(fixture);
    let system = &mut report.systems[0];
    let steps = system.story.steps.iter_mut().map(|step| &mut step.run);
    for run in steps.chain(system.findings.iter_mut().flat_map(|finding| &mut finding.commands)) {
        run.command = ["nats", "stream", "info", text].map(str::to_owned).into();
        run.account = Some(text.to_owned());
    }
    for measure in system.findings.iter_mut().filter_map(|finding| finding.measure.as_mut()) {
        let says = Sentence::default().name(text);
        measure.contributors = vec![Contributor { says, subject: None, value: measure.last }];
    }
    let mut topology = supercluster(3);
    let names = topology.clusters.iter_mut().flat_map(|cluster| {
        cluster.servers.iter_mut().map(|server| &mut server.name).chain([&mut cluster.name])
    });
    let names = names.chain(topology.leaf_nodes.iter_mut().map(|leaf| &mut leaf.name));
    let names =
        names.chain(topology.links.iter_mut().flat_map(|link| [&mut link.from, &mut link.to]));
    names.for_each(|name| name.push_str(text));
    system.topology = Some(topology);
    let streams = system.tables.iter_mut().filter_map(|tables| tables.streams.as_mut());
    for row in streams.flat_map(|table| &mut table.rows) {
        if let Subject::Stream { stream, account, .. } = &mut row.subject {
            (*stream, *account) = (text.into(), text.into());
        }
        row.values.replicas.iter_mut().for_each(|replica| text.clone_into(&mut replica.server));
    }
    report
}
