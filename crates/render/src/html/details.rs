//! An open finding: what it is, its number over time, why it matters and what to do.

use maud::{Markup, html};

use super::inline::{command, in_full, name, prose};
use super::{Page, evidence, measure};
use crate::subject;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Piece};
use nats_hindsight_analyzer::words::capital;

/// The place of a finding among those of its row, which share their sentence and why they matter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Only,
    First,
    Further,
}

pub(super) fn finding(page: &Page<'_>, finding: &Finding, place: Place) -> Markup {
    let why = finding.why.as_deref().filter(|_| place != Place::Further);
    // A summary is in the present tense.
    let is_past = !finding.is_current() && !finding.momentary;
    let what = html! {
        p {
            @if place != Place::Only {
                b { (name(&capital(&subject::name(&finding.subject)))) }
                @if is_past { ", when last seen" } ": " (plain::shown(&finding.summary))
            } @else if is_past { "When last seen: " (plain::shown(&finding.summary)) }
            @else { (plain::shown(&summary(finding))) }
            @if !finding.summary.ends_with('.') { "." }
        }
        @if let Some(why) = why { h4 { "Why it matters" } p { (prose(why)) } }
    };
    html! {
        div class="body" id=(format!("f-{}", finding.id)) {
            @if let Some(measure) = &finding.measure {
                div class="words" { (what) (steps(finding)) }
                (measure::figure(page, finding, measure))
            } @else {
                div class="words" { (what) }
                div class="figure bare" { div { (steps(finding)) } }
            }
            (evidence::folded(page, finding))
        }
    }
}

/// The summary with a capital letter, unless its first word could be a name or a setting.
fn summary(finding: &Finding) -> String {
    let first = finding.summary.split(' ').next().unwrap_or_default();
    let is_word = first.chars().all(|c| c.is_ascii_lowercase());
    let is_name = finding.subject.short_name() == first
        || finding
            .says
            .pieces()
            .iter()
            .any(|piece| matches!(piece, Piece::Name(name) if name.starts_with(first)))
        || finding.details.to_string().contains(&format!("\"{first}\""));
    if is_word && !is_name { capital(&finding.summary) } else { finding.summary.clone() }
}

fn steps(finding: &Finding) -> Markup {
    html! {
        @if !finding.steps.is_empty() { h4 { "What to do" } }
        @for (at, step) in finding.steps.iter().enumerate() {
            p { (in_full(step)) }
            @if let Some(run) = finding.commands.get(at) { (command(run)) }
        }
    }
}
