//! The findings, one row each, that open to show everything about them.

use maud::{Markup, html};

use super::details::{self, Place};
use super::inline::{command_line, mark, name, says};
use super::{Page, bars, notes};
use crate::{overview, subject};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Finding, Line, Moment, Sentence, Severity, SystemReport,
};
use nats_hindsight_analyzer::words::{self, at_the_end, count, known, second};

/// Most rows; further ones are counted.
const ROWS: usize = 300;
/// Most rows that stand open; further ones are folded.
const UNFOLDED: usize = 40;
/// Notes and suggestions are folded below anything worse, and if there are more than this.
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
pub(super) fn section<'a>(page: &Page<'a>, changes: &Markup) -> Markup {
    let system = page.system;
    let is_info = |event: &&Event| event.lines.iter().all(|line| line.severity == Severity::Info);
    let (infos, others): (Vec<&Event>, Vec<&Event>) = system.events.iter().partition(is_info);
    let with_findings = |EventRow { ids, line, is_effect }| {
        let findings = ids.iter().filter_map(|id: &String| page.findings.get(id.as_str()).copied());
        Row { findings: findings.collect(), line, is_effect }
    };
    let rows = |events: Vec<&'a Event>, most: usize| -> Vec<Row<'a>> {
        events.into_iter().flat_map(Event::each_row).take(most).map(with_findings).collect()
    };
    let most = page.room.of(ROWS).max(1);
    let mut others = rows(others, most);
    let infos = rows(infos, most - others.len());
    let folded = others.split_off(others.len().min(UNFOLDED));
    let shown = others.len() + folded.len() + infos.len();
    let total: usize = system.events.iter().map(|event| event.rows.len()).sum();
    let in_full = (page.room.of(IN_FULL.1) / shown.max(1)).clamp(1, IN_FULL.0);
    let closed =
        |rows: &[Row<'_>]| html! { @for row in rows { (draw(page, row, in_full, false)) } };
    html! {
        div class="findings" {
            (heading(page, total))
            (changes)
            @for (at, row) in others.iter().enumerate() { (draw(page, row, in_full, at == 0)) }
            @if !folded.is_empty() {
                @let severities: Vec<Severity> = folded.iter().map(|row| row.line.severity).collect();
                details class="more" {
                    summary { "Show " (folded.len()) " more " span { (words::severities(&severities)) } }
                    (closed(&folded))
                }
            }
            @if infos.len() > INFOS || !(infos.is_empty() || others.is_empty()) {
                details class="more" {
                    summary {
                        (count(infos.len(), "note or suggestion", "notes and suggestions")) " "
                        span { (says(&preview(&infos).capitalized())) }
                    }
                    (closed(&infos))
                }
            } @else { (closed(&infos)) }
            (notes::omitted(total, shown))
        }
    }
}

/// The title, and on a time axis the times and the lane of the epochs.
fn heading(page: &Page<'_>, findings: usize) -> Markup {
    let Page { system, axis, .. } = page;
    let incomplete = system.epochs.iter().filter(|epoch| !epoch.complete).count();
    html! {
        @if !axis.is_moment() {
            div class="row head" {
                span {}
                h3 { @if findings > 0 { "Findings" } @else { "Timeline" } }
                (bars::times(system, axis))
                span class="soft" { @if system.epochs.iter().any(|epoch| !epoch.time_unknown) { (plain::shown(&system.zone())) } }
            }
            div class="row context" {
                span {}
                span { "What was recorded" }
                (bars::epochs(system, axis))
                span class="soft" {
                    @if axis.has_dots() && !system.lacks_state() { (system.epochs.len()) " epochs, " }
                    @if system.lacks_state() { "only " (system.source_names()) }
                    @else if incomplete > 0 { (incomplete) " incomplete" }
                    @else if system.headline.caveat.is_empty() { "all complete" }
                    @else { "part of the system" }
                }
            }
        } @else if findings > 0 {
            div class="row head" { span {} h3 { "Findings" } }
        }
    }
}

/// What the first of some folded rows say.
fn preview(rows: &[Row<'_>]) -> Sentence {
    let add = |all: Sentence, row: &Row<'_>| {
        all.clone().text(if all.is_empty() { "" } else { "; " }).then(&row.line.says)
    };
    rows.iter().take(2).fold(Sentence::default(), add).text(if rows.len() > 2 {
        "; …"
    } else {
        ""
    })
}

/// Whether a row is a problem at the end of the recording. An event never is, and neither is advice.
fn is_open(line: &Line) -> bool {
    line.is_current() && !line.momentary && line.severity > Severity::Info
}

/// The script shows these; without it they would do nothing.
pub(super) fn filter(system: &SystemReport) -> Markup {
    let lines = || system.events.iter().flat_map(|event| &event.lines);
    let open = lines().filter(|line| is_open(line)).count();
    html! {
        form class="filter" hidden {
            input type="search" placeholder="Filter: server, stream, account, check…" aria-label="Filter";
            @for severity in Severity::ALL.into_iter().rev() {
                @let count = lines().filter(|line| line.severity == severity).count();
                @if count > 0 {
                    button type="button" data-q=(severity.as_str()) aria-pressed="false" { (mark(severity, true)) (count) }
                }
            }
            @if open > 0 && system.epochs.len() > 1 {
                button type="button" data-q="open" aria-pressed="false" { (open) " open " (at_the_end(system.ends_early())) }
            }
            output class="soft" {}
            @if lines().next().is_some() { button type="button" class="all" { "Expand all" } }
        }
    }
}

fn draw(page: &Page<'_>, row: &Row<'_>, in_full: usize, starts_open: bool) -> Markup {
    let Row { findings, line, is_effect } = row;
    let first = findings.iter().map(|finding| finding.opened.moment.when()).min();
    let until = line.until.as_ref().map_or(page.system.end(), Moment::when);
    let further = findings.get(in_full..).unwrap_or_default();
    let named = page.room.of(NAMED);
    let place = |at: usize| match (at, findings.len()) {
        (_, 1) => Place::Only,
        (0, _) => Place::First,
        _ => Place::Further,
    };
    let tags = format!("{}{}", line.severity.as_str(), if is_open(line) { " open" } else { "" });
    html! {
        details class="finding" open[starts_open] data-tags=(tags) data-words=(search_words(findings, named))
            data-from=(second(first.and_then(known).unwrap_or_default()))
            data-to=(second(known(until).unwrap_or_default())) {
            summary class="row" {
                (mark(line.severity, line.open && !line.momentary))
                span class=[is_effect.then_some("effect")] {
                    @if *is_effect { (says(&line.says)) } @else { (says(&line.says.capitalized())) }
                    @if line.times > 1 { span class="soft" { " ×" (line.times) } }
                }
                (bars::finding(page.system, line, &page.axis))
                " " span class="soft" {
                    @if page.axis.is_moment() { (first_command(findings)) } @else { (when(line, page.system)) }
                }
            }
            @for (at, finding) in findings.iter().take(in_full).enumerate() {
                (details::finding(page, finding, place(at)))
            }
            @if !further.is_empty() {
                p class="wide soft" { "The JSON report has " (count(further.len(), "more finding", "more findings")) " like this:" }
                ul class="further" {
                    @for finding in further.iter().take(named) {
                        li id=(format!("f-{}", finding.id)) { (name(&subject::name(&finding.subject))) }
                    }
                    @if further.len() > named { li { "and " (further.len() - named) " more" } }
                }
            }
        }
    }
}

/// The command that shows a finding in the running system.
fn first_command(findings: &[&Finding]) -> Markup {
    let mut all = findings.iter().take(1).flat_map(|finding| &finding.commands);
    let reading = all.find(|run| !run.command.is_empty() && !run.changes);
    html! { @if let Some(run) = reading { (command_line(run)) } }
}

/// When it happened, began or ended, short enough for its column.
fn when(line: &Line, system: &SystemReport) -> Markup {
    let words = overview::when(line, system, |time| format!("≤ {time}"));
    html! { @if let Some(time) = words.strip_prefix("since") { b { "since" } (time) } @else { (words) } }
}

/// What the filter looks at besides the sentence of a row, in lower case: its check and its first subjects.
fn search_words(findings: &[&Finding], named: usize) -> String {
    let check = findings.first().map(|finding| format!("{} {}", finding.code, finding.slug));
    let subjects = findings.iter().take(named + 1).map(|finding| subject::name(&finding.subject));
    plain::shown(&check.into_iter().chain(subjects).collect::<Vec<_>>().join(" ")).to_lowercase()
}
