//! What somebody says should be there: clusters with their servers, and services.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::platform::Joined;
use serde::Deserialize;

use crate::releases::Releases;

/// What should be there. Clusters and services that nobody lists are findings, as soon as any is listed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Inventory {
    /// Clusters by name. A server without a cluster is one of its own name.
    pub clusters: BTreeMap<String, ListedCluster>,
    /// Services.
    pub services: Vec<ListedService>,
    /// What is known about releases, if it is not the built-in data.
    #[serde(skip)]
    pub releases: Option<Arc<Releases>>,
    /// Not read. A literal that lists all fields of 0.2.0 needs it.
    #[doc(hidden)]
    #[serde(skip)]
    pub platform: Option<Arc<Joined>>,
}

/// A cluster that should be there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ListedCluster {
    /// The version of all its servers; any if it is missing.
    pub version: Option<String>,
    /// Names of its servers.
    pub servers: Vec<String>,
}

/// A service that should be there.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListedService {
    /// Its name.
    pub service: String,
    /// Name or id of its account; any if it is missing.
    pub account: Option<String>,
    /// The version of all its instances; any if it is missing.
    pub version: Option<String>,
    /// The least number of instances.
    #[serde(default = "one")]
    pub instances: usize,
}

const fn one() -> usize {
    1
}

impl Inventory {
    /// Whether it lists nothing.
    pub fn is_empty(&self) -> bool {
        self.clusters.is_empty() && self.services.is_empty()
    }
}

impl ListedService {
    #[doc(hidden)]
    pub fn is_in(&self, account: &str, account_id: &str) -> bool {
        self.account.as_deref().is_none_or(|wanted| wanted == account || wanted == account_id)
    }
}
