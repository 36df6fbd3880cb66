//! Evidence and the other commands on metrics.

use super::history::History;
use super::{CASES, case};
use crate::logs::{codes, finding, folder, listed, report, run};

#[test]
fn evidence_names_metric_labels_and_time() {
    let full = report(case("storage-full"), &[]);
    let found = listed(&full, "findings").find(|it| it["code"] == "JETSTREAM_016").unwrap();
    let place = found["evidence"][0]["where"].as_str().unwrap();
    assert!(
        place.starts_with("nats_varz_jetstream_")
            && place.contains(r#"{namespace="data",job="data/nats",instance="#),
        "{place}"
    );
    assert!(place.contains("} at 2026-12-27T08:"), "{place}");
    let evidence = finding(&report(case("server-killed"), &[]), "HINT_001")["evidence"].to_string();
    assert!(
        evidence.contains("nats_varz_http_req_stats_varz{") && evidence.contains("frozen"),
        "{evidence}"
    );
}

#[test]
fn tables_and_timeline_show_what_the_metrics_have() {
    let commands: [(&str, &[&str]); 4] = [
        ("worker-stopped", &["show", "servers", "."]),
        ("worker-stopped", &["show", "streams", "."]),
        ("worker-stopped", &["show", "consumers", "."]),
        ("server-killed", &["timeline", "."]),
    ];
    insta::assert_snapshot!(
        "tables",
        commands.map(|(name, args)| run(case(name), args).stdout).join("\n")
    );
}

#[test]
fn a_redacted_copy_has_the_findings_and_none_of_the_labels() {
    for name in CASES {
        let out = tempfile::tempdir().unwrap();
        let ran = run(&out, &["redact", case(name).to_str().unwrap(), "--out", "copy"]);
        assert_eq!(ran.code, 0, "{name}: {ran:?}");
        let copy = report(out.path().join("copy"), &[]);
        assert_eq!(codes(&copy), codes(&report(case(name), &[])), "{name}");
        let text = copy.to_string();
        assert!(text.contains("could run on metrics"), "{name}");
        assert!(
            ["ORDERS", "shipping", "10.42.", "messaging/"]
                .iter()
                .all(|label| !text.contains(label)),
            "{name}"
        );
    }
}

#[test]
fn descriptions_and_logins_in_labels_reach_no_output() {
    let history = History::of("worker-stopped").edited(|series| {
        if !series.label("server_id").is_empty() {
            series.set("server_id", "http://monitor:hunter2@localhost:8222");
            series.set("consumer_desc", "ask hunter2");
        }
        series.set("instance", &format!("http://monitor:hunter2@{}", series.label("instance")));
    });
    let report = history.report().to_string();
    assert!(report.contains("shipping") && !report.contains("hunter2"));
    assert!(
        !run(folder([("a.json", history.reply())]), &["inspect", "."]).stdout.contains("hunter2")
    );
}
