//! What a check has said of each subject.
//!
//! Of ten thousand streams nearly all get the same verdicts. Such subjects share one history, until one of them has
//! another verdict. A history with a finding is never shared.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::intervals::Intervals;
use super::numbers::Number;

/// Numbers on a page. A check on servers has no pages for the numbers of streams.
const PAGE: usize = 256;

/// Most steps that are remembered. One that is forgotten is taken again.
const MAX_STEPS: usize = 32;

/// There is none before the first verdict.
type History = Option<Arc<Intervals>>;

/// The intervals of a check, by the number of the subject.
#[derive(Default)]
pub(super) struct BySubject {
    pages: Vec<Vec<History>>,
    /// The subjects that were given a history of their own.
    own: BTreeSet<Number>,
    /// What shared histories became in this epoch, and by which verdict.
    steps: Vec<(History, &'static str, Arc<Intervals>)>,
}

fn history(pages: &mut Vec<Vec<History>>, number: Number) -> &mut History {
    if pages.len() <= number / PAGE {
        pages.resize_with(number / PAGE + 1, Vec::new);
    }
    let page = &mut pages[number / PAGE];
    if page.is_empty() {
        page.resize(PAGE, None);
    }
    &mut page[number % PAGE]
}

impl BySubject {
    /// Those of a subject, which may be new, for it alone.
    pub(super) fn own(&mut self, number: Number) -> &mut Intervals {
        self.own.insert(number);
        Arc::make_mut(history(&mut self.pages, number).get_or_insert_default())
    }

    /// Takes a step that is no finding. Within an epoch, all steps of one name have to do the same to a history
    /// without findings.
    pub(super) fn step(
        &mut self,
        number: Number,
        name: &'static str,
        step: impl FnOnce(&mut Intervals),
    ) {
        let history = history(&mut self.pages, number);
        if let Some(own) = history.as_mut().filter(|of| Arc::strong_count(of) == 1) {
            return step(Arc::make_mut(own));
        }
        let address = |of: &History| of.as_ref().map(Arc::as_ptr);
        let mut steps = self.steps.iter().rev();
        if let Some((_, _, after)) =
            steps.find(|(of, by, _)| address(of) == address(history) && *by == name)
        {
            *history = Some(Arc::clone(after));
            return;
        }
        let before = history.clone();
        let after = history.get_or_insert_default();
        step(Arc::make_mut(after));
        if self.steps.len() == MAX_STEPS {
            self.steps.remove(0);
        }
        self.steps.push((before, name, Arc::clone(after)));
    }

    /// The next steps are those of another epoch.
    pub(super) fn end_epoch(&mut self) {
        self.steps.clear();
    }

    /// Those of a subject, if there was any verdict on it.
    pub(super) fn get(&self, number: Number) -> Option<&Intervals> {
        self.pages.get(number / PAGE)?.get(number % PAGE)?.as_deref()
    }

    /// Forgets a subject, and returns what was known of it.
    pub(super) fn remove(&mut self, number: Number) -> Intervals {
        self.own.remove(&number);
        history(&mut self.pages, number).take().map(Arc::unwrap_or_clone).unwrap_or_default()
    }

    /// All subjects, in no order that means anything.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Number, &Intervals)> {
        let pages = self.pages.iter().enumerate();
        let all = pages.flat_map(|(at, page)| (at * PAGE..).zip(page));
        all.filter_map(|(number, history)| Some((number, history.as_deref()?)))
    }

    /// The subjects of whose findings something is true. It does not look at the many that never had one.
    pub(super) fn with_findings(&self, is_wanted: &dyn Fn(&Intervals) -> bool) -> Vec<Number> {
        self.own.iter().copied().filter(|number| self.get(*number).is_some_and(is_wanted)).collect()
    }

    /// The subjects of which something is true.
    pub(super) fn those(&self, is_wanted: &dyn Fn(Number, &Intervals) -> bool) -> Vec<Number> {
        self.iter()
            .filter(|(number, of)| is_wanted(*number, of))
            .map(|(number, _)| number)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::BySubject;
    use crate::verdict::Reason;

    #[test]
    fn subjects_share_a_history_until_their_verdicts_differ() {
        let (mut all, mut steps) = (BySubject::default(), 0);
        for epoch in 0..3 {
            for number in (0..1000).filter(|number| (*number, epoch) != (700, 2)) {
                all.step(number, "unknown", |of| {
                    steps += 1;
                    of.not_judged(epoch, Reason::NotSeen.into());
                });
            }
            all.end_epoch();
        }
        assert_eq!(steps, 3);
        assert_eq!(all.those(&|_, of| !of.is_judged_in(2)), [700]);
        all.own(5).not_judged(3, Reason::NotSeen.into());
        assert_eq!(all.those(&|_, of| of.is_judged_in(3)), [5]);
    }
}
