//! Recognises the values of the official Helm chart, and the keys that it ignores from 1.0 on.

use super::yaml::Yaml;
use crate::{Flaw, FlawKind};

/// Keys that only the values of 1.0 or later have.
const SIGNS: &[&str] = &[
    "config.jetstream.enabled",
    "config.jetstream.fileStore",
    "config.jetstream.memoryStore",
    "config.jetstream.merge",
    "config.leafnodes.enabled",
    "config.cluster.routeURLs",
    "config.cluster.merge",
    "config.gateway.merge",
    "config.resolver.merge",
    "config.nats.tls.secretName",
    "config.serverNamePrefix",
    "config.merge",
    "config.patch",
    "natsBox",
    "promExporter",
];

const TOP_KEYS: &[&str] = &[
    "global",
    "nameOverride",
    "fullnameOverride",
    "namespaceOverride",
    "tlsCA",
    "config",
    "container",
    "reloader",
    "service",
    "statefulSet",
    "podTemplate",
    "headlessService",
    "configMap",
    "podDisruptionBudget",
    "serviceAccount",
    "extraResources",
    "enabled",
    "nats",
    "cluster",
    "auth",
    "jetstream",
];

const BLOCKS: &[&str] = &[
    "cluster",
    "jetstream",
    "nats",
    "leafnodes",
    "websocket",
    "mqtt",
    "gateway",
    "monitor",
    "profiling",
    "resolver",
];

/// Where the values are in their own file, in those of a parent chart, and in objects of Flux and Argo CD.
const PARENTS: [&str; 3] = ["nats", "spec.values", "spec.source.helm.valuesObject"];

/// Keys of 0.x and misplaced keys, each with the key that the chart reads.
const IGNORED: &[(&str, &str)] = &[
    ("nats.jetstream", "config.jetstream"),
    ("nats.image", "container.image"),
    ("nats.resources", "container.merge.resources"),
    ("nats.limits", "config.merge"),
    ("nats.logging", "config.merge"),
    ("nats.tls", "config.nats.tls"),
    ("nats.gomemlimit", "container.env.GOMEMLIMIT"),
    ("nats.serverNamePrefix", "config.serverNamePrefix"),
    ("nats.terminationGracePeriodSeconds", "podTemplate.merge.spec.terminationGracePeriodSeconds"),
    ("jetstream", "config.jetstream"),
    ("cluster", "config.cluster"),
    ("leafnodes", "config.leafnodes"),
    ("gateway", "config.gateway"),
    ("websocket", "config.websocket"),
    ("mqtt", "config.mqtt"),
    ("auth", "config.merge.authorization"),
    ("natsbox", "natsBox"),
    ("exporter", "promExporter"),
    ("resources", "container.merge.resources"),
    ("replicaCount", "config.cluster.replicas"),
    ("config.accounts", "config.merge.accounts"),
    ("config.authorization", "config.merge.authorization"),
    ("config.system_account", "config.merge.system_account"),
    ("config.max_payload", "config.merge.max_payload"),
    ("config.cluster.name", "config.cluster.merge.name"),
    ("config.gateway.name", "config.gateway.merge.name"),
    ("config.gateway.gateways", "config.gateway.merge.gateways"),
    ("config.leafnodes.remotes", "config.leafnodes.merge.remotes"),
    ("config.jetstream.domain", "config.jetstream.merge.domain"),
    ("config.jetstream.fileStorage", "config.jetstream.fileStore"),
    ("config.jetstream.memStorage", "config.jetstream.memoryStore"),
    ("config.jetstream.fileStore.size", "config.jetstream.fileStore.pvc.size"),
    ("config.jetstream.memoryStore.size", "config.jetstream.memoryStore.maxSize"),
];

pub(super) fn values_in(root: &Yaml) -> Option<&Yaml> {
    [root]
        .into_iter()
        .chain(PARENTS.iter().filter_map(|path| root.get(path)))
        .find(|it| are_values(it))
}

fn are_values(root: &Yaml) -> bool {
    let has_only_own_keys = root.fields().all(|(key, _)| TOP_KEYS.contains(&key.as_str()))
        && root.map("config").all(|(key, _)| BLOCKS.contains(&key.as_str()))
        && root.map("config").any(|(key, block)| key != "nats" && block.has("enabled"));
    let is_client = root.has("config.nats.url") || root.has("config.jetstream.url");
    (has_only_own_keys || SIGNS.iter().any(|path| root.has(path)))
        && !is_client
        && root.switch("enabled") != Some(false)
}

pub(super) fn is_of_other_chart(root: &Yaml) -> bool {
    let signs = [
        "natsbox",
        "nats.jetstream.fileStorage",
        "nats.jetstream.memStorage",
        "nats.nats.jetstream",
        "nats.limits",
        "jetstream.maxMemory",
    ];
    signs.iter().any(|path| root.has(path))
        || (root.has("nats.jetstream.enabled") && root.has("cluster.enabled"))
        || root.text("image.repository").is_some_and(|it| it.ends_with("/nats"))
}

pub(super) fn ignored(values: &Yaml) -> Vec<Flaw> {
    let flaw = |(key, instead): &(&str, &str)| {
        let value = values.get(key)?;
        // Nothing is lost with an empty block, or with a switch that says what the chart does anyway.
        let is_empty =
            value.scalar().is_none() && value.items().is_empty() && value.fields().next().is_none();
        let is_on = values
            .get(instead)
            .and_then(|it| it.switch("enabled"))
            .unwrap_or(*instead == "natsBox");
        let agrees =
            value.switch("enabled") == Some(is_on) && (!is_on || value.fields().count() == 1);
        let kind = FlawKind::IgnoredByChart { instead: (*instead).into() };
        (!is_empty && !agrees).then(|| Flaw {
            kind,
            key: (*key).into(),
            place: value.place.clone(),
        })
    };
    IGNORED.iter().filter_map(flaw).collect()
}
