//! The verdicts of one check on the subjects that logs speak of, in each epoch.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::check::Check;
use crate::engine::episode::Episode;
use crate::engine::epochs::around;
use crate::engine::fold::Fold;
use crate::report::{CheckTotals, Subject, VerdictRun, digest};
use crate::verdict::{Episode as Logged, UNKNOWN};

/// Most findings of one kind about one subject. Earlier ones are only counted, in `flaps`.
const MAX_ALIKE: usize = 100;

pub(super) const FINDING: &str = "finding";

pub(super) struct Verdicts {
    epochs: usize,
    subjects: BTreeMap<Subject, History>,
    pub(super) has_failed: bool,
}

struct History {
    /// One for each epoch.
    verdicts: Vec<&'static str>,
    /// Whether the check judged the subject in epochs, so that these verdicts are already counted.
    is_recorded: bool,
    findings: usize,
}

/// What a log knows of a subject for certain. It may not know the cluster or the domain.
fn outline(subject: &Subject) -> [&str; 4] {
    let kind = subject.kind();
    match subject {
        Subject::Stream { account_id, stream, .. } => [kind, account_id, stream, ""],
        Subject::Consumer { account_id, stream, consumer, .. } => {
            [kind, account_id, stream, consumer]
        }
        Subject::Gateway { cluster, remote } => [kind, cluster, remote, ""],
        Subject::MetaGroup { .. } => [kind, "", "", ""],
        other => [kind, other.short_name(), "", ""],
    }
}

impl Verdicts {
    pub(super) const fn new(epochs: usize) -> Self {
        Self { epochs, subjects: BTreeMap::new(), has_failed: false }
    }

    fn of(&mut self, subject: Subject) -> &mut History {
        let unknown =
            || History { verdicts: vec![UNKNOWN; self.epochs], is_recorded: false, findings: 0 };
        self.subjects.entry(subject).or_insert_with(unknown)
    }

    /// A log would show the fault of this subject in these epochs.
    pub(super) fn watch(&mut self, subject: Subject, epochs: RangeInclusive<usize>) {
        self.of(subject).verdicts[epochs].fill("ok");
    }

    pub(super) fn is_good_epoch(&self, subject: &Subject, epoch: usize) -> bool {
        self.subjects.get(subject).is_some_and(|it| it.is_recorded && it.verdicts[epoch] == "ok")
    }

    /// Gives episodes the subjects that the epochs know, and takes over their verdicts on these.
    pub(super) fn adopt_subjects(
        &mut self,
        check: &Check,
        episodes: &mut [Logged],
        fold: &Fold<'_>,
    ) {
        let Some(at) = fold.checks.iter().position(|it| it.code == check.code) else { return };
        if episodes.is_empty() {
            return;
        }
        let mut known: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (number, intervals) in fold.intervals[at].iter() {
            let subject = fold.numbers.subject(number);
            known.entry(outline(subject)).or_default().push((subject, intervals));
        }
        for episode in episodes {
            let Some(alike) = known.get(&outline(&episode.subject)) else { continue };
            let same =
                alike.iter().find(|(subject, _)| **subject == episode.subject || alike.len() == 1);
            let Some(&(subject, intervals)) = same else { continue };
            let history = self.of(subject.clone());
            history.is_recorded = true;
            for run in intervals.verdicts() {
                history.verdicts[run.0..=run.1].fill(run.2);
            }
            episode.subject = subject.clone();
        }
    }

    /// Lays the episodes of one subject over its verdicts, and gives them the result. Each comes with the verdict
    /// of its last epoch.
    pub(super) fn add_findings(
        &mut self,
        subject: &Subject,
        mut episodes: Vec<Episode>,
    ) -> Vec<Episode> {
        let mut counts: BTreeMap<_, usize> = BTreeMap::new();
        for episode in &mut episodes {
            let count = counts.entry(episode.circumstances().kind.clone()).or_default();
            episode.flaps = *count;
            *count += 1;
        }
        episodes.retain(|it| it.flaps + MAX_ALIKE >= counts[&it.circumstances().kind]);
        let history = self.of(subject.clone());
        history.findings = episodes.len();
        for Episode { span, verdicts, .. } in &episodes {
            let end = span.last_seen.epoch + usize::from(verdicts[0].2 == FINDING);
            history.verdicts[span.opened.moment.epoch..end].fill(FINDING);
        }
        let mut runs: Vec<VerdictRun> = Vec::new();
        for equal in history.verdicts.chunk_by(PartialEq::eq) {
            let from = runs.last().map_or(0, |run| run.1 + 1);
            runs.push(VerdictRun(from, from + equal.len() - 1, equal[0]));
        }
        let mut ids = BTreeSet::new();
        for episode in &mut episodes {
            episode.verdicts = around(&runs, episode.span.opened.moment.epoch);
            // Logs without times, or on different clocks, can have two episodes at one time.
            while !ids.insert(episode.id.clone()) {
                episode.id = digest(&[&episode.id]);
            }
        }
        episodes
    }

    /// Adds these verdicts to the totals of their check.
    pub(super) fn count(&self, code: &'static str, all: &mut Vec<CheckTotals>) {
        let at = all.iter().position(|totals| totals.code == code).unwrap_or(all.len());
        if at == all.len() {
            all.push(CheckTotals { code, ..CheckTotals::default() });
        }
        let totals = &mut all[at];
        totals.unknown += usize::from(self.has_failed);
        for history in self.subjects.values() {
            let count = |word| history.verdicts.iter().filter(|it| **it == word).count();
            if history.is_recorded {
                totals.finding += history.findings;
            } else {
                totals.subjects += 1;
                totals.ok += count("ok");
                totals.finding += count(FINDING).max(history.findings.min(1));
            }
        }
    }
}
