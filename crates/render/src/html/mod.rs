//! The report as one HTML file that needs nothing else, not even its own style and script.
//!
//! All text is in the page, and shapes carry their colours as attributes, because many viewers block
//! scripts and styles. Names are escaped by the template and never become addresses or markup.

mod advice;
mod axis;
mod bars;
mod chain;
mod changes;
mod curve;
mod details;
mod evidence;
mod findings;
mod head;
mod heaps;
mod histories;
mod inline;
mod logs;
mod map;
mod measure;
mod notes;
mod room;
mod story;
mod tables;
mod triggers;

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use maud::{DOCTYPE, Markup, PreEscaped, html};
use sha2::{Digest, Sha256};

use crate::incident::Causes;
use crate::overview;
pub use advice::advice;
use axis::Axis;
pub use changes::Changed;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Flag, Report, SystemReport};
use nats_hindsight_analyzer::words::minute_beside;
use room::Room;

const STYLE: &str = include_str!("style.css");
const SCRIPT: &str = include_str!("script.js");
/// Most systems that have a section of their own; the others have only their headline.
const SYSTEMS: usize = 1024;

/// What the parts of the section of one system share.
struct Page<'a> {
    report: &'a Report,
    system: &'a SystemReport,
    /// Tells the systems of a report apart in ids.
    number: usize,
    axis: Axis,
    room: &'a Room,
    /// The findings by id.
    findings: BTreeMap<&'a str, &'a Finding>,
    causes: Causes<'a>,
}

impl<'a> Page<'a> {
    fn new(report: &'a Report, system: &'a SystemReport, number: usize, room: &'a Room) -> Self {
        let findings =
            system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
        Self {
            report,
            system,
            number,
            axis: Axis::of(system, number),
            room,
            findings,
            causes: Causes::of(system),
        }
    }

    /// When an epoch began, as the report has it.
    fn start(&self, epoch: usize) -> &str {
        self.system.epochs.get(epoch).map_or("", |epoch| epoch.time.as_str())
    }

    /// The time of an epoch, with its date if the recording ends on another day.
    fn time(&self, epoch: usize) -> String {
        minute_beside(self.start(epoch), self.system.end())
    }

    /// ` at 18:42:27`: the moment that map and tables show, if the recording has more than one.
    fn shown_at(&self) -> String {
        let epoch = self.system.overview.epoch.filter(|_| !self.axis.is_moment());
        epoch.map_or_else(String::new, |epoch| format!(" at {}", self.time(epoch)))
    }

    /// The mark of a finding elsewhere on the page, as a link to it.
    fn flag(&self, flag: &Flag) -> Markup {
        let says =
            self.findings.get(flag.id.as_str()).map(|one| plain::shown(&one.says.to_string()));
        html! { a href=(format!("#f-{}", flag.id)) title=[says] { (inline::mark(flag.severity, flag.open)) } }
    }
}

/// The whole report.
pub fn render(report: &Report) -> String {
    render_with(report, &[])
}

/// The whole report, with marks where something changed. `changes` are in order.
pub fn render_with(report: &Report, changes: &[Changed]) -> String {
    Room::fit(|room| document(report, changes, room).into_string())
}

fn document(report: &Report, changes: &[Changed], room: &Room) -> Markup {
    let find = |label: &String| report.systems.iter().find(|system| system.system == *label);
    let systems: Vec<&SystemReport> = report.worst_first.iter().filter_map(find).collect();
    let title = match systems.as_slice() {
        [only] => format!("{}: {}", only.system, only.headline.says),
        several => overview::systems(several),
    };
    let in_full = room.of(SYSTEMS);
    let main = html! {
        @if systems.len() != 1 { (head::systems(&systems, in_full)) }
        @for (number, system) in systems.iter().take(in_full).enumerate() {
            (section(&Page::new(report, system, number, room), changes))
        }
        (notes::problems(report))
        (notes::made_from(report))
    };
    frame(&title, &main, &compact(SCRIPT))
}

/// A whole page around its content.
fn frame(title: &str, main: &Markup, script: &str) -> Markup {
    let style = compact(STYLE);
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(policy(&style, script));
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (plain::shown(title)) }
                style { (PreEscaped(&style)) }
            }
            body {
                (shapes())
                main { (main) }
                @if !script.is_empty() { script { (PreEscaped(script)) } }
            }
        }
    }
}

/// Style or script without indentation, line breaks, and comments that have a line of their own.
fn compact(source: &str) -> String {
    let lines = source.lines().map(str::trim);
    lines.filter(|line| !line.starts_with("//") && !line.starts_with("/*")).collect()
}

/// Nothing is fetched, and only our own style and script may run.
fn policy(style: &str, script: &str) -> String {
    let hash = |text: &str| format!("'sha256-{}'", STANDARD.encode(Sha256::digest(text)));
    format!("default-src 'none'; style-src {}; script-src {}", hash(style), hash(script))
}

/// Shapes that are used many times.
fn shapes() -> Markup {
    html! {
        svg width="0" height="0" class="defs" aria-hidden="true" {
            defs {
                pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)" {
                    rect width="1.5" height="6" fill="#c3cad2" class="h" {}
                }
                path id="critical" d="M8 1l7 7-7 7-7-7z" {}
                path id="warning" d="M8 2l7 12H1z" {}
                circle id="info" cx="8" cy="8" r="4" {}
                path id="good" d="M2 8l4 4 8-9" fill="none" stroke-width="2" {}
                path id="later" d="M5 6l4 5-4 5" fill="none" stroke-width="2" {}
                path id="earlier" d="M-5 6l-4 5 4 5" fill="none" stroke-width="2" {}
            }
        }
    }
}

fn section(page: &Page<'_>, changes: &[Changed]) -> Markup {
    let changes = changes::by_epoch(page.system, changes);
    let grids = tables::grids(page);
    let has_rest = grids.iter().any(|grid| grid.rest.is_some());
    html! {
        section.moment[page.axis.is_moment()] id=(format!("s-{}", page.number)) {
            (head::section(page))
            (story::section(page))
            (bars::grid(page.system, &page.axis))
            (chain::section(page))
            @if has_rest || !page.system.events.is_empty() { (findings::filter(page.system)) }
            (findings::section(page, &changes::row(&changes, &page.axis)))
            // Of one moment, the tables say all that the histories do.
            @if grids.is_empty() || !page.axis.is_moment() {
                (histories::servers(page))
                (histories::services(page))
            }
            @if !page.axis.is_moment() { (bars::legend()) }
            (notes::unproven(page.system))
            (tables::worst_moment(page))
            (map::section(page))
            @for grid in &grids { (tables::section(page, grid)) }
            (notes::exceptions(page.system))
            footer {
                (changes::list(page, &changes))
                (heaps::section(page.system))
                (logs::section(page.system))
                (notes::platform(page.system))
                (notes::checks(page))
            }
        }
    }
}
