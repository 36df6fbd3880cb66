//! prometheus-nats-exporter at a pinned version, run as the Helm chart of NATS runs it.

use std::net::{Ipv4Addr, TcpStream};
use std::path::PathBuf;
use std::process::Command;

use crate::error::Result;
use crate::go::GoProgram;
use crate::ports::free_port;
use crate::process::{Process, tail_of_file};
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;

pub(super) const VERSION: &str = "0.20.2";

const PROGRAM: GoProgram = GoProgram {
    project: "prometheus-nats-exporter",
    package: "github.com/nats-io/prometheus-nats-exporter",
};

const HELM_FLAGS: [&str; 7] =
    ["-connz", "-routez", "-subz", "-varz", "-prefix=nats", "-use_internal_server_id", "-jsz=all"];

/// The binary of the exporter, built if it is missing. That takes a minute or two.
pub fn exporter_binary() -> Result<PathBuf> {
    PROGRAM.binary(VERSION)
}

pub(super) struct Exporter {
    pub(super) port: u16,
    pub(super) process: Process,
}

impl Exporter {
    pub(super) fn start(system: &System, server: &str) -> Result<Self> {
        let port = free_port()?;
        let mut command = Command::new(exporter_binary()?);
        command.args(["-addr=127.0.0.1", &format!("-port={port}")]).args(HELM_FLAGS);
        if system.plan.servers.iter().any(|server| server.hub.is_some()) {
            command.arg("-leafz");
        }
        if system.plan.clusters().len() > 1 {
            command.arg("-gatewayz");
        }
        command.arg(system.monitor_url(server)?);
        let name = format!("the exporter of {server}");
        let log = system.servers[system.index(server)?].folder.join("exporter.log");
        let process = Process::spawn_logged(&name, &mut command, &log)?;
        wait_until(&format!("{name} listens"), PATIENCE, || {
            TcpStream::connect((Ipv4Addr::LOCALHOST, port)).map_err(|_| tail_of_file(&log))
        })?;
        Ok(Self { port, process })
    }
}
