//! The pages of one endpoint of one server, while they are requested.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::lines::{CaptureLine, FilterLine, PageLine, Status};
use serde_json::Value;

use super::captures::RepeatedAccounts;
use crate::ask::Request;
use crate::connect::Link;
use crate::peek::ConnectionPage;
use crate::table::{EndpointSpec, Paging, with_options};

/// The pages of one endpoint of one server.
pub(super) struct Listing<'l> {
    pub(super) link: &'l Link,
    pub(super) spec: &'static EndpointSpec,
    pub(super) server: &'l str,
    pub(super) filter: Option<FilterLine>,
    pub(super) capture: CaptureLine,
    /// Options that restrict a broadcast to this server; null if the subject does that.
    address: Value,
    /// Ids of the servers that answer each request.
    pub(super) answering: BTreeSet<String>,
    /// Whether a reply may close a leaf connection, so that no request is repeated.
    pub(super) crosses_leaf: bool,
    /// Bytes of the last reply as it was sent.
    pub(super) wire_bytes: u64,
    /// Ids of the rows so far, to notice duplicates.
    cids: BTreeSet<u64>,
    twice: u64,
    pub(super) accounts: RepeatedAccounts,
    /// Why the last reply could not be used.
    pub(super) unusable: Option<String>,
}

impl<'l> Listing<'l> {
    pub(super) fn new(
        link: &'l Link,
        spec: &'static EndpointSpec,
        server: &'l str,
        filter: Option<FilterLine>,
    ) -> Self {
        let capture = CaptureLine {
            endpoint: spec.endpoint.clone(),
            subject: spec.subject(server),
            target: Some(server.to_owned()),
            filter: filter.clone(),
            expected: (spec.paging == Paging::None).then_some(1),
            ..CaptureLine::default()
        };
        Self {
            link,
            spec,
            server,
            filter,
            capture,
            address: Value::Null,
            answering: BTreeSet::from([server.to_owned()]),
            crosses_leaf: false,
            wire_bytes: 0,
            cids: BTreeSet::new(),
            twice: 0,
            accounts: RepeatedAccounts::default(),
            unusable: None,
        }
    }

    /// Sends the requests as broadcasts with options that these servers match.
    pub(super) fn address_by_name(&mut self, options: Value, answering: BTreeSet<String>) {
        (self.address, self.answering, self.crosses_leaf) = (options, answering, true);
    }

    /// Whether replies of other servers can arrive, too.
    pub(super) fn is_broadcast(&self) -> bool {
        !self.address.is_null()
    }

    /// The request for a page, with options that replace those of the endpoint.
    pub(super) fn request(&self, page: Option<PageLine>, options: &Value) -> Request<'l> {
        let body = with_options(&self.spec.request(page, self.filter.as_ref()), &self.address);
        Request {
            link: self.link,
            subject: self.capture.subject.clone(),
            body: with_options(&body, options),
            compressed: self.spec.compressed,
        }
    }

    pub(super) fn count(&mut self, page: &ConnectionPage) {
        for cid in &page.cids {
            self.twice += u64::from(!self.cids.insert(*cid));
        }
    }

    /// Sets the status after the last attempt for a page.
    pub(super) fn close_page(&mut self, before: u64) {
        let ok = self.capture.status == Status::Ok;
        if let (true, Some(why)) = (ok, self.unusable.take()) {
            self.capture.status = Status::Malformed;
            self.capture.note = Some(why);
        } else if !ok && before > 0 {
            self.capture.note =
                Some(format!("page {} is missing: {}", before + 1, self.capture.status));
            self.capture.status = Status::Partial;
        }
    }

    pub(super) fn into_capture(mut self) -> CaptureLine {
        if self.twice > 0 && self.capture.note.is_none() {
            let note =
                format!("{} rows appeared twice: connections changed between pages", self.twice);
            self.capture.note = Some(note);
        }
        self.accounts.mark(&mut self.capture);
        self.capture
    }
}
