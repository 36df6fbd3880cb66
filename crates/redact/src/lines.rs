//! The lines of a snapshot. Each is built anew field by field, so a field that is added later cannot pass unseen.

use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::format::{NAME, REDACTED_VERSION, ReplyBody};
use nats_hindsight_snapshot::lines::{
    AskedLine, CaptureLine, Cause, CollectorLine, ConnectionLine, EndLine, EpochLine, EventLine,
    ExpectedServer, ExpectedService, ExpectsLine, FilterLine, FormatName, NO_SUBSCRIPTIONS,
    OutcomeLine, RedactedLine, Redaction, ReplyLine, RunLine, Status,
};
use nats_hindsight_snapshot::{Endpoint, hex};
use serde_json::value::RawValue;

use crate::fields;
use crate::redactor::{Redactor, count};
use crate::words::is_fixed;

/// How the label of saved replies goes on behind the name of a cluster.
const LATER: &str = ", at another time";

/// A label, and the ` (2)` that tells it from another one.
fn counted(label: &str) -> (&str, &str) {
    let is_count =
        |at: &usize| label[at + 2..].strip_suffix(')').is_some_and(|it| it.parse::<u8>().is_ok());
    label.split_at(label.rfind(" (").filter(is_count).unwrap_or(label.len()))
}

impl Redactor {
    fn optional(&self, holds: Holds, text: Option<&String>) -> Option<String> {
        text.map(|text| self.text(holds, text).into())
    }

    fn names(&self, names: &[String]) -> Vec<String> {
        names.iter().map(|name| self.name(name)).collect()
    }

    /// A sentence of the collector, which may quote an error of any library.
    pub(crate) fn remark(&self, text: &str) -> String {
        if text.split([' ', '`']).all(is_fixed) {
            return text.to_owned();
        }
        let hidden = self.text(Holds::Prose, text);
        Cause::of_note(text).map_or_else(|| hidden.to_string(), |cause| cause.note(&hidden))
    }

    /// The subject of a request, or its path without the query.
    fn request(&self, subject: &str) -> String {
        let path = subject.split('?').next().filter(|path| path.starts_with('/') && is_fixed(path));
        path.map_or_else(|| self.name(subject), str::to_owned)
    }

    fn filter(&self, filter: Option<&FilterLine>) -> Option<FilterLine> {
        filter.map(|it| FilterLine {
            account: self.optional(Holds::Name, it.account.as_ref()),
            subject: self.optional(Holds::Name, it.subject.as_ref()),
        })
    }

    fn status(&self, status: &Status) -> Status {
        match status {
            Status::Other(word) => Status::Other(self.name(word)),
            known => known.clone(),
        }
    }

    /// A copy and its original are different epochs.
    pub(crate) fn uuid(&self, uuid: &str) -> String {
        let digits = hex(&self.key.derive("epoch", uuid.as_bytes()).as_ref()[..16]);
        [0..8, 8..12, 12..16, 16..20, 20..32].map(|part| &digits[part]).join("-")
    }

    pub(crate) fn end(&self, end: &EndLine) -> EndLine {
        let outcome = |it: &OutcomeLine| OutcomeLine {
            endpoint: it.endpoint.clone(),
            target: self.optional(Holds::Address, it.target.as_ref()),
            status: self.status(&it.status),
            count: it.count,
        };
        let EndLine { end: time, frames, replies, captures, complete, interrupted, .. } = *end;
        let outcomes =
            end.outcomes.iter().filter(|it| it.endpoint.is_known()).map(outcome).collect();
        let remember = self.expects(&end.remember);
        EndLine { end: time, frames, replies, captures, complete, interrupted, outcomes, remember }
    }
}

impl Redaction for Redactor {
    fn system(&self, label: &str) -> String {
        let (label, count) = counted(label);
        let (label, later) = label.strip_suffix(LATER).map_or((label, ""), |label| (label, LATER));
        let (label, namesake) = counted(label);
        let label = match label.strip_prefix("saved ") {
            Some(cluster) => format!("saved {}", self.name(cluster)),
            None if ["saved", "gathered"].contains(&label) => label.to_owned(),
            None => self.text(Holds::Address, label).into(),
        };
        [&label, namesake, later, count].concat()
    }

    fn collector(&self, id: &str) -> String {
        let is_tool = id.contains(' ') && id.split(' ').all(is_fixed);
        if is_tool { id.to_owned() } else { self.name(id) }
    }

    fn header(&self, header: &EpochLine) -> EpochLine {
        let connection = |it: &ConnectionLine| ConnectionLine {
            kind: self.text(Holds::Message, &it.kind).into(),
            url: self.text(Holds::Address, &it.url).into(),
            context: self.optional(Holds::Name, it.context.as_ref()),
            account: self.optional(Holds::Name, it.account.as_ref()),
            account_name: self.optional(Holds::Name, it.account_name.as_ref()),
            state: self.remark(&it.state),
        };
        let (asked, run) = (&header.asked, &header.run);
        let mut redacted = RedactedLine::default();
        redacted.key_id = self.key.id();
        EpochLine {
            format: FormatName { name: NAME.to_owned(), version: REDACTED_VERSION.to_owned() },
            uuid: self.uuid(&header.uuid),
            system: self.system(&header.system),
            system_set: header.system_set,
            collector: CollectorLine {
                id: self.collector(&header.collector.id),
                version: self.text(Holds::Version, &header.collector.version).into(),
            },
            run: RunLine {
                id: self.name(&run.id),
                sequence: run.sequence,
                ticks_skipped: run.ticks_skipped,
            },
            start: header.start,
            asked: AskedLine {
                endpoints: asked.endpoints.iter().filter(|it| it.is_known()).cloned().collect(),
                every_s: asked.every_s,
                confirm_after_ms: asked.confirm_after_ms,
            },
            connections: header.connections.iter().map(connection).collect(),
            redacted: Some(redacted),
            expects: self.expects(&header.expects),
        }
    }

    fn body(&self, endpoint: &Endpoint, source: Option<&str>, json: Option<&str>) -> ReplyBody {
        let allowed = fields::of(endpoint, source.is_some_and(|it| it.starts_with("http")));
        let json = json.zip(allowed).and_then(|(json, allowed)| self.json(json, allowed));
        json.map_or_else(|| ReplyBody::Base64(String::new()), ReplyBody::Json)
    }

    fn reply<'a>(&self, line: &ReplyLine<'_>, body: &'a ReplyBody) -> ReplyLine<'a> {
        ReplyLine {
            endpoint: line.endpoint.clone(),
            subject: self.request(&line.subject),
            source: self.optional(Holds::Address, line.source.as_ref()),
            account: self.optional(Holds::Name, line.account.as_ref()),
            arrival_us: line.arrival_us,
            rtt_us: line.rtt_us,
            page: line.page,
            filter: self.filter(line.filter.as_ref()),
            scrubbed: line.scrubbed.iter().filter(|it| *it == NO_SUBSCRIPTIONS).cloned().collect(),
            body: body.json(),
            body_base64: body.base64().map(str::to_owned),
        }
    }

    fn event(&self, line: &EventLine<'_>) -> Option<(EventLine<'static>, Option<Box<RawValue>>)> {
        let is_read =
            [".SHUTDOWN", ".LAMEDUCK", ".DISCONNECT"].iter().any(|end| line.subject.ends_with(end));
        if !is_read || line.account.is_some() {
            count(&self.dropped.events, 1);
            return None;
        }
        let body =
            line.body.and_then(|body| self.json(body.get(), fields::of(&Endpoint::EVENTS, false)?));
        let event = EventLine {
            arrival: line.arrival,
            subject: self.name(&line.subject),
            account: None,
            scrubbed: Vec::new(),
            body: None,
            body_base64: body.is_none().then(String::new),
        };
        Some((event, body))
    }

    fn capture(&self, line: &CaptureLine) -> CaptureLine {
        let mut attempts = line.attempts.clone();
        for attempt in &mut attempts {
            attempt.status = self.status(&attempt.status);
        }
        CaptureLine {
            endpoint: line.endpoint.clone(),
            subject: self.request(&line.subject),
            target: self.optional(Holds::Address, line.target.as_ref()),
            service: self.optional(Holds::Name, line.service.as_ref()),
            account: self.optional(Holds::Name, line.account.as_ref()),
            through: self.optional(Holds::Name, line.through.as_ref()),
            filter: self.filter(line.filter.as_ref()),
            status: self.status(&line.status),
            attempts,
            expected: line.expected,
            received: line.received,
            note: line.note.as_ref().map(|note| self.remark(note)),
            listened: line.listened.clone(),
        }
    }

    fn expects(&self, line: &ExpectsLine) -> ExpectsLine {
        let server = |it: &ExpectedServer| ExpectedServer {
            id: self.name(&it.id),
            name: self.name(&it.name),
            cluster: self.optional(Holds::Name, it.cluster.as_ref()),
            version: self.optional(Holds::Version, it.version.as_ref()),
            last_seen: it.last_seen,
            by_account: it.by_account,
        };
        let service = |it: &ExpectedService| ExpectedService {
            account: self.name(&it.account),
            account_name: self.optional(Holds::Name, it.account_name.as_ref()),
            name: self.name(&it.name),
            last_seen: it.last_seen,
            instances: self.names(&it.instances),
            servers: self.names(&it.servers),
        };
        ExpectsLine {
            servers: line.servers.iter().map(server).collect(),
            services: line.services.iter().map(service).collect(),
            services_overflow: line.services_overflow,
        }
    }
}
