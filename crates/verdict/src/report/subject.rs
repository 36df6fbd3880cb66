//! What verdicts are about.

use nats_hindsight_model::logs::{OF_FILE, OF_MIXED_FILE};
use schemars::{JsonSchema, Schema};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use smol_str::SmolStr;

/// What a verdict is about.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[schemars(transform = with_later_kinds)]
pub enum Subject {
    /// One connected cluster of servers.
    Cluster {
        /// Its name, with `#2` and so on for further clusters of that name.
        cluster: SmolStr,
    },
    /// The seat of a server.
    Server {
        /// Cluster of the seat.
        cluster: SmolStr,
        /// Name of the server, or what stands for it.
        server: SmolStr,
    },
    /// A server at the far side of a leaf connection.
    LeafNode {
        /// Its name.
        leaf: SmolStr,
    },
    /// A service of one account.
    Service {
        /// Name of the account where one is known, else its id.
        account: SmolStr,
        /// Account id.
        account_id: SmolStr,
        /// Name of the service.
        service: SmolStr,
    },
    /// A user that logs in with a JWT.
    User {
        /// Name of the account where one is known, else its id.
        account: SmolStr,
        /// Account id.
        account_id: SmolStr,
        /// Name of the user where one is known, else its public key.
        user: SmolStr,
        /// Public key of the user.
        user_id: SmolStr,
    },
    /// One cluster as another one reaches it.
    Gateway {
        /// The cluster that connects.
        cluster: SmolStr,
        /// The cluster that it should reach.
        remote: SmolStr,
    },
    /// A stream.
    Stream {
        /// Name of the account where one is known, else its id.
        account: SmolStr,
        /// Account id.
        account_id: SmolStr,
        /// JetStream domain; empty if there is none.
        domain: SmolStr,
        /// Cluster of its servers; empty if they are in none.
        cluster: SmolStr,
        /// Name of the stream.
        stream: SmolStr,
    },
    /// A consumer of a stream.
    Consumer {
        /// Name of the account where one is known, else its id.
        account: SmolStr,
        /// Account id.
        account_id: SmolStr,
        /// JetStream domain; empty if there is none.
        domain: SmolStr,
        /// Cluster of the servers of the stream; empty if they are in none.
        cluster: SmolStr,
        /// Name of the stream.
        stream: SmolStr,
        /// Name of the consumer.
        consumer: SmolStr,
    },
    /// An account.
    Account {
        /// Its name where one is known, else its id.
        account: SmolStr,
        /// Account id.
        account_id: SmolStr,
    },
    /// The servers that together place streams and consumers.
    MetaGroup {
        /// JetStream domain; empty if there is none.
        domain: SmolStr,
    },
    /// A `StatefulSet`, a Deployment or another owner of pods in Kubernetes.
    Workload {
        /// `namespace/name`.
        workload: SmolStr,
    },
    /// In a saved report, a kind that a later version added. The sentences of its findings still name it.
    #[serde(other)]
    #[schemars(skip)]
    Other,
}

impl Subject {
    /// What it is, in words.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Cluster { .. } => "cluster",
            Self::Server { .. } => "server",
            Self::LeafNode { .. } => "leaf node",
            Self::Service { .. } => "service",
            Self::User { .. } => "user",
            Self::Gateway { .. } => "gateway",
            Self::Stream { .. } => "stream",
            Self::Consumer { .. } => "consumer",
            Self::Account { .. } => "account",
            Self::MetaGroup { .. } => "meta group",
            Self::Workload { .. } => "workload",
            Self::Other => "other",
        }
    }

    /// Whether a name only stands in for one that the input does not have.
    #[doc(hidden)]
    pub fn is_stand_in(name: &str) -> bool {
        ["(unknown)", "(unnamed)"].contains(&name) || Self::file_in(name).is_some()
    }

    /// The words and the file in the name of a server that is known only by its log.
    #[doc(hidden)]
    pub fn file_in(name: &str) -> Option<(&'static str, &str)> {
        [OF_FILE, OF_MIXED_FILE]
            .into_iter()
            .find_map(|words| Some((words, name.strip_prefix(words)?)))
    }

    /// Whether any server of the system may tell of it.
    pub(crate) const fn spans_servers(&self) -> bool {
        matches!(self, Self::Account { .. } | Self::User { .. })
    }

    /// The stream of a consumer.
    #[doc(hidden)]
    pub fn stream(&self) -> Option<Self> {
        let Self::Consumer { account, account_id, domain, cluster, stream, .. } = self.clone()
        else {
            return None;
        };
        Some(Self::Stream { account, account_id, domain, cluster, stream })
    }

    /// The cluster that it is or is in.
    #[doc(hidden)]
    pub fn cluster(&self) -> Option<Self> {
        Some(Self::Cluster { cluster: self.named("cluster")?.into() })
    }

    /// The account that it belongs to.
    #[doc(hidden)]
    pub fn account(&self) -> Option<Self> {
        match self {
            Self::Service { account, account_id, .. }
            | Self::User { account, account_id, .. }
            | Self::Stream { account, account_id, .. }
            | Self::Consumer { account, account_id, .. } => {
                Some(Self::Account { account: account.clone(), account_id: account_id.clone() })
            }
            _ => None,
        }
    }

    /// Its own name, without what it belongs to.
    pub fn short_name(&self) -> &str {
        match self {
            Self::Cluster { cluster } => cluster,
            Self::Server { server, .. } => server,
            Self::LeafNode { leaf } => leaf,
            Self::Service { service, .. } => service,
            Self::User { user, .. } => user,
            Self::Gateway { remote, .. } => remote,
            Self::Stream { stream, .. } => stream,
            Self::Consumer { consumer, .. } => consumer,
            Self::Account { account, .. } => account,
            Self::MetaGroup { domain } => domain,
            Self::Workload { workload } => workload,
            Self::Other => "",
        }
    }
}

/// Accepts kinds of subjects that a later version adds, and still holds the known ones to their fields.
fn with_later_kinds(schema: &mut Schema) {
    let Some(known) = schema.get("oneOf").and_then(Value::as_array) else { return };
    let kinds: Vec<Value> =
        known.iter().map(|kind| kind["properties"]["kind"]["const"].clone()).collect();
    let later = json!({
        "description": "A kind that a later minor version adds.",
        "type": "object",
        "properties": { "kind": { "type": "string", "not": { "enum": kinds } } },
        "required": ["kind"],
    });
    if let Some(all) = schema.get_mut("oneOf").and_then(Value::as_array_mut) {
        all.push(later);
    }
}
