//! When an event began, and what is known of its end.

use std::collections::BTreeSet;

use super::caveat::joined;
use super::names::Names;
use super::says::subjects;
use super::timeless::is_standing;
use super::told::{Told, lasts};
use crate::report::{Finding, Moment, Sentence, Subject, SystemReport, Trigger, rfc3339};
use crate::words::{at_the_end, is_unknown, second_beside};

/// Most times that are named; further findings are counted.
const TIMES: usize = 2;

/// When an event began and ended.
pub(super) fn since(event: &Told<'_>, report: &SystemReport) -> Sentence {
    let end = report.end();
    if event.findings().all(is_standing) {
        return Sentence::default();
    }
    let dated = if event.has_standing_origin() { event.earliest() } else { event.origin() };
    if dated.iter().all(|finding| is_unknown(finding.opened.moment.when())) {
        return "unknown: the input does not say when it was made".into();
    }
    let began = event
        .trigger
        .map_or_else(|| began(&event.earliest(), event.names, end), |it| of_trigger(it, end));
    match End::of(event, end) {
        End { lasts: lasting, .. } if !lasting.is_empty() => began.text(&format!(
            "; still so {}, {}",
            at_the_end(report.ends_early()),
            second_beside(latest(&lasting, end), end)
        )),
        End { unseen, .. } if !unseen.is_empty() => began.text("; ").text(&last_seen(&unseen, end)),
        End { over, .. } if !over.is_empty() => began.text("; ").text(&over_by(&over, end)),
        _ => began,
    }
}

pub(super) fn of_trigger(trigger: &Trigger, end: &str) -> Sentence {
    let by = second_beside(&trigger.by, end);
    match &trigger.after {
        Some(after) if *after < trigger.by && second_beside(after, end) == by => {
            format!("at {by}").into()
        }
        Some(after) if *after < trigger.by => {
            format!("between {} and {by}", second_beside(after, end)).into()
        }
        _ => format!("at or before {by}").into(),
    }
}

/// The times between which findings began, each with its subjects if they differ.
pub(super) fn began(findings: &[&Finding], names: &Names, end: &str) -> Sentence {
    let mut findings = findings.to_vec();
    findings.sort_by_key(|finding| (finding.opened.moment.epoch, &finding.opened.moment.at));
    let mut brackets: Vec<(String, Vec<&Subject>)> = Vec::new();
    for finding in findings {
        let first = second_beside(finding.began_by().when(), end);
        let bracket = match &finding.opened.last_good {
            _ if let Some(server) = &finding.clock => {
                format!("at {first} by the clock of {server}")
            }
            _ if finding.opened.moment.at.is_some() => format!("at {first}"),
            // A check that needs a window reports later than it began.
            _ if let Some(since) = finding
                .claim
                .circumstances()
                .onset
                .map(rfc3339)
                .or_else(|| finding.onset.clone()) =>
            {
                format!("at or before {}", second_beside(&since, end))
            }
            Some(good) => format!("between {} and {first}", second_beside(&good.time, end)),
            None => format!("at or before {first}"),
        };
        match brackets.iter_mut().rfind(|(known, _)| *known == bracket) {
            Some((_, subjects)) => subjects.push(&finding.subject),
            None => brackets.push((bracket, vec![&finding.subject])),
        }
    }
    if let [(only, _)] = brackets.as_slice() {
        return only.as_str().into();
    }
    let mut listed = Sentence::default();
    for (at, (bracket, subjects)) in brackets.iter().take(TIMES).enumerate() {
        listed = listed.text(if at == 0 { "" } else { ", and " }).text(bracket);
        listed = listed.text(" for ").then(&names.of(subjects));
    }
    match brackets.iter().skip(TIMES).map(|(_, subjects)| subjects.len()).sum() {
        0_usize => listed,
        more => listed.text(&format!(", and later for {more} more")),
    }
}

/// The state of an event in the last epoch, in whole sentences. It is empty if there is nothing to add to how it began.
pub(super) fn at_end(event: &Told<'_>, report: &SystemReport) -> Sentence {
    let end = report.end();
    if event.trigger.is_some_and(|trigger| trigger.until.is_none()) && !event.findings().any(lasts)
    {
        let part = if report.ends_early() { " that was read" } else { "" };
        return format!("Nothing{part} shows that it ended.").into();
    }
    let End { lasts: lasting, unseen, mut over } = End::of(event, end);
    // Where a cause is over and its effects are not, those that ended with it add nothing.
    let origin: BTreeSet<&str> = event.origin().iter().map(|cause| cause.id.as_str()).collect();
    let is_cause = |finding: &&Finding| origin.contains(finding.id.as_str());
    if over.iter().any(is_cause) && lasting.len() + unseen.len() > 0 {
        over.retain(is_cause);
    }
    let is_mixed = [&lasting, &unseen, &over].iter().filter(|part| !part.is_empty()).count() > 1;
    let part = |findings: &[&Finding], words: String| match findings {
        [] => Sentence::default(),
        _ if is_mixed => Sentence::from("For ")
            .then(&event.names.of(&subjects(findings)))
            .text(", it ")
            .text(&words),
        _ => Sentence::from("It ").text(&words),
    };
    let now = second_beside(latest(&lasting, end), end);
    let input = if lasting.iter().any(|finding| finding.last_seen.at.is_some()) {
        "log"
    } else if report.ends_early() {
        "part that was read"
    } else {
        "recording"
    };
    let parts = [
        part(&lasting, format!("was ongoing at {now}, the end of the {input}.")),
        part(&over, format!("was {}.", over_by(&over, end))),
        part(&unseen, format!("was {}, and may not be over.", last_seen(&unseen, end))),
    ];
    parts.iter().fold(Sentence::default(), joined)
}

/// The findings of an event that have a duration, by what the last epoch shows of them.
struct End<'a> {
    lasts: Vec<&'a Finding>,
    unseen: Vec<&'a Finding>,
    over: Vec<&'a Finding>,
}

impl<'a> End<'a> {
    fn of(event: &Told<'a>, end: &str) -> Self {
        // With a single epoch there is no later time at which it could still be so.
        let is_single = |finding: &Finding| {
            finding.opened.last_good.is_none()
                && finding.opened.moment.when() == end
                && finding.closed.is_none()
        };
        let timed = event
            .findings()
            .filter(|it| !it.momentary && !is_single(it) && !is_unknown(it.last_seen.when()));
        let (open, mut over): (Vec<_>, Vec<_>) =
            timed.partition(|finding| finding.closed.is_none());
        let still: BTreeSet<&Subject> = open.iter().map(|it| &it.subject).collect();
        over.retain(|finding| !still.contains(&finding.subject));
        let (lasts, mut unseen): (Vec<&Finding>, Vec<&Finding>) =
            open.into_iter().partition(|finding| lasts(finding));
        let lasting: BTreeSet<&Subject> = lasts.iter().map(|it| &it.subject).collect();
        unseen.retain(|finding| !lasting.contains(&finding.subject));
        Self { lasts, unseen, over }
    }
}

fn over_by(findings: &[&Finding], end: &str) -> String {
    let ends = findings.iter().filter_map(|finding| finding.closed.as_ref());
    let last = ends.map(|closed| &closed.moment).max_by_key(|moment| moment.when());
    let word = if last.is_some_and(|last| last.at.is_some()) { "at" } else { "by" };
    format!("over {word} {}", second_beside(last.map_or(end, Moment::when), end))
}

fn latest<'a>(findings: &[&'a Finding], end: &'a str) -> &'a str {
    findings.iter().map(|finding| finding.last_seen.when()).max().unwrap_or(end)
}

fn last_seen(findings: &[&Finding], end: &str) -> String {
    format!("last seen at {}", second_beside(latest(findings, end), end))
}
