//! What servers published: farewells, and how connections ended.
//!
//! Events only add to what replies show. Their absence means something only if the collector
//! listened without a gap ([`Farewells::would_have_heard`]).

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use smol_str::SmolStr;

use crate::epoch::{Event, EventRecord, Tables};

// Public under this path before 0.1.0.
#[doc(hidden)]
pub use crate::epoch::Leave;
#[doc(hidden)]
pub use crate::renamed::events::*;

/// Subjects on which servers publish that they leave.
const FAREWELLS: [&str; 2] = ["$SYS.SERVER.*.SHUTDOWN", "$SYS.SERVER.*.LAMEDUCK"];

/// The events of one epoch.
#[derive(Clone, Debug, Default)]
pub struct Events {
    /// Farewells, by server id.
    pub farewells: BTreeMap<SmolStr, Farewell>,
    /// Connections that ended, by server id and connection id.
    pub disconnects: BTreeMap<(SmolStr, u64), Disconnect>,
    /// When the collector listened for farewells; `None` if it did not, or lost some.
    pub listening: Option<Listening>,
}

/// A server publishes that it leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Farewell {
    /// How it leaves.
    pub leave: Leave,
    /// When the event arrived, by the collector's clock.
    pub at: Timestamp,
}

/// The end of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disconnect {
    /// When it ended, by the server's clock; by the collector's if the event has no time.
    pub at: Timestamp,
    /// Id of its server.
    pub server: SmolStr,
    /// The reason that the server gives, or how the server left if the connection ended with it.
    pub reason: SmolStr,
    /// Name of the connection.
    pub name: Option<SmolStr>,
    /// Whether it ended because its server left. There is no event of its own then.
    pub with_server: bool,
}

/// An event, and the epoch that recorded it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recorded<T> {
    /// The event.
    pub event: T,
    /// Index of the epoch.
    pub epoch: usize,
}

/// When the collector listened in one epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Listening {
    begin: Timestamp,
    /// The end of the last gap, or the beginning.
    since: Timestamp,
    until: Timestamp,
}

impl Events {
    /// The events of an epoch.
    pub fn of(tables: &Tables<'_>) -> Self {
        let mut events = Self::default();
        for record in tables.events() {
            events.add(record);
        }
        // A collector in another account can subscribe as well, but receives nothing. Only the
        // system account gets replies to STATSZ, so such a reply shows that the collector was in
        // it.
        let in_system = tables.sightings().any(|sighting| sighting.endpoint == Endpoint::STATSZ);
        events.listening = FAREWELLS
            .iter()
            .map(|subject| listening(tables, subject))
            .reduce(common)
            .flatten()
            .filter(|_| in_system);
        events
    }

    fn add(&mut self, record: &EventRecord) {
        let at = record.arrival;
        match &record.event {
            Event::Farewell { server, leave } => {
                // If a server publishes several farewells, the first one has the cause.
                let farewell = Farewell { leave: *leave, at };
                self.farewells.entry(server.clone()).or_insert(farewell);
            }
            Event::Disconnect { server, cid, reason, name, stop } => {
                let disconnect = Disconnect {
                    at: stop.unwrap_or(at),
                    server: server.clone(),
                    reason: reason.clone(),
                    name: name.clone(),
                    with_server: false,
                };
                self.disconnects.insert((server.clone(), *cid), disconnect);
            }
        }
    }
}

/// When the collector listened to one subject; `None` if any of its subscriptions lost events.
fn listening(tables: &Tables<'_>, subject: &str) -> Option<Listening> {
    let captures = tables
        .captures()
        .filter(|capture| capture.endpoint == Endpoint::EVENTS && capture.subject == subject);
    captures.map(without_loss).reduce(common).flatten()
}

fn without_loss(capture: &CaptureLine) -> Option<Listening> {
    let line = capture.listened.as_ref()?;
    let lossless = matches!(capture.status, Status::Ok | Status::Partial) && line.dropped == 0;
    let since = line.gaps.iter().map(|gap| gap.to).fold(line.since, Timestamp::max);
    lossless.then_some(Listening { begin: line.since, since, until: line.until })
}

/// The time in which the collector listened to both.
fn common(a: Option<Listening>, b: Option<Listening>) -> Option<Listening> {
    let (a, b) = a.zip(b)?;
    Some(Listening {
        begin: a.begin.max(b.begin),
        since: a.since.max(b.since),
        until: a.until.min(b.until),
    })
}

/// The time in which the collector listened without a gap, up to the last epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unbroken(Option<(Timestamp, Timestamp)>);

impl Unbroken {
    /// Adds the next epoch of the track.
    pub fn next_epoch(&mut self, listening: Option<Listening>) {
        self.0 = listening.map(|now| match self.0 {
            Some((since, until)) if until >= now.begin && now.since == now.begin => {
                (since, now.until)
            }
            _ => (now.since, now.until),
        });
    }

    /// Whether the collector would have recorded any farewell between `from` and `now`, the start
    /// of an epoch.
    pub fn covers(&self, from: Timestamp, now: Timestamp) -> bool {
        self.0.is_some_and(|(since, until)| since <= from && until >= now)
    }
}

/// Collects the farewells of one track.
#[derive(Debug, Default)]
pub struct Farewells {
    by_server: BTreeMap<SmolStr, Recorded<Farewell>>,
    unbroken: Unbroken,
}

impl Farewells {
    /// Adds the next epoch of the track.
    pub fn next_epoch(&mut self, events: &Events, epoch: usize) {
        for (server, farewell) in &events.farewells {
            let recorded = Recorded { event: *farewell, epoch };
            self.by_server.entry(server.clone()).or_insert(recorded);
        }
        self.unbroken.next_epoch(events.listening);
    }

    /// The farewell of a server process.
    pub fn get(&self, server: &str) -> Option<&Recorded<Farewell>> {
        self.by_server.get(server)
    }

    /// Whether the collector would have recorded any farewell between `from` and `now`, the start
    /// of an epoch.
    pub fn would_have_heard(&self, from: Timestamp, now: Timestamp) -> bool {
        self.unbroken.covers(from, now)
    }

    /// Forgets the servers that are not wanted.
    pub fn retain(&mut self, wanted: impl Fn(&str) -> bool) {
        self.by_server.retain(|server, _| wanted(server));
    }
}
