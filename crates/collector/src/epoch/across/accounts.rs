//! Lists the connections of an account that spans a leaf connection.
//!
//! The user of an account can only broadcast this request. Its options can name a server, though.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use bytes::Bytes;
use futures::future::join_all;
use nats_hindsight_snapshot::lines::{PageLine, Status};
use serde_json::json;

use super::connections::plan;
use super::{by_name, namesakes};
use crate::ask::{Next, Request, WaitLimits, ask};
use crate::epoch::accounts::SUBJECT;
use crate::epoch::listing::Listing;
use crate::epoch::{AccountConnection, Epoch};
use crate::leaf::{Attachment, Pager, Step};
use crate::peek::{self, Server};
use crate::release::limits_leaf_payload;
use crate::table::{EndpointSpec, with_options};

/// Assumed `max_payload` of a server that replies pass through, if nothing shows the real one.
const UNKNOWN_LIMIT: u64 = 64 << 10;

/// The servers that answer an account, and the leaf connections between them.
#[derive(Debug, Default)]
pub(in crate::epoch) struct Reach {
    servers: BTreeMap<String, Server>,
    /// Names of the servers at the other end of leaf connections; empty where it is the hub.
    leafs: BTreeSet<String>,
    /// Whether a server answered twice. A leaf node that also shares the system account passes the
    /// request back to its hub, whose second reply crosses both links.
    echoes: bool,
}

impl Reach {
    fn is_near(&self, through: &str, id: &str) -> bool {
        let cluster = |id: &str| self.servers.get(id)?.cluster.as_ref();
        id == through || (cluster(id).is_some() && cluster(id) == cluster(through))
    }

    /// Whether a leaf connection leads to a server that has not answered.
    fn misses_leafs(&self, through: &str) -> bool {
        let names: BTreeSet<&String> = self.servers.values().map(|server| &server.name).collect();
        let far = self.servers.keys().any(|id| !self.is_near(through, id));
        self.leafs.iter().any(|name| if name.is_empty() { !far } else { !names.contains(name) })
    }

    /// Whether a server answered that no gateway can lead to: it is in no cluster, or names its
    /// cluster after itself as a single leaf node does.
    fn has_single_server(&self, through: &str) -> bool {
        let is_single = |one: &Server| one.cluster.as_ref().is_none_or(|name| *name == one.name);
        self.servers.keys().any(|id| !self.is_near(through, id))
            && self.servers.values().any(is_single)
    }
}

impl Epoch<'_> {
    /// Finds out who answers an account, with replies of a few rows. Only leaf connections and
    /// wildcards subscribe to the subject of the request itself.
    pub(in crate::epoch) async fn reach(&self, account: &AccountConnection<'_>) -> Reach {
        let (link, mut reach) = (account.link, Reach::default());
        let rows = Pager::new(link.max_payload().min(UNKNOWN_LIMIT)).probe_rows();
        let body = with_options(&Bytes::new(), &json!({"filter_subject": SUBJECT, "limit": rows}));
        let request = Request { link, subject: SUBJECT.to_owned(), body, compressed: true };
        let expects = &self.expects.servers;
        let mut expected: BTreeSet<&str> = expects.iter().map(|server| &*server.id).collect();
        // A leaf node may be much slower than the servers nearby, so it is waited for.
        let limits = WaitLimits { after_all: self.broadcast().stall, ..self.patient() };
        let through = link.through();
        ask(&request, &self.clock, limits, async |answer| {
            let Some((server, _)) = peek::envelope(&answer.body) else { return Next::Foreign };
            expected.remove(server.id.as_str());
            reach.leafs.extend(peek::leaf_names(&answer.body));
            reach.echoes |= reach.servers.insert(server.id.clone(), server).is_some();
            let is_plain = !expects.is_empty() && expected.is_empty() && reach.leafs.is_empty();
            match (reach.misses_leafs(&through), is_plain) {
                (true, _) => Next::More,
                (false, true) => Next::Done,
                (false, false) => Next::AllIn,
            }
        })
        .await;
        reach
    }

    /// Whether replies to an account can cross a leaf connection that limits their size.
    pub(in crate::epoch) fn spans_leafs(
        &self,
        account: &AccountConnection<'_>,
        reach: &Reach,
    ) -> bool {
        let (through, observed) = (account.link.through(), self.observed.borrow());
        let is_mapped_far = |id: &String| {
            let map = &observed.leafs;
            map.knows(id) && map.knows(&through) && !map.is_near(&through, id)
        };
        let has_leafs = !reach.leafs.is_empty()
            || reach.has_single_server(&through)
            || reach.servers.keys().any(is_mapped_far);
        let limits = |server: &Server| limits_leaf_payload(server.version.as_deref());
        has_leafs && reach.servers.values().any(limits)
    }

    /// The most bytes that a reply of a server to an account may have, if there is a limit.
    fn account_limit(
        &self,
        account: &AccountConnection<'_>,
        reach: &Reach,
        id: &str,
    ) -> Option<u64> {
        let (at, observed) = (Attachment::of(account.link), self.observed.borrow());
        let map = &observed.leafs;
        let is_near = reach.is_near(&at.id, id) || map.is_near(&at.id, id);
        if is_near && !reach.echoes {
            return None;
        }
        let all_mapped = reach.servers.keys().all(|id| map.knows(id));
        let on_the_way = match (reach.echoes, all_mapped) {
            (true, true) => map.smallest_limit(&at),
            (true, false) => Some(UNKNOWN_LIMIT),
            (false, _) => map.limit(&at, id),
        };
        let of_account = account.id.as_deref().and_then(|id| map.account_limit(id));
        [Some(at.max_payload), on_the_way, of_account].into_iter().flatten().min()
    }

    /// Lists the connections of an account: the first page of all servers at once if one size fits
    /// them all, and the rest server by server.
    pub(in crate::epoch) async fn list_own_across(
        &self,
        account: &AccountConnection<'_>,
        reach: &Reach,
        spec: &'static EndpointSpec,
    ) {
        let (offset, rest) = match self.common_page(account, reach, spec).await {
            Some(page) => self.ask_common_page(account, reach, spec, page).await,
            None => (0, reach.servers.keys().map(|id| (id.clone(), 0)).collect()),
        };
        join_all(rest.iter().map(async |(id, rows)| {
            let _room = account.link.reserve(spec).await;
            let mut listing = self.own_listing(account, reach, spec, id);
            let limits = listing.answering.iter();
            let limit = limits.filter_map(|id| self.account_limit(account, reach, id)).min();
            if !self.must_not_ask(&mut listing.capture) {
                let from = offset.min(*rows);
                match limit {
                    Some(limit) => {
                        self.list_across(&mut listing, limit, from).await;
                        self.explain_silence(account.link, &mut listing.capture).await;
                    }
                    None => self.ask_pages_from(&mut listing, spec.page(from)).await,
                }
            }
            self.capture(listing.into_capture()).await;
        }))
        .await;
    }

    fn own_listing<'l>(
        &self,
        account: &AccountConnection<'l>,
        reach: &Reach,
        spec: &'static EndpointSpec,
        id: &'l str,
    ) -> Listing<'l> {
        let filter = account.id.clone().map(|id| self.connections_of(id));
        let mut listing = Listing::new(account.link, spec, id, filter);
        SUBJECT.clone_into(&mut listing.capture.subject);
        listing.capture.account.clone_from(&account.id);
        if let Some(server) = reach.servers.get(id) {
            self.observed.borrow_mut().server_answered_account(server);
            listing.address_by_name(by_name(server), namesakes(server, reach.servers.values()));
        }
        listing
    }

    /// The largest first page that fits for every server. `None` if there is none, or if a server
    /// that was not measured could answer.
    async fn common_page(
        &self,
        account: &AccountConnection<'_>,
        reach: &Reach,
        spec: &'static EndpointSpec,
    ) -> Option<PageLine> {
        let closed_before = self.observed.borrow().closed_links.has_endpoint(spec.endpoint);
        if closed_before || reach.misses_leafs(&account.link.through()) {
            return None;
        }
        let limit_of = |id: &String| self.account_limit(account, reach, id);
        let smallest = reach.servers.keys().filter_map(limit_of).min();
        let Some(smallest) = smallest else { return spec.page(0) };
        let asked = PageLine { offset: 0, limit: Pager::new(smallest).probe_rows() };
        let mut request = self.own_request(account, spec, asked);
        request.body = with_options(&request.body, &json!({"subscriptions": false}));
        let (answers, _) = self.gather(&request, &reach.servers.keys().cloned().collect()).await;
        let steps = answers.iter().filter_map(|(server, answer)| {
            Some(plan(&mut Pager::new(limit_of(&server.id)?), spec, answer, asked.limit).0)
        });
        match steps.min().filter(|_| answers.len() == reach.servers.len())? {
            Step::Ask(limit) => Some(PageLine { offset: 0, limit }),
            Step::Skip(_) => None,
        }
    }

    /// Asks all servers for a page. Returns its limit, and the servers that have more to list with
    /// the number of rows that they sent.
    async fn ask_common_page(
        &self,
        account: &AccountConnection<'_>,
        reach: &Reach,
        spec: &'static EndpointSpec,
        page: PageLine,
    ) -> (u64, Vec<(String, u64)>) {
        let _room = account.link.reserve(spec).await;
        let mut capture = self.own_capture(account, spec);
        let (all, since_us) =
            (reach.servers.keys().cloned().collect(), self.clock.us(Instant::now()));
        let rows = self.ask_own(account, spec, (page, self.patient()), &mut capture, &all).await;
        let mut rest = Vec::new();
        for id in &all {
            match rows.get(id) {
                Some(rows) if spec.has_next_page(Some(page), *rows) => {
                    rest.push((id.clone(), *rows));
                }
                Some(_) => {}
                None if self.link_closed(account.link, id, since_us).await => {
                    let mut closed = self.own_listing(account, reach, spec, id).capture;
                    closed.status = Status::TooLarge;
                    self.note_closed(&mut closed);
                    self.capture(closed).await;
                }
                None => rest.push((id.clone(), 0)),
            }
        }
        self.capture(capture).await;
        (page.limit, rest)
    }
}
