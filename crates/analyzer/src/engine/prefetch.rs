//! Observes epochs while earlier ones are judged.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::Duration;

use super::observe::Observed;

/// How soon a thread that waits for an epoch looks for other work again. The pool wakes only threads that it put to sleep.
const IDLE: Duration = Duration::from_micros(200);

#[derive(Default)]
struct Slot {
    /// An observed epoch, or the panic that observing it ended with.
    epoch: Mutex<Option<Result<Observed, Box<dyn Any + Send>>>>,
    filled: Condvar,
}

/// Holds the epochs that are observed ahead of the one under judgement. Each has a slot, which is free
/// again once the epoch is taken, so memory does not grow with the sequence.
pub(super) struct Prefetch {
    slots: Vec<Slot>,
}

impl Prefetch {
    pub(super) fn of(window: usize) -> Self {
        Self { slots: (0..window.max(1)).map(|_| Slot::default()).collect() }
    }

    /// How many epochs may be ahead.
    pub(super) fn window(&self) -> usize {
        self.slots.len()
    }

    /// Observes an epoch and keeps the result. It keeps a panic as well: otherwise the judging thread
    /// would wait for the epoch for ever.
    pub(super) fn fill(&self, epoch: usize, observe: impl FnOnce() -> Observed) {
        let observed = catch_unwind(AssertUnwindSafe(observe));
        let slot = self.slot(epoch);
        *slot.epoch.lock().unwrap_or_else(PoisonError::into_inner) = Some(observed);
        slot.filled.notify_one();
    }

    /// Takes an observed epoch. Until the epoch is ready, the thread does other work of the pool.
    pub(super) fn take(&self, epoch: usize) -> Observed {
        let slot = self.slot(epoch);
        let lock = || slot.epoch.lock().unwrap_or_else(PoisonError::into_inner);
        loop {
            let observed = lock().take();
            match observed {
                Some(Ok(observed)) => return observed,
                Some(Err(failed)) => resume_unwind(failed),
                None => {
                    if rayon::yield_now() != Some(rayon::Yield::Executed) {
                        drop(slot.filled.wait_timeout_while(lock(), IDLE, |epoch| epoch.is_none()));
                    }
                }
            }
        }
    }

    fn slot(&self, epoch: usize) -> &Slot {
        &self.slots[epoch % self.slots.len()]
    }
}

#[cfg(test)]
mod tests {
    use std::panic::{AssertUnwindSafe, catch_unwind};

    use super::Prefetch;

    #[test]
    fn an_epoch_that_fails_is_not_waited_for() {
        let prefetch = Prefetch::of(2);
        prefetch.fill(5, || panic!("a failure that is meant"));
        let taken = catch_unwind(AssertUnwindSafe(|| prefetch.take(5)));
        assert!(taken.is_err());
        // The slot is free for the epoch one window later.
        assert!(prefetch.slot(5 + prefetch.window()).epoch.lock().is_ok_and(|slot| slot.is_none()));
    }
}
