//! The end of the page: what is not confirmed, what the checks could see, and what the report was made from.

use std::collections::BTreeMap;

use maud::{Markup, html};

use super::Page;
use super::inline::{in_full, name, prose, says};
use crate::page::setting_in_words;
use crate::{files, subject};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::{BlindSpot, CheckTotals, Report, SystemReport};
use nats_hindsight_analyzer::words::{capital, count, epochs, first_of};

/// Most entries of a list.
pub(super) const LISTED: usize = 40;
/// Most checks that are named together.
const CHECKS: usize = 4;

/// The line below a list that shows only some of its entries.
pub(super) fn omitted(total: usize, shown: usize) -> Markup {
    html! { @if total > shown { p class="soft" { (total - shown) " more in the JSON report" } } }
}

/// A part for reference, folded behind its title and one line about it.
pub(super) fn folded(title: &str, summary: &Markup, body: &Markup) -> Markup {
    html! { details class="note" { summary { b { (title) } " " (summary) } div { (body) } } }
}

/// How a check came out over the whole recording.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Passed,
    Reported,
    LackedData,
    DidNotApply,
}

impl Outcome {
    const fn of(check: &CheckTotals) -> Self {
        match (check.finding, check.unknown, check.ok) {
            (1.., _, _) => Self::Reported,
            (_, 1.., _) => Self::LackedData,
            (_, _, 1..) => Self::Passed,
            _ => Self::DidNotApply,
        }
    }
}

/// The outcome of every check, and the data that checks lacked.
pub(super) fn checks(page: &Page<'_>) -> Markup {
    let system = page.system;
    let groups = [
        (Outcome::Passed, "passed"),
        (Outcome::Reported, "had findings"),
        (Outcome::LackedData, "lacked some data"),
        (
            Outcome::DidNotApply,
            if system.lacks_state() { "need a recording" } else { "did not apply" },
        ),
    ];
    let groups = groups.map(|(outcome, words)| {
        let checks = system.checks.iter().filter(|check| Outcome::of(check) == outcome);
        (words, checks.map(verdicts).collect::<Vec<_>>())
    });
    let groups = || groups.iter().filter(|(_, checks)| !checks.is_empty());
    let summary: Vec<String> =
        groups().map(|(words, checks)| format!("{} {words}", checks.len())).collect();
    let body = html! {
        p { (in_full(&system.headline.judged)) }
        dl { @for (words, checks) in groups() { dt { (capital(words)) } dd { (checks.join(", ")) } } }
        p class="soft" { "In brackets: ok / finding / unknown, counted per subject and epoch." }
        h4 id=(format!("n-{}", page.number)) { "Missing data" }
        (missing(system))
        (unseen(system))
        (requests(system))
    };
    folded("Checks", &html! { (summary.join(", ")) "." }, &body)
}

fn verdicts(check: &CheckTotals) -> String {
    let CheckTotals { code, ok, finding, unknown, .. } = check;
    match Outcome::of(check) {
        _ if ok + finding == 0 => (*code).to_owned(),
        Outcome::Passed => format!("{code} ({ok})"),
        _ => format!("{code} ({ok}/{finding}/{unknown})"),
    }
}

/// One row for each cause.
fn missing(system: &SystemReport) -> Markup {
    // Neither a first epoch nor a request that nobody made is a gap in the recording.
    let (others, gaps): (Vec<&BlindSpot>, Vec<&BlindSpot>) =
        system.blind.iter().partition(|blind| !blind.is_gap());
    html! {
        @if gaps.is_empty() { p { "No check lacked data that was requested." } }
        @else {
            table class="causes" {
                tr { th { "Cause" } th { "When" } th { "Unknown" } th { "What to do" } }
                @for blind in gaps.iter().take(LISTED) {
                    tr {
                        td { (prose(&blind.text)) @if let Some(by) = &blind.by { ": " (name(&subject::name(by))) } }
                        td { (epochs(&blind.epochs)) }
                        td { (count(blind.judgements, "verdict", "verdicts")) " of " (codes(&blind.checks)) }
                        td { (prose(&blind.cure)) }
                    }
                }
            }
            (omitted(gaps.len(), LISTED))
        }
        @for blind in others.iter().take(LISTED) {
            p class="soft" { (prose(&capital(&blind.text))) " (" (epochs(&blind.epochs)) ")" }
        }
        (omitted(others.len(), LISTED))
    }
}

/// The first few checks, and how many more there are.
fn codes(codes: &[&str]) -> String {
    let codes: Vec<String> = codes.iter().map(ToString::to_string).collect();
    first_of(&codes, CHECKS)
}

/// Facts that were missing although a verdict was reached.
fn unseen(system: &SystemReport) -> Markup {
    html! {
        @if !system.unseen.is_empty() {
            p class="soft" {
                "Checked without: "
                @for (at, fact) in system.unseen.iter().take(CHECKS).enumerate() {
                    @if at > 0 { "; " }
                    (fact.facet.replace('_', " ")) " (" (fact.code) ", " (epochs(&fact.epochs)) ")"
                }
                @if system.unseen.len() > CHECKS { " and " (system.unseen.len() - CHECKS) " more" }
            }
        }
    }
}

/// The requests that failed, by what came instead of a reply.
fn requests(system: &SystemReport) -> Markup {
    let mut gaps: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for row in &system.coverage {
        for gap in &row.gaps {
            gaps.entry(&gap.status).or_default().push(format!("{} {}", row.endpoint, gap.count));
        }
    }
    html! {
        @for (status, requests) in &gaps {
            p class="soft" { "Requests with the outcome " b { (plain::shown(&status.replace('_', " "))) } ": " (plain::shown(&requests.join(", "))) }
        }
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
            }
            (omitted(system.exceptions.len(), LISTED))
        }
    }
}

pub(super) fn problems(report: &Report) -> Markup {
    html! {
        @if !report.problems.is_empty() {
            h3 class="title" { "Problems with the input" }
            ul class="wide" {
                @for problem in report.problems.iter().take(LISTED) {
                    li { (plain::shown(&problem.text)) @if let Some(place) = &problem.where_ { " " span class="soft" { (name(place)) } } }
                }
            }
            (omitted(report.problems.len(), LISTED))
        }
    }
}

/// What the input shows and cannot prove.
pub(super) fn unproven(system: &SystemReport) -> Markup {
    html! {
        @if !system.unproven.is_empty() {
            h3 class="title" { "Unconfirmed" }
            ul class="wide" {
                @for one in system.unproven.iter().take(LISTED) {
                    li { (in_full(&one.says)) " " span class="soft" { "To confirm it: " (says(&one.proof)) "." } }
                }
            }
            (omitted(system.unproven.len(), LISTED))
        }
    }
}

pub(super) fn platform(system: &SystemReport) -> Markup {
    html! {
        @if let Some(platform) = &system.platform {
            @let facts = crate::platform::facts(platform);
            @let body = html! { dl { @for (label, text) in &facts { dt { (capital(label)) } dd { (name(text)) } } } };
            (folded("Kubernetes", &html! { (count(platform.pods.len(), "pod", "pods")) " of this system." }, &body))
        }
    }
}

pub(super) fn made_from(report: &Report) -> Markup {
    let files = files::listed(&report.inputs);
    let summary = html! {
        @match files.as_slice() {
            [only] => (name(only.path.rsplit(['/', '\\']).next().unwrap_or(only.path))),
            all => (count(all.len(), "file", "files")),
        }
        @if let Some(counts) = files::counts(&report.inputs) { " (" (counts) ")" }
        ", by hindsight " (report.tool) "."
    };
    let body = html! {
        table {
            @for file in files.iter().take(LISTED) {
                tr { td { (name(file.path)) } td { (file.state) ": " (plain::shown(&file.outcome.to_string())) } td { code { (file.digest) } } }
            }
        }
        (omitted(files.len(), LISTED))
        dl {
            @for system in report.systems.iter().take(LISTED) { (complete(system, report.systems.len() > 1)) }
            dt { "Rules" } dd { code { (report.rules) } }
            @if !report.parameters.is_empty() {
                dt { "Thresholds" }
                dd {
                    @let set = thresholds(report);
                    "The defaults of " code { "hindsight explain" }
                    @if !set.is_empty() { ", except " code { (plain::shown(&set)) } }
                }
            }
        }
    };
    folded("Made from", &summary, &body)
}

/// Those that differ from the defaults: `CLUSTER_001 factor=2 floor=512MiB; CLUSTER_003 assets=1000`.
fn thresholds(report: &Report) -> String {
    let rules = Rules::default();
    let mut by_check: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (key, value) in &report.parameters {
        let (code, key) = key.split_once('.').unwrap_or(("", key));
        let (check, value) =
            (rules.checks().iter().find(|check| check.code == code), setting_in_words(value));
        let mut declared = check.into_iter().flat_map(|check| check.thresholds);
        if !declared.any(|it| it.key == key && it.default.to_string() == value) {
            by_check.entry(code).or_default().push(format!("{key}={value}"));
        }
    }
    let all = by_check.iter().map(|(code, settings)| format!("{code} {}", settings.join(" ")));
    all.collect::<Vec<_>>().join("; ")
}

/// The endpoints that answered every request, and how many requests that were.
fn complete(system: &SystemReport, is_named: bool) -> Markup {
    let rows = system.coverage.iter().filter(|row| row.gaps.is_empty());
    let rows: Vec<String> = rows.map(|row| format!("{} {}", row.endpoint, row.asked)).collect();
    html! {
        @if !rows.is_empty() {
            dt { "Complete" }
            dd { @if is_named { b { (name(&system.system)) } ": " } (plain::shown(&rows.join(", "))) }
        }
    }
}
