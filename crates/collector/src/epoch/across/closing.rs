//! Notices that a reply closed a leaf connection in spite of its estimate.

use std::collections::BTreeSet;

use bytes::Bytes;
use futures::future::join_all;
use jiff::SignedDuration;
use nats_hindsight_snapshot::lines::{CaptureLine, Cause, Status};
use serde_json::json;

use crate::ask::{Next, Request, ask};
use crate::connect::{Link, Role};
use crate::epoch::accounts::SUBJECT;
use crate::epoch::services::{PING, VERBS, Verb, broadcast_to_services};
use crate::epoch::{AccountConnection, Epoch};
use crate::leaf::{Attachment, Pager};
use crate::peek;
use crate::table::{CONNZ, with_options};

/// A request for the connections that were closed last.
fn last_closed(link: &Link, subject: String, limit: Option<u64>) -> Request<'_> {
    let rows = limit.map_or(1024, |limit| Pager::new(limit).probe_rows());
    let body = with_options(&Bytes::new(), &json!({"state": 1, "sort": "stop", "limit": rows}));
    Request { link, subject, body, compressed: true }
}

impl Epoch<'_> {
    /// Whether a request must not be sent because of a link that closed. If so, the capture says
    /// why.
    pub(in crate::epoch) fn must_not_ask(&self, capture: &mut CaptureLine) -> bool {
        let observed = self.observed.borrow();
        if observed.closed_links.contains(capture) {
            capture.note = Some(self.closed_note(capture));
        } else if let Some(server) =
            capture.target.as_ref().filter(|id| observed.cut_off.contains(*id))
        {
            let name = observed.name_of(server);
            capture.note =
                Some(Cause::LeafLimit.note(format_args!("the link to {name} has just closed")));
        } else {
            return false;
        }
        capture.status = Status::Skipped;
        true
    }

    fn closed_note(&self, capture: &CaptureLine) -> String {
        let server = capture.target.as_ref().map(|id| self.observed.borrow().name_of(id));
        Cause::LeafClosed.note(format_args!(
            "{} of {} exceeded max_payload. Raise max_payload, and record into a new folder",
            capture.endpoint,
            server.as_deref().unwrap_or("a service"),
        ))
    }

    /// If the last attempt of a capture got no answer because a leaf connection closed, says so in
    /// the capture and keeps the request from being sent again.
    pub(super) async fn explain_silence(&self, link: &Link, capture: &mut CaptureLine) {
        let Some(last) = capture.attempts.last().filter(|last| last.status == Status::Timeout)
        else {
            return;
        };
        let server = capture.target.clone().unwrap_or_default();
        if !self.link_closed(link, &server, last.at_us).await {
            return;
        }
        if capture.status == Status::Timeout {
            capture.status = Status::TooLarge;
        }
        self.note_closed(capture);
    }

    /// Says in a capture that its request closed a leaf connection, and remembers that.
    pub(super) fn note_closed(&self, capture: &mut CaptureLine) {
        capture.note = Some(self.closed_note(capture));
        let mut observed = self.observed.borrow_mut();
        observed.closed_links.note(capture);
        observed.cut_off.extend(capture.target.clone());
    }

    /// The size of a service's reply cannot be estimated. If a leaf connection closed in this epoch
    /// and an instance that is alive left INFO or STATS unanswered, that request is not sent again.
    ///
    /// An instance answers in any order, so the replies that would have fitted may be lost, too.
    pub(in crate::epoch) async fn check_service_replies(&self, account: &AccountConnection<'_>) {
        let lacks = |verb: &Verb| {
            let observed = self.observed.borrow();
            let mut own = observed
                .services
                .iter()
                .filter(|(key, _)| Some(&key.account) == account.id.as_ref());
            own.any(|(_, service)| {
                service.answered(verb.name).map_or(0, BTreeSet::len) < service.alive().len()
            })
        };
        let large = VERBS.into_iter().filter(|verb| verb.name != PING.name);
        let asked = large.filter(|verb| self.may_ask(account, *verb));
        let lacking: Vec<Verb> = asked.filter(lacks).collect();
        if lacking.is_empty() || !self.link_closed(account.link, "", 0).await {
            return;
        }
        for verb in lacking {
            let mut capture = broadcast_to_services(account, verb);
            capture.status = Status::TooLarge;
            self.note_closed(&mut capture);
            self.capture(capture).await;
        }
    }

    /// Whether a leaf connection between here and `server` was closed for a message above
    /// `max_payload` after this time of the epoch.
    pub(super) async fn link_closed(&self, link: &Link, server: &str, since_us: u64) -> bool {
        let since = SignedDuration::from_micros(i64::try_from(since_us).unwrap_or(i64::MAX));
        let shows_it = |body: &[u8]| {
            let now = SignedDuration::try_from(self.clock.elapsed()).unwrap_or(SignedDuration::MAX);
            peek::closed_for_payload(body, now.saturating_sub(since))
        };
        let mut closed = false;
        if link.spec.role == Role::Account {
            let request =
                last_closed(link, SUBJECT.to_owned(), Some(link.max_payload().min(64 << 10)));
            ask(&request, &self.clock, self.broadcast(), async |answer| {
                closed |= shows_it(&answer.body);
                if closed { Next::Done } else { Next::More }
            })
            .await;
        }
        let Some(system) = self.system.filter(|_| !closed) else { return closed };
        let receivers = self.observed.borrow().leafs.receiver_ids(&Attachment::of(system), server);
        let each = receivers.into_iter().map(async |id| {
            let request = last_closed(system, CONNZ.directed(&id), self.leaf_limit(system, &id));
            let (answers, _) = self.gather(&request, &BTreeSet::from([id])).await;
            answers.iter().any(|(_, answer)| shows_it(&answer.body))
        });
        join_all(each).await.contains(&true)
    }
}
