//! What the text outputs say of events, commands, units and streams that are offline.

use std::process::Command;

use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

fn printed(line: &str) -> String {
    let mut run = Command::new(hindsight().unwrap());
    let output = run.current_dir(fixtures()).args(line.split(' ')).output().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

fn findings(scenario: &str) -> Vec<Value> {
    let lines = printed(&format!("analyze {scenario} --format jsonl"));
    lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn a_stream_whose_server_is_down_is_offline_and_not_gone() {
    let timeline = printed("timeline mirrors");
    assert!(timeline.contains("stream NEWS was deleted and recreated"), "{timeline}");
    assert!(!timeline.contains("stream ORIGIN disappeared"), "{timeline}");
    let diff = printed("diff mirrors");
    assert!(diff.contains("stream ORIGIN went offline with a2\n"), "{diff}");
    let broken = printed("diff broken-stream");
    assert!(
        broken.contains("consumer ORDERS > reader was missing after the restart of s1\n"),
        "{broken}"
    );
}

#[test]
fn an_event_is_told_once_and_is_neither_open_nor_cured() {
    let mut events = 0;
    for scenario in ["cluster-faults", "mirrors", "client-faults"] {
        let timeline = printed(&format!("timeline {scenario}"));
        for event in findings(scenario).iter().filter(|one| one["momentary"] == true) {
            let id = event["id"].as_str().unwrap();
            assert_eq!(timeline.matches(&format!(" {}", &id[..4])).count(), 1, "{event}");
            let text = printed(&format!("analyze {scenario} --finding {id}"));
            assert!(text.contains("\n    happened  "), "{text}");
            for label in ["began", "ended", "now", "lasting"] {
                assert!(!text.contains(&format!("\n    {label:<10}")), "{text}");
            }
            events += 1;
        }
    }
    assert!(events > 0);
}

#[test]
fn a_finding_has_the_terms_of_nats_and_a_command() {
    // Only an open finding has a command that asks the servers.
    let stalled = ["234447Z.8b8a0d20", "234449Z.279417f1", "234454Z.7ecfa232"]
        .map(|epoch| format!("stalled-consumer/prod.20261224T{epoch}.ndjson.zst"))
        .join(" ");
    let text = printed(&format!("analyze {stalled} --finding OPT_SYS_003"));
    assert!(text.starts_with("consumer JOBS > workers of account APP\n"), "{text}");
    assert!(text.contains("config.max_ack_pending 20"), "{text}");
    let has_command = |line: &str| line.trim().starts_with("nats consumer info JOBS workers ");
    assert!(text.lines().any(has_command), "{text}");
    let csv = printed(&format!("analyze {stalled} --format csv"));
    assert!(csv.contains(",\"nats consumer info JOBS workers\",\"account APP\"\r\n"), "{csv}");
    let replica = printed("analyze bundles/server_lost --full");
    assert!(replica.contains("active 15 s") && !replica.contains("15099545135"), "{replica}");
}

#[test]
fn inspect_does_not_miss_what_an_archive_has() {
    let text = printed("inspect bundles/healthy/epoch-000.zip");
    assert!(text.contains("not asked: ACCOUNT_STATZ"), "{text}");
    assert!(!text.contains("not asked: ACCOUNTZ_DETAIL"), "{text}");
}
