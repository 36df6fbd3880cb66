//! Links that are missing, doubled or incomplete, although their ends agree.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{Secret, Setting};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer};

use super::ends::Ends;
use crate::configured::credentials::{GLOBAL_ACCOUNT, delegates};
use crate::configured::effects::{affected, processes};
use crate::configured::links::{Topology, is_on};
use crate::configured::listeners::{Listener, url};
use crate::internal::{Relation, Trouble};
use crate::report::Severity;
use crate::verdict::{Claim, Phrase, Verb};

pub(super) fn routes_without_port(server: &ConfiguredServer<'_>) -> Option<ConfigFinding> {
    let cluster = server.config.settings.get("cluster")?;
    let route = cluster.list("routes").first()?;
    // VARZ has the settings of routes only if the server listens for them, as it does with a flag.
    let listens = server
        .processes
        .iter()
        .any(|it| it.server.values.get("cluster.pool_size").is_some_and(|size| *size != 0));
    if listens || !Listener::Route.lacks(server.config, "port") {
        return None;
    }
    let step = Phrase::from("add a port, usually 6222, to the cluster block at ")
        .name(&cluster.place.to_string())
        .text(", and restart the server");
    let claim = Claim::new(Verb::HAVE, "routes but no cluster port", step)
        .detail("the routes are ignored without a warning");
    let claim = if server.config.has_command_line {
        claim.proven("neither the file nor a flag sets the port")
    } else {
        claim.in_part("the flag --cluster could supply the port")
    };
    Some(server.finding("no_cluster_port", Severity::Warning, claim).cite(cluster).cite(route))
}

pub(super) fn missing_gateways(members: &[&ConfiguredServer<'_>]) -> Vec<ConfigFinding> {
    let Some((peer, port)) =
        members.iter().find_map(|it| Some((it, Listener::Gateway.setting(it.config, "port")?)))
    else {
        return Vec::new();
    };
    let mut findings = Vec::new();
    for server in members
        .iter()
        .filter(|it| it.config.is_whole() && it.config.settings.get("gateway").is_none())
    {
        let place =
            server.config.settings.get("cluster").map_or(&server.config.place, |it| &it.place);
        let step = Phrase::from("add a gateway block beside ")
            .name(&place.to_string())
            .text(", like the one at ")
            .name(&port.place.to_string())
            .text(", and restart the server");
        let claim = Claim::new(
            Verb::HAVE,
            Phrase::from("no gateway, unlike ").name(peer.subject.short_name()),
            step,
        )
        .detail("messages that are published there do not reach other clusters")
        .concluded("routes put these configurations into one cluster");
        findings.push(
            server
                .finding("gateway_missing", Severity::Warning, claim)
                .cite_line("gateway", "not set", place)
                .cite(port),
        );
    }
    findings
}

pub(super) fn of_leaf_nodes(all: &[Ends<'_>], topology: &Topology<'_>) -> Vec<ConfigFinding> {
    let (mut findings, mut remotes) = (Vec::new(), BTreeMap::new());
    let (mut looping, mut hubs) = (BTreeSet::new(), BTreeSet::new());
    for ends in
        all.iter().filter(|it| it.link.dialed.kind == Listener::Leaf && it.link.has_right_port())
    {
        let (link, hub) = (ends.link, topology.cluster_of[ends.link.to]);
        if hubs.insert((link.from, hub)) {
            findings.extend(shared_domain(ends));
        }
        // Remotes into different accounts of one hub are no loop.
        let Some((local, remote)) = local_account(link.dialed.block).zip(hub_account(ends)) else {
            continue;
        };
        let first = *remotes.entry((link.from, local, hub, remote)).or_insert(link.dialed);
        if first.block.name != link.dialed.block.name && looping.insert(link.from) {
            findings.push(leaf_loop(ends, first.setting, local));
        }
    }
    findings
}

fn local_account(remote: &Setting) -> Option<&str> {
    match remote.get("account") {
        Some(account) => Some(account.text()?),
        None => remote.get("urls").map(|_| GLOBAL_ACCOUNT),
    }
}

fn hub_account<'a>(ends: &Ends<'a>) -> Option<&'a str> {
    if ends.has_key()
        || delegates(ends.to.config)
        || is_on(&ends.to.config.settings, "leafnodes.tls.verify_and_map")
    {
        return None;
    }
    let users = &ends.accepted.leaf_nodes;
    let of_remote = || url(ends.link.dialed.block.list("urls").first()?)?.user;
    match ends.link.dialed.url.user.or_else(of_remote) {
        Some(Secret::Unknown) => None,
        user @ Some(_) if !users.by_name.is_empty() || !users.is_complete => {
            users.by_name.get(&user)?.account
        }
        _ => Some(GLOBAL_ACCOUNT),
    }
}

fn leaf_loop(ends: &Ends<'_>, first: &Setting, account: &str) -> ConfigFinding {
    let second = ends.link.dialed.setting;
    let step = Phrase::from("move the URL at ")
        .name(&second.place.to_string())
        .text(" into the urls of the remote at ")
        .name(&first.place.to_string())
        .text(", and remove the second remote");
    let claim = Claim::new(Verb::HAVE, "two leafnode remotes that form a loop", step)
        .detail(
            Phrase::from("both connect account ")
                .name(account)
                .text(" to the cluster of ")
                .name(ends.to.subject.short_name()),
        )
        .related(Relation::Implicated, [ends.to.subject.clone()])
        .related(Relation::Affects, affected(ends.from, Trouble::LeafSetting))
        .related(Relation::Affects, processes(ends.to))
        .concluded("both URLs match configurations of one cluster");
    ends.from.finding("leaf_loop", Severity::Warning, claim).cite(second).cite(first)
}

fn shared_domain(ends: &Ends<'_>) -> Option<ConfigFinding> {
    let (leaf, hub) = (&ends.from.config.settings, &ends.to.config.settings);
    let (own, other) = (leaf.get("jetstream.domain")?, hub.get("jetstream.domain")?);
    if own.text()? != other.text()?
        || !is_on(leaf, "jetstream")
        || !is_on(hub, "jetstream")
        || !ends.from.config.is_whole()
    {
        return None;
    }
    let system = match leaf.get("system_account") {
        Some(account) => account.text()?,
        // The JWT of an operator can name the system account.
        None if leaf.get("operator").is_some() => return None,
        None => "$SYS",
    };
    if leaf
        .list("leafnodes.remotes")
        .iter()
        .any(|it| local_account(it).is_none_or(|it| it == system))
    {
        return None;
    }
    let what = Phrase::from("the JetStream domain of hub ")
        .name(ends.to.subject.short_name())
        .text(" without sharing the system account");
    let step = Phrase::from("give the leaf node its own domain at ")
        .name(&own.place.to_string())
        .text(", and update the clients and sources that use it");
    let claim = Claim::new(Verb::HAVE, what, step)
        .detail(Phrase::from("the hub's streams are not found in domain ").name(own.text()?))
        .concluded("no remote of the leaf node is bound to its system account");
    Some(ends.from.finding("leaf_domain", Severity::Warning, claim).cite(own).cite(other))
}
