//! The systems that the `nats` tool is asked about, and the commands for each.

use std::time::Duration;

use serde_json::{Value, json};

use super::{Call, SERVER, nats};
use crate::error::Result;
use crate::natscli::NATSCLI;
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;
use crate::{Account, Client, Service, V2_10_PATCHED, V2_11, V2_12};

/// Runs the calls with every release, and returns the bytes written.
type Record<'a> = &'a dyn Fn(&System, &[Call]) -> Result<usize>;

const SECOND: u64 = 1_000_000_000;

/// Servers call a replica outdated after ten seconds of silence.
const SILENCE: u64 = 15 * SECOND;

fn cluster(second: &str) -> Result<System> {
    let system = System::builder()
        .cluster("east", &[SERVER], V2_12)
        .cluster("east", &["n2"], second)
        .cluster("east", &["n3"], V2_12)
        .jetstream()
        .start()?;
    system.wait_meta_leader()?;
    Ok(system)
}

fn fill(client: &mut Client, subject: &str, count: usize, bytes: usize) -> Result<()> {
    let payload = "x".repeat(bytes);
    (0..count).try_for_each(|_| client.store(subject, &payload))
}

/// The stream `ORDERS` with 1,200 messages, and its consumer `billing`, which has acknowledged five of them.
fn orders(client: &mut Client, max_ack_pending: u64) -> Result<()> {
    let max_age = 7 * 86_400 * SECOND;
    client.add_stream(&json!({ "name": "ORDERS", "subjects": ["orders.>"], "num_replicas": 3, "max_age": max_age }))?;
    fill(client, "orders.new", 1_200, 100)?;
    let billing = json!({
        "durable_name": "billing", "ack_policy": "explicit", "ack_wait": 3_600 * SECOND,
        "max_ack_pending": max_ack_pending,
    });
    client.add_consumer("ORDERS", &billing)?;
    client.pull("ORDERS", "billing", 5)?.iter().try_for_each(|message| client.acknowledge(message))
}

/// Waits until something holds for the JSZ of the server that the tool asks.
fn wait_for(system: &System, what: &str, holds: impl Fn(&Value) -> bool) -> Result<()> {
    wait_until(what, 2 * PATIENCE, || {
        let jsz =
            system.monitor(SERVER, "/jsz?consumers=true").map_err(|error| error.to_string())?;
        if holds(&jsz) { Ok(()) } else { Err(jsz["meta_cluster"].to_string()) }
    })
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The meta group, and the Raft groups of all streams and consumers.
fn groups(jsz: &Value) -> impl Iterator<Item = &Value> {
    let streams =
        items(&jsz["account_details"]).flat_map(|account| items(&account["stream_detail"]));
    let assets = streams.flat_map(|stream| items(&stream["consumer_detail"]).chain([stream]));
    assets.map(|asset| &asset["cluster"]).chain([&jsz["meta_cluster"]])
}

fn stream_info(name: &str) -> Call {
    Call::app(&format!("stream info {name}")).with_flag()
}

fn consumer_info(name: &str) -> Call {
    Call::app(&format!("consumer info ORDERS {name}")).with_flag()
}

fn server_info() -> Call {
    Call::sys("server info n1").named("server-info").beside("server request variables --name n1 1")
}

fn account_info() -> Call {
    Call::app("account info").with_api("INFO")
}

/// The reports on the servers, of which so many are up.
fn server_reports(up: usize) -> [Call; 3] {
    let report = |what: &str| {
        Call::sys(&format!("server report {what} {up}")).named(&format!("server-report-{what}"))
    };
    [
        Call::sys(&format!("server list {up}")).named("server-list").with_flag(),
        report("jetstream").beside(&format!("server request jetstream {up}")),
        report("health").beside(&format!("server request jetstream-health --details {up}")),
    ]
}

fn asset_reports() -> [Call; 2] {
    [
        Call::app("stream report").with_api("STREAM.LIST"),
        Call::app("consumer report ORDERS").with_api("CONSUMER.LIST.ORDERS"),
    ]
}

/// Three servers of one version, with streams and consumers that use many settings.
pub(super) fn healthy(record: Record<'_>) -> Result<usize> {
    let system = cluster(V2_12)?;
    let mut client = system.client(SERVER, "APP")?;
    orders(&mut client, 1_000)?;
    client.add_stream(&json!({
        "name": "ARCHIVE", "description": "Orders: all of them", "sources": [{ "name": "ORDERS" }],
        "subjects": ["archive.a", "archive.b"], "compression": "s2", "max_bytes": 50_000_000, "max_msg_size": 4_096,
        "placement": { "cluster": "east", "tags": ["n2"] }, "metadata": { "Owner": "finance", "Replicas": "few" },
        "republish": { "src": "archive.>", "dest": "seen.>" }, "allow_direct": true, "deny_delete": true,
        "consumer_limits": { "max_ack_pending": 500 },
    }))?;
    let paused = json!({
        "durable_name": "audit", "ack_policy": "none", "deliver_subject": "audit.in", "rate_limit_bps": 800_000,
        "filter_subjects": ["orders.new", "orders.paid"], "pause_until": "2100-01-01T00:00:00Z",
    });
    client.add_consumer("ORDERS", &paused)?;
    nats(NATSCLI, &system, "APP", "kv add SETTINGS --replicas 3 --history 5")?;
    client.store("$KV.SETTINGS.colour", "green")?;
    let service = Service::python("billing", "1.4.0").instances(2).on(&[SERVER]).start(&system)?;
    service.send(&system, SERVER, "{}", 12)?;
    wait_until("ARCHIVE has all orders", PATIENCE, || {
        let info = client
            .jetstream("STREAM.INFO.ARCHIVE", &Value::Null)
            .map_err(|error| error.to_string())?;
        if info["state"]["messages"] == 1_200 { Ok(()) } else { Err(info["state"].to_string()) }
    })?;
    let mut calls = vec![
        stream_info("ORDERS"),
        stream_info("ARCHIVE"),
        Call::app("stream state ORDERS").with_api("STREAM.INFO.ORDERS"),
        Call::app("stream ls").with_api("STREAM.LIST"),
        Call::app("kv info SETTINGS").with_api("STREAM.INFO.KV_SETTINGS"),
        consumer_info("billing"),
        consumer_info("audit"),
        Call::app("consumer ls ORDERS").with_api("CONSUMER.LIST.ORDERS"),
        server_info(),
        account_info(),
        Call::app("service list").with_flag(),
        Call::app("service stats billing").with_flag(),
        Call::app(&format!("service info billing {}", service.running()[0].id()))
            .named("service-info")
            .with_flag(),
        Call::sys("server report connections 3").named("server-report-connections"),
    ];
    calls.extend(asset_reports().into_iter().chain(server_reports(3)));
    record(&system, &calls)
}

/// Two versions, a killed server, streams and a consumer at their limits, a mirror, and a service in two versions.
pub(super) fn troubled(record: Record<'_>) -> Result<usize> {
    let mut system = cluster(V2_11)?;
    let mut client = system.client(SERVER, "APP")?;
    orders(&mut client, 50)?;
    client.pull("ORDERS", "billing", 50)?;
    client.add_stream(&json!({
        "name": "JOBS", "subjects": ["jobs"], "num_replicas": 3, "retention": "workqueue", "discard": "new",
        "max_msgs": 200,
    }))?;
    fill(&mut client, "jobs", 200, 100)?;
    client.add_stream(&json!({
        "name": "UPLOADS", "subjects": ["uploads"], "num_replicas": 3, "discard": "new", "max_bytes": 1 << 20,
    }))?;
    fill(&mut client, "uploads", 100, 10_000)?;
    client.add_stream(&json!({ "name": "COPY", "mirror": { "name": "ORDERS" }, "placement": { "tags": [SERVER] } }))?;
    let mut service =
        Service::python("billing", "1.4.0").instances(2).on(&[SERVER]).start(&system)?;
    service.set_version("1.5.0");
    service.start_more(&system, 1)?;
    service.send(&system, SERVER, "{}", 12)?;
    system.kill("n3")?;
    wait_for(&system, "every group has a leader that is up", |jsz| {
        groups(jsz).all(|group| group["leader"] == SERVER || group["leader"] == "n2")
    })?;
    fill(&mut client, "orders.new", 400, 100)?;
    std::thread::sleep(Duration::from_nanos(SILENCE));
    let mut calls = Vec::from(["ORDERS", "JOBS", "UPLOADS", "COPY"].map(stream_info));
    calls.extend([consumer_info("billing"), Call::app("service list").with_flag()]);
    calls.extend(asset_reports().into_iter().chain(server_reports(2)));
    record(&system, &calls)
}

/// Two of three servers are killed, so no group has a leader.
pub(super) fn no_leader(record: Record<'_>) -> Result<usize> {
    let mut system = cluster(V2_12)?;
    orders(&mut system.client(SERVER, "APP")?, 1_000)?;
    system.kill("n2")?;
    system.kill("n3")?;
    wait_for(&system, "no group has a leader", |jsz| {
        groups(jsz).all(|group| group["leader"].as_str().is_none_or(str::is_empty))
    })?;
    // Servers refuse requests only once they have been without a leader for a while.
    std::thread::sleep(Duration::from_nanos(SILENCE));
    let mut calls = vec![
        stream_info("ORDERS"),
        consumer_info("billing"),
        Call::app("stream report"),
        Call::app("account info"),
    ];
    calls.extend(server_reports(1));
    record(&system, &calls)
}

/// A single server and its account, which have both used up their storage. The account has all its streams.
pub(super) fn full(record: Record<'_>) -> Result<usize> {
    let limits = "jetstream { max_mem: 1MB, max_file: 2MB, max_streams: 2, max_consumers: 10 }";
    let system = System::builder()
        .standalone(SERVER, V2_10_PATCHED)
        .settings("jetstream { store_dir: \"store\", max_mem: 1MB, max_file: 2MB }")
        .account(Account::new("APP").extra(limits))
        .jetstream()
        .start()?;
    let mut client = system.client(SERVER, "APP")?;
    client.add_stream(&json!({ "name": "EVENTS", "subjects": ["events"] }))?;
    client.add_stream(&json!({ "name": "CACHE", "subjects": ["cache"], "storage": "memory" }))?;
    fill(&mut client, "events", 208, 10_000)?;
    let mut calls = vec![
        stream_info("EVENTS"),
        Call::app("stream report").with_api("STREAM.LIST"),
        Call::app("stream add MORE --subjects more --defaults").named("stream-add"),
        Call::app("consumer ls EVENTS"),
        Call::app("server list").named("server-list-without-privileges"),
        server_info(),
        account_info(),
    ];
    calls.extend(server_reports(1));
    record(&system, &calls)
}
