//! The streams of one epoch, each with its replicas, joined from the reports of all servers.
//!
//! Every server reports the streams of which it has a replica. So a stream with three replicas is
//! in three replies, and in an archive of `nats audit gather` it is there twice for each server.
//!
//! ```text
//! report ─► server (by id; by name and cluster if an archive has no id)
//!        ─► account (as servers report it, else as an archive files it)
//!        ─► domain (of the server) ─► stream (account, domain, cluster, name) ─► replica (server)
//! ```
//!
//! If several servers, accounts or domains fit, the report is joined to none of them: it is counted
//! and becomes a [`Doubt`]. If replicas differ, each keeps its own report.

mod accounts;
mod doubt;
mod join;
mod replicas;
mod report;
mod servers;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

pub use doubt::Doubt;
pub(crate) use join::StreamJoins;
pub use report::{ReportedReplica, ReportedStream};

use crate::census::Census;
use crate::epoch::Tables;
use crate::rows::tables::{self, stream};
use crate::rows::{KeptRow, Row};

#[doc(hidden)]
pub use crate::renamed::streams::*;

/// Everything one epoch says about streams.
#[derive(Clone, Debug, Default)]
pub struct Streams {
    /// The streams.
    pub streams: BTreeMap<StreamKey, Stream>,
    /// Reports that are joined to no stream.
    pub not_joined: u64,
    /// Why, and for how many reports.
    pub doubts: BTreeMap<Doubt, u64>,
    /// How many reports there are, if they are more than limit `max_streams`. Then there are no
    /// streams here.
    pub beyond: u64,
}

/// Identifies a stream. Names are unique within a domain and account. The cluster separates systems
/// that are not connected.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct StreamKey {
    /// Id of the account; its name outside of operator mode.
    pub account: SmolStr,
    /// JetStream domain: empty if there is none, `None` if it is unknown.
    pub domain: Option<SmolStr>,
    /// Cluster of its servers; `None` for a server without one.
    pub cluster: Option<SmolStr>,
    /// Name.
    pub name: SmolStr,
}

/// One stream.
#[derive(Clone, Debug, Default)]
pub struct Stream {
    /// Display name of its account, if it is known.
    pub account_name: Option<SmolStr>,
    /// Replicas that their servers report, by name and id of the server.
    pub replicas: Vec<Replica>,
    /// Replicas that only other members list, by name.
    pub silent: Vec<SilentReplica>,
    /// How many further replicas are configured.
    pub unlisted: u64,
}

/// A replica that its server reports.
#[derive(Clone, Debug)]
pub struct Replica {
    /// Server id.
    pub server: SmolStr,
    /// Server name; `None` if no reply has it.
    pub name: Option<SmolStr>,
    /// Cluster of the server. While a stream moves, it may differ from the cluster of the stream.
    pub cluster: Option<SmolStr>,
    /// Whether it reports itself as the leader; `None` if its name is unknown or shared.
    pub leads: Option<bool>,
    /// How many reports of its server there are.
    pub reports: u64,
    /// The row of the latest one.
    pub row: KeptRow,
    /// Whether that report came without an envelope.
    pub bare: bool,
}

/// A replica that other members list, but that its server does not report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SilentReplica {
    /// Name of its server.
    pub name: SmolStr,
    /// Id of its server, if only one has the name.
    pub server: Option<SmolStr>,
    /// The leader's report of it, if there is one.
    pub by_leader: Option<ReportedReplica>,
}

impl Streams {
    /// Joins the streams in the tables of an epoch.
    pub fn of(tables: &Tables<'_>, census: &Census, threads: usize) -> Self {
        join::join(tables, &servers::Servers::of(tables, census), threads)
    }

    /// How many replicas their servers report.
    pub fn replicas(&self) -> u64 {
        self.streams.values().map(|stream| stream.replicas.len() as u64).sum()
    }

    /// How many replicas only other members list.
    pub fn silent(&self) -> u64 {
        self.streams.values().map(|stream| stream.silent.len() as u64).sum()
    }

    /// How many replicas are configured, but neither reported nor listed.
    pub fn unlisted(&self) -> u64 {
        self.streams.values().map(|stream| stream.unlisted).fold(0, u64::saturating_add)
    }
}

impl Replica {
    /// The latest report of its server.
    pub fn report(&self) -> ReportedStream {
        self.row.row().map(ReportedStream::of).unwrap_or_default()
    }

    /// Name of the server that it takes for the leader.
    pub fn leader(&self) -> Option<&SmolStr> {
        report::filled(self.row()?, stream::LEADER)
    }

    /// How many replicas it says there should be.
    pub fn configured(&self) -> Option<u64> {
        self.row()?.get(stream::REPLICAS).ok()
    }

    fn row(&self) -> Option<Row<'_, tables::Stream>> {
        self.row.row()
    }
}

impl Stream {
    /// The names of leaders that replicas report, each with the ids of their servers. A healthy
    /// stream has one leader. Replicas that see no leader are under `None`.
    pub fn leaders(&self) -> BTreeMap<Option<&str>, BTreeSet<&str>> {
        self.group_by(|replica| replica.leader().map(SmolStr::as_str))
    }

    /// The configured numbers of replicas, each with the ids of the servers that report it.
    pub fn configured(&self) -> BTreeMap<Option<u64>, BTreeSet<&str>> {
        self.group_by(Replica::configured)
    }

    /// The Raft groups, each with the ids of the servers that report it. There are several if the
    /// stream was created again, or if two streams were joined by mistake.
    pub fn groups(&self) -> BTreeMap<Option<&str>, BTreeSet<&str>> {
        self.group_by(|replica| report::group(replica.row()?).map(SmolStr::as_str))
    }

    /// The lowest and the highest last sequence that replicas report.
    pub fn last_seq(&self) -> Option<(u64, u64)> {
        let seqs =
            || self.replicas.iter().filter_map(|replica| replica.row()?.get(stream::LAST_SEQ).ok());
        Some((seqs().min()?, seqs().max()?))
    }

    /// Whether replicas report different leaders, numbers of replicas or groups.
    pub fn differs(&self) -> bool {
        self.leaders().len() > 1 || self.configured().len() > 1 || self.groups().len() > 1
    }

    /// Ids of the servers of all replicas, by a value in their reports.
    fn group_by<'a, T: Ord>(
        &'a self,
        value: impl Fn(&'a Replica) -> T,
    ) -> BTreeMap<T, BTreeSet<&'a str>> {
        let mut groups: BTreeMap<T, BTreeSet<&str>> = BTreeMap::new();
        for replica in &self.replicas {
            groups.entry(value(replica)).or_default().insert(&replica.server);
        }
        groups
    }
}
