//! One accepted text per check, made from all recordings. A new check adds a file and changes no
//! other.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Severity, SystemReport, Unknown};
use nats_hindsight_tests::schema;
use nats_hindsight_tests::verdicts::{RECORDED, recorded, subject_kind};
use serde_json::json;

use super::{accepted, assert_accepted, summary};

/// Whether nothing was found, and nothing is missing that was asked for.
fn is_quiet(system: &SystemReport) -> bool {
    system.findings.is_empty()
        && !system.unknowns.iter().any(Unknown::is_gap)
        && system.exceptions.is_empty()
}

#[test]
fn the_results_of_each_check_are_as_accepted() {
    let text = |code: &str| (code.to_owned(), summary::of_check(code));
    let texts: Vec<_> = registry::all().iter().map(|check| text(check.code)).collect();
    assert_accepted(&accepted().join("checks"), &texts);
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
