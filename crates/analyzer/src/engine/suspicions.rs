//! What the checks saw and could not prove, until a later epoch settles it.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::overview::Names;
use super::unknowns::MAX_SUBJECTS;
use crate::check::Check;
use crate::report::{Sentence, Subject, Unproven};
use crate::verdict::{Judgement, Plain, Suspicion, Verdict};

/// The suspicions that stand, by check and subject, each with its epoch.
#[derive(Default)]
pub(super) struct Suspicions(BTreeMap<(usize, Arc<Subject>), (usize, Suspicion)>);

impl Suspicions {
    /// Forgets all of them. A recording shows the whole system in each epoch, so only its last epoch counts. Saved
    /// documents each show a part, and a later one about something else settles nothing.
    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Takes the suspicions of one check in one epoch, and drops those that it has settled.
    pub(super) fn add(&mut self, check: usize, epoch: usize, judgement: &mut Judgement) {
        if !self.0.is_empty() {
            let judged = judgement
                .verdicts
                .iter()
                .filter(|(_, it, _)| !matches!(it, Verdict::Unknown { .. }));
            let plain = judgement
                .plain
                .iter()
                .flat_map(|(subjects, verdicts)| subjects.iter().zip(verdicts));
            let plain =
                plain.filter(|(_, it)| matches!(it, Some(Plain::Ok | Plain::NotApplicable)));
            for subject in
                judged.map(|(subject, ..)| subject).chain(plain.map(|(subject, _)| subject))
            {
                self.0.remove(&(check, Arc::clone(subject)));
            }
        }
        let new = judgement.suspicions.drain(..);
        self.0.extend(new.map(|(subject, suspicion)| ((check, subject), (epoch, suspicion))));
    }

    /// Those of the covered epochs, with subjects that are suspected of the same together, the most severe first.
    pub(super) fn report(
        &self,
        checks: &[&'static Check],
        covers: impl Fn(usize) -> bool,
        show: impl Fn(&mut Subject),
    ) -> Vec<Unproven> {
        let mut groups: BTreeMap<_, (usize, Vec<Subject>)> = BTreeMap::new();
        for ((check, subject), (epoch, suspicion)) in
            self.0.iter().filter(|(_, (epoch, _))| covers(*epoch))
        {
            let check = checks[*check];
            let mut telling = check
                .told_by()
                .iter()
                .filter_map(|code| checks.iter().position(|it| it.code == *code));
            if telling.any(|other| self.0.contains_key(&(other, Arc::clone(subject)))) {
                continue;
            }
            // Streams and consumers follow the meta group, and consumers their streams.
            let rank = ["meta group", "stream"].iter().position(|kind| *kind == subject.kind());
            let key = (
                std::cmp::Reverse(check.severity),
                rank.unwrap_or(usize::MAX),
                check.code,
                subject.kind(),
                suspicion,
            );
            let (last, subjects) = groups.entry(key).or_default();
            *last = (*last).max(*epoch);
            subjects.push(Subject::clone(subject));
        }
        let unproven = |((.., code, _, suspicion), (epoch, mut subjects)): (
            (_, _, _, _, &Suspicion),
            (_, Vec<_>),
        )| {
            subjects.iter_mut().for_each(&show);
            let (named, count) = (
                Names::among(&subjects).with_kind(&subjects.iter().collect::<Vec<_>>()),
                subjects.len(),
            );
            subjects.truncate(MAX_SUBJECTS);
            let (says, proof) =
                (suspicion.says(&named, count > 1), Sentence::from(suspicion.proof()));
            Unproven { code, says, proof, epoch, count, subjects }
        };
        groups.into_iter().map(unproven).collect()
    }
}
