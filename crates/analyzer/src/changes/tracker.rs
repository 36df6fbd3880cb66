//! Compares each epoch with the one before of the same collector: another one may see less.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{Change, State, Thing, What, compare};

/// Most things that are remembered although nothing reports them.
const MAX_UNSEEN: usize = 50_000;

/// A change, and the start of the first epoch that shows it.
#[derive(Clone, Debug)]
pub struct DatedChange {
    pub time: Timestamp,
    pub change: Change,
}

#[derive(Default)]
pub(crate) struct Tracker {
    /// What each track last knew of each thing. It is complete once everybody has answered.
    known: BTreeMap<usize, State>,
    /// The last change of each thing and field, so that a second collector does not report it again.
    reported: BTreeMap<(Thing, String), What>,
    unseen: Vec<Thing>,
}

impl Tracker {
    /// What a track knew after its last epoch.
    pub(crate) fn known(&self, track: usize) -> Option<&State> {
        self.known.get(&track)
    }

    /// What is new in the next state of a track.
    pub(crate) fn compare(&mut self, track: usize, state: &State) -> Vec<DatedChange> {
        let changes = self.known(track).map(|before| compare(before, state)).unwrap_or_default();
        let (unseen, mut changes): (Vec<_>, Vec<_>) =
            changes.into_iter().partition(|change| change.what == What::NotSeen);
        self.unseen = unseen.into_iter().take(MAX_UNSEEN).map(|change| change.thing).collect();
        changes.retain(|change| self.is_new(change));
        // As exact as the report, so that what belongs together has the same time.
        let time = Timestamp::from_millisecond(state.time.as_millisecond()).unwrap_or(state.time);
        changes.into_iter().map(|change| DatedChange { time, change }).collect()
    }

    /// Takes the state that was compared last. What it does not show may still be there, and is not new when it comes back.
    pub(crate) fn advance(&mut self, track: usize, mut state: State) {
        if let Some(mut before) = self.known.remove(&track) {
            state
                .things
                .extend(self.unseen.iter().filter_map(|thing| before.things.remove_entry(thing)));
            state.is_complete |= before.is_complete;
        }
        self.known.insert(track, state);
    }

    fn is_new(&mut self, change: &Change) -> bool {
        if self.known.len() < 2 {
            return true;
        }
        let field = match &change.what {
            What::Changed { field, .. } => field.clone(),
            _ => String::new(),
        };
        self.reported.insert((change.thing.clone(), field), change.what.clone()).as_ref()
            != Some(&change.what)
    }
}
