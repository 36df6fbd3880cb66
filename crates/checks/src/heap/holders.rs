//! The streams, consumers and clients that most likely hold memory. A profile names none, so replies have to.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::heap::{Part, Use};
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::link::{leaf, outbound, route};
use nats_hindsight_model::rows::tables::{self, consumer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, Row, Table};
use nats_hindsight_model::streams::Streams;
use smol_str::SmolStr;

use crate::report::Sentence;
use crate::words::{bytes, number};

/// What [`Holders::of`] reads.
pub const COLUMNS: &[&Declared] = &[
    jetstream::NOW.declared(),
    stream::STORAGE.declared(),
    stream::BYTES.declared(),
    stream::SUBJECT_COUNT.declared(),
    stream::DUPLICATE_WINDOW.declared(),
    stream::CREATED.declared(),
    stream::FIRST_TS.declared(),
    stream::LAST_TS.declared(),
    consumer::ACK_PENDING.declared(),
    open::KIND.declared(),
    open::NAME.declared(),
    open::IP.declared(),
    open::PENDING.declared(),
    open::SUBSCRIPTIONS.declared(),
    route::REMOTE_NAME.declared(),
    route::PENDING.declared(),
    route::SUBSCRIPTIONS.declared(),
    outbound::PENDING.declared(),
    leaf::NAME.declared(),
    leaf::SUBSCRIPTIONS.declared(),
];

/// Most holders that are named for one use.
const NAMED: usize = 3;

/// A holder is named if it accounts for one part in this many. The real one may be gone, or missing from the replies.
const EXPLAINED: u64 = 10;

/// What is counted for a use, and roughly how many bytes of heap each takes. Other uses are counted in bytes.
const UNITS: [(Use, &str, u64); 6] = [
    (Use::MessageIds, "messages in its duplicate window, by estimate", 150),
    (Use::SubjectIndex, "subjects", 150),
    (Use::Subscriptions, "subscriptions", 500),
    (Use::AckPending, "unacknowledged", 100),
    (Use::Assets, "consumers", 15_000),
    (Use::Connections, "connections", 20_000),
];

/// A kind of holder, such as `stream `, and the names that tell it from others.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    kind: &'static str,
    name: SmolStr,
    consumer: Option<SmolStr>,
    account: Option<SmolStr>,
}

impl Holder {
    fn new(kind: &'static str, name: &SmolStr) -> Self {
        Self { kind, name: name.clone(), ..Self::default() }
    }

    fn added_to(&self, list: Sentence) -> Sentence {
        let named = match &self.consumer {
            Some(consumer) => list.text("consumer ").consumer(&self.name, consumer),
            None => list.text(self.kind).name(&self.name),
        };
        self.account.iter().fold(named, |named, account| named.text(" in account ").name(account))
    }
}

/// How much each holder has in one epoch, by server id and use.
#[derive(Default)]
pub struct Holders(BTreeMap<(SmolStr, Use), BTreeMap<Holder, u64>>);

impl Holders {
    pub fn of(view: &View<'_>, streams: &Streams) -> Self {
        let mut all = Self::default();
        all.add_streams(streams);
        all.add_clients(view);
        all.add_links(view);
        all
    }

    /// `stream ORDERS in account APP (2,000,000 subjects)`; empty if nobody has enough to explain the part.
    pub(super) fn likely(&self, server: &SmolStr, part: &Part) -> Sentence {
        let unit = UNITS.iter().find(|(used_for, ..)| *used_for == part.used_for);
        let least = part.bytes / EXPLAINED / unit.map_or(1, |(.., size)| *size);
        let all = self.0.get(&(server.clone(), part.used_for)).into_iter().flatten();
        let mut large: Vec<_> = all.filter(|(_, amount)| **amount > least.max(1)).collect();
        large.sort_by_key(|(_, amount)| Reverse(**amount));
        Sentence::default().list(&large, NAMED, |list, &(holder, &amount)| {
            let amount = unit
                .map_or_else(|| bytes(amount), |(_, what, _)| format!("{} {what}", number(amount)));
            holder.added_to(list).text(&format!(" ({amount})"))
        })
    }

    fn add(&mut self, server: &SmolStr, used_for: Use, holder: &Holder, amount: Option<u64>) {
        if let Some(amount @ 1..) = amount {
            let sum = self
                .0
                .entry((server.clone(), used_for))
                .or_default()
                .entry(holder.clone())
                .or_default();
            *sum = sum.saturating_add(amount);
        }
    }

    fn add_streams(&mut self, streams: &Streams) {
        for (key, joined) in &streams.streams {
            let account = joined.account_name.as_ref().unwrap_or(&key.account);
            let account = Some(account.clone()).filter(|it| !it.is_empty());
            let holder = Holder { account, ..Holder::new("stream ", &key.name) };
            for replica in &joined.replicas {
                let Some(row) = replica.row.row::<tables::Stream>() else { continue };
                let server = &replica.server;
                self.add(server, Use::MessageIds, &holder, messages_in_window(row));
                self.add(server, Use::SubjectIndex, &holder, row.get(stream::SUBJECT_COUNT).ok());
                self.add(server, Use::Assets, &holder, row.get(stream::CONSUMERS).ok());
                if row.text(stream::STORAGE).is_some_and(|it| it == "memory") {
                    self.add(server, Use::MemoryStreams, &holder, row.get(stream::BYTES).ok());
                }
                for row in row.below::<tables::Consumer>() {
                    let holder =
                        Holder { consumer: row.text(consumer::NAME).cloned(), ..holder.clone() };
                    self.add(server, Use::AckPending, &holder, row.get(consumer::ACK_PENDING).ok());
                }
            }
        }
    }

    fn add_clients(&mut self, view: &View<'_>) {
        // Several lists may show a connection.
        let mut seen: BTreeMap<&str, BTreeSet<u64>> = BTreeMap::new();
        for page in view.replies::<tables::ConnectionPage>() {
            let (server, seen) = (SmolStr::new(page.server), seen.entry(page.server).or_default());
            for row in page.row.below::<tables::Connection>() {
                let is_client =
                    row.text(open::KIND).is_none_or(|it| matches!(&**it, "Client" | ""));
                if !is_client || !row.get(open::ID).is_ok_and(|id| seen.insert(id)) {
                    continue;
                }
                let holder = match (row.text(open::NAME), row.text(open::IP)) {
                    (Some(name), _) if !name.is_empty() => Holder::new("client ", name),
                    (_, Some(ip)) => Holder::new("unnamed clients at ", ip),
                    _ => continue,
                };
                self.add(&server, Use::PendingData, &holder, row.get(open::PENDING).ok());
                self.add(&server, Use::Subscriptions, &holder, row.get(open::SUBSCRIPTIONS).ok());
                self.add(&server, Use::Connections, &holder, Some(1));
            }
        }
    }

    fn add_links(&mut self, view: &View<'_>) {
        let mut add = |server: &str, used_for, kind, name: Option<&SmolStr>, amount| {
            if let Some(name) = name {
                self.add(&server.into(), used_for, &Holder::new(kind, name), amount);
            }
        };
        for (server, list) in latest::<tables::Routing>(view) {
            for row in list.below::<tables::Route>() {
                let name = row.text(route::REMOTE_NAME);
                add(server, Use::PendingData, "the routes to ", name, row.get(route::PENDING).ok());
                add(
                    server,
                    Use::Subscriptions,
                    "clients of ",
                    name,
                    row.get(route::SUBSCRIPTIONS).ok(),
                );
            }
        }
        for (server, list) in latest::<tables::Gateways>(view) {
            for row in list.below::<tables::OutboundGateway>() {
                let pending = row.get(outbound::PENDING).ok();
                add(server, Use::PendingData, "the gateway to ", row.text(outbound::NAME), pending);
            }
        }
        for (server, list) in latest::<tables::LeafList>(view) {
            for row in list.below::<tables::Leaf>() {
                let count = row.get(leaf::SUBSCRIPTIONS).ok();
                add(server, Use::Subscriptions, "leaf node ", row.text(leaf::NAME), count);
            }
        }
    }
}

fn latest<'a, T: Table>(view: &'a View<'_>) -> BTreeMap<&'a str, Row<'a, T>> {
    view.rows::<T>().map(|(server, _, row)| (server, row)).collect()
}

/// No reply counts message IDs, so this assumes that every message has one and that they came at an even rate.
fn messages_in_window(row: Row<'_, tables::Stream>) -> Option<u64> {
    let (last, last_seq) = (row.get(stream::LAST_TS).ok()?, row.get(stream::LAST_SEQ).ok()?);
    let now = row.above::<tables::JetStream>().get(jetstream::NOW).unwrap_or(last).max(last);
    let window =
        i128::from(row.get(stream::DUPLICATE_WINDOW).ok()?) - now.duration_since(last).as_nanos();
    // A work queue may keep too few messages to show a rate.
    let (count, since) = match last_seq.saturating_sub(row.get(stream::FIRST_SEQ).ok()?) {
        ..1000 => (last_seq, stream::CREATED),
        kept => (kept, stream::FIRST_TS),
    };
    let span = last.duration_since(row.get(since).ok()?).as_nanos().max(1);
    u64::try_from((window.saturating_mul(count.into()) / span).min(last_seq.into())).ok()
}
