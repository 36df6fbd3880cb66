//! Errors that a ticket quotes, alone and beside other evidence. The errors are composed.

use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_tests::verdicts::Judged;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::{folder, judge, only_system, printed, reply};
use crate::logs::{composed, finding, listed, run};

const TIMEOUT: &str = "$ nats stream info PARCELS\nnats: error: context deadline exceeded\n";
const DENIED: &str = "$ nats stream info PARCELS\n\
    10:00:00 Unexpected NATS error: nats: Permissions Violation for Publish to \"$JS.API.STREAM.INFO.PARCELS\"\n\
    nats: error: context deadline exceeded\n";
const NO_ROOM: &str = "We get `insufficient storage resources available (10047)` on deploy.\n";
const NO_QUORUM: &str = "JetStream cluster stream 'DEPOT > PARCELS' has NO quorum, stalled";
const ERRORS: &[&str] = &[
    TIMEOUT,
    DENIED,
    NO_ROOM,
    NO_QUORUM,
    r#"{"error":"nats: slow consumer, messages dropped on connection [4] for subscription on \"PARCELS.\u003e\""}"#,
    r#"{"error":{"code":404,"err_code":10008,"description":"no PARCELS"}}"#,
    "nats: error: PARCELS is odd (10399)\n",
];

fn quoted(judged: &Judged) -> &Finding {
    let all = judged.report.systems.iter().flat_map(|it| &it.findings);
    let all: Vec<_> = all.filter(|it| it.code == "HINT_036").collect();
    assert_eq!(all.len(), 1, "{all:?}");
    all[0]
}

fn headline(judged: &Judged) -> String {
    only_system(judged).headline.says.to_string()
}

#[test]
fn the_most_specific_error_of_a_command_is_its_only_finding() {
    let judged = judge(&[("ticket", DENIED)]);
    let found = quoted(&judged);
    assert!(headline(&judged).contains("$JS.API.STREAM.INFO.PARCELS"), "{}", headline(&judged));
    assert_eq!((found.subject.short_name(), found.evidence.len()), ("PARCELS", 2));
    assert!(found.evidence[0].path.ends_with("ticket:2") && found.closed.is_none());
    assert!(judged.report.problems.is_empty());
}

#[test]
fn only_a_finding_about_its_stream_explains_a_timeout() {
    let line = format!("[WRN] {NO_QUORUM}");
    let log = composed(&[100, 120, 140, 160].map(|at| (at, line.as_str())));
    let beside = |ticket: &str| judge(&[("ticket", ticket), ("s1.log", &log)]);
    assert!(quoted(&beside(TIMEOUT)).explained_by.is_some());
    assert!(quoted(&beside(&TIMEOUT.replace("PARCELS", "OTHER"))).explained_by.is_none());
    assert!(quoted(&beside(NO_QUORUM)).told_by.is_some());
}

#[test]
fn the_state_beside_an_error_narrows_it() {
    let mut jsz = reply(1, "a1", "jetstream_info");
    jsz["reserved_storage"] = json!(300 << 20);
    jsz["config"]["max_storage"] = json!(500 << 20);
    let says = headline(&judge(&[("ticket", NO_ROOM), ("jsz", &jsz.to_string())]));
    assert!(says.contains("300 MiB of 500 MiB (max_file_store) is reserved"), "{says}");
    for (pending, is_empty) in [(0, true), (9, false)] {
        let info = json!({"stream_name": "JOBS", "name": "mail", "num_pending": pending, "num_ack_pending": 0,
            "delivered": {"stream_seq": 1}, "ack_floor": {"stream_seq": 1}});
        let ticket = format!("$ nats consumer next JOBS mail\nnats: error: nats: timeout\n{info}");
        let says = quoted(&judge(&[("ticket", ticket)])).says.to_string();
        assert_eq!(says.contains("nothing to deliver"), is_empty, "{says}");
    }
}

#[test]
fn a_redacted_copy_and_a_cut_keep_the_finding() {
    for error in ERRORS {
        let work = folder(&[("ticket", *error), ("key", "a key for the tests")]);
        for command in ["redact ticket --out copy --key key", "cut ticket --out cut"] {
            let ran = run(&work, &command.split(' ').collect::<Vec<_>>());
            assert_eq!(ran.code, 0, "{error}: {ran:?}");
        }
        let [original, copy, cut] = ["ticket", "copy", "cut"].map(|path| {
            finding(&run(&work, &["analyze", path, "--format", "json"]).report(), "HINT_036")
                .clone()
        });
        assert_eq!((&original["says"], &original["details"]), (&cut["says"], &copy["details"]));
        let stored = std::fs::read_to_string(work.path().join("copy/errors-0001.json")).unwrap();
        assert!(!stored.contains("PARCELS") && !stored.contains("DEPOT"), "{stored}");
    }
}

#[test]
fn our_own_reports_are_not_searched() {
    let work = folder(&[("ticket", ERRORS.join("\n"))]);
    for format in ["text", "markdown", "html", "csv", "sarif", "junit"] {
        let report = run(&work, &["analyze", "ticket", "--format", format]).stdout;
        assert!(report.contains("PARCELS"), "{format}");
        let again =
            run(folder(&[("report", report)]), &["analyze", ".", "--format", "json"]).report();
        assert_eq!(listed(&again, "findings").count(), 0, "{format}");
    }
}

/// Evidence that shows no trouble.
fn harmless() -> Vec<String> {
    vec![
        "It worked last week, and the timeout is 5 s.\n".to_owned(),
        composed(&[]),
        "[7] 2026/06/01 12:30:00.000001 [INF] Listening for client connections on 0.0.0.0:4222\n"
            .to_owned(),
        printed("healthy/stream-info-ORDERS.txt"),
        printed("healthy/server-list.txt"),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 100,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn more_evidence_never_gives_a_worse_answer(
        error in select(ERRORS),
        mut texts in subsequence(harmless(), 1..4),
        at in 0..4_usize,
        is_one_file: bool,
        has_outage: bool,
    ) {
        texts.insert(at.min(texts.len()), error.to_owned());
        if has_outage {
            texts.push(composed(&[(60, "[ERR] JetStream out of File resources, will be DISABLED")]));
        }
        if is_one_file {
            texts = vec![texts.join("\n")];
        }
        let files: Vec<_> = texts.iter().enumerate().map(|(at, text)| (at.to_string(), text)).collect();
        let (alone, more) = (judge(&[("ticket", error)]), judge(&files));
        let (before, after) = (quoted(&alone), quoted(&more));
        prop_assert_eq!((&before.details, before.severity, &before.steps), (&after.details, after.severity, &after.steps));
        let first = more.report.systems.iter().find(|it| it.system == more.report.worst_first[0]).unwrap();
        if has_outage {
            prop_assert_eq!(first.headline.severity, Some(Severity::Critical));
        } else {
            let says = first.headline.says.to_string();
            prop_assert!(says.starts_with(&after.says.capitalized().to_string()), "{says}");
        }
    }
}
