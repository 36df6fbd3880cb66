//! A bounded queue of events that are delivered in order. Each event is either delivered or reported.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// How much the queue holds, and how long it tries.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    /// Most events that wait, including the one that is being sent.
    pub(super) events: usize,
    /// Most requests for one event.
    pub(super) attempts: u32,
    /// The pause after the first attempt. It doubles with each further one.
    pub(super) first_pause: Duration,
    pub(super) longest_pause: Duration,
    /// The longest pause that a receiver can ask for.
    pub(super) longest_retry_after: Duration,
}

/// Why a request failed. The texts never contain the URL.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// Another attempt may succeed, but not before the time that the receiver asked for.
    Temporary { why: String, retry_after: Option<Duration> },
    /// Another attempt would fail in the same way.
    Permanent(String),
}

struct Event {
    name: String,
    body: String,
}

#[derive(Default)]
struct State {
    /// An event stays at the front while it is being sent.
    events: VecDeque<Arc<Event>>,
    closed: bool,
}

type Warn = Box<dyn Fn(&str) + Send + Sync>;

pub(super) struct Queue {
    state: Mutex<State>,
    changed: Condvar,
    limits: Limits,
    warn: Warn,
}

impl Queue {
    pub(super) fn new(limits: Limits, warn: Warn) -> Self {
        Self { state: Mutex::default(), changed: Condvar::new(), limits, warn }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.state().events.is_empty()
    }

    /// Adds an event. A full queue drops the new one, because an epoch reports its worst findings first.
    pub(super) fn push(&self, name: String, body: String) {
        let mut state = self.state();
        if state.events.len() >= self.limits.events {
            let waiting = self.limits.events;
            return self.dropped(&name, &format!("the queue is full with {waiting} events"));
        }
        state.events.push_back(Arc::new(Event { name, body }));
        self.changed.notify_all();
    }

    /// Waits up to `drain` for the queue to become empty, and reports the events that are left.
    pub(super) fn close(&self, drain: Duration) {
        let waits = |state: &mut State| !state.events.is_empty();
        let waited = self.changed.wait_timeout_while(self.state(), drain, waits);
        let (mut state, _) = waited.unwrap_or_else(PoisonError::into_inner);
        state.closed = true;
        for event in state.events.drain(..) {
            self.dropped(&event.name, "the run ended before the receiver accepted it");
        }
        self.changed.notify_all();
    }

    /// Sends one event after the other until the queue is closed.
    pub(super) fn deliver(
        &self,
        mut post: impl FnMut(&str) -> Result<(), Failure>,
        mut sleep: impl FnMut(Duration),
    ) {
        while let Some(event) = self.front() {
            let result = self.attempts(&event, &mut post, &mut sleep);
            // The report is made under the lock, so that the program cannot end before it.
            let mut state = self.state();
            if let (Some(_), Err(why)) = (state.events.pop_front(), result) {
                self.dropped(&event.name, &why);
            }
            self.changed.notify_all();
        }
    }

    /// Waits for the next event. `None` if the queue is closed.
    fn front(&self) -> Option<Arc<Event>> {
        let waits = |state: &mut State| state.events.is_empty() && !state.closed;
        let state = self.changed.wait_while(self.state(), waits);
        state.unwrap_or_else(PoisonError::into_inner).events.front().cloned()
    }

    fn attempts(
        &self,
        event: &Event,
        post: &mut impl FnMut(&str) -> Result<(), Failure>,
        sleep: &mut impl FnMut(Duration),
    ) -> Result<(), String> {
        let Limits { attempts, first_pause, longest_pause, longest_retry_after, .. } = self.limits;
        let (mut attempt, mut pause) = (1, first_pause);
        loop {
            let (why, retry_after) = match post(&event.body) {
                Ok(()) => return Ok(()),
                Err(Failure::Permanent(why)) => return Err(why),
                Err(Failure::Temporary { why, retry_after }) => (why, retry_after),
            };
            if attempt >= attempts || self.state().closed {
                return Err(format!("gave up after {attempt} attempts: {why}"));
            }
            if attempt == 1 {
                (self.warn)(&format!("retrying {}: {why}", event.name));
            }
            sleep(retry_after.unwrap_or_default().min(longest_retry_after).max(pause));
            (attempt, pause) = (attempt + 1, (pause * 2).min(longest_pause));
        }
    }

    fn dropped(&self, name: &str, why: &str) {
        (self.warn)(&format!("dropped {name}: {why}"));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{self, Receiver};
    use std::thread;

    use super::*;

    const LIMITS: Limits = Limits {
        events: 3,
        attempts: 5,
        first_pause: Duration::from_secs(1),
        longest_pause: Duration::from_secs(4),
        longest_retry_after: Duration::from_secs(30),
    };

    /// A queue with events whose body is their name, and its warnings.
    fn queue(events: &[&str]) -> (Queue, Receiver<String>) {
        let (warn, warnings) = mpsc::channel();
        let queue = Queue::new(LIMITS, Box::new(move |text| warn.send(text.to_owned()).unwrap()));
        for event in events {
            queue.push((*event).to_owned(), (*event).to_owned());
        }
        (queue, warnings)
    }

    /// Drains a queue. Requests fail with `failures` first. Returns the bodies and the pauses in seconds.
    fn drain(queue: &Queue, failures: Vec<Failure>) -> (String, Vec<u64>) {
        let (mut posted, mut pauses) = (String::new(), Vec::new());
        let mut failures = failures.into_iter();
        thread::scope(|scope| {
            scope.spawn(|| queue.close(Duration::from_mins(5)));
            let post = |body: &str| {
                posted.push_str(body);
                failures.next().map_or(Ok(()), Err)
            };
            queue.deliver(post, |pause| pauses.push(pause.as_secs()));
        });
        (posted, pauses)
    }

    fn busy(retry_after: Option<u64>) -> Failure {
        let retry_after = retry_after.map(Duration::from_secs);
        Failure::Temporary { why: "busy".to_owned(), retry_after }
    }

    #[test]
    fn pauses_grow_until_an_event_is_given_up() {
        let (queue, warnings) = queue(&["a", "b"]);
        let (posted, pauses) = drain(&queue, (0..6).map(|_| busy(None)).collect());
        assert_eq!((posted.as_str(), pauses), ("aaaaabb", vec![1, 2, 4, 4, 1]));
        assert_eq!(
            warnings.try_iter().collect::<Vec<_>>(),
            ["retrying a: busy", "dropped a: gave up after 5 attempts: busy", "retrying b: busy"]
        );
    }

    #[test]
    fn retry_after_is_honoured_within_its_bound() {
        let (queue, _warnings) = queue(&["a"]);
        let (_, pauses) = drain(&queue, vec![busy(Some(9)), busy(Some(u64::MAX)), busy(Some(0))]);
        assert_eq!(pauses, [9, 30, 4]);
    }

    #[test]
    fn refused_events_and_those_beyond_the_limit_are_reported() {
        let (queue, warnings) = queue(&["a", "b", "c", "d"]);
        let (posted, pauses) = drain(&queue, vec![Failure::Permanent("refused".to_owned())]);
        assert_eq!((posted.as_str(), pauses), ("abc", vec![]));
        assert_eq!(
            warnings.try_iter().collect::<Vec<_>>(),
            ["dropped d: the queue is full with 3 events", "dropped a: refused"]
        );
    }

    #[test]
    fn an_event_that_is_being_sent_at_the_end_is_reported_once() {
        let (queue, warnings) = queue(&["a", "b"]);
        let post = |_: &str| {
            queue.close(Duration::ZERO);
            Err(busy(None))
        };
        queue.deliver(post, |_| panic!("a closed queue does not retry"));
        let ended = |name| format!("dropped {name}: the run ended before the receiver accepted it");
        assert_eq!(warnings.try_iter().collect::<Vec<_>>(), ["a", "b"].map(ended));
    }
}
