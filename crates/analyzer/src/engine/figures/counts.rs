//! The overview: what the system consists of, in numbers and in one line.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::read::sum;
use super::rows::{Moment, is_in_use};
use crate::report::{Overview, Sentence, Subject};
use crate::words::{bytes, number, quantity};

/// Clusters or versions that the line names before it only counts them.
const NAMED: usize = 3;

impl Moment<'_> {
    /// The consumers that streams count, and those whose stream is only named.
    pub(super) fn consumer_count(&self) -> Option<u64> {
        let streams = &self.sample.streams;
        let counts = streams.all.iter().map(|stream| match &stream.values {
            Some(values) => values.consumers,
            None => Some(stream.consumers.len() as u64),
        });
        sum(counts).or((streams.all.is_empty() && streams.are_known()).then_some(0))
    }
}

pub(super) fn overview(moment: &Moment<'_>) -> Overview {
    let sample = moment.sample;
    let streams = || sample.streams.described().map(|(_, values)| values);
    let count = sample.streams.are_known().then(|| streams().count() as u64);
    let none = count.filter(|count| *count == 0);
    let mut versions = BTreeMap::new();
    for version in sample.servers.iter().filter_map(|server| server.values.version.as_ref()) {
        *versions.entry(version.clone()).or_default() += 1;
    }
    let accounts = sample.accounts.as_ref();
    let mut overview = Overview {
        epoch: Some(moment.epoch),
        partial: moment.is_partial(),
        clusters: clusters(moment),
        servers: Some(sample.servers.len() as u64).filter(|it| *it > 0 || moment.is_partial()),
        servers_missing: moment.missing_servers() as u64,
        versions,
        leaf_nodes: sample.links.leafs.as_ref().map(|all| all.len() as u64),
        accounts: accounts.map(|all| all.iter().filter(|(_, it)| is_in_use(it)).count() as u64),
        streams: count,
        consumers: moment.consumer_count(),
        connections: sum(sample.servers.iter().map(|server| server.values.connections)),
        services: sample.services.as_ref().map(|all| all.len() as u64),
        messages: sum(streams().map(|it| it.messages)).or(none),
        bytes: sum(streams().map(|it| it.bytes)).or(none),
        ..Overview::default()
    };
    overview.parts = servers(&overview).into_iter().chain(contents(&overview, moment)).collect();
    overview.says = line(&overview);
    overview
}

fn clusters(moment: &Moment<'_>) -> Vec<String> {
    let clustered = moment.sample.servers.iter().filter(|server| server.is_clustered);
    let responding = clustered.filter_map(|server| match &server.subject {
        Subject::Server { cluster, .. } => Some(cluster),
        _ => None,
    });
    // A server without a cluster stands for one of its own name.
    let missing = moment.presence.absent.iter().filter(|it| it.cluster != it.seat);
    let all = responding.chain(missing.map(|it| &it.cluster)).filter(|name| !name.is_empty());
    all.collect::<BTreeSet<_>>().into_iter().map(ToString::to_string).collect()
}

fn servers(overview: &Overview) -> Option<Sentence> {
    let responding = overview.servers?;
    let all = quantity(responding + overview.servers_missing, "server", "servers");
    let says = match overview.servers_missing {
        // The document of one clustered server need not show its peers.
        0 if responding == 1 && !overview.clusters.is_empty() => format!("at least {all}").into(),
        0 => Sentence::from(all),
        _ => Sentence::from(format!("{} of {all}", number(responding))),
    };
    let mut versions: Vec<_> = overview.versions.iter().collect();
    versions.sort_by_key(|(_, servers)| Reverse(**servers));
    let versions: Vec<&String> = versions.into_iter().map(|(version, _)| version).collect();
    Some(match versions.len() {
        0 => says,
        1..=NAMED => says.text(" on ").names(&versions, NAMED),
        many => says.text(&format!(" on {many} versions")),
    })
}

/// What the servers hold. Of several lower bounds in a row, only the first says "at least".
fn contents(overview: &Overview, moment: &Moment<'_>) -> Vec<Sentence> {
    let sample = moment.sample;
    let uncounted = sample.servers.iter().any(|server| server.values.connections.is_none());
    let size = overview.bytes.filter(|it| *it > 0).map(|it| format!(" ({})", bytes(it)));
    let counts = [
        (overview.leaf_nodes, "leaf node", None, false),
        (overview.streams, "stream", size, sample.streams.is_partial),
        (overview.consumers, "consumer", None, sample.streams.is_partial),
        (overview.connections, "connection", None, uncounted),
        (overview.services, "service", None, false),
    ];
    let (mut parts, mut was_bound) = (Vec::new(), false);
    for (count, noun, size, is_partial) in counts {
        let Some(count @ 1..) = count else { continue };
        let is_bound = is_partial || overview.partial;
        let prefix = if is_bound && !was_bound { "at least " } else { "" };
        let counted = quantity(count, noun, &format!("{noun}s"));
        parts.push(format!("{prefix}{counted}{}", size.unwrap_or_default()).into());
        was_bound = is_bound;
    }
    parts
}

fn line(overview: &Overview) -> Sentence {
    let mut says = match overview.clusters.as_slice() {
        _ if overview.parts.is_empty() => return Sentence::default(),
        [] => Sentence::default(),
        [only] => Sentence::from("Cluster ").name(only).text(": "),
        few if few.len() <= NAMED => Sentence::from("Clusters ").names(few, NAMED).text(": "),
        many => Sentence::from(format!("{} clusters: ", many.len())),
    };
    for (at, part) in overview.parts.iter().enumerate() {
        says = says.text(if at == 0 { "" } else { ", " }).then(part);
    }
    says.capitalized()
}
