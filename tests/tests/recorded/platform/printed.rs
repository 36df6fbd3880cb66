//! Tables, descriptions and events as `kubectl` prints them. All texts are composed.

use nats_hindsight_tests::targets::{self, seeds::KUBECTL};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::has;
use crate::logs::{codes, composed, finding, folder, report, run};

const TABLE: &str = KUBECTL[0];
const DESCRIPTION: &str = KUBECTL[1];
const EVENTS: &str = KUBECTL[2];

/// Each text with what the report has to say of pod `nats-1`.
const TROUBLE: [(&str, &str); 12] = [
    (TABLE, "CrashLoopBackOff after 12 restarts"),
    (DESCRIPTION, "OOMKilled at its memory limit of 768Mi"),
    (EVENTS, "insufficient memory"),
    ("pod/nats-1 0/2 Pending 0 8m", "is Pending"),
    ("> nats-1   1/2   Running   0   3h", "not all of its containers are ready"),
    ("nats-1 0/2 Init:ImagePullBackOff 0 9m", "init container in ImagePullBackOff"),
    ("nats-1 0/2 ContainerCreating 0 19m", "ContainerCreating"),
    ("nats-1 1/2 Error 2 40s", "has exited"),
    ("nats-1 2/2 Running 31 (50s ago) 4h", "restart loop"),
    ("nats-1 1/2 OOMKilled 0 4h\nnats-1 2/2 Running 1 (2s ago) 4h", "was OOMKilled"),
    (
        "$ kubectl describe pod nats-1\n  Last State: Terminated\n    Reason: OOMKilled",
        "was OOMKilled",
    ),
    (
        "Events:\n Normal Scheduled 9m default-scheduler Successfully assigned bus/nats-1 to node-b\n \
      Warning Unhealthy 4s (x50 over 8m) kubelet Startup probe failed: PLANTED",
        "fails its startup probe",
    ),
];

#[test]
fn the_lead_names_the_pod_and_a_redacted_copy_keeps_the_findings() {
    for (text, says) in TROUBLE {
        let work = folder([("in/ticket.md", text)]);
        let shown = run(&work, &["analyze", "in"]).stdout;
        has(shown.split("\n\n").next().unwrap(), &["nats-1"]);
        has(&shown, &[says]);
        let original = report(work.path().join("in"), &[]);
        for unwanted in ["PLANTED", "payroll", "without a memory limit"] {
            assert!(!original.to_string().contains(unwanted), "{unwanted} for {text}");
        }
        let ran = run(&work, &["redact", "in", "--out", "out", "--key", "key", "--map", "map"]);
        assert_eq!(ran.code, 0, "{ran:?}");
        assert_eq!(codes(&report(work.path().join("out"), &[])), codes(&original), "{text}");
    }
}

#[test]
fn healthy_pods_and_other_programs_give_no_warning_and_no_all_clear() {
    let started = EVENTS.lines().take(5).collect::<Vec<_>>().join("\n");
    for text in [
        "nats-0 2/2 Running 7 (3m ago) 300d\nnats-box-5c8d7f9b64-w7x2p 0/1 Error 4 1h",
        "nats-0 2/2 Terminating 0 9d\nnats-0 0/2 Pending 0 0s\nnats-0 2/2 Running 0 21s",
        "nats-0 1/2 Running 0 8s\nnats-test-request-reply 0/1 Completed 0 1h",
        &started,
    ] {
        let ran = run(folder([("pods.txt", text)]), &["analyze", ".", "--fail-on", "warning"]);
        assert_eq!(ran.code, 3, "{ran:?}");
        has(&(ran.stdout + &ran.stderr), &["1 pod of nats-server"]);
    }
}

#[test]
fn several_forms_of_a_pod_beside_a_log_are_one_pod() {
    let flat: Vec<_> = DESCRIPTION.lines().map(str::trim).collect();
    let text = [TABLE, &flat.join("\n"), EVENTS, &composed(&[])].join("\n");
    let report = report(folder([("ticket.md", text)]), &[]);
    let details = &finding(&report, "PLATFORM_001")["details"]["platform"];
    assert_eq!(details["pods"], serde_json::json!(["bus/nats-1"]));
    assert_eq!(details["memory_limit"], "768Mi");
    assert!(!report.to_string().contains("PLANTED"));
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(7), failure_persistence: None, cases: 48, ..Config::default() })]

    #[test]
    fn any_mix_of_cut_lines_has_a_report(picks in prop::collection::vec((0..999_usize, 0..200_usize), 0..60)) {
        let lines: Vec<&str> = KUBECTL.iter().flat_map(|text| text.lines()).collect();
        let cut = |(at, length): (usize, usize)| lines[at % lines.len()].chars().take(length).chain(['\n']);
        targets::platform(picks.into_iter().flat_map(cut).collect::<String>().as_bytes());
    }
}
