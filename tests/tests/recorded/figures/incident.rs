//! The incident on the page and in Markdown: its chain, the marks in curves, changed limits, and its worst moment.

use nats_hindsight_analyzer::engine::{Options, analyze_with_figures};
use nats_hindsight_analyzer::report::{CauseLink, Report, Saved, Sentence, Subject};
use nats_hindsight_render::{html, json, markdown};
use nats_hindsight_tests::figures::with_figures;
use nats_hindsight_tests::recording::Recording;

use super::{go_on, names, row, system};

fn between<'a>(text: &'a str, from: &str, to: &str) -> &'a str {
    text.split_once(from).unwrap().1.split_once(to).unwrap().0
}

fn chain(report: &Report) -> String {
    between(&html::render(report), "class=\"incident\"", "<form").to_owned()
}

#[test]
fn the_page_leads_from_the_cause_to_the_impact_also_from_a_saved_report() {
    let report = with_figures("hung-server");
    let chain = chain(&report);
    for part in [
        "1. <b>a3</b>",
        "<b>billing</b>",
        "How 1 showed itself.",
        "Follows from 2 (a server that it needs",
        "Evidence</a>: ",
    ] {
        assert!(chain.contains(part), "{part} is missing in {chain}");
    }
    let page = html::render(&report);
    for part in ["<dt>Impact</dt>", "class=\"ink trigger\"", "▼ Cause, by ", "Affected servers"] {
        assert!(page.contains(part), "{part} is missing");
    }
    let saved: Saved = serde_json::from_str(&json::render(&report)).unwrap();
    assert_eq!(html::render(&saved.into_report().unwrap()), page);
}

#[test]
fn markdown_has_the_impact_and_a_timeline_that_begins_with_the_cause() {
    let text = markdown::render(&with_figures("hung-server"));
    assert!(text.contains("- **Impact**: Service `billing`"), "{text}");
    let (first, rest) = between(&text, "#### Timeline (UTC)\n\n", "\n\n").split_once('\n').unwrap();
    assert!(first.contains("`a3`") && first.contains("This is the cause. Over by "), "{first}");
    assert!(rest.contains("`billing`"), "{rest}");
}

#[test]
fn a_healthy_system_has_no_incident() {
    let report = with_figures("healthy");
    assert!(report.systems[0].worst_moment.is_none());
    assert!(!html::render(&report).contains("class=\"incident\""));
    assert!(!markdown::render(&report).contains("#### Timeline"));
}

#[test]
fn a_long_circle_of_links_with_unknown_ids_makes_a_short_escaped_chain() {
    let mut report = with_figures("hung-server");
    let system = &mut report.systems[0];
    let id = |at: usize| format!("{:016x}", at % 3_000);
    for at in 0..3_000 {
        let mut finding = system.findings[0].clone();
        finding.id = id(at);
        finding.says = Sentence::default().name("<img>");
        system.findings.push(finding);
        for effect in [id(at), id(at + 1), "unknown".to_owned()] {
            let link =
                CauseLink { cause: id(at), effect, relation: "<img>".into(), restates: false };
            system.diagnosis.links.push(link);
        }
    }
    let root = system.diagnosis.root.as_mut().unwrap();
    root.id = id(0);
    root.subjects.clear();
    let chain = chain(&report);
    assert_eq!(chain.matches("Follows from").count(), 9);
    assert!(chain.contains("Further effects") && !chain.contains("<img>"), "{chain}");
    assert!(markdown::render(&report).contains("Further effects"));
}

#[test]
fn a_limit_that_was_raised_is_a_stepped_line() {
    let recording = Recording::fixture("server-faults")
        .at(3, |epoch| epoch.replace("\"max_connections\":30", "\"max_connections\":3000"));
    let report = analyze_with_figures(&recording.open(), &Options::default(), &go_on).unwrap();
    let finding = report.systems[0].findings.iter().find(|it| it.code == "SERVER_011").unwrap();
    let steps = finding.measure.iter().flat_map(|measure| &measure.limit_steps);
    let steps: Vec<_> =
        steps.map(|it| (it.epoch, it.limit.as_ref().unwrap().value.whole())).collect();
    assert_eq!(steps, [(0, 30), (3, 3_000)]);
    let page = html::render(&report);
    for part in ["d=\"M0,40H1000L1000,20H1000\"", ">max_connections 30<", "3,000 (off scale)<"] {
        assert!(page.contains(part), "{part} is missing");
    }
}

#[test]
fn an_incident_that_is_over_has_its_rows_as_they_were_at_its_worst() {
    let stalled = system("stalled-consumer");
    let (worst, last) = (stalled.worst_moment.unwrap(), stalled.tables.unwrap());
    assert_eq!((worst.epoch, last.epoch), (2, 3));
    assert!(worst.servers.is_none());
    let consumer = &worst.consumers.as_ref().unwrap().rows[0];
    assert!(
        matches!(&consumer.subject, Subject::Consumer { stream, .. } if stream.as_str() == "JOBS")
    );
    assert_eq!(consumer.values.ack_pending, Some(20));
    assert!(consumer.finding.as_ref().unwrap().open);

    let worst = system("hung-server").worst_moment.unwrap();
    assert_eq!(worst.epoch, 3);
    assert!(row(worst.servers.as_ref(), "a3").offline);
    assert!(names(worst.services.as_ref()).contains(&"billing"));
}
