//! Asks one server for one endpoint, page by page.

use bytes::Bytes;
use nats_hindsight_snapshot::lines::{CaptureLine, FilterLine, PageLine, Status};
use serde_json::Value;

use super::captures::add_attempt;
use super::listing::Listing;
use super::{Epoch, ReplyLabel};
use crate::ask::{Answer, Next, Request, ask, ask_until};
use crate::connect::Link;
use crate::peek;
use crate::table::{ALL_ACCOUNTS, EndpointSpec, JSZ, STATSZ, Way};

/// More pages than any server has. Ends the loop if a server sends full pages for ever.
pub(super) const MAX_PAGES: usize = 4096;

/// After a page that was too large, the next request asks for this fraction of it.
const SMALLER: u64 = 8;

impl Epoch<'_> {
    /// Requests all pages of one endpoint from one server.
    pub(super) async fn ask_server(
        &self,
        link: &Link,
        spec: &'static EndpointSpec,
        server: &str,
        filter: Option<FilterLine>,
    ) {
        let (_small, _room) = match spec.way {
            Way::Broadcast | Way::BroadcastOnly => (link.small_slot().await, None),
            Way::Directed | Way::Heavy => (None, Some(link.reserve(spec).await)),
        };
        let mut listing = Listing::new(link, spec, server, filter);
        // After one endpoint has timed out, the others are not tried: a hung server would cost that
        // time for each of them.
        if self.observed.borrow().stalled.contains(server) {
            listing.capture.note = Some("not asked: the server has stopped answering".to_owned());
            return self.capture(listing.capture).await;
        }
        if let Some(limit) = self.leaf_limit(link, server) {
            listing.crosses_leaf = true;
            self.ask_across(&mut listing, limit).await;
        } else {
            self.ask_pages(&mut listing).await;
        }
        let mut capture = listing.into_capture();
        if matches!(capture.status, Status::Timeout | Status::Partial) && capture.cause().is_none()
        {
            self.observed.borrow_mut().stalled.insert(server.to_owned());
        }
        if capture.status == Status::NoResponders {
            self.explain_no_responders(link, server, &mut capture).await;
        }
        self.capture(capture).await;
    }

    pub(super) async fn ask_pages(&self, listing: &mut Listing<'_>) {
        let version = self.observed.borrow().version_of(listing.server);
        self.ask_pages_from(listing, listing.spec.first_page(version.as_deref())).await;
    }

    pub(super) async fn ask_pages_from(
        &self,
        listing: &mut Listing<'_>,
        mut page: Option<PageLine>,
    ) {
        for _ in 0..MAX_PAGES {
            let rows = self.ask_page(listing, page, &Value::Null).await;
            page = match (&listing.capture.status, page) {
                // Smaller pages of such a server would not be in one order.
                (Status::TooLarge, Some(ALL_ACCOUNTS)) => {
                    self.ask_each_account(listing, |_, _| true).await;
                    break;
                }
                (Status::TooLarge, Some(PageLine { offset, limit })) if limit > 1 => {
                    Some(PageLine { offset, limit: (limit / SMALLER).max(1) })
                }
                (Status::Ok, Some(PageLine { offset, limit }))
                    if listing.spec.has_next_page(page, rows) =>
                {
                    Some(PageLine { offset: offset + rows, limit })
                }
                _ => break,
            };
        }
    }

    /// Requests one page, several times if necessary. Returns the number of rows.
    pub(super) async fn ask_page(
        &self,
        listing: &mut Listing<'_>,
        page: Option<PageLine>,
        options: &Value,
    ) -> u64 {
        let (link, spec, server) = (listing.link, listing.spec, listing.server);
        let request = listing.request(page, options);
        let before = listing.capture.received;
        let mut rows = 0;
        let attempts = if listing.crosses_leaf {
            vec![self.only_attempt(spec)]
        } else {
            self.attempts(spec, server)
        };
        for limits in attempts {
            let lost = self.answer_is_lost(link, spec, server);
            let attempt = ask_until(lost, &request, &self.clock, limits, async |answer| {
                let is_own = || peek::envelope(&answer.body).is_some_and(|(by, _)| by.id == server);
                if listing.is_broadcast() && !is_own() {
                    return Next::Foreign;
                }
                listing.wire_bytes = answer.wire_bytes;
                link.note_answer_size(spec, answer.body.len());
                self.note_duration(spec, server, answer.rtt_us);
                rows = self.take_page(answer, listing, page).await;
                Next::Done
            })
            .await;
            add_attempt(&mut listing.capture, attempt);
            if !matches!(listing.capture.status, Status::Timeout | Status::Skipped) {
                break;
            }
        }
        listing.close_page(before);
        rows
    }

    /// Records a page and notes what it says. Returns the number of rows.
    async fn take_page(
        &self,
        answer: Answer,
        listing: &mut Listing<'_>,
        page: Option<PageLine>,
    ) -> u64 {
        let spec = listing.spec;
        let mut rows = 0;
        let source = if let Some((server, error)) = peek::envelope(&answer.body) {
            if listing.capture.account.is_none() {
                self.learn_from(&server, spec, &answer);
            }
            listing.unusable = error;
            if page.is_some() {
                rows = self.take_connections(&answer, listing, &server.id);
            }
            server.id
        } else {
            listing.unusable = Some("the reply is not from a NATS server".to_owned());
            listing.server.to_owned()
        };
        let label = ReplyLabel {
            endpoint: spec.endpoint,
            subject: &listing.capture.subject,
            source: Some(source),
            account: listing.capture.account.as_ref(),
            page,
            filter: listing.filter.as_ref(),
            secretive: spec.secretive,
        };
        self.record(answer, label).await;
        rows
    }

    /// Notes the instances that open connections announce. Returns the number of rows.
    fn take_connections(&self, answer: &Answer, listing: &mut Listing<'_>, server: &str) -> u64 {
        if listing.spec.token == JSZ.token {
            return self.take_jetstream(answer, listing, server);
        }
        let Some(page) = peek::connections(&answer.body) else {
            listing.unusable.get_or_insert_with(|| "the list cannot be read".to_owned());
            return 0;
        };
        listing.count(&page);
        if listing.spec.asks_all_pages() {
            let account = listing.filter.as_ref().and_then(|filter| filter.account.as_deref());
            let mut observed = self.observed.borrow_mut();
            for listed in page.announced {
                observed.instance_announced(server, account, listed);
            }
        }
        page.rows
    }

    /// Notes the accounts that use JetStream. Returns the number of rows.
    fn take_jetstream(&self, answer: &Answer, listing: &mut Listing<'_>, server: &str) -> u64 {
        let Some(accounts) = peek::jetstream_accounts(&answer.body) else {
            listing.unusable.get_or_insert_with(|| "the list cannot be read".to_owned());
            return 0;
        };
        listing.accounts.add_page(&accounts);
        self.observed.borrow_mut().jetstream_named(server, accounts)
    }

    /// Finds out why there was no responder: the server may not know the endpoint, or may be gone.
    async fn explain_no_responders(&self, link: &Link, server: &str, capture: &mut CaptureLine) {
        let subject = STATSZ.directed(server);
        let request =
            Request { link, subject: subject.clone(), body: Bytes::new(), compressed: false };
        let attempt = ask(&request, &self.clock, self.broadcast(), async |answer| {
            match self.record_server_reply(answer, &STATSZ, &subject).await {
                Some(_) => Next::Done,
                None => Next::Foreign,
            }
        })
        .await;
        let mut probe = CaptureLine {
            endpoint: STATSZ.endpoint.clone(),
            subject: subject.clone(),
            target: Some(server.to_owned()),
            ..CaptureLine::default()
        };
        add_attempt(&mut probe, attempt);
        if probe.status == Status::Ok {
            capture.status = Status::NotSupported;
        } else {
            // The server answered earlier in this epoch, so an answer was due.
            capture.expected = Some(1);
            capture.note = Some("the server went away during the epoch".to_owned());
        }
        self.capture(probe).await;
    }
}
