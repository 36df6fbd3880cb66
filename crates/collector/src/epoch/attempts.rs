//! How often to ask one target, and how long to wait each time.
//!
//! A lost answer should cost less time than a hung server. So the first wait is short, in
//! proportion to the slowest answer of the target so far, and each further one is twice as long.

use std::future::pending;
use std::time::Duration;

use super::Epoch;
use crate::ask::{Next, Request, WaitLimits, ask};
use crate::connect::Link;
use crate::peek;
use crate::settings::Timing;
use crate::table::{EndpointSpec, VARZ, Way};

/// The first wait is at least this fraction of the timeout,
const FIRST: u32 = 4;

/// and this many times the slowest answer so far, up to the timeout.
const SLACK: u32 = 4;

/// Factor on the timeout for huge answers.
pub(super) const HEAVY_FACTOR: u32 = 5;

/// Three, because with one lost answer in a hundred, two attempts would still fail now and then.
const TRIES: usize = 3;

/// The waits for one answer: together less than two timeouts, unless the target is slow.
fn waits(timeout: Duration, slowest: Duration) -> [Duration; TRIES] {
    let mut next = (slowest * SLACK).clamp(timeout / FIRST, timeout);
    [(); TRIES].map(|()| {
        let wait = next;
        next = (next * 2).min(timeout);
        wait
    })
}

/// Limits for a request with exactly one answer.
fn only_answer(total: Duration, timing: &Timing) -> WaitLimits {
    WaitLimits { total, stall: total, after_all: timing.stall }
}

impl Epoch<'_> {
    /// The limits of each attempt to get one answer from a server.
    pub(super) fn attempts(&self, spec: &EndpointSpec, server: &str) -> Vec<WaitLimits> {
        if spec.way == Way::Heavy {
            return vec![only_answer(self.timing.timeout * HEAVY_FACTOR, &self.timing); TRIES];
        }
        let waits = waits(self.timing.timeout, self.slowest(server)).into_iter();
        waits.map(|wait| only_answer(wait, &self.timing)).collect()
    }

    /// The limits of a request that must not be repeated: as long as all attempts together.
    pub(super) fn only_attempt(&self, spec: &EndpointSpec) -> WaitLimits {
        let factor = if spec.way == Way::Heavy { HEAVY_FACTOR } else { 2 };
        only_answer(self.timing.timeout * factor, &self.timing)
    }

    /// Limits for answers of known servers, some of which may be far away.
    pub(super) fn patient(&self) -> WaitLimits {
        let total = self.timing.timeout * 2;
        WaitLimits { total, stall: total, ..self.broadcast() }
    }

    /// Remembers how long a server took for an answer of its own. Huge answers do not count: they
    /// say nothing about the others.
    pub(super) fn note_duration(&self, spec: &EndpointSpec, server: &str, rtt_us: u64) {
        if spec.way != Way::Heavy {
            self.observed.borrow_mut().answer_took(server, Duration::from_micros(rtt_us));
        }
    }

    /// The longest time a server has needed so far.
    fn slowest(&self, server: &str) -> Duration {
        self.observed.borrow().slowest_answer.get(server).copied().unwrap_or_default()
    }

    /// How long to wait before an answer may count as lost.
    fn first_wait(&self, server: &str) -> Duration {
        waits(self.timing.timeout, self.slowest(server))[0]
    }

    /// The limits of each attempt to get one answer from a service instance.
    pub(super) fn instance_attempts(&self) -> Vec<WaitLimits> {
        let waits = waits(self.timing.timeout, Duration::ZERO).into_iter();
        waits.map(|wait| only_answer(wait, &self.timing)).collect()
    }

    /// Completes once a huge answer is lost rather than still being prepared. Never completes for
    /// smaller answers.
    ///
    /// Servers handle these requests one after another. So when a server answers a small request
    /// that was sent later, it has finished the huge one. If some version handled both at once, the
    /// only cost would be a few needless attempts.
    pub(super) async fn answer_is_lost(&self, link: &Link, spec: &EndpointSpec, server: &str) {
        if spec.way != Way::Heavy {
            return pending().await;
        }
        let timeout = self.timing.timeout;
        let probe = Request {
            link,
            subject: VARZ.directed(server),
            body: VARZ.request(None, None),
            compressed: VARZ.compressed,
        };
        tokio::time::sleep(self.first_wait(server)).await;
        loop {
            let mut answered = false;
            ask(&probe, &self.clock, only_answer(timeout, &self.timing), async |answer| {
                answered |= peek::envelope(&answer.body).is_some();
                Next::Done
            })
            .await;
            if answered {
                return;
            }
            // If the probe could not be sent, asking again at once would be a busy loop.
            tokio::time::sleep(timeout / FIRST).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn millis(timeout: u64, slowest: u64) -> Vec<u128> {
        let waits = waits(Duration::from_millis(timeout), Duration::from_millis(slowest));
        waits.iter().map(Duration::as_millis).collect()
    }

    #[test]
    fn waits_grow_up_to_the_timeout() {
        assert_eq!(millis(2000, 0), [500, 1000, 2000]);
        assert_eq!(millis(2000, 50), [500, 1000, 2000]);
        assert_eq!(millis(2000, 250), [1000, 2000, 2000]);
        assert_eq!(millis(2000, 9000), [2000, 2000, 2000]);
    }
}
