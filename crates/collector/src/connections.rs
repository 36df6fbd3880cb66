//! The connections of a run and their state.

use futures::future::join_all;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, ConnectionLine, Status};

use crate::connect::{ConnectError, ConnectionSpec, Link, Role};
use crate::epoch::{AccountConnection, ConnectionIdentity, identify};
use crate::events::{EpochPart, HeardEvent, Listener};
use crate::http::HttpTarget;
use crate::record::{Clock, Recorder};
use crate::selection::Selection;
use crate::settings::Timing;
use crate::table::{ROUTEZ, SERVER_ENDPOINTS, STATSZ};

/// Endpoints that are not asked without an account connection.
const SERVICE_ENDPOINTS: &[Endpoint] =
    &[Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS];

/// One connection, made or not.
pub(crate) struct Slot {
    spec: ConnectionSpec,
    link: Option<Link>,
    /// Whether this connection listens to events.
    listens: bool,
    listener: Option<Listener>,
    /// Why there is no link, or why the link does not answer.
    problem: Option<String>,
    /// The last known account. It cannot change while the credentials stay the same.
    account: Option<String>,
    account_name: Option<String>,
}

impl Slot {
    pub(crate) fn new(spec: ConnectionSpec, listens: bool) -> Self {
        Self {
            spec,
            link: None,
            listens,
            listener: None,
            problem: None,
            account: None,
            account_name: None,
        }
    }

    /// Connects unless a link exists. The client library reconnects by itself after that.
    async fn connect(&mut self, timing: &Timing) -> Option<ConnectError> {
        if self.link.is_some() {
            return None;
        }
        match Link::connect(self.spec.clone(), timing.timeout.max(MIN_CONNECT_TIMEOUT)).await {
            Ok(link) => {
                if self.listens {
                    self.listener = link.listen().await;
                }
                (self.link, self.problem) = (Some(link), None);
                None
            }
            Err(error) => {
                self.problem = Some(error.recorded().to_owned());
                Some(error)
            }
        }
    }

    async fn identify(&mut self, clock: &Clock, timing: &Timing) -> Option<ConnectionIdentity> {
        let link = self.link.as_ref()?;
        link.restart_wait();
        let identified = identify(link, clock, timing.timeout, IDENTIFY_ATTEMPTS).await;
        let problem = if link.credentials_refused() {
            ConnectError::Credentials { address: self.spec.address.to_string() }.recorded()
        } else {
            NOT_ANSWERING
        };
        self.problem = (!identified.answers()).then(|| problem.to_owned());
        if identified.account.is_some() {
            self.account.clone_from(&identified.account);
            self.account_name.clone_from(&identified.account_name);
        }
        Some(identified)
    }

    /// The link, if it answers.
    fn working(&self) -> Option<&Link> {
        self.link.as_ref().filter(|_| self.problem.is_none())
    }

    fn line(&self) -> ConnectionLine {
        ConnectionLine {
            kind: self.spec.role.as_str().to_owned(),
            url: self.spec.address.to_string(),
            context: self.spec.context.clone(),
            account: self.account.clone(),
            account_name: self.account_name.clone(),
            state: self.problem.clone().unwrap_or_else(|| "connected".to_owned()),
        }
    }

    /// The account under which replies and events of this connection are recorded.
    fn recorded_account(&self) -> Option<&String> {
        self.account.as_ref().filter(|_| self.spec.role == Role::Account)
    }

    /// The events since the last call. If the connection was never made, a capture says so.
    async fn events(&self, part: EpochPart) -> (Vec<HeardEvent>, Vec<CaptureLine>) {
        if let Some(listener) = &self.listener {
            return listener.drain(part, self.recorded_account()).await;
        }
        let missed = CaptureLine {
            endpoint: Endpoint::EVENTS,
            account: self.recorded_account().cloned(),
            status: Status::Skipped,
            note: self.problem.clone(),
            ..CaptureLine::default()
        };
        (Vec::new(), if part == EpochPart::End { vec![missed] } else { Vec::new() })
    }

    /// Captures for everything that is not asked because this connection does not work.
    fn skipped(&self, selection: &Selection) -> Vec<CaptureLine> {
        let Some(problem) = &self.problem else { return Vec::new() };
        let of_system = || {
            let specs = selection.specs(SERVER_ENDPOINTS).map(|spec| spec.endpoint);
            [STATSZ.endpoint, ROUTEZ.endpoint].into_iter().chain(specs).collect()
        };
        let (endpoints, account): (Vec<&Endpoint>, _) = match self.spec.role {
            Role::System => (of_system(), None),
            Role::Account => (
                SERVICE_ENDPOINTS.iter().filter(|endpoint| selection.has(endpoint)).collect(),
                self.account.clone(),
            ),
        };
        endpoints
            .into_iter()
            .map(|endpoint| CaptureLine {
                endpoint: endpoint.clone(),
                account: account.clone(),
                status: Status::Skipped,
                note: Some(problem.clone()),
                ..CaptureLine::default()
            })
            .collect()
    }
}

/// The problem of a connection that was made but does not answer.
const NOT_ANSWERING: &str = "the connection does not answer: its server may be down or hang; the \
                             collector is reconnecting";

/// Attempts to find out the account of a connection.
const IDENTIFY_ATTEMPTS: usize = 2;

/// A handshake may take longer than an answer.
const MIN_CONNECT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(4);

/// All connections of a run.
pub(crate) struct Connections {
    slots: Vec<Slot>,
}

impl Connections {
    /// `listen` is set if the run records several epochs: then connections also collect events.
    pub(crate) fn new(specs: &[ConnectionSpec], listen: bool) -> Self {
        Self { slots: specs.iter().map(|spec| Slot::new(spec.clone(), listen)).collect() }
    }

    /// Makes the missing connections and returns what went wrong, in order.
    pub(crate) async fn connect(&mut self, timing: &Timing) -> Vec<ConnectError> {
        let all = self.slots.iter_mut().map(|slot| slot.connect(timing));
        join_all(all).await.into_iter().flatten().collect()
    }

    /// Asks each connection for its account.
    pub(crate) async fn identify(
        &mut self,
        clock: &Clock,
        timing: &Timing,
    ) -> Vec<ConnectionIdentity> {
        let all = self.slots.iter_mut().map(|slot| slot.identify(clock, timing));
        join_all(all).await.into_iter().flatten().collect()
    }

    /// The connections as the header of an epoch lists them.
    pub(crate) fn lines(&self, http: &[HttpTarget]) -> Vec<ConnectionLine> {
        let over_http = http.iter().map(|target| ConnectionLine {
            kind: "http".to_owned(),
            url: target.to_string(),
            // HTTP keeps no connection open. The capture of each request says how it went.
            state: "connected".to_owned(),
            ..ConnectionLine::default()
        });
        self.slots.iter().map(Slot::line).chain(over_http).collect()
    }

    pub(crate) fn count(&self) -> usize {
        self.slots.len()
    }

    /// Captures for everything that will not be asked in this epoch.
    pub(crate) fn skipped(&self, selection: &Selection) -> Vec<CaptureLine> {
        self.slots.iter().flat_map(|slot| slot.skipped(selection)).collect()
    }

    /// Records collected events, and at the end of an epoch also when the connections listened.
    pub(crate) async fn record_events(&self, recorder: &Recorder, part: EpochPart) {
        for slot in self.slots.iter().filter(|slot| slot.listens) {
            let (events, captures) = slot.events(part).await;
            for event in events {
                recorder.event(event, slot.recorded_account()).await;
            }
            for capture in captures {
                recorder.capture(capture).await;
            }
        }
    }

    /// The system connection, if it works.
    pub(crate) fn system(&self) -> Option<&Link> {
        self.slots.iter().filter(|slot| slot.spec.role == Role::System).find_map(Slot::working)
    }

    /// The account connections that work.
    pub(crate) fn accounts(&self) -> Vec<AccountConnection<'_>> {
        let slots = self.slots.iter().filter(|slot| slot.spec.role == Role::Account);
        slots
            .filter_map(|slot| {
                Some(AccountConnection { link: slot.working()?, id: slot.account.clone() })
            })
            .collect()
    }

    /// Display names of the accounts that the connections belong to.
    pub(crate) fn account_names(&self) -> impl Iterator<Item = (String, String)> {
        self.slots
            .iter()
            .filter_map(|slot| Some((slot.account.clone()?, slot.account_name.clone()?)))
    }
}
