//! Delivers events to a webhook without holding up the recording.
//!
//! A webhook that fails is a warning, not an error: the events are on standard output, and their
//! findings in the recordings.

mod queue;
mod receiver;

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use self::queue::{Limits, Queue};
use self::receiver::Receiver;
use crate::error::{CliError, print_message};

/// With these pauses, an event outlasts a receiver that is down for three minutes.
const LIMITS: Limits = Limits {
    events: 1000,
    attempts: 10,
    first_pause: Duration::from_millis(500),
    longest_pause: Duration::from_mins(1),
    longest_retry_after: Duration::from_mins(5),
};

/// How long the queue may drain at the end of a run. Docker kills a container 10 s after SIGTERM.
const DRAIN: Duration = Duration::from_secs(8);

/// A queue of events, and the thread that sends them. Dropping it drains the queue.
pub(super) struct Webhook(Arc<Queue>);

impl Webhook {
    /// Checks the URL and starts the thread. Nothing is sent yet.
    pub(super) fn start(url: &str) -> Result<Self, CliError> {
        let receiver = Receiver::new(url).map_err(|why| {
            CliError::Usage(format!("--webhook: {why}; write it as https://HOST[:PORT]/PATH"))
        })?;
        let queue = Arc::new(Queue::new(LIMITS, Box::new(warn)));
        let shared = Arc::clone(&queue);
        // Nobody joins it: a request that hangs must not keep the program running.
        thread::spawn(move || shared.deliver(|body| receiver.post(body), thread::sleep));
        Ok(Self(queue))
    }

    /// Queues an event and returns at once. Warnings call the event by `name`.
    pub(super) fn send(&self, name: String, body: String) {
        self.0.push(name, body);
    }
}

impl Drop for Webhook {
    fn drop(&mut self) {
        if !self.0.is_empty() {
            close_on_ctrl_c(Arc::clone(&self.0));
        }
        self.0.close(DRAIN);
    }
}

/// The collector's signal handler outlives its run, and would swallow a Ctrl-C while the queue drains.
fn close_on_ctrl_c(queue: Arc<Queue>) {
    thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        if runtime.and_then(|runtime| runtime.block_on(tokio::signal::ctrl_c())).is_ok() {
            queue.close(Duration::ZERO);
        }
    });
}

fn warn(text: &str) {
    print_message("warning", &format!("webhook: {text}"));
}
