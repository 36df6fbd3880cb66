//! Makes the replicas of one stream from the reports of its servers.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::report::{ReportedReplica, account_name, filled};
use super::servers::{Sender, Servers};
use super::{Doubt, Replica, SilentReplica, Stream};
use crate::rows::Row;
use crate::rows::tables::{self, Peer, StreamPeer, stream};

/// A stream in a reply or a file.
#[derive(Clone, Copy)]
pub(super) struct StreamReport<'a> {
    pub(super) sender: &'a Sender<'a>,
    pub(super) row: Row<'a, tables::Stream>,
}

impl<'a> StreamReport<'a> {
    /// Id of its server.
    pub(super) fn server(&self) -> &'a SmolStr {
        &self.sender.record.server.id
    }

    /// Whether the leader has the name of its server. Reports do not have the id of the leader.
    pub(super) fn names_itself(&self) -> bool {
        self.sender.name.is_some() && filled(self.row, stream::LEADER) == self.sender.name
    }
}

/// Makes a stream from the reports of its servers.
pub(super) fn stream(
    reports: &mut [StreamReport<'_>],
    servers: &Servers,
) -> (Stream, BTreeSet<Doubt>) {
    let mut doubts = BTreeSet::new();
    reports.sort_by_key(|report| (report.sender.name, report.server()));
    let mut replicas = Vec::with_capacity(reports.len());
    for of_server in reports.chunk_by(|one, next| one.server() == next.server()) {
        let Some(report) = latest(of_server) else { continue };
        replicas.push(Replica {
            server: report.server().clone(),
            bare: report.sender.record.server.bare,
            name: report.sender.name.cloned(),
            cluster: report.sender.cluster.cloned(),
            leads: leads(report, &mut doubts),
            reports: of_server.len() as u64,
            row: report.row.keep(),
        });
    }
    let silent = silent(&replicas, servers);
    let account_name = reports.iter().find_map(|report| account_name(report.row)).cloned();
    let unlisted = configured(&replicas).saturating_sub((replicas.len() + silent.len()) as u64);
    (Stream { account_name, replicas, silent, unlisted }, doubts)
}

/// The report that counts: the latest reply of the server, or a file of an archive if there is no
/// reply.
fn latest<'a>(reports: &[StreamReport<'a>]) -> Option<StreamReport<'a>> {
    let latest = reports.iter().max_by_key(|report| {
        let record = report.sender.record;
        (!record.filed, record.arrival_us)
    });
    latest.copied()
}

/// Whether a server reports itself as the leader.
fn leads(report: StreamReport<'_>, doubts: &mut BTreeSet<Doubt>) -> Option<bool> {
    let Sender { name, cluster, namesakes, .. } = report.sender;
    let Some(leader) = filled(report.row, stream::LEADER) else { return Some(false) };
    let is_named = leader == (*name)?;
    if !is_named || namesakes.len() < 2 {
        return Some(is_named);
    }
    let ids = namesakes.iter().copied().cloned().collect();
    doubts.insert(Doubt::SharedLeader { leader: leader.clone(), cluster: cluster.cloned(), ids });
    None
}

/// Replicas that other members list and whose servers do not report the stream. If the leader
/// reports its members, only its list counts, because others may still list a member that left.
fn silent(replicas: &[Replica], servers: &Servers) -> Vec<SilentReplica> {
    // A replica whose server has no known name may be any of the listed members.
    if replicas.iter().any(|replica| replica.name.is_none()) {
        return Vec::new();
    }
    let is_led = replicas.iter().any(|replica| replica.leads == Some(true));
    let telling = replicas.iter().filter(|replica| !is_led || replica.leads == Some(true));
    let mut silent = BTreeMap::new();
    for row in telling.filter_map(|replica| replica.row.row::<tables::Stream>()) {
        let peers =
            row.below().map(|peer| (filled(peer, StreamPeer::NAME), is_led.then_some(peer)));
        let leader = filled(row, stream::LEADER).filter(|_| !is_led);
        for (name, peer) in peers.chain([(leader, None)]) {
            let reporting = || replicas.binary_search_by_key(&name, |one| one.name.as_ref());
            if let Some(name) = name.filter(|_| reporting().is_err()) {
                silent.insert(name, peer);
            }
        }
    }
    let silent = silent.into_iter().map(|(name, peer)| SilentReplica {
        name: name.clone(),
        server: servers.unique_id(name),
        by_leader: peer.and_then(ReportedReplica::of),
    });
    silent.collect()
}

/// How many replicas there should be; 0 if reports differ in that.
fn configured(replicas: &[Replica]) -> u64 {
    let mut numbers = replicas.iter().filter_map(Replica::configured);
    numbers.next().filter(|first| numbers.all(|other| other == *first)).unwrap_or(0)
}
