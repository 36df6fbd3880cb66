//! Every finding has a sentence, a certainty and a first step, and stands in one event.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Line, SystemReport};
use nats_hindsight_model::rows::tables::{MetaPeer, Peer as _, server};
use nats_hindsight_render::text;
use nats_hindsight_tests::cases::rows::set_column;
use nats_hindsight_tests::cases::unclear;
use nats_hindsight_tests::recording::{Recording, fixtures, open_folder, scenarios};
use nats_hindsight_tests::verdicts::{Judged, RECORDED, SCALED, judge, judge_opened};

fn findings(judged: &Judged) -> impl Iterator<Item = &Finding> {
    judged.report.systems.iter().flat_map(|system| &system.findings)
}

/// The cases of the checks assert the same, and there every check has a finding.
#[test]
fn every_finding_has_a_short_sentence_a_certainty_and_a_first_step() {
    for (scenario, judged) in RECORDED.iter() {
        let unclear: Vec<String> = findings(judged).filter_map(unclear).collect();
        assert!(unclear.is_empty(), "{scenario}: {unclear:#?}");
    }
}

/// Each finding stands in one row, or another finding that does says the same.
fn assert_complete(system: &SystemReport, scenario: &str) {
    let rows: Vec<&String> =
        system.events.iter().flat_map(|event| event.rows.iter().flatten()).collect();
    let unique: BTreeSet<&String> = rows.iter().copied().collect();
    assert_eq!(rows.len(), unique.len(), "{scenario}: a finding stands in two rows");
    for finding in &system.findings {
        let place = finding.told_by.as_ref().unwrap_or(&finding.id);
        assert!(unique.contains(place), "{scenario}: {} is in no row", finding.code);
        for link in [&finding.explained_by, &finding.told_by].into_iter().flatten() {
            assert!(system.findings.iter().any(|other| other.id == *link), "{scenario}");
        }
    }
}

/// Marks cover all epochs, and none calls an epoch good that a finding of the row does not know.
fn assert_honest(system: &SystemReport, line: &Line, finding: &Finding, scenario: &str) {
    let last = line.marks.last().map(|mark| mark.1 + 1);
    assert_eq!(last, Some(system.epochs.len()), "{scenario}");
    for run in finding.verdicts.iter().filter(|run| run.2 == "unknown") {
        for epoch in run.0..=run.1 {
            let mark = line.marks.iter().find(|mark| (mark.0..=mark.1).contains(&epoch)).unwrap();
            assert_eq!(mark.2, "unknown", "{scenario}: {} in epoch {epoch}", finding.code);
        }
    }
}

#[test]
fn events_hold_all_findings_and_their_marks_are_honest() {
    for (scenario, judged) in RECORDED.iter() {
        for system in &judged.report.systems {
            assert_complete(system, scenario);
            let by_id: BTreeMap<&str, &Finding> =
                system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
            for event in &system.events {
                for (row, line) in event.rows.iter().zip(&event.lines) {
                    for id in row {
                        assert_honest(system, line, by_id[id.as_str()], scenario);
                    }
                }
            }
        }
    }
}

#[test]
fn what_a_lost_server_takes_along_stands_below_it() {
    let judged = judge(&Recording::fixture("hung-server"), &[]);
    let system = &judged.report.systems[0];
    let lost = judged.finding("HINT_001", "A/a3");
    let down = judged.finding("SERVICE_002", "APP/billing");
    assert_eq!(down.explained_by.as_ref(), Some(&lost.id));
    let event = &system.events[0];
    assert_eq!((&event.root, event.rows[1].as_slice()), (&lost.id, &[down.id.clone()][..]));
    let headline = system.headline.says.to_string();
    assert_eq!(headline, "a3 was hung or cut off, so service billing was down.");
    assert!(system.headline.since.to_string().starts_with("between 12:20:55 and 12:20:58"));
}

#[test]
fn a_server_that_lists_connections_without_subscriptions_did_answer() {
    let folder = fixtures().join("bundles/healthy/natscli-v0.1.6");
    let judged = judge_opened(&open_folder(&folder), Options::default());
    let reasons = |code: &str| -> BTreeSet<&str> {
        judged.log.iter().filter(|row| row.code == code).filter_map(|row| row.reason).collect()
    };
    assert_eq!(reasons("CONN_001"), ["connections_incomplete"].into());
    assert!(judged.log.iter().all(|row| row.reason != Some("server_silent")));
}

#[test]
fn a_recording_of_one_system_fits_one_screen() {
    for (scenario, judged) in RECORDED.iter() {
        let screen = text::overview(&judged.report, false, 80);
        let lines = screen.lines().count();
        // Hostile names make long lines.
        assert!(lines <= 40 || scenario == "hostile-names", "{scenario}: {lines} lines\n{screen}");
        // A command is never broken, so that it can be copied.
        let fits = |line: &str| plain::width(line) <= 80 || line.trim_start().starts_with("nats ");
        assert!(screen.lines().all(fits), "{scenario}\n{screen}");
    }
}

#[test]
fn several_systems_are_listed_worst_first() {
    let folder = fixtures().join("bundles");
    let judged = judge_opened(&open_folder(&folder), Options::default());
    let report = &judged.report;
    let severities = report.worst_first.iter().map(|label| {
        let system = report.systems.iter().find(|system| system.system == *label).unwrap();
        system.headline.severity
    });
    assert!(severities.collect::<Vec<_>>().is_sorted_by(|a, b| a >= b));
    let screen = text::overview(report, false, 80);
    assert!(screen.starts_with(&format!("{} systems", report.systems.len())), "{screen}");
}

#[test]
fn a_folder_of_twenty_five_systems_fits_one_screen() {
    let mut all = Recording { epochs: Vec::new() };
    for scenario in scenarios().into_iter().cycle().take(25) {
        let number = all.epochs.len();
        let copy = Recording::fixture(&scenario).each(|epoch| {
            epoch.header.system = format!("{scenario}-{number}");
            epoch.header.uuid = format!("{number:08x}{}", &epoch.header.uuid[8..]);
        });
        all = all.then(copy);
    }
    let report = judge(&all, SCALED).report;
    assert_eq!(report.systems.len(), 25);
    let screen = text::overview(&report, false, 80);
    assert!(screen.lines().count() <= 40, "{screen}");
    let listed: Vec<&str> = screen.lines().skip(2).take(25).collect();
    for (line, label) in listed.iter().zip(&report.worst_first) {
        assert!(line.starts_with(&plain::cut(label, 24)), "{label}\n{screen}");
    }
}

/// Members that nobody hears although their servers answer were not lost, so nobody should start them again.
#[test]
fn quorum_that_full_disks_cost_points_to_these_disks() {
    let recording = Recording::epoch("jetstream", 2).each(|epoch| {
        let yes = Some(&true.into());
        set_column(epoch, MetaPeer::OFFLINE.declared(), (None, ""), yes);
        for column in [server::JS_STORAGE.declared(), server::JS_MAX_STORAGE.declared()] {
            set_column(epoch, column, (None, ""), Some(&100.into()));
        }
    });
    let judged = judge_opened(&recording.open(), Options::default());
    let lost = findings(&judged).find(|finding| finding.code == "META_006").unwrap();
    let step = lost.steps[0].to_string();
    assert!(step.starts_with("check the JetStream storage and the log of "), "{step}");
    assert_eq!(cause(&judged, "META_006"), Some("JETSTREAM_016"));
}

/// The check whose finding explains that of another one.
fn cause(judged: &Judged, of: &str) -> Option<&'static str> {
    let explained = findings(judged).find(|finding| finding.code == of).unwrap();
    let by = explained.explained_by.as_ref()?;
    findings(judged).find(|finding| finding.id == *by).map(|finding| finding.code)
}

/// Servers count links that take no data, and not to whom they lead.
#[test]
fn a_lost_server_explains_slow_links_to_it() {
    let mut recording = Recording::fixture("hung-server");
    for epoch in &mut recording.epochs[2..] {
        let a1 = epoch.id("a1");
        for column in [server::SLOW_CONSUMERS, server::SLOW_ROUTES] {
            set_column(epoch, column.declared(), (Some(&a1), ""), Some(&1.into()));
        }
    }
    let judged = judge_opened(&recording.open(), Options::default());
    assert_eq!(cause(&judged, "SERVER_004"), Some("HINT_001"));
}
