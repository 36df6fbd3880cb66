//! One epoch, decoded: a table of records per endpoint.
//!
//! A record holds the fields of a reply and its sender, so that a verdict can cite it. Tables do
//! not interpret replies. A reply that cannot be read is listed as such, and nothing is guessed for
//! it.

mod clients;
mod servers;
mod streams;
mod tables;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use foldhash::fast::RandomState;
use jiff::Timestamp;
use nats_hindsight_snapshot::lines::{CaptureLine, EndLine};
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

pub use clients::{
    ConnectionRecord, ConnzPage, Credential, EndpointWork, Event, EventRecord, Expiry,
    InstanceReply, Leave, ServedEndpoint, ServiceRecord,
};
pub use servers::{
    AccountzRecord, LeafzRecord, PeerRecord, RoutezRecord, ServerIdentity, SettingsRecord,
    Sighting, StatszRecord, VarzRecord,
};
pub use streams::JszRecord;
pub use tables::{Tables, ToldReply};

use crate::expected::Header;
use crate::rows::ReplyRows;

#[doc(hidden)]
pub use crate::renamed::epoch::*;

/// A decoded epoch.
#[derive(Clone, Debug)]
pub struct Epoch {
    /// The header.
    pub header: Header,
    /// The end with its totals; `None` if the recording was cut.
    pub end: Option<EndLine>,
    /// Whether the end is there and no frame is missing or damaged.
    pub whole: bool,
    /// `sha256:…` over the stored frames in order.
    pub digest: String,
    /// How every request went.
    pub captures: Vec<CaptureLine>,
    /// Which server answered which endpoint, one per reply.
    pub sightings: Vec<Sighting>,
    /// VARZ.
    pub varz: Vec<Arc<VarzRecord>>,
    /// Settings, from VARZ.
    pub settings: Vec<Arc<SettingsRecord>>,
    /// STATSZ.
    pub statsz: Vec<Arc<StatszRecord>>,
    /// ROUTEZ.
    pub routez: Vec<Arc<RoutezRecord>>,
    /// ACCOUNTZ.
    pub accountz: Vec<Arc<AccountzRecord>>,
    /// LEAFZ.
    pub leafz: Vec<Arc<LeafzRecord>>,
    /// The streams in JSZ.
    pub jsz: Vec<Arc<JszRecord>>,
    /// How many streams servers report, if they are too many; then `jsz` is empty. A stream with
    /// three replicas counts three times.
    pub streams_beyond: u64,
    /// CONNZ of open connections, page by page.
    pub connz: Vec<ConnzPage>,
    /// CONNZ of closed connections, page by page.
    pub closed: Vec<ConnzPage>,
    /// Accounts of connections, from lists of single accounts.
    pub owners: Owners,
    /// Servers whose open connections were requested with `auth`, by id.
    pub(crate) with_auth: BTreeSet<SmolStr>,
    /// Replies of service instances to any verb.
    pub services: Vec<ServiceRecord>,
    /// The work of their endpoints, by the id of the instance.
    pub(crate) work: BTreeMap<SmolStr, Vec<EndpointWork>>,
    /// Events that servers published, as far as checks read them.
    pub events: Vec<EventRecord>,
    /// The rows that checks read.
    pub(crate) rows: Vec<ReplyRows>,
    /// Endpoints that are in the recording and were read.
    pub read: Endpoints,
    /// Replies that could not be read.
    pub malformed: Vec<Malformed>,
    /// Lines of kinds that this version does not know, counted by kind.
    pub unknown_lines: BTreeMap<String, u64>,
}

/// The account of clients on a server without an `accounts` block. Lists that were requested with
/// `auth` name every account but this one (`Connz` in `monitor.go`).
pub(crate) const GLOBAL_ACCOUNT: &str = "$G";

/// Accounts of connections, by server and then by connection id.
pub type Owners = BTreeMap<SmolStr, BTreeMap<u64, SmolStr>>;

/// A reply that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Malformed {
    /// Endpoint that was asked.
    pub endpoint: Endpoint,
    /// Id of the server or instance, or the subject of an event; empty if unknown.
    pub source: String,
    /// What is wrong.
    pub why: String,
}

impl Epoch {
    /// The servers that replied, by id. The reply that says the most of a server has its name.
    #[doc(hidden)]
    pub fn identities(&self) -> BTreeMap<&str, &ServerIdentity> {
        let mut servers: BTreeMap<&str, &ServerIdentity> = BTreeMap::new();
        let of_streams =
            self.jsz.iter().filter(|record| record.from_api).map(|record| &*record.server);
        for server in self.sightings.iter().map(|sighting| &*sighting.server).chain(of_streams) {
            let known = servers.entry(&server.id).or_insert(server);
            if known.version.is_none() {
                *known = server;
            }
        }
        servers
    }

    /// An epoch without records.
    pub fn empty(header: Header) -> Self {
        Self {
            header,
            end: None,
            whole: false,
            digest: String::new(),
            captures: Vec::new(),
            sightings: Vec::new(),
            varz: Vec::new(),
            settings: Vec::new(),
            statsz: Vec::new(),
            routez: Vec::new(),
            accountz: Vec::new(),
            leafz: Vec::new(),
            jsz: Vec::new(),
            streams_beyond: 0,
            connz: Vec::new(),
            closed: Vec::new(),
            owners: BTreeMap::new(),
            with_auth: BTreeSet::new(),
            services: Vec::new(),
            work: BTreeMap::new(),
            events: Vec::new(),
            rows: Vec::new(),
            read: Endpoints::default(),
            malformed: Vec::new(),
            unknown_lines: BTreeMap::new(),
        }
    }

    /// Removes all rows, and keeps the memory of the tables for the next epoch.
    pub(crate) fn cleared(self) -> Self {
        fn cleared<T>(mut rows: Vec<T>) -> Vec<T> {
            rows.clear();
            rows
        }
        Self {
            captures: cleared(self.captures),
            sightings: cleared(self.sightings),
            varz: cleared(self.varz),
            settings: cleared(self.settings),
            statsz: cleared(self.statsz),
            routez: cleared(self.routez),
            accountz: cleared(self.accountz),
            leafz: cleared(self.leafz),
            jsz: cleared(self.jsz),
            connz: cleared(self.connz),
            closed: cleared(self.closed),
            services: cleared(self.services),
            events: cleared(self.events),
            rows: cleared(self.rows),
            malformed: cleared(self.malformed),
            ..Self::empty(self.header)
        }
    }

    /// Servers named by peers or by the header that neither answered nor have a recorded request.
    pub fn unasked_servers(&self) -> BTreeSet<&str> {
        let answered = self.sightings.iter().map(|sighting| sighting.server.id.as_str());
        let asked = self.captures.iter().filter_map(|capture| capture.target.as_deref());
        let known: HashSet<&str, RandomState> = answered.chain(asked).collect();
        let expected = self.header.expects.servers.iter().map(|server| server.id.as_str());
        let peers =
            self.routez.iter().flat_map(|record| &record.peers).map(|peer| peer.id.as_str());
        expected.chain(peers).filter(|id| !known.contains(id)).collect()
    }

    /// Start by the collector's clock.
    pub fn time(&self) -> Timestamp {
        self.header.start
    }

    /// Whether the recording is whole and every request got the replies that the collector
    /// expected.
    pub fn complete(&self) -> bool {
        self.whole && self.end.as_ref().is_some_and(|end| end.complete)
    }
}
