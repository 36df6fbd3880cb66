//! A report stays short when many checks report, and when one check reports many subjects.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_render::{html, markdown, text};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::cases;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::judge_by_all;
use serde_json::Value;

/// Codes of the checks that found something.
fn reporting(system: &SystemReport) -> BTreeSet<&str> {
    system.findings.iter().map(|finding| finding.code).collect()
}

/// What a reader sees first fits one screen and begins with an answer.
fn assert_short(screen: &str) {
    assert!(screen.lines().count() <= 40, "{screen}");
    assert!(screen.lines().all(|line| plain::width(line) <= 80), "{screen}");
    let headline = screen.lines().take_while(|line| !line.is_empty()).count();
    let unwrapped = screen.replace('\n', " ");
    let missing_servers = if unwrapped.contains("servers were checked") { 2 } else { 0 };
    assert!(
        headline <= 4 + missing_servers + usize::from(screen.contains(" suggestion")),
        "{screen}"
    );
    for label in ["when ", "do        1. "] {
        assert!(screen.lines().any(|line| line.starts_with(label)), "{label}\n{screen}");
    }
}

/// Every firing case that edits one epoch of a recording, in one report. It grows with each new check.
#[test]
fn many_checks_make_one_screen() {
    for (fixture, epoch) in [("healthy", 0), ("jetstream", 2)] {
        let judged = judge_by_all(&cases::in_a_row(fixture, epoch));
        let system = &judged.report.systems[0];
        let codes = reporting(system);
        assert!(codes.len() >= 9, "{codes:?}");
        let screen = text::overview(&judged.report, false, 80);
        assert_short(&screen);
        let page = html::render(&judged.report);
        assert!(page.len() < 512 << 10, "{} bytes", page.len());
    }
}

/// Copies a stream many times. The leader of each copy loses its replicas at a time of its own, and each
/// copy holds another number of messages.
pub(crate) fn many_streams(epoch: &mut Epoch, number: usize, times: usize) {
    for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
        let accounts = reply.body["data"]["account_details"].as_array_mut();
        for account in accounts.into_iter().flatten() {
            let Some(streams) = account["stream_detail"].as_array_mut() else { continue };
            let Some(one) = streams.iter().find(|one| one["name"] == "ORDERS").cloned() else {
                continue;
            };
            streams.extend((0..times).map(|copy| {
                let mut stream = one.clone();
                stream["name"] = format!("ORDERS-{copy}").into();
                stream["state"]["messages"] = (1_000 + copy).into();
                let group = format!("G-{copy}");
                stream["cluster"]["raft_group"] = group.clone().into();
                stream["stream_raft_group"] = group.into();
                if number > copy % 6 {
                    silence(&mut stream);
                }
                stream
            }));
        }
    }
}

fn silence(stream: &mut Value) {
    let replicas = stream["cluster"]["replicas"].as_array_mut();
    for replica in replicas.into_iter().flatten() {
        replica["offline"] = true.into();
        replica["current"] = false.into();
    }
}

#[test]
fn five_hundred_streams_that_fail_one_after_the_other_are_one_row() {
    let mut recording = Recording::epoch("jetstream", 2).repeat(8, minutes(1));
    for (number, epoch) in recording.epochs.iter_mut().enumerate() {
        many_streams(epoch, number, 500);
    }
    let judged = judge_by_all(&recording);
    let system = &judged.report.systems[0];
    let rows = || system.events.iter().flat_map(|event| event.rows.iter().zip(&event.lines));
    let (lost, line) = rows().max_by_key(|(row, line)| (line.severity, row.len())).unwrap();
    assert!(lost.len() >= 500, "{line:#?}");
    assert!(line.since.epoch < 3, "the row begins with the first of them: {line:#?}");
    assert!(rows().count() < 12, "{} rows", rows().count());
    let screen = text::overview(&judged.report, false, 80);
    assert_short(&screen);
    assert!(screen.contains("and 49"), "{screen}");
    let ticket = markdown::render(&judged.report);
    assert!(ticket.lines().count() < 50, "{ticket}");
    let page = html::render(&judged.report);
    assert!(page.len() < 512 << 10, "{} bytes", page.len());
}

#[test]
fn advice_for_nearly_all_streams_names_the_exceptions() {
    let mut recording = Recording::epoch("jetstream", 2);
    many_streams(&mut recording.epochs[0], 0, 40);
    cases::rows::set_column(
        &mut recording.epochs[0],
        cases::rows::column("streams.max_age"),
        (None, "ORDERS-7"),
        Some(&1_000_000_000_000_u64.into()),
    );
    let judged = judge_by_all(&recording);
    let mut lines = judged.report.systems[0].events.iter().flat_map(|event| &event.lines);
    let line = lines.find(|line| line.code == "OPT_SYS_001").unwrap();
    let says = line.says.to_string();
    assert!(
        says.starts_with("all 43 streams of account APP but ") && says.contains("ORDERS-7"),
        "{says}"
    );
    assert_eq!(line.advice.as_ref().unwrap().policy.as_ref().unwrap().judged, 43);
}
