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
}

impl Tracker {
    /// Adds the next state of a track, and returns what is new in it.
    pub(crate) fn add(&mut self, track: usize, mut state: State) -> Vec<DatedChange> {
        let mut changes = Vec::new();
        if let Some(mut before) = self.known.remove(&track) {
            // As exact as the report, so that what belongs together has the same time.
            let time =
                Timestamp::from_millisecond(state.time.as_millisecond()).unwrap_or(state.time);
            let most = state.things.len() + MAX_UNSEEN;
            for change in compare(&before, &state) {
                if change.what == What::NotSeen {
                    // It may still be there, and is not new when it comes back.
                    if state.things.len() < most {
                        state.things.extend(before.things.remove_entry(&change.thing));
                    }
                } else if self.is_new(&change) {
                    changes.push(DatedChange { time, change });
                }
            }
            state.is_complete |= before.is_complete;
        }
        self.known.insert(track, state);
        changes
    }

    fn is_new(&mut self, change: &Change) -> bool {
        if self.known.is_empty() {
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
