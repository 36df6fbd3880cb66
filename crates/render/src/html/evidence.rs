//! What a finding rests on: its times, the recorded values, the fields of its check and the thresholds.

use maud::{Markup, html};
use serde_json::{Map, Value};

use super::Page;
use super::inline::name;
use super::notes::omitted;
use crate::page::setting_in_words;
use crate::subject;
use crate::value::{label, scalar};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Report};
use nats_hindsight_analyzer::words::{began, ended, first_of, second_beside};
use nats_hindsight_verdict::configured::CONFIG;

/// Most rows of a table, and most pieces of evidence; the rest is in the JSON report.
const ROWS: usize = 12;
/// Most columns of a table.
const COLUMNS: usize = 6;

/// All of it, folded behind a line that names the replies and the check.
pub(super) fn folded(page: &Page<'_>, finding: &Finding) -> Markup {
    let findings = page.system.findings.iter();
    let told = findings.filter(|other| other.told_by.as_deref() == Some(&finding.id));
    html! {
        details class="evidence" {
            summary { "Evidence" (name(&sources(finding))) span { " · " (finding.code) } }
            div {
                div {
                    (times(page, finding))
                    (thresholds(page.report, finding))
                    p class="soft" {
                        a href=(format!("#f-{}", finding.id)) { "#" (finding.id) } " "
                        (finding.slug) " " code { "hindsight explain " (finding.code) }
                    }
                }
                div {
                    (evidence(page, finding))
                    (fields(&finding.details_without_duration()))
                    @for told in told {
                        h4 id=(format!("f-{}", told.id)) { (told.code) " " (told.slug) }
                        p { (plain::shown(&told.summary)) }
                        (fields(&told.details_without_duration()))
                    }
                }
            }
        }
    }
}

/// `: varz of a3`, or nothing if there is no evidence.
pub(super) fn sources(finding: &Finding) -> String {
    let mut all: Vec<String> = Vec::new();
    for fact in &finding.evidence {
        let source = if fact.endpoint == CONFIG {
            fact.path.clone()
        } else {
            format!("{} of {}", fact.endpoint.to_lowercase(), fact.source)
        };
        if !all.contains(&source) {
            all.push(source);
        }
    }
    if all.is_empty() { String::new() } else { format!(": {}", first_of(&all, 2)) }
}

fn times(page: &Page<'_>, finding: &Finding) -> Markup {
    let last_seen = second_beside(finding.last_seen.when(), finding.opened.moment.when());
    html! {
        dl {
            dt { "Subject" } dd { (name(&subject::name(&finding.subject))) }
            dt { "Severity" } dd { (severity(finding)) }
            dt { @if finding.momentary { "Happened" } @else { "Began" } } dd { (began(&finding.opened)) }
            @match &finding.closed {
                Some(closed) => {
                    dt { @if finding.momentary { "Cleared" } @else { "Ended" } }
                    dd { (plain::shown(&ended(closed, &finding.last_seen))) }
                }
                None if finding.momentary || page.axis.is_moment() => {}
                None => {
                    dt { "At the end" }
                    dd { @if finding.is_current() { "open" } @else { "unknown" } ", last seen at " (last_seen) }
                }
            }
            dt { "Confidence" } dd { (finding.sure.level.replace('_', " ")) ": " (plain::shown(&finding.sure.because)) }
        }
    }
}

/// The severity at the end, and the worst if that was another one.
fn severity(finding: &Finding) -> String {
    let now = finding.severity.as_str();
    if finding.worst_severity == finding.severity {
        return now.to_owned();
    }
    format!("{now}, was {}", finding.worst_severity.as_str())
}

fn evidence(page: &Page<'_>, finding: &Finding) -> Markup {
    let shown = finding.evidence.len().min(ROWS);
    html! {
        table {
            @for fact in &finding.evidence[..shown] {
                tr {
                    td { (plain::shown(&fact.name)) }
                    td { b { (value(&fact.name, &fact.value)) } }
                    td {
                        @if fact.endpoint == CONFIG { "configuration" }
                        @else { (plain::shown(&fact.endpoint)) " of " (name(&fact.source)) }
                    }
                    td {
                        @if let Some(place) = &fact.where_ { (name(place)) }
                        @else { (second_beside(page.start(fact.epoch), page.system.end())) }
                    }
                }
            }
        }
        (omitted(finding.evidence.len() + finding.omitted, shown))
    }
}

/// The fields of a check: single values as a list, lists of objects as tables.
fn fields(fields: &Map<String, Value>) -> Markup {
    let is_table =
        |value: &Value| matches!(value, Value::Array(rows) if rows.iter().any(Value::is_object));
    let single = fields.iter().filter(|(_, value)| !is_table(value) && !is_empty(value));
    let tables = fields.iter().filter(|(_, value)| is_table(value));
    html! {
        dl { @for (key, field) in single { dt { (plain::shown(&label(key))) } dd { (value(key, field)) } } }
        @for (key, rows) in tables {
            h4 { (plain::shown(&label(key))) }
            (table(rows.as_array().map(Vec::as_slice).unwrap_or_default()))
        }
    }
}

fn table(rows: &[Value]) -> Markup {
    let objects = || rows.iter().filter_map(Value::as_object);
    let mut columns: Vec<&String> = Vec::new();
    for (key, value) in objects().flatten() {
        let is_new = !columns.contains(&key) && !is_empty(value) && !value.is_object();
        if is_new && columns.len() < COLUMNS {
            columns.push(key);
        }
    }
    html! {
        table {
            tr { @for column in &columns { th { (plain::shown(&label(column))) } } }
            @for row in objects().take(ROWS) {
                tr { @for column in &columns { td { @if let Some(cell) = row.get(*column).filter(|cell| !cell.is_null()) { (value(column, cell)) } } } }
            }
        }
        (omitted(rows.len(), ROWS))
    }
}

fn thresholds(report: &Report, finding: &Finding) -> Markup {
    let of = |(key, _): &(&String, &String)| key.split('.').next() == Some(finding.code);
    let all: Vec<_> = report.parameters.iter().filter(of).collect();
    html! {
        @if !all.is_empty() {
            p class="soft" { "Thresholds: " @for (key, value) in all { code { (key) "=" (setting_in_words(value)) } " " } }
        }
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Array(all) => all.is_empty(),
        Value::Object(all) => all.is_empty(),
        Value::String(text) => text.is_empty(),
        Value::Bool(_) | Value::Number(_) => false,
    }
}

/// A value in words. Nested lists are cut, because the JSON report has them whole.
fn value(key: &str, value: &Value) -> Markup {
    match value {
        Value::Array(all) if all.iter().any(|one| one.is_object() || one.is_array()) => html! {
            @for (at, one) in all.iter().take(ROWS).enumerate() { @if at > 0 { ", " } (self::value(key, one)) }
            @if all.len() > ROWS { " and " (all.len() - ROWS) " more" }
        },
        Value::Object(all) => html! {
            @for (at, (key, one)) in all.iter().filter(|(_, one)| !is_empty(one)).enumerate() {
                @if at > 0 { ", " } (plain::shown(&label(key))) " " (self::value(key, one))
            }
        },
        one => name(&scalar(key, one)),
    }
}
