//! Faults that really happened while archives were made are found by the check that covers them.

use std::fs;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::Subject;
use nats_hindsight_tests::verdicts::{Judged, judge_opened, subject_name};
use serde_json::{Value, json};

use super::{archives, opened, scenarios};

/// The check that covers each fact, and what it says when the fact begins.
const COVERED: [(&str, &str, &str); 10] = [
    ("consumer_metadata", "CONSUMER_006", "finding"),
    ("meta_peer_not_current", "META_001", "finding"),
    ("server_lost", "HINT_001", "finding"),
    ("server_restarted", "SERVER_008", "finding"),
    ("server_unresponsive", "HINT_001", "finding"),
    ("stream_full", "JETSTREAM_003", "finding"),
    ("stream_metadata", "JETSTREAM_024", "finding"),
    ("stream_near_limit", "JETSTREAM_003", "finding"),
    // The replica hangs, and its leader still knows how far it is behind.
    ("stream_replica_lag", "JETSTREAM_001", "finding"),
    ("stream_replica_not_current", "HINT_005", "finding"),
];

/// Facts that are no faults. A consumer is held back at its limit of unacknowledged messages, as it should be.
const OTHERS: [&str; 3] = ["consumer_ack_pending", "server_upgraded", "server_version"];

const FAMILIES: [&str; 4] = ["consumer_", "meta_", "server_", "stream_"];

/// Whether a subject is the one of a fact.
fn is_about(fact: &Value, subject: &Subject) -> bool {
    let named = ["consumer", "stream", "server"].iter().find_map(|key| fact[*key].as_str());
    let name = subject_name(subject);
    matches!(subject, Subject::MetaGroup { .. })
        || named.is_none_or(|named| name.rsplit('/').next() == Some(named))
}

/// Whether a fact needs a check. A server that is upgraded has to restart.
fn is_fault(fact: &Value) -> bool {
    let name = fact["fact"].as_str().unwrap();
    let is_upgrade = name == "server_restarted" && fact["same_version"] != true;
    let is_ours = FAMILIES.iter().any(|family| name.starts_with(family));
    is_ours && !is_upgrade && !OTHERS.contains(&name)
}

/// What the check that covers a fact says about its subjects in an epoch.
fn said(fact: &Value, code: &str, judged: &Judged, epoch: u64) -> Vec<&'static str> {
    let here = judged.log.iter().filter(|row| row.code == code && row.epoch as u64 == epoch);
    here.filter(|row| is_about(fact, &row.subject)).map(|row| row.verdict).collect()
}

#[test]
fn every_fault_that_a_check_covers_is_found() {
    let (mut wrong, mut count) = (Vec::new(), 0);
    for scenario in scenarios().iter().filter(|folder| folder.join("expected.json").is_file()) {
        let text = fs::read(scenario.join("expected.json")).unwrap();
        let expected: Value = serde_json::from_slice(&text).unwrap();
        let judged = judge_opened(&opened(&archives(scenario)), Options::default());
        let of = scenario.file_name().unwrap().display();
        for fact in expected["expected"].as_array().unwrap().iter().filter(|fact| is_fault(fact)) {
            let covered = COVERED.iter().find(|(name, ..)| fact["fact"] == *name);
            let Some((_, code, wanted)) = covered else { panic!("{of}: who covers {fact}?") };
            count += 1;
            let said = said(fact, code, &judged, fact["opened"].as_u64().unwrap());
            if registry::find(code).is_ok() && !said.contains(wanted) {
                wrong.push(format!("{of}: {code} says {said:?} about {fact}"));
            }
        }
        for fact in expected["forbidden"].as_array().unwrap() {
            let covered = COVERED.iter().find(|(name, ..)| fact["fact"] == *name);
            let Some((_, code, _)) = covered else { continue };
            let all = 0..expected["epochs"].as_array().unwrap().len() as u64;
            let of_fact = |epoch: &u64| {
                fact["epochs"].as_array().is_none_or(|epochs| epochs.contains(&json!(epoch)))
            };
            for epoch in all.filter(of_fact) {
                if said(fact, code, &judged, epoch).contains(&"finding") {
                    wrong.push(format!("{of}: {code} finds {fact} in epoch {epoch}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(count > 10, "{count}");
}
