//! The end of the page: what was not seen, how much was judged, and what it was made from.

use std::collections::BTreeMap;

use maud::{Markup, html};

use super::{name, says};
use crate::subject;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{BlindSpot, Report, SystemReport};
use nats_hindsight_analyzer::words::{capital, count, epochs, first_of};

/// Most entries of a list.
const LISTED: usize = 40;
/// Most checks that are named together.
const CHECKS: usize = 4;

/// One row per cause, then the requests by what came instead.
pub(super) fn not_seen(system: &SystemReport, at: usize) -> Markup {
    // Neither a first epoch nor a request that nobody made is a gap in the recording.
    let (others, gaps): (Vec<&BlindSpot>, Vec<&BlindSpot>) =
        system.blind.iter().partition(|blind| !blind.is_gap());
    html! {
        h3 class="title" id=(format!("n-{at}")) { "Not seen" }
        @if gaps.is_empty() { p class="wide" { "Nothing that was asked for is missing." } }
        @else {
            table class="wide" {
                tr { th { "cause" } th { "when" } th { "missing" } th { "what to do" } }
                @for blind in gaps.iter().take(LISTED) {
                    tr {
                        td { (plain::shown(&blind.text)) @if let Some(by) = &blind.by { ": " (name(&subject::name(by))) } }
                        td { (epochs(&blind.epochs)) }
                        td { (count(blind.judgements, "judgement", "judgements")) " of " (checks(&blind.checks)) }
                        td { (plain::shown(&blind.cure)) }
                    }
                }
            }
            @if gaps.len() > LISTED { p class="wide soft" { (gaps.len() - LISTED) " more in the JSON report" } }
        }
        @for blind in others {
            p class="wide soft" { (capital(&blind.text)) " (" (epochs(&blind.epochs)) ")" }
        }
        (unseen(system))
        (requests(system))
    }
}

/// The first few checks, and how many more there are.
fn checks(codes: &[&str]) -> String {
    let codes: Vec<String> = codes.iter().map(ToString::to_string).collect();
    first_of(&codes, CHECKS)
}

/// Facts that were missing although a verdict was reached.
fn unseen(system: &SystemReport) -> Markup {
    html! {
        @if !system.unseen.is_empty() {
            p class="wide soft" {
                "Judged without: "
                @for (at, fact) in system.unseen.iter().take(CHECKS).enumerate() {
                    @if at > 0 { "; " }
                    (fact.facet.replace('_', " ")) " (" (fact.code) ", " (epochs(&fact.epochs)) ")"
                }
                @if system.unseen.len() > CHECKS { " and " (system.unseen.len() - CHECKS) " more" }
            }
        }
    }
}

fn requests(system: &SystemReport) -> Markup {
    let mut gaps: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for row in &system.coverage {
        for gap in &row.gaps {
            gaps.entry(&gap.status).or_default().push(format!("{} {}", row.endpoint, gap.count));
        }
    }
    let complete = system.coverage.iter().filter(|row| row.gaps.is_empty());
    let complete: Vec<String> =
        complete.map(|row| format!("{} {}", row.endpoint, row.asked)).collect();
    html! {
        @for (status, requests) in &gaps {
            p class="wide soft" { "Requests with " b { (plain::shown(&status.replace('_', " "))) } ": " (plain::shown(&requests.join(", "))) }
        }
        @if !complete.is_empty() { p class="wide soft" { "Complete: " (plain::shown(&complete.join(", "))) } }
    }
}

pub(super) fn exceptions(system: &SystemReport) -> Markup {
    html! {
        @if !system.exceptions.is_empty() {
            h3 class="title" { "Allowed by the configuration" }
            ul class="wide" {
                @for exception in system.exceptions.iter().take(LISTED) {
                    li {
                        (exception.code) " " (exception.kind.replace('_', " ")) ": "
                        (name(&subject::name(&exception.subject))) ", " (epochs(&exception.epochs)) ": "
                        (plain::shown(&exception.reason))
                    }
                }
                @if system.exceptions.len() > LISTED { li { (system.exceptions.len() - LISTED) " more in the JSON report" } }
            }
        }
    }
}

pub(super) fn checked(system: &SystemReport) -> Markup {
    html! {
        details class="note" {
            summary { "Checked" }
            table {
                tr { th { "check" } th { "subjects" } th { "good" } th { "not good" } th { "not known" } }
                @for check in &system.checks {
                    tr {
                        td { (check.code) } td { (check.subjects) } td { (check.ok) }
                        td { (check.finding) } td { (check.unknown) }
                    }
                }
            }
        }
    }
}

pub(super) fn problems(report: &Report) -> Markup {
    html! {
        @if !report.problems.is_empty() {
            h3 class="title" { "Problems with the input" }
            ul {
                @for problem in report.problems.iter().take(LISTED) {
                    li { (plain::shown(&problem.text)) @if let Some(place) = &problem.where_ { " " span class="soft" { (name(place)) } } }
                }
            }
        }
    }
}

/// What the input shows and cannot prove.
pub(super) fn unproven(system: &SystemReport) -> Markup {
    html! {
        @if !system.unproven.is_empty() {
            h3 class="title" { "Shown but not proven" }
            ul {
                @for one in system.unproven.iter().take(LISTED) {
                    li { (says(&one.says.capitalized())) ". " span class="soft" { "To prove it: " (says(&one.proof)) } }
                }
            }
        }
    }
}

pub(super) fn made_from(report: &Report) -> Markup {
    let files = crate::files::listed(&report.inputs);
    html! {
        details class="note" {
            summary { "Made from" }
            p { "hindsight " (report.tool) ", rules " code { (report.rules) } }
            table {
                @for file in files.iter().take(LISTED) {
                    tr { td { (name(file.path)) } td { (file.state) ": " (plain::shown(&file.outcome.to_string())) } td { code { (file.digest) } } }
                }
            }
            @if files.len() > LISTED { p class="soft" { (files.len() - LISTED) " more in the JSON report" } }
            @if !report.parameters.is_empty() {
                p { @for (key, value) in &report.parameters { code { (key) "=" (value) } " " } }
            }
        }
    }
}
