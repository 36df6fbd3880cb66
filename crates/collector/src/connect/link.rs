//! One connection to a system, and requests over it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use async_nats::connection::State;
use async_nats::{Client, HeaderMap};
use bytes::Bytes;
use futures::StreamExt;
use jiff::Timestamp;
use tokio::sync::{Semaphore, SemaphorePermit};

use super::credentials::Credentials;
use super::in_flight::{InFlightBudget, Reservation};
use super::inbox::Inbox;
use super::{options, tls};
use crate::connect::{ConnectError, ConnectionSpec, ReplyStream, Role};
use crate::events::{ACCOUNT_EVENTS, ListenLog, Listener, SYSTEM_EVENTS};
use crate::table::EndpointSpec;

/// Enough for hundreds of silent targets to time out at the same time.
const MAX_SMALL_REQUESTS: usize = 256;

/// Why a request could not be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SendError {
    /// The connection is down, or was just made.
    NotConnected,
    /// The subject contains an invalid character.
    Subject,
}

/// A request that was sent.
pub(crate) struct Sent {
    pub(crate) replies: ReplyStream,
    pub(crate) at: Instant,
    /// Id of the server the connection is attached to.
    pub(crate) through: String,
}

pub(crate) struct Link {
    /// How it was made.
    pub(crate) spec: ConnectionSpec,
    client: Client,
    inbox: Arc<Inbox>,
    listen_log: Arc<ListenLog>,
    prefix: String,
    small: Semaphore,
    in_flight: InFlightBudget,
}

impl Link {
    /// Connects. The client library reconnects by itself after that.
    pub(crate) async fn connect(
        spec: ConnectionSpec,
        timeout: Duration,
    ) -> Result<Self, ConnectError> {
        let inbox = Inbox::new();
        let listen_log = Arc::new(ListenLog::default());
        let noticing = (Arc::clone(&inbox), Arc::clone(&listen_log));
        let mut options = options::build(&spec, timeout)?.event_callback(move |event| {
            noticing.0.event(&event);
            noticing.1.event(&event, Timestamp::now());
            std::future::ready(())
        });
        if let Some(prefix) = &spec.inbox_prefix {
            options = options.custom_inbox_prefix(prefix);
        }
        let address = spec.address.to_string();
        let failed = |error: &async_nats::ConnectError| {
            let error = ConnectError::from_library(&address, error, timeout.as_secs());
            let extras = &spec.address.extras;
            match error {
                // Only now does it matter whether the TLS files that were merely offered are good.
                ConnectError::Tls { .. } | ConnectError::ClientCertificate { .. } => {
                    tls::check(&extras.tls, &extras.origins).err().unwrap_or(error)
                }
                ConnectError::Credentials { .. } => {
                    Credentials::check_extras(&spec).err().unwrap_or(error)
                }
                _ => error,
            }
        };
        let client =
            options.connect(spec.address.servers()).await.map_err(|error| failed(&error))?;
        let prefix = client.new_inbox();
        let link = Self {
            client,
            inbox,
            listen_log,
            prefix,
            spec,
            small: Semaphore::new(MAX_SMALL_REQUESTS),
            in_flight: InFlightBudget::new(),
        };
        link.open_inbox().await.map_err(|()| ConnectError::Unreachable {
            address,
            detail: "the connection broke immediately".to_owned(),
        })?;
        Ok(link)
    }

    async fn open_inbox(&self) -> Result<(), ()> {
        let subject = format!("{}.*", self.prefix);
        self.inbox.set_subject(&subject);
        let mut answers = self.client.subscribe(subject).await.map_err(|_| ())?;
        let (inbox, listen_log) = (Arc::clone(&self.inbox), Arc::clone(&self.listen_log));
        tokio::spawn(async move {
            while let Some(message) = answers.next().await {
                listen_log.received(Timestamp::now());
                inbox.deliver(message).await;
            }
        });
        Ok(())
    }

    /// Starts listening to events. `None` if the connection broke at once.
    pub(crate) async fn listen(&self) -> Option<Listener> {
        let listen_log = Arc::clone(&self.listen_log);
        let kinds = match self.spec.role {
            Role::System => SYSTEM_EVENTS,
            Role::Account => ACCOUNT_EVENTS,
        };
        Listener::start(self.client.clone(), kinds, listen_log).await
    }

    /// Sends a request as soon as the connection has settled.
    pub(crate) async fn send(
        &self,
        subject: &str,
        body: &Bytes,
        compressed: bool,
        limit: Duration,
    ) -> Result<Sent, SendError> {
        if !self.inbox.settled(limit).await {
            return Err(SendError::NotConnected);
        }
        let replies = self.inbox.register(subject);
        let reply = format!("{}.{}", self.prefix, replies.token());
        let through = self.client.server_info().server_id;
        let at = Instant::now();
        let subject = subject.to_owned();
        let publish = async {
            if compressed {
                // nats-server compares the name of this header case-sensitively.
                let mut headers = HeaderMap::new();
                headers.insert("Accept-Encoding", "gzip");
                let client = &self.client;
                client.publish_with_reply_and_headers(subject, reply, headers, body.clone()).await
            } else {
                self.client.publish_with_reply(subject, reply, body.clone()).await
            }
        };
        match tokio::time::timeout(limit, publish).await {
            Ok(Ok(())) => Ok(Sent { replies, at, through }),
            Ok(Err(_)) => Err(SendError::Subject),
            Err(_) => Err(SendError::NotConnected),
        }
    }

    /// Waits for one of the slots for small requests. The semaphore is never closed.
    pub(crate) async fn small_slot(&self) -> Option<SemaphorePermit<'_>> {
        self.small.acquire().await.ok()
    }

    /// Waits until an answer that can be large fits into the budget.
    pub(crate) async fn reserve(&self, spec: &EndpointSpec) -> Reservation<'_> {
        self.in_flight.reserve(spec).await
    }

    /// Remembers the size of an answer.
    pub(crate) fn note_answer_size(&self, spec: &EndpointSpec, bytes: usize) {
        self.in_flight.note_size(spec, bytes);
    }

    /// Makes the client library look for another server, because this one does not answer. While it
    /// is reconnecting already, another call would make it drop the server it finds.
    pub(crate) async fn reconnect(&self) {
        if self.client.connection_state() == State::Connected {
            let _ = self.client.force_reconnect().await;
        }
    }

    /// Starts a new waiting period for a connection that is down.
    pub(crate) fn restart_wait(&self) {
        self.inbox.restart_wait();
    }

    /// Whether the server last refused the credentials.
    pub(crate) fn credentials_refused(&self) -> bool {
        self.inbox.credentials_refused()
    }

    /// Whether the server refused the subscription for answers.
    pub(crate) fn inbox_denied(&self) -> bool {
        self.inbox.is_denied()
    }

    /// The `max_payload` of the server the connection is attached to.
    pub(crate) fn max_payload(&self) -> u64 {
        self.client.server_info().max_payload as u64
    }

    /// Id of the server the connection is attached to.
    pub(crate) fn through(&self) -> String {
        self.client.server_info().server_id
    }
}
