//! The applications of a drill. They reconnect and retry as real ones do, and count what fails.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use async_nats::service::{ServiceExt, error::Error as ServiceError};
use async_nats::{Client, ConnectOptions};
use futures::{StreamExt, future::join_all};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Notify;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};

use crate::error::{KitError, Result, io};
use crate::system::PATIENCE;
use crate::wait::wait_until;

/// A message that no worker can process.
pub(super) const POISON: &str = "malformed";

type Ended = std::result::Result<(), async_nats::Error>;

/// What an application does.
pub(super) enum Role {
    /// Sends `burst` requests at a time, to a stream, a service or the JetStream API.
    Requester { subject: String, payload: String, every: Duration, burst: usize },
    /// Pulls from a consumer.
    Worker { stream: String, consumer: String, acknowledges: bool },
    /// An instance of a service.
    Instance { service: &'static str, version: &'static str, handler: Handler },
    /// Opens a connection at each interval, and closes it unless it leaks.
    Connector { every: Duration, leaks: bool },
}

/// What a service does with a request.
pub(super) enum Handler {
    Answer,
    Fail,
    PublishTo(String),
}

impl Role {
    pub(super) fn requester(subject: &str, bytes: usize, every: Duration) -> Self {
        Self::Requester { subject: subject.to_owned(), payload: "x".repeat(bytes), every, burst: 1 }
    }

    fn user(&self) -> &'static str {
        match self {
            Self::Requester { .. } => "app",
            Self::Worker { .. } => "worker",
            Self::Instance { .. } => "service",
            Self::Connector { .. } => "batch",
        }
    }
}

/// A running application.
#[derive(Default)]
pub(super) struct Application {
    name: String,
    addresses: Vec<String>,
    user: &'static str,
    succeeded: AtomicU64,
    failed: AtomicU64,
    /// Milliseconds that a worker needs per message, beyond the usual.
    delay: AtomicU64,
    stop: Notify,
}

/// All applications of a drill, on one thread. Dropping this ends them.
pub(super) struct Clients {
    runtime: Runtime,
    started: BTreeMap<String, Arc<Application>>,
}

impl Clients {
    pub(super) fn new() -> Result<Self> {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
        Ok(Self { runtime: runtime.map_err(io("starting clients"))?, started: BTreeMap::new() })
    }

    /// Starts an application, as the usual user of its role unless another is given.
    pub(super) fn start(
        &mut self,
        name: &str,
        user: Option<&'static str>,
        addresses: Vec<String>,
        role: Role,
    ) -> Arc<Application> {
        let user = user.unwrap_or(role.user());
        let application = Arc::new(Application {
            name: name.to_owned(),
            addresses,
            user,
            ..Application::default()
        });
        self.started.insert(name.to_owned(), Arc::clone(&application));
        self.runtime.spawn(Arc::clone(&application).run(role));
        application
    }

    pub(super) fn get(&self, name: &str) -> Result<&Application> {
        let missing = || KitError::Plan(format!("there is no application {name}"));
        self.started.get(name).map(Arc::as_ref).ok_or_else(missing)
    }

    /// Waits until each application has done some work.
    pub(super) fn wait_working(&self) -> Result<()> {
        self.started.values().try_for_each(|each| each.wait_count("works", &each.succeeded, 1))
    }

    /// The failures of each application since the last call.
    pub(super) fn take_failures(&self) -> BTreeMap<String, u64> {
        let counts =
            self.started.iter().map(|(name, each)| (name.clone(), each.failed.swap(0, Relaxed)));
        counts.filter(|(_, count)| *count > 0).collect()
    }
}

impl Application {
    pub(super) fn stop(&self) {
        self.stop.notify_one();
    }

    pub(super) fn slow_down(&self, milliseconds: u64) {
        self.delay.store(milliseconds, Relaxed);
    }

    /// Waits for this many further successes.
    pub(super) fn wait_successes(&self, count: u64) -> Result<()> {
        self.wait_count("succeeds", &self.succeeded, self.succeeded.load(Relaxed) + count)
    }

    /// Waits for this many further failures.
    pub(super) fn wait_failures(&self, count: u64) -> Result<()> {
        self.wait_count("fails", &self.failed, self.failed.load(Relaxed) + count)
    }

    fn wait_count(&self, what: &str, counter: &AtomicU64, goal: u64) -> Result<()> {
        wait_until(&format!("{} {what}", self.name), PATIENCE * 2, || {
            let count = counter.load(Relaxed);
            if count >= goal { Ok(()) } else { Err(format!("{count} of {goal} times")) }
        })
    }

    fn count(&self, success: bool) {
        let counter = if success { &self.succeeded } else { &self.failed };
        counter.fetch_add(1, Relaxed);
    }

    fn options(&self) -> ConnectOptions {
        ConnectOptions::with_user_and_password(self.user.to_owned(), self.user.to_owned())
            .name(&self.name)
            .retain_servers_order()
            .ping_interval(Duration::from_secs(10))
            .request_timeout(Some(Duration::from_secs(2)))
    }

    async fn run(self: Arc<Self>, role: Role) -> Ended {
        match role {
            Role::Connector { every, leaks } => self.keep_connecting(every, leaks).await,
            Role::Requester { subject, payload, every, burst } => {
                self.connected(|client| {
                    self.keep_requesting(client, &subject, &payload, every, burst)
                })
                .await
            }
            Role::Worker { stream, consumer, acknowledges } => {
                let subject = format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}");
                self.connected(|client| self.pull(client, subject, acknowledges)).await
            }
            Role::Instance { service, version, handler } => {
                self.connected(|client| self.serve(client, service, version, handler)).await
            }
        }
    }

    /// Works on one connection until the application is stopped.
    async fn connected<F: Future<Output = Ended>>(&self, work: impl FnOnce(Client) -> F) -> Ended {
        let client = self.options().retry_on_initial_connect().connect(&self.addresses).await?;
        tokio::select! {
            ended = work(client.clone()) => ended,
            () = self.stop.notified() => Ok(client.drain().await?),
        }
    }

    async fn keep_connecting(&self, every: Duration, leaks: bool) -> Ended {
        let mut leaked = Vec::new();
        while timeout(every, self.stop.notified()).await.is_err() {
            let client = self.options().connect(&self.addresses).await;
            self.count(client.is_ok());
            if leaks {
                leaked.extend(client);
            }
        }
        Ok(())
    }

    async fn keep_requesting(
        &self,
        client: Client,
        subject: &str,
        payload: &str,
        every: Duration,
        burst: usize,
    ) -> Ended {
        let mut ticks = interval(every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            for success in join_all((0..burst).map(|_| request(&client, subject, payload))).await {
                self.count(success);
            }
        }
    }

    async fn pull(&self, client: Client, subject: String, acknowledges: bool) -> Ended {
        const BATCH: usize = 10;
        let inbox = client.new_inbox();
        let mut messages = client.subscribe(inbox.clone()).await?;
        loop {
            let body = format!(r#"{{"batch":{BATCH},"expires":5000000000}}"#);
            client.publish_with_reply(subject.clone(), inbox.clone(), body.into()).await?;
            for _ in 0..BATCH {
                let Ok(message) = timeout(Duration::from_secs(6), messages.next()).await else {
                    break;
                };
                let message = message.ok_or("the connection is closed")?;
                let Some(reply) = message.reply else {
                    if message.status != Some(async_nats::StatusCode::TIMEOUT) {
                        self.count(false);
                        sleep(Duration::from_secs(1)).await;
                    }
                    break;
                };
                sleep(Duration::from_millis(30 + self.delay.load(Relaxed))).await;
                if acknowledges && message.payload != POISON {
                    client.publish(reply, "+ACK".into()).await?;
                }
                self.count(true);
            }
        }
    }

    async fn serve(&self, client: Client, name: &str, version: &str, handler: Handler) -> Ended {
        let service = client.service_builder().start(name, version).await?;
        let mut endpoint =
            service.endpoint_builder().name("call").add(format!("api.{name}")).await?;
        while let Some(call) = endpoint.next().await {
            let failure = match &handler {
                Handler::Fail => Some("internal error"),
                Handler::PublishTo(subject) if !request(&client, subject, "job").await => {
                    Some("request not accepted")
                }
                _ => None,
            };
            self.count(failure.is_none());
            let error = failure.map(|status| ServiceError { status: status.to_owned(), code: 500 });
            call.respond(error.map_or(Ok("done".into()), Err)).await?;
        }
        Ok(())
    }
}

/// Whether a request got an answer that is no error of JetStream or of a service.
async fn request(client: &Client, subject: &str, payload: &str) -> bool {
    let Ok(reply) = client.request(subject.to_owned(), payload.to_owned().into()).await else {
        return false;
    };
    reply.headers.is_none_or(|headers| headers.get("Nats-Service-Error-Code").is_none())
        && !String::from_utf8_lossy(&reply.payload).contains(r#""error":"#)
}
