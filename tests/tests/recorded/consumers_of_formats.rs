//! SARIF, `JUnit` and workflow commands keep to what GitHub and GitLab make of them.

use std::collections::BTreeSet;
use std::process::{Command, Output};
use std::sync::LazyLock;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::Report;
use nats_hindsight_render::{github, junit, prometheus, sarif};
use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::recording::{Recording, fixtures, open_folder};
use nats_hindsight_tests::verdicts::{judge, judge_opened};
use roxmltree::{Document, Node};
use serde_json::Value;

fn report_of(folder: &str) -> Report {
    judge_opened(&open_folder(&fixtures().join(folder)), Options::default()).report
}

/// Many systems, with more findings and gaps than a step can show.
static BUNDLES: LazyLock<Report> = LazyLock::new(|| report_of("bundles"));

fn analyze(recording: &str, arguments: &[&str]) -> Output {
    let mut command = Command::new(hindsight().unwrap());
    command.arg("analyze").arg(fixtures().join(recording)).args(arguments).output().unwrap()
}

fn run_of(report: &Report) -> Value {
    serde_json::from_str::<Value>(&sarif::render(report)).unwrap()["runs"][0].take()
}

fn elements<'a>(node: Node<'a, 'a>, name: &str) -> Vec<Node<'a, 'a>> {
    node.descendants().filter(|node| node.has_tag_name(name)).collect()
}

#[test]
fn only_open_findings_become_alerts() {
    let report = report_of("hung-server");
    let run = run_of(&report);
    let ids = |results: &Value| -> Vec<Value> {
        results.as_array().unwrap().iter().map(|one| one["properties"]["id"].clone()).collect()
    };
    for (results, is_open) in [(&run["results"], true), (&run["properties"]["endedResults"], false)]
    {
        let findings = report.systems[0].findings.iter();
        let findings = findings.filter(|finding| finding.closed.is_none() == is_open);
        let wanted: Vec<&str> = findings.map(|finding| finding.id.as_str()).collect();
        assert!(!wanted.is_empty());
        assert_eq!(ids(results), wanted);
    }
}

#[test]
fn sarif_has_what_code_scanning_requires() {
    let hashes = |report: &Report| -> Vec<String> {
        let hash = |result: &Value| {
            assert!(result["partialFingerprints"]["finding/v1"].is_string());
            result["partialFingerprints"]["primaryLocationLineHash"].as_str().unwrap().to_owned()
        };
        run_of(report)["results"].as_array().unwrap().iter().map(hash).collect()
    };
    let all = hashes(&BUNDLES);
    assert!(all.len() > 1 && all.iter().collect::<BTreeSet<_>>().len() == all.len(), "{all:?}");
    // In a later recording, the same findings begin in another epoch and so have other ids.
    let mut later = BUNDLES.clone();
    later
        .systems
        .iter_mut()
        .flat_map(|system| &mut system.findings)
        .for_each(|one| one.id.push('0'));
    assert_eq!(hashes(&later), all);
    for rule in run_of(&BUNDLES)["tool"]["driver"]["rules"].as_array().unwrap() {
        let length = rule["fullDescription"]["text"].as_str().unwrap().chars().count();
        assert!((20..=1024).contains(&length), "{rule}");
        let help = rule["help"]["text"].as_str().unwrap();
        assert!(!help.is_empty() && !help.contains("## "), "{rule}");
    }
}

#[test]
fn test_cases_have_unique_names_and_one_failure_at_most() {
    let text = junit::render_with(&BUNDLES, &|_| true, None);
    let document = Document::parse(&text).unwrap();
    let mut names = BTreeSet::new();
    for case in elements(document.root(), "testcase") {
        assert!(names.insert((case.attribute("classname"), case.attribute("name"))), "{case:?}");
        assert!(elements(case, "failure").len() + elements(case, "skipped").len() <= 1, "{case:?}");
    }
    for suite in elements(document.root(), "testsuite") {
        for (total, name) in
            [("tests", "testcase"), ("failures", "failure"), ("skipped", "skipped")]
        {
            assert_eq!(suite.attribute(total).unwrap(), elements(suite, name).len().to_string());
        }
    }
    let failures = elements(document.root(), "failure");
    let lines: usize = failures.iter().map(|one| one.text().unwrap().lines().count()).sum();
    assert!(lines > failures.len(), "some case has several findings");
    assert_eq!(lines, BUNDLES.systems.iter().map(|system| system.findings.len()).sum::<usize>());
}

#[test]
fn test_cases_fail_if_and_only_if_the_command_does() {
    for (recording, options, code) in [
        ("healthy", "", 0),
        ("hung-server", "--check HINT_002", 0),
        ("hung-server", "--check HINT_002 --fail-on info", 1),
        ("hung-server", "", 1),
        ("hung-server", "--fail-on-open", 0),
        ("hung-server", "--fail-on never", 0),
        ("hung-server", "--fail-on never --require-coverage", 4),
    ] {
        let arguments: Vec<&str> =
            ["--format", "junit"].into_iter().chain(options.split_whitespace()).collect();
        let output = analyze(recording, &arguments);
        assert_eq!(output.status.code(), Some(code), "{recording} {options}");
        let text = String::from_utf8(output.stdout).unwrap();
        let document = Document::parse(&text).unwrap();
        let has = |name| !elements(document.root(), name).is_empty();
        assert_eq!((has("failure"), has("error")), (code == 1, code == 4), "{recording} {options}");
    }
}

#[test]
fn a_step_shows_what_was_not_seen_and_counts_what_it_has_no_room_for() {
    let mut many = BUNDLES.clone();
    many.systems = (0..12).flat_map(|_| BUNDLES.systems.clone()).collect();
    for report in [&*BUNDLES, &many] {
        let text = github::render(report);
        assert!(text.starts_with("::notice title=Not seen::"), "{text}");
        for level in ["::error ", "::warning ", "::notice "] {
            assert!(text.lines().filter(|line| line.starts_with(level)).count() <= 10, "{text}");
        }
        let stands_for = |line: &str| {
            let (title, message) = line.split_once("title=").unwrap().1.split_once("::").unwrap();
            assert!(message.replace("%0A", "\n").replace("%25", "%").len() <= 4096, "{line}");
            title.strip_suffix(" more").map_or(1, |count| count.parse::<usize>().unwrap())
        };
        let rows = report.systems.iter().flat_map(|system| &system.events);
        let rows: usize = rows.map(|event| event.lines.len()).sum();
        let not_seen = nats_hindsight_render::not_seen::lines(report).count();
        assert!(text.lines().count() < rows + not_seen, "{text}");
        assert_eq!(text.lines().map(stands_for).sum::<usize>(), rows + not_seen);
    }
}

#[test]
fn no_format_gives_an_all_clear_that_the_headline_does_not_give() {
    let healthy = report_of("healthy");
    assert!(prometheus::render(&healthy).contains("hindsight_complete{system=\"prod\"} 1"));
    assert!(!github::render(&healthy).contains("Not seen"));
    let silent = judge(&Recording::fixture("healthy").each(|epoch| epoch.hang("a3")), &[]).report;
    // Nothing that was asked for is missing, but little was asked for.
    let mut thin = healthy.clone();
    thin.systems[0].headline.says = "Little could be judged.".into();
    thin.systems[0].headline.complete = false;
    for report in [&silent, &thin] {
        let says = report.systems[0].headline.says.to_string();
        let metrics = prometheus::render(report);
        assert!(metrics.contains("hindsight_complete{system=\"prod\"} 0"), "{metrics}");
        let notifications = &run_of(report)["invocations"][0]["toolExecutionNotifications"];
        let junit = junit::render(report);
        let junit = Document::parse(&junit).unwrap();
        let skipped = elements(junit.root(), "skipped")[0].text().unwrap();
        let github = github::render(report);
        let first = github.lines().next().unwrap();
        for text in
            [&metrics, notifications[0]["message"]["text"].as_str().unwrap(), skipped, first]
        {
            assert!(text.contains(&says) && !text.contains("No problems found"), "{says}: {text}");
        }
    }
}

#[test]
fn a_sarif_run_that_judged_nothing_has_not_succeeded() {
    let mut report = report_of("healthy");
    assert_eq!(run_of(&report)["invocations"][0]["executionSuccessful"], true);
    report.systems.clear();
    assert_eq!(run_of(&report)["invocations"][0]["executionSuccessful"], false);
}

#[test]
fn bare_lists_of_findings_come_with_a_warning_about_what_was_not_seen() {
    for format in ["csv", "jsonl"] {
        let said = |recording| analyze(recording, &["--format", format]).stderr;
        let incomplete = String::from_utf8(said("hung-server")).unwrap();
        assert!(incomplete.starts_with("warning: ") && incomplete.contains("a3"), "{incomplete}");
        assert!(said("healthy").is_empty());
    }
}
