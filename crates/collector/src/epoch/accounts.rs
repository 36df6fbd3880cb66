//! Lists the connections of an account through an ordinary user of that account.
//!
//! With these lists, services can be judged without system credentials.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;
use nats_hindsight_snapshot::lines::{CaptureLine, PageLine, Status};
use tokio::sync::watch;

use super::captures::add_attempt;
use super::{AccountConnection, Epoch, ReplyLabel, wait};
use crate::ask::{Answer, Next, Request, WaitLimits, ask};
use crate::peek;
use crate::table::{CONNZ, CONNZ_CLOSED, EndpointSpec};

/// Every server answers this for the user's own account, whatever account the request names.
pub(super) const SUBJECT: &str = "$SYS.REQ.ACCOUNT.PING.CONNZ";

/// More pages than any account has.
const MAX_PAGES: u64 = 1024;

impl Epoch<'_> {
    /// Lists the connections of each account, once its services have been asked.
    pub(super) async fn list_own_connections(
        &self,
        services_asked: &watch::Receiver<bool>,
        servers_listed: &watch::Receiver<bool>,
    ) {
        let specs =
            || [&CONNZ, &CONNZ_CLOSED].into_iter().filter(|spec| self.selection.has(spec.endpoint));
        let accounts = self.accounts.iter().filter(|account| account.id.is_some());
        join_all(accounts.filter(|_| specs().next().is_some()).map(async |account| {
            let reach = self.reach(account).await;
            wait(services_asked.clone()).await;
            let spans_leafs = self.spans_leafs(account, &reach);
            if spans_leafs {
                // The system account learns limits that the user of an account cannot see.
                wait(servers_listed.clone()).await;
            }
            for spec in specs() {
                if spans_leafs {
                    self.list_own_across(account, &reach, spec).await;
                } else {
                    self.list_own(account, spec).await;
                }
            }
        }))
        .await;
    }

    pub(super) fn own_capture(
        &self,
        account: &AccountConnection<'_>,
        spec: &EndpointSpec,
    ) -> CaptureLine {
        CaptureLine {
            endpoint: spec.endpoint.clone(),
            subject: SUBJECT.to_owned(),
            account: account.id.clone(),
            filter: account.id.clone().map(|id| self.connections_of(id)),
            ..CaptureLine::default()
        }
    }

    pub(super) fn own_request<'l>(
        &self,
        account: &AccountConnection<'l>,
        spec: &EndpointSpec,
        page: PageLine,
    ) -> Request<'l> {
        let filter = account.id.clone().map(|id| self.connections_of(id));
        Request {
            link: account.link,
            subject: SUBJECT.to_owned(),
            body: spec.request(Some(page), filter.as_ref()),
            compressed: spec.compressed,
        }
    }

    /// Requests page after page from all servers until no server has another one.
    async fn list_own(&self, account: &AccountConnection<'_>, spec: &'static EndpointSpec) {
        let _reservation = account.link.reserve(spec).await;
        let mut capture = self.own_capture(account, spec);
        let mut before = BTreeSet::new();
        for number in 0..MAX_PAGES {
            let Some(page) = spec.page(0) else { return };
            let page = PageLine { offset: number * page.limit, ..page };
            let limits = self.broadcast();
            let rows = self.ask_own(account, spec, (page, limits), &mut capture, &before).await;
            let full = |(id, rows): (String, u64)| (rows >= page.limit).then_some(id);
            before = rows.into_iter().filter_map(full).collect();
            if before.is_empty() || !spec.asks_all_pages() || capture.status != Status::Ok {
                break;
            }
        }
        if !before.is_empty() && spec.asks_all_pages() {
            capture.status = Status::Partial;
        }
        self.capture(capture).await;
    }

    /// Requests one page from all servers. Returns the number of rows per server.
    pub(super) async fn ask_own(
        &self,
        account: &AccountConnection<'_>,
        spec: &'static EndpointSpec,
        (page, limits): (PageLine, WaitLimits),
        capture: &mut CaptureLine,
        expected: &BTreeSet<String>,
    ) -> BTreeMap<String, u64> {
        let mut rows = BTreeMap::new();
        let request = self.own_request(account, spec, page);
        let attempt = ask(&request, &self.clock, limits, async |answer| {
            let Some((server, _)) = peek::envelope(&answer.body) else { return Next::Foreign };
            // A server at the other end of a leaf connection answers twice.
            if rows.contains_key(&server.id) {
                return Next::Foreign;
            }
            self.observed.borrow_mut().server_answered_account(&server);
            account.link.note_answer_size(spec, answer.body.len());
            let count = self.take_own(answer, account, spec, page, &server.id).await;
            rows.insert(server.id, count);
            let all = !expected.is_empty() && expected.iter().all(|id| rows.contains_key(id));
            if all { Next::AllIn } else { Next::More }
        })
        .await;
        add_attempt(capture, attempt);
        rows
    }

    async fn take_own(
        &self,
        answer: Answer,
        account: &AccountConnection<'_>,
        spec: &'static EndpointSpec,
        page: PageLine,
        server: &str,
    ) -> u64 {
        let read = peek::connections(&answer.body).unwrap_or_default();
        if spec.asks_all_pages() {
            let mut observed = self.observed.borrow_mut();
            for listed in read.announced {
                observed.instance_announced(server, account.id.as_deref(), listed);
            }
        }
        let filter = account.id.clone().map(|id| self.connections_of(id));
        let label = ReplyLabel {
            endpoint: spec.endpoint,
            subject: SUBJECT,
            source: Some(server.to_owned()),
            account: account.id.as_ref(),
            page: Some(page),
            filter: filter.as_ref(),
            secretive: spec.secretive,
        };
        self.record(answer, label).await;
        read.rows
    }
}
