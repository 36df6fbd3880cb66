//! What a stream does at its limit, by its sequences, if the input lacks its discard policy.

use jiff::Timestamp;

use crate::verdict::millis_between;

/// A steady flow has stopped after this time without a message.
const STOPPED_MS: i64 = 30_000;

/// Fewest messages that would have arrived in that time, at the earlier rate.
const EXPECTED: u64 = 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Look {
    pub(super) first: u64,
    pub(super) last: u64,
    pub(super) is_full: bool,
    pub(super) time: Timestamp,
}

pub(super) enum Behaviour {
    /// Old messages make room for new ones.
    RollsOver,
    /// A steady flow of messages ended exactly at the limit.
    Refuses,
    NotShown,
}

#[derive(Default, PartialEq, Eq)]
pub(super) struct Sequences {
    /// The first look that showed the present state.
    latest: Option<Look>,
    /// The look after which the stream grew at every look, and lost no message.
    filling: Option<Look>,
    /// How many looks showed that growth.
    rises: u32,
    rolls_over: bool,
    /// Whether messages were removed below the limit, as by the consumers of a work queue.
    pub(super) was_drained: bool,
}

impl Sequences {
    pub(super) fn look(&mut self, now: Look) -> Behaviour {
        let Some(before) = self.latest.filter(|before| before.last <= now.last) else {
            *self = Self { latest: Some(now), ..Self::default() };
            return Behaviour::NotShown;
        };
        let (has_grown, has_removed) = (now.last > before.last, now.first > before.first.max(1));
        let stays_full = before.is_full && now.is_full;
        if has_grown || has_removed || !stays_full {
            self.latest = Some(now);
            self.was_drained |= has_removed && !now.is_full;
            self.rolls_over |= has_removed && stays_full;
            if has_grown && !has_removed {
                self.filling.get_or_insert(before);
                self.rises = self.rises.saturating_add(1);
            } else {
                (self.filling, self.rises) = (None, 0);
            }
        } else if self.has_stopped(before, now.time) {
            return Behaviour::Refuses;
        }
        // A queue also stays full while its consumers make room more slowly than its publishers try.
        if self.rolls_over && !self.was_drained {
            Behaviour::RollsOver
        } else {
            Behaviour::NotShown
        }
    }

    fn has_stopped(&self, full: Look, now: Timestamp) -> bool {
        let Some(from) = self.filling.filter(|_| self.rises >= 2) else { return false };
        let still_ms = millis_between(full.time, now);
        let filling_ms = millis_between(from.time, full.time).unsigned_abs().max(1);
        let expected = (full.last - from.last).saturating_mul(still_ms.unsigned_abs()) / filling_ms;
        still_ms >= STOPPED_MS && expected >= EXPECTED
    }
}
