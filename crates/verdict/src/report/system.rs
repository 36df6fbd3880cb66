//! What a system consists of, and how its parts are connected.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;

use super::sentence::Sentence;
use super::table::Flag;

/// The system in the last epoch that the report covers. A count is null if the input does not show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Overview {
    /// The system in one line, such as `Cluster A: 3 servers on 2.12.8, 5 streams (2.9 MiB), 2 consumers`.
    pub says: Sentence,
    /// The parts of that line after the colon, such as `3 servers on 2.12.8`.
    pub parts: Vec<Sentence>,
    /// At most three facts that this moment shows and that no finding reports.
    pub notes: Vec<Sentence>,
    /// The epoch that it describes; null if the report covers none.
    pub epoch: Option<usize>,
    /// Whether a known server is missing, so that the counts are lower bounds.
    pub partial: bool,
    /// Names of the clusters.
    pub clusters: Vec<String>,
    /// Servers that responded.
    pub servers: Option<u64>,
    /// Known servers that did not respond, or that the input does not include.
    pub servers_missing: u64,
    /// The servers that responded, by version.
    pub versions: BTreeMap<String, u64>,
    /// Connected leaf nodes.
    pub leaf_nodes: Option<u64>,
    /// Accounts in use.
    pub accounts: Option<u64>,
    /// Streams.
    pub streams: Option<u64>,
    /// Consumers.
    pub consumers: Option<u64>,
    /// Client connections.
    pub connections: Option<u64>,
    /// Services with at least one instance.
    pub services: Option<u64>,
    /// Messages in all streams, counting one replica of each.
    pub messages: Option<u64>,
    /// Bytes in all streams, counting one replica of each.
    pub bytes: Option<u64>,
}

/// Clusters, leaf nodes and the links between them, in the last epoch that the report covers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Topology {
    /// Clusters by name, including those that are only known as the far end of a gateway.
    pub clusters: Vec<TopologyCluster>,
    /// At most 100 leaf nodes, those with findings first.
    pub leaf_nodes: Vec<TopologyLeaf>,
    /// Number of further leaf nodes.
    pub more_leaf_nodes: usize,
    /// One link for each pair of clusters, and one from each listed leaf node to its hub.
    pub links: Vec<Link>,
}

/// A cluster, or a server that is in none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct TopologyCluster {
    /// Its name, as in the subjects of findings.
    pub name: String,
    /// Client connections to the servers that responded.
    pub connections: Option<u64>,
    /// Its servers by name; empty if the input includes none.
    pub servers: Vec<TopologyServer>,
    /// The worst finding about the cluster as a whole.
    pub finding: Option<Flag>,
}

/// A server of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct TopologyServer {
    /// Its name.
    pub name: String,
    /// Its version.
    pub version: Option<String>,
    /// Time since it started.
    pub uptime_ns: Option<u64>,
    /// Whether it leads the JetStream meta group.
    pub meta_leader: bool,
    /// Whether it is known, but the epoch has no reply from it.
    pub offline: bool,
    /// The worst finding about it.
    pub finding: Option<Flag>,
}

/// A server at the far end of a leaf connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct TopologyLeaf {
    /// Its name.
    pub name: String,
    /// The accounts that it is bound to.
    pub accounts: Vec<String>,
    /// The worst finding about it.
    pub finding: Option<Flag>,
}

/// What a link is made of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum LinkKind {
    /// Gateway connections between two clusters.
    Gateway,
    /// Leaf connections.
    Leaf,
}

/// The connections between two clusters, or between a leaf node and its hub.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Link {
    /// Gateway or leaf.
    pub kind: LinkKind,
    /// Name of a cluster, or of the leaf node. A leaf node that is among the servers is named by its cluster.
    pub from: String,
    /// Name of the other cluster.
    pub to: String,
    /// The server that the leaf node is connected to; null for a gateway.
    pub server: Option<String>,
    /// The highest round-trip time of its connections.
    pub rtt_ns: Option<u64>,
    /// Connections that are established; null if no server at either end reported them.
    pub up: Option<u64>,
    /// Connections that there should be: one from each server that reported its gateways, or one for a leaf node.
    pub expected: u64,
    /// The worst finding about it.
    pub finding: Option<Flag>,
}
