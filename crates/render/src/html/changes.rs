//! What changed along the recording: marks on the time axis, and a list of them.

use jiff::Timestamp;
use maud::{Markup, html};

use super::Page;
use super::axis::{Axis, NARROWEST, percent};
use super::bars::bar;
use super::inline::{colour, says};
use super::notes::folded;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Sentence, SystemReport};
use nats_hindsight_analyzer::words::{count, second};

/// Most changes that a mark names, and most in the list.
const NAMED: usize = 12;
const LISTED: usize = 300;

/// Something that changed.
#[derive(Clone, Debug)]
pub struct Changed {
    /// Label of the system.
    pub system: String,
    /// Start of the first epoch that shows it.
    pub time: Timestamp,
    /// What changed, in one sentence.
    pub says: Sentence,
}

/// The changes of a system, by the epoch that shows them first.
pub(super) type ByEpoch<'a> = Vec<(usize, Vec<&'a Changed>)>;

pub(super) fn by_epoch<'a>(system: &SystemReport, all: &'a [Changed]) -> ByEpoch<'a> {
    let time = |text: &str| text.parse::<Timestamp>().unwrap_or_default();
    let times: Vec<Timestamp> = system.epochs.iter().map(|epoch| time(&epoch.time)).collect();
    let mut found: ByEpoch<'a> = Vec::new();
    for one in all.iter().filter(|one| one.system == system.system) {
        let epoch = times.partition_point(|time| *time < one.time);
        match found.last_mut() {
            Some((last, changes)) if *last == epoch => changes.push(one),
            _ => found.push((epoch, vec![one])),
        }
    }
    found
}

/// The row of marks. There is none if nothing changed.
pub(super) fn row(changes: &ByEpoch<'_>, axis: &Axis) -> Markup {
    let total: usize = changes.iter().map(|(_, changes)| changes.len()).sum();
    // Marks that would cover each other are one.
    let mut marks: Vec<(f64, Vec<&Changed>)> = Vec::new();
    for (epoch, changes) in changes {
        match marks.last_mut() {
            Some((at, all)) if axis.at(*epoch) - *at < NARROWEST => all.extend(changes),
            _ => marks.push((axis.at(*epoch), changes.clone())),
        }
    }
    let shapes = html! {
        @for (at, changes) in &marks {
            svg x=(percent(*at)) overflow="visible" {
                rect x="-2" y="3" width="4" height="16" class="ink" fill=(colour("ink")) {
                    title { (titled(changes)) }
                }
            }
        }
    };
    html! {
        @if total > 0 {
            div class="row context" {
                span {}
                span { "What changed" }
                (bar(axis, &shapes))
                span class="soft" { (count(total, "change", "changes")) }
            }
        }
    }
}

fn titled(changes: &[&Changed]) -> String {
    let named = changes.iter().take(NAMED).map(|one| plain::shown(&one.says.to_string()));
    let mut lines: Vec<String> = named.collect();
    if changes.len() > NAMED {
        lines.push(format!("and {} more", changes.len() - NAMED));
    }
    lines.join("\n")
}

/// The same as a list, for readers who cannot point at a mark.
pub(super) fn list(page: &Page<'_>, changes: &ByEpoch<'_>) -> Markup {
    let all =
        changes.iter().flat_map(|(epoch, changes)| changes.iter().map(move |one| (epoch, one)));
    let (total, most) = (all.clone().count(), page.room.of(LISTED));
    let list = html! {
        @for (epoch, one) in all.take(most) {
            p { span class="soft" { (second(page.start(*epoch)).replace('T', " ")) } " " (says(&one.says)) }
        }
        @if total > most {
            p class="soft" { code { "hindsight timeline" } " lists the other " (total - most) "." }
        }
    };
    let summary = html! { (count(total, "change", "changes")) " between epochs." };
    html! { @if total > 0 { (folded("Changes", &summary, &list)) } }
}
