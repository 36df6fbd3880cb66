//! Sends one request and collects its answers.

use std::future::pending;
use std::pin::pin;
use std::time::{Duration, Instant};

use bytes::Bytes;
use nats_hindsight_snapshot::lines::{AttemptLine, Status};
use tokio::sync::OwnedSemaphorePermit;

use crate::connect::{Arrival, Link, Role, SendError};
use crate::peek;
use crate::record::{Clock, micros};
use crate::unpack::{UnpackError, unpack};

/// What to ask, and over which connection.
#[derive(Clone)]
pub(crate) struct Request<'a> {
    pub(crate) link: &'a Link,
    pub(crate) subject: String,
    pub(crate) body: Bytes,
    pub(crate) compressed: bool,
}

/// An answer, decompressed.
pub(crate) struct Answer {
    pub(crate) body: Bytes,
    /// Its size as it was sent.
    pub(crate) wire_bytes: u64,
    pub(crate) at: Instant,
    pub(crate) rtt_us: u64,
    pub(crate) permit: Option<OwnedSemaphorePermit>,
}

/// What an answer means for how long to wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// Not an answer to this request: another program listens on the subject.
    Foreign,
    /// An answer; more may follow.
    More,
    /// An answer, and every expected one has arrived.
    AllIn,
    /// The only answer there is.
    Done,
}

/// How long to wait for answers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WaitLimits {
    /// For the first answer, and for all together.
    pub(crate) total: Duration,
    /// For another answer after the last one.
    pub(crate) stall: Duration,
    /// For unexpected answers after all expected ones have arrived.
    pub(crate) after_all: Duration,
}

/// The outcome of one attempt.
#[derive(Clone, Debug)]
pub(crate) struct Attempt {
    pub(crate) line: AttemptLine,
    /// Id of the server the connection was attached to.
    pub(crate) through: String,
    /// Number of answers to this request.
    pub(crate) received: u64,
    pub(crate) note: Option<&'static str>,
}

/// A request whose answers are still arriving.
struct PendingRequest {
    at: Instant,
    limits: WaitLimits,
    until: Instant,
    received: u64,
    foreign: bool,
    broken: Option<UnpackError>,
    lost: bool,
    refused: Option<Status>,
    /// Whether no further answer can follow.
    done: bool,
}

/// What an arrival means for the request.
enum Received {
    Answer(Answer),
    Unusable,
    End,
}

impl PendingRequest {
    fn new(at: Instant, limits: WaitLimits) -> Self {
        Self {
            at,
            limits,
            until: at + limits.total,
            received: 0,
            foreign: false,
            broken: None,
            lost: false,
            refused: None,
            done: false,
        }
    }

    fn receive(&mut self, arrival: Arrival) -> Received {
        match arrival {
            Arrival::Message(message) => match unpack(message.payload.clone(), message.gzip) {
                Ok(body) => Received::Answer(Answer {
                    body,
                    wire_bytes: message.payload.len() as u64,
                    at: message.at,
                    rtt_us: micros(self.at, message.at),
                    permit: Some(message.permit),
                }),
                Err(error) => {
                    self.broken = Some(error);
                    Received::Unusable
                }
            },
            Arrival::NoResponders => {
                self.refused = Some(Status::NoResponders);
                Received::End
            }
            Arrival::Denied => {
                self.refused = Some(Status::Denied);
                Received::End
            }
            Arrival::Lost => {
                self.lost = true;
                Received::End
            }
        }
    }

    fn count_answer(&mut self, next: Next) {
        let wait = match next {
            Next::Foreign => {
                self.foreign = true;
                return;
            }
            Next::More => self.limits.stall,
            Next::AllIn => self.limits.after_all,
            Next::Done => Duration::ZERO,
        };
        self.received += 1;
        self.done = next == Next::Done;
        self.until = (Instant::now() + wait).min(self.at + self.limits.total);
    }

    /// The status of the attempt. Answers that arrived outweigh problems on the way.
    fn outcome(&self, link: &Link) -> (Status, Option<&'static str>) {
        match (self.received, &self.refused, self.broken) {
            // Other servers may have answered after the connection broke.
            (1.., ..) if self.lost => {
                (Status::Partial, Some("the connection broke while answers were arriving"))
            }
            (1.., ..) => (Status::Ok, None),
            (0, Some(Status::Denied), _) => (Status::Denied, Some(denied_note(link))),
            (0, Some(refused), _) => (refused.clone(), None),
            (0, None, Some(UnpackError::TooLarge)) => {
                (Status::TooLarge, Some("the answer is larger than 64 MiB"))
            }
            (0, None, Some(UnpackError::Malformed)) => {
                (Status::Malformed, Some("the answer could not be decompressed"))
            }
            // No answer could arrive, so this says nothing about the target.
            (0, None, None) if self.lost => (Status::Skipped, Some("the connection broke")),
            (0, None, None) if self.foreign => (Status::Timeout, Some("another program answered")),
            (0, None, None) => (Status::Timeout, None),
        }
    }
}

/// Sends a request and passes each answer to `on_answer`.
pub(crate) async fn ask(
    request: &Request<'_>,
    clock: &Clock,
    limits: WaitLimits,
    on_answer: impl AsyncFnMut(Answer) -> Next,
) -> Attempt {
    ask_until(pending(), request, clock, limits, on_answer).await
}

/// Like [`ask`], but stops waiting as soon as `lost` completes.
pub(crate) async fn ask_until(
    lost: impl Future<Output = ()>,
    request: &Request<'_>,
    clock: &Clock,
    limits: WaitLimits,
    mut on_answer: impl AsyncFnMut(Answer) -> Next,
) -> Attempt {
    let Request { link, subject, body, compressed } = request;
    let mut sent = match link.send(subject, body, *compressed, limits.total).await {
        Ok(sent) => sent,
        Err(error) => return unsent(link, clock, error),
    };
    let mut pending = PendingRequest::new(sent.at, limits);
    let mut lost = pin!(lost);
    loop {
        let arrival = tokio::select! {
            biased;
            arrival = sent.replies.next(pending.until) => arrival,
            () = &mut lost => None,
        };
        let Some(arrival) = arrival else { break };
        match pending.receive(arrival) {
            Received::Answer(answer) => pending.count_answer(on_answer(answer).await),
            Received::Unusable => {}
            Received::End => break,
        }
        if pending.done {
            break;
        }
    }
    let (status, note) = pending.outcome(link);
    Attempt {
        line: AttemptLine {
            at_us: clock.us(sent.at),
            waited_us: micros(sent.at, Instant::now()),
            status,
        },
        through: sent.through,
        received: pending.received,
        note,
    }
}

fn denied_note(link: &Link) -> &'static str {
    if link.inbox_denied() {
        "the user may not subscribe to its inbox; allow _INBOX.>, or give the allowed prefix with \
         --inbox-prefix"
    } else {
        match link.spec.role {
            Role::System => {
                "the user may not publish to this subject; allow $SYS.REQ.USER.INFO, \
                 $SYS.REQ.ACCOUNT.PING.STATZ, and $SYS.REQ.SERVER.*.NAME for each recorded \
                 endpoint, such as STATSZ and VARZ (docs/operating-the-collector.md lists them)"
            }
            Role::Account => {
                "the user may not publish to this subject; allow $SRV.>, \
                 $SYS.REQ.ACCOUNT.PING.CONNZ and $SYS.REQ.USER.INFO"
            }
        }
    }
}

fn unsent(link: &Link, clock: &Clock, error: SendError) -> Attempt {
    let note = match error {
        SendError::NotConnected => "not connected",
        SendError::Subject => peek::NOT_A_TOKEN,
    };
    Attempt {
        line: AttemptLine {
            at_us: clock.us(Instant::now()),
            waited_us: 0,
            status: Status::Skipped,
        },
        through: link.through(),
        received: 0,
        note: Some(note),
    }
}
