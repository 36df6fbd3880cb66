//! How one recording, or one moment of it, differs from another.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_analyzer::engine::{self, Follower, Progress};
use nats_hindsight_analyzer::report::Finding;
use nats_hindsight_export::table::{Role, Value};
use nats_hindsight_export::{EpochRead, ExportError, Options, read};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_model::systems::System;
use schemars::JsonSchema;
use serde::Serialize;

use crate::compare::{Change, compare};
use crate::things::{PROCESS, Thing, Things, add, tables};

/// A system as a recording shows it at a moment, or over a range of time.
pub struct Moment<'a> {
    /// Label of the system.
    pub system: String,
    /// The last epoch up to that moment.
    pub epoch: EpochRead,
    things: Things,
    follower: Follower<'a>,
    /// The first epoch of the range, if it is one.
    begin: Option<(EpochRead, Things)>,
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
    let Some(last) = epochs.last().map(|epoch| epoch.start()) else { return Ok(None) };
    let is_in = |start: Timestamp| range.from.is_some_and(|from| start >= from);
    if range.from.is_some() && !is_in(last) {
        return Ok(None);
    }
    let mut follower = Follower::new(&system.label, judging)?;
    let mut findings = BTreeMap::new();
    for (at, epoch) in epochs.iter().enumerate() {
        follower.add(epoch);
        if is_in(epoch.start()) {
            follower.open().into_iter().for_each(|one| keep_worst(&mut findings, one));
        }
        if progress(at + 1, epochs.len()).is_break() {
            return Err(engine::EngineError::Stopped.into());
        }
    }
    let things = |at: Timestamp| things_at(intake, &system.label, at, progress);
    let first = epochs.iter().map(|epoch| epoch.start()).find(|start| is_in(*start));
    let begin = first.map(things).transpose()?.flatten();
    let Some((epoch, things)) = things(last)? else { return Ok(None) };
    let findings =
        if range.from.is_some() { findings.into_values().collect() } else { follower.open() };
    Ok(Some(Moment { system: system.label.clone(), epoch, things, follower, begin, findings }))
}

/// Keeps a finding as it was at its worst.
fn keep_worst(all: &mut BTreeMap<String, Finding>, one: Finding) {
    let known = all.get(&one.fingerprint);
    if known.is_none_or(|known| known.severity <= one.severity) {
        all.insert(one.fingerprint.clone(), one);
    }
}

/// The things of a system in the epoch of this time.
fn things_at(
    intake: &Intake,
    system: &str,
    at: Timestamp,
    progress: &Progress<'_>,
) -> Result<Option<(EpochRead, Things)>, ExportError> {
    let (tables, mut things, mut seen) = (tables(), Things::new(), None);
    read(intake, &tables, &Options::at(at), progress, &mut |part| {
        if let Some(epoch) = part.epoch.filter(|_| part.system == system) {
            seen = Some(epoch.clone());
            add(&mut things, &tables, part.table, &part.rows);
        }
        Ok(())
    })?;
    Ok(seen.map(|epoch| (epoch, things)))
}

/// What differs between two moments.
pub fn diff(before: &Moment<'_>, after: &Moment<'_>) -> Diff {
    Diff {
        system: after.system.clone(),
        before: before.epoch.time,
        after: after.epoch.time,
        complete_before: before.epoch.complete,
        complete: after.epoch.complete,
        changes: compare(
            (&before.things, before.epoch.complete),
            (&after.things, after.epoch.complete),
        ),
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
            Some(known) if known.severity < finding.severity => "worse",
            Some(known) if known.severity > finding.severity => "better",
            Some(_) => continue,
        };
        all.push(FindingChange { how, finding: finding.clone() });
    }
    // An event such as a restart does not end.
    let lasting = then.iter().filter(|finding| !finding.momentary);
    for finding in lasting.filter(|finding| same(now, finding).is_none()).cloned() {
        // Nobody who did not look can say that something is good.
        let is_good = matches!(after.follower.verdict(&finding), Some("ok" | "not_applicable"));
        all.push(FindingChange { how: if is_good { "gone" } else { "not_seen" }, finding });
    }
    all
}

/// How fast counters grew between two moments, or in each of two ranges.
fn rates(before: &Moment<'_>, after: &Moment<'_>) -> Vec<Rate> {
    let (Some(first), Some(second)) = (&before.begin, &after.begin) else {
        return grown((&before.epoch, &before.things), (&after.epoch, &after.things));
    };
    let then = grown((&first.0, &first.1), (&before.epoch, &before.things));
    let mut now = grown((&second.0, &second.1), (&after.epoch, &after.things));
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

fn grown(from: (&EpochRead, &Things), to: (&EpochRead, &Things)) -> Vec<Rate> {
    let seconds = (to.0.time.as_millisecond() - from.0.time.as_millisecond()) as f64 / 1000.0;
    let mut all = Vec::new();
    for (thing, facts) in to.1 {
        let Some(known) = from.1.get(thing) else { continue };
        // A new process counts from zero.
        if seconds <= 0.0 || known.get(PROCESS) != facts.get(PROCESS) {
            continue;
        }
        for (name, fact) in facts.iter().filter(|(_, fact)| fact.role == Role::Counter) {
            let values = (known.get(name).map(|fact| &fact.value), &fact.value);
            if let (Some(Value::Unsigned(then)), Value::Unsigned(now)) = values
                && now > then
            {
                let per_second = (now - then) as f64 / seconds;
                let counter = name.to_string();
                all.push(Rate { thing: thing.clone(), counter, per_second, before: None });
            }
        }
    }
    all
}
