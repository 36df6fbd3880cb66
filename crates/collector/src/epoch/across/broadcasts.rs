//! Replaces the broadcasts of the system account where a leaf connection is in their way. All
//! servers answer a broadcast, including those whose reply is too large.

use std::collections::BTreeSet;
use std::time::Instant;

use futures::future::join_all;
use nats_hindsight_snapshot::lines::Status;
use serde_json::Value;

use super::{by_name, namesakes};
use crate::connect::Link;
use crate::epoch::Epoch;
use crate::epoch::listing::Listing;
use crate::epoch::servers::Answered;
use crate::leaf::Attachment;
use crate::leaf::estimate::{self, Counts};
use crate::table::{ACCOUNT_STATZ, ACCOUNTZ, SERVER_ENDPOINTS, VARZ, Way};

fn statz_bytes(counts: &Counts) -> u64 {
    estimate::reply(ACCOUNT_STATZ.endpoint, false, counts)
}

impl Epoch<'_> {
    /// Whether a broadcast could close a leaf connection.
    pub(in crate::epoch) fn is_exposed(&self, link: &Link) -> bool {
        self.observed.borrow().leafs.is_exposed(&Attachment::of(link))
    }

    /// Asks for VARZ before anything else, because it has the limits.
    pub(in crate::epoch) async fn ask_limits(&self, link: &Link, servers: &BTreeSet<String>) {
        let closed_before = self.observed.borrow().closed_links.has_endpoint(VARZ.endpoint);
        let mut rest = servers.clone();
        if link.max_payload() >= estimate::ROOM_FOR_VARZ && !closed_before && !servers.is_empty() {
            rest = &rest - &self.ask_all(link, &VARZ, servers).await;
        }
        let (near, far) = rest.into_iter().partition(|id| self.leaf_limit(link, id).is_none());
        self.ask_each(link, &VARZ, &near).await;
        self.ask_each(link, &VARZ, &far).await;
    }

    /// Asks for the small answers that later requests depend on, or that have no subject for a
    /// single server. The others are left to be asked server by server.
    pub(in crate::epoch) async fn ask_exposed(
        &self,
        link: &Link,
        servers: &BTreeSet<String>,
    ) -> Answered {
        if self.selection.has(ACCOUNTZ.endpoint) {
            self.ask_each(link, &ACCOUNTZ, servers).await;
        }
        if self.selection.has(ACCOUNT_STATZ.endpoint) {
            self.ask_account_statz(link, servers).await;
        }
        let is_left = |endpoint| ![VARZ.endpoint, ACCOUNTZ.endpoint].contains(&endpoint);
        let specs = self.selection.specs(SERVER_ENDPOINTS);
        let left = specs.filter(|spec| spec.way == Way::Broadcast && is_left(spec.endpoint));
        left.map(|spec| (spec, BTreeSet::new())).collect()
    }

    async fn ask_account_statz(&self, link: &Link, servers: &BTreeSet<String>) {
        let all_fit = {
            let observed = self.observed.borrow();
            !observed.leafs.has_unknown_servers()
                && !observed.closed_links.has_endpoint(ACCOUNT_STATZ.endpoint)
                && observed.answered_system.iter().all(|id| self.statz_fits(link, id, statz_bytes))
        };
        if !all_fit || servers.is_empty() {
            join_all(servers.iter().map(|id| self.ask_statz_of(link, id))).await;
            return;
        }
        let since_us = self.clock.us(Instant::now());
        let answered = self.ask_all(link, &ACCOUNT_STATZ, servers).await;
        join_all(servers.difference(&answered).map(async |id| {
            if self.leaf_limit(link, id).is_some() && self.link_closed(link, id, since_us).await {
                let mut capture = Listing::new(link, &ACCOUNT_STATZ, id, None).capture;
                capture.status = Status::TooLarge;
                self.note_closed(&mut capture);
                return self.capture(capture).await;
            }
            self.ask_statz_of(link, id).await;
        }))
        .await;
    }

    async fn ask_statz_of(&self, link: &Link, id: &str) {
        let _slot = link.small_slot().await;
        let mut listing = Listing::new(link, &ACCOUNT_STATZ, id, None);
        if self.must_not_ask(&mut listing.capture) {
            return self.capture(listing.capture).await;
        }
        if let Some((options, answering)) = self.statz_by_name(link, id, statz_bytes) {
            listing.address_by_name(options, answering);
            self.ask_pages(&mut listing).await;
            if listing.capture.status == Status::Timeout && self.leaf_limit(link, id).is_some() {
                self.explain_silence(link, &mut listing.capture).await;
            }
        } else {
            let limit = self.leaf_limit(link, id).unwrap_or_else(|| link.max_payload());
            self.leave_out(&mut listing, limit, 1).await;
        }
        self.capture(listing.into_capture()).await;
    }

    fn statz_fits(&self, link: &Link, id: &str, bytes: fn(&Counts) -> u64) -> bool {
        let counts = self.observed.borrow().leafs.counts(id);
        self.leaf_limit(link, id).is_none_or(|limit| bytes(&counts) <= limit)
    }

    /// The options that ask one server for STATZ, and who will answer. `None` if the reply of one
    /// of them would not fit.
    pub(super) fn statz_by_name(
        &self,
        link: &Link,
        id: &str,
        bytes: fn(&Counts) -> u64,
    ) -> Option<(Value, BTreeSet<String>)> {
        let observed = self.observed.borrow();
        let server = observed.answered.get(id)?;
        let of_system = observed.answered_system.iter().filter_map(|id| observed.answered.get(id));
        let answering = namesakes(server, of_system);
        let fit = answering.iter().all(|id| self.statz_fits(link, id, bytes));
        fit.then(|| (by_name(server), answering))
    }
}
