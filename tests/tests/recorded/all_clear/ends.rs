//! When a finding ends, and what is said of one that the last epoch could not judge.

use nats_hindsight_analyzer::engine::{Follower, Options};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{Span, judge_by_all, recorded, span};
use serde_json::{Value, json};

use super::outputs;

/// Changes the lists of streams in all replies to JSZ.
fn streams(epoch: &mut Epoch, edit: impl Fn(&mut Vec<Value>)) {
    for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
        let accounts = reply.body["data"]["account_details"].as_array_mut().into_iter().flatten();
        accounts.filter_map(|one| one.get_mut("stream_detail")?.as_array_mut()).for_each(&edit);
    }
}

fn inbox(epoch: &mut Epoch, edit: impl Fn(&mut Value)) {
    streams(epoch, |all| all.iter_mut().filter(|one| one["name"] == "INBOX").for_each(&edit));
}

/// The spans of "INBOX is full" if the last of two epochs is changed. The follower has to agree.
fn full(edit: impl FnOnce(&mut Epoch)) -> Vec<Span> {
    let young = |epoch: &mut Epoch| {
        epoch.servers().iter().for_each(|name| epoch.set_age(name, minutes(1) / 2));
    };
    let recording =
        Recording::epoch("stream-faults", 1).repeat(2, minutes(1) / 6).each(young).at(1, edit);
    let judged = judge_by_all(&recording);
    let all = &judged.report.systems[0].findings;
    let code = all
        .iter()
        .find(|one| one.says.to_string().contains("INBOX") && one.says.to_string().contains("full"))
        .unwrap()
        .code;
    let findings = judged.findings(code, "APP/INBOX");
    let (options, intake) = (Options::default(), recording.open());
    let mut follower = Follower::new("prod", &options).unwrap();
    follower.add(&intake.epochs[0]);
    let news = follower.add(&intake.epochs[1]);
    assert!(news.closed.iter().any(|closed| closed.id == findings[0].id));
    assert!(findings[1..].iter().all(|later| news.opened.iter().any(|new| new.id == later.id)));
    findings.into_iter().map(span).collect()
}

const ENDED: Span = (0, None, Some((1, "ended")));

#[test]
fn a_finding_ends_with_its_stream_also_on_servers_that_started_a_moment_ago() {
    assert_eq!(
        full(|epoch| streams(epoch, |all| all.retain(|one| one["name"] != "INBOX"))),
        [ENDED]
    );
}

#[test]
fn a_recreated_stream_has_a_finding_of_its_own() {
    let recreate = |stream: &mut Value| {
        stream["created"] = json!("2026-12-17T12:19:10Z");
        stream["stream_raft_group"] = json!("S-R3F-another0");
        stream["cluster"]["raft_group"] = json!("S-R3F-another0");
    };
    assert_eq!(full(|epoch| inbox(epoch, recreate)), [ENDED, (1, None, None)]);
}

#[test]
fn a_finding_ends_when_its_check_no_longer_applies() {
    let seal = |stream: &mut Value| stream["config"]["sealed"] = json!(true);
    assert_eq!(full(|epoch| inbox(epoch, seal)), [ENDED]);
}

#[test]
fn a_finding_that_the_last_epoch_could_not_judge_was_last_seen_before() {
    let report = &recorded("stream-faults").report;
    let since = report.systems[0].headline.since.to_string();
    assert!(since.contains("; last seen at 12:19:37"), "{since}");
    for (format, text) in outputs(report).into_iter().filter(|(format, _)| *format != "sarif") {
        assert!(
            text.contains("last seen at") && !text.contains("still so at the end"),
            "{format}: {text}"
        );
    }
}
