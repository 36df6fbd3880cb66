//! The accepted text of one check: a line for each recording and finding, and one worded example.
//!
//! It quotes nothing that depends on the number of checks, so a new check changes no other text.

use std::collections::BTreeMap;

use nats_hindsight_analyzer::report::{Finding, Subject, SystemReport};
use nats_hindsight_tests::verdicts::RECORDED;

/// What a check says of every recording in which it has something to judge.
pub(super) fn of_check(code: &str) -> String {
    let mut lines = Vec::new();
    // Recordings without a finding share a line if their totals are equal.
    let mut quiet: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    let mut example: Option<(&str, &Finding)> = None;
    for (recording, judged) in RECORDED.iter() {
        for system in &judged.report.systems {
            let (totals, results) = (totals(code, system), results(code, system));
            if !results.is_empty() {
                lines.push(format!("{recording}: {totals}"));
                lines.extend(results.iter().map(|line| format!("  {line}")));
            } else if !totals.is_empty() {
                quiet.entry(totals).or_default().push(recording);
            }
            for finding in system.findings.iter().filter(|finding| finding.code == code) {
                if example.is_none_or(|(_, best)| finding.worst_severity > best.worst_severity) {
                    example = Some((recording, finding));
                }
            }
        }
    }
    lines.extend(quiet.iter().map(|(totals, names)| format!("{totals}: {}", names.join(" "))));
    if let Some((recording, finding)) = example {
        lines.push(format!("\n# Example from {recording}"));
        lines.extend(worded(finding));
    }
    if lines.is_empty() { "nothing to judge".to_owned() } else { lines.join("\n") }
}

/// The number of verdicts of each kind, and the facets that were not seen.
fn totals(code: &str, system: &SystemReport) -> String {
    let mut parts = Vec::new();
    for check in system.checks.iter().filter(|check| check.code == code) {
        let counts = [(check.ok, "ok"), (check.finding, "finding"), (check.not_applicable, "n/a")];
        for (count, verdict) in counts {
            if count > 0 {
                parts.push(format!("{count} {verdict}"));
            }
        }
    }
    let mut reasons: BTreeMap<&str, usize> = BTreeMap::new();
    for unknown in system.unknowns.iter().filter(|unknown| unknown.code == code) {
        *reasons.entry(unknown.reason).or_default() += unknown.count;
    }
    parts.extend(reasons.iter().map(|(reason, count)| format!("{count} unknown({reason})")));
    let unseen = system.unseen.iter().filter(|unseen| unseen.code == code);
    parts.extend(unseen.map(|unseen| format!("without {}", unseen.facet)));
    parts.join(", ")
}

/// One line for each finding, suspicion and exception.
fn results(code: &str, system: &SystemReport) -> Vec<String> {
    let findings = system.findings.iter().filter(|finding| finding.code == code);
    let mut lines: Vec<String> = findings.map(|finding| finding_line(finding, system)).collect();
    for unproven in system.unproven.iter().filter(|unproven| unproven.code == code) {
        lines.push(format!("unproven in epoch {}: {}", unproven.epoch, unproven.says));
    }
    for exception in system.exceptions.iter().filter(|exception| exception.code == code) {
        let subject = name(&exception.subject);
        lines.push(format!("{} {subject}, epochs {:?}", exception.kind, exception.epochs));
    }
    lines
}

fn finding_line(finding: &Finding, system: &SystemReport) -> String {
    let mut severities: Vec<String> =
        finding.changes.iter().map(|change| format!("{:?}", change.severity)).collect();
    severities.dedup();
    let mut parts =
        vec![format!("{} {} {}", finding.id, severities.join(">"), name(&finding.subject))];
    parts.extend(finding.details["kind"].as_str().map(str::to_owned));
    parts.push(format!("epochs {}-{}", finding.opened.moment.epoch, finding.last_seen.epoch));
    parts.push(match &finding.closed {
        Some(closed) => format!("{} in {}", closed.how, closed.moment.epoch),
        None => "open".to_owned(),
    });
    for (relation, id) in [("caused by", &finding.explained_by), ("told by", &finding.told_by)] {
        if let Some(other) = system.findings.iter().find(|other| Some(&other.id) == id.as_ref()) {
            parts.push(format!("{relation} {} {}", other.code, name(&other.subject)));
        }
    }
    parts.join(", ")
}

/// The name of a subject, cut and escaped: some recordings have hostile names.
fn name(subject: &Subject) -> String {
    let whole = match subject {
        Subject::Consumer { stream, consumer, .. } => format!("{stream} > {consumer}"),
        _ => subject.short_name().to_owned(),
    };
    whole.chars().take(60).flat_map(char::escape_debug).collect()
}

fn worded(finding: &Finding) -> Vec<String> {
    let mut lines =
        vec![format!("says      {}", finding.says), format!("summary   {}", finding.summary)];
    for (at, step) in finding.steps.iter().enumerate() {
        lines.push(format!("step      {step}"));
        if let Some(run) = finding.commands.get(at).filter(|run| !run.command.is_empty()) {
            lines.push(format!("          $ {}", run.line()));
        }
    }
    lines.push(format!("details   {}", finding.details));
    let evidence = finding.evidence.iter().take(6);
    let evidence: Vec<String> =
        evidence.map(|fact| format!("{} {}", fact.name, fact.value)).collect();
    lines.push(format!("evidence  {}", evidence.join(", ")));
    lines.iter().map(|line| nats_hindsight_analyzer::plain::shown(line)).collect()
}
