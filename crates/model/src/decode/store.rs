//! Puts the lines of an epoch into its tables, in their order.

use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Line, Reply, UNTIMED};
use nats_hindsight_snapshot::secrets;
use smol_str::SmolStr;

use super::amend::Amendments;
use super::limits::{EpochLimits, Remark};
use super::parse::{self, Content, NO_SERVER, ParsedReply, ServerReply};
use crate::epoch::{
    ConnectionRecord, ConnzPage, Epoch, GLOBAL_ACCOUNT, InstanceReply, Malformed, ServerIdentity,
    ServiceRecord, Sighting,
};
use crate::intake::{FROM_API, StreamCopies};
use crate::rows::tables::{Account, stream};
use crate::rows::{ReplyRows, Scope};

/// Rows on a page of CONNZ if neither the request nor the reply says how many.
const DEFAULT_PAGE: u64 = 1024;

/// An epoch while it is filled.
pub(super) struct Store<'a> {
    epoch: Epoch,
    limits: EpochLimits<'a>,
    /// `None` if the replies are wanted as they were recorded.
    pub(super) amendments: Option<Amendments>,
    /// Whether a check reads services. If none does, the expected services are not read either.
    with_services: bool,
    /// Whether anybody reads what is expected.
    pub(super) with_expected: bool,
}

impl<'a> Store<'a> {
    pub(super) fn new(
        epoch: Epoch,
        limits: &'a Limits,
        wanted: &dyn Fn(&Endpoint) -> bool,
    ) -> Self {
        let with_services = Endpoint::VERBS.iter().any(wanted) || wanted(&Endpoint::CONNZ);
        let (limits, amendments) = (EpochLimits::new(limits), Some(Amendments::default()));
        Self { epoch, limits, amendments, with_services, with_expected: true }
    }

    /// Whether the epoch is over a limit, so that no further reply counts.
    pub(super) fn is_over_limit(&self) -> bool {
        self.limits.is_exceeded()
    }

    /// The streams that servers have reported so far.
    pub(super) fn reported_streams(&self) -> StreamCopies<'_> {
        let mut all = StreamCopies::default();
        for record in &self.epoch.jsz {
            all.extend(record.rows().filter_map(|row| {
                let account = row.above::<Account>().text(stream::account::ID)?;
                Some([&record.server.id, account, row.text(stream::NAME)?].map(SmolStr::as_str))
            }));
        }
        all
    }

    /// The epoch, and remarks on its limits.
    pub(super) fn finish(mut self) -> (Epoch, Vec<Remark>) {
        let remarks = self.limits.finish(&mut self.epoch);
        if let Some(amendments) = self.amendments {
            amendments.apply(&mut self.epoch);
        }
        (self.epoch, remarks)
    }

    /// Adds a line that is not a reply.
    pub(super) fn add_line(&mut self, line: Line<'_>) {
        match line {
            Line::Epoch(header) => {
                let read = || self.limits.expected(&header.expects, self.with_services);
                let expected = self.with_expected.then(read).unwrap_or_default();
                self.epoch.header = header.with_expects(Arc::new(expected));
            }
            Line::Event(line) => match parse::event(&line) {
                Ok(event) => self.epoch.events.extend(event),
                Err(why) => {
                    let (endpoint, source) = (Endpoint::EVENTS, line.subject.clone());
                    let why = secrets::quotable(secrets::Content::Text, &why).into_owned();
                    self.epoch.malformed.push(Malformed { endpoint, source, why });
                }
            },
            Line::Capture(capture) if !self.is_over_limit() => self.epoch.captures.push(*capture),
            Line::End(end) => self.epoch.end = Some(end.without_remember()),
            Line::Unknown { kind } => *self.epoch.unknown_lines.entry(kind).or_default() += 1,
            Line::Capture(_)
            | Line::Reply(_)
            | Line::OtherMajor { .. }
            | Line::Malformed { .. } => {}
        }
    }

    /// Adds a reply. One that cannot be read becomes a row of [`Malformed`].
    pub(super) fn add_reply(&mut self, line: &Reply<'_>, parsed: ParsedReply) {
        if self.is_over_limit() {
            return;
        }
        match parsed {
            ParsedReply::Nothing => {}
            ParsedReply::Server(reply) => self.add_server_reply(line, &reply),
            ParsedReply::Instance(id, reply, work) => {
                if !work.is_empty() {
                    self.epoch.work.insert(id.clone(), work);
                }
                self.add_instance_reply(line, id, reply);
            }
            ParsedReply::Unreadable(why) => self.add_malformed(line, &why),
        }
        self.limits.check(&mut self.epoch);
    }

    fn add_malformed(&mut self, line: &Reply<'_>, why: &str) {
        let source = line.source.clone().unwrap_or_default().into_owned();
        let (endpoint, why) =
            (line.endpoint.clone(), secrets::quotable(secrets::Content::Text, why).into_owned());
        self.epoch.malformed.push(Malformed { endpoint, source, why });
    }

    fn add_server_reply(&mut self, line: &Reply<'_>, reply: &ServerReply) {
        // A stream that an archive files under a server does not prove that the server answered.
        let filed = matches!(&reply.content, Content::Jsz { record, .. } if record.filed);
        let mut server = Arc::clone(&reply.server);
        if !filed {
            let url = parse::port_url(line);
            if server.id.is_empty() {
                if !matches!(reply.content, Content::Nothing) {
                    return self.add_malformed(line, NO_SERVER);
                }
                let Some(id) = url.and_then(|url| self.server_at(url)) else { return };
                if let Some(amendments) = &mut self.amendments {
                    amendments.add_assumed(&self.epoch, reply.rows.is_some());
                }
                server = Arc::new(ServerIdentity { id, ..ServerIdentity::clone(&server) });
            }
            self.epoch.sightings.push(Sighting {
                endpoint: line.endpoint.clone(),
                server: Arc::clone(&server),
                url: url.map(SmolStr::new),
                by_account: line.account.is_some(),
                arrival_us: line.arrival_us,
                rtt_us: Some(line.rtt_us).filter(|rtt| *rtt != UNTIMED),
            });
        }
        // An archive has files with one stream each, which repeat JSZ. Streams from the JetStream API do not.
        let has_rows = (!filed || line.subject == FROM_API) && !server.id.is_empty();
        if let Some((table, data)) = reply.rows.as_ref().filter(|_| has_rows) {
            self.epoch.rows.push(ReplyRows {
                server: server.id.clone(),
                bare: server.bare,
                scope: scope(line),
                endpoint: line.endpoint.clone(),
                table: *table,
                data: Arc::clone(data),
            });
        }
        if line.endpoint == Endpoint::CONNZ && was_asked_with_auth(line) {
            self.epoch.with_auth.insert(server.id.clone());
        }
        self.add_content(line, reply);
        if let Some(why) = &reply.unreadable {
            self.add_malformed(line, why);
        }
    }

    /// The id of the server behind a monitoring port, as an earlier reply from there gave it. Over
    /// HTTP, HEALTHZ, RAFTZ and IPQUEUESZ hold no id, nor does SUBSZ before 2.12.
    fn server_at(&self, url: &str) -> Option<SmolStr> {
        let mut earlier = self.epoch.sightings.iter();
        let earlier = earlier.find(|sighting| sighting.url.as_deref() == Some(url))?;
        Some(earlier.server.id.clone())
    }

    fn add_content(&mut self, line: &Reply<'_>, reply: &ServerReply) {
        let epoch = &mut self.epoch;
        match &reply.content {
            Content::Nothing => {}
            Content::Varz(varz, settings) => {
                epoch.settings.extend(settings.clone());
                epoch.varz.extend(varz.clone());
            }
            Content::Statsz(statsz) => epoch.statsz.push(Arc::clone(statsz)),
            Content::Routez(routez) => epoch.routez.push(Arc::clone(routez)),
            Content::Accountz(accountz) => epoch.accountz.push(Arc::clone(accountz)),
            Content::Leafz(leafz) => epoch.leafz.push(Arc::clone(leafz)),
            Content::Connz(page) => {
                let closed = line.endpoint == Endpoint::CONNZ_CLOSED;
                let pages = if closed { &mut epoch.closed } else { &mut epoch.connz };
                pages.push(requested_page(line, page));
            }
            Content::ConnectionIds(cids) => {
                let account = line.filter().and_then(|filter| filter.account.as_deref());
                if let Some(account) = account.map(SmolStr::new) {
                    let owners = epoch.owners.entry(reply.server.id.clone()).or_default();
                    owners.extend(cids.iter().map(|cid| (*cid, account.clone())));
                }
            }
            Content::Jsz { record, beyond, accounts } => {
                if let Some(page) = line.page().filter(|_| !record.filed)
                    && let Some(amendments) = &mut self.amendments
                {
                    amendments.add_page(&record.server.id, page.offset, accounts);
                }
                self.limits.add_streams(record.streams + beyond);
                epoch.jsz.push(Arc::clone(record));
            }
        }
    }

    fn add_instance_reply(&mut self, line: &Reply<'_>, id: SmolStr, reply: Arc<InstanceReply>) {
        for field in &reply.mistyped {
            let why = format!("`{field}` is of another type than the protocol has; passed over");
            let (endpoint, source) = (line.endpoint.clone(), id.to_string());
            self.epoch.malformed.push(Malformed { endpoint, source, why });
        }
        let account = line.account.as_deref().map(|id| self.account(id));
        self.epoch.services.push(ServiceRecord {
            endpoint: line.endpoint.clone(),
            account,
            id,
            reply,
            arrival_us: line.arrival_us,
        });
    }

    /// The id of an account. Most replies are of the same account as the one before, and share its
    /// text.
    fn account(&self, id: &str) -> SmolStr {
        let before = self.epoch.services.last().and_then(|record| record.account.as_ref());
        before.filter(|before| *before == id).cloned().unwrap_or_else(|| SmolStr::new(id))
    }
}

/// What a request was restricted to; `None` if it asked for everything.
fn scope(line: &Reply<'_>) -> Option<Box<Scope>> {
    let filter = line.filter()?;
    let text = |text: &Option<String>| text.as_deref().map(SmolStr::new);
    Some(Box::new(Scope { account: text(&filter.account), subject: text(&filter.subject) }))
}

/// A page of CONNZ, with offset, limit and filters from the request. The server repeats only some
/// of them.
fn requested_page(line: &Reply<'_>, page: &ConnzPage) -> ConnzPage {
    let mut page = ConnzPage { arrival_us: line.arrival_us, ..page.clone() };
    if let Some(requested) = line.page() {
        (page.offset, page.limit) = (requested.offset, requested.limit);
    }
    if page.limit == 0 {
        page.limit = DEFAULT_PAGE;
    }
    let filter = line.filter();
    let account = filter.and_then(|filter| filter.account.as_deref()).or(line.account.as_deref());
    page.account = account.map(SmolStr::new);
    page.subject = filter.and_then(|filter| filter.subject.as_deref()).map(SmolStr::new);
    let is_unnamed = |row: &ConnectionRecord| row.account.is_none();
    if line.endpoint == Endpoint::CONNZ
        && page.account.is_none()
        && page.connections.iter().any(is_unnamed)
        && was_asked_with_auth(line)
    {
        for row in Arc::make_mut(&mut page.connections) {
            row.account.get_or_insert(SmolStr::new_static(GLOBAL_ACCOUNT));
        }
    }
    page
}

/// Whether connections were requested with `auth`. The collector always does that. Of a saved list
/// of a whole server, the fields of its first rows show it.
fn was_asked_with_auth(line: &Reply<'_>) -> bool {
    const FIELDS: [&[u8]; 3] = [br#""authorized_user":"#, br#""name_tag":"#, br#""account":"#];
    const FIRST_ROWS: usize = 16 << 10;
    if line.rtt_us != UNTIMED {
        return true;
    }
    let Some(body) = line.body.as_ref().filter(|_| line.filter().is_none()) else { return false };
    let first = body.bytes().get(..FIRST_ROWS).unwrap_or(body.bytes());
    FIELDS.iter().any(|field| memchr::memmem::find(first, field).is_some())
}
