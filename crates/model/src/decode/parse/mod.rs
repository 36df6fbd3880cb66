//! Turns the JSON of a reply into records.
//!
//! Nothing here looks at the epoch, so several threads can parse replies in any order.

mod connections;
mod events;
mod reply;
mod servers;
mod services;
mod streams;
mod text;

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock};

use nats_hindsight_snapshot::format::{Body, Limits, Reply};
use nats_hindsight_snapshot::wire::SoundConnz;
use nats_hindsight_snapshot::{Endpoint, json};

use crate::rows::tables::connection::open;
use crate::rows::{self, Layout, Quota, Row, TableKind};

pub(super) use events::event;
pub(super) use reply::{Content, ParsedReply, ServerReply};
pub(super) use servers::NO_SERVER;
pub(super) use services::ServicePartCache;

/// Parses the replies of one epoch.
pub(super) struct Parser<'a> {
    pub(super) limits: &'a Limits,
    pub(super) service_parts: &'a ServicePartCache,
    /// Whether a check reads the settings of servers.
    pub(super) settings: bool,
    /// The columns that checks on rows read.
    pub(super) layout: &'a Arc<Layout>,
    /// Whether only rows are wanted of servers.
    pub(super) rows_only: bool,
    /// Whether the connections of single accounts are wanted as rows. The list of their server has them, too.
    pub(super) copies: bool,
    /// Streams parsed so far, by all threads.
    pub(super) streams: AtomicU64,
}

impl Parser<'_> {
    pub(super) fn parse(&self, line: &Reply<'_>) -> ParsedReply {
        if line.endpoint == Endpoint::USER_INFO {
            return ParsedReply::Nothing;
        }
        let Some(body) = &line.body else {
            return ParsedReply::unreadable("the reply is not JSON");
        };
        let max_text = self.limits.max_text;
        if text::holds_longer(body.bytes(), max_text) {
            let why = format!("it holds a text longer than limit `max_text`, {max_text} bytes");
            return ParsedReply::unreadable(why);
        }
        let parsed = match line.endpoint {
            Endpoint::SRV_PING | Endpoint::SRV_INFO | Endpoint::SRV_STATS => {
                let instance = services::parse(line, body, self.service_parts);
                instance
                    .map(|(id, reply)| ParsedReply::Instance(id, reply, services::work(line, body)))
            }
            Endpoint::JSZ => self.parse_streams(line, body).map(server),
            Endpoint::CONNZ if line.without_subscriptions() => {
                self.parse_ids(line, body).map(server)
            }
            Endpoint::CONNZ | Endpoint::CONNZ_CLOSED
                if let Some(reply) = self.parse_connections(line, body) =>
            {
                Ok(server(reply))
            }
            _ => self.parse_server(line, body).map(server),
        };
        parsed.unwrap_or_else(ParsedReply::unreadable)
    }

    /// Parses a page of connections, if it is sound. No column stands in the details of subscriptions.
    fn parse_connections(&self, line: &Reply<'_>, body: &Body<'_>) -> Option<ServerReply> {
        if self.rows_only || port_url(line).is_some() {
            return None;
        }
        let read = SoundConnz::read(json::utf8(body.bytes())?)?;
        let mut reply = servers::connections(&read)?;
        if self.layout.wants(&line.endpoint) {
            reply = self.with_rows(reply, line, &Body::new(read.without_details().as_bytes()));
        }
        Some(reply).filter(|reply| reply.unreadable.is_none())
    }

    fn parse_server(&self, line: &Reply<'_>, body: &Body<'_>) -> Result<ServerReply, String> {
        let records = if self.rows_only { None } else { servers::parse(line, body, self.settings) };
        match records {
            Some(reply) => reply.map(|reply| self.with_rows(reply, line, body)),
            None => servers::parse_rows(line, body, self.layout, &self.quota()),
        }
    }

    /// A list without subscriptions tells only which connections an account has, and its rows have that.
    fn parse_ids(&self, line: &Reply<'_>, body: &Body<'_>) -> Result<ServerReply, String> {
        static OF_IDS: LazyLock<Arc<Layout>> =
            LazyLock::new(|| Arc::new(Layout::new([open::ID.declared()])));
        let wants_rows = self.copies || line.filter().is_none();
        let has_ids = wants_rows && self.layout.reads(TableKind::Connections);
        let layout = if has_ids { self.layout } else { &OF_IDS };
        let reply = servers::parse_rows(line, body, layout, &self.quota())?;
        let page = reply.rows.as_ref().and_then(|(table, rows)| Row::whole(*table, rows));
        let reply =
            ServerReply { content: page.map(connections::ids).unwrap_or_default(), ..reply };
        if has_ids {
            return Ok(reply);
        }
        let reply = ServerReply { rows: None, ..reply };
        Ok(if wants_rows { self.with_rows(reply, line, body) } else { reply })
    }

    /// Adds the rows that checks read. This parses the reply a second time, because the census accepts
    /// fields of other types than the columns have.
    fn with_rows(&self, reply: ServerReply, line: &Reply<'_>, body: &Body<'_>) -> ServerReply {
        let (bare, quota) = (port_url(line).is_some(), self.quota());
        match rows::read(&line.endpoint, body, bare, self.layout, &quota) {
            Ok(read) => ServerReply { rows: read.rows, ..reply },
            Err(why) => ServerReply { unreadable: reply.unreadable.or(Some(why)), ..reply },
        }
    }

    /// Threads that parse at the same time may together read more streams than the limit allows.
    /// The store counts them again and then uses none, so the result does not depend on it.
    fn parse_streams(&self, line: &Reply<'_>, body: &Body<'_>) -> Result<ServerReply, String> {
        let reply = streams::parse(line, body, self.layout, &self.quota())?;
        if let Content::Jsz { record, .. } = &reply.content {
            self.streams.fetch_add(record.streams, Ordering::Relaxed);
        }
        Ok(reply)
    }

    fn quota(&self) -> Quota {
        let read = self.streams.load(Ordering::Relaxed);
        Quota::new(self.limits.max_streams.saturating_sub(read), self.limits.max_rows)
    }
}

fn server(reply: ServerReply) -> ParsedReply {
    ParsedReply::Server(Arc::new(reply))
}

/// The URL of a monitoring port, for a reply that came from there and so has no envelope.
pub(super) fn port_url<'a>(line: &'a Reply<'_>) -> Option<&'a str> {
    line.source.as_deref().filter(|source| source.starts_with("http"))
}
