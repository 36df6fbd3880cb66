//! What the labels of a series say: which target and server it is from, and which row it describes.

use std::fmt::Write as _;

use nats_hindsight_bundle::metrics::{Labels, NAME};
use nats_hindsight_snapshot::secrets::{Content, quotable};
use smol_str::SmolStr;

use super::catalogue::Metric;
use crate::rows::TableKind;

/// Most bytes of a label that are used. Servers allow 255 for the names of streams and consumers.
const MAX_VALUE: usize = 1024;

/// Labels that the exporter or the surveyor sets. All others describe the target.
const OWN: [&str; 9] = [
    NAME,
    "value",
    "cluster",
    "cluster_name",
    "domain",
    "jetstream_domain",
    "raft_group",
    "leader",
    "peer",
];
const OWN_PREFIXES: [&str; 9] = [
    "server_",
    "account",
    "stream",
    "consumer_",
    "source_",
    "mirror_",
    "is_",
    "meta_",
    "exported_",
];

/// Labels of targets that tell one deployment from another, besides `cluster`.
const SCOPES: [&str; 9] = [
    "namespace",
    "kubernetes_namespace",
    "k8s_namespace_name",
    "job",
    "k8s_cluster",
    "k8s_cluster_name",
    "env",
    "environment",
    "site",
];

/// The only labels that evidence quotes. Descriptions and metadata may hold anything.
const CITED: [&str; 13] = [
    "namespace",
    "job",
    "instance",
    "prometheus_replica",
    "server_name",
    "account",
    "stream",
    "stream_name",
    "consumer_name",
    "source_name",
    "peer",
    "server_route_name",
    "server_route_name_id",
];

/// What one Prometheus scrapes. Each replica of an HA pair has targets of its own.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    /// All its labels, or the file of a text without any.
    pub(super) key: String,
    /// The values of its [`SCOPES`].
    pub(super) scope: Vec<SmolStr>,
    /// Its pod or address, which stands for the name of a server that has none.
    pub(super) place: SmolStr,
}

impl Target {
    pub(super) fn key_of(labels: &Labels<'_>) -> String {
        let is_own =
            |name: &str| OWN.contains(&name) || OWN_PREFIXES.iter().any(|it| name.starts_with(it));
        labels
            .iter()
            .filter(|(name, _)| !is_own(name))
            .flat_map(|(name, value)| [name, "=", value, "\n"])
            .collect()
    }

    pub(super) fn of(labels: &Labels<'_>, file: &str) -> Self {
        let key = Self::key_of(labels);
        let file_name = || file.rsplit(['/', '\\']).next().unwrap_or(file).into();
        Self {
            key: if key.is_empty() { file.to_owned() } else { key },
            scope: SCOPES.iter().filter_map(|name| first(labels, &[name])).collect(),
            place: first(labels, &["pod", "kubernetes_pod_name", "instance"])
                .unwrap_or_else(file_name),
        }
    }
}

/// Identifies a row among those of one server. Rows sort behind the one that they stand in.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowKey {
    pub(super) account: SmolStr,
    pub(super) stream: SmolStr,
    pub(super) table: TableKind,
    /// The name of a consumer, source or peer, or the id of a route.
    pub(super) name: SmolStr,
}

/// Who leads a Raft group, as one server sees it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Leader {
    /// The labels were dropped.
    Unknown,
    /// The server is not clustered.
    NoGroup,
    Nobody,
    Named(SmolStr),
}

impl Leader {
    /// Prometheus drops empty labels, so a server that does not lead and names no leader sees none.
    fn of(name: Option<SmolStr>, leads: Option<&str>) -> Self {
        match (name, leads) {
            (Some(name), _) => Self::Named(name),
            (None, Some("true")) => Self::NoGroup,
            (None, Some(_)) => Self::Nobody,
            (None, None) => Self::Unknown,
        }
    }

    pub(super) fn name(&self) -> Option<&SmolStr> {
        if let Self::Named(name) = self { Some(name) } else { None }
    }
}

/// The labels that the series of one row share.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowLabels {
    pub(super) key: RowKey,
    /// The labels for evidence, as in a query.
    pub(super) selector: String,
    pub(super) is_from_surveyor: bool,
    pub(super) server: Option<SmolStr>,
    pub(super) cluster: Option<SmolStr>,
    /// The label `cluster` where it belongs to the target, and usually names a Kubernetes cluster.
    pub(super) site: Option<SmolStr>,
    pub(super) domain: SmolStr,
    pub(super) meta_leader: Leader,
    pub(super) account_name: Option<SmolStr>,
    pub(super) stream_leader: Leader,
    pub(super) stream_group: Option<SmolStr>,
    pub(super) consumer_leader: Leader,
    pub(super) remote: Option<SmolStr>,
}

impl RowLabels {
    /// `None` if a label is missing that identifies the row.
    pub(super) fn of(labels: &Labels<'_>, metric: &Metric, table: TableKind) -> Option<Self> {
        let get = |names: &[&str]| first(labels, names);
        let is_in_stream =
            matches!(table, TableKind::Streams | TableKind::Sources | TableKind::Consumers);
        let is_from_surveyor =
            metric.is_from_surveyor() || (is_in_stream && labels.get("stream_name").is_none());
        let needed = |is_needed: bool, names: &[&str]| {
            if is_needed { get(names) } else { Some(SmolStr::default()) }
        };
        let accounts = ["exported_account_id", "account_id", "exported_account", "account"];
        let key = RowKey {
            account: needed(is_in_stream || table == TableKind::Accounts, &accounts)?,
            stream: needed(is_in_stream, &["stream_name", "stream"])?,
            table,
            name: match table {
                TableKind::Consumers => get(&["consumer_name"])?,
                TableKind::Sources => get(&["source_name"])?,
                TableKind::MetaPeers => get(&["peer"])?,
                TableKind::Routes => get(&["server_route_name_id", "server_route_id"])?,
                _ => SmolStr::default(),
            },
        };
        let server = get(&["server_name"]);
        let cluster = match (is_from_surveyor, &server) {
            (true, _) if is_in_stream => get(&["exported_cluster_name", "cluster_name"]),
            (true, _) => get(&["server_cluster"]),
            (false, Some(_)) => get(&["exported_cluster", "cluster"]),
            (false, None) => None,
        };
        // The surveyor has no label that says whether a server leads.
        let implied = is_from_surveyor.then_some(if cluster.is_some() { "false" } else { "true" });
        let meta_leader = Leader::of(get(&["meta_leader"]), labels.get("is_meta_leader"));
        let groups: &[&str] = if table == TableKind::Streams {
            &["stream_raft_group", "raft_group"]
        } else {
            &["stream_raft_group"]
        };
        Some(Self {
            key,
            selector: selector(labels),
            is_from_surveyor,
            site: get(&["cluster"]).filter(|_| is_from_surveyor || server.is_none()),
            server,
            cluster: cluster.filter(|_| meta_leader != Leader::NoGroup),
            domain: get(&["exported_domain", "domain"]).unwrap_or_default(),
            meta_leader,
            account_name: get(&["account_name"]),
            stream_leader: Leader::of(
                get(&["stream_leader"]),
                labels.get("is_stream_leader").or(implied),
            ),
            stream_group: get(groups),
            consumer_leader: Leader::of(
                get(&["consumer_leader"]),
                labels.get("is_consumer_leader").or(implied),
            ),
            remote: get(&["server_route_name"]),
        })
    }
}

/// The value of the first of some labels that a series has.
pub(super) fn first(labels: &Labels<'_>, names: &[&str]) -> Option<SmolStr> {
    let value =
        names.iter().find_map(|name| labels.get(name)).filter(|value| value.len() <= MAX_VALUE)?;
    Some(quotable(Content::Name, value).into())
}

fn selector(labels: &Labels<'_>) -> String {
    let mut text = String::new();
    for name in CITED {
        if let Some(value) = first(labels, &[name]) {
            let comma = if text.is_empty() { "" } else { "," };
            _ = write!(text, "{comma}{name}={}", serde_json::Value::from(value.as_str()));
        }
    }
    text
}
