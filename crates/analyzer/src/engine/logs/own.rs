//! Makes findings of the episodes that no epoch saw, also of those between two good epochs.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::logs::Clock;
use serde_json::Value;

use super::axis::{Axis, timestamp};
use super::hear::{Heard, Timed};
use super::join::evidence;
use super::rows::Told;
use crate::check::Check;
use crate::engine::findings::{Outside, around, of_outside};
use crate::engine::options::Options;
use crate::report::{
    CheckTotals, Closed, Exception, Finding, Moment, Subject, SystemReport, VerdictRun, digest,
};
use crate::verdict::{Closing, Episode, UNKNOWN};

/// Most findings of one kind about one subject. Earlier ones are only counted, in `flaps`.
const MAX_ALIKE: usize = 100;

const FINDING: &str = "finding";

type ByKind = BTreeMap<&'static str, Vec<(Episode, Timed)>>;

pub(super) fn add(
    heard: Heard,
    report: &mut SystemReport,
    (options, axis, with_figures): (&Options, &Axis, bool),
    told: &mut Told,
) {
    let Heard { check, episodes, watched, verdicts, has_failed } = heard;
    let by_subject = unexcepted(check, episodes, report, (options, axis), told);
    let mut words: BTreeMap<&Subject, Vec<&'static str>> = BTreeMap::new();
    let unknown = || vec![UNKNOWN; axis.last() + 1];
    for (subject, [from, to]) in
        watched.iter().filter(|_| axis.is_sliced || check.reads_only_logs())
    {
        words.entry(subject).or_insert_with(unknown)[*from..=*to].fill("ok");
    }
    let mut totals = CheckTotals {
        code: check.code,
        subjects: 0,
        ok: 0,
        finding: 0,
        unknown: usize::from(has_failed),
        not_applicable: 0,
    };
    for (subject, by_kind) in by_subject {
        let of_epochs = verdicts.get(&subject);
        let mut words = words.remove(&subject).unwrap_or_else(unknown);
        of_epochs.into_iter().flatten().for_each(|run| words[run.0..=run.1].fill(run.2));
        let maker = Maker { check, axis, words: &words, with_figures };
        let mut findings: Vec<Finding> = Vec::new();
        for alike in by_kind.into_values() {
            let earlier = alike.len().saturating_sub(MAX_ALIKE);
            findings.extend(
                alike
                    .into_iter()
                    .enumerate()
                    .skip(earlier)
                    .map(|(flaps, it)| maker.finding(it, flaps)),
            );
        }
        totals.subjects += usize::from(of_epochs.is_none());
        mark(&mut findings, &mut words);
        totals.finding +=
            if of_epochs.is_some() { findings.len() } else { count(&words, FINDING).max(1) };
        totals.ok += if of_epochs.is_some() { 0 } else { count(&words, "ok") };
        report.findings.append(&mut findings);
    }
    totals.subjects += words.len();
    totals.ok += words.values().map(|words| count(words, "ok")).sum::<usize>();
    match report.checks.iter_mut().find(|known| known.code == check.code) {
        Some(known) => {
            (known.subjects, known.ok) = (known.subjects + totals.subjects, known.ok + totals.ok);
            (known.finding, known.unknown) =
                (known.finding + totals.finding, known.unknown + totals.unknown);
        }
        None => report.checks.push(totals),
    }
}

/// The episodes that are enough for a finding, with their configured severity. Those that an exception accepts are
/// listed in the report instead.
fn unexcepted(
    check: &Check,
    episodes: Vec<(Episode, Timed)>,
    report: &mut SystemReport,
    (options, axis): (&Options, &Axis),
    told: &mut Told,
) -> BTreeMap<Subject, ByKind> {
    let mut by_subject: BTreeMap<Subject, ByKind> = BTreeMap::new();
    for (mut episode, timed) in episodes.into_iter().filter(|(episode, _)| !episode.only_confirms) {
        told.add(&episode);
        episode.severity =
            options.settings.severities.get(check.code).copied().unwrap_or(episode.severity);
        let worst = (episode.severity, timestamp(episode.from));
        if let Some((kind, reason)) =
            options.settings.exceptions.accept(check.code, &episode.subject, worst)
        {
            let epochs = vec![[axis.epoch(episode.from), axis.epoch(episode.seen)]];
            report.exceptions.push(Exception {
                kind,
                code: check.code,
                subject: episode.subject,
                reason,
                epochs,
            });
            continue;
        }
        by_subject
            .entry(episode.subject.clone())
            .or_default()
            .entry(episode.kind)
            .or_default()
            .push((episode, timed));
    }
    report.exceptions.sort();
    report.exceptions.dedup();
    by_subject
}

fn count(words: &[&str], word: &str) -> usize {
    words.iter().filter(|it| **it == word).count()
}

/// Gives findings their verdicts: those of the epochs, with their own laid over them. Each finding comes with the
/// verdict of its last epoch.
fn mark(findings: &mut [Finding], words: &mut [&'static str]) {
    for finding in findings.iter() {
        let (from, to) = (finding.opened.moment.epoch, finding.last_seen.epoch);
        words[from..to].fill(FINDING);
        if finding.verdicts[0].2 == FINDING {
            words[to] = FINDING;
        }
    }
    let mut runs: Vec<VerdictRun> = Vec::new();
    for (epoch, word) in words.iter().enumerate() {
        match runs.last_mut() {
            Some(run) if run.2 == *word => run.1 = epoch,
            _ => runs.push(VerdictRun(epoch, epoch, word)),
        }
    }
    let mut ids = BTreeSet::new();
    for finding in findings {
        finding.verdicts = around(&runs, finding.opened.moment.epoch);
        // Logs without times, or on different clocks, can have two episodes at one time.
        while !ids.insert(finding.id.clone()) {
            finding.id = digest(&[&finding.id]);
        }
    }
}

/// Makes the findings of one check about one subject.
struct Maker<'a> {
    check: &'static Check,
    axis: &'a Axis,
    /// What the epochs say of it.
    words: &'a [&'static str],
    with_figures: bool,
}

/// When an episode began, was last seen and ended, and whether it lasts in the epoch in which it was last seen.
struct Times {
    opened: Moment,
    last_seen: Moment,
    closed: Option<Moment>,
    lasts: bool,
}

impl Maker<'_> {
    fn aligned(&self, episode: &Episode) -> Times {
        let (axis, is_event) = (self.axis, episode.claim.is_event());
        let exact = |time| axis.moment(axis.epoch(time), Some(time));
        let last_line = episode
            .quotes
            .iter()
            .map(|quote| quote.time)
            .max()
            .unwrap_or(episode.from)
            .clamp(episode.from, episode.seen);
        let is_good = |epoch: &usize| self.words[*epoch] == "ok" && axis.time(*epoch) > last_line;
        let may_be_cured =
            episode.until.is_none() && !axis.is_sliced && !self.check.reads_only_logs();
        let good = (axis.epoch(last_line)..=axis.last()).find(is_good).filter(|_| may_be_cured);
        let seen = if good.is_some() { last_line } else { episode.seen };
        let closed = episode.until.map(exact).or(good.map(|epoch| axis.moment(epoch, None)));
        let lasts =
            is_event || closed.is_some() || axis.is_sliced || seen >= axis.time(axis.epoch(seen));
        Times { opened: exact(episode.from), last_seen: exact(seen), closed, lasts }
    }

    /// An episode on another clock has no place among the epochs. It counts for the last one.
    fn apart(&self, episode: &Episode, clock: &Clock, end: i64) -> Times {
        let exact = |time| {
            self.axis
                .moment(self.axis.last(), Some(if *clock == Clock::Missing { 0 } else { time }))
        };
        let closed = episode.until.map(exact);
        let lasts = episode.claim.is_event()
            || closed.is_some()
            || (self.axis.is_sliced && episode.seen >= end);
        Times { opened: exact(episode.from), last_seen: exact(episode.seen), closed, lasts }
    }

    fn finding(&self, (episode, timed): (Episode, Timed), flaps: usize) -> Finding {
        let check = self.check;
        let (Times { opened, last_seen, closed, lasts }, clock) = match &timed {
            Timed::Aligned => (self.aligned(&episode), None),
            Timed::Apart(clock @ Clock::Of(server), end) => {
                (self.apart(&episode, clock, *end), Some(server.to_string()))
            }
            Timed::Apart(clock, end) => (self.apart(&episode, clock, *end), None),
        };
        let epoch_of =
            |time| if timed == Timed::Aligned { self.axis.epoch(time) } else { self.axis.last() };
        let Episode { subject, kind, severity, claim, mut details, quotes, from, .. } = episode;
        details.insert("kind".to_owned(), kind.into());
        let outside = Outside {
            subject,
            kind,
            severity,
            claim,
            details: Value::Object(details),
            evidence: quotes.iter().map(|quote| evidence(quote, epoch_of(quote.time))).collect(),
            verdicts: vec![VerdictRun(
                last_seen.epoch,
                last_seen.epoch,
                if lasts { FINDING } else { UNKNOWN },
            )],
            opened,
            last_seen,
        };
        let (open, Closing { how, because }) =
            (of_outside(check, outside, self.with_figures), Closing::cured());
        let closed = closed.map(|moment| Closed { moment, how, last_bad: None, because });
        Finding {
            clock,
            flaps,
            closed,
            id: digest(&[&open.fingerprint, kind, &from.to_string()]),
            ..open
        }
    }
}
