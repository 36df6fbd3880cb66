//! One epoch: one pass over all servers, accounts and services.

mod accounts;
mod across;
mod attempts;
mod by_id;
mod captures;
mod confirm;
mod discovery;
mod identity;
mod listing;
mod observed;
mod over_http;
mod pages;
mod port;
mod servers;
mod services;

use std::cell::RefCell;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, ExpectsLine, FilterLine, PageLine};
use nats_hindsight_snapshot::secrets::Secretive;
use tokio::sync::watch;

use crate::ask::{Answer, WaitLimits};
use crate::connect::Link;
use crate::http::HttpTarget;
use crate::record::{Clock, Recorder, Reply};
use crate::selection::Selection;
use crate::settings::Timing;

pub(crate) use captures::MAX_ACCOUNTS;
pub(crate) use identity::{ConnectionIdentity, identify};
pub(crate) use observed::{Observed, ServiceKey};
pub(crate) use port::Process;
pub(crate) use servers::FEW_ACCOUNTS;

/// Filter for the connections of services: they subscribe below this prefix.
const SERVICES: &str = "$SRV.>";

/// A connection to ask the services of an account.
pub(crate) struct AccountConnection<'a> {
    pub(crate) link: &'a Link,
    /// The account, if the server reported it.
    pub(crate) id: Option<String>,
}

/// One pass while it runs.
pub(crate) struct Epoch<'a> {
    pub(crate) timing: Timing,
    pub(crate) clock: Clock,
    pub(crate) recorder: Recorder,
    /// The system connection, if there is one and its user belongs to the system account.
    pub(crate) system: Option<&'a Link>,
    pub(crate) accounts: Vec<AccountConnection<'a>>,
    pub(crate) http: &'a [HttpTarget],
    pub(crate) selection: &'a Selection,
    pub(crate) expects: &'a ExpectsLine,
    pub(crate) observed: RefCell<Observed>,
}

/// What a reply is recorded with.
struct ReplyLabel<'r> {
    endpoint: &'r Endpoint,
    subject: &'r str,
    source: Option<String>,
    account: Option<&'r String>,
    page: Option<PageLine>,
    filter: Option<&'r FilterLine>,
    secretive: &'static [Secretive],
}

impl Epoch<'_> {
    /// Asks everything. Servers and services are asked at the same time. Connections are listed
    /// after the last attempt to confirm a missing service, so that the lists are newer than that.
    /// Instances that the lists contain but that did not answer are asked last.
    pub(crate) async fn collect(&self) {
        let (asked, services_asked) = watch::channel(false);
        let (listed, connections_listed) = watch::channel(false);
        let services = async {
            let asking = async {
                self.ask_services().await;
                asked.send_replace(true);
            };
            futures::join!(asking, self.list_own_connections(&services_asked, &connections_listed));
            wait(connections_listed.clone()).await;
            let alive = self.instances_alive();
            self.ask_by_id().await;
            // An instance that lost all its replies with a leaf connection is known only now.
            if self.instances_alive() > alive {
                for account in &self.accounts {
                    self.check_service_replies(account).await;
                }
            }
        };
        let servers = async {
            self.ask_servers(services_asked.clone(), &listed).await;
            listed.send_replace(true);
        };
        let http = self.ask_over_http(services_asked.clone());
        futures::join!(services, servers, http);
    }

    fn instances_alive(&self) -> usize {
        self.observed.borrow().services.values().map(|service| service.alive().len()).sum()
    }

    /// Limits for a broadcast.
    fn broadcast(&self) -> WaitLimits {
        let timing = &self.timing;
        let after_all = timing.stall.min(std::time::Duration::from_millis(150));
        WaitLimits { total: timing.timeout, stall: timing.stall.min(timing.timeout), after_all }
    }

    /// Records an answer as it arrived.
    async fn record(&self, answer: Answer, label: ReplyLabel<'_>) {
        self.recorder.reply(self.labelled(answer, label)).await;
    }

    fn labelled(&self, answer: Answer, label: ReplyLabel<'_>) -> Reply {
        Reply {
            endpoint: label.endpoint.clone(),
            subject: label.subject.to_owned(),
            source: label.source,
            account: label.account.cloned(),
            arrival_us: self.clock.us(answer.at),
            rtt_us: answer.rtt_us,
            page: label.page,
            filter: label.filter.cloned(),
            body: answer.body,
            secretive: label.secretive,
            permit: answer.permit,
        }
    }

    /// Records how a request went.
    async fn capture(&self, capture: CaptureLine) {
        self.recorder.capture(capture).await;
    }
}

/// Waits until a part of the epoch is done.
async fn wait(mut done: watch::Receiver<bool>) {
    // The sender lives as long as the epoch. Without it, there is nothing to wait for.
    let _ = done.wait_for(|done| *done).await;
}
