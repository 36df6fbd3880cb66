//! An open finding: what it is, its number over time, why it matters and what to do.

use maud::{Markup, html};

use super::inline::{command, in_full, name, says};
use super::{Page, evidence, measure};
use crate::subject;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Sentence};

/// The place of a finding among those of its row, which share their sentence and why they matter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Only,
    First,
    Further,
}

pub(super) fn finding(page: &Page<'_>, finding: &Finding, place: Place) -> Markup {
    let why = finding.why.as_deref().filter(|_| place != Place::Further);
    let what = html! {
        p {
            @if place != Place::Only { b { (name(&subject::name(&finding.subject))) } ": " }
            // A summary may begin with a name, which keeps its case.
            (plain::shown(&finding.summary))
        }
        @if let Some(why) = why { h4 { "Why it matters" } p { (says(&Sentence::from(why))) } }
    };
    html! {
        div class="body" id=(format!("f-{}", finding.id)) {
            @if let Some(measure) = &finding.measure {
                div class="words" { (what) (steps(finding)) }
                (measure::figure(page, measure, finding.weight().as_str()))
            } @else {
                div class="words" { (what) }
                div class="figure bare" { div { (steps(finding)) } }
            }
            (evidence::folded(page, finding))
        }
    }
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
