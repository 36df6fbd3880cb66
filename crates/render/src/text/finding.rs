//! One finding: what was found, since when, and the evidence.

use std::collections::BTreeMap;

use super::canvas::{Canvas, INDENT, LABEL, Tone};
use super::{details, timeline};
use crate::page;
use crate::subject::name_or_short_key;
use crate::value::{label, recorded, scalar};
use nats_hindsight_analyzer::report::{Evidence, Finding, Gap, SystemReport};
use nats_hindsight_analyzer::words::{
    at_least, at_most, began, between, clock, clock_beside, count, duration_ms, ended, epochs,
    is_unknown,
};

/// Facts shown; the rest is counted.
const EVIDENCE: usize = 4;
/// Changes shown; earlier ones are counted.
const CHANGES: usize = 6;

pub(super) fn draw(
    canvas: &mut Canvas,
    system: &SystemReport,
    finding: &Finding,
    parameters: &BTreeMap<String, String>,
) {
    title(canvas, finding);
    canvas.paragraph(INDENT, &finding.summary);
    time(canvas, system, finding);
    changes(canvas, finding);
    // The duration is already shown, below the time of the beginning.
    details::draw(canvas, INDENT, &finding.details_without_duration());
    evidence(canvas, finding);
    thresholds(canvas, finding, parameters);
    let sure = finding.sure.level.replace('_', " ");
    canvas.labelled(INDENT, "sure", &format!("{sure}: {}", finding.sure.because));
    steps(canvas, finding);
    canvas.labelled(INDENT, "more", &format!("hindsight explain {}", finding.code));
}

/// A finding of the same event as one that was drawn in full under another subject.
pub(super) fn draw_with(canvas: &mut Canvas, finding: &Finding, first: &str) {
    draw_short(canvas, finding);
    canvas.labelled(INDENT, "together", &format!("with {first}, see above"));
}

/// Only what was found, and when.
pub(super) fn draw_short(canvas: &mut Canvas, finding: &Finding) {
    title(canvas, finding);
    canvas.paragraph(INDENT, &finding.summary);
    if finding.momentary {
        return canvas.labelled(INDENT, "happened", &happened(finding));
    }
    canvas.labelled(INDENT, "began", &began(&finding.opened));
    if let Some(closed) = &finding.closed {
        canvas.labelled(INDENT, "ended", &ended(closed, &finding.last_seen));
    }
}

fn title(canvas: &mut Canvas, finding: &Finding) {
    let word = finding.severity.as_str().to_ascii_uppercase();
    let check = format!(" {} {}", finding.code, finding.slug);
    let state = match finding.closed {
        _ if finding.momentary => "event",
        Some(_) => "closed",
        None if finding.is_current() => "open",
        None => "end not known",
    };
    let worst = if finding.worst_severity == finding.severity {
        String::new()
    } else {
        format!(", was {}", finding.worst_severity.as_str())
    };
    let tone = Tone::Of(finding.severity);
    canvas.line(
        2,
        &[(tone, &word), (Tone::Strong, &check), (Tone::Plain, &format!("  {state}{worst}"))],
    );
}

/// When an event happened. If several epochs in a row show it, the time covers them all.
fn happened(finding: &Finding) -> String {
    let last = &finding.last_seen;
    match &finding.opened.last_good {
        _ if let Some(at) = &finding.opened.moment.at => {
            match last.at.as_ref().filter(|last| *last != at) {
                Some(last) => format!("from {} to {}", clock(at), clock_beside(last, at)),
                None => format!("at {}", clock(at)),
            }
        }
        _ if is_unknown(&last.time) => format!("at an unknown time, seen in epoch {}", last.epoch),
        Some(good) => {
            let (from, to) = (clock(&good.time), clock_beside(&last.time, &good.time));
            format!("between {from} and {to} (epochs {} and {})", good.epoch, last.epoch)
        }
        None => format!("at or before {} (epoch {})", clock(&last.time), last.epoch),
    }
}

/// When a condition began and ended, and how long it lasted.
fn interval(canvas: &mut Canvas, system: &SystemReport, finding: &Finding) {
    canvas.labelled(INDENT, "began", &began(&finding.opened));
    match &finding.closed {
        Some(closed) => canvas.labelled(INDENT, "ended", &ended(closed, &finding.last_seen)),
        None => canvas.labelled(INDENT, "now", &still_open(finding)),
    }
    if let Some(lasting) = lasting(system, finding) {
        canvas.labelled(INDENT, "lasting", &lasting);
    }
    if finding.last_seen.at.is_none() {
        canvas.labelled(INDENT, "seen", &seen(finding));
    }
}

fn time(canvas: &mut Canvas, system: &SystemReport, finding: &Finding) {
    if finding.momentary {
        canvas.labelled(INDENT, "happened", &happened(finding));
    } else {
        interval(canvas, system, finding);
    }
    if let Some(server) = &finding.clock {
        canvas.labelled(INDENT, "clock", &format!("that of {server}, whose zone is not known"));
    }
    if finding.flaps > 0 {
        let before = count(finding.flaps, "earlier occurrence", "earlier occurrences");
        let part = if system.skipped.is_some() { "the epochs read" } else { "this recording" };
        canvas.labelled(INDENT, "before", &format!("{before} in {part}"));
    }
    if let Some(line) = timeline::line(system, finding) {
        canvas.labelled(INDENT, "timeline", &line);
    }
}

fn still_open(finding: &Finding) -> String {
    let last = &finding.last_seen;
    let state = match (finding.is_current(), is_unknown(&last.time)) {
        (true, false) => "open, last seen",
        (true, true) => "open, last seen at",
        (false, _) => "not known; last seen at",
    };
    match &last.at {
        Some(at) => format!("{state} {}", clock(at)),
        None => format!("{state} {} (epoch {})", clock(&last.time), last.epoch),
    }
}

/// How long it lasted at least, and at most if the previous epoch was good. An open finding may last
/// until the last epoch, even if that epoch could not be judged.
fn lasting(system: &SystemReport, finding: &Finding) -> Option<String> {
    let start = finding.opened.moment.when();
    let exact_end = finding.closed.as_ref().and_then(|closed| closed.moment.at.as_deref());
    if let Some(end) = exact_end.filter(|_| finding.opened.moment.at.is_some()) {
        return between(start, end).filter(|ms| *ms > 0).map(duration_ms);
    }
    let seen = between(start, finding.last_seen.when())?.max(0);
    // The check may know of a time before the first epoch.
    let least = seen.max(finding.lasting_at_least_ms().unwrap_or(0));
    let end = match &finding.closed {
        Some(closed) => &closed.moment.time,
        None => system.epochs.last().map_or(&finding.last_seen.time, |epoch| &epoch.time),
    };
    let most = finding.opened.last_ok.as_ref().and_then(|ok| between(&ok.time, end));
    Some(match (least, most) {
        (0, Some(most)) => at_most(most),
        (0, None) => return None,
        (least, Some(most)) if most > least => format!("{}, {}", at_least(least), at_most(most)),
        (least, _) => at_least(least),
    })
}

/// In how many epochs it was seen, and in which it could not be judged.
pub(super) fn seen(finding: &Finding) -> String {
    let (from, to) = (finding.opened.moment.epoch, finding.last_seen.epoch);
    let hiding = finding.gaps.iter().filter(|gap| !timeline::is_step(gap));
    let hidden: usize =
        hiding.map(|gap| (gap.to.min(to) + 1).saturating_sub(gap.from.max(from))).sum();
    let seen = count((to + 1).saturating_sub(from + hidden), "epoch", "epochs");
    let gaps = finding.gaps.iter().map(gap_in_words);
    std::iter::once(format!("in {seen}")).chain(gaps).collect::<Vec<_>>().join("; ")
}

fn gap_in_words(gap: &Gap) -> String {
    if timeline::is_step(gap) {
        return format!("long gap between epochs {} and {}", gap.from, gap.to);
    }
    format!("not known in {}: {}", epochs(&[[gap.from, gap.to]]), gap.text())
}

/// The changes of severity and key fields, if there are any.
fn changes(canvas: &mut Canvas, finding: &Finding) {
    if finding.changes.len() < 2 {
        return;
    }
    let earlier = finding.changes.len().saturating_sub(CHANGES);
    let mut label = "changes";
    if earlier > 0 {
        canvas.labelled(INDENT, label, &format!("{earlier} earlier ones in the JSON report"));
        label = "";
    }
    for change in finding.changes.iter().skip(earlier) {
        let fields: Vec<String> = change
            .face
            .iter()
            .map(|(key, value)| format!("{} {}", self::label(key), scalar(key, value)))
            .collect();
        let text = format!(
            "epoch {}, {}: {}; {}",
            change.moment.epoch,
            clock(&change.moment.time),
            change.severity.as_str(),
            fields.join(", ")
        );
        canvas.labelled(INDENT, label, &text);
        label = "";
    }
}

fn evidence(canvas: &mut Canvas, finding: &Finding) {
    let total = finding.evidence.len() + finding.omitted;
    for (i, fact) in finding.evidence.iter().take(EVIDENCE).enumerate() {
        canvas.labelled(INDENT, if i == 0 { "evidence" } else { "" }, &fact_in_words(fact));
    }
    if total > EVIDENCE {
        let rest = format!("and {} more in the JSON report", total - EVIDENCE);
        canvas.labelled(INDENT, "", &rest);
    }
}

fn fact_in_words(fact: &Evidence) -> String {
    let place = fact.where_.clone().unwrap_or_else(|| {
        let (source, colon) =
            (name_or_short_key(&fact.source), if fact.path.is_empty() { "" } else { ": " });
        format!("{} of {source}, epoch {}{colon}{}", fact.endpoint, fact.epoch, fact.path)
    });
    format!("{} {} ({place})", fact.name, recorded(fact))
}

/// The steps, numbered if there are several, each with its command below it.
fn steps(canvas: &mut Canvas, finding: &Finding) {
    for (at, step) in finding.steps.iter().enumerate() {
        let number = if finding.steps.len() > 1 { format!("{}. ", at + 1) } else { String::new() };
        canvas.labelled(INDENT, if at == 0 { "to do" } else { "" }, &format!("{number}{step}"));
        if let Some(run) = finding.commands.get(at) {
            canvas.command(INDENT + LABEL + 2, run);
        }
    }
}

/// The thresholds of the check.
fn thresholds(canvas: &mut Canvas, finding: &Finding, parameters: &BTreeMap<String, String>) {
    let own: Vec<String> = parameters
        .iter()
        .filter_map(|(key, value)| {
            let key = key.strip_prefix(finding.code)?.strip_prefix('.')?;
            Some(format!("{key} = {}", page::setting_in_words(value)))
        })
        .collect();
    if !own.is_empty() {
        canvas.labelled(INDENT, "limits", &own.join(", "));
    }
}
