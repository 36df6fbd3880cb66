//! `hindsight cut` on inputs with logs or Kubernetes objects.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;

use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::logs::{codes, composed, finding, folder, listed, report, run};

const STALL: &str = "[WRN] 10.0.0.9:5000 - cid:7 - Readloop processing time: 12s";

/// A folder with nothing but the cut.
fn cut(input: impl AsRef<Path>, options: &[&str]) -> TempDir {
    let (work, input) = (tempfile::tempdir().unwrap(), input.as_ref().to_str().unwrap());
    let ran = run(&work, &[&["cut", input, "--out", "cut.ndjson.zst"], options].concat());
    assert_eq!(ran.code, 0, "{input} {options:?}: {}", ran.stderr);
    work
}

/// The logs and objects in a cut.
fn text(cut: &TempDir) -> String {
    let file = File::open(cut.path().join("cut.ndjson.zst")).unwrap();
    let (mut zip, mut text) = (zip::ZipArchive::new(file).unwrap(), String::new());
    for index in 0..zip.len() {
        let mut entry = zip.by_index(index).unwrap();
        if !entry.name().starts_with("epochs/") {
            entry.read_to_string(&mut text).unwrap();
        }
    }
    text
}

fn described(finding: &Value, report: &Value) -> Value {
    let cause = listed(report, "findings").find(|it| it["id"] == finding["explained_by"]);
    let own = ["code", "subject", "severity", "worst_severity", "says"].map(|key| &finding[key]);
    json!([own, finding["details"]["kind"], cause.map(|it| [&it["code"], &it["subject"]])])
}

fn assert_shows(cut: &Value, wanted: &Value, original: &Value) {
    let shown: Vec<Value> = listed(cut, "findings").map(|it| described(it, cut)).collect();
    let wanted = described(wanted, original);
    assert!(shown.contains(&wanted), "{wanted} is not in {}", json!(shown));
}

#[test]
fn every_finding_of_every_ticket_survives_its_cut() {
    let inputs =
        ["logs", "platform", "field", "incidents"].map(|it| sorted_entries(&fixtures().join(it)));
    let mut count = 0;
    for input in inputs.iter().flatten().filter(|path| path.is_dir()) {
        let original = report(input, &[]);
        if listed(&original, "logs").count() == 0 && original["systems"][0]["platform"].is_null() {
            continue;
        }
        let whole = report(cut(input, &[]), &[]);
        for wanted in listed(&original, "findings") {
            let part = report(cut(input, &["--finding", wanted["id"].as_str().unwrap()]), &[]);
            assert_shows(&part, wanted, &original);
            assert_shows(&whole, wanted, &original);
            count += 1;
        }
    }
    assert!(count > 100, "{count}");
}

#[test]
fn a_log_is_cut_to_the_range_or_the_finding_and_keeps_its_banner() {
    let other = "[ERR] 10.0.0.8:5000 - cid:8 - maximum connections exceeded";
    let input =
        folder([("my server.log", composed(&[(600, other), (7200, STALL), (14_400, other)]))]);
    for options in [
        "--finding HINT_020",
        "--from 13:30 --to 14:30",
        "--from 11:30 --to 12:30 --log-zone +02:00",
    ] {
        let cut = cut(&input, &options.split(' ').collect::<Vec<_>>());
        assert!(!text(&cut).contains("16:00:00"), "{options}: {}", text(&cut));
        assert_eq!(finding(&report(&cut, &[]), "HINT_020")["subject"]["server"], "s1");
    }
    assert_eq!(codes(&report(cut(&input, &["--finding", "HINT_020"]), &[])), "HINT_020");
}

#[test]
fn a_range_of_epochs_keeps_the_cause_of_their_findings() {
    for name in ["logs/crash-loop-with-epochs", "platform/server_oom_killed"] {
        let input = fixtures().join(name);
        let original = report(&input, &[]);
        let wanted = finding(&original, "SERVER_008");
        let part =
            report(cut(&input, &["--to", wanted["last_seen"]["time"].as_str().unwrap()]), &[]);
        let kept = finding(&part, "SERVER_008");
        assert_eq!(kept["worst_severity"], wanted["worst_severity"]);
        assert_eq!(kept["details"]["platform"]["reason"], wanted["details"]["platform"]["reason"]);
    }
}

#[test]
fn a_cut_that_needs_only_epochs_is_a_plain_recording() {
    // The log is of a release without advisories, so it adds nothing to the finding.
    let ticket = folder([("s1.log", composed(&[]))]);
    for file in sorted_entries(&fixtures().join("logs/crash-loop-with-epochs")) {
        if file.extension().is_some_and(|it| it == "zst") {
            fs::copy(&file, ticket.path().join(file.file_name().unwrap())).unwrap();
        }
    }
    let cut = cut(&ticket, &["--finding", "HINT_029"]);
    assert_eq!(report(cut, &[])["inputs"][0]["kind"], "snapshot");
}

#[test]
fn a_cut_has_no_secret_of_a_log() {
    let ticket = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recorded/secrets/ticket");
    let logs = sorted_entries(&ticket).into_iter().filter(|it| it.extension().unwrap() == "log");
    let mut kept: String = logs.map(|log| text(&cut(log, &[]))).collect();
    let log = composed(&[
        (1, r#"[TRC] 10.0.0.9:5000 - cid:7 - <<- [CONNECT {"x":"PLANTED"}]"#),
        (2, "[INF] Something new PLANTED"),
        (3, "[INF] Reloaded: authorization token = PLANTED"),
    ]);
    kept += &text(&cut(folder([("s1.log", log + "log in with PLANTED\n")]), &[]));
    assert!(!kept.contains("PLANTED") && kept.contains("JetStreamKey: old=[REDACTED]"), "{kept}");
}

#[test]
fn a_cut_has_no_secret_of_a_pod_and_no_unrelated_workload() {
    let objects = fs::read_to_string(fixtures().join("platform/healthy/kubectl-get.json")).unwrap();
    let planted = objects
        .replace(r#""value": ""#, r#""value": "PLANTED"#)
        .replace(r#""message": ""#, r#""message": "PLANTED "#);
    assert!(planted.contains("PLANTED") && planted.contains("shop"));
    let kept = text(&cut(folder([("objects.json", planted)]), &[]));
    assert!(
        kept.contains("nats-0") && !kept.contains("PLANTED") && !kept.contains("shop"),
        "{kept}"
    );
}

#[test]
fn a_refusal_says_why_and_leaves_nothing_behind() {
    let work = folder([("s1.log", composed(&[(600, STALL)]))]);
    let archive = fixtures().join("incidents/power-cut-archive");
    let original = report(&archive, &[]);
    let id = listed(&original, "findings").next().unwrap()["id"].as_str().unwrap();
    let cut =
        |id| run(&work, &["cut", ".", archive.to_str().unwrap(), "--finding", id, "--out", "cut"]);
    let ran = cut(id);
    assert!(
        ran.code == 2 && ran.stderr.contains("it needs saved replies or an archive"),
        "{ran:?}"
    );
    assert_eq!(sorted_entries(work.path()).len(), 1);
    assert_eq!(cut("HINT_020").code, 0, "the log alone shows this finding");
}
