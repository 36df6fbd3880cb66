//! The tables hold what the servers reported in the epoch shown.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::engine::{Options, analyze, analyze_with_figures};
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Amount, Report, Severity};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording};
use serde_json::{Value, json};

use super::{go_on, input, names, row, system, tables_of, with_figures};

fn replies<'a>(epoch: &'a Epoch, endpoint: &'a Endpoint) -> impl Iterator<Item = &'a Value> {
    let all = epoch.replies.iter().filter(move |reply| reply.line.endpoint == *endpoint);
    all.map(|reply| &reply.body)
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

#[test]
fn values_are_those_of_the_recorded_replies() {
    let recording = Recording::epoch("consumer-faults", 0);
    let (epoch, tables) = (&recording.epochs[0], tables_of(&recording.open()));
    for reply in replies(epoch, &Endpoint::VARZ) {
        let varz = &reply["data"];
        let it = &row(tables.servers.as_ref(), varz["server_name"].as_str().unwrap()).values;
        assert_eq!(
            json!([it.version, it.connections, it.subscriptions, it.memory, it.file_storage]),
            json!([
                varz["version"],
                varz["connections"],
                varz["subscriptions"],
                varz["mem"],
                varz["jetstream"]["stats"]["storage"]
            ])
        );
    }
    let (mut streams, mut consumers) = (0, 0);
    for reply in replies(epoch, &Endpoint::JSZ) {
        let leads = |it: &&Value| it["cluster"]["leader"] == reply["server"]["name"];
        let accounts = list(&reply["data"]["account_details"]);
        let all: Vec<&Value> = accounts.flat_map(|it| list(&it["stream_detail"])).collect();
        for stream in all.iter().copied().filter(leads) {
            let it = &row(tables.streams.as_ref(), stream["name"].as_str().unwrap()).values;
            let state = &stream["state"];
            assert_eq!(json!([it.messages, it.bytes]), json!([state["messages"], state["bytes"]]));
            assert_eq!(it.replicas[0].server, reply["server"]["name"]);
            streams += 1;
        }
        for consumer in all.iter().flat_map(|it| list(&it["consumer_detail"])).filter(leads) {
            let it = &row(tables.consumers.as_ref(), consumer["name"].as_str().unwrap()).values;
            assert_eq!(
                json!([it.unprocessed, it.ack_pending]),
                json!([consumer["num_pending"], consumer["num_ack_pending"]])
            );
            consumers += 1;
        }
    }
    assert!(streams > 0 && consumers > 0);
    assert_eq!(
        (tables.streams.unwrap().total, tables.consumers.unwrap().total),
        (streams, consumers)
    );
}

#[test]
fn findings_rank_rows_and_mark_their_values() {
    let system = system("owners-limits");
    let tables = system.tables.unwrap();
    assert_eq!(names(tables.servers.as_ref()), ["a3", "a2", "a1"]);
    let a3 = row(tables.servers.as_ref(), "a3");
    let flag = &a3.findings_by_field["file_storage"];
    assert_eq!((flag.severity, flag.open), (Severity::Critical, true));
    assert!(system.findings.iter().any(|it| it.id == flag.id && it.subject == a3.subject));
    assert_eq!(a3.series["memory"].runs.concat().len(), system.epochs.len());
    let restarted = row(tables.servers.as_ref(), "a2");
    assert!(restarted.series["memory"].runs[0].len() <= 3, "a restart begins a new line");
}

#[test]
fn the_tables_show_the_last_epoch_of_the_range() {
    let intake = input("owners-limits");
    let at = Some("2026-12-18T18:41:25Z".parse().unwrap());
    for options in [Options { at, ..Options::default() }, Options { to: at, ..Options::default() }]
    {
        let system = with_figures(&intake, &options);
        let tables = system.tables.unwrap();
        assert_eq!((tables.epoch, system.overview.epoch), (2, Some(2)));
        let ledger = row(tables.streams.as_ref(), "LEDGER");
        assert_eq!((ledger.values.messages, &ledger.finding), (Some(50), &None));
        assert_eq!(ledger.series["messages"].runs.concat().last(), Some(&(2, Amount(50.0))));
    }
    assert_eq!(row(tables_of(&intake).streams.as_ref(), "LEDGER").values.messages, Some(0));
}

#[test]
fn a_lost_server_and_its_streams_stay_with_unknown_values() {
    let recording = Recording::epoch("owners-limits", 2).repeat(2, minutes(1));
    let tables = tables_of(&recording.at(1, |epoch| epoch.kill("a2")).open());
    let server = row(tables.servers.as_ref(), "a2");
    assert_eq!((server.offline, server.values.connections), (true, None));
    let stream = row(tables.streams.as_ref(), "LEDGER");
    assert_eq!((stream.offline, stream.values.messages), (true, None));
    assert_eq!(stream.series["messages"].unseen, [[1, 1]]);
    assert!(tables.streams.unwrap().partial);
}

#[test]
fn a_deleted_stream_leaves_the_table() {
    let recording = Recording::epoch("owners-limits", 2).repeat(2, minutes(1));
    let tables = tables_of(&recording.at(1, |epoch| epoch.replace("LEDGER", "JOURNAL")).open());
    let names = names(tables.streams.as_ref());
    assert!(names.contains(&"JOURNAL") && !names.contains(&"LEDGER"), "{names:?}");
}

#[test]
fn an_archive_counts_each_connection_once_and_has_no_series() {
    let system = system("bundles/healthy/epoch-000.zip");
    let tables = system.tables.unwrap();
    let connections = tables.connections.unwrap();
    let distinct = connections.rows.iter().map(|row| (&row.subject, row.values.cid));
    assert_eq!((connections.total, distinct.collect::<BTreeSet<_>>().len()), (6, 6));
    assert_eq!(system.overview.connections, Some(6));
    let orders = row(tables.streams.as_ref(), "ORDERS");
    assert!(orders.series.is_empty() && orders.values.bytes_change.is_none());
    assert_eq!(orders.values.top_consumers[0].values.unprocessed, Some(20));
}

#[test]
fn counters_become_rates_and_a_restart_is_no_rate() {
    let mut recording = Recording::epoch("healthy", 0).repeat(5, minutes(1));
    let mut service = String::new();
    for (epoch, requests) in recording.epochs.iter_mut().zip([0, 120, 240, 0, 60]) {
        let stats = replies(epoch, &Endpoint::SRV_STATS).next().unwrap().clone();
        stats["name"].as_str().unwrap().clone_into(&mut service);
        epoch.set_served(stats["id"].as_str().unwrap(), requests, 0);
    }
    let tables = tables_of(&recording.open());
    let rates = &row(tables.services.as_ref(), &service).series["requests"];
    assert_eq!(json!(rates.runs), json!([[[1, 2], [2, 2]], [[4, 1]]]));
}

#[test]
fn figures_neither_depend_on_the_selected_checks_nor_change_what_they_find() {
    let intake = input("owners-limits");
    let mut checks = registry::all();
    checks.retain(|check| check.code == "SERVER_002");
    let options = Options { checks, ..Options::default() };
    let judged = |report: &Report| {
        let system = &report.systems[0];
        json!([report.problems, system.checks, system.unknowns, system.coverage])
    };
    let mut report = analyze_with_figures(&intake, &options, &go_on).unwrap();
    assert_eq!(judged(&report), judged(&analyze(&intake, &options, &go_on).unwrap()));
    let (few, all) = (report.systems.remove(0).tables.unwrap(), tables_of(&intake));
    for name in names(all.streams.as_ref()) {
        let [few, all] = [&few, &all].map(|it| &row(it.streams.as_ref(), name).values);
        assert_eq!((few.bytes, &few.limit, &few.replicas), (all.bytes, &all.limit, &all.replicas));
    }
}

#[test]
fn a_finding_about_storage_names_the_streams_that_take_it() {
    let system = system("owners-limits");
    let finding = system.findings.iter().find(|finding| finding.code == "JETSTREAM_016").unwrap();
    let measure = finding.measure.as_ref().unwrap();
    assert_eq!(measure.contributors_title, "Largest streams");
    let [orders] = &measure.contributors[..] else { panic!("{:?}", measure.contributors) };
    assert_eq!(orders.says.to_string(), "ORDERS");
    assert!(
        orders.value <= measure.last,
        "it is the replica on a3, not the larger one of the leader"
    );
}
