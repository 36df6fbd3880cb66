//! The configuration of servers as a source of episodes. It has no time, and counts for the last epoch.

mod gaps;
mod join;
mod running;
mod source;

use std::sync::atomic::{AtomicBool, Ordering};

use nats_hindsight_model::conf::ServerConfig;
use nats_hindsight_verdict::releases::Release;
pub(super) use source::Files;

/// The label of the configurations that belong to no other system.
pub(super) const LABEL: &str = "configuration";

/// The configurations of an input, while its systems are judged one after the other.
pub(super) struct Configurations<'a> {
    all: &'a [ServerConfig],
    /// For each, whether a system has judged it.
    is_taken: Vec<AtomicBool>,
    target: Option<Release>,
}

impl<'a> Configurations<'a> {
    pub(super) fn new(all: &'a [ServerConfig], target: Option<Release>) -> Self {
        Self { all, is_taken: all.iter().map(|_| AtomicBool::new(false)).collect(), target }
    }

    pub(super) fn has_leftovers(&self) -> bool {
        (0..self.all.len()).any(|at| self.is_leftover(at))
    }

    fn is_leftover(&self, at: usize) -> bool {
        !self.is_taken[at].load(Ordering::Relaxed)
    }

    fn take(&self, at: usize) {
        self.is_taken[at].store(true, Ordering::Relaxed);
    }
}
