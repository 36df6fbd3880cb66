//! A saved JSON report is an input, and gives the same outputs as its recording.

mod command_line;
mod mutated;

use std::fs::File;
use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{Options, analyze_with_figures};
use nats_hindsight_analyzer::report::{Report, Saved, Subject};
use nats_hindsight_render::{
    csv, github, html, json, jsonl, junit, markdown, prometheus, sarif, text,
};
use nats_hindsight_tests::recording::{fixtures, open_folder, scenarios};
use nats_hindsight_tests::{released, schema};
use rayon::prelude::*;
use serde_json::{Value, json};

fn judged(scenario: &str) -> Report {
    let intake = open_folder(&fixtures().join(scenario));
    analyze_with_figures(&intake, &Options::default(), &|_, _| ControlFlow::Continue(())).unwrap()
}

fn reopened(json: &str) -> Result<Report, String> {
    serde_json::from_str::<Saved>(json).map_err(|error| error.to_string())?.into_report()
}

/// Every output but the two of JSON, by name.
fn outputs(report: &Report) -> [(&'static str, String); 9] {
    [
        ("overview", text::overview(report, false, 80)),
        ("text", text::render(report, false)),
        ("markdown", markdown::render(report)),
        ("html", html::render(report)),
        ("csv", csv::render(report)),
        ("sarif", sarif::render(report)),
        ("junit", junit::render(report)),
        ("github", github::render(report)),
        ("prometheus", prometheus::render(report)),
    ]
}

/// The reports that releases stored.
fn stored() -> Vec<Value> {
    let folders = released::stored("reports").unwrap();
    let files = folders.iter().flat_map(|folder| released::entries(folder).unwrap());
    let unpacked = files.map(|path| zstd::decode_all(File::open(path).unwrap()).unwrap());
    unpacked.map(|bytes| serde_json::from_slice(&bytes).unwrap()).collect()
}

#[test]
fn every_output_is_the_same_from_the_saved_report() {
    let bundles = ["bundles/server_lost", "bundles/jetstream_faults", "replies/2.14.6"];
    let all: Vec<String> = scenarios().into_iter().chain(bundles.map(str::to_owned)).collect();
    all.par_iter().for_each(|scenario| {
        let report = judged(scenario);
        let saved =
            reopened(&json::render(&report)).unwrap_or_else(|why| panic!("{scenario}: {why}"));
        for ((name, wanted), (_, got)) in outputs(&report).into_iter().zip(outputs(&saved)) {
            assert!(got == wanted, "{name} of {scenario} differs");
        }
        assert_eq!(jsonl::render(&saved).lines().count(), jsonl::render(&report).lines().count());
    });
}

#[test]
fn a_time_may_have_been_written_back_in_another_form() {
    let report = judged("hung-server");
    let (written, other) =
        ("\"2026-11-21T12:20:58.211Z\"", "\"2026-11-21 13:20:58.2110000+01:00\"");
    let json = json::render(&report);
    let json = json.replace(&format!("\"time\": {written}"), &format!("\"time\": {other}"));
    assert!(json.contains(other) && outputs(&reopened(&json).unwrap()) == outputs(&report));
}

#[test]
fn reports_of_earlier_releases_show_all_their_findings() {
    let all = stored();
    for version in ["1.0", "1.1"] {
        assert!(all.iter().any(|stored| stored["version"] == version));
    }
    for stored in all {
        let report = reopened(&stored.to_string()).unwrap();
        let [(_, overview), _, (_, markdown), (_, page), (_, csv), ..] = outputs(&report);
        for finding in released::list(&stored["systems"][0]["findings"]) {
            let id = finding["id"].as_str().unwrap();
            assert!(text::finding(&report, id, false).is_some() && csv.contains(id), "{id}");
            assert!(page.contains(id), "{id}");
        }
        let root = &report.systems[0].events[0].root;
        assert!(overview.contains(&root[..4]) && markdown.contains(root), "{overview}");
        assert!(!overview.starts_with("No problems found"), "{overview}");
        // What was filled in is a valid report again. The samples of 1.0 have no digest of the rules.
        let again = json::render(&Report { rules: "sha256:00".to_owned(), ..report });
        assert_eq!(outputs(&reopened(&again).unwrap())[0].1, overview);
    }
}

/// Adds a field to every object that has fixed fields.
fn add_fields(value: &mut Value) {
    let open = [
        "details",
        "face",
        "value",
        "parameters",
        "instances",
        "versions",
        "sums",
        "findings_by_field",
        "series",
    ];
    match value {
        Value::Array(entries) => entries.iter_mut().for_each(add_fields),
        Value::Object(fields) => {
            let fixed = fields.iter_mut().filter(|(name, _)| !open.contains(&name.as_str()));
            fixed.for_each(|(_, value)| add_fields(value));
            fields.insert("of_tomorrow".to_owned(), json!({ "epoch": -1 }));
        }
        _ => {}
    }
}

#[test]
fn a_later_version_is_read_as_far_as_it_is_known() {
    let report = judged("server-faults");
    let mut later = serde_json::to_value(&report).unwrap();
    later["version"] = "1.17".into();
    add_fields(&mut later);
    assert!(outputs(&reopened(&later.to_string()).unwrap()) == outputs(&report));

    let finding = &mut later["systems"][0]["findings"][0];
    finding["subject"] = json!({ "kind": "bucket", "bucket": "config", "shard": 3 });
    finding["measure"] = json!({ "unit": "furlongs" });
    let read = reopened(&later.to_string()).unwrap();
    let finding = &read.systems[0].findings[0];
    assert_eq!((&finding.subject, &finding.measure), (&Subject::Other, &None));
    assert!(outputs(&read)[1].1.contains(finding.slug));
    schema::parse(schema::REPORT, &json::render(&read));

    later["version"] = "2.0".into();
    assert!(
        reopened(&later.to_string()).unwrap_err().contains("version 2.0 needs a newer release")
    );
}
