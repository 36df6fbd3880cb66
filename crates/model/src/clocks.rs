//! The clocks of servers. They show the order of two epochs without relying on the collector's
//! clock.

use std::collections::HashMap;

use foldhash::fast::RandomState;
use jiff::{SignedDuration, Timestamp};
use smol_str::SmolStr;

use crate::epoch::Epoch;

/// The earliest time in the replies of each server of an epoch.
#[derive(Clone, Debug, Default)]
pub struct Clocks(HashMap<SmolStr, Timestamp, RandomState>);

/// How many clocks moved in each direction between two epochs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moved {
    /// Clocks that show a later time.
    pub forward: usize,
    /// Clocks that show an earlier time.
    pub back: usize,
}

impl Clocks {
    /// The clocks in the replies of an epoch.
    pub fn of(epoch: &Epoch) -> Self {
        let mut first: HashMap<SmolStr, Timestamp, RandomState> =
            HashMap::with_capacity_and_hasher(epoch.varz.len(), RandomState::default());
        for server in epoch.sightings.iter().map(|sighting| &sighting.server) {
            let Some(now) = server.now else { continue };
            match first.get_mut(&server.id) {
                Some(first) => *first = now.min(*first),
                None => drop(first.insert(server.id.clone(), now)),
            }
        }
        Self(first)
    }

    /// How the clocks moved since another epoch. If a clock did not move, both epochs have the same
    /// reply, which does not show their order.
    pub fn moved_since(&self, before: &Self) -> Moved {
        let common = self.0.iter().filter_map(|(id, now)| Some((now, before.0.get(id)?)));
        common.fold(Moved::default(), |moved, (now, before)| Moved {
            forward: moved.forward + usize::from(now > before),
            back: moved.back + usize::from(now < before),
        })
    }
}

/// A time that is some microseconds later.
pub(crate) fn later_by_us(time: Timestamp, us: u64) -> Option<Timestamp> {
    time.checked_add(SignedDuration::from_micros(i64::try_from(us).ok()?)).ok()
}
