//! Faults of server processes.

use std::process::Command;
use std::time::Duration;

use super::{Kind, Needs, on_server};
use crate::drill::clients::Role;
use crate::drill::stage::Stage;
use crate::drill::truth::{Fault, Subject};
use crate::drill::workload::{UPLOADS, publisher};
use crate::error::Result;
use crate::process::run;
use crate::wait::pause;

pub(super) const KINDS: &[Kind] = &[
    Kind::incident("crash-loop", &[crash_loop]),
    Kind::incident("descriptors-exhausted", &[descriptors_exhausted]),
    Kind::incident("server-frozen", &[frozen]),
    Kind::incident("server-killed", &[killed]),
    Kind::incident("majority-killed", &[majority_killed]).needs(Needs::Servers(3)),
    Kind::incident("short-pause", &[short_pause]).lasts(40),
];

pub(super) fn killed(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.kill(server)?;
    stage.clients.get(&publisher(UPLOADS))?.wait_failures(2)?;
    Ok(Fault::new(format!("{server} is killed")).cause(&["server_down"], &on_server(server)))
}

fn majority_killed(stage: &mut Stage) -> Result<Fault> {
    let servers = [&stage.plan.server, stage.plan.bystander()];
    servers.iter().try_for_each(|server| stage.system.kill(server))?;
    stage.clients.get(&publisher(stage.plan.streams[0]))?.wait_failures(5)?;
    Ok(Fault::new(format!("{} are killed", servers.join(" and ")))
        .cause(&["server_down"], &servers.map(|server| Subject::new("server", server))))
}

fn frozen(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.hang(server)?;
    stage.wait_no_route(stage.plan.bystander(), server)?;
    Ok(Fault::new(format!("{server} freezes"))
        .cause(&["server_hung", "server_down", "server_unreachable"], &on_server(server)))
}

fn short_pause(stage: &mut Stage) -> Result<Fault> {
    let server = stage.meta_leader()?;
    stage.system.hang(&server)?;
    pause(Duration::from_secs(12))?;
    stage.system.resume(&server)?;
    stage.wait_logged(&server, "new metadata leader")?;
    Ok(Fault::new(format!("the meta leader {server} freezes for 12 s")).cause(
        &["server_hung", "server_down", "server_unreachable", "server_stall", "elections"],
        &on_server(&server),
    ))
}

fn crash_loop(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    for _ in 0..4 {
        stage.system.kill(server)?;
        pause(Duration::from_secs(4))?;
        stage.system.start(server)?;
        pause(Duration::from_secs(9))?;
    }
    Ok(Fault::new(format!("{server} crashes four times"))
        .cause(&["restart_loop", "restart", "server_down"], &on_server(server)))
}

fn descriptors_exhausted(stage: &mut Stage) -> Result<Fault> {
    let server = stage.plan.server.clone();
    let index = stage.system.index(&server)?;
    let pid = stage.system.process(index)?.id();
    run("prlimit", Command::new("prlimit").args(["--nofile=96", &format!("--pid={pid}")]))?;
    let role = Role::Connector { every: Duration::from_millis(150), leaks: true };
    stage.launch_on(std::slice::from_ref(&server), "device-gateway", role)?;
    stage.wait_logged(&server, "too many open files")?;
    Ok(Fault::new(format!("new connections use up the file descriptors of {server}"))
        .cause(&["connection_surge", "connection_limit"], &on_server(&server)))
}
