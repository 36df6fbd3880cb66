//! Lookups by subject. When thousands of servers fail at once, a scan for each of them takes too long.

use std::collections::BTreeMap;

use crate::engine::episode::Period;
use crate::report::Subject;

/// The values of each subject, in the order in which they were added.
pub(super) struct BySubject<T>(BTreeMap<Subject, Vec<T>>);

impl<T> BySubject<T> {
    pub(super) fn new<'a>(all: impl IntoIterator<Item = (&'a Subject, T)>) -> Self {
        let mut index = Self(BTreeMap::new());
        index.extend(all);
        index
    }

    pub(super) fn extend<'a>(&mut self, all: impl IntoIterator<Item = (&'a Subject, T)>) {
        for (subject, value) in all {
            self.0.entry(subject.clone()).or_default().push(value);
        }
    }

    pub(super) fn of(&self, subject: &Subject) -> &[T] {
        self.0.get(subject).map_or(&[], Vec::as_slice)
    }
}

impl BySubject<Period> {
    /// Whether a period of the subject overlaps this one.
    pub(super) fn covers(&self, subject: &Subject, period: Period) -> bool {
        self.of(subject).iter().any(|own| own.overlaps(period))
    }
}
