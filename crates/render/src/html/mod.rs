//! The report as one HTML file that needs nothing else, not even its own style and script.
//!
//! All text is in the page, and shapes carry their colours as attributes, because many viewers block
//! scripts and styles. Names are escaped by the template and never become addresses or markup.

mod axis;
mod bars;
mod changes;
mod details;
mod findings;
mod histories;
mod notes;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use maud::{DOCTYPE, Markup, PreEscaped, html};
use sha2::{Digest, Sha256};

use crate::overview;
use axis::Axis;
pub use changes::Changed;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Headline, Piece, Report, Sentence, Severity, SystemReport};
use nats_hindsight_analyzer::words::capital;
use nats_hindsight_analyzer::words::{count, time_range};

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("script.js");

/// The whole report.
pub fn render(report: &Report) -> String {
    render_with(report, &[])
}

/// The whole report, with marks where something changed. `changes` are in order.
pub fn render_with(report: &Report, changes: &[Changed]) -> String {
    let find = |label: &String| report.systems.iter().find(|system| system.system == *label);
    let systems: Vec<&SystemReport> = report.worst_first.iter().filter_map(find).collect();
    let title = match systems.as_slice() {
        [only] => format!("{}: {}", only.system, only.headline.says),
        several => overview::systems(several),
    };
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(policy());
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (plain::shown(&title)) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                (shapes())
                main {
                    @if systems.len() != 1 { (list(&systems)) }
                    @for (at, system) in systems.iter().enumerate() {
                        (page_of(report, system, at, changes))
                    }
                    (notes::problems(report))
                    (notes::made_from(report))
                }
                script { (PreEscaped(SCRIPT)) }
            }
        }
    };
    page.into_string()
}

/// Nothing is fetched, and only our own style and script may run.
fn policy() -> String {
    let hash = |text: &str| format!("'sha256-{}'", STANDARD.encode(Sha256::digest(text)));
    format!("default-src 'none'; style-src {}; script-src {}", hash(STYLE), hash(SCRIPT))
}

/// Shapes that are used many times.
fn shapes() -> Markup {
    html! {
        svg width="0" height="0" aria-hidden="true" {
            defs {
                pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)" {
                    rect width="1.5" height="6" fill="#c3cad2" class="h" {}
                }
                path id="critical" d="M8 1l7 7-7 7-7-7z" {}
                path id="warning" d="M8 2l7 12H1z" {}
                circle id="info" cx="8" cy="8" r="4" {}
                path id="later" d="M1 5l5 6-5 6" fill="none" stroke-width="2" {}
                path id="earlier" d="M-1 5l-5 6 5 6" fill="none" stroke-width="2" {}
            }
        }
    }
}

/// The headlines of several systems, the worst first.
fn list(systems: &[&SystemReport]) -> Markup {
    html! {
        h1 {
            @if systems.is_empty() { "No epoch could be read." }
            @else { (overview::systems(systems)) }
        }
        ul class="systems" {
            @for (at, system) in systems.iter().enumerate() {
                @let headline = &system.headline;
                li {
                    @match headline.severity {
                        Some(severity) => (mark(severity)),
                        None => span class="soft" { @if !headline.complete { "?" } },
                    }
                    a href=(format!("#s-{at}")) { (name(&system.system)) }
                    span { (says(&headline.says)) }
                }
            }
        }
    }
}

fn page_of(report: &Report, system: &SystemReport, at: usize, changes: &[Changed]) -> Markup {
    let axis = Axis::of(system, at);
    let changes = changes::by_epoch(system, changes);
    html! {
        section id=(format!("s-{at}")) {
            (head(system, at))
            (bars::grid(system, &axis))
            (findings::section(report, system, &axis, &changes::row(&changes, &axis)))
            (histories::servers(system, &axis))
            (histories::services(system, &axis))
            (bars::legend())
            (changes::list(system, &changes))
            (notes::unproven(system))
            (notes::not_seen(system, at))
            (notes::exceptions(system))
            (notes::checked(system))
        }
    }
}

fn head(system: &SystemReport, at: usize) -> Markup {
    let headline = &system.headline;
    let epochs = count(system.epochs.len(), "epoch", "epochs");
    let times = match (system.epochs.first(), system.epochs.last()) {
        (Some(first), Some(last)) => time_range(&first.time, &last.time) + ", ",
        _ => String::new(),
    };
    html! {
        p class="soft" { b { (name(&system.system)) } " " (times) (epochs) }
        h2 class="says" { (says(&headline.says)) }
        @if !headline.also.is_empty() { p class="also" { (says(&headline.also)) } }
        dl class="facts" { (facts(headline, at)) }
    }
}

fn facts(headline: &Headline, at: usize) -> Markup {
    let fact = |label: &str, value: Markup| html! { div { dt { (label) } dd { (value) } } };
    let not_seen = html! {
        @for (at, sentence) in headline.not_seen.iter().enumerate() {
            @if at > 0 { ". " }
            (says(&sentence.capitalized()))
        }
        @if !headline.complete { ". " a href=(format!("#n-{at}")) { "What that hides" } }
    };
    let Some(sure) = &headline.sure else {
        return html! {
            (fact("Looked at", says(&headline.looked_at.capitalized())))
            (fact("Judged", says(&headline.judged.capitalized())))
            @if !headline.first_step.is_empty() { (fact("Do first", says(&headline.first_step.capitalized()))) }
            (fact("Not seen", not_seen))
        };
    };
    let sure =
        html! { b { (capital(&sure.level.replace('_', " "))) } ": " (plain::shown(&sure.because)) };
    html! {
        (fact("Since", says(&headline.since.capitalized())))
        (fact("How sure", sure))
        (fact("Do first", says(&headline.first_step.capitalized())))
        (fact("Not seen", not_seen))
    }
}

/// A sentence with its names marked.
fn says(sentence: &Sentence) -> Markup {
    html! {
        @for piece in sentence.pieces() {
            @match piece {
                Piece::Text(text) => (text),
                Piece::Name(text) => b { (name(text)) },
            }
        }
    }
}

/// A name from the recording. `bdi` keeps its direction to itself.
fn name(text: &str) -> Markup {
    html! { bdi { (plain::shown(text)) } }
}

/// The mark of a severity. It differs in shape, too.
fn mark(severity: Severity) -> Markup {
    let word = severity.as_str();
    html! {
        svg class="mark" width="16" height="16" role="img" aria-label=(word) {
            use href=(format!("#{word}")) class=(word) fill=(colour(word)) {}
        }
    }
}

/// The colour of a shape where the style does not apply.
fn colour(word: &str) -> &'static str {
    match word {
        "critical" => "#b3261e",
        "warning" => "#c77700",
        "info" => "#2d6fb5",
        "other" => "#cfd6de",
        "ink" => "#59626e",
        "line" => "#e2e6ea",
        _ => "#edf0f3",
    }
}
