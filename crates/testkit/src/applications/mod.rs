//! Records a healthy system that the official client libraries use. `applications/README.md` describes the workload.

mod bench;
mod programs;
mod running;
mod topology;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::json;

pub use programs::Programs;
use running::Running;
use topology::Topology;

use crate::error::{Result, io, io_at};
use crate::process::live_for;
use crate::scenario::gatherer::Gatherer;
use crate::system::{PATIENCE, System};
use crate::wait::wait_until;

/// The file that marks a complete run, with its release and the work that the clients did.
pub const SUMMARY: &str = "workload.json";

/// The folders of a run that are analyzed together. `standard` and `full` are recordings with these profiles.
pub const INPUTS: [&[&str]; 6] = [
    &["standard"],
    &["full"],
    &["logs"],
    &["archive"],
    &["standard", "logs"],
    &["full", "logs", "archive"],
];

/// The checks for advisories, end of support and known defects. What they say of an old release is true.
pub const RELEASE_CHECKS: [&str; 3] = ["HINT_029", "HINT_030", "HINT_031"];

/// Time between two epochs.
const EVERY: Duration = Duration::from_secs(30);

/// Time to start, and to end.
const MARGIN: Duration = Duration::from_mins(10);

/// One run on one release of nats-server.
#[derive(Debug)]
pub struct Run<'a> {
    /// A pinned release.
    pub version: &'a str,
    /// How long to record.
    pub duration: Duration,
    /// The binary that records.
    pub hindsight: &'a Path,
    /// A new folder for the recordings, logs and archive.
    pub folder: &'a Path,
}

impl Run<'_> {
    /// Fails if a client fails or gets nothing done, because such a system was not healthy.
    pub fn record(&self, programs: &Programs) -> Result<()> {
        fs::create_dir(self.folder).map_err(io_at("cannot create", self.folder))?;
        let logs = self.folder.join("logs");
        for folder in [&logs, &self.folder.join("archive")] {
            fs::create_dir(folder).map_err(io_at("cannot create", folder))?;
        }
        live_for(self.duration + MARGIN);
        let topology = Topology::start(self.version)?;
        let mut clients = Vec::new();
        let outcome = self.drive(programs, &topology, &mut clients);
        // While the clients still run, and also after a failure, which the logs may explain.
        topology.system.save_logs(&logs)?;
        outcome?;
        let mut work = BTreeMap::new();
        for client in &clients {
            work.insert(client.name, client.work_done()?);
        }
        let minutes = self.duration.as_secs() / 60;
        let summary = json!({ "nats-server": self.version, "minutes": minutes, "work": work });
        let path = self.folder.join(SUMMARY);
        fs::write(&path, format!("{summary:#}\n")).map_err(io_at("cannot write", &path))
    }

    fn drive(
        &self,
        programs: &Programs,
        topology: &Topology,
        clients: &mut Vec<Running>,
    ) -> Result<()> {
        let system = &topology.system;
        for mut program in programs.clients() {
            program.command.envs(topology.environment(program.server)?);
            let mut client = Running::start(program.name, &mut program.command)?;
            client.wait_ready()?;
            clients.push(client);
        }
        let began = Instant::now();
        let collectors = [self.collect(system, "standard")?, self.collect(system, "full")?];
        let scratch = tempfile::tempdir().map_err(io("no temporary folder"))?;
        bench::run(&programs.nats, system, scratch.path())?;
        // Before the last epochs, so that these also show what gathering does to the servers.
        supervise(clients, began + self.duration.saturating_sub(EVERY * 3 / 2))?;
        let archive = self.folder.join("archive");
        Gatherer::new(&programs.nats, false, &archive, scratch.path())?.gather(system, "a1", 1)?;
        supervise(clients, began + self.duration)?;
        collectors.into_iter().try_for_each(Running::finish)
    }

    fn collect(&self, system: &System, profile: &str) -> Result<Running> {
        let epochs = self.duration.as_secs() / EVERY.as_secs() + 1;
        let mut command = Command::new(self.hindsight);
        command.env_clear().current_dir(self.folder);
        command.args(["collect", "--system", "shop", "--server", &system.url("a1", "SYS")?]);
        command.args(["--account-server", &system.url("a1", "APP")?]);
        command.args(["--every", &format!("{}s", EVERY.as_secs()), "--count", &epochs.to_string()]);
        command.args(["--profile", profile, "--out", profile]);
        Running::start("hindsight collect", &mut command)
    }
}

/// Waits until a time, and fails as soon as a client ends.
fn supervise(clients: &mut [Running], until: Instant) -> Result<()> {
    let limit = until.saturating_duration_since(Instant::now()) + PATIENCE;
    wait_until("the time is up", limit, || {
        let alive = clients.iter_mut().try_for_each(Running::check_alive);
        if alive.is_err() || Instant::now() >= until {
            Ok(alive)
        } else {
            Err("it is not".to_owned())
        }
    })?
}
