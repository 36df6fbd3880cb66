//! A table stays short however large the system is.

use nats_hindsight_analyzer::engine::{Options, analyze_with_all_rows};
use nats_hindsight_analyzer::report::RowGroup;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording};
use serde_json::json;

use super::{go_on, tables_of, with_figures};

const STREAMS: u64 = 300;

/// Replaces the streams by copies of ORDERS. A higher number is larger, 10 to 14 approach `max_msgs`, and the
/// consumers of 20 to 24 have a backlog.
fn many_streams(epoch: &mut Epoch) {
    for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
        for account in reply.body["data"]["account_details"].as_array_mut().into_iter().flatten() {
            let Some(streams) = account["stream_detail"].as_array_mut() else { continue };
            let orders = streams.drain(..).find(|one| one["name"] == "ORDERS");
            for (number, mut stream) in (0..STREAMS).filter_map(|it| Some((it, orders.clone()?))) {
                stream["name"] = format!("S{number}").into();
                stream["cluster"]["raft_group"] = format!("G{number}").into();
                stream["stream_raft_group"] = format!("G{number}").into();
                stream["state"]["bytes"] = (1_000 + number).into();
                let messages = stream["state"]["messages"].as_u64().unwrap();
                let limit =
                    if (10..15).contains(&number) { json!(messages * number) } else { json!(-1) };
                stream["config"]["max_msgs"] = limit;
                stream["config"]["max_bytes"] = json!(-1);
                for consumer in stream["consumer_detail"].as_array_mut().into_iter().flatten() {
                    consumer["num_pending"] =
                        json!(if (20..25).contains(&number) { number } else { 0 });
                }
                streams.push(stream);
            }
        }
    }
}

fn large() -> Recording {
    Recording::epoch("streams-in-use", 0).each(many_streams)
}

#[test]
fn a_long_table_lists_the_top_of_each_measure_and_sums_up_the_rest() {
    let intake = large().open();
    let table = tables_of(&intake).streams.unwrap();
    let of = |group| {
        let rows = table.rows.iter().filter(|row| row.group == Some(group));
        rows.map(|row| row.subject.short_name()).collect::<Vec<_>>()
    };
    assert_eq!(of(RowGroup::Limit), ["S10", "S11", "S12"]);
    assert_eq!(of(RowGroup::Backlog), ["S24", "S23", "S22"]);
    assert_eq!(of(RowGroup::Size), ["S299", "S298", "S297"]);
    assert_eq!((table.total, table.rows.len(), table.rest.count), (300, 100, 291));
    let shown = table.rows.iter().take(9).map(|row| row.values.bytes.unwrap()).sum::<u64>();
    assert_eq!(shown + table.rest.sums["bytes"], (1_000..1_000 + STREAMS).sum::<u64>());
    let nested = table.rows.iter().map(|row| row.values.top_consumers.len());
    assert_eq!(nested.sum::<usize>(), 3, "only a backlog brings its consumer along");

    let mut all = analyze_with_all_rows(&intake, &Options::default(), &go_on).unwrap();
    let all = all.systems.remove(0).tables.unwrap().streams.unwrap();
    assert_eq!((all.rows.len(), all.rest.count), (300, 0));
}

#[test]
fn rows_with_findings_come_first_and_are_bounded() {
    let mut recording = Recording::epoch("jetstream", 2);
    crate::crowds::many_streams(&mut recording.epochs[0], 6, 150);
    let table = tables_of(&recording.open()).streams.unwrap();
    let (first, later) = table.rows.split_at(20);
    assert!(first.iter().all(|row| row.group == Some(RowGroup::Findings) && row.finding.is_some()));
    assert!(later.iter().all(|row| row.group != Some(RowGroup::Findings)));
    assert_eq!(table.rows.len(), 100);
}

#[test]
fn figures_are_the_same_for_any_number_of_threads() {
    let intake = large().repeat(3, minutes(1)).open();
    let [one, many] = [1, 5].map(|threads| {
        let system =
            with_figures(&intake, &Options { threads: Some(threads), ..Options::default() });
        (system.overview, system.topology, system.tables)
    });
    assert_eq!(one, many);
    for row in one.2.unwrap().streams.unwrap().rows {
        assert_eq!(row.series.is_empty(), row.group == Some(RowGroup::Folded));
    }
}

#[test]
fn a_sparkline_is_thinned() {
    let tables = tables_of(&Recording::epoch("healthy", 0).repeat(150, minutes(1)).open());
    let points = tables.servers.unwrap().rows[0].series["connections"].runs.concat();
    assert!(points.len() <= 2 * 28 + 2, "{}", points.len());
    assert_eq!((points[0].0, points[points.len() - 1].0), (0, 149));
}
