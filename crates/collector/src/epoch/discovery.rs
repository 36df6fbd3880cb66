//! Finds out which servers exist.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use tokio::time::sleep;

use super::captures::{add_attempt, broadcast_capture, not_asked};
use super::{Epoch, ReplyLabel};
use crate::ask::{Answer, Next, Request, ask};
use crate::connect::Link;
use crate::peek::{self, Server};
use crate::table::{EndpointSpec, ROUTEZ, SERVER_ENDPOINTS, STATSZ, Scope};

/// Time until the peers of a new server know its subscriptions.
const SETTLING: Duration = Duration::from_millis(500);

impl Epoch<'_> {
    /// Asks all servers at once and returns the ids of those that answered.
    pub(super) async fn discover(&self, link: &Link) -> BTreeSet<String> {
        let mut expected: BTreeSet<&str> =
            self.expects.servers.iter().map(|server| server.id.as_str()).collect();
        let subject = STATSZ.broadcast();
        let request = Request {
            link,
            subject: subject.clone(),
            body: Bytes::new(),
            compressed: STATSZ.compressed,
        };
        let remembered = !expected.is_empty();
        let mut found = BTreeSet::new();
        let attempt = ask(&request, &self.clock, self.broadcast(), async |answer| {
            let Some(server) = self.record_server_reply(answer, &STATSZ, &subject).await else {
                return Next::Foreign;
            };
            expected.remove(server.id.as_str());
            found.insert(server.id);
            if remembered && expected.is_empty() { Next::AllIn } else { Next::More }
        })
        .await;
        let note = (attempt.line.status == Status::NoResponders).then(|| {
            "no server answers this user, because it is not in the system account; use a user of \
             that account (`system_account` in the server configuration names it)"
                .to_owned()
        });
        // The number of servers is unknown, but there is at least the one that the connection is
        // attached to.
        let expected = note.is_some().then_some(1);
        self.capture(CaptureLine { note, expected, ..broadcast_capture(&STATSZ, attempt) }).await;
        found
    }

    /// Records the reply of a server and returns its sender.
    pub(super) async fn record_server_reply(
        &self,
        answer: Answer,
        spec: &EndpointSpec,
        subject: &str,
    ) -> Option<Server> {
        let (server, _) = peek::envelope(&answer.body)?;
        self.learn_from(&server, spec, &answer);
        let label = ReplyLabel {
            endpoint: spec.endpoint,
            subject,
            source: Some(server.id.clone()),
            account: None,
            page: None,
            filter: None,
            secretive: spec.secretive,
        };
        self.record(answer, label).await;
        Some(server)
    }

    /// Notes what a reply says about servers, peers and accounts.
    pub(super) fn learn_from(&self, server: &Server, spec: &EndpointSpec, answer: &Answer) {
        let mut observed = self.observed.borrow_mut();
        observed.server_answered(server);
        observed.answered_system.insert(server.id.clone());
        observed.leafs.learn(server, spec, &answer.body);
        match spec.token {
            "ROUTEZ" => observed.peers_named(server, peek::peers(&answer.body)),
            "ACCOUNTZ" if spec.scope == Scope::Server => {
                observed.accounts_named(&server.id, peek::accounts(&answer.body));
            }
            _ => {}
        }
    }

    /// Servers that did not answer the first broadcast although they are expected, named by a peer,
    /// or answered another request since.
    pub(super) fn missing(&self, found: &BTreeSet<String>) -> BTreeSet<String> {
        let observed = self.observed.borrow();
        let expected = self.expects.servers.iter().filter(|server| !server.by_account);
        let expected = expected.map(|server| &server.id);
        let silent =
            expected.chain(observed.named.keys()).filter(|id| !observed.answered.contains_key(*id));
        silent
            .chain(&observed.answered_system)
            .filter(|id| peek::is_token(id) && !found.contains(*id))
            .cloned()
            .collect()
    }

    /// Asks missing servers directly, all at the same time. Returns the ids of those that answered.
    pub(super) async fn ask_missing(
        &self,
        link: &Link,
        missing: BTreeSet<String>,
    ) -> BTreeSet<String> {
        let asked: FuturesUnordered<_> = missing
            .into_iter()
            .map(|id| async move { self.probe_server(link, &id).await.then_some(id) })
            .collect();
        asked.filter_map(std::future::ready).collect().await
    }

    async fn probe_server(&self, link: &Link, id: &str) -> bool {
        let _slot = link.small_slot().await;
        let subject = STATSZ.directed(id);
        let request =
            Request { link, subject: subject.clone(), body: Bytes::new(), compressed: false };
        let mut capture = CaptureLine {
            endpoint: STATSZ.endpoint.clone(),
            subject: subject.clone(),
            target: Some(id.to_owned()),
            ..CaptureLine::default()
        };
        for limits in self.attempts(&STATSZ, id) {
            let attempt = ask(&request, &self.clock, limits, async |answer| {
                match self.record_server_reply(answer, &STATSZ, &subject).await {
                    Some(_) => Next::Done,
                    None => Next::Foreign,
                }
            })
            .await;
            add_attempt(&mut capture, attempt);
            match capture.status {
                Status::Timeout | Status::Skipped => {}
                // A peer has a route to this server, so it exists. After a start, its subscriptions
                // reach the peers a moment later than its route.
                Status::NoResponders if self.is_named(id) => sleep(SETTLING).await,
                _ => break,
            }
        }
        if capture.status == Status::NoResponders && self.is_named(id) {
            capture.expected = Some(1);
            capture.note = Some("a peer still names this server".to_owned());
        }
        let status = capture.status.clone();
        self.after_retry(id, capture).await;
        status == Status::Ok
    }

    /// Whether a peer names this server in this epoch.
    fn is_named(&self, id: &str) -> bool {
        self.observed.borrow().named.contains_key(id)
    }

    /// Records how the attempts went, and which requests are not sent because of that.
    async fn after_retry(&self, id: &str, mut capture: CaptureLine) {
        let named = self.is_named(id);
        if capture.status == Status::NoResponders && !named {
            self.observed.borrow_mut().gone.insert(id.to_owned());
        }
        let silent = capture.status == Status::Timeout;
        if silent && capture.note.is_none() {
            capture.note = Some(if named {
                "a peer still names this server: it hangs, or is in lame duck mode".to_owned()
            } else {
                "known from an earlier epoch: the server hangs, or is in lame duck mode".to_owned()
            });
        }
        self.capture(capture).await;
        if silent {
            for spec in [&ROUTEZ].into_iter().chain(self.selection.specs(SERVER_ENDPOINTS)) {
                self.capture(not_asked(spec, id)).await;
            }
        }
    }
}
