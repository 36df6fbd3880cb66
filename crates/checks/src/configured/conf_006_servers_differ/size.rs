//! JetStream clusters of one or two servers. Only replicas and services are counted, since a ticket may lack files.

use std::collections::BTreeSet;

use nats_hindsight_model::conf::Form;
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer};

use super::replicas;
use crate::configured::links::is_on;
use crate::configured::listeners::{LOOPBACK, normalized, url};
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) fn too_small(members: &[&ConfiguredServer<'_>]) -> Option<ConfigFinding> {
    if !members.iter().all(|it| is_countable(it)) || !is_self_contained(members) {
        return None;
    }
    let voters = || members.iter().filter(|it| is_on(&it.config.settings, "jetstream"));
    let count: u64 = voters().map(|it| u64::from(replicas(it))).sum();
    let server = voters().next()?;
    let cluster = server.config.settings.get("cluster")?;
    let step =
        Phrase::from("run three servers with JetStream in the cluster that is configured at ")
            .name(&cluster.place.to_string());
    let (kind, severity, claim) = match count {
        1 => (
            "one_server",
            Severity::Warning,
            Claim::new(
                Verb::BE,
                "the only server of a JetStream cluster",
                step.text(", or turn clustering off"),
            )
            .detail("no meta leader is elected, so requests fail with error 10008"),
        ),
        2 => (
            "two_servers",
            Severity::Info,
            Claim::new(Verb::BE, "in a JetStream cluster of only two servers", step)
                .detail("JetStream stops when either of them does"),
        ),
        _ => return None,
    };
    let claim = claim.concluded("no route, gateway or leafnode remote leads to further servers");
    Some(server.finding(kind, severity, claim).detail("servers", count).cite(cluster))
}

/// Gateways and leaf nodes can extend the meta group, and a workload may have been scaled since.
fn is_countable(server: &ConfiguredServer<'_>) -> bool {
    let config = server.config;
    config.is_whole()
        && config
            .container
            .as_ref()
            .is_some_and(|it| it.replicas.is_some() || config.form == Form::Compose)
        && server.processes.len() <= replicas(server) as usize
        && config.settings.get("cluster.port").is_some()
        && ["gateway", "leafnodes.remotes"].iter().all(|key| config.settings.get(key).is_none())
}

/// Whether it has routes, and all of them name its own services or pods. The chart writes such routes itself.
fn is_self_contained(members: &[&ConfiguredServer<'_>]) -> bool {
    let hosts: BTreeSet<String> = members
        .iter()
        .flat_map(|it| &it.config.container)
        .flat_map(|it| &it.hosts)
        .map(|it| normalized(it))
        .collect();
    let is_own = |host: String| {
        let label = host.split('.').next().unwrap_or_default();
        let pod = label.rsplit_once('-').filter(|(_, ordinal)| ordinal.parse::<u32>().is_ok());
        let is_of_workload = members[0].config.form != Form::Compose
            && hosts.contains(pod.map_or(label, |(workload, _)| workload));
        host == LOOPBACK || hosts.contains(&host) || is_of_workload
    };
    let mut routes =
        members.iter().flat_map(|it| it.config.settings.list("cluster.routes")).peekable();
    if members[0].config.form == Form::HelmValues {
        return routes.filter_map(url).all(|it| is_own(normalized(&it.host)));
    }
    routes.peek().is_some()
        && routes.all(|it| url(it).is_some_and(|it| is_own(normalized(&it.host))))
}
