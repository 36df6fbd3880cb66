//! `hindsight advise`, and how the report folds advice.

use nats_hindsight_tests::recording::fixtures;
use serde_json::{Value, json};

use crate::logs::{listed, report, run};

/// The recording is 23 seconds long.
fn short_windows() -> Vec<String> {
    let idle = [
        "OPT_IDLE_002",
        "OPT_IDLE_003",
        "OPT_IDLE_004",
        "OPT_IDLE_005",
        "OPT_IDLE_007",
        "OPT_COST_001",
        "HINT_022",
    ];
    let idle = idle.iter().map(|code| format!("--set={code}.idle_after=15s"));
    idle.chain(["--set=HINT_022.consumers=5".to_owned()]).collect()
}

fn advised(format: &str) -> String {
    let set = short_windows();
    let args: Vec<&str> = ["advise", ".", "--format", format]
        .into_iter()
        .chain(set.iter().map(String::as_str))
        .collect();
    let ran = run(fixtures().join("waste"), &args);
    assert_eq!(ran.code, 0, "{ran:?}");
    ran.stdout
}

fn lines(report: &Value) -> impl Iterator<Item = &Value> {
    listed(report, "events").map(|event| &event["lines"][0])
}

#[test]
fn the_advice_as_text_and_markdown() {
    insta::assert_snapshot!("text", advised("text"));
    insta::assert_snapshot!("markdown", advised("markdown"));
}

#[test]
fn the_page_has_the_same_and_no_script() {
    let page = advised("html");
    assert!(page.contains("<b>nightly-*</b> (6)") && page.contains("of reservations"), "{page}");
    assert!(!page.contains("<script"));
}

#[test]
fn a_group_has_the_sum_of_its_gains_and_the_families_of_its_names() {
    let set = short_windows();
    let report =
        report(fixtures().join("waste"), &set.iter().map(String::as_str).collect::<Vec<_>>());
    let idle = lines(&report).find(|line| line["code"] == "OPT_IDLE_002").unwrap();
    let findings = listed(&report, "findings")
        .filter(|it| it["code"] == "OPT_IDLE_002" && it["explained_by"].is_null());
    let sum: u64 = findings.map(|it| it["details"]["gain"].as_u64().unwrap()).sum();
    assert_eq!(idle["advice"]["gain"], sum);
    assert_eq!(idle["advice"]["families"], json!([{ "name": "nightly-*", "count": 6 }]));
}

#[test]
fn warnings_are_left_out_but_counted() {
    let ran = run(fixtures().join("failing-workers"), &["advise", "."]);
    assert_eq!(ran.code, 0);
    assert!(
        ran.stdout.contains("reports 2 problems") && !ran.stdout.contains("stranded"),
        "{ran:?}"
    );
}
