//! The report as `JUnit` XML: a system is a test suite, and a check is a test case.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use super::not_seen;
use super::row::{Row, rows_of};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{CheckTotals, Finding, Report, Severity, SystemReport};
use nats_hindsight_analyzer::words::epochs;

/// The whole report, with the failures of `hindsight analyze` without options: findings that were at
/// least a warning.
pub fn render(report: &Report) -> String {
    render_with(report, &|finding| finding.worst_severity >= Severity::Warning, None)
}

/// The whole report. A check has one failure if `fails` is true of any of its findings; its other
/// findings are the output of the test case. A check that does not fail but lacks judgements is
/// skipped, with the reason, because it has not passed.
///
/// `error` says why the analysis as a whole cannot pass, if there is such a reason.
pub fn render_with(
    report: &Report,
    fails: &dyn Fn(&Finding) -> bool,
    error: Option<&str>,
) -> String {
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n");
    for system in &report.systems {
        // GitLab shows the class and not the suite, and keeps only the first case of a name.
        let class = format!("hindsight.{}", system.system);
        suite(&mut text, &system.system, &class, &cases(system, fails));
    }
    if let Some(error) = error {
        let case = Case { name: "analysis", status: Status::Error(error), output: Vec::new() };
        suite(&mut text, "hindsight", "hindsight", &[case]);
    }
    text.push_str("</testsuites>\n");
    text
}

struct Case<'a> {
    name: &'a str,
    status: Status<'a>,
    /// Findings that do not fail it.
    output: Vec<Row<'a>>,
}

enum Status<'a> {
    Passed,
    /// With the findings that fail it, the worst first.
    Failed(Vec<Row<'a>>),
    Skipped(String),
    Error(&'a str),
}

fn cases<'a>(system: &'a SystemReport, fails: &dyn Fn(&Finding) -> bool) -> Vec<Case<'a>> {
    let mut findings: BTreeMap<&str, Vec<Row<'_>>> = BTreeMap::new();
    for row in rows_of(system) {
        findings.entry(row.finding.code).or_default().push(row);
    }
    let of_check = |check: &'a CheckTotals| {
        let rows = findings.remove(check.code).unwrap_or_default();
        let (mut failed, output): (Vec<_>, Vec<_>) =
            rows.into_iter().partition(|row| fails(row.finding));
        failed.sort_by_key(|row| Reverse(row.finding.worst_severity));
        let status = if failed.is_empty() {
            reason(system, check).map_or(Status::Passed, Status::Skipped)
        } else {
            Status::Failed(failed)
        };
        Case { name: check.code, status, output }
    };
    let coverage = not_seen::of(&system.headline).map(|missing| Case {
        name: "coverage",
        status: Status::Skipped(missing),
        output: Vec::new(),
    });
    coverage.into_iter().chain(system.checks.iter().map(of_check)).collect()
}

fn suite(text: &mut String, name: &str, class: &str, cases: &[Case<'_>]) {
    let count = |is: fn(&Status<'_>) -> bool| cases.iter().filter(|case| is(&case.status)).count();
    let _ = writeln!(
        text,
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\" time=\"0\">",
        xml(name),
        cases.len(),
        count(|status| matches!(status, Status::Failed(_))),
        count(|status| matches!(status, Status::Error(_))),
        count(|status| matches!(status, Status::Skipped(_))),
    );
    let class = xml(class);
    for Case { name, status, output } in cases {
        let _ = writeln!(text, "    <testcase classname=\"{class}\" name=\"{name}\" time=\"0\">");
        match status {
            Status::Passed => {}
            Status::Failed(rows) => failure(text, rows),
            Status::Skipped(reason) => explained(text, "skipped", reason),
            Status::Error(reason) => explained(text, "error", reason),
        }
        if !output.is_empty() {
            let _ = writeln!(text, "      <system-out>{}</system-out>", lines(output));
        }
        text.push_str("    </testcase>\n");
    }
    text.push_str("  </testsuite>\n");
}

/// GitLab shows the text of an element, and other programs its `message`.
fn explained(text: &mut String, element: &str, reason: &str) {
    let reason = xml(reason);
    let _ = writeln!(text, "      <{element} message=\"{reason}\">{reason}</{element}>");
}

fn failure(text: &mut String, rows: &[Row<'_>]) {
    let [first, others @ ..] = rows else { return };
    let more = match others.len() {
        0 => String::new(),
        more => format!("; {more} more"),
    };
    let _ = writeln!(
        text,
        "      <failure message=\"{}{more}\" type=\"{}\">{}</failure>",
        xml(&first.finding.says.to_string()),
        first.finding.worst_severity.as_str(),
        lines(rows),
    );
}

/// One line for each finding, escaped.
fn lines(rows: &[Row<'_>]) -> String {
    let line = |row: &Row<'_>| {
        let Finding { severity, worst_severity, summary, .. } = row.finding;
        let mut level = severity.as_str().to_owned();
        if worst_severity != severity {
            let _ = write!(level, " (was {})", worst_severity.as_str());
        }
        xml(&format!("{level}: {}; {}; {summary}", row.subject(), row.times()))
    };
    rows.iter().map(line).collect::<Vec<_>>().join("\n")
}

/// Why a check that does not fail did not pass either.
fn reason(system: &SystemReport, check: &CheckTotals) -> Option<String> {
    let mut gaps = system.unknowns.iter().filter(|unknown| unknown.code == check.code);
    let judged_nothing = check.ok + check.finding == 0;
    match gaps.find(|unknown| judged_nothing || unknown.is_gap()) {
        Some(gap) => Some(format!("not known in {}: {}", epochs(&gap.epochs), gap.text)),
        None => judged_nothing.then(|| "nothing to judge".to_owned()),
    }
}

/// Text for XML. Characters that XML forbids are shown as escapes, or replaced.
pub fn xml(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for c in plain::shown(text).chars() {
        match c {
            '&' => safe.push_str("&amp;"),
            '<' => safe.push_str("&lt;"),
            '>' => safe.push_str("&gt;"),
            '"' => safe.push_str("&quot;"),
            '\u{fffe}' | '\u{ffff}' => safe.push('\u{fffd}'),
            c => safe.push(c),
        }
    }
    safe
}
