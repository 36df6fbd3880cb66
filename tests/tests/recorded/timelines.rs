//! Unknown verdicts are never drawn as good. A finding keeps the verdicts of all epochs, and its
//! timeline is drawn from them.

use nats_hindsight_analyzer::report::{Finding, VerdictRun};
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_render::text;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{Judged, RECORDED, judge, judge_by, subject_name};

/// The verdict that a finding has for an epoch.
fn kept(finding: &Finding, epoch: usize) -> &'static str {
    let holds = |run: &&VerdictRun| (run.0..=run.1).contains(&epoch);
    finding.verdicts.iter().find(holds).unwrap().2
}

#[test]
fn findings_keep_the_verdict_of_every_epoch() {
    let mut findings = 0;
    for (scenario, judged) in RECORDED.iter() {
        for system in &judged.report.systems {
            for finding in &system.findings {
                findings += 1;
                let runs = &finding.verdicts;
                assert_eq!((runs[0].0, runs[runs.len() - 1].1), (0, system.epochs.len() - 1));
                assert!(runs.windows(2).all(|two| two[0].1 + 1 == two[1].0), "{runs:?}");
                let of_finding = judged.log.iter().filter(|row| {
                    row.system == system.system
                        && row.code == finding.code
                        && subject_name(&row.subject) == subject_name(&finding.subject)
                });
                for row in of_finding {
                    let place = format!("{scenario}, {} in epoch {}", finding.code, row.epoch);
                    assert_eq!(kept(finding, row.epoch), row.verdict, "{place}");
                }
            }
        }
    }
    assert!(findings > 50, "only {findings}");
}

/// Adds services like `billing`, with the same history, behind the same server.
fn like_billing(epoch: &mut Epoch, number: usize) {
    let service = format!("billing{number:02}");
    let answers = epoch.replies.iter().any(|reply| reply.body["name"] == "billing");
    let ids = if answers { epoch.instances("APP", "billing") } else { Vec::new() };
    for id in ids {
        let copy = format!("{}{number:02}", &id[..id.len() - 2]);
        epoch.clone_instance(&id, &copy);
        epoch.rename_instance(&copy, "billing", &service);
    }
    let asked = epoch.captures.iter().filter(|line| line.service.as_deref() == Some("billing"));
    let copies: Vec<_> = asked.cloned().collect();
    epoch.captures.extend(copies.into_iter().map(|mut line| {
        line.subject = line.subject.replace("billing", &service);
        line.service = Some(service.clone());
        line
    }));
}

fn services_behind_one_server() -> Judged {
    let mut recording = Recording::fixture("hung-server");
    for epoch in &mut recording.epochs {
        epoch.header.expects.services.clear();
        (0..25).for_each(|number| like_billing(epoch, number));
    }
    judge(&recording, &[])
}

#[test]
fn a_server_that_takes_many_services_along_is_one_event() {
    let judged = services_behind_one_server();
    let system = &judged.report.systems[0];
    assert!(system.findings.len() > 50, "{}", system.findings.len());
    assert!(system.events.len() <= 3, "{:#?}", system.events);
    let screen = text::overview(&judged.report, false, 80);
    assert!(screen.lines().count() <= 30, "{screen}");
    assert!(screen.contains("and 23 more were down"), "{screen}");
}

/// Repeats a stream in every reply to JSZ, under other names.
fn multiply(epoch: &mut Epoch, stream: &str, times: usize) {
    for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
        let accounts = reply.body["data"]["account_details"].as_array_mut();
        for account in accounts.into_iter().flatten() {
            let Some(streams) = account["stream_detail"].as_array_mut() else { continue };
            let Some(one) = streams.iter().find(|one| one["name"] == *stream).cloned() else {
                continue;
            };
            streams.extend((0..times).map(|n| {
                let mut copy = one.clone();
                copy["name"] = format!("{stream}-{n}").into();
                copy["cluster"]["raft_group"] = format!("G-{n}").into();
                copy["stream_raft_group"] = format!("G-{n}").into();
                copy
            }));
        }
    }
}

#[test]
fn a_server_that_takes_five_hundred_streams_along_is_one_event() {
    let recording =
        Recording::fixture("stream-faults").each(|epoch| multiply(epoch, "ORDERS", 500));
    let epochs = recording.epochs[..3].to_vec();
    let judged = judge_by(&["HINT_001", "HINT_005"], &Recording { epochs }, Settings::default());
    let system = &judged.report.systems[0];
    let silent = system.findings.iter().filter(|finding| finding.code == "HINT_005").count();
    assert!(silent > 500, "{silent}");
    let event = system.events.iter().find(|event| event.lines[0].code == "HINT_001").unwrap();
    let of_streams: usize =
        event.rows.iter().map(Vec::len).filter(|findings| *findings > 400).count();
    assert_eq!(of_streams, 1, "{event:#?}");
    let screen = text::overview(&judged.report, false, 80);
    assert!(screen.lines().count() <= 30, "{screen}");
}

/// Lists of subjects in a report have at most twenty entries.
#[test]
fn the_twenty_fifth_service_behind_a_hung_server_is_drawn_like_the_first() {
    let judged = services_behind_one_server();
    let report = text::render(&judged.report, false);
    let findings = &judged.report.systems[0].findings;
    let down = findings.iter().filter(|finding| finding.code == "SERVICE_002");
    let runs: Vec<&Vec<VerdictRun>> = down.map(|finding| &finding.verdicts).collect();
    assert_eq!(runs.len(), 26, "{report}");
    assert!(runs.iter().all(|all| *all == runs[0]), "{runs:?}");
    // Alone on its server, unknown while that hung, gone, and alone again.
    for timeline in ["i??.xx", "x??.ii"] {
        let drawn = report.lines().filter(|line| line.trim() == format!("timeline  {timeline}"));
        assert_eq!(drawn.count(), 26, "{timeline}\n{report}");
    }
}
