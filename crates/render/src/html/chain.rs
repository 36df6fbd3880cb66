//! The incident of the headline on the time axis, from its trigger to its impact, with the evidence of each link.

use maud::{Markup, html};

use super::axis::{merged, percent};
use super::inline::{colour, in_full, name, says};
use super::{Page, bars, evidence, triggers};
use crate::incident::{Chain, Node, Stage, Time};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{CauseLink, Flag, Severity};
use nats_hindsight_analyzer::words::quantity;

pub(super) fn section(page: &Page<'_>) -> Markup {
    let Some(chain) = page.causes.chain() else { return html! {} };
    html! {
        div class="incident" {
            div class="row head" {
                span {}
                h3 { "From cause to impact" }
                (bars::times(page.system, &page.axis))
                span class="soft" { (plain::shown(&page.system.zone())) }
            }
            @for change in &chain.precedents { (precedent(page, *change)) }
            @for (at, one) in chain.stages.iter().enumerate() { (stage(page, &chain, at, one)) }
            @if chain.is_cut { p class="wide soft" { "Further effects are among the findings below." } }
        }
    }
}

fn precedent(page: &Page<'_>, change: Node<'_>) -> Markup {
    html! {
        div class="row context" {
            span {}
            span {
                (says(&change.says().capitalized())) br;
                small { "This came shortly before, but nothing else links it to the incident." }
            }
            (bars::bar(&page.axis, &periods(page, &[change], "ink")))
            span class="soft" { (change.began().words(page.system)) }
        }
    }
}

fn stage(page: &Page<'_>, chain: &Chain<'_>, index: usize, stage: &Stage<'_>) -> Markup {
    let place = |stage: &Stage<'_>| percent(page.axis.at_time(stage.began().millis));
    let word = stage.first.severity().map_or("ink", Severity::as_str);
    let shapes = html! {
        @if let Some((cause, _)) = stage.cause {
            // An effect may be seen before its cause is, but a link never leads back in time.
            @let from = percent(page.axis.at_time(chain.stages[cause].began().min(stage.began()).millis));
            g class="ink" stroke=(colour("ink")) {
                line x1=(from) x2=(from) y1="-12" y2="11" {}
                line x1=(from) x2=(place(stage)) y1="11" y2="11" {}
            }
        } @else { (triggers::pointer(&place(stage), true)) }
        (periods(page, &stage.nodes().collect::<Vec<_>>(), word))
    };
    html! {
        div class="row" {
            span {
                @if let Node::Finding(finding) = stage.first {
                    @let open = stage.ended().is_none() && !finding.momentary;
                    (page.flag(&Flag { id: finding.id.clone(), severity: finding.worst_severity, open }))
                }
            }
            span {
                (index + 1) ". " (says(&stage.says(page.system).capitalized())) br;
                small {
                    @if let Some((cause, how)) = stage.cause { (link(page, &chain.stages[cause], cause + 1, how)) }
                    (proof(stage))
                }
            }
            (bars::bar(&page.axis, &shapes))
            span class="soft" {
                (stage.began().words(page.system))
                @if let Some(end) = stage.ended() { br; "over " (end.words(page.system)) }
            }
        }
    }
}

/// What ties a stage to its cause, which has this number.
fn link(page: &Page<'_>, cause: &Stage<'_>, number: usize, link: &CauseLink) -> Markup {
    html! {
        @if link.restates { "How " (number) " showed itself. " }
        @else { "Follows from " (number) " (" (plain::shown(&link.relation)) "). " }
        @for other in page.causes.beside(cause, link) { "Also because " (says(other.says())) ". " }
    }
}

/// What shows that a stage happened.
fn proof(stage: &Stage<'_>) -> Markup {
    let backlogs = stage.nodes().filter_map(|node| match node {
        Node::Trigger(trigger) => trigger.backlog,
        Node::Finding(_) => None,
    });
    html! {
        @match stage.first {
            Node::Finding(finding) => {
                a href=(format!("#f-{}", finding.id)) { "Evidence" } (name(&evidence::sources(finding)))
            }
            Node::Trigger(trigger) => {
                @if trigger.planned { "Planned work. " }
                (in_full(&trigger.detail))
            }
        }
        @if let Some(most) = backlogs.max() { " Up to " (quantity(most, "message", "messages")) " behind." }
    }
}

/// When they lasted. As in the bars of findings, pale means that one began or ended somewhere in there.
fn periods(page: &Page<'_>, nodes: &[Node<'_>], word: &str) -> Markup {
    let axis = &page.axis;
    let (mut certain, mut possible) = (Vec::new(), Vec::new());
    for node in nodes {
        let (from, to) = (axis.at_time(node.began().millis), axis.at_time(node.last_seen().millis));
        let latest = match node {
            Node::Trigger(trigger) if trigger.until.is_none() => 100.0,
            Node::Trigger(_) => to,
            Node::Finding(finding) => axis.at_time(Time::by(finding.last_seen.when()).millis),
        };
        certain.push((from, to));
        possible.push((
            node.not_yet().map_or(from, |time| axis.at_time(time.millis)),
            node.ended().map_or(latest, |time| axis.at_time(time.millis)),
        ));
    }
    let blocks = |mut spans: Vec<(f64, f64)>| {
        spans.sort_by(|a, b| a.0.total_cmp(&b.0));
        html! { @for (from, to) in merged(spans) { (bars::block(from, to, bars::height(word).max(8), word, colour(word))) } }
    };
    let pauses = page.system.pauses.iter().map(|pause| [pause.after, pause.before]);
    html! {
        g opacity=".3" { (blocks(possible)) }
        (blocks(certain))
        @for (from, to) in axis.spans(pauses) { (bars::block(from, to, 22, "", "url(#hatch)")) }
    }
}
