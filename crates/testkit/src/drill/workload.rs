//! The healthy workload: 15 streams, seven workers and three services under light traffic.

use std::time::Duration;

use serde_json::{Value, json};

use super::clients::{Handler, Role};
use super::plan::{Remote, WORKERS};
use super::stage::Stage;
use crate::error::Result;

/// The version that all services begin with.
pub(super) const VERSION: &str = "1.4.0";
/// An R1 stream without a size limit, on the server that incidents hit.
pub(super) const UPLOADS: &str = "UPLOADS";
/// The publisher behind the gateway or on the leaf node.
pub(super) const REMOTE_PUBLISHER: &str = "site-publisher";

const BUSY: Duration = Duration::from_millis(500);
const QUIET: Duration = Duration::from_secs(3);
const SECOND_NS: u64 = 1_000_000_000;

/// The name of a stream's worker and of its consumer.
pub(super) fn worker(stream: &str) -> String {
    format!("{}-worker", stream.to_lowercase())
}

pub(super) fn publisher(stream: &str) -> String {
    format!("{}-publisher", stream.to_lowercase())
}

pub(super) fn caller(service: &str) -> String {
    format!("{service}-caller")
}

pub(super) fn subject(stream: &str) -> String {
    format!("{}.new", stream.to_lowercase())
}

pub(super) fn instances(service: &str, version: &str) -> [String; 2] {
    ["a", "b"].map(|instance| format!("{service}-{version}-{instance}"))
}

pub(super) fn start(stage: &mut Stage) -> Result<()> {
    let plan = stage.plan.clone();
    add_streams(stage)?;
    for stream in plan.streams[..WORKERS].iter().chain([&plan.queue]) {
        let consumer = worker(stream);
        let config = json!({
            "durable_name": consumer, "filter_subject": subject(stream),
            "ack_policy": "explicit", "ack_wait": 5 * SECOND_NS, "max_ack_pending": 50,
        });
        stage.admin("APP")?.add_consumer(stream, &config)?;
        stage.launch(
            &worker(stream),
            Role::Worker { stream: (*stream).to_owned(), consumer, acknowledges: true },
        )?;
    }
    for (number, stream) in plan.streams.iter().chain([&UPLOADS]).enumerate() {
        let every = if number < WORKERS { BUSY } else { QUIET };
        stage.launch(&publisher(stream), Role::requester(&subject(stream), 200, every))?;
    }
    for &service in plan.services.iter().chain([&plan.producer]) {
        for name in instances(service, VERSION) {
            let handler = if service == plan.producer {
                Handler::PublishTo(subject(plan.queue))
            } else {
                Handler::Answer
            };
            stage.launch(&name, Role::Instance { service, version: VERSION, handler })?;
        }
        stage.launch(&caller(service), Role::requester(&format!("api.{service}"), 50, BUSY))?;
    }
    if plan.remote != Remote::None {
        let role = Role::requester(&subject(plan.streams[WORKERS]), 200, BUSY);
        stage.launch_on(&plan.remote_servers(), REMOTE_PUBLISHER, role)?;
    }
    stage.clients.wait_working()
}

/// Every other stream is R1. Those are on the first three servers, which no scale in removes.
fn add_streams(stage: &Stage) -> Result<()> {
    let plan = &stage.plan;
    let remote = plan.remote_servers();
    for (number, stream) in plan.streams.iter().enumerate() {
        let host = match number {
            11 if plan.remote == Remote::Gateway => remote.first(),
            _ if number % 2 == 1 => plan.servers.get(number % 3),
            _ => None,
        };
        add_stream(stage, stream, host, json!({ "max_bytes": 12 << 20, "max_consumers": 200 }))?;
    }
    add_stream(stage, UPLOADS, Some(&plan.server), json!({}))?;
    add_stream(
        stage,
        plan.queue,
        None,
        json!({ "retention": "workqueue", "max_msgs": 60, "discard": "new" }),
    )
}

/// Adds an R1 stream on `host`, or else an R3 stream.
pub(super) fn add_stream(
    stage: &Stage,
    name: &str,
    host: Option<&String>,
    mut config: Value,
) -> Result<()> {
    config["name"] = json!(name);
    config["subjects"] = json!([format!("{}.>", name.to_lowercase())]);
    config["max_age"] = json!(86_400 * SECOND_NS);
    let Some(host) = host else {
        config["num_replicas"] = json!(3);
        return stage.admin("APP")?.add_stream(&config).map(drop);
    };
    config["placement"] = json!({ "tags": [host] });
    stage.admin("APP")?.add_stream(&config)?;
    // The stream stays where it is, but is free to move or to gain replicas.
    stage.edit_stream(name, &json!({ "placement": null }))
}
