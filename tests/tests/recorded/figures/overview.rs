//! The line that says what a system consists of, its notes, and its topology.

use jiff::SignedDuration;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::report::{LinkKind, Overview};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::Recording;

use super::{go_on, input, system, with_figures};

/// The overview of a report without figures.
fn overview(intake: &Intake) -> Overview {
    let system = analyze(intake, &Options::default(), &go_on).unwrap().systems.remove(0);
    assert!(system.tables.is_none() && system.topology.is_none());
    system.overview
}

fn notes(intake: &Intake) -> Vec<String> {
    overview(intake).notes.iter().map(ToString::to_string).collect()
}

#[test]
fn the_overview_is_the_same_with_and_without_figures() {
    let intake = input("owners-limits");
    let plain = overview(&intake);
    assert_eq!(
        plain.says.to_string(),
        "Cluster A: 3 servers on 2.12.8, 5 streams (2.8 MiB), 2 consumers, 2 connections"
    );
    assert_eq!(plain, with_figures(&intake, &Options::default()).overview);
}

#[test]
fn counts_are_lower_bounds_while_a_server_is_missing() {
    let overview = overview(&input("bundles/service_behind_hung_server/epoch-002.zip"));
    assert_eq!((overview.partial, overview.servers, overview.servers_missing), (true, Some(2), 1));
    let says = overview.says.to_string();
    assert!(says.starts_with("Cluster A: 2 of 3 servers on 2.14.6, at least "), "{says}");
}

#[test]
fn what_the_input_does_not_show_is_not_counted_as_zero() {
    let pasted = overview(&input("tool/0.5.0/healthy/stream-info-ORDERS.txt"));
    assert_eq!(pasted.streams, Some(1));
    let unknown = [pasted.servers, pasted.connections, pasted.services, pasted.leaf_nodes];
    assert_eq!(unknown, [None; 4]);
    assert!(pasted.says.to_string().starts_with("1 stream ("), "{}", pasted.says);

    let without =
        Recording::epoch("jetstream", 2).each(|epoch| epoch.drop_endpoint(&Endpoint::JSZ));
    let without = overview(&without.open());
    assert_eq!([without.streams, without.consumers, without.bytes], [None; 3]);
}

#[test]
fn notes_state_what_no_finding_reports() {
    assert_eq!(
        notes(&input("bundles/healthy/epoch-000.zip")),
        ["ORDERS > shipping has 20 unprocessed messages and no waiting pulls or push subscriber."]
    );
    let with_age = |hours| {
        let aged = Recording::epoch("healthy", 0).each(|epoch| {
            for (server, hours) in [("a1", 2_400), ("a2", hours), ("a3", 960)] {
                epoch.set_age(server, SignedDuration::from_hours(hours));
            }
        });
        notes(&aged.open())
    };
    let young = "a2 has been up for 3 days, 2 other servers of its cluster for at least 40 days.";
    assert_eq!(with_age(72), [young]);
    assert_eq!(with_age(5), [""; 0], "SERVER_008 reports a restart within the last day");
}

#[test]
fn the_topology_has_gateways_and_leaf_nodes() {
    let topology = system("hung-afar").topology.unwrap();
    let clusters = topology.clusters.iter().map(|it| (it.name.as_str(), it.servers.len()));
    assert_eq!(clusters.collect::<Vec<_>>(), [("A", 2), ("B", 1)]);
    let links = topology.links.iter().map(|it| (it.kind, &*it.from, &*it.to, it.up, it.expected));
    assert_eq!(
        links.collect::<Vec<_>>(),
        [(LinkKind::Gateway, "A", "B", Some(3), 3), (LinkKind::Leaf, "leaf-west", "A", Some(1), 1)]
    );
    assert_eq!(topology.leaf_nodes[0].accounts, ["APP"]);
}
