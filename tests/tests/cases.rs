//! Every case of every check, found by the name of its file.

use std::collections::BTreeSet;
use std::ops::ControlFlow::Continue;

use nats_hindsight_analyzer::{Limits, Source, registry};
use nats_hindsight_model::intake::{self, Intake};
use nats_hindsight_redact::{Key, copy};
use nats_hindsight_tests::cases::{self, KINDS};
use nats_hindsight_tests::recording::open_folder;
use nats_hindsight_tests::schema;
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use nats_hindsight_tests::workers::on_all_cores;
use serde_json::json;

#[test]
fn every_case_gives_the_expected_verdicts() {
    // `CASE=SERVER_011` runs those of one check.
    let wanted = std::env::var("CASE").unwrap_or_default();
    let is_wanted = |case: &cases::Case| case.path.display().to_string().contains(&wanted);
    let cases: Vec<_> = cases::all().into_iter().filter(is_wanted).collect();
    assert!(!cases.is_empty(), "no case has {wanted:?} in its path");
    let wrong = on_all_cores(&cases, |case| {
        let wrong = wrong(case).into_iter();
        wrong.map(|what| format!("{}: {what}", case.path.display())).collect::<Vec<_>>()
    });
    let wrong = wrong.concat();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// What is wrong with a case, and with the report that it gives.
fn wrong(case: &cases::Case) -> Vec<String> {
    let ran = match case.run() {
        Ok(ran) => ran,
        Err(error) => return vec![error],
    };
    let report = &ran.judged.report;
    let findings = report.systems.iter().flat_map(|system| &system.findings);
    let wrong = ran.wrong.iter().map(|wrong| wrong.text.clone());
    let unclear = findings.filter_map(cases::unclear);
    wrong.chain(schema::errors(schema::REPORT, &json!(report))).chain(unclear).collect()
}

/// The cases show what each rule reads, also of situations that no recording has.
#[test]
fn every_case_gives_the_same_verdicts_when_it_is_redacted() {
    let wrong = on_all_cores(&cases::all(), |case| {
        let options = case.options().unwrap();
        // An inventory has the real names.
        if !options.settings.inventory.clusters.is_empty()
            || !options.settings.inventory.services.is_empty()
        {
            return None;
        }
        let (recording, folder) = (case.recording(), tempfile::tempdir().unwrap());
        let mut sources = case.evidence();
        if !recording.epochs.is_empty() {
            sources.push(Source::Held { name: "case".into(), bytes: recording.to_bytes().into() });
        }
        let key = Key::new(case.code.repeat(2).as_bytes()).unwrap();
        let copied = copy(&sources, &Limits::default(), &key, folder.path(), &|_, _| Continue(()));
        let copied = copied.unwrap_or_else(|error| panic!("{}: {error}", case.path.display()));
        copied.folder.commit().unwrap();
        let names = copied.map.restorer(str::to_owned).unwrap();
        let said = |intake: &Intake| -> BTreeSet<String> {
            let Judged { report, log, .. } = judge_opened(intake, options.clone());
            let verdicts =
                log.iter().map(|it| json!([it.epoch, it.subject, it.verdict, it.reason]));
            let findings = report.systems.iter().flat_map(|system| &system.findings);
            let findings =
                findings.map(|it| json!([it.subject, it.worst_severity, it.details.get("kind")]));
            verdicts.chain(findings).map(|it| names.json(it).to_string()).collect()
        };
        let original = intake::open(&sources, &Limits::default(), &|_, _| Continue(())).unwrap();
        let (original, redacted) = (said(&original), said(&open_folder(folder.path())));
        let (lost, new) =
            (original.difference(&redacted).next(), redacted.difference(&original).next());
        (original != redacted).then(|| format!("{}: {lost:?} became {new:?}", case.path.display()))
    });
    let wrong: Vec<String> = wrong.into_iter().flatten().collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn every_check_has_cases_of_every_kind() {
    let there: BTreeSet<(String, String)> =
        cases::all().into_iter().map(|case| (case.code, case.kind.to_owned())).collect();
    let mut lacking = Vec::new();
    for check in registry::all() {
        // Only epochs have requests that can go unanswered.
        for kind in KINDS.into_iter().filter(|kind| *kind != "unknown" || check.reads_epochs()) {
            if !there.contains(&(check.code.to_owned(), kind.to_owned())) {
                lacking.push(format!("{} has no case {kind}_*.toml", check.code));
            }
        }
    }
    assert!(lacking.is_empty(), "{lacking:#?}");
}

#[test]
fn every_case_belongs_to_a_check() {
    let codes: BTreeSet<&str> = registry::all().iter().map(|check| check.code).collect();
    for case in cases::all() {
        assert!(codes.contains(case.code.as_str()), "{}", case.path.display());
    }
}
