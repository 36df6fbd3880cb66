//! The intervals of the epochs as episodes.

use serde_json::Value;

use super::episode::{Episode, Merging, Span};
use super::fold::Fold;
use super::intervals::{Interval, Intervals};
use super::options::Extent;
use crate::check::Check;
use crate::report::{Evidence, Subject, VerdictRun, digest, fingerprint};
use crate::verdict::Fact;

/// Most runs of verdicts in one finding. A subject that flaps has many findings, and each lists the
/// verdicts of all epochs.
const MAX_RUNS: usize = 200;

/// The epochs that findings are about.
pub(super) struct Epochs<'a> {
    /// How many there are.
    pub(super) count: usize,
    /// The UUID of each in which a finding opened.
    pub(super) uuid: &'a dyn Fn(usize) -> Option<&'a str>,
}

impl Fold<'_> {
    /// The episodes of all checks so far.
    pub(super) fn episodes(&self, epochs: &Epochs<'_>) -> Vec<Episode> {
        let mut all = Vec::new();
        for (at, (of_check, check)) in self.intervals.iter().zip(&*self.checks).enumerate() {
            for number in of_check.with_findings(&Intervals::has_any) {
                let Some(intervals) = of_check.get(number) else { continue };
                for mut episode in
                    episodes(intervals.clone(), check, self.numbers.subject(number), epochs)
                {
                    if self.extent == Extent::Figures {
                        episode.measure =
                            self.measures.of((at, number), &episode, (epochs.count, &self.pauses));
                    }
                    all.push(episode);
                }
            }
        }
        all
    }
}

/// The episodes of one check about one subject.
fn episodes(
    intervals: Intervals,
    check: &'static Check,
    subject: &Subject,
    epochs: &Epochs<'_>,
) -> Vec<Episode> {
    let (intervals, verdicts) = intervals.finish();
    let verdicts = over_all_epochs(verdicts, epochs.count);
    let fingerprint = fingerprint(check.code, subject);
    let episode = |(flaps, Interval { open, closed }): (usize, Interval)| {
        let (opening, last_seen) = (open.opened.moment.epoch, open.last_seen.epoch);
        let mut draft = open.draft;
        draft.claim.circumstances_mut().counted_since =
            open.first_claim.circumstances().counted_since;
        if let Some(Value::String(kind)) = draft.key_fields.get("kind") {
            draft.claim.circumstances_mut().kind = kind.into();
        }
        Episode {
            check,
            subject: subject.clone(),
            id: digest(&[&fingerprint, (epochs.uuid)(opening).unwrap_or_default()]),
            span: Span { opened: open.opened, last_seen: open.last_seen, closed, clock: None },
            onset: None,
            merging: Merging::ALONE,
            claim: draft.claim,
            first_claim: Some(open.first_claim),
            summary: draft.summary,
            changes: open.changes,
            details: draft.details,
            evidence: draft.evidence.into_iter().map(|fact| evidence(fact, last_seen)).collect(),
            measure: None,
            verdicts: around(&verdicts, opening),
            gaps: open.gaps,
            flaps,
        }
    };
    intervals.into_iter().map(episode).collect()
}

fn evidence(fact: Fact, epoch: usize) -> Evidence {
    Evidence {
        name: fact.name.to_owned(),
        value: fact.value,
        epoch: fact.epoch.unwrap_or(epoch),
        endpoint: fact.endpoint,
        source: fact.source,
        path: fact.path,
        where_: None,
    }
}

/// Extends the runs so that they cover every epoch. If the check gave no verdict on the subject in an
/// epoch, the previous run goes on. Before the first verdict and after the last one, nothing was judged.
fn over_all_epochs(mut runs: Vec<VerdictRun>, epochs: usize) -> Vec<VerdictRun> {
    for at in 1..runs.len() {
        runs[at - 1].1 = runs[at].0 - 1;
    }
    if let Some(first) = runs.first().map(|run| run.0).filter(|first| *first > 0) {
        runs.insert(0, VerdictRun(0, first - 1, "not_judged"));
    }
    if let Some(last) = runs.last().map(|run| run.1).filter(|last| last + 1 < epochs) {
        runs.push(VerdictRun(last + 1, epochs - 1, "not_judged"));
    }
    runs
}

/// The runs nearest to an epoch. If there are too many, one run on each side stands for the others.
pub(super) fn around(runs: &[VerdictRun], epoch: usize) -> Vec<VerdictRun> {
    let at = runs.partition_point(|run| run.1 < epoch);
    let from = at.saturating_sub(MAX_RUNS / 2);
    let to = runs.len().min(from + MAX_RUNS);
    let omitted =
        |runs: &[VerdictRun]| Some(VerdictRun(runs.first()?.0, runs.last()?.1, "omitted"));
    let (before, after) = (omitted(&runs[..from]), omitted(&runs[to..]));
    before.into_iter().chain(runs[from..to].iter().copied()).chain(after).collect()
}
