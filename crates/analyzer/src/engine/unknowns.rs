//! Judgements that are missing, grouped by check and by cause.

use std::cmp::{Ordering, Reverse};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::order::Order as _;

use super::numbers::{Number, Numbers};
use super::range::Range;
use crate::check::Check;
use crate::report::{BlindSpot, Subject, Unknown, runs};
use crate::verdict::{Reason, Why};

/// Most subjects listed in one group.
pub(super) const MAX_SUBJECTS: usize = 20;

/// Why a check could not judge.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cause {
    /// Position of the check.
    pub(super) check: usize,
    pub(super) reason: Why,
    pub(super) hides: Hides,
}

/// The subjects that hide an answer, in order. Hundreds of servers may hide thousands of services, so all of
/// these share one list, which is seldom compared.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Hides(Arc<[Subject]>);

impl Ord for Hides {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.0.cmp(&other.0) }
    }
}

impl PartialOrd for Hides {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Epochs, as the first and the last of those that follow each other.
type Runs = Vec<[usize; 2]>;

/// The subjects that could not be judged, with their epochs, by cause.
#[derive(Default)]
pub(super) struct Unknowns {
    by_cause: BTreeMap<Cause, BTreeMap<Number, Runs>>,
    /// The last list as a check gave it, and in order.
    last: Option<(Vec<Subject>, Hides)>,
}

impl Unknowns {
    pub(super) fn add(&mut self, cause: Cause, subjects: &[Number], epoch: usize) {
        let known = self.by_cause.entry(cause).or_default();
        for number in subjects {
            let runs = known.entry(*number).or_insert_with(|| vec![[epoch, epoch]]);
            match runs.last_mut() {
                Some([_, last]) if *last + 1 >= epoch => *last = epoch,
                _ => runs.push([epoch, epoch]),
            }
        }
    }

    /// Each of these subjects once, in order.
    pub(super) fn hides(&mut self, given: &[Subject]) -> Hides {
        if let Some((_, hides)) = self.last.as_ref().filter(|(last, _)| last == given) {
            return hides.clone();
        }
        let mut sorted = given.to_vec();
        sorted.order();
        sorted.dedup();
        let hides = Hides(sorted.into());
        self.last = Some((given.to_vec(), hides.clone()));
        hides
    }

    /// One entry for each check, reason and run of epochs.
    pub(super) fn by_check(
        &self,
        checks: &[&'static Check],
        numbers: &Numbers,
        range: &Range,
    ) -> Vec<Unknown> {
        let mut all = Vec::new();
        for (Cause { check, reason, hides }, subjects) in &self.by_cause {
            all.extend(by_epochs(subjects, range).into_iter().map(|(epochs, subjects)| Unknown {
                code: checks[*check].code,
                reason: reason.name(),
                hides: hides.0.to_vec(),
                text: reason.text().to_owned(),
                cure: reason.cure().to_owned(),
                epochs,
                count: subjects.len(),
                subjects: first(&subjects, numbers),
            }));
        }
        all
    }

    /// One entry for each cause, such as a silent server, whatever the number of checks that it affects.
    /// The cause of most missing judgements comes first.
    pub(super) fn by_cause(
        &self,
        checks: &[&'static Check],
        numbers: &Numbers,
        range: &Range,
    ) -> Vec<BlindSpot> {
        let mut causes: BTreeMap<(Why, Option<&Subject>), Hidden> = BTreeMap::new();
        for (Cause { check, reason, hides }, subjects) in &self.by_cause {
            for (epochs, subjects) in by_epochs(subjects, range) {
                let cause = |number: &Number| cause_of(*reason, &hides.0, numbers.subject(*number));
                for subjects in subjects.chunk_by(|one, next| cause(one) == cause(next)) {
                    let (reason, itself) = cause(&subjects[0]);
                    for by in hides.0.iter().map(Some).chain(hides.0.is_empty().then_some(itself)) {
                        causes.entry((reason, by)).or_default().add(*check, &epochs, subjects);
                    }
                }
            }
        }
        let mut all: Vec<BlindSpot> = causes
            .into_iter()
            .map(|((reason, by), hidden)| hidden.into_report(reason, by, checks, numbers))
            .collect();
        // The sort is stable, so causes of equal weight stay in order.
        all.order_by_key(|blind| Reverse(blind.judgements));
        all
    }
}

/// Groups subjects by the epochs of the range in which they were not judged.
fn by_epochs(subjects: &BTreeMap<Number, Runs>, range: &Range) -> BTreeMap<Runs, Vec<Number>> {
    let mut groups: BTreeMap<Runs, Vec<Number>> = BTreeMap::new();
    let subjects: Vec<_> = subjects.iter().collect();
    for alike in subjects.chunk_by(|(_, one), (_, next)| one == next) {
        let epochs = range.runs(&each(alike[0].1).collect());
        if !epochs.is_empty() {
            groups.entry(epochs).or_default().extend(alike.iter().map(|(number, _)| **number));
        }
    }
    groups
}

fn each(epochs: &Runs) -> impl Iterator<Item = usize> {
    epochs.iter().flat_map(|[first, last]| *first..=*last)
}

/// The subjects that a report lists, in order.
fn first(subjects: &[Number], numbers: &Numbers) -> Vec<Subject> {
    let mut first: Vec<&Subject> = Vec::new();
    for subject in subjects.iter().map(|number| numbers.subject(*number)) {
        if first.get(MAX_SUBJECTS - 1).is_none_or(|last| subject < *last) {
            first.insert(first.partition_point(|other| *other < subject), subject);
            first.truncate(MAX_SUBJECTS);
        }
    }
    first.into_iter().cloned().collect()
}

/// Why a subject is not judged. A server without a reply is the cause itself, unless others hide it.
fn cause_of<'a>(why: Why, hides: &[Subject], subject: &'a Subject) -> (Why, Option<&'a Subject>) {
    let why = match why {
        Why::Of(Reason::ServerSilent | Reason::NoPeer) => Why::SILENT,
        Why::Of(_) | Why::NotInMetrics => return (why, None),
        of_server => of_server,
    };
    let is_cause = hides.is_empty() && matches!(subject, Subject::Server { .. });
    (why, is_cause.then_some(subject))
}

/// Everything that one cause hides.
#[derive(Default)]
struct Hidden {
    epochs: BTreeSet<usize>,
    checks: BTreeSet<usize>,
    judgements: usize,
    subjects: Vec<Number>,
}

impl Hidden {
    fn add(&mut self, check: usize, epochs: &Runs, subjects: &[Number]) {
        self.epochs.extend(each(epochs));
        self.checks.insert(check);
        self.judgements += each(epochs).count() * subjects.len();
        self.subjects.extend(subjects);
    }

    fn into_report(
        mut self,
        reason: Why,
        by: Option<&Subject>,
        checks: &[&'static Check],
        numbers: &Numbers,
    ) -> BlindSpot {
        self.subjects.sort_unstable();
        self.subjects.dedup();
        BlindSpot {
            reason: reason.name(),
            by: by.cloned(),
            text: reason.text().to_owned(),
            cure: reason.cure().to_owned(),
            epochs: runs(&self.epochs),
            checks: self.checks.iter().map(|check| checks[*check].code).collect(),
            judgements: self.judgements,
            count: self.subjects.len(),
            subjects: first(&self.subjects, numbers),
        }
    }
}
