//! Asks servers whose replies cross a leaf connection.
//!
//! Each request is estimated first, with small probes that are not recorded. What could exceed the
//! limit is recorded as not asked. A request is sent once, because a missing reply may mean that it
//! closed the link.

mod accounts;
mod broadcasts;
mod closing;
mod connections;
mod jetstream;

use std::collections::BTreeSet;

use bytes::Bytes;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use serde_json::{Value, json};

use super::Epoch;
use super::captures::add_attempt;
use super::listing::Listing;
use crate::ask::{Answer, Attempt, Next, Request, ask};
use crate::connect::Link;
use crate::leaf::{self, Attachment, estimate};
use crate::peek::{self, Server};
use crate::release::matches_names_exactly;
use crate::table::{ACCOUNT_STATZ, JSZ, with_options};

/// The servers among `all` that answer a broadcast with the name of `server` as its filter.
fn namesakes<'a>(server: &Server, all: impl Iterator<Item = &'a Server>) -> BTreeSet<String> {
    let matches = |other: &&Server| {
        let by_part = !matches_names_exactly(other.version.as_deref());
        other.name == server.name || (by_part && other.name.contains(&server.name))
    };
    all.filter(matches).map(|other| other.id.clone()).collect()
}

/// The options that restrict a broadcast to a server and its namesakes.
fn by_name(server: &Server) -> Value {
    json!({"server_name": server.name, "exact_match": true})
}

impl Epoch<'_> {
    /// The most bytes that a reply of a server to the system account may have, if there is a limit.
    pub(super) fn leaf_limit(&self, link: &Link, server: &str) -> Option<u64> {
        self.observed.borrow().leafs.limit(&Attachment::of(link), server)
    }

    /// Asks for as much of a listing as fits into replies of `limit` bytes.
    pub(super) async fn ask_across(&self, listing: &mut Listing<'_>, limit: u64) {
        if self.must_not_ask(&mut listing.capture) {
            return;
        }
        if listing.spec.lists_connections() {
            self.list_across(listing, limit, 0).await;
        } else if listing.spec.token == JSZ.token {
            self.ask_jetstream_across(listing, limit).await;
        } else {
            match self.fits(listing, limit).await {
                Some(true) => self.ask_pages(listing).await,
                Some(false) => self.leave_out(listing, limit, 1).await,
                None => {}
            }
        }
        self.explain_silence(listing.link, &mut listing.capture).await;
    }

    /// Whether a reply that cannot be paged fits. `None` if a probe got no answer.
    async fn fits(&self, listing: &mut Listing<'_>, limit: u64) -> Option<bool> {
        let (endpoint, server) = (listing.spec.endpoint, listing.server);
        if matches!(*endpoint, Endpoint::HEALTHZ | Endpoint::IPQUEUESZ) {
            self.count_assets(listing).await?;
        }
        let of_account = listing.filter.is_some();
        let counts = || self.observed.borrow().leafs.counts(server);
        let fits = || estimate::reply(endpoint, of_account, &counts()) <= limit;
        match *endpoint {
            _ if fits() => Some(true),
            // A healthy server has no details to list.
            Endpoint::HEALTHZ => {
                let request = listing.request(None, &json!({"details": false}));
                let answers = self.probe(listing, &request).await?;
                Some(answers.iter().all(|(_, answer)| peek::is_healthy(&answer.body)))
            }
            Endpoint::ACCOUNTZ => {
                self.count_active_subscriptions(listing.link, server).await;
                Some(fits())
            }
            _ => Some(false),
        }
    }

    /// The number of streams and consumers of a server. `None` if the probe got no answer.
    async fn count_assets(&self, listing: &mut Listing<'_>) -> Option<(u64, u64)> {
        let server = listing.server;
        let counts = self.observed.borrow().leafs.counts(server);
        if counts.assets.is_some() || counts.jetstream_accounts == 0 {
            return Some(counts.assets.unwrap_or_default());
        }
        // Without options, JSZ answers with totals.
        let (link, subject) = (listing.link, JSZ.directed(server));
        let request = Request { link, subject, body: Bytes::new(), compressed: true };
        let (_, answer) = self.probe(listing, &request).await?.pop()?;
        let assets = peek::jetstream_size(&answer.body).unwrap_or((u64::MAX, u64::MAX));
        let leafs = &mut self.observed.borrow_mut().leafs;
        leafs.update_counts(server, |counts| counts.assets = Some(assets));
        Some(assets)
    }

    /// Tightens the bound on the accounts of a server that has many subscriptions.
    async fn count_active_subscriptions(&self, link: &Link, id: &str) {
        let Some((options, awaited)) = self.statz_by_name(link, id, estimate::active_accounts)
        else {
            return;
        };
        let body = with_options(&Bytes::new(), &options);
        let request = Request { link, subject: ACCOUNT_STATZ.broadcast(), body, compressed: true };
        for (server, answer) in self.gather(&request, &awaited).await.0 {
            let active = peek::account_subscriptions(&answer.body).unwrap_or(0);
            let leafs = &mut self.observed.borrow_mut().leafs;
            leafs.update_counts(&server.id, |counts| counts.active_subscriptions = active);
        }
    }

    /// Sends a request that is not recorded, and returns the first answer of each awaited server.
    async fn gather(
        &self,
        request: &Request<'_>,
        awaited: &BTreeSet<String>,
    ) -> (Vec<(Server, Answer)>, Attempt) {
        let mut answers: Vec<(Server, Answer)> = Vec::new();
        let mut missing = awaited.clone();
        let attempt = ask(request, &self.clock, self.patient(), async |mut answer| {
            let sender = peek::envelope(&answer.body).map(|(server, _)| server);
            let Some(server) = sender.filter(|server| missing.remove(&server.id)) else {
                return Next::Foreign;
            };
            // Holding the permits of many answers would keep the others from arriving.
            answer.permit = None;
            answers.push((server, answer));
            if missing.is_empty() { Next::Done } else { Next::More }
        })
        .await;
        (answers, attempt)
    }

    /// Sends a probe for a listing. If its server does not answer, the capture says so.
    async fn probe(
        &self,
        listing: &mut Listing<'_>,
        request: &Request<'_>,
    ) -> Option<Vec<(Server, Answer)>> {
        let (answers, mut attempt) = self.gather(request, &listing.answering).await;
        if answers.iter().any(|(server, _)| server.id == listing.server) {
            return Some(answers);
        }
        if attempt.line.status == Status::Ok {
            (attempt.line.status, attempt.received) = (Status::Timeout, 0);
        }
        let before = listing.capture.received;
        add_attempt(&mut listing.capture, attempt);
        listing.close_page(before);
        None
    }

    /// Records that some parts of a listing, or all of it, were not asked for.
    async fn leave_out(&self, listing: &mut Listing<'_>, limit: u64, parts: u64) {
        let name = self.observed.borrow().name_of(listing.server);
        let note = Some(leaf::too_large(listing.spec.endpoint, &name, limit));
        let capture = &mut listing.capture;
        if capture.received == 0 {
            (capture.status, capture.note) = (Status::Skipped, note);
            return;
        }
        (capture.status, capture.note) = (Status::Partial, note);
        self.capture(CaptureLine {
            status: Status::Skipped,
            attempts: Vec::new(),
            expected: Some(parts),
            received: 0,
            ..capture.clone()
        })
        .await;
    }
}
