//! A small volume for the JetStream files of a server, so that its disk can really be full.
//!
//! It is a tmpfs in the server's own mount namespace (Linux), and disappears with the process.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::os::unix::process::CommandExt;
use std::process::Command;

use crate::error::{KitError, Result, io};
use crate::plan::ServerPlan;
use crate::servers::server_binary;
use crate::system::System;

/// The command that starts a server, on its volume if it has one.
pub(crate) fn server_command(plan: &ServerPlan) -> Result<Command> {
    let binary = server_binary(&plan.version)?;
    let Some(size) = plan.volume else {
        let mut command = Command::new(binary);
        command.arg0("nats-server");
        return Ok(command);
    };
    let mount = format!("mkdir -p store && mount -t tmpfs -o size={size}m tmpfs store");
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--mount", "bash", "-c"]);
    command.arg(format!(r#"{mount} && exec -a nats-server "$0" "$@""#)).arg(binary);
    Ok(command)
}

impl System {
    /// Fills the volume of a server with a file that is not JetStream's.
    pub(crate) fn fill_volume(&mut self, server: &str) -> Result<()> {
        let index = self.index(server)?;
        let missing = || KitError::Plan(format!("the server {server} has no volume"));
        let size = self.plan.servers[index].volume.ok_or_else(missing)?;
        let path = format!("/proc/{}/cwd/store/backup.tar", self.process(index)?.id());
        let mut file = File::create(path).map_err(io("filling a volume"))?;
        match io::copy(&mut io::repeat(0).take(u64::from(size) << 20), &mut file) {
            Err(error) if error.kind() == ErrorKind::StorageFull => Ok(()),
            other => Err(KitError::Plan(format!("the volume of {server} is not full: {other:?}"))),
        }
    }
}
