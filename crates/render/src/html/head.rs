//! The top of a page: the headline, and one line on what the system consists of.

use maud::{Markup, html};

use super::Page;
use super::inline::{mark, name, says};
use crate::overview;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Piece, Sentence, SystemReport};

/// The headlines of several systems, the worst first. The first `in_full` of them have a section to link to.
pub(super) fn systems(systems: &[&SystemReport], in_full: usize) -> Markup {
    html! {
        h1 {
            @if systems.is_empty() { "No epoch could be read." }
            @else { (overview::systems(systems)) }
        }
        ul class="systems" {
            @for (at, system) in systems.iter().take(super::SYSTEMS).enumerate() {
                @let headline = &system.headline;
                li {
                    @match headline.severity {
                        Some(severity) => (mark(severity, headline.open)),
                        None => span class="soft" { @if !headline.complete { "?" } },
                    }
                    a href=[(at < in_full).then(|| format!("#s-{at}"))] { (name(&system.system)) } " "
                    span { (says(&headline.says)) }
                }
            }
        }
        @if systems.len() > in_full {
            p class="soft" {
                "This page has room for " (in_full) " of them. To see another, use " code { "--system NAME" } "."
            }
        }
    }
}

pub(super) fn section(page: &Page<'_>) -> Markup {
    let system = page.system;
    let headline = &system.headline;
    let recorded = overview::recorded(system);
    html! {
        p class="soft" {
            @if let Some(time) = recorded.strip_prefix(&format!("{}, ", system.system)) {
                b { (name(&system.system)) } " " (time)
            } @else if page.report.systems.len() > 1 {
                b { (name(&system.system)) } " " (recorded)
            } @else { (recorded) }
        }
        h2 class="says" { (says(&headline.says)) }
        @if !headline.also.is_empty() { p class="also" { (says(&headline.also)) } }
        @if !system.overview.parts.is_empty() {
            p class="parts" {
                @for (at, part) in system.overview.parts.iter().enumerate() {
                    @if at > 0 { " " i aria-hidden="true" { "|" } " " }
                    span { (counted(part)) }
                }
            }
        }
    }
}

/// A part of the system line, with the numbers in its words in bold.
fn counted(part: &Sentence) -> Markup {
    html! {
        @for piece in part.pieces() {
            @match piece {
                Piece::Name(text) => b { (name(text)) },
                Piece::Text(text) => @for word in plain::shown(text).split_inclusive([' ', '(']) {
                    @if word.starts_with(|c: char| c.is_ascii_digit()) { b { (word) } } @else { (word) }
                },
            }
        }
    }
}
