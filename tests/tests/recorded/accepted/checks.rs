//! One accepted text per check, made from all recordings. A new check adds a file and changes no
//! other.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Report, Severity, SystemReport, Unknown};
use nats_hindsight_render::text;
use nats_hindsight_tests::schema;
use nats_hindsight_tests::verdicts::{RECORDED, recorded, subject_kind};
use nats_hindsight_tests::workers::on_all_cores;
use serde_json::json;

use super::{accepted, assert_accepted};

/// What a check says of one recording: one line if it neither found nor missed anything, else its
/// part of the report.
enum Entry {
    Line(String),
    Report(String),
}

impl Entry {
    fn new(scenario: &str, part: &Report) -> Self {
        if part.systems.iter().all(is_quiet) {
            return Self::Line(format!("{scenario:<22}{}\n", totals(part)));
        }
        // The list of files is the same for every check, and its paths depend on the checkout.
        let whole = text::render(part, false);
        let shown = whole.split_once("\nFiles\n").map_or(&*whole, |(before, _)| before);
        Self::Report(format!("\n# {scenario}\n{shown}"))
    }
}

/// What each check says of every recording, the lines first.
fn results() -> Vec<(String, String)> {
    let of_recordings = on_all_cores(&RECORDED, |(scenario, judged)| {
        let parts = judged.parts().into_iter();
        parts.map(|(code, part)| (code, Entry::new(scenario, &part))).collect::<Vec<_>>()
    });
    let mut texts: BTreeMap<&str, (String, String)> = BTreeMap::new();
    for (code, entry) in of_recordings.into_iter().flatten() {
        let (lines, reports) = texts.entry(code).or_default();
        match entry {
            Entry::Line(line) => lines.push_str(&line),
            Entry::Report(report) => reports.push_str(&report),
        }
    }
    texts.into_iter().map(|(code, (lines, reports))| (code.to_owned(), lines + &reports)).collect()
}

/// Whether nothing was found, and nothing is missing that was asked for.
fn is_quiet(system: &SystemReport) -> bool {
    system.findings.is_empty()
        && !system.unknowns.iter().any(Unknown::is_gap)
        && system.exceptions.is_empty()
}

/// The number of verdicts, and the facets that were not seen.
fn totals(report: &Report) -> String {
    let checks = report.systems.iter().flat_map(|system| &system.checks);
    let mut words: Vec<String> = checks
        .flat_map(|check| {
            let (ok, early) = (check.ok, check.unknown);
            [(ok, "ok"), (early, "unknown"), (check.not_applicable, "not applicable")]
        })
        .filter(|(count, _)| *count > 0)
        .map(|(count, word)| format!("{count} {word}"))
        .collect();
    let unseen = report.systems.iter().flat_map(|system| &system.unseen);
    words.extend(unseen.map(|unseen| format!("without {}", unseen.facet)));
    if words.is_empty() { "nothing to judge".to_owned() } else { words.join(", ") }
}

#[test]
fn the_results_of_each_check_are_as_accepted() {
    assert_accepted(&accepted().join("checks"), &results());
}

#[test]
fn every_accepted_text_belongs_to_a_check() {
    let codes: BTreeSet<String> = registry::all().iter().map(|c| c.code.to_owned()).collect();
    for file in std::fs::read_dir(accepted().join("checks")).unwrap() {
        let name = file.unwrap().file_name().into_string().unwrap();
        let code = name.split('.').next().unwrap_or_default();
        assert!(codes.contains(code), "there is no check {code}: delete {name}");
    }
}

#[test]
fn a_check_judges_only_the_kinds_of_subjects_that_it_declares() {
    for (scenario, judged) in RECORDED.iter() {
        for row in &judged.log {
            let check = registry::find(row.code).unwrap();
            let kind = subject_kind(&row.subject);
            let declared = check.kinds().iter().any(|known| known.subject == kind);
            assert!(declared, "{scenario}: {} judges a {kind}", row.code);
        }
    }
}

#[test]
fn every_report_follows_its_schema() {
    for (scenario, judged) in RECORDED.iter() {
        let errors = schema::errors(schema::REPORT, &json!(judged.report));
        assert!(errors.is_empty(), "{scenario}: {errors:#?}");
    }
}

#[test]
fn a_healthy_recording_has_no_findings_and_no_unknowns() {
    for wanted in ["healthy", "streams-in-use"] {
        let judged = recorded(wanted);
        assert_eq!(judged.report.problems, [], "{wanted}");
        for system in &judged.report.systems {
            assert!(is_quiet(system), "{wanted}: {system:#?}");
            assert!(system.checks.iter().any(|check| check.ok > 0), "{wanted}");
        }
    }
}

/// Recordings of systems that work, also while they are changed in the right way.
const SOUND: [&str; 6] = [
    "healthy",
    "restart-same-version",
    "rolling-upgrade",
    "rolling-with-streams",
    "streams-in-use",
    "supercluster",
];

/// What is true there: one of three servers is not upgraded in the end, a service was ended, and nobody
/// heard why the first of two servers was started again.
const TRUE_THERE: [(&str, &str); 3] = [
    ("restart-same-version", "SERVER_008"),
    ("rolling-with-streams", "SERVER_002"),
    ("supercluster", "SERVICE_002"),
];

#[test]
fn a_system_that_works_wakes_nobody() {
    for (scenario, judged) in RECORDED.iter().filter(|(name, _)| SOUND.contains(&name.as_str())) {
        let findings = judged.report.systems.iter().flat_map(|system| &system.findings);
        let loud = findings.filter(|finding| {
            finding.worst_severity > Severity::Info
                && !TRUE_THERE.contains(&(scenario.as_str(), finding.code))
        });
        let loud: Vec<String> =
            loud.map(|finding| format!("{} {}", finding.code, finding.says)).collect();
        assert!(loud.is_empty(), "{scenario}: {loud:#?}");
    }
}
