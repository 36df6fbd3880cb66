//! Asks each server for all selected endpoints.

use std::collections::BTreeSet;

use futures::future::join_all;
use futures::{StreamExt, stream};
use nats_hindsight_snapshot::lines::{CaptureLine, FilterLine, Status};
use tokio::sync::watch;

use super::captures::{MAX_ACCOUNTS, accounts_left_out, add_attempt, broadcast_capture};
use super::{Epoch, SERVICES, wait};
use crate::ask::{Attempt, Next, Request, ask};
use crate::connect::Link;
use crate::peek;
use crate::table::{
    CLOSED_OF_ALL, EndpointSpec, RAFTZ, ROUTEZ, SERVER_ENDPOINTS, Scope, VARZ, Way,
};

/// Up to this many accounts, connections are requested per account, because only then can the
/// server return those of services alone. With more accounts, one request for all connections is
/// cheaper.
pub(crate) const FEW_ACCOUNTS: usize = 16;

/// Most answers to expect at the same time. With many more, the last ones wait so long behind the
/// others that they seem lost.
const ANSWERS_AT_ONCE: usize = 4_096;

/// Number of broadcasts to endpoints that have no subject for a single server.
const ROUNDS: usize = 2;

/// The servers that need not be asked again, for each endpoint with a small answer.
pub(super) type Answered = Vec<(&'static EndpointSpec, BTreeSet<String>)>;

/// Which servers to ask for small answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asking {
    /// All servers, with one request.
    All,
    /// A few servers that were found late, one by one.
    Few,
}

impl Epoch<'_> {
    /// Asks all servers everything. Sets `listed` once the answering servers have listed their
    /// connections. That does not wait for silent servers, nor for huge answers.
    pub(super) async fn ask_servers(
        &self,
        services_asked: watch::Receiver<bool>,
        listed: &watch::Sender<bool>,
    ) {
        let Some(link) = self.system else { return };
        let found = self.discover(link).await;
        // Without VARZ, a server that has not answered could be behind a leaf connection.
        let has_varz = self.is_exposed(link);
        if has_varz {
            self.ask_limits(link, &found).await;
        }
        let (asked, all_asked) = watch::channel(false);
        let answering = async {
            let answered = self.ask_small(link, &found, Asking::All, has_varz).await;
            asked.send_replace(true);
            self.ask_one_by_one(link, &found, &answered, services_asked.clone()).await;
            listed.send_replace(true);
            self.ask_heavy(link, &found).await;
        };
        let missing = async {
            // By the time all ROUTEZ answers are in and every server was asked for something else,
            // it is known which servers are missing.
            self.ask_each(link, &ROUTEZ, &found).await;
            wait(all_asked).await;
            let late = self.ask_missing(link, self.missing(&found)).await;
            self.ask_each(link, &ROUTEZ, &late).await;
            let answered = self.ask_small(link, &late, Asking::Few, false).await;
            self.ask_one_by_one(link, &late, &answered, services_asked.clone()).await;
            self.ask_heavy(link, &late).await;
        };
        futures::join!(answering, missing);
    }

    /// Asks for the endpoints with small answers, with broadcasts unless they could close a leaf
    /// connection.
    async fn ask_small(
        &self,
        link: &Link,
        servers: &BTreeSet<String>,
        asking: Asking,
        has_varz: bool,
    ) -> Answered {
        if !self.is_exposed(link) {
            return self.ask_at_once(link, servers, asking, has_varz).await;
        }
        if !has_varz {
            self.ask_each(link, &VARZ, servers).await;
        }
        self.ask_exposed(link, servers).await
    }

    /// Asks all servers for the endpoints with small answers. Returns which servers answered each
    /// of them.
    async fn ask_at_once(
        &self,
        link: &Link,
        servers: &BTreeSet<String>,
        asking: Asking,
        has_varz: bool,
    ) -> Answered {
        let at_once = |spec: &&EndpointSpec| {
            matches!(spec.way, Way::Broadcast | Way::BroadcastOnly)
                && !(has_varz && spec.token == VARZ.token)
        };
        let specs = self.selection.specs(SERVER_ENDPOINTS).filter(at_once);
        let asked = specs.map(async |spec| {
            // A broadcast would make all other servers answer again.
            let one_by_one = asking == Asking::Few && spec.way != Way::BroadcastOnly;
            if one_by_one || servers.is_empty() {
                return (spec, BTreeSet::new());
            }
            (spec, self.ask_all(link, spec, servers).await)
        });
        let side_by_side = (ANSWERS_AT_ONCE / servers.len().max(1)).max(1);
        stream::iter(asked).buffered(side_by_side).collect().await
    }

    /// Asks each server for everything it has not answered yet. The servers do not wait for each
    /// other.
    async fn ask_one_by_one(
        &self,
        link: &Link,
        servers: &BTreeSet<String>,
        answered: &[(&'static EndpointSpec, BTreeSet<String>)],
        services_asked: watch::Receiver<bool>,
    ) {
        let filters = self.filters();
        join_all(servers.iter().map(|server| async {
            for (spec, answered) in answered {
                if !answered.contains(server) {
                    self.ask_again(link, spec, server).await;
                }
            }
            for spec in
                self.selection.specs(SERVER_ENDPOINTS).filter(|spec| spec.way == Way::Directed)
            {
                if !spec.lists_connections() {
                    self.ask_scope(link, spec, server).await;
                }
            }
            wait(services_asked.clone()).await;
            self.list_connections(link, server, &filters).await;
        }))
        .await;
    }

    pub(super) async fn ask_each(
        &self,
        link: &Link,
        spec: &'static EndpointSpec,
        servers: &BTreeSet<String>,
    ) {
        join_all(servers.iter().map(|server| self.ask_server(link, spec, server, None))).await;
    }

    /// Requests huge answers, one at a time from each server. They come last because everything
    /// else is more important.
    async fn ask_heavy(&self, link: &Link, servers: &BTreeSet<String>) {
        join_all(servers.iter().map(async |server| {
            for spec in self.selection.specs(SERVER_ENDPOINTS).filter(|spec| spec.way == Way::Heavy)
            {
                self.ask_scope(link, spec, server).await;
            }
        }))
        .await;
    }

    /// Requests everything an endpoint has: as a whole, or account by account.
    async fn ask_scope(&self, link: &Link, spec: &'static EndpointSpec, server: &str) {
        if spec.scope == Scope::Server {
            return self.ask_server(link, spec, server, None).await;
        }
        if spec.token == RAFTZ.token {
            // Without an account, RAFTZ returns the groups of the system account.
            self.ask_server(link, spec, server, None).await;
        }
        let accounts = self.accounts_for(spec, server);
        for account in accounts.iter().take(MAX_ACCOUNTS) {
            let filter = FilterLine { account: Some(account.clone()), subject: None };
            self.ask_server(link, spec, server, Some(filter)).await;
        }
        if let Some(capture) =
            accounts_left_out(spec, &spec.subject(server), server, accounts.len())
        {
            self.capture(capture).await;
        }
    }

    /// The accounts of a server to request an endpoint for.
    pub(super) fn accounts_for(&self, spec: &EndpointSpec, server: &str) -> BTreeSet<String> {
        let observed = self.observed.borrow();
        // Only accounts with JetStream have Raft groups.
        let known = if spec.token == RAFTZ.token {
            &observed.jetstream_accounts
        } else {
            &observed.server_accounts
        };
        known.get(server).cloned().unwrap_or_default()
    }

    /// Asks a server that did not answer the broadcast.
    async fn ask_again(&self, link: &Link, spec: &'static EndpointSpec, server: &str) {
        if spec.way != Way::BroadcastOnly {
            return self.ask_server(link, spec, server, None).await;
        }
        self.capture(CaptureLine {
            endpoint: spec.endpoint.clone(),
            subject: spec.broadcast(),
            target: Some(server.to_owned()),
            status: Status::Timeout,
            expected: Some(1),
            note: Some(
                "did not answer the broadcast, and this endpoint cannot be requested from \
                 one server alone"
                    .to_owned(),
            ),
            ..CaptureLine::default()
        })
        .await;
    }

    /// Sends a broadcast, and repeats it for endpoints without a subject for a single server.
    /// Returns the ids of the servers that answered.
    pub(super) async fn ask_all(
        &self,
        link: &Link,
        spec: &'static EndpointSpec,
        servers: &BTreeSet<String>,
    ) -> BTreeSet<String> {
        let mut answered = BTreeSet::new();
        let first = self.ask_round(link, spec, servers, &mut answered, false).await;
        let mut capture = broadcast_capture(spec, first);
        for _ in 1..ROUNDS {
            let may_repeat = spec.way == Way::BroadcastOnly && !self.is_exposed(link);
            if !may_repeat || answered.is_superset(servers) {
                break;
            }
            add_attempt(
                &mut capture,
                self.ask_round(link, spec, servers, &mut answered, true).await,
            );
        }
        if !answered.is_empty() {
            capture.status = Status::Ok;
        }
        self.capture(capture).await;
        answered
    }

    async fn ask_round(
        &self,
        link: &Link,
        spec: &'static EndpointSpec,
        servers: &BTreeSet<String>,
        answered: &mut BTreeSet<String>,
        again: bool,
    ) -> Attempt {
        let subject = spec.broadcast();
        let body = spec.request(None, None);
        let request = Request { link, subject: subject.clone(), body, compressed: spec.compressed };
        ask(&request, &self.clock, self.broadcast(), async |answer| {
            // A repeated answer contains nothing new.
            let known = || peek::envelope(&answer.body).map(|(server, _)| server.id);
            if again && known().is_some_and(|id| answered.contains(&id)) {
                return Next::More;
            }
            let Some(server) = self.record_server_reply(answer, spec, &subject).await else {
                return Next::Foreign;
            };
            answered.insert(server.id);
            if answered.is_superset(servers) { Next::AllIn } else { Next::More }
        })
        .await
    }

    /// Lists the connections of a server: those of services if there are few accounts, else all.
    /// One answer at a time, because the server holds it in memory.
    async fn list_connections(&self, link: &Link, server: &str, filters: &[Option<FilterLine>]) {
        for filter in filters {
            for spec in
                self.selection.specs(SERVER_ENDPOINTS).filter(|spec| spec.lists_connections())
            {
                self.ask_server(link, spec, server, filter.clone()).await;
            }
        }
        if self.selection.all_closed() && !filters.contains(&None) {
            self.ask_server(link, &CLOSED_OF_ALL, server, None).await;
        }
    }

    fn filters(&self) -> Vec<Option<FilterLine>> {
        let mut accounts = self.observed.borrow().accounts.clone();
        if !accounts.is_empty() {
            accounts.extend(self.expects.services.iter().map(|service| service.account.clone()));
        }
        if accounts.is_empty() || accounts.len() > FEW_ACCOUNTS || self.selection.all_connections()
        {
            return vec![None];
        }
        accounts.into_iter().map(|account| Some(self.connections_of(account))).collect()
    }

    /// Filter for the connections of an account: those of services, or all if the profile says so.
    pub(super) fn connections_of(&self, account: String) -> FilterLine {
        let subject = (!self.selection.all_connections()).then(|| SERVICES.to_owned());
        FilterLine { account: Some(account), subject }
    }
}
