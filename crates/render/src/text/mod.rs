//! The report as text: 80 columns, the worst first, readable without colour.

mod advice;
mod canvas;
mod checked;
mod details;
mod files;
mod finding;
mod grid;
mod head;
mod heaps;
mod ledger;
mod logs;
mod matrix;
mod not_known;
mod overview;
mod platform;
mod problems;
mod rows;
mod story;
mod streams;
mod survey;
mod table;
mod timeline;

use std::collections::BTreeMap;

pub use advice::advice;
pub use grid::grid;
#[doc(hidden)]
pub use heaps::heaps;
pub use overview::{first_screen, overview};
pub use survey::survey;

use crate::subject;
use canvas::Canvas;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{Finding, Report, Severity, Subject, SystemReport};

/// The whole report. `style` adds bold and colour.
pub fn render(report: &Report, style: bool) -> String {
    let mut canvas = Canvas::new(style);
    head::draw(&mut canvas, report);
    for system in &report.systems {
        draw_system(&mut canvas, system, report);
    }
    files::files(&mut canvas, &report.inputs);
    let epochs = || report.systems.iter().flat_map(|system| &system.epochs);
    problems::problems(&mut canvas, &report.problems, |uuid| {
        epochs().find(|epoch| epoch.uuid == uuid).map(|epoch| epoch.index)
    });
    canvas.into_text()
}

/// One finding with everything that is known of it.
pub fn finding(report: &Report, id: &str, style: bool) -> Option<String> {
    let of = |system: &&SystemReport| system.findings.iter().any(|finding| finding.id == id);
    let system = report.systems.iter().find(of)?;
    let finding = system.findings.iter().find(|finding| finding.id == id)?;
    let mut canvas = Canvas::new(style);
    canvas.wrapped(0, canvas::Tone::Strong, &subject::name(&finding.subject));
    finding::draw(&mut canvas, system, finding, &report.parameters);
    Some(canvas.into_text())
}

fn draw_system(canvas: &mut Canvas, system: &SystemReport, report: &Report) {
    if report.systems.len() > 1 {
        canvas.blank();
        canvas.heading(&format!("=== System {} ===", system.system));
    }
    let ledgers = registry::ledgers();
    let (entries, findings): (Vec<&Finding>, Vec<&Finding>) =
        in_order_of_events(system).partition(|finding| ledgers.contains(&finding.code));
    if !findings.is_empty() {
        timeline::legend(canvas, system);
    }
    draw_findings(canvas, system, findings, &report.parameters);
    for code in ledgers {
        ledger::draw(canvas, entries.iter().copied().filter(|entry| entry.code == code).collect());
    }
    not_known::unproven(canvas, &system.unproven);
    not_known::missing(canvas, &system.blind);
    not_known::unseen(canvas, &system.unseen);
    checked::exceptions(canvas, &system.exceptions);
    heaps::draw(canvas, &system.heaps);
    logs::draw(canvas, &system.logs, &system.unknown_lines);
    platform::draw(canvas, &system.platform);
    let mut checks = system.checks.clone();
    checks.retain(|check| check.subjects > 0 || !system.lacks_state());
    checked::totals(canvas, &checks);
    checked::coverage(canvas, &system.coverage);
}

/// All findings, those of one event together. Findings that are in no event come last.
fn in_order_of_events(system: &SystemReport) -> impl Iterator<Item = &Finding> {
    let ids = system.events.iter().flat_map(|event| event.rows.iter().flatten());
    let places: BTreeMap<&str, usize> = ids.enumerate().map(|(at, id)| (id.as_str(), at)).collect();
    let mut findings: Vec<&Finding> = system.findings.iter().collect();
    findings.sort_by_key(|finding| places.get(finding.id.as_str()).copied().unwrap_or(usize::MAX));
    findings.into_iter()
}

/// Draws findings by subject. Those that belong to one event are drawn in full only once.
fn draw_findings(
    canvas: &mut Canvas,
    system: &SystemReport,
    findings: Vec<&Finding>,
    parameters: &BTreeMap<String, String>,
) {
    let mut events: BTreeMap<String, &Subject> = BTreeMap::new();
    for (subject, findings) in by_subject(findings) {
        canvas.heading(&subject::name(subject));
        for finding in findings {
            let first = event(finding).map(|event| *events.entry(event).or_insert(subject));
            match first.filter(|first| *first != subject) {
                Some(first) => finding::draw_with(canvas, finding, &subject::name(first)),
                None if is_long_gone(finding) => finding::draw_short(canvas, finding),
                None => finding::draw(canvas, system, finding, parameters),
            }
        }
    }
}

/// A key that findings of one event have in common.
fn event(finding: &Finding) -> Option<String> {
    let group = finding.group()?;
    Some(format!("{} {} {group}", finding.code, finding.opened.moment.epoch))
}

/// Whether a finding is still open, but has become mere information.
fn is_long_gone(finding: &Finding) -> bool {
    finding.closed.is_none()
        && !finding.momentary
        && finding.severity == Severity::Info
        && finding.worst_severity > Severity::Info
}

/// Findings by subject, in the order in which the report first names the subject: worst first.
fn by_subject(findings: Vec<&Finding>) -> Vec<(&Subject, Vec<&Finding>)> {
    let mut groups: Vec<(&Subject, Vec<&Finding>)> = Vec::new();
    let mut places: BTreeMap<&Subject, usize> = BTreeMap::new();
    for finding in findings {
        let at = *places.entry(&finding.subject).or_insert(groups.len());
        match groups.get_mut(at) {
            Some((_, group)) => group.push(finding),
            None => groups.push((&finding.subject, vec![finding])),
        }
    }
    groups
}

#[cfg(test)]
mod tests;
