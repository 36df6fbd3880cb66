//! One monitoring port, and whether all its replies come from the same server.

use std::time::Duration;

use jiff::Timestamp;
use nats_hindsight_snapshot::lines::{CaptureLine, Cause, Status};

use crate::http::HttpClient;
use crate::peek::{self, Server};
use crate::record::Reply;

/// How often VARZ is requested to see who is behind a URL. A load balancer that chooses at random
/// between two servers hides one of them once in 256 times.
const LOOKS: usize = 8;

/// The process that answered VARZ.
#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub(crate) server: Server,
    /// Its start and its clock.
    lifetime: Option<(Timestamp, Timestamp)>,
}

impl Process {
    pub(crate) fn of(varz: &[u8]) -> Option<Self> {
        Some(Self { server: peek::bare_server(varz)?, lifetime: peek::lifetime(varz) })
    }

    /// Whether it already ran when the other one answered, and so cannot be its successor.
    fn ran_beside(&self, other: &Self) -> bool {
        self.lifetime.zip(other.lifetime).is_some_and(|((start, _), (_, now))| start < now)
    }

    /// Whether the URL also leads to another server that runs at the same time. `replaced` is set
    /// if another process has already answered after this one.
    pub(crate) async fn shares(
        &self,
        client: &HttpClient,
        mut replaced: bool,
        timeout: Duration,
    ) -> bool {
        for _ in 0..LOOKS {
            let Ok(body) = client.reconnected().get("/varz", timeout).await else { break };
            let Some(other) = Self::of(&body) else { break };
            let is_same = other.server.id == self.server.id;
            let side_by_side = if is_same { replaced } else { other.ran_beside(self) };
            if side_by_side {
                return true;
            }
            replaced |= !is_same;
        }
        false
    }
}

/// A line that waits until the sender of a reply is certain.
pub(super) enum Held {
    Reply(Box<Reply>),
    Capture(Box<CaptureLine>),
}

/// One monitoring port during an epoch.
pub(super) struct Port {
    pub(super) client: HttpClient,
    pub(super) url: String,
    /// The process behind it, known after VARZ.
    pub(super) process: Option<Process>,
    /// Replies without a server id, and their captures. HEALTHZ, RAFTZ and others have none.
    pub(super) held: Vec<Held>,
    /// How many of them were followed by a reply with the right id.
    confirmed: usize,
    /// The note for everything that is not recorded because another process answered.
    pub(super) changed: Option<String>,
}

impl Port {
    pub(super) fn new(client: HttpClient, url: String) -> Self {
        Self { client, url, process: None, held: Vec::new(), confirmed: 0, changed: None }
    }

    /// The server that answered VARZ.
    pub(super) fn server(&self) -> Option<&Server> {
        self.process.as_ref().map(|process| &process.server)
    }

    /// Compares the sender of a reply with the server that answered VARZ. Returns whether the reply
    /// can be recorded.
    pub(super) async fn accepts(&mut self, sender: &str, timeout: Duration) -> bool {
        let Some(process) = self.process.as_ref().filter(|process| process.server.id != sender)
        else {
            self.confirmed = self.held.len();
            return true;
        };
        if process.shares(&self.client, true, timeout).await {
            // Any of the servers may have sent the replies without an id.
            (self.confirmed, self.changed) = (0, Some(Cause::shared_url(&self.url)));
        } else {
            let note = format_args!(
                "a new process answers at {}, and is asked in the next epoch",
                self.url
            );
            self.changed = Some(Cause::Restarted.note(note));
        }
        false
    }

    /// Makes sure that the last replies came from the same server, and returns the lines to record.
    pub(super) async fn finish(mut self, timeout: Duration) -> Vec<Held> {
        if self.changed.is_none() && self.confirmed < self.held.len() {
            let varz = self.client.reconnected().get("/varz", timeout).await.ok();
            if let Some(last) = varz.and_then(|body| peek::bare_server(&body)) {
                self.accepts(&last.id, timeout).await;
            }
        }
        let Some(note) = self.changed else { return self.held };
        let doubtful = self.held.split_off(self.confirmed);
        self.held.extend(doubtful.into_iter().filter_map(|line| match line {
            Held::Reply(_) => None,
            Held::Capture(mut capture) => {
                (capture.status, capture.received) = (Status::Skipped, 0);
                capture.note = Some(note.clone());
                Some(Held::Capture(capture))
            }
        }));
        self.held
    }
}
