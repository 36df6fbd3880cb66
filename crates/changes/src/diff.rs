//! How one recording, or one moment of it, differs from another.

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

use jiff::Timestamp;
use nats_hindsight_analyzer::changes::{Change, State, Thing, compare};
use nats_hindsight_analyzer::engine::{self, Progress, Verdicts};
use nats_hindsight_analyzer::report::{Finding, Sentence, Severity, SystemReport, rfc3339};
use nats_hindsight_analyzer::words::duration_ms;
use nats_hindsight_export::{EpochRead, ExportError};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_model::systems::System;
use schemars::JsonSchema;
use serde::Serialize;

/// A system as a recording shows it at a moment, or over a range of time.
pub struct Moment<'a> {
    /// Label of the system.
    pub system: String,
    /// The last epoch up to that moment.
    pub epoch: EpochRead,
    state: State,
    report: SystemReport,
    verdicts: Verdicts,
    options: PhantomData<&'a engine::Options>,
    /// The first epoch of the range, if it is one.
    begin: Option<State>,
    /// The findings of that moment; of a range, all that were open in it.
    findings: Vec<Finding>,
}

/// The part of a recording that counts.
#[derive(Clone, Copy, Debug, Default)]
pub struct Range {
    /// Its begin. Without one it is a moment.
    pub from: Option<Timestamp>,
    /// Its end; that of the recording, if there is none.
    pub until: Option<Timestamp>,
}

/// What differs between two moments of a system.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Diff {
    /// Label of the system.
    pub system: String,
    /// The earlier moment.
    #[schemars(with = "String", extend("format" = "date-time"))]
    pub before: Timestamp,
    /// The later moment.
    #[schemars(with = "String", extend("format" = "date-time"))]
    pub after: Timestamp,
    /// Whether everybody answered at the earlier moment. Otherwise nothing counts as new.
    pub complete_before: bool,
    /// Whether everybody answered at the later moment.
    pub complete: bool,
    /// How many epochs before the earlier moment `--quick` did not read; absent if there are none.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skipped_before: Option<usize>,
    /// The same for the later moment. Findings that need these epochs are missing.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skipped: Option<usize>,
    /// Servers, services, streams and others that came, went or changed.
    pub changes: Vec<Change>,
    /// Findings that are new, over, out of sight, worse or better.
    pub findings: Vec<FindingChange>,
    /// How fast counters grew, where the process is still the same.
    pub rates: Vec<Rate>,
}

/// What became of a finding.
#[derive(Debug, Serialize, JsonSchema)]
pub struct FindingChange {
    /// `new`, `gone`, `not_seen`, `worse` or `better`.
    pub how: &'static str,
    /// The finding; the later one if there are two.
    pub finding: Finding,
}

/// How fast a counter grew.
#[derive(Debug, Serialize, JsonSchema)]
pub struct Rate {
    /// Whose counter.
    pub thing: Thing,
    /// Name of the counter.
    pub counter: String,
    /// How much it grew in a second. Of two ranges: in the later one.
    pub per_second: f64,
    /// How much it grew in a second in the earlier range.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before: Option<f64>,
}

impl Rate {
    /// The rate in words, such as `a1: total_connections +0.13/s`.
    pub fn says(&self) -> Sentence {
        let words = |rate: f64| {
            if self.counter == "disk_wait_time" {
                #[expect(clippy::cast_possible_truncation, reason = "the cast saturates")]
                return format!("+{}/s", duration_ms((rate / 1e6) as i64));
            }
            if rate > 0.0 && rate < 0.005 {
                return "less than 0.01/s".to_owned();
            }
            format!("+{rate:.2}/s")
        };
        let before = self.before.map(|rate| format!(", before {}", words(rate)));
        let rate = format!(": {} {}", self.counter, words(self.per_second));
        self.thing.named().text(&rate).text(&before.unwrap_or_default())
    }
}

/// The systems of a recording at a moment, or over a range of time.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn moments<'a>(
    intake: &Intake,
    judging: &'a engine::Options,
    range: Range,
    progress: &Progress<'_>,
) -> Result<Vec<Moment<'a>>, ExportError> {
    let (_, systems) = engine::systems(intake, judging.threads)?;
    let moments = systems.iter().map(|system| moment(intake, system, judging, range, progress));
    moments.filter_map(Result::transpose).collect()
}

/// Each system of a recording in its first and in its last epoch within a range.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn first_and_last<'a>(
    intake: &Intake,
    judging: &'a engine::Options,
    range: Range,
    progress: &Progress<'_>,
) -> Result<Vec<[Moment<'a>; 2]>, ExportError> {
    let (_, systems) = engine::systems(intake, judging.threads)?;
    let mut pairs = Vec::new();
    for system in &systems {
        let starts = system.epochs.iter().map(|(at, _)| intake.epochs[*at].start());
        let starts = starts.filter(|start| {
            range.from.is_none_or(|from| from <= *start)
                && range.until.is_none_or(|until| *start <= until)
        });
        let Some((first, last)) = starts.clone().min().zip(starts.max()) else { continue };
        let at = |time| {
            moment(intake, system, judging, Range { from: None, until: Some(time) }, progress)
        };
        pairs.extend(at(first)?.zip(at(last)?).map(<[_; 2]>::from));
    }
    Ok(pairs)
}

/// One system at a moment or over a range; `None` if it has no epoch there.
fn moment<'a>(
    intake: &Intake,
    system: &System,
    judging: &'a engine::Options,
    range: Range,
    progress: &Progress<'_>,
) -> Result<Option<Moment<'a>>, ExportError> {
    let epochs = system.epochs.iter().map(|(at, _)| &intake.epochs[*at]);
    let epochs: Vec<_> =
        epochs.filter(|epoch| range.until.is_none_or(|until| epoch.start() <= until)).collect();
    let Some(last) = epochs.last() else { return Ok(None) };
    let first = range.from.and_then(|from| epochs.iter().position(|epoch| epoch.start() >= from));
    if range.from.is_some() && first.is_none() {
        return Ok(None);
    }
    // Lines that were logged after the last epoch belong to the end of the recording.
    let goes_on = epochs.len() < system.epochs.len() || last.skipped().last() > Some(&last.start());
    let to = goes_on.then(|| last.start());
    let options = engine::Options { from: None, to, at: None, ..judging.clone() };
    let (report, verdicts) =
        engine::first_epochs(intake, system, epochs.len(), &options, progress)?;
    let state = State::read(last);
    Ok(Some(Moment {
        system: system.label.clone(),
        epoch: EpochRead {
            time: state.time,
            collector: last.head.collector.id.clone(),
            complete: state.is_complete,
        },
        begin: first.map(|first| State::read(epochs[first])),
        findings: open_after(&report, &rfc3339(first.map_or(*last, |first| epochs[first]).start())),
        state,
        report,
        verdicts,
        options: PhantomData,
    }))
}

/// The worst finding of each check and subject that was not over by a time.
fn open_after(report: &SystemReport, time: &str) -> Vec<Finding> {
    let mut seen = BTreeSet::new();
    let open = report
        .findings
        .iter()
        .filter(|finding| finding.closed.as_ref().is_none_or(|closed| closed.moment.when() > time));
    open.filter(|finding| seen.insert(&finding.fingerprint)).cloned().collect()
}

impl Moment<'_> {
    /// How many epochs of its history were not read, if any.
    fn skipped(&self) -> Option<usize> {
        self.report.skipped.as_ref().map(|it| it.earlier + it.between).filter(|count| *count > 0)
    }

    /// The severity of a finding at this moment, or the worst in this range.
    fn severity(&self, finding: &Finding) -> Severity {
        let Some(begin) = &self.begin else { return finding.severity };
        let begin = rfc3339(begin.time);
        let earlier = finding.changes.partition_point(|change| change.moment.time <= begin);
        let within = finding.changes.iter().skip(earlier.saturating_sub(1));
        within.map(|change| change.severity).max().unwrap_or(finding.severity)
    }

    /// Nobody who did not look can say that something is good.
    fn shows_end_of(&self, finding: &Finding) -> bool {
        let verdict = self.verdicts.on(finding, self.report.epochs.len().saturating_sub(1));
        matches!(verdict, Some("ok" | "not_applicable"))
            || self.report.findings.iter().any(|it| it.id == finding.id && it.closed.is_some())
    }
}

/// What differs between two moments.
pub fn diff(before: &Moment<'_>, after: &Moment<'_>) -> Diff {
    Diff {
        system: after.system.clone(),
        before: before.epoch.time,
        after: after.epoch.time,
        complete_before: before.epoch.complete,
        complete: after.epoch.complete,
        skipped_before: before.skipped(),
        skipped: after.skipped(),
        changes: compare(&before.state, &after.state),
        findings: findings(before, after),
        rates: rates(before, after),
    }
}

fn findings(before: &Moment<'_>, after: &Moment<'_>) -> Vec<FindingChange> {
    let (then, now) = (&before.findings, &after.findings);
    let same = |all: &[Finding], one: &Finding| {
        all.iter().find(|other| other.fingerprint == one.fingerprint).cloned()
    };
    let mut all = Vec::new();
    for finding in now {
        let how = match same(then, finding) {
            None => "new",
            Some(known) if before.severity(&known) < after.severity(finding) => "worse",
            Some(known) if before.severity(&known) > after.severity(finding) => "better",
            Some(_) => continue,
        };
        all.push(FindingChange { how, finding: finding.clone() });
    }
    // An event such as a restart does not end.
    let lasting = then.iter().filter(|finding| !finding.momentary);
    for finding in lasting.filter(|finding| same(now, finding).is_none()).cloned() {
        let is_good = after.shows_end_of(&finding);
        all.push(FindingChange { how: if is_good { "gone" } else { "not_seen" }, finding });
    }
    all
}

/// How fast counters grew between two moments, or in each of two ranges.
fn rates(before: &Moment<'_>, after: &Moment<'_>) -> Vec<Rate> {
    let (Some(first), Some(second)) = (&before.begin, &after.begin) else {
        return grown(&before.state, &after.state);
    };
    let then = grown(first, &before.state);
    let mut now = grown(second, &after.state);
    let key = |rate: &Rate| (rate.thing.clone(), rate.counter.clone());
    let mut then: BTreeMap<_, f64> = then.iter().map(|rate| (key(rate), rate.per_second)).collect();
    for rate in &mut now {
        rate.before = Some(then.remove(&key(rate)).unwrap_or_default());
    }
    // What is left has stopped.
    now.extend(then.into_iter().map(|((thing, counter), before)| Rate {
        thing,
        counter,
        per_second: 0.0,
        before: Some(before),
    }));
    now
}

fn grown(from: &State, to: &State) -> Vec<Rate> {
    let seconds = (to.time.as_millisecond() - from.time.as_millisecond()) as f64 / 1000.0;
    let mut all = Vec::new();
    for (thing, facts) in &to.things {
        let Some(known) = from.things.get(thing) else { continue };
        // A new process counts from zero.
        if seconds <= 0.0 || known.process != facts.process {
            continue;
        }
        let before = known.counters();
        for (counter, now) in facts.counters() {
            if let Some(then) = before.get(&counter)
                && now > *then
            {
                let per_second = (now - then) as f64 / seconds;
                all.push(Rate { thing: thing.clone(), counter, per_second, before: None });
            }
        }
    }
    all
}
