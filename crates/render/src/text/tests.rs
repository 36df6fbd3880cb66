use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::render;
use nats_hindsight_analyzer::internal::{Role, Trouble};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::*;
use nats_hindsight_analyzer::verdict::{Claim, Verb};

fn moment(epoch: usize) -> Moment {
    Moment { at: None, epoch, time: format!("2026-11-21T02:{:02}:00.000Z", epoch % 60) }
}

fn change(epoch: usize, severity: Severity, stage: &str) -> Change {
    Change {
        moment: moment(epoch),
        severity,
        face: BTreeMap::from([("stage", Value::from(stage))]),
    }
}

fn details() -> Value {
    json!({
            "stage": "stalled", "majority": "2.14.6", "lasting_s": 12_600, "lasting_at_least_s": 12_000, "silent": [],
            "outliers": [{ "server": "a4", "version": "2.10.25" }],
            "versions": [
                { "version": "2.14.6", "servers": [
                    { "server": "a1", "id": "NABC", "age_s": 41 * 86_400 },
                    { "server": "a2", "id": "NDEF", "age_s": 3_600 }] },
                { "version": "2.10.25", "servers": [{ "server": "a4", "id": "NGHI", "age_s": null }] }],
    })
}

fn finding() -> Finding {
    Finding {
        clock: None,
        code: "SERVER_002",
        slug: "server-version-mismatch",
        aliases: vec!["nats-audit:SERVER_002"],
        severity: Severity::Warning,
        category: "Consistency",
        subject: Subject::Cluster { cluster: "A".into() },
        title: "servers of one cluster run different versions",
        says: "cluster A runs 2.14.6 beside 2.10.25: stalled".into(),
        summary: "4 of 5 servers run 2.14.6, a4 runs 2.10.25.".into(),
        sure: Certainty { level: "proven", because: "5 replies say so".into() },
        steps: vec!["bring a4 to 2.14.6, like the others".into()],
        commands: vec![],
        why: None,
        measure: None,
        momentary: false,
        also_explained_by: vec![],
        first_said: None,
        role: Role::Fault,
        root_cause: None,
        onset: None,
        background: false,
        trouble: Trouble::MixedVersions,
        explained_by: None,
        told_by: None,
        claim: Claim::new(Verb::RUN, "2.14.6 beside 2.10.25", "bring a4 to 2.14.6"),
        opened: Opened {
            moment: moment(2),
            last_ok: Some(moment(1)),
            last_good: Some(moment(1)),
            at_or_before: false,
        },
        last_seen: moment(5),
        closed: None,
        verdicts: vec![
            VerdictRun(0, 1, "ok"),
            VerdictRun(2, 2, "finding"),
            VerdictRun(3, 3, "unknown"),
            VerdictRun(4, 5, "finding"),
        ],
        gaps: vec![Gap { from: 3, to: 3, reason: "server_silent".into() }],
        flaps: 1,
        changes: vec![
            change(2, Severity::Info, "rolling"),
            change(4, Severity::Warning, "stalled"),
        ],
        details: details(),
        evidence: vec![evidence()],
        omitted: 9,
        worst_severity: Severity::Warning,
        fingerprint: "f".into(),
        id: "i".into(),
    }
}

fn evidence() -> Evidence {
    Evidence {
        name: "version".into(),
        value: "2.10.25".into(),
        epoch: 5,
        endpoint: "VARZ".into(),
        source: "a4".into(),
        where_: None,
        path: "data.version".into(),
    }
}

fn coverage() -> Vec<CoverageRow> {
    vec![CoverageRow {
        endpoint: "VARZ".into(),
        asked: 18,
        ok: 17,
        gaps: vec![CoverageGap {
            status: "timeout".into(),
            count: 1,
            epochs: vec![[3, 3]],
            targets: vec!["a3".into()],
        }],
    }]
}

fn system(epochs: usize) -> SystemReport {
    let row = |index| EpochRow {
        from: None,
        index,
        uuid: format!("u{index}"),
        time: moment(index).time,
        time_unknown: false,
        collector: "0a1b2c3d".into(),
        complete: index != 3,
        digest: "sha256:00".into(),
    };
    SystemReport {
        worst_moment: None,
        sources: Vec::new(),
        diagnosis: Diagnosis::default(),
        platform: None,
        clock: None,
        logs: Vec::new(),
        unknown_lines: Vec::new(),
        system: "prod".into(),
        headline: Headline::default(),
        story: Story::default(),
        events: vec![],
        servers: vec![],
        services: vec![],
        pauses: vec![],
        overview: Overview::default(),
        topology: None,
        tables: None,
        epochs: (0..epochs).map(row).collect(),
        findings: vec![finding()],
        unproven: Vec::new(),
        unknowns: vec![],
        blind: vec![BlindSpot {
            reason: "server_silent",
            by: Some(Subject::Server { cluster: "A".into(), server: "a3".into() }),
            text: "a server did not answer".into(),
            cure: "look at that server; record another epoch".into(),
            epochs: vec![[3, 3]],
            checks: vec!["SERVICE_002"],
            judgements: 30,
            count: 30,
            subjects: vec![Subject::Service {
                account: "APP".into(),
                account_id: "ACC".into(),
                service: "billing".into(),
            }],
        }],
        exceptions: vec![],
        unseen: vec![],
        checks: vec![CheckTotals {
            code: "SERVER_002",
            subjects: 3,
            ok: 10,
            finding: 3,
            unknown: 1,
            not_applicable: 0,
        }],
        coverage: coverage(),
        ..SystemReport::default()
    }
}

fn report(epochs: usize) -> Report {
    Report {
        report: "nats-hindsight",
        version: "1.0",
        tool: "0.1.0",
        rules: "sha256:00".into(),
        inputs: vec![],
        systems: vec![system(epochs)],
        worst_first: vec!["prod".into()],
        problems: vec![Problem {
            kind: "damaged_frame".into(),
            text: "a frame is damaged and was left out".into(),
            where_: Some("a.ndjson.zst at byte 17".into()),
            epoch: None,
            system: None,
        }],
        parameters: BTreeMap::from([("SERVER_002.recent".to_owned(), "1h".to_owned())]),
        config: vec![],
    }
}

/// Every line fits and has no deceptive character.
fn harmless(text: &str) {
    for line in text.lines() {
        assert!(plain::width(line) <= 80, "{line}");
        assert_eq!(plain::shown(line), line);
    }
}

#[test]
fn a_report_reads_from_the_top() {
    let text = render(&report(6), false);
    harmless(&text);
    assert!(text.starts_with("Read 0 files: 6 epochs of system prod, by collector 0a1b2c3d.\n"));
    let head: Vec<&str> = text.lines().take_while(|line| !line.is_empty()).collect();
    assert!(head.len() <= 5, "{text}");
    for wanted in [
        "Found 1 warning; 1 open at the end, 0 closed.",
        "epoch 3 incomplete",
        "cluster A\n  WARNING SERVER_002 server-version-mismatch  open\n",
        "began     between 2026-11-21 02:01:00 and 02:02:00 (epochs 1 and 2)",
        "lasting   at least 3 h 20 min",
        "seen      in 3 epochs; not known in epoch 3: a server did not answer",
        "timeline  ..i?WW",
        "limits    recent = 1h",
        "hindsight explain SERVER_002",
        "  a server did not answer: server a3 of cluster A (epoch 3)\n",
        "missing   30 verdicts of SERVICE_002\n",
        "service billing of account APP and 29 more",
    ] {
        assert!(text.contains(wanted), "{wanted}\n{text}");
    }
}

/// The timelines of a report, first to last.
fn timelines(text: &str) -> Vec<&str> {
    text.lines().filter_map(|line| line.trim().strip_prefix("timeline  ")).collect()
}

#[test]
fn a_step_without_a_recording_ends_before_the_epoch_that_closes() {
    let mut report = report(7);
    let step = Gap { from: 3, to: 4, reason: "not_recorded".into() };
    let silent = Gap { from: 3, to: 3, reason: "server_silent".into() };
    let closing =
        Closed { moment: moment(4), how: "cured", last_bad: None, because: String::new() };
    let first = Finding {
        last_seen: moment(2),
        gaps: vec![silent, step],
        changes: vec![change(2, Severity::Info, "rolling")],
        closed: Some(closing),
        ..finding()
    };
    let second = Finding {
        opened: Opened {
            moment: moment(5),
            last_ok: Some(moment(4)),
            last_good: Some(moment(4)),
            at_or_before: false,
        },
        last_seen: moment(6),
        gaps: vec![],
        changes: vec![change(5, Severity::Warning, "stalled")],
        ..finding()
    };
    let verdicts = vec![
        VerdictRun(0, 1, "ok"),
        VerdictRun(2, 2, "finding"),
        VerdictRun(3, 3, "unknown"),
        VerdictRun(4, 4, "ok"),
        VerdictRun(5, 6, "finding"),
    ];
    let both = [first, second].map(|finding| Finding { verdicts: verdicts.clone(), ..finding });
    report.systems[0].findings = both.to_vec();
    report.systems[0].blind.clear();
    let text = render(&report, false);
    assert_eq!(timelines(&text), ["..i?.xx", "..x?.WW"], "{text}");
}

#[test]
fn the_head_names_the_longest_gap_and_counts_the_others() {
    let mut report = report(6);
    let minutes = [0, 1, 2, 9, 10, 18];
    for (epoch, minute) in report.systems[0].epochs.iter_mut().zip(minutes) {
        epoch.time = moment(minute).time;
    }
    let text = render(&report, false).replace('\n', " ");
    let wanted = "8 min without a recording after epoch 4, the longest of 2 such gaps";
    assert!(text.contains(wanted), "{text}");
    // Of four steps the shorter one of the two in the middle is the usual one.
    report.systems[0].epochs.remove(3);
    let text = render(&report, false).replace('\n', " ");
    assert!(text.contains("8 min without a recording after epoch 4"), "{text}");
}

#[test]
fn an_open_finding_may_last_until_the_last_epoch() {
    let mut report = report(8);
    report.systems[0].findings[0].details = json!({});
    let text = render(&report, false);
    // Seen last in epoch 5, good in epoch 1, and nothing is known of epochs 6 and 7.
    assert!(text.contains("lasting   at least 3 min, at most 6 min\n"), "{text}");
}

#[test]
fn many_epochs_fit_one_line() {
    let mut report = report(1_000);
    report.systems[0].findings[0].verdicts.push(VerdictRun(6, 999, "ok"));
    let text = render(&report, false);
    harmless(&text);
    assert!(text.contains("one character stands for 16 epochs"), "{text}");
    assert!(text.contains("timeline  W....."), "{text}");
}

#[test]
fn a_single_epoch_has_no_timeline() {
    let mut report = report(1);
    report.systems[0].findings[0].gaps.clear();
    let text = render(&report, false);
    assert!(text.contains("one epoch only, so changes over time cannot be seen"), "{text}");
    assert!(!text.contains("timeline"), "{text}");
}

#[test]
fn hostile_names_are_escaped() {
    let evil = "\u{1b}]0;owned\u{7}\u{1b}[2J\n::error::\u{202e}x\u{200b}\u{9b}";
    let mut report = report(6);
    let system = &mut report.systems[0];
    system.system = evil.into();
    system.epochs[0].collector = evil.into();
    system.blind[0].text = evil.repeat(9);
    system.blind[0].subjects = vec![Subject::Cluster { cluster: evil.repeat(9).into() }; 20];
    system.coverage[0].gaps[0].targets = vec![evil.into()];
    let finding = &mut system.findings[0];
    finding.subject = Subject::Server { cluster: evil.into(), server: evil.repeat(9).into() };
    finding.summary = evil.repeat(9);
    finding.details =
        json!({ evil: evil, "rows": [{ evil: evil, "n": [evil] }, { "deep": [{ evil: evil }] }] });
    finding.evidence[0].value = json!([evil, { evil: evil }]);
    finding.evidence[0].source = evil.into();
    finding.opened.moment.time = evil.into();
    report.problems[0].text = evil.into();
    report.problems[0].where_ = Some(evil.into());
    let text = render(&report, false);
    harmless(&text);
    assert!(text.contains("\\u{1b}]0;owned\\u{7}"));
    let styled = render(&report, true);
    assert!(
        !styled.contains('\u{9b}') && !styled.contains("\u{1b}]") && !styled.contains("\u{1b}[2J")
    );
}

#[test]
fn a_table_names_the_columns_that_do_not_fit() {
    let mut report = report(6);
    let stop = json!({
        "id": "8n51M70QyK3vA1uDiKdb00", "server": "a3", "connection": "mailer", "age_s": 0,
        "time": "2026-11-21T17:44:31.250Z", "reason": "Stale Connection", "told_by": "CONNZ_CLOSED",
    });
    report.systems[0].findings[0].details = json!({ "stops": [stop.clone()], "stop": stop });
    let text = render(&report, false);
    harmless(&text);
    let row = text.lines().find(|line| line.contains("8n51M70…")).unwrap_or_default();
    assert!(row.contains("2026-11-21 17:44:31.250  Stale Connection"), "{text}");
    assert!(text.contains("in the JSON report only: connection, told_by"), "{text}");
    assert!(text.contains("age         0 s\n"), "{text}");
}

#[test]
fn a_long_name_is_wrapped_and_not_shortened() {
    let mut report = report(6);
    let service = "s".repeat(200);
    report.systems[0].findings[0].subject = Subject::Service {
        account: "APP".into(),
        account_id: "ACC".into(),
        service: service.as_str().into(),
    };
    let text = render(&report, false);
    harmless(&text);
    assert!(text.replace('\n', "").contains(&format!("{service} of account APP")), "{text}");
}

#[test]
fn names_in_a_table_stay_distinct() {
    let mut report = report(6);
    let row = |n| json!({ "server": format!("nats-production-{n}-europe-west-example"), "lag": 1 });
    report.systems[0].findings[0].details = json!({ "peers": [row(1), row(2)] });
    let text = render(&report, false);
    assert!(text.contains("nats-production-1") && text.contains("nats-production-2"), "{text}");
}

#[test]
fn a_command_stays_on_one_line_and_a_change_is_marked() {
    let mut report = report(6);
    let name = format!("it's {}", "x".repeat(90));
    let finding = &mut report.systems[0].findings[0];
    finding.steps.push("remove the peer".into());
    let remove = Invocation {
        command: ["nats", "server", "cluster", "peer-remove", &name].map(str::to_owned).to_vec(),
        system_account: true,
        changes: true,
        account: None,
    };
    finding.commands = vec![Invocation::default(), remove.clone()];
    let text = render(&report, false);
    let wanted = format!(
        "2. remove the peer\n{0:16}(system account, changes the system)\n{0:16}{1}\n",
        "",
        remove.line()
    );
    assert!(text.contains(&wanted), "{text}");
}

#[test]
fn an_event_happened_between_two_epochs() {
    let mut report = report(6);
    report.systems[0].findings[0].momentary = true;
    let text = render(&report, false);
    assert!(text.contains("server-version-mismatch  event\n"), "{text}");
    assert!(text.contains("happened  between 2026-11-21 02:01:00 and 02:05:00"), "{text}");
    assert!(
        text.contains("0 open at the end, 0 closed, 1 event.") && !text.contains("began"),
        "{text}"
    );
}

#[test]
fn a_server_without_a_cluster_is_named_once() {
    let mut report = report(6);
    report.systems[0].findings[0].subject =
        Subject::Server { cluster: "n2".into(), server: "n2".into() };
    assert!(render(&report, false).contains("\nserver n2\n"));
}

#[test]
fn the_word_ended_is_not_repeated() {
    let mut report = report(6);
    let closed = |how| Closed {
        moment: moment(5),
        how,
        last_bad: Some(moment(4)),
        because: "it left".into(),
    };
    for (how, wanted) in
        [("ended", "ended     between 2026"), ("cured", "ended     cured between 2026")]
    {
        report.systems[0].findings[0].closed = Some(closed(how));
        let text = render(&report, false);
        assert!(text.contains(wanted), "{text}");
    }
}

fn service_finding(service: &str, severity: Severity) -> Finding {
    Finding {
        code: "SERVICE_002",
        slug: "service-down",
        severity,
        worst_severity: Severity::Critical,
        subject: Subject::Service {
            account: "APP".into(),
            account_id: "APP".into(),
            service: service.into(),
        },
        summary: format!("{service} has gone"),
        details: json!({ "kind": "gone" }),
        ..finding()
    }
}

#[test]
fn findings_of_one_event_are_drawn_in_full_once() {
    let mut report = report(6);
    report.systems[0].findings = ["audit", "billing", "orders"]
        .map(|service| {
            let group = json!({ "services": ["audit", "billing", "orders"], "cause": "account" });
            let details = json!({ "kind": "gone", "group": group });
            Finding { details, ..service_finding(service, Severity::Critical) }
        })
        .to_vec();
    let text = render(&report, false);
    harmless(&text);
    assert_eq!(text.matches("together  with service audit of account APP, see above").count(), 2);
    assert_eq!(text.matches("hindsight explain SERVICE_002").count(), 1, "{text}");
    for summary in ["audit has gone", "billing has gone", "orders has gone"] {
        assert!(text.contains(summary), "{text}");
    }
}

#[test]
fn a_finding_that_became_information_is_short() {
    let mut report = report(6);
    report.systems[0].findings = vec![service_finding("audit", Severity::Info)];
    let text = render(&report, false);
    assert!(text.contains("INFO SERVICE_002 service-down  open, was critical"), "{text}");
    assert!(text.contains("began     between"), "{text}");
    assert!(!text.contains("hindsight explain"), "{text}");
}
