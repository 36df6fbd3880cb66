//! Faults of routes, gateways and leaf connections.

use std::time::Duration;

use super::{Kind, Needs, on_server};
use crate::drill::stage::{Stage, confirm};
use crate::drill::truth::{Fault, Subject};
use crate::drill::workload::REMOTE_PUBLISHER;
use crate::error::Result;
use crate::proxy::Impairment;
use crate::wait::pause;

pub(super) const KINDS: &[Kind] = &[
    Kind::incident("server-cut-off", &[server_cut_off]).needs(Needs::Proxies).lasts(75),
    Kind::incident("link-cut", &[link_cut]).needs(Needs::Proxies),
    Kind::incident("slow-routes", &[slow_routes]).needs(Needs::Proxies),
    Kind::incident("gateway-cut", &[gateway_cut]).needs(Needs::Gateway),
    Kind::incident("leaf-cut", &[leaf_cut]).needs(Needs::Leaf),
];

fn server_cut_off(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.impair_routes(server, Some(Impairment::Cut))?;
    stage.wait_no_route(stage.plan.bystander(), server)?;
    pause(Duration::from_secs(25))?;
    stage.system.impair_routes(server, None)?;
    stage.system.wait_ready()?;
    Ok(Fault::new(format!("{server} is cut off from its peers for a while"))
        .cause(&["server_isolated"], &on_server(server)))
}

fn link_cut(stage: &mut Stage) -> Result<Fault> {
    let (one, other) = (stage.plan.server.as_str(), stage.plan.bystander());
    stage.system.cut_route(one, other)?;
    stage.wait_no_route(one, other)?;
    let ends = [one, other].map(|server| Subject::new("server", server));
    Ok(Fault::new(format!("the link between {one} and {other} is cut"))
        .cause_with_all(&["link_cut", "route_missing"], &ends))
}

fn slow_routes(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.impair_routes(server, Some(Impairment::Delay(Duration::from_millis(300))))?;
    confirm("a route has a high RTT", || {
        let routez = stage.system.monitor(server, "/routez")?;
        let rtt = routez["routes"][0]["rtt"].as_str().unwrap_or_default();
        Ok(rtt.parse::<jiff::SignedDuration>().is_ok_and(|rtt| rtt.as_millis() >= 600))
    })?;
    Ok(Fault::new(format!("the routes of {server} have an RTT of 600 ms"))
        .cause(&["latency"], &on_server(server)))
}

fn gateway_cut(stage: &mut Stage) -> Result<Fault> {
    for server in stage.system.names() {
        stage.system.proxies(server)?.gateway.impair("", Some(Impairment::Cut));
    }
    stage.clients.get(REMOTE_PUBLISHER)?.wait_failures(5)?;
    let ends = [stage.plan.cluster, stage.plan.site];
    Ok(Fault::new(format!("the gateway between {} is cut", ends.join(" and ")))
        .cause(&["gateway_down"], &ends.map(|end| Subject::new("gateway", end)))
        .cause(&["gateway_down"], &stage.everywhere()))
}

fn leaf_cut(stage: &mut Stage) -> Result<Fault> {
    for server in &stage.plan.servers {
        stage.system.proxies(server)?.leaf.impair("", Some(Impairment::Cut));
    }
    stage.clients.get(REMOTE_PUBLISHER)?.wait_failures(5)?;
    let leaf = stage.plan.site;
    Ok(Fault::new(format!("the leaf node {leaf} is cut off")).cause(
        &["leaf_down", "server_isolated"],
        &[Subject::new("leaf_node", leaf), Subject::new("server", leaf)],
    ))
}
