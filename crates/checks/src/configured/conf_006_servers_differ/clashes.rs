//! Servers with one name, or with one store.

use std::collections::BTreeMap;
use std::path::Path;

use nats_hindsight_model::conf::{Mount, ServerConfig};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer};

use super::{ONE_CLUSTER, replicas};
use crate::configured::links::{Topology, is_on};
use crate::internal::Relation;
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) fn names(members: &[&ConfiguredServer<'_>]) -> Vec<ConfigFinding> {
    let (mut findings, mut known) = (Vec::new(), BTreeMap::new());
    for server in
        members.iter().filter(|it| replicas(it) > 0 && it.config.settings.get("cluster").is_some())
    {
        let Some(setting) = server.config.settings.get("server_name") else { continue };
        let Some(name) = setting.text() else { continue };
        let step = Phrase::from("give each server its own server_name at ")
            .name(&setting.place.to_string());
        if let Some(other) = known.insert(name, setting) {
            let claim = Claim::new(
                Verb::BE,
                "the server_name of more than one server",
                step.text(" and ").name(&other.place.to_string()),
            )
            .detail("routes between them are refused")
            .related(Relation::Implicated, [server.subject.clone()])
            .concluded(ONE_CLUSTER);
            findings.push(
                server.finding("server_name", Severity::Critical, claim).cite(setting).cite(other),
            );
        } else if replicas(server) > 1 {
            let claim = Claim::new(
                Verb::BE,
                format!("the server_name of all {} replicas", replicas(server)),
                step.text(", such as a variable with the name of its pod"),
            )
            .detail("routes between them are refused")
            .proven("all replicas load the same configuration");
            findings.push(server.finding("server_name", Severity::Critical, claim).cite(setting));
        }
    }
    findings
}

pub(super) fn stores(topology: &Topology<'_>) -> Vec<ConfigFinding> {
    let (mut findings, mut known) = (Vec::new(), BTreeMap::new());
    for (server, membership) in topology.servers.iter().zip(&topology.memberships) {
        let Some((mount, below)) = store(server.config) else { continue };
        if mount.shared_volume.is_none() || replicas(server) == 0 {
            continue;
        }
        let other = if membership.is_alternative {
            None
        } else {
            known.insert((membership.deployment, mount.shared_volume, below), (server, mount))
        };
        let what = match other {
            Some((peer, _)) => Phrase::from("the same store_dir on the same volume as ")
                .name(peer.subject.short_name()),
            None if replicas(server) > 1 => {
                format!("one store_dir on one volume for {} replicas", replicas(server)).into()
            }
            None => continue,
        };
        let step =
            Phrase::from("back up the streams, and then give each server its own volume at ")
                .name(&mount.place.to_string());
        let claim = Claim::new(Verb::HAVE, what, step)
            .detail("they overwrite each other's messages")
            .proven("the stores are the same directory of one volume");
        let mut finding = server.finding("shared_store", Severity::Critical, claim);
        for mount in [mount].into_iter().chain(other.map(|(_, mount)| mount)) {
            finding = finding.cite_line("volume", mount.path.as_str(), &mount.place);
        }
        findings.push(finding);
    }
    findings
}

/// The innermost volume that holds the store, and the path of the store within it.
fn store(config: &ServerConfig) -> Option<(&Mount, &Path)> {
    if !is_on(&config.settings, "jetstream") {
        return None;
    }
    let directory = match config.settings.get("jetstream.store_dir") {
        Some(setting) => setting.text()?,
        None if config.is_whole() => "/tmp/nats/jetstream",
        None => return None,
    };
    let mounts = &config.container.as_ref()?.mounts;
    let inner = Path::new(directory).join("jetstream");
    if let Some(mount) = mounts.iter().find(|it| Path::new(it.path.as_str()) == inner) {
        return Some((mount, Path::new("")));
    }
    let holding = mounts
        .iter()
        .filter_map(|it| Some((it, Path::new(directory).strip_prefix(it.path.as_str()).ok()?)));
    holding.max_by_key(|(mount, _)| mount.path.len())
}
