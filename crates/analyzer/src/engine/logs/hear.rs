//! Lets each check judge the logs of a system.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_model::logs::{Clock, Scene, SystemLogs};
use smol_str::SmolStr;

use super::axis::Axis;
use crate::check::Check;
use crate::engine::fold::Fold;
use crate::report::{Subject, VerdictRun};
use crate::settings::CheckSettings;
use crate::verdict::{Episode, Hearing};

/// The clock of an episode, compared with that of the report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Timed {
    Aligned,
    /// It has its own, and its logs end at this time.
    Apart(Clock, i64),
}

/// What one check says about the logs of a system.
pub(in crate::engine) struct Heard {
    pub(super) check: &'static Check,
    pub(super) episodes: Vec<(Episode, Timed)>,
    /// Subjects with the epochs in which a log would show their fault.
    pub(super) watched: Vec<(Subject, [usize; 2])>,
    /// What the epochs say of the subjects of the episodes.
    pub(super) verdicts: BTreeMap<Subject, Vec<VerdictRun>>,
    /// Whether the check failed on a scene.
    pub(super) has_failed: bool,
}

pub(super) fn all(logs: &SystemLogs, axis: &Axis, fold: &Fold<'_>) -> Vec<Heard> {
    let hear = |check: &'static Check| {
        let (episodes, watched, verdicts) = Default::default();
        let mut heard = Heard { check, episodes, watched, verdicts, has_failed: false };
        logs.scenes.iter().for_each(|scene| heard.add(scene, axis, fold));
        heard.compare(fold);
        heard
    };
    fold.options.selected_for_logs().into_iter().map(hear).collect()
}

/// What a log knows of a subject for certain. It may not know the cluster or the domain.
fn outline(subject: &Subject) -> (&'static str, [SmolStr; 3]) {
    let names = match subject {
        Subject::Stream { account_id, stream, .. } => [account_id, stream, ""],
        Subject::Consumer { account_id, stream, consumer, .. } => {
            [account_id, stream, consumer].map(SmolStr::as_str)
        }
        Subject::Gateway { cluster, remote } => [cluster, remote, ""],
        Subject::MetaGroup { .. } => [""; 3],
        other => [other.short_name(), "", ""],
    };
    (subject.kind(), names.map(SmolStr::from))
}

impl Heard {
    fn add(&mut self, scene: &Scene, axis: &Axis, fold: &Fold<'_>) {
        let Some(rule) = self.check.log_rule() else { return };
        let mut hearing = Hearing::new(CheckSettings::new(self.check, &fold.options.settings));
        if catch_unwind(AssertUnwindSafe(|| rule(scene, &mut hearing))).is_err() {
            self.has_failed = true;
            return;
        }
        let heard = hearing.finish();
        let timed = if axis.has(scene) {
            Timed::Aligned
        } else {
            Timed::Apart(scene.clock.clone(), scene.span().1)
        };
        let epochs = |from, to| {
            if timed == Timed::Aligned {
                [axis.epoch(from), axis.epoch(to)]
            } else {
                [axis.last(); 2]
            }
        };
        self.watched.extend(
            heard.watched.into_iter().map(|(subject, from, to)| (subject, epochs(from, to))),
        );
        self.episodes.extend(heard.episodes.into_iter().map(|episode| (episode, timed.clone())));
    }

    /// Gives each episode the subject that the epochs know, and notes their verdicts on it.
    fn compare(&mut self, fold: &Fold<'_>) {
        let at = fold.checks.iter().position(|check| check.code == self.check.code);
        let Some(intervals) =
            at.map(|at| &fold.intervals[at]).filter(|_| !self.episodes.is_empty())
        else {
            return;
        };
        let mut known: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (number, of_subject) in intervals.iter() {
            let subject = fold.numbers.subject(number);
            known.entry(outline(subject)).or_default().push((subject, of_subject));
        }
        for (episode, _) in &mut self.episodes {
            let alike = known.get(&outline(&episode.subject)).map_or(&[][..], Vec::as_slice);
            let same =
                alike.iter().find(|(subject, _)| **subject == episode.subject || alike.len() == 1);
            if let Some((subject, of_subject)) = same {
                episode.subject = (*subject).clone();
                self.verdicts
                    .entry((*subject).clone())
                    .or_insert_with(|| of_subject.verdicts().to_vec());
            }
        }
    }
}
