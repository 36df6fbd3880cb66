//! Marks in the curve of a finding: when its root cause began, and what changed shortly before.

use maud::{Markup, html};

use super::Page;
use super::axis::percent;
use super::curve::HEIGHT;
use super::inline::{colour, says};
use crate::incident::Node;
use nats_hindsight_analyzer::report::Finding;

pub(super) struct Marker<'a> {
    node: Node<'a>,
    /// Otherwise nothing but the time ties it to the finding.
    is_cause: bool,
}

/// What had begun before the recording has no place on the axis, and is left out.
pub(super) fn of<'a>(page: &Page<'a>, finding: &Finding) -> Vec<Marker<'a>> {
    let root = finding.root_cause.as_ref().and_then(|root| page.causes.node(&root.id));
    let changes = page.causes.precedents(root.unwrap_or(Node::Finding(finding)).id());
    changes
        .into_iter()
        .map(|node| Marker { node, is_cause: false })
        .chain(root.map(|node| Marker { node, is_cause: true }))
        .filter(|marker| page.axis.at_time(marker.node.began().millis) > 0.0)
        .collect()
}

/// An upright line through the curve for each.
pub(super) fn lines(page: &Page<'_>, markers: &[Marker<'_>]) -> Markup {
    html! {
        @for Marker { node, is_cause } in markers {
            @let x = percent(page.axis.at_time(node.began().millis));
            line x1=(x) x2=(x) y1="4" y2=(HEIGHT) class="ink trigger" stroke=(colour("ink"))
                stroke-dasharray=[(!is_cause).then_some("2 3")] {}
            (pointer(&x, *is_cause))
        }
    }
}

/// A triangle that points down at a place. It is filled for a cause.
pub(super) fn pointer(x: &str, is_cause: bool) -> Markup {
    html! {
        svg x=(x) overflow="visible" {
            path d="M-4-3h8l-4 7z" class="ink" stroke=(colour("ink")) fill=(if is_cause { colour("ink") } else { "none" }) {}
        }
    }
}

/// What the lines mean.
pub(super) fn captions(page: &Page<'_>, markers: &[Marker<'_>]) -> Markup {
    html! {
        @for Marker { node, is_cause } in markers {
            p class="soft" {
                @if *is_cause { "▼ Cause, " } @else { "▽ Shortly before, " }
                (node.began().words(page.system)) ": " (says(node.says()))
            }
        }
    }
}
