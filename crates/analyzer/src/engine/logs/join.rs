//! Joins an episode with a finding of the epochs that has the same check and subject, and that it overlaps or whose
//! brackets hold it. The finding keeps its id. At the moment of an epoch, its replies win.

use std::collections::BTreeMap;

use nats_hindsight_model::logs::SECOND;

use super::LOG;
use super::axis::{Axis, micros, timestamp};
use super::hear::{Heard, Timed};
use super::rows::Told;
use crate::engine::findings::MAX_EVIDENCE;
use crate::report::{Closed, Evidence, Finding, Subject, rfc3339};
use crate::verdict::{Closing, Episode, Quote};

/// The replies of an epoch arrive up to this long after its start.
const EPOCH: i64 = 15 * SECOND;

/// How far back an event may lie that the first epoch reports.
const RECENT: i64 = 3600 * SECOND;

/// Lines that stand before the facts of the epochs, so that a short list has both.
const LEADING: usize = 3;

pub(super) fn evidence(quote: &Quote, epoch: usize) -> Evidence {
    Evidence {
        name: quote.name.to_owned(),
        value: quote.text.as_str().into(),
        epoch,
        endpoint: LOG.to_owned(),
        source: quote.server.to_string(),
        path: quote.place.clone(),
        where_: Some(quote.place.clone()),
    }
}

/// Moves the episodes that belong to findings into these.
pub(super) fn into_findings(
    heard: &mut Heard,
    findings: &mut [Finding],
    axis: &Axis,
    told: &mut Told,
) {
    let mut by_subject: BTreeMap<Subject, Vec<usize>> = BTreeMap::new();
    for (at, finding) in findings.iter().enumerate().filter(|(_, it)| it.code == heard.check.code) {
        by_subject.entry(finding.subject.clone()).or_default().push(at);
    }
    heard.episodes.sort_by_key(|(episode, _)| episode.from);
    heard.episodes.retain(|(episode, timed)| {
        let candidates: Vec<usize> = match by_subject.get(&episode.subject) {
            _ if *timed != Timed::Aligned => return true,
            None if episode.is_vague => by_subject.values().flatten().copied().collect(),
            own => own.cloned().unwrap_or_default(),
        };
        let joined: Vec<usize> =
            candidates.into_iter().filter(|at| holds(&findings[*at], episode)).collect();
        // An address cannot say which of several servers it is.
        if joined.len() == 1 || !episode.is_vague {
            for at in &joined {
                add(&mut findings[*at], episode, axis);
            }
        }
        if !joined.is_empty() {
            told.add(episode);
        }
        joined.is_empty()
    });
}

fn holds(finding: &Finding, episode: &Episode) -> bool {
    let (opened, end) =
        (micros(&finding.opened.moment.time), episode.until.unwrap_or(episode.seen));
    let has_begun = match &finding.opened.last_good {
        Some(good) => end >= micros(&good.time),
        None if finding.momentary => end >= opened - RECENT,
        None => episode.until.is_none_or(|until| until >= opened),
    };
    let before = match &finding.closed {
        _ if finding.momentary => micros(&finding.last_seen.time) + EPOCH,
        Some(closed) => micros(&closed.moment.time),
        None => micros(&finding.last_seen.time) + 4 * EPOCH,
    };
    has_begun && episode.from <= before
}

fn add(finding: &mut Finding, episode: &Episode, axis: &Axis) {
    let is_worse = !episode.only_confirms && episode.severity > finding.worst_severity;
    if (episode.explains || is_worse)
        && !episode.is_vague
        && (is_worse || finding.claim.is_event() || !episode.claim.is_event())
    {
        retell(finding, episode);
    }
    if is_worse {
        (finding.severity, finding.worst_severity) = (episode.severity, episode.severity);
        finding.changes.iter_mut().for_each(|change| change.severity = episode.severity);
    }
    add_times(finding, episode, axis);
    let quotes = episode.quotes.iter().map(|quote| evidence(quote, axis.epoch(quote.time)));
    let mut quotes: Vec<Evidence> =
        quotes.filter(|quote| !finding.evidence.contains(quote)).collect();
    let led = finding.evidence.iter().take_while(|fact| fact.endpoint == LOG).count();
    finding
        .evidence
        .splice(led..led, quotes.drain(..LEADING.saturating_sub(led).min(quotes.len())));
    finding.evidence.append(&mut quotes);
    finding.omitted += finding.evidence.len().saturating_sub(MAX_EVIDENCE);
    finding.evidence.truncate(MAX_EVIDENCE);
}

/// The log knows why, so its claim stands for that of the epochs.
fn retell(finding: &mut Finding, episode: &Episode) {
    finding.claim = episode.claim.clone().instead_of(&finding.claim);
    (finding.first_claim, finding.momentary) = (None, episode.claim.is_event());
    finding.summary.clear();
    if let Some(details) = finding.details.as_object_mut() {
        details.extend(episode.details.clone());
        // The kinds of `HINT_001` say what the peers saw, and stay true whatever the cause was.
        if finding.momentary || episode.kind == "loop" || !details.contains_key("kind") {
            details.insert("kind".to_owned(), episode.kind.into());
        }
    }
}

fn add_times(finding: &mut Finding, episode: &Episode, axis: &Axis) {
    let exact = |time| Some(rfc3339(timestamp(time)));
    let (opened, last_seen) =
        (micros(&finding.opened.moment.time), micros(&finding.last_seen.time));
    let good = finding.opened.last_good.as_ref().map_or(i64::MIN, |good| micros(&good.time));
    if finding.opened.moment.at.is_none() && (good..=opened + EPOCH).contains(&episode.from) {
        finding.opened.moment.at = exact(episode.from);
    }
    let Some(until) = episode.until.filter(|until| *until >= last_seen && !finding.momentary)
    else {
        return;
    };
    match &mut finding.closed {
        Some(closed) if until <= micros(&closed.moment.time) + EPOCH => {
            closed.moment.at = exact(until);
        }
        None if until > axis.time(axis.last()) + EPOCH => {
            let Closing { how, because } = Closing::cured();
            finding.closed = Some(Closed {
                moment: axis.moment(axis.last(), Some(until)),
                how,
                last_bad: None,
                because,
            });
        }
        _ => {}
    }
}
