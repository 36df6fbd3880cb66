//! Asks servers on their monitoring ports, for systems without a system account.

use std::time::Instant;

use bytes::Bytes;
use futures::future::join_all;
use nats_hindsight_snapshot::lines::{AttemptLine, CaptureLine, FilterLine, PageLine, Status};
use tokio::sync::{Semaphore, watch};

use super::attempts::HEAVY_FACTOR;
use super::captures::{MAX_ACCOUNTS, RepeatedAccounts, accounts_left_out};
use super::pages::MAX_PAGES;
use super::port::{Held, Port, Process};
use super::{Epoch, ReplyLabel, wait};
use crate::ask::Answer;
use crate::http::{HttpClient, HttpFailure, HttpTarget};
use crate::peek::{self, Server};
use crate::record::micros;
use crate::table::{EndpointSpec, HTTP_ENDPOINTS, JSZ, Paging, RAFTZ, Scope, VARZ, Way};

/// One path of a port and its capture.
struct Path {
    spec: &'static EndpointSpec,
    filter: Option<FilterLine>,
    capture: CaptureLine,
    accounts: RepeatedAccounts,
    /// Whether its reply is held back because it does not name its server.
    is_held: bool,
}

impl Path {
    fn new(spec: &'static EndpointSpec, url: &str, account: Option<String>) -> Self {
        let subject = spec.url_path(None, account.as_deref()).unwrap_or_default();
        let filter = account.map(|account| FilterLine { account: Some(account), subject: None });
        let capture = CaptureLine {
            endpoint: spec.endpoint.clone(),
            subject,
            target: Some(url.to_owned()),
            filter: filter.clone(),
            expected: (spec.paging == Paging::None).then_some(1),
            ..CaptureLine::default()
        };
        Self { spec, filter, capture, accounts: RepeatedAccounts::default(), is_held: false }
    }

    fn page(&self, page: Option<PageLine>) -> Option<String> {
        let account = self.filter.as_ref().and_then(|filter| filter.account.as_deref());
        self.spec.url_path(page, account)
    }
}

impl Epoch<'_> {
    /// Asks all ports at the same time.
    pub(super) async fn ask_over_http(&self, services_asked: watch::Receiver<bool>) {
        let alone = Semaphore::new(1);
        let ports = self.http.iter();
        join_all(ports.map(|target| self.ask_port(target, services_asked.clone(), &alone))).await;
    }

    async fn ask_port(
        &self,
        target: &HttpTarget,
        services_asked: watch::Receiver<bool>,
        alone: &Semaphore,
    ) {
        let url = target.to_string();
        let client = match HttpClient::new(target) {
            Ok(client) => client,
            Err(failure) => {
                let mut capture = Path::new(&VARZ, &url, None).capture;
                (capture.status, capture.note) = (failure.status, Some(failure.note));
                return self.capture(capture).await;
            }
        };
        let mut port = Port::new(client, url);
        for spec in self.selection.specs(HTTP_ENDPOINTS) {
            if spec.lists_connections() {
                wait(services_asked.clone()).await;
            }
            // One permit, shared by all ports, for requests with huge answers.
            let _reservation = match spec.way {
                Way::Heavy => alone.acquire().await.ok(),
                _ => None,
            };
            port.client = port.client.reconnected();
            let status = self.ask_path_scope(spec, &mut port).await;
            // A port that does not answer the first request is not asked further.
            if spec.token == VARZ.token && !matches!(status, Status::Ok | Status::NotSupported) {
                return self.skip_rest(&port.url).await;
            }
        }
        for line in port.finish(self.timing.timeout).await {
            match line {
                Held::Reply(reply) => self.recorder.reply(*reply).await,
                Held::Capture(capture) => self.capture(*capture).await,
            }
        }
    }

    async fn skip_rest(&self, url: &str) {
        for spec in self.selection.specs(HTTP_ENDPOINTS).filter(|spec| spec.token != VARZ.token) {
            let mut capture = Path::new(spec, url, None).capture;
            capture.note = Some("not asked: the port did not answer /varz".to_owned());
            self.capture(capture).await;
        }
    }

    /// Requests everything an endpoint has: as a whole, or account by account.
    async fn ask_path_scope(&self, spec: &'static EndpointSpec, port: &mut Port) -> Status {
        // Ports list the connections of all accounts at once. Without an account, RAFTZ returns the
        // groups of the system account.
        let whole =
            spec.scope == Scope::Server || spec.lists_connections() || spec.token == RAFTZ.token;
        let mut status = Status::Ok;
        if whole || port.changed.is_some() {
            status = self.ask_path(Path::new(spec, &port.url, None), port).await;
        }
        if spec.scope == Scope::Server || spec.lists_connections() || status != Status::Ok {
            return status;
        }
        let server = port.server().map(|server| server.id.clone()).unwrap_or_default();
        let accounts = self.accounts_for(spec, &server);
        let (number, path) = (accounts.len(), spec.url_path(None, None).unwrap_or_default());
        for account in accounts.into_iter().take(MAX_ACCOUNTS) {
            self.ask_path(Path::new(spec, &port.url, Some(account)), port).await;
        }
        if let Some(capture) = accounts_left_out(spec, &path, &port.url, number) {
            self.capture(capture).await;
        }
        status
    }

    async fn ask_path(&self, mut path: Path, port: &mut Port) -> Status {
        let mut page =
            path.spec.first_page(port.server().and_then(|server| server.version.as_deref()));
        for _ in 0..MAX_PAGES {
            let Some(rows) = self.ask_http_page(&mut path, page, port).await else { break };
            if !path.spec.has_next_page(page, rows) {
                break;
            }
            page = page.map(|page| PageLine { offset: page.offset + rows, ..page });
        }
        path.accounts.mark(&mut path.capture);
        if let Some(note) = &port.changed {
            let is_begun = path.capture.received > 0;
            path.capture.status = if is_begun { Status::Partial } else { Status::Skipped };
            path.capture.note = Some(note.clone());
        }
        let status = path.capture.status.clone();
        if path.is_held {
            port.held.push(Held::Capture(Box::new(path.capture)));
        } else {
            self.capture(path.capture).await;
        }
        status
    }

    /// Requests one page. Returns the number of rows; `None` if the page did not arrive, or came
    /// from another server.
    async fn ask_http_page(
        &self,
        path: &mut Path,
        page: Option<PageLine>,
        port: &mut Port,
    ) -> Option<u64> {
        let spec = path.spec;
        let subject = path.page(page).filter(|_| port.changed.is_none())?;
        let timeout = self.timing.timeout * if spec.way == Way::Heavy { HEAVY_FACTOR } else { 1 };
        let sent = Instant::now();
        let got = port.client.get(&subject, timeout).await;
        let at = Instant::now();
        let body = self.record_attempt(got, sent, at, &mut path.capture)?;
        let sender = peek::bare_server(&body);
        if let Some(sender) = &sender
            && !port.accepts(&sender.id, self.timing.timeout).await
        {
            path.capture.received -= 1;
            return None;
        }
        let rows = self.learn_from_http(path, &body, port);
        if rows.is_none() {
            path.capture.status = Status::Malformed;
            path.capture.note = Some("the reply is not from a NATS server".to_owned());
        }
        let wire_bytes = body.len() as u64;
        let answer = Answer { body, wire_bytes, at, rtt_us: micros(sent, at), permit: None };
        let label = ReplyLabel {
            endpoint: spec.endpoint,
            subject: &subject,
            source: Some(port.url.clone()),
            account: None,
            page,
            filter: path.filter.as_ref(),
            secretive: spec.secretive,
        };
        if sender.is_none() && port.process.is_some() {
            port.held.push(Held::Reply(Box::new(self.labelled(answer, label))));
            path.is_held = true;
        } else {
            self.record(answer, label).await;
        }
        rows
    }

    /// Adds an attempt to a capture. Returns the body if there is one.
    fn record_attempt(
        &self,
        got: Result<Bytes, HttpFailure>,
        sent: Instant,
        at: Instant,
        capture: &mut CaptureLine,
    ) -> Option<Bytes> {
        let status = got.as_ref().map_or_else(|failure| failure.status.clone(), |_| Status::Ok);
        capture.attempts.push(AttemptLine {
            at_us: self.clock.us(sent),
            waited_us: micros(sent, at),
            status: status.clone(),
        });
        let partial = status != Status::Ok && capture.received > 0;
        capture.status = if partial { Status::Partial } else { status };
        capture.received += u64::from(got.is_ok());
        got.map_err(|failure| capture.note = Some(failure.note)).ok()
    }

    /// Notes what a reply says. Returns the number of rows; `None` if it cannot be read.
    fn learn_from_http(&self, path: &mut Path, body: &[u8], port: &mut Port) -> Option<u64> {
        let (spec, mut observed) = (path.spec, self.observed.borrow_mut());
        if spec.token == VARZ.token {
            let process = Process::of(body)?;
            observed.server_answered(&process.server);
            port.process = Some(process);
            return Some(0);
        }
        // Without VARZ the sender is unknown. Its replies are recorded all the same.
        let unknown = Server::default();
        let server = port.server().unwrap_or(&unknown);
        match spec.token {
            "ROUTEZ" if !server.id.is_empty() => observed.peers_named(server, peek::peers(body)),
            "ACCOUNTZ" if spec.scope == Scope::Server => {
                observed.accounts_named(&server.id, peek::accounts(body));
            }
            token if token == JSZ.token => {
                let accounts = peek::jetstream_accounts(body)?;
                path.accounts.add_page(&accounts);
                return Some(observed.jetstream_named(&server.id, accounts));
            }
            _ => {}
        }
        if !spec.lists_connections() {
            return Some(0);
        }
        let page = peek::connections(body)?;
        if spec.asks_all_pages() && !server.id.is_empty() {
            for listed in page.announced {
                observed.instance_announced(&server.id, None, listed);
            }
        }
        Some(page.rows)
    }
}
