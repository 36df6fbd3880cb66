//! Reloads, edits and rollouts that go wrong.

use std::time::Duration;

use jiff::Timestamp;
use serde_json::json;

use super::{Kind, Needs, on_consumer_of, on_server, on_service, on_stream};
use crate::config::Ports;
use crate::drill::clients::{Handler, Role};
use crate::drill::stage::Stage;
use crate::drill::truth::Fault;
use crate::drill::workload::{VERSION, caller, instances, publisher, worker};
use crate::error::Result;

pub(super) const KINDS: &[Kind] = &[
    Kind::incident("acks-denied-by-reload", &[acks_denied]),
    Kind::incident("password-rotated", &[password_rotated]),
    Kind::incident("bad-rollout", &[bad_rollout]),
    Kind::incident("limit-edited", &[limit_edited]),
    Kind::incident("filter-edited", &[filter_edited]),
    Kind::incident("consumer-paused", &[consumer_paused]),
    Kind::incident("consumer-deleted", &[consumer_deleted]),
    Kind::incident("stream-deleted", &[stream_deleted]),
    Kind::incident("wrong-cluster-name", &[wrong_cluster_name]).needs(Needs::Servers(3)),
];

fn acks_denied(stage: &mut Stage) -> Result<Fault> {
    stage.edit_user("worker", |user| user.deny_publish.push("$JS.ACK.>".to_owned()))?;
    wait_producer_fails(stage)?;
    Ok(Fault::new("a reload denies $JS.ACK.> to the workers")
        .cause(&["reload"], &stage.everywhere()))
}

fn password_rotated(stage: &mut Stage) -> Result<Fault> {
    stage.edit_user("service", |user| user.password.push('2'))?;
    wait_producer_fails(stage)?;
    Ok(Fault::new("a reload changes the password that the services use")
        .cause(&["reload"], &stage.everywhere()))
}

pub(super) fn bad_rollout(stage: &mut Stage) -> Result<Fault> {
    let (service, version) = (stage.plan.services[0], "1.5.0");
    for (old, new) in instances(service, VERSION).iter().zip(instances(service, version)) {
        stage
            .launch(&new, Role::Instance { service, version, handler: Handler::Fail })?
            .wait_failures(3)?;
        stage.clients.get(old)?.stop();
    }
    Ok(Fault::new(format!("{service} {version} is rolled out and fails every request"))
        .cause(&["rollout"], &on_service(service))
        .effect(&["service_errors", "mixed_versions"], &on_service(service)))
}

pub(super) fn limit_edited(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.stream;
    stage.edit_stream(stream, &json!({ "max_msgs": 50, "discard": "new" }))?;
    stage.clients.get(&publisher(stream))?.wait_failures(5)?;
    Ok(Fault::new(format!("{stream} is edited to max_msgs 50, discard new"))
        .cause(&["stream_edit"], &on_stream(stream))
        .effect(&["stream_full", "stream_filling"], &on_stream(stream)))
}

fn filter_edited(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    stage.edit_consumer(
        queue,
        &json!({ "filter_subject": format!("{}.v2.new", queue.to_lowercase()) }),
    )?;
    wait_producer_fails(stage)?;
    Ok(Fault::new(format!("{} gets a filter that matches nothing", worker(queue)))
        .cause(&["consumer_edit"], &on_consumer_of(queue)))
}

fn consumer_paused(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    let body = json!({ "pause_until": (Timestamp::now() + Duration::from_hours(1)).to_string() });
    stage.admin("APP")?.jetstream(&format!("CONSUMER.PAUSE.{queue}.{}", worker(queue)), &body)?;
    wait_producer_fails(stage)?;
    Ok(Fault::new(format!("{} is paused", worker(queue)))
        .cause(&["consumer_edit"], &on_consumer_of(queue)))
}

fn consumer_deleted(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    stage.call(&format!("CONSUMER.DELETE.{queue}.{}", worker(queue)))?;
    wait_producer_fails(stage)?;
    Ok(Fault::new(format!("{} is deleted", worker(queue)))
        .cause(&["consumer_deleted"], &on_consumer_of(queue)))
}

fn stream_deleted(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    stage.call(&format!("STREAM.DELETE.{queue}"))?;
    wait_producer_fails(stage)?;
    Ok(Fault::new(format!("{queue} is deleted")).cause(&["stream_deleted"], &on_stream(queue)))
}

fn wait_producer_fails(stage: &Stage) -> Result<()> {
    stage.clients.get(&caller(stage.plan.producer))?.wait_failures(5)
}

fn wrong_cluster_name(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    let index = stage.system.index(server)?;
    let url = |ports: &Ports| format!("\"nats-route://127.0.0.1:{}\"", ports.route);
    let routes = stage.system.ports.iter().map(url).collect::<Vec<_>>().join(", ");
    let port = stage.system.ports[index].route;
    // The last block of a name replaces the earlier one.
    stage.system.plan.servers[index].settings =
        format!("cluster {{ name: staging, listen: \"127.0.0.1:{port}\", routes: [{routes}] }}");
    stage.system.stop(server)?;
    stage.system.launch(index)?;
    stage.wait_logged(server, "does not match")?;
    let kinds = ["restart", "server_isolated", "configuration", "drift", "not_ready"];
    Ok(Fault::new(format!("{server} restarts with the wrong cluster name"))
        .cause(&kinds, &on_server(server)))
}
