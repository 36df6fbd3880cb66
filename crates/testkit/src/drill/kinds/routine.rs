//! Planned work, done as the NATS documentation describes it.

use std::time::Duration;

use serde_json::{Value, json};

use super::{Kind, Needs, on_service, on_stream};
use crate::drill::clients::{Handler, Role};
use crate::drill::stage::{Stage, confirm};
use crate::drill::truth::Fault;
use crate::drill::workload::{VERSION, instances};
use crate::error::Result;
use crate::wait::pause;

pub(super) const KINDS: &[Kind] = &[
    Kind::routine("rolling-restart", &[rolling_restart]),
    Kind::routine("rolling-upgrade", &[rolling_upgrade]).needs(Needs::OlderRelease),
    Kind::routine("scale-out", &[scale_out]).needs(Needs::Servers(3)),
    Kind::routine("scale-in", &[scale_in]).needs(Needs::Servers(5)),
    Kind::routine("step-down", &[step_down]),
    Kind::routine("replica-change", &[replica_change]),
    Kind::routine("blue-green", &[blue_green]),
    Kind::routine("ephemeral-reader", &[ephemeral_reader]),
];

fn rolling_restart(stage: &mut Stage) -> Result<Fault> {
    roll(stage, stage.plan.release)?;
    Ok(Fault::new("a rolling restart").cause(&["rolling_restart"], &stage.everywhere()))
}

fn rolling_upgrade(stage: &mut Stage) -> Result<Fault> {
    let release = stage.plan.next_release;
    roll(stage, release)?;
    Ok(Fault::new(format!("a rolling upgrade to {release}"))
        .cause(&["rolling_restart"], &stage.everywhere()))
}

fn roll(stage: &mut Stage, release: &str) -> Result<()> {
    for server in stage.plan.servers.iter().rev() {
        stage.system.lame_duck(server)?;
        stage.system.wait_left(server)?;
        stage.system.restart_as(server, release)?;
        stage.wait_healthy(server)?;
    }
    Ok(())
}

fn scale_out(stage: &mut Stage) -> Result<Fault> {
    for server in &stage.plan.spares {
        stage.system.add(stage.plan.cluster, server, stage.plan.release)?;
        if let Some(monitoring) = &mut stage.monitoring {
            monitoring.add(&stage.system, server)?;
        }
        stage.wait_healthy(server)?;
    }
    wait_meta_size(stage, 5)?;
    Ok(Fault::new("a scale out from 3 to 5 servers").cause(&["scale_out"], &stage.everywhere()))
}

fn scale_in(stage: &mut Stage) -> Result<Fault> {
    for remaining in [4, 3] {
        let server = &stage.plan.servers[remaining];
        stage.system.lame_duck(server)?;
        stage.system.wait_left(server)?;
        if let Some(monitoring) = &mut stage.monitoring {
            monitoring.remove(server)?;
        }
        stage.admin("SYS")?.jetstream("SERVER.REMOVE", &json!({ "peer": server }))?;
        wait_meta_size(stage, remaining)?;
        confirm("all streams have their replicas again", || {
            let list = stage.call("STREAM.LIST")?;
            Ok(list["missing"].is_null()
                && list["streams"].as_array().is_some_and(|all| all.iter().all(is_replicated)))
        })?;
    }
    Ok(Fault::new("a scale in from 5 to 3 servers")
        .cause(&["scale_in", "peer_removal"], &stage.everywhere()))
}

fn wait_meta_size(stage: &Stage, size: usize) -> Result<()> {
    confirm(&format!("the meta group has {size} peers"), || {
        Ok(stage.system.monitor(&stage.meta_leader()?, "/jsz")?["meta_cluster"]["cluster_size"]
            == size)
    })
}

fn is_replicated(info: &Value) -> bool {
    let followers = info["cluster"]["replicas"].as_array().into_iter().flatten();
    info["config"]["num_replicas"] == followers.filter(|peer| peer["current"] == true).count() + 1
}

fn step_down(stage: &mut Stage) -> Result<Fault> {
    let before = stage.meta_leader()?;
    stage.admin("SYS")?.jetstream("META.LEADER.STEPDOWN", &Value::Null)?;
    confirm("another server is the meta leader", || Ok(stage.meta_leader()? != before))?;
    for stream in stage.plan.streams.iter().step_by(2) {
        stage.call(&format!("STREAM.LEADER.STEPDOWN.{stream}"))?;
        pause(Duration::from_secs(1))?;
    }
    Ok(Fault::new("the meta leader and seven stream leaders step down")
        .cause(&["step_down", "elections"], &stage.everywhere()))
}

fn replica_change(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.streams[1];
    stage.edit_stream(stream, &json!({ "num_replicas": 3 }))?;
    confirm("the new replicas are current", || {
        Ok(is_replicated(&stage.call(&format!("STREAM.INFO.{stream}"))?))
    })?;
    Ok(Fault::new(format!("{stream} goes from R1 to R3"))
        .cause(&["replica_change", "stream_edit"], &on_stream(stream)))
}

fn blue_green(stage: &mut Stage) -> Result<Fault> {
    let (service, version) = (stage.plan.services[0], "2.0.0");
    for name in instances(service, version) {
        stage
            .launch(&name, Role::Instance { service, version, handler: Handler::Answer })?
            .wait_successes(1)?;
    }
    pause(Duration::from_secs(15))?;
    for name in instances(service, VERSION) {
        stage.clients.get(&name)?.stop();
    }
    Ok(Fault::new(format!("a blue/green deployment of {service} {version}"))
        .cause(&["deployment", "rollout"], &on_service(service)))
}

fn ephemeral_reader(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.streams[2];
    let body = json!({ "stream_name": stream, "config": { "ack_policy": "explicit" } });
    let info = stage.admin("APP")?.jetstream(&format!("CONSUMER.CREATE.{stream}"), &body)?;
    let consumer = info["name"].as_str().unwrap_or_default().to_owned();
    stage
        .launch("reader", Role::Worker { stream: stream.to_owned(), consumer, acknowledges: true })?
        .wait_successes(10)?;
    Ok(Fault::new(format!("an ephemeral consumer reads {stream}")))
}
