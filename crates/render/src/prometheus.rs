//! Findings and coverage in the text format of Prometheus, for the textfile collector of the node
//! exporter.

use std::fmt::Write as _;

use jiff::Timestamp;

use super::not_seen;
use super::row::{Row, rows};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{CheckTotals, Report};
use nats_hindsight_analyzer::words::known;

/// One metric of findings: its name, its description, and its value for a finding.
type Metric = (&'static str, &'static str, fn(&Row<'_>) -> Option<f64>);

const FINDINGS: [Metric; 5] = [
    ("finding", "Whether the finding is open at the end of the recording.", |row| {
        Some(if row.finding.closed.is_none() { 1.0 } else { 0.0 })
    }),
    ("finding_good_until_seconds", "When the subject was last good before the finding.", |row| {
        seconds(row.good_until()?)
    }),
    ("finding_first_seen_seconds", "When the finding was first seen.", |row| {
        seconds(row.finding.opened.moment.when())
    }),
    ("finding_last_seen_seconds", "When the finding was last seen.", |row| {
        seconds(row.finding.last_seen.when())
    }),
    ("finding_ended_seconds", "When the finding was over.", |row| seconds(row.ended()?)),
];

/// All metrics.
pub fn render(report: &Report) -> String {
    let mut text = String::new();
    for (name, help, value) in FINDINGS {
        head(&mut text, name, help);
        for row in rows(report) {
            let Some(value) = value(&row) else { continue };
            let finding = row.finding;
            let labels = labels(&[
                ("system", row.system),
                ("check", finding.code),
                ("severity", finding.severity.as_str()),
                ("worst_severity", finding.worst_severity.as_str()),
                ("subject", &row.subject_key()),
                ("id", &finding.id),
            ]);
            let _ = writeln!(text, "hindsight_{name}{labels} {value}");
        }
    }
    head(&mut text, "judgements", "Judgements of a check over all subjects and epochs.");
    for system in &report.systems {
        for check in &system.checks {
            let CheckTotals { code, ok, finding, unknown, .. } = *check;
            for (verdict, count) in [("ok", ok), ("finding", finding), ("unknown", unknown)] {
                let labels =
                    labels(&[("system", &system.system), ("check", code), ("verdict", verdict)]);
                let _ = writeln!(text, "hindsight_judgements{labels} {count}");
            }
        }
    }
    head(&mut text, "last_epoch_seconds", "Start of the last epoch.");
    for system in &report.systems {
        let last = system.epochs.last().and_then(|epoch| seconds(&epoch.time));
        if let Some(time) = last {
            let labels = labels(&[("system", &system.system)]);
            let _ = writeln!(text, "hindsight_last_epoch_seconds{labels} {time}");
        }
    }
    completeness(&mut text, report);
    text
}

/// Without this, a system that nobody could see looks like one without findings.
fn completeness(text: &mut String, report: &Report) {
    head(
        text,
        "complete",
        "Whether enough was seen to take the absence of findings for good news.",
    );
    for system in &report.systems {
        let labels = labels(&[("system", &system.system)]);
        let complete = u8::from(system.headline.complete);
        let _ = writeln!(text, "hindsight_complete{labels} {complete}");
    }
    // As a label, each new sentence would begin a new series.
    for missing in not_seen::lines(report) {
        let _ = writeln!(text, "# {missing}");
    }
}

fn head(text: &mut String, name: &str, help: &str) {
    let _ = writeln!(text, "# HELP hindsight_{name} {help}\n# TYPE hindsight_{name} gauge");
}

fn labels(labels: &[(&str, &str)]) -> String {
    let escape = |value: &str| plain::shown(value).replace('\\', "\\\\").replace('"', "\\\"");
    let labels: Vec<String> =
        labels.iter().map(|(name, value)| format!("{name}=\"{}\"", escape(value))).collect();
    format!("{{{}}}", labels.join(","))
}

fn seconds(time: &str) -> Option<f64> {
    known(time)?.parse::<Timestamp>().ok().map(|time| time.as_millisecond() as f64 / 1000.0)
}
