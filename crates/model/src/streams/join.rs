//! Joins the reports of all servers into streams.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

use foldhash::fast::RandomState;
use smol_str::SmolStr;

use super::accounts::{Accounts, Conflict};
use super::replicas::{self, StreamReport};
use super::report::{filled, group};
use super::servers::Servers;
use super::{Doubt, Stream, StreamKey, Streams};
use crate::census::Census;
use crate::epoch::{JszRecord, Tables};
use crate::parts::in_parts;
use crate::rows::tables::stream;

/// Account and name of a stream.
type Name<'a> = (&'a SmolStr, &'a SmolStr);

/// Domain and cluster of a stream.
type Home<'a> = (Option<&'a SmolStr>, Option<&'a SmolStr>);

/// The reports of the streams that have one name in one account.
type Namesakes<'a> = BTreeMap<Home<'a>, Vec<StreamReport<'a>>>;

/// The joins of one epoch. A join depends only on JSZ and on what is known of the servers, and views with different
/// endpoints nearly always know the same of these.
#[derive(Default)]
pub(crate) struct StreamJoins(Mutex<Vec<(Servers, Arc<Streams>)>>);

impl StreamJoins {
    pub(crate) fn get(&self, tables: &Tables<'_>, census: &Census, threads: usize) -> Arc<Streams> {
        let servers = Servers::of(tables, census);
        if tables.jsz().is_empty() {
            return Arc::new(join(tables, &servers, threads));
        }
        let mut joins = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, streams)) = joins.iter().find(|(known, _)| *known == servers) {
            return Arc::clone(streams);
        }
        let streams = Arc::new(join(tables, &servers, threads));
        joins.push((servers, Arc::clone(&streams)));
        streams
    }
}

pub(super) fn join(tables: &Tables<'_>, servers: &Servers, threads: usize) -> Streams {
    let mut doubts = Doubts::default();
    let accounts = Accounts::of(tables.jsz());
    let mut senders = Vec::new();
    for record in tables.jsz().iter().filter(|record| record.streams > 0) {
        match servers.find(record) {
            Ok(sender) => senders.push(sender),
            Err(ids) => doubts.add(unknown_server(record, ids), record.streams),
        }
    }
    let reports = senders
        .iter()
        .flat_map(|sender| sender.record.rows().map(move |row| StreamReport { sender, row }));
    let named = by_name(reports, &accounts, &mut doubts);
    let parts = in_parts(named.len(), threads, &|part| vec![streams(&named[part], servers)]);
    for (doubt, reports) in parts.iter().flat_map(|(_, part)| &part.0) {
        doubts.add(doubt.clone(), *reports);
    }
    let left_out = doubts.0.iter().filter(|(doubt, _)| doubt.leaves_out());
    Streams {
        streams: parts.into_iter().flat_map(|(streams, _)| streams).collect(),
        not_joined: left_out.map(|(_, reports)| reports).sum(),
        doubts: doubts.0,
        beyond: tables.streams_beyond(),
    }
}

/// The streams of some names, and the doubts about them.
fn streams(
    named: &[(Name<'_>, Vec<StreamReport<'_>>)],
    servers: &Servers,
) -> (Vec<(StreamKey, Stream)>, Doubts) {
    let (mut streams, mut doubts) = (Vec::with_capacity(named.len()), Doubts::default());
    for (name, reports) in named {
        for ((domain, cluster), mut reports) in by_home(*name, reports.clone(), &mut doubts) {
            let (stream, of_stream) = replicas::stream(&mut reports, servers);
            for doubt in of_stream {
                doubts.add(doubt, 1);
            }
            let (account, name) = (name.0.clone(), name.1.clone());
            let (domain, cluster) = (domain.cloned(), cluster.cloned());
            streams.push((StreamKey { account, domain, cluster, name }, stream));
        }
    }
    (streams, doubts)
}

/// Doubts, each with the number of reports that it is about.
#[derive(Default)]
struct Doubts(BTreeMap<Doubt, u64>);

impl Doubts {
    fn add(&mut self, doubt: Doubt, reports: u64) {
        *self.0.entry(doubt).or_default() += reports;
    }
}

/// Groups reports by account and name, in the order of these.
fn by_name<'a>(
    reports: impl Iterator<Item = StreamReport<'a>>,
    accounts: &Accounts<'a>,
    doubts: &mut Doubts,
) -> Vec<(Name<'a>, Vec<StreamReport<'a>>)> {
    let mut named: HashMap<Name<'_>, Vec<_>, RandomState> = HashMap::default();
    for report in reports {
        match name(report, accounts) {
            Ok(name) => named.entry(name).or_default().push(report),
            Err(doubt) => doubts.add(doubt, 1),
        }
    }
    let mut named: Vec<_> = named.into_iter().collect();
    named.sort_by_cached_key(|((account, name), _)| (account.as_str(), name.as_str()));
    named
}

fn name<'a>(report: StreamReport<'a>, accounts: &Accounts<'a>) -> Result<Name<'a>, Doubt> {
    let StreamReport { sender, row } = report;
    let (Some(name), Some(account)) = (filled(row, stream::NAME), accounts.id(row)) else {
        return Err(Doubt::Nameless { server: report.server().clone() });
    };
    match (sender.record.filed && !sender.record.from_api).then(|| accounts.conflict(row)).flatten()
    {
        Some(Conflict::Reported(reported)) => {
            Err(Doubt::Misfiled { stream: name.clone(), account: account.clone(), reported })
        }
        Some(Conflict::Filed(accounts)) => Err(Doubt::Accounts { stream: name.clone(), accounts }),
        None => Ok((account, name)),
    }
}

fn home<'a>(report: &StreamReport<'a>) -> Home<'a> {
    (report.sender.domain, filled(report.row, stream::CLUSTER).or(report.sender.cluster))
}

/// Tells the streams of one name apart. The report of a server whose domain is unknown belongs to the stream of
/// the same cluster. If there is one in several domains, nothing shows which is right.
fn by_home<'a>(
    name: Name<'_>,
    reports: Vec<StreamReport<'a>>,
    doubts: &mut Doubts,
) -> Namesakes<'a> {
    let mut streams = Namesakes::new();
    let mut homes = reports.iter().map(home);
    if let Some(only) = homes.next().filter(|first| homes.all(|other| other == *first)) {
        streams.insert(only, reports);
        return streams;
    }
    let mut domains: BTreeMap<Option<&SmolStr>, BTreeSet<&SmolStr>> = BTreeMap::new();
    for (domain, cluster) in reports.iter().map(home) {
        domains.entry(cluster).or_default().extend(domain);
    }
    for report in reports {
        let (domain, cluster) = home(&report);
        let known = &domains[&cluster];
        if domain.is_none() && known.len() > 1 {
            let (account, stream, server) =
                (name.0.clone(), name.1.clone(), report.server().clone());
            let domains = known.iter().copied().cloned().collect();
            doubts.add(Doubt::Domains { stream, account, server, domains }, 1);
        } else {
            streams.entry((domain.or(known.first().copied()), cluster)).or_default().push(report);
        }
    }
    merge_moving(&mut streams);
    streams
}

/// Merges the reports of a stream that moves between clusters. Its replicas in both clusters
/// share one Raft group. The stream belongs to the cluster of its leader.
fn merge_moving(streams: &mut Namesakes<'_>) {
    let mut groups: Vec<(&SmolStr, Home<'_>)> = Vec::new();
    for (home, reports) in &*streams {
        groups.extend(reports.iter().filter_map(|report| Some((group(report.row)?, *home))));
    }
    groups.sort_unstable();
    groups.dedup();
    let by_group = groups.chunk_by(|(a, (of_a, _)), (b, (of_b, _))| (a, of_a) == (b, of_b));
    for moving in by_group.filter(|homes| homes.len() > 1) {
        let homes = || moving.iter().map(|(_, home)| *home);
        let led = homes()
            .find(|home| streams.get(home).into_iter().flatten().any(StreamReport::names_itself));
        let target = led.unwrap_or(moving[0].1);
        for home in homes().filter(|home| *home != target) {
            if let Some(reports) = streams.remove(&home) {
                streams.entry(target).or_default().extend(reports);
            }
        }
    }
}

/// The doubt about streams that several servers fit, or none.
fn unknown_server(record: &JszRecord, ids: BTreeSet<SmolStr>) -> Doubt {
    let server = record.server.name.clone().unwrap_or_default();
    if ids.len() > 1 {
        Doubt::SharedName { server, cluster: record.server.cluster.clone(), ids }
    } else {
        Doubt::UnknownServer { server }
    }
}
