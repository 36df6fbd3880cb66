//! Faults of clients.

use std::time::Duration;

use serde_json::json;

use super::{Kind, on_account, on_consumer_of, on_server, on_service, on_stream};
use crate::client::Client;
use crate::drill::clients::Role;
use crate::drill::stage::{Stage, confirm};
use crate::drill::truth::{Fault, Subject};
use crate::drill::workload::{VERSION, caller, instances, publisher, subject, worker};
use crate::error::Result;
use crate::wait::pause;

pub(super) const KINDS: &[Kind] = &[
    Kind::incident("worker-gone", &[worker_gone]).lasts(140),
    Kind::incident("slow-handler", &[slow_handler]).lasts(100),
    Kind::incident("service-gone", &[service_gone]),
    Kind::incident("flood", &[flood]),
    Kind::incident("connection-leak", &[connection_leak]),
    Kind::incident("api-storm", &[api_storm]),
    Kind::incident("stray-subject", &[stray_subject]),
    Kind::incident("oversized-messages", &[oversized_messages]),
    Kind::incident("rogue-readers", &[rogue_readers]).lasts(90),
    Kind::incident("consumer-leak", &[consumer_leak]),
    Kind::incident("subscription-leak", &[subscription_leak]),
];

pub(super) fn worker_gone(stage: &mut Stage) -> Result<Fault> {
    let (queue, producer) = (stage.plan.queue, stage.plan.producer);
    stage.clients.get(&worker(queue))?.stop();
    stage.clients.get(&caller(producer))?.wait_failures(5)?;
    Ok(Fault::new(format!("{} exits, so {queue} fills and {producer} fails", worker(queue)))
        .cause(&["no_client"], &on_consumer_of(queue))
        .effect(&["stream_full", "stream_filling"], &on_stream(queue))
        .effect(&["service_errors"], &on_service(producer)))
}

fn slow_handler(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    stage.clients.get(&worker(queue))?.slow_down(2000);
    stage.clients.get(&caller(stage.plan.producer))?.wait_failures(5)?;
    Ok(Fault::new(format!("{} slows down to 2 s per message, so {queue} fills", worker(queue)))
        .cause(&["redelivery", "consumer_backlog", "consumer_stalled"], &on_consumer_of(queue)))
}

pub(super) fn service_gone(stage: &mut Stage) -> Result<Fault> {
    let service = stage.plan.services[0];
    for name in instances(service, VERSION) {
        stage.clients.get(&name)?.stop();
    }
    stage.clients.get(&caller(service))?.wait_failures(5)?;
    Ok(Fault::new(format!("all instances of {service} exit"))
        .cause(&["service_down"], &on_service(service)))
}

pub(super) fn flood(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.stream;
    let every = Duration::from_millis(250);
    stage.launch(
        "backfill",
        Role::Requester { subject: subject(stream), payload: "x".repeat(200), every, burst: 100 },
    )?;
    stage.wait_consumer(stream, "num_pending", 5000)?;
    Ok(Fault::new(format!("a client floods {stream}, and its worker falls behind"))
        .cause(&["message_surge"], &on_stream(stream))
        .cause(&["message_surge"], &on_account())
        .effect(&["consumer_backlog", "messages_missed"], &on_consumer_of(stream)))
}

fn connection_leak(stage: &mut Stage) -> Result<Fault> {
    let server = stage.plan.server.clone();
    let role = Role::Connector { every: Duration::from_millis(120), leaks: true };
    stage.launch_on(std::slice::from_ref(&server), "webhook", role)?;
    stage.wait_logged(&server, "maximum connections exceeded")?;
    Ok(Fault::new(format!("a client leaks connections up to max_connections of {server}"))
        .cause(&["connection_surge", "connection_limit"], &on_server(&server))
        .cause(&["connection_surge"], &on_account()))
}

fn api_storm(stage: &mut Stage) -> Result<Fault> {
    let subject = format!("$JS.API.CONSUMER.INFO.{}.dashboard", stage.plan.stream);
    let role = Role::Requester {
        subject,
        payload: String::new(),
        every: Duration::from_millis(250),
        burst: 100,
    };
    stage.launch("dashboard", role)?.wait_failures(5000)?;
    Ok(Fault::new("a client asks for a missing consumer 400 times a second")
        .cause(&["api_surge", "api_load", "api_errors"], &stage.everywhere()))
}

fn stray_subject(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    let subject = format!("{}.retry", queue.to_lowercase());
    stage.launch("scheduler", Role::requester(&subject, 50, Duration::from_millis(500)))?;
    stage.clients.get(&caller(stage.plan.producer))?.wait_failures(5)?;
    Ok(Fault::new(format!("{queue} fills with messages on {subject}, which no consumer takes"))
        .cause(&["stranded"], &on_stream(queue)))
}

/// Uses the plain client, because async-nats refuses to send such a message.
fn oversized_messages(stage: &mut Stage) -> Result<Fault> {
    let (server, name) = (&stage.plan.server, publisher(stage.plan.stream));
    stage.clients.get(&name)?.stop();
    let payload = "x".repeat(1_200_000);
    for _ in 0..90 {
        let mut client =
            Client::connect_as(&stage.system.login(server, "APP")?, &json!({ "name": name }))?;
        // The server closes the connection, perhaps before all is written.
        let _ = client.publish(&subject(stage.plan.stream), &payload);
        pause(Duration::from_millis(500))?;
    }
    stage.wait_logged(server, "maximum payload exceeded")?;
    Ok(Fault::new(format!("{name} retries a message above max_payload, and gives up"))
        .cause(&["client_rejected"], &[Subject::new("server", server), Subject::new("user", "app")])
        .cause(&["client_rejected"], &on_account()))
}

fn rogue_readers(stage: &mut Stage) -> Result<Fault> {
    let queue = stage.plan.queue;
    for number in 0..12 {
        let role =
            Role::Worker { stream: queue.to_owned(), consumer: worker(queue), acknowledges: false };
        stage.launch(&format!("preview-{number}"), role)?;
    }
    stage.wait_consumer(queue, "num_redelivered", 20)?;
    Ok(Fault::new(format!(
        "another application pulls from {} and never acknowledges",
        worker(queue)
    ))
    .cause(&["redelivery", "consumer_stalled"], &on_consumer_of(queue))
    .cause(&["connection_surge"], &stage.everywhere()))
}

fn consumer_leak(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.stream;
    let config = json!({ "ack_policy": "explicit", "inactive_threshold": Duration::from_hours(1).as_nanos() });
    let role = Role::Requester {
        subject: format!("$JS.API.CONSUMER.CREATE.{stream}"),
        payload: json!({ "stream_name": stream, "config": config }).to_string(),
        every: Duration::from_millis(200),
        burst: 1,
    };
    let page = stage.launch("history-page", role)?;
    page.wait_successes(150)?;
    page.wait_failures(10)?;
    Ok(Fault::new(format!("a client leaks consumers up to max_consumers of {stream}"))
        .cause(&["consumer_leak", "high_count", "consumer_limit"], &on_stream(stream)))
}

fn subscription_leak(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    let mut client =
        Client::connect_as(&stage.system.login(server, "APP")?, &json!({ "name": "notifier" }))?;
    for second in 0..60 {
        let subjects: Vec<_> =
            (0..2000).map(|number| format!("session.{second}.{number}")).collect();
        client.subscribe_all(&subjects)?;
        pause(Duration::from_secs(1))?;
    }
    confirm("the subscriptions have reached a peer", || {
        Ok(stage.system.monitor(stage.plan.bystander(), "/varz")?["subscriptions"].as_u64()
            > Some(100_000))
    })?;
    Ok(Fault::new(format!("a client of {server} leaks 120,000 subscriptions, and exits"))
        .cause(&["high_count", "subscription_skew"], &on_server(server))
        .cause(&["high_count"], &on_account()))
}
