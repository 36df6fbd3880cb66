//! Subjects are numbers while verdicts are folded. Their names come back in the report.

use std::sync::Arc;

use foldhash::fast::RandomState;

use crate::report::Subject;
use crate::verdict::Subjects;

/// The number of a subject.
pub(super) type Number = usize;

/// The subjects of one system, for all checks.
#[derive(Default)]
pub(super) struct Numbers {
    subjects: Vec<Arc<Subject>>,
    #[expect(clippy::disallowed_types, reason = "it is only searched")]
    known: std::collections::HashMap<Arc<Subject>, Number, RandomState>,
    /// Numbers of subjects that are forgotten.
    free: Vec<Number>,
    /// The tables of this epoch. Thirty checks judge the same streams, which are looked up once.
    tables: Vec<(Subjects, Arc<[Number]>)>,
}

impl Numbers {
    /// The number of a subject, which may be new.
    pub(super) fn of(&mut self, subject: Arc<Subject>) -> Number {
        *self.known.entry(subject).or_insert_with_key(|subject| {
            if let Some(number) = self.free.pop() {
                self.subjects[number] = Arc::clone(subject);
                return number;
            }
            self.subjects.push(Arc::clone(subject));
            self.subjects.len() - 1
        })
    }

    /// The numbers of the subjects of a table.
    pub(super) fn of_table(&mut self, table: &Subjects) -> Arc<[Number]> {
        if let Some((_, numbers)) = self.tables.iter().find(|(of, _)| Arc::ptr_eq(of, table)) {
            return Arc::clone(numbers);
        }
        self.known.reserve(table.len());
        let numbers = table.iter().map(|subject| self.of(Arc::clone(subject))).collect();
        self.tables.push((Arc::clone(table), Arc::clone(&numbers)));
        numbers
    }

    /// Replaces subjects by their numbers. Those that come in the order of a table need no search.
    pub(super) fn along<V>(
        &mut self,
        table: Option<&Subjects>,
        values: Vec<(Arc<Subject>, V)>,
    ) -> Vec<(Number, V)> {
        let numbers = table.map(|table| self.of_table(table)).unwrap_or_default();
        let (subjects, mut at) = (table.map_or(&[][..], |table| table), 0);
        let numbered = values.into_iter().map(|(subject, value)| {
            at += subjects[at..].iter().take_while(|other| !Arc::ptr_eq(other, &subject)).count();
            (numbers.get(at).copied().unwrap_or_else(|| self.of(subject)), value)
        });
        numbered.collect()
    }

    /// The number of a subject, if it has one.
    pub(super) fn get(&self, subject: &Subject) -> Option<Number> {
        self.known.get(subject).copied()
    }

    pub(super) fn subject(&self, number: Number) -> &Subject {
        &self.subjects[number]
    }

    /// Lets go of the tables of an epoch.
    pub(super) fn end_epoch(&mut self) {
        self.tables.clear();
    }

    /// Forgets all subjects but these.
    pub(super) fn retain(&mut self, kept: impl Iterator<Item = Number>) {
        let mut is_kept = vec![false; self.subjects.len()];
        kept.for_each(|number| is_kept[number] = true);
        self.known.retain(|_, number| is_kept[*number]);
        self.free = (0..is_kept.len()).rev().filter(|number| !is_kept[*number]).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::{Arc, Numbers, Subject};

    #[test]
    fn the_number_of_a_forgotten_subject_goes_to_the_next_one() {
        let subject = |name: &str| Arc::new(Subject::Cluster { cluster: name.into() });
        let mut numbers = Numbers::default();
        assert_eq!(["a", "b", "a"].map(|name| numbers.of(subject(name))), [0, 1, 0]);
        numbers.retain([1].into_iter());
        assert_eq!(["c", "b", "a"].map(|name| numbers.of(subject(name))), [0, 1, 2]);
        assert_eq!(*numbers.subject(0), *subject("c"));
    }
}
