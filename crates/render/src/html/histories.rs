//! What ran when: servers and services on the time axis. Those with the same history share a row.

use std::collections::{BTreeMap, BTreeSet};

use maud::{Markup, html};

use super::axis::{Axis, percent};
use super::bars::{bar, block};
use super::inline::{colour, name, says};
use super::{Page, notes};
use nats_hindsight_analyzer::report::{
    Sentence, ServerHistory, ServerRun, ServiceRun, SystemReport,
};
use nats_hindsight_analyzer::words::count;

/// Most rows; further ones are counted.
const ROWS: usize = 60;
/// Most names in a row, and one more if it is the last.
const NAMES: usize = 3;
/// With more rows than this, servers of different clusters share one.
const APART: usize = 12;
/// Height of a bar.
const HEIGHT: u32 = 14;

/// Servers with the same history.
struct Alike<'a> {
    clusters: BTreeSet<&'a str>,
    servers: Vec<&'a str>,
    runs: &'a [ServerRun],
}

pub(super) fn servers(page: &Page<'_>) -> Markup {
    let Page { system, axis, .. } = page;
    let mut rows = alike(system, |history| &history.cluster);
    if rows.len() > APART {
        rows = alike(system, |_| "");
    }
    // Those that changed stand above the many that did not.
    rows.sort_by_key(|row| row.runs.len() < 2);
    let usual = usual_version(system);
    let total = rows.len();
    let rows = rows.into_iter().take(page.room.of(ROWS)).map(|row| {
        let clusters: String = match row.clusters.len() {
            1 => row.clusters.iter().copied().collect(),
            several => format!("in {several} clusters"),
        };
        draw(&row.servers, &clusters, &server_bar(row.runs, &usual, axis), &now(row.runs))
    });
    section("Server versions and restarts", &rows.collect::<Vec<_>>(), total)
}

/// Puts servers together that changed at the same time in the same way.
fn alike(system: &SystemReport, part: fn(&ServerHistory) -> &str) -> Vec<Alike<'_>> {
    let mut groups: BTreeMap<(&str, String), Alike<'_>> = BTreeMap::new();
    for history in &system.servers {
        let key = (part(history), format!("{:?}", history.runs));
        let new = || Alike { clusters: BTreeSet::new(), servers: Vec::new(), runs: &history.runs };
        let group = groups.entry(key).or_insert_with(new);
        group.clusters.insert(&history.cluster);
        group.servers.push(&history.server);
    }
    groups.into_values().collect()
}

/// What a server runs at the end, and how often it restarted.
fn now(runs: &[ServerRun]) -> String {
    let (Some(first), Some(last)) = (runs.first(), runs.last()) else { return String::new() };
    let now = last.version.as_deref().filter(|_| last.state == "seen");
    let now = now.unwrap_or(in_state(last.state));
    match last.process.saturating_sub(first.process.max(1)) {
        0 => now.to_owned(),
        restarts => format!("{now}, {}", count(restarts, "restart", "restarts")),
    }
}

/// The state of a run in the words of an operator.
fn in_state(state: &str) -> &str {
    match state {
        "silent" => "not responding",
        "seen" => "running",
        state => state,
    }
}

fn usual_version(system: &SystemReport) -> String {
    let runs = system.servers.iter().flat_map(|history| &history.runs);
    let mut epochs: BTreeMap<&str, usize> = BTreeMap::new();
    for run in runs {
        *epochs.entry(run.version.as_deref().unwrap_or_default()).or_default() +=
            run.to + 1 - run.from;
    }
    epochs
        .into_iter()
        .max_by_key(|(_, epochs)| *epochs)
        .map_or("", |(version, _)| version)
        .to_owned()
}

fn server_bar(runs: &[ServerRun], usual: &str, axis: &Axis) -> Markup {
    let next = |at: usize| runs.get(at + 1).map(|run| run.from);
    let shapes = html! {
        @for (at, run) in runs.iter().enumerate() {
            @let version = run.version.as_deref().unwrap_or_default();
            @let (from, to) = (axis.at(run.from), axis.at(next(at).unwrap_or(run.to)));
            @match run.state {
                "seen" => {
                    @let class = if version == usual { "usual" } else { "other" };
                    (block(from, to.max(from + 0.5), HEIGHT, class, colour(class)))
                    @if to - from > 10.0 { text x=(percent(from + 0.5)) y="15" { (name_text(version)) } }
                    @if run.process > 1 && at > 0 && runs[at - 1].process != run.process {
                        svg x=(percent(from)) overflow="visible" { rect x="-1" width="2" y="1" height="20" class="ink" fill=(colour("ink")) {} }
                    }
                }
                "silent" => (block(from, to.max(from + 0.5), HEIGHT, "", "url(#hatch)")),
                _ => "",
            }
        }
    };
    bar(axis, &shapes)
}

fn name_text(text: &str) -> String {
    nats_hindsight_analyzer::plain::cut(text, 16)
}

pub(super) fn services(page: &Page<'_>) -> Markup {
    let Page { system, axis, .. } = page;
    let mut services: Vec<_> = system.services.iter().collect();
    services.sort_by_key(|history| history.runs.len() < 2);
    let rows = services.into_iter().take(page.room.of(ROWS)).map(|history| {
        let now = history.runs.last().map(|run| match run.state {
            "seen" => in_words(&run.instances),
            "none" => "no instances".to_owned(),
            state => in_state(state).to_owned(),
        });
        let bar = service_bar(&history.runs, axis);
        draw(&[&history.service], &history.account, &bar, &now.unwrap_or_default())
    });
    section("Service instances", &rows.collect::<Vec<_>>(), system.services.len())
}

/// `2 × 1.2.0, 1 × 1.3.0`.
fn in_words(instances: &BTreeMap<String, usize>) -> String {
    let words: Vec<String> =
        instances
            .iter()
            .map(|(version, count)| {
                if version.is_empty() { count.to_string() } else { format!("{count} × {version}") }
            })
            .collect();
    words.join(", ")
}

/// A stack whose heights are the shares of the versions, so that a rollout is seen as a step.
fn service_bar(runs: &[ServiceRun], axis: &Axis) -> Markup {
    let next = |at: usize| runs.get(at + 1).map(|run| run.from);
    let shapes = html! {
        @for (at, run) in runs.iter().enumerate() {
            @let (from, to) = (axis.at(run.from), axis.at(next(at).unwrap_or(run.to)));
            @let width = percent((to - from).max(0.5));
            @let total = run.instances.values().sum::<usize>().max(1) as f64;
            @match run.state {
                "seen" => {
                    @for (place, (below, count)) in stack(&run.instances).into_iter().enumerate() {
                        @let class = if place % 2 == 0 { "usual" } else { "other" };
                        @let y = format!("{:.1}", 4.0 + below as f64 / total * 14.0);
                        @let height = format!("{:.1}", count as f64 / total * 14.0);
                        rect x=(percent(from)) width=(width) y=(y) height=(height) class=(class) fill=(colour(class)) {}
                    }
                    @if to - from > 14.0 && run.instances.len() == 1 { text x=(percent(from + 0.5)) y="15" { (name_text(&in_words(&run.instances))) } }
                }
                "silent" | "unknown" => (block(from, to.max(from + 0.5), HEIGHT, "", "url(#hatch)")),
                _ => "",
            }
        }
    };
    bar(axis, &shapes)
}

/// How many instances lie below each version, and how many it has.
fn stack(instances: &BTreeMap<String, usize>) -> Vec<(usize, usize)> {
    let mut below = 0;
    let mut stack = Vec::new();
    for count in instances.values() {
        stack.push((below, *count));
        below += count;
    }
    stack
}

fn section(title: &str, rows: &[Markup], total: usize) -> Markup {
    html! {
        @if total > 0 {
            div class="row head minor" { span {} h4 { (title) } }
            @for row in rows { (row) }
            (notes::omitted(total, rows.len()))
        }
    }
}

fn draw(names: &[&str], owner: &str, bar: &Markup, now: &str) -> Markup {
    html! {
        div class="row" {
            span {}
            span class="names" { (says(&Sentence::default().names(names, NAMES))) " " span class="soft" { (name(owner)) } }
            (bar)
            span class="soft" { (name(now)) }
        }
    }
}
