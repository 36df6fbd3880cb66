//! The logs of a system as checks read them: servers with their runs and bursts, on one clock.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use smol_str::SmolStr;

use super::burst::Burst;
use super::catalogue::Kind;
use super::stacks::{Dump, InferredVersion};

/// What the name of a server begins with if only its file is known, and that of the lines of several servers.
pub const OF_FILE: &str = "the server of ";
pub const OF_MIXED_FILE: &str = "a server of ";

/// The logs of one system.
#[derive(Debug)]
#[non_exhaustive]
pub struct SystemLogs {
    /// Label of the system. Its epochs may have the same.
    pub label: String,
    /// At least one. That in UTC comes first, and else that with the most servers and the longest time.
    pub scenes: Vec<Scene>,
    /// The warnings and errors that the catalogue lacks, the most frequent first.
    pub unknown: Vec<UnknownLine>,
}

/// Warnings or errors of no known kind that differ only in their numbers and quoted parts.
#[derive(Debug)]
#[non_exhaustive]
pub struct UnknownLine {
    pub form: String,
    pub count: u64,
    /// `FILE:LINE` of one of them.
    pub place: String,
}

/// The clock that the times of a scene are on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Clock {
    Utc,
    /// That of this server, whose zone is not known.
    Of(SmolStr),
    /// The lines have no times. What stands for them only keeps their order.
    Missing,
}

/// Logs whose times can be compared.
#[derive(Debug)]
#[non_exhaustive]
pub struct Scene {
    pub clock: Clock,
    /// At least one, by name.
    pub servers: Vec<Server>,
    /// The names of servers by the addresses of their routes, from the epochs and from all banners of the system.
    pub routes: BTreeMap<SmolStr, SmolStr>,
}

/// How a log was attributed to its server, the surest way first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum NamedBy {
    Banner,
    /// The banners of other processes in the same strand.
    Strand,
    RaftNode,
    /// A connection that an epoch lists.
    Connection,
    Label,
    File,
}

/// How the offset of a clock is known, the surest way first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ZoneBy {
    Option,
    Wrapper,
    /// The start of the process in an epoch.
    Start,
    Connection,
    /// Routes and elections that two logs have in common.
    Pairs,
    Nothing,
}

/// What a process says of itself when it starts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Banner {
    pub version: Option<SmolStr>,
    pub name: Option<SmolStr>,
    pub id: Option<SmolStr>,
    pub cluster: Option<SmolStr>,
    pub domain: Option<SmolStr>,
    /// Digest of its configuration.
    pub digest: Option<SmolStr>,
    /// The addresses on which it listens.
    pub clients: Option<SmolStr>,
    pub routes: Option<SmolStr>,
    /// Its Raft node, from any of its lines.
    pub(super) node: Option<SmolStr>,
    /// Whether its cluster has no name of its own, and gets another one at each start.
    pub(super) has_random_cluster: bool,
}

impl Banner {
    /// Takes over what this one lacks.
    pub(super) fn complete(&mut self, other: &Self) {
        let Self { version, name, id, cluster, domain, digest, clients, routes, node, .. } = other;
        let own = [
            &mut self.version,
            &mut self.name,
            &mut self.id,
            &mut self.cluster,
            &mut self.domain,
            &mut self.digest,
            &mut self.clients,
            &mut self.routes,
            &mut self.node,
        ];
        for (own, other) in
            own.into_iter().zip([version, name, id, cluster, domain, digest, clients, routes, node])
        {
            *own = own.take().or_else(|| other.clone());
        }
        self.has_random_cluster |= other.has_random_cluster;
    }
}

/// The lines of one process.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Run {
    pub pid: Option<i64>,
    pub banner: Banner,
    /// Whether the log shows how it began.
    pub has_start: bool,
    /// The times of its first and its last line.
    pub from: i64,
    pub to: i64,
    pub lines: u64,
    /// The stacks that it printed.
    #[doc(hidden)]
    pub dumps: Vec<Dump>,
    /// What stands in for the version if its banner has none.
    #[doc(hidden)]
    pub inferred_version: Option<InferredVersion>,
    /// The strands that have its lines. If two runs share none, lines between them may be missing.
    pub(super) strands: BTreeSet<usize>,
}

impl Run {
    /// Whether the next run follows it in one file, or in files that were rotated.
    pub fn adjoins(&self, next: &Self) -> bool {
        !self.strands.is_disjoint(&next.strands) && self.to <= next.from
    }
}

/// The log of one server.
#[derive(Debug)]
#[non_exhaustive]
pub struct Server {
    pub name: SmolStr,
    pub cluster: Option<SmolStr>,
    pub named_by: NamedBy,
    /// How far the clock of its first line is ahead of that of the scene.
    pub offset: i64,
    pub zone_by: ZoneBy,
    pub files: Vec<Arc<str>>,
    /// Its warnings and errors that the catalogue lacks.
    pub unknown: u64,
    /// Whether somebody filtered it, so that a missing line proves nothing.
    pub is_excerpt: bool,
    /// Whether it shares a file with other servers and nothing tells their lines apart.
    pub is_mixed: bool,
    /// At least one, in the order of their first lines.
    pub runs: Vec<Run>,
    /// The times of its first and its last line.
    pub from: i64,
    pub to: i64,
    /// By kind and time.
    pub(super) bursts: Vec<Burst>,
}

impl Server {
    /// All its bursts, by kind and time.
    pub fn all_bursts(&self) -> &[Burst] {
        &self.bursts
    }

    /// Its bursts of one kind, by time.
    pub fn bursts(&self, kind: Kind) -> &[Burst] {
        self.between(kind, i64::MIN..i64::MAX)
    }

    /// Those of them that begin within a time.
    pub fn between(&self, kind: Kind, times: Range<i64>) -> &[Burst] {
        let before =
            |time| self.bursts.partition_point(|it| (it.kind, it.first.time) < (kind, time));
        self.bursts.get(before(times.start)..before(times.end)).unwrap_or_default()
    }

    /// Those of them that one process wrote.
    pub fn of_run(&self, kind: Kind, run: usize) -> impl DoubleEndedIterator<Item = &Burst> {
        let times = self.runs.get(run).map_or(0..0, |run| run.from..run.to + 1);
        self.between(kind, times).iter().filter(move |burst| burst.run == run)
    }

    /// Whether the absence of a line means that the server did not write it.
    pub const fn is_whole(&self) -> bool {
        !self.is_excerpt && !self.is_mixed
    }

    /// Its JetStream domain, as its last banner has it.
    pub fn domain(&self) -> Option<&SmolStr> {
        self.runs.iter().rfind(|run| run.banner.id.is_some())?.banner.domain.as_ref()
    }
}

impl Scene {
    /// The bursts of one kind in all logs, each with its server, by time.
    pub fn bursts(&self, kind: Kind) -> Vec<(&Server, &Burst)> {
        let all = self
            .servers
            .iter()
            .flat_map(|server| server.bursts(kind).iter().map(move |it| (server, it)));
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|(_, burst)| burst.first.time);
        all
    }

    pub fn server(&self, name: &str) -> Option<&Server> {
        let at = self.servers.partition_point(|server| server.name.as_str() < name);
        self.servers.get(at).filter(|server| server.name == name)
    }

    /// The times of the first and the last line of all logs.
    pub fn span(&self) -> (i64, i64) {
        let from = self.servers.iter().map(|server| server.from).min();
        (from.unwrap_or(0), self.servers.iter().map(|server| server.to).max().unwrap_or(0))
    }
}
