//! Names, limits and listeners that the server validates when it starts.

use nats_hindsight_model::conf::{Setting, Value};
use nats_hindsight_verdict::configured::shown;

use super::{Refusal, Rule};
use crate::configured::one_server::{DEFAULT_LAME_DUCK_DURATION, OneServer, SECOND};
use crate::verdict::Phrase;

pub(super) const RULES: &[Rule] = &[
    gateway_name,
    incomplete_gateway,
    server_name,
    cluster_name,
    routes,
    max_payload,
    lame_duck,
    websocket,
    mqtt,
    port_twice,
    domain,
];

const MIB: i64 = 1 << 20;
const DEFAULT_PORT: i64 = 4222;
const ANY_HOST: [&str; 3] = ["0.0.0.0", "::", "[::]"];

/// Each port, with the keys that can give its host.
const PORTS: [(&str, &[&str]); 8] = [
    ("port", &["host"]),
    ("http_port", &["http_host", "host"]),
    ("https_port", &["http_host", "host"]),
    ("cluster.port", &["cluster.host"]),
    ("gateway.port", &["gateway.host"]),
    ("leafnodes.port", &["leafnodes.host"]),
    ("websocket.port", &["websocket.host"]),
    ("mqtt.port", &["mqtt.host"]),
];

fn gateway_name<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let (gateway, cluster) = (one.get("gateway.name")?, one.get("cluster.name")?);
    let reason = Phrase::from("gateway.name ")
        .name(gateway.text()?)
        .text(" differs from cluster.name ")
        .name(cluster.text()?);
    let remedy = "give the gateway the name of its own cluster, and use that name in the gateways lists of the other clusters";
    (gateway.text() != cluster.text())
        .then(|| Refusal::new("gateway_name", reason, remedy, [gateway, cluster]))
}

fn incomplete_gateway<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let present = one.listener("gateway").or_else(|| one.get("gateway.name"))?;
    let missing = ["gateway.name", "gateway.port"].into_iter().find(|it| one.lacks(it))?;
    Some(Refusal::new(
        "incomplete_gateway",
        format!("{missing} is not set"),
        "give the gateway both the name of its cluster and a port",
        [present],
    ))
}

fn server_name<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let port = one.listener("cluster")?;
    let feature = if one.is_on("jetstream") {
        "JetStream"
    } else {
        one.listener("mqtt").and(Some("MQTT"))?
    };
    let reason = format!("{feature} in a cluster needs a server_name");
    let remedy = "add a unique server_name outside of the cluster block, or pass it with --name";
    one.lacks("server_name")
        .then(|| Refusal::new("no_server_name", reason, remedy, [port]).unless("--name"))
}

/// The name of a gateway also names its cluster.
fn cluster_name<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let port = one.listener("cluster")?;
    let is_missing =
        one.is_on("jetstream") && one.lacks("cluster.name") && one.lacks("gateway.name");
    let reason = "JetStream in a cluster needs a cluster.name";
    let remedy = "give the cluster a name, which must be the same on all its servers";
    is_missing
        .then(|| Refusal::new("no_cluster_name", reason, remedy, [port]).unless("--cluster_name"))
}

fn routes<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let port = one.listener("cluster").or_else(|| one.listener("gateway"))?;
    let is_missing =
        one.is_on("jetstream") && one.has_none("cluster.routes") && !one.may_share_system_account();
    let reason = "JetStream in a cluster needs cluster.routes";
    let remedy = "add routes to the other servers of the cluster, even if this is the seed server";
    is_missing.then(|| Refusal::new("no_routes", reason, remedy, [port]).unless("--routes"))
}

fn max_payload<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let (payload, pending) =
        (one.number_or("max_payload", MIB)?, one.number_or("max_pending", 64 * MIB)?);
    let reason = format!(
        "max_payload ({}) is above max_pending ({})",
        shown(&Value::Bytes(payload)),
        shown(&Value::Bytes(pending))
    );
    let settings = one.get("max_payload").into_iter().chain(one.get("max_pending"));
    (payload > pending).then(|| {
        Refusal::new("max_payload", reason, "lower max_payload or raise max_pending", settings)
    })
}

fn lame_duck<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let (duration_key, grace_key) = ("lame_duck_duration", "lame_duck_grace_period");
    let duration = one.number_or(duration_key, DEFAULT_LAME_DUCK_DURATION)?;
    if duration < 30 * SECOND {
        let reason = "lame_duck_duration is below the minimum of 30 seconds";
        return Some(Refusal::new(
            "lame_duck",
            reason,
            "raise it to at least \"30s\"",
            one.get(duration_key),
        ));
    }
    let grace = one.number_or(grace_key, 10 * SECOND)?;
    let reason = format!(
        "{grace_key} ({}) is not below {duration_key} ({})",
        shown(&Value::Nanoseconds(grace)),
        shown(&Value::Nanoseconds(duration))
    );
    let settings = one.get(grace_key).into_iter().chain(one.get(duration_key));
    (grace >= duration).then(|| {
        Refusal::new(
            "lame_duck",
            reason,
            "shorten the grace period, or raise lame_duck_duration",
            settings,
        )
    })
}

fn websocket<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let port = one.listener("websocket")?;
    let is_missing = one.lacks("websocket.tls") && one.is_off("websocket.no_tls");
    let reason = "the websocket block has neither tls nor no_tls: true";
    let remedy = "add a tls block, or no_tls: true if a proxy terminates TLS";
    is_missing.then(|| Refusal::new("websocket_without_tls", reason, remedy, [port]))
}

fn mqtt<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let port = one.listener("mqtt")?;
    let reason = "MQTT on a standalone server needs JetStream";
    let remedy = "add a jetstream block with a store_dir beside the mqtt block";
    (one.has_no_links() && one.is_off("jetstream"))
        .then(|| Refusal::new("mqtt_without_jetstream", reason, remedy, [port]).unless("-js"))
}

struct Listener<'a> {
    key: &'static str,
    host: &'a str,
    port: i64,
}

fn listener<'a>(one: &OneServer<'a>, key: &'static str, hosts: &[&str]) -> Option<Listener<'a>> {
    let port = one.number_or(key, if key == "port" { DEFAULT_PORT } else { 0 })?;
    let host = match hosts.iter().find(|it| !one.lacks(it)) {
        Some(host) => one.get(host)?.text()?,
        None => ANY_HOST[0],
    };
    (port > 0).then_some(Listener { key, host, port })
}

fn port_twice<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let all: Vec<_> = PORTS.iter().filter_map(|(key, hosts)| listener(one, key, hosts)).collect();
    let mut pairs = all
        .iter()
        .enumerate()
        .flat_map(|(at, later)| all[..at].iter().map(move |first| (first, later)));
    let (first, later) = pairs.find(|(a, b)| {
        a.port == b.port
            && (a.host == b.host || ANY_HOST.contains(&a.host) || ANY_HOST.contains(&b.host))
    })?;
    let reason = format!("{} and {} are both {}", first.key, later.key, later.port);
    let settings: [Option<&Setting>; 2] = [one.get(later.key), one.get(first.key)];
    let refusal = Refusal::new(
        "port_twice",
        reason,
        "give this listener a port of its own",
        settings.into_iter().flatten(),
    );
    Some(if one.lacks(first.key) { refusal.unless("--port") } else { refusal })
}

fn domain<'a>(one: &OneServer<'a>) -> Option<Refusal<'a>> {
    let domain = one.get("jetstream.domain")?;
    let name = domain.text().filter(|it| it.contains(['.', '*', '>', ' ']))?;
    let reason =
        Phrase::from("jetstream.domain ").name(name).text(" contains a dot, a space or a wildcard");
    Some(Refusal::new(
        "domain",
        reason,
        "choose a domain of letters, digits, hyphens and underscores",
        [domain],
    ))
}
