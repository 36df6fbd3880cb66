//! Bars on the time axis. They fit any width without a script: all places are in percent.

use std::collections::BTreeSet;

use maud::{Markup, html};

use super::axis::{Axis, percent};
use super::inline::{colour, mark};
use nats_hindsight_analyzer::report::{EpochRow, Line, Mark, Pause, Severity, SystemReport, runs};
use nats_hindsight_analyzer::words::{duration_ms, known, minute_beside, second};

/// Height of a bar by severity, so that severity is more than a colour.
pub(super) fn height(word: &str) -> u32 {
    match word {
        "critical" => 12,
        "warning" => 8,
        _ => 5,
    }
}

/// A rectangle between two places.
pub(super) fn block(from: f64, to: f64, height: u32, class: &str, fill: &str) -> Markup {
    html! {
        rect x=(percent(from)) width=(percent((to - from).max(0.0))) y=(11 - height / 2)
            height=(height) class=[Some(class).filter(|class| !class.is_empty())] fill=(fill) {}
    }
}

/// A bar on the axis, with the lines of the epochs behind it.
pub(super) fn bar(axis: &Axis, shapes: &Markup) -> Markup {
    html! {
        @if !axis.is_moment() {
            svg class="bar" width="100%" height="22" {
                @if axis.has_dots() { use href=(format!("#{}", axis.grid())) {} }
                (shapes)
            }
        }
    }
}

/// The lines behind all bars: one for each epoch, and a shade where nothing was recorded.
pub(super) fn grid(system: &SystemReport, axis: &Axis) -> Markup {
    html! {
        @if axis.has_dots() && !axis.is_moment() {
            svg width="0" height="0" class="defs" aria-hidden="true" {
                defs {
                    g id=(axis.grid()) {
                        @for pause in &system.pauses {
                            @let (from, to) = (axis.at(pause.after), axis.at(pause.before));
                            rect x=(percent(from)) width=(percent(to - from)) height="22" class="usual" fill=(colour("usual")) opacity=".5" {}
                        }
                        @for epoch in 0..axis.epochs() {
                            @let at = percent(axis.at(epoch));
                            line x1=(at) x2=(at) y2="22" class="line" stroke=(colour("line")) {}
                        }
                    }
                }
            }
        }
    }
}

/// The lane of the epochs: full dots are complete, rings are not. Long pauses are hatched.
pub(super) fn epochs(system: &SystemReport, axis: &Axis) -> Markup {
    let incomplete: BTreeSet<usize> =
        system.epochs.iter().filter(|epoch| !epoch.complete).map(|epoch| epoch.index).collect();
    html! {
        svg class="bar lane" width="100%" height="22" data-scale=(axis.scale()) {
            @for (from, to) in axis.spans(system.pauses.iter().map(|pause| [pause.after, pause.before])) {
                (block(from, to, 22, "", "url(#hatch)"))
            }
            @for pause in &system.pauses {
                @if axis.at(pause.before) - axis.at(pause.after) > 14.0 {
                    text x=(percent(f64::midpoint(axis.at(pause.after), axis.at(pause.before)))) y="15"
                        text-anchor="middle" { (duration_ms(pause.ms)) }
                }
            }
            @if system.lacks_state() {
                (block(0.0, 100.0, 2, "ink", colour("ink")))
            } @else if axis.has_dots() {
                @for epoch in &system.epochs { (dot(epoch, axis)) }
            } @else {
                (block(0.0, 100.0, 2, "ink", colour("ink")))
                @for (from, to) in axis.spans(runs(&incomplete)) { (block(from, to, 8, "ring", "#fff")) }
            }
        }
    }
}

fn dot(epoch: &EpochRow, axis: &Axis) -> Markup {
    let (class, fill) = if epoch.complete { ("ink", colour("ink")) } else { ("ring", "#fff") };
    let time = known(&epoch.time).map(second);
    html! {
        circle cx=(percent(axis.at(epoch.index))) cy="11" r="4" class=(class) fill=(fill)
            stroke=(colour("ink")) stroke-width="2" data-at=[time] {
            title { @if let Some(time) = time { (time.replace('T', " ")) " UTC" } @else { "Time unknown" } }
        }
    }
}

/// The times below the headings.
pub(super) fn times(system: &SystemReport, axis: &Axis) -> Markup {
    let first = system.epochs.first().map_or("", |epoch| epoch.time.as_str());
    let label = |epoch: usize| {
        let time = system.epochs.get(epoch).map_or("", |epoch| epoch.time.as_str());
        minute_beside(time, first)
    };
    let anchor = |epoch: usize| match epoch {
        0 => "start",
        epoch if epoch + 1 == axis.epochs() => "end",
        _ => "middle",
    };
    html! {
        svg class="bar" width="100%" height="22" {
            @for epoch in axis.labels() {
                @let anchor = anchor(epoch);
                text x=(percent(axis.at(epoch))) y="15" text-anchor=(anchor) class=(anchor) { (label(epoch)) }
            }
        }
    }
}

/// The bar of a row of findings. Pale: it began or ended somewhere in here. Outline: open, but out of
/// sight.
pub(super) fn finding(system: &SystemReport, line: &Line, axis: &Axis) -> Markup {
    let marks = &line.marks;
    let is_bad = |mark: &&Mark| !matches!(mark.2, "ok" | "unknown");
    let word = line.severity.as_str();
    let lasts = !line.momentary;
    let open_end = marks.last().is_some_and(|mark| mark.2 != "ok") && line.is_current() && lasts;
    let open_start = marks.first().as_ref().is_some_and(is_bad) && lasts;
    let shapes = html! {
        @for (at, mark) in marks.iter().enumerate() {
            @if is_bad(&mark) {
                @if let Some(good) = good_before(marks, at) {
                    (step(axis, good, mark.0, mark.2, "pale"))
                }
                @if lasts {
                    @for (from, to, seen) in pieces(mark, &system.pauses) {
                        (step(axis, from, to, mark.2, if seen { "" } else { "outline" }))
                    }
                } @else if mark.0 < mark.1 { (step(axis, mark.0, mark.1, mark.2, "pale")) }
                @if let Some(after) = marks.get(at + 1).filter(|_| lasts) {
                    (step(axis, mark.1, after.0, mark.2, if after.2 == "ok" { "pale" } else { "" }))
                }
                (tick(axis, mark.0, mark.2))
                @if mark.0 < mark.1 { (tick(axis, mark.1, mark.2)) }
            } @else if mark.2 == "unknown" {
                (unknown(axis, marks, at, lasts.then_some(word)))
            }
        }
        @if open_end { (arrow(100, "later", word)) }
        @if open_start { (arrow(0, "earlier", word)) }
    };
    bar(axis, &shapes)
}

/// Epochs that could not be judged. Nothing is drawn where a finding may have begun, because that is pale
/// already. `lasting` is the severity of a finding that may go on unseen.
fn unknown(axis: &Axis, marks: &[Mark], at: usize, lasting: Option<&str>) -> Markup {
    let (mark, next) = (&marks[at], marks.get(at + 1));
    let end = next.map_or(mark.1, |next| next.0);
    let begins = next.is_some_and(|next| next.2 != "ok") && good_before(marks, at).is_some();
    html! {
        @if let Some(word) = lasting.filter(|_| is_hidden(marks, at)) { (step(axis, mark.0, end, word, "outline")) }
        @else if !begins {
            (block(axis.at(mark.0), axis.at(end).max(axis.at(mark.0) + 0.5), 8, "", "url(#hatch)"))
        }
    }
}

/// An arrow at an end of the axis: it began earlier, or lasts longer.
fn arrow(at: u32, shape: &str, word: &str) -> Markup {
    html! {
        svg x=(format!("{at}%")) overflow="visible" {
            use href=(format!("#{shape}")) class=(word) stroke=(colour(word)) {}
        }
    }
}

/// The last epoch before a run in which the subject was good, if it may have turned bad at any time
/// since.
fn good_before(marks: &[Mark], at: usize) -> Option<usize> {
    let before = marks[..at].iter().rev().find(|mark| mark.2 != "unknown");
    before.filter(|mark| mark.2 == "ok").map(|mark| mark.1)
}

/// The meaning of the bars.
pub(super) fn legend() -> Markup {
    let sample = |bar: Markup, text: &str| {
        html! { span { svg width="34" height="14" { (bar) } " " (text) } }
    };
    let fill = colour("critical");
    html! {
        p class="legend soft" {
            (sample(html! {
                rect width="34" height="10" y="2" class="critical" fill=(fill) opacity=".3" {}
            }, "began or ended in this interval"))
            (sample(html! { rect width="34" height="14" fill="url(#hatch)" {} }, "no data (long pauses are shortened)"))
            (sample(html! {
                rect x="1" width="32" height="10" y="2" class="warning" fill="none" stroke=(colour("warning")) stroke-dasharray="3 2" {}
            }, "open, but not observed"))
            (sample(html! { rect x="16" width="2" height="14" class="ink" fill=(colour("ink")) {} }, "restart"))
            span { (mark(Severity::Warning, false)) " resolved" }
        }
    }
}

/// Whether an unknown run lies behind a finding that had not ended.
fn is_hidden(marks: &[Mark], at: usize) -> bool {
    marks[..at].last().is_some_and(|before| before.2 != "ok")
}

/// A run cut at the pauses in which nothing was recorded.
fn pieces(mark: &Mark, pauses: &[Pause]) -> Vec<(usize, usize, bool)> {
    let mut pieces = Vec::new();
    let mut from = mark.0;
    for pause in pauses.iter().filter(|pause| (mark.0..mark.1).contains(&pause.after)) {
        pieces.push((from, pause.after, true));
        pieces.push((pause.after, pause.before, false));
        from = pause.before;
    }
    pieces.push((from, mark.1, true));
    pieces.retain(|(from, to, _)| from < to);
    pieces
}

fn step(axis: &Axis, from: usize, to: usize, word: &str, how: &str) -> Markup {
    let (from, to, height) = (axis.at(from), axis.at(to), height(word));
    html! {
        @match how {
            "pale" => rect x=(percent(from)) width=(percent(to - from)) y=(11 - height / 2) height=(height)
                class=(word) fill=(colour(word)) opacity=".3" {},
            "outline" => rect x=(percent(from)) width=(percent(to - from)) y=(11 - height / 2) height=(height)
                class=(word) fill="none" stroke=(colour(word)) stroke-dasharray="3 2" {},
            _ => (block(from, to, height, word, colour(word))),
        }
    }
}

/// An epoch in which it was seen, so that a single one is visible.
fn tick(axis: &Axis, epoch: usize, word: &str) -> Markup {
    html! {
        svg x=(percent(axis.at(epoch))) overflow="visible" {
            rect x="-2" width="4" y=(11 - height(word) / 2) height=(height(word)) class=(word)
                fill=(colour(word)) {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Axis, Mark, unknown};

    #[test]
    fn what_is_not_known_is_never_left_blank() {
        let axis = Axis::of_steps(&[1, 1, 1, 1]);
        let (ok, bad) = ("ok", "critical");
        let drawn = |before: &'static str, after: &'static str| {
            let marks = [Mark(0, 0, before), Mark(1, 2, "unknown"), Mark(3, 4, after)];
            unknown(&axis, &marks, 1, Some(bad)).into_string()
        };
        assert!(drawn(ok, ok).contains("url(#hatch)"));
        assert!(drawn(bad, ok).contains("stroke-dasharray"));
        assert!(drawn(bad, bad).contains("stroke-dasharray"));
        assert_eq!(drawn(ok, bad), "", "the finding draws its pale beginning here");
    }
}
