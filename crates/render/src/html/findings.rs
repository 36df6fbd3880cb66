//! The findings, one row each, that open to show everything about them.

use std::collections::BTreeMap;

use maud::{Markup, html};

use super::axis::Axis;
use super::{bars, details, mark, name, says};
use crate::subject;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Finding, Line, Report, Severity, SystemReport,
};
use nats_hindsight_analyzer::words::{self, count, known, minute_beside, second};

/// Most rows; further ones are counted.
const ROWS: usize = 300;
/// Most rows that stand open; further ones are folded.
const UNFOLDED: usize = 40;
/// More rows than this that are only worth knowing are folded.
const INFOS: usize = 6;
/// Most findings shown in full in one row, and on a page.
const IN_FULL: (usize, usize) = (6, 300);
/// Most further findings that a row names.
const NAMED: usize = 500;

/// A row of an event with its findings.
struct Row<'a> {
    findings: Vec<&'a Finding>,
    line: &'a Line,
    is_effect: bool,
}

/// `changes` is the row of what changed.
pub(super) fn section<'a>(
    report: &Report,
    system: &'a SystemReport,
    axis: &Axis,
    changes: &Markup,
) -> Markup {
    let by_id: BTreeMap<&str, &Finding> =
        system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
    let is_info = |event: &&Event| event.lines.iter().all(|line| line.severity == Severity::Info);
    let (infos, others): (Vec<&Event>, Vec<&Event>) = system.events.iter().partition(is_info);
    let with_findings = |EventRow { ids, line, is_effect }| {
        let findings = ids.iter().filter_map(|id: &String| by_id.get(id.as_str()).copied());
        Row { findings: findings.collect(), line, is_effect }
    };
    let rows = |events: Vec<&'a Event>, most: usize| -> Vec<Row<'a>> {
        events.into_iter().flat_map(Event::each_row).take(most).map(with_findings).collect()
    };
    let mut others = rows(others, ROWS);
    let infos = rows(infos, ROWS - others.len());
    let folded = others.split_off(others.len().min(UNFOLDED));
    let shown = others.len() + folded.len() + infos.len();
    let total: usize = system.events.iter().map(|event| event.rows.len()).sum();
    let in_full = (IN_FULL.1 / shown.max(1)).clamp(1, IN_FULL.0);
    let row = |row: &Row<'_>| draw(report, system, axis, row, in_full);
    let incomplete = system.epochs.iter().filter(|epoch| !epoch.complete).count();
    html! {
        div class="findings" {
            @if total > 0 { (filter(system)) }
            div class="row head" {
                span {}
                h3 { @if total > 0 { "Findings" } @else { "Recorded" } }
                (bars::times(system, axis))
                span class="soft" { @if system.epochs.iter().any(|epoch| !epoch.time_unknown) { "UTC" } }
            }
            div class="row" {
                span {}
                span { "What was recorded" }
                (bars::epochs(system, axis))
                span class="soft" {
                    @if incomplete == 0 { @if system.headline.caveat.is_empty() { "all complete" } @else { "part of the system" } } @else { (incomplete) " incomplete" }
                }
            }
            (changes)
            @for one in &others { (row(one)) }
            (fold(&folded, 0, "more", row))
            (fold(&infos, INFOS, "worth knowing", row))
            @if total > shown { p class="soft" { (total - shown) " more in the JSON report" } }
        }
    }
}

/// Rows that are folded if there are more than so many.
fn fold(rows: &[Row<'_>], most: usize, what: &str, row: impl Fn(&Row<'_>) -> Markup) -> Markup {
    let severities: Vec<Severity> = rows.iter().map(|row| row.line.severity).collect();
    let rows_in_full = html! { @for one in rows { (row(one)) } };
    html! {
        @if rows.len() > most {
            details class="more" {
                summary { (words::severities(&severities)) " " (what) }
                (rows_in_full)
            }
        } @else { (rows_in_full) }
    }
}

/// The script shows these; without it they would do nothing.
fn filter(system: &SystemReport) -> Markup {
    let lines = || system.events.iter().flat_map(|event| &event.lines);
    let open = lines().filter(|line| line.is_current()).count();
    html! {
        form class="filter" hidden {
            input type="search" placeholder="Filter: server, service, check…" aria-label="Filter";
            @for severity in Severity::ALL.into_iter().rev() {
                @let count = lines().filter(|line| line.severity == severity).count();
                @if count > 0 {
                    button type="button" data-q=(severity.as_str()) aria-pressed="false" { (mark(severity)) (count) }
                }
            }
            @if open > 0 {
                button type="button" data-q="open" aria-pressed="false" { (open) " open at the end" }
            }
            button type="button" class="all" { "Expand all" }
        }
    }
}

fn draw(
    report: &Report,
    system: &SystemReport,
    axis: &Axis,
    row: &Row<'_>,
    in_full: usize,
) -> Markup {
    let Row { findings, line, is_effect } = row;
    let end = system.epochs.last().map_or("", |epoch| epoch.time.as_str());
    let first = findings.iter().map(|finding| finding.opened.moment.time.as_str()).min();
    let until = line.until.as_ref().map_or(end, |until| until.time.as_str());
    let further = findings.get(in_full..).unwrap_or_default();
    html! {
        details class="finding" data-words=(search_words(findings, line))
            data-from=(second(first.and_then(known).unwrap_or_default()))
            data-to=(second(known(until).unwrap_or_default())) {
            summary class="row" {
                (mark(line.severity))
                span class=(if *is_effect { "effect" } else { "" }) {
                    (says(&line.says))
                    @if line.times > 1 { span class="soft" { " ×" (line.times) } }
                }
                (bars::finding(system, line, axis))
                span class="soft" { (when(line, end)) }
            }
            @for finding in findings.iter().take(in_full) {
                (details::finding(report, system, finding))
            }
            @if !further.is_empty() {
                p class="body soft" { "and " (count(further.len(), "more finding", "more findings")) " like this, in the JSON report:" }
                ul class="body" {
                    @for finding in further.iter().take(NAMED) {
                        li id=(format!("f-{}", finding.id)) { (name(&subject::name(&finding.subject))) }
                    }
                    @if further.len() > NAMED { li { "and " (further.len() - NAMED) " more" } }
                }
            }
        }
    }
}

/// When it last ended, was last seen, or last began if it is open.
fn when(line: &Line, end: &str) -> Markup {
    html! {
        @match (&line.until, &line.last_seen) {
            (Some(until), _) => { "until " (minute_beside(&until.time, end)) }
            (None, Some(seen)) => { "last seen at " (minute_beside(&seen.time, end)) }
            (None, None) => {
                b { "since" } " " @if line.last_good.is_none() { "≤ " } (minute_beside(&line.since.time, end))
            }
        }
    }
}

/// The words that the filter looks at, in lower case.
fn search_words(findings: &[&Finding], line: &Line) -> String {
    let mut words = vec![line.severity.as_str().to_owned(), line.says.to_string()];
    if line.is_current() {
        words.push("open".to_owned());
    }
    for finding in findings.iter().take(NAMED) {
        words.push(format!(
            "{} {} {}",
            finding.code,
            finding.slug,
            subject::name(&finding.subject)
        ));
    }
    plain::shown(&words.join(" ")).to_lowercase()
}
