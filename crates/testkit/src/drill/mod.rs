//! Drills: an incident or a routine operation on real servers under traffic, recorded together with
//! the truth about what was injected.

mod clients;
mod flaws;
mod kinds;
mod plan;
mod stage;
mod truth;
mod workload;

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use jiff::Timestamp;

pub use kinds::{Kind, kinds};
pub use plan::Plan;
use stage::Stage;
pub use truth::{Fault, Signature, Subject, Truth};

use crate::error::{Result, io_at};
use crate::process::Process;
use crate::system::PATIENCE;
use crate::wait::pause;

/// The file with the [`Truth`] of a drill. It is written last, so it marks a complete drill.
pub const TRUTH: &str = "truth.json";
/// The folder with the epochs of a drill.
pub const RECORDING: &str = "recording";
/// The folder with the server logs of a drill.
pub const LOGS: &str = "logs";
/// The folder with the history that Prometheus has of a drill, if Prometheus is installed.
pub const METRICS: &str = "metrics";

/// Long enough for the chronic flaws to show in the first epoch.
const WARM_UP: Duration = Duration::from_secs(8);

/// The recording goes on for at least this long after the last step took effect.
const AFTERMATH: Duration = Duration::from_secs(20);

/// Runs a drill into a new folder. Fails if the injection had no effect, and then leaves no truth.
pub fn run(plan: &Plan, hindsight: &Path, folder: &Path) -> Result<()> {
    let logs = folder.join(LOGS);
    for new in [folder, &logs] {
        fs::create_dir(new).map_err(io_at("cannot create", new))?;
    }
    let mut stage = Stage::start(plan)?;
    let truth = perform(&mut stage, hindsight, folder);
    stage.system.save_logs(&logs)?;
    let path = folder.join(TRUTH);
    fs::write(&path, format!("{:#}\n", serde_json::json!(truth?)))
        .map_err(io_at("cannot write", &path))
}

fn perform(stage: &mut Stage, hindsight: &Path, folder: &Path) -> Result<Truth> {
    let plan = stage.plan.clone();
    workload::start(stage)?;
    let chronic = plan.flaws.iter().map(|flaw| flaw.plant(stage)).collect::<Result<_>>()?;
    pause(WARM_UP)?;
    let begin = Timestamp::now();
    let mut collector = collect(stage, hindsight, folder)?;
    pause(plan.onset)?;
    stage.clients.take_failures();
    let end = Instant::now() + plan.kind.duration;
    let mut injected = Vec::new();
    for step in plan.kind.steps {
        let at = Some(Timestamp::now().to_string());
        injected.push(Fault { at, ..step(stage)? });
    }
    pause(end.saturating_duration_since(Instant::now()).max(AFTERMATH))?;
    collector.terminate(PATIENCE)?;
    if let Some(monitoring) = &stage.monitoring {
        monitoring.prometheus.save(begin, &folder.join(METRICS))?;
    }
    Ok(Truth {
        seed: plan.seed,
        kind: plan.kind.name.to_owned(),
        system: plan.to_string(),
        routine: plan.kind.routine,
        injected,
        chronic,
        failed_requests: stage.clients.take_failures(),
    })
}

fn collect(stage: &Stage, hindsight: &Path, folder: &Path) -> Result<Process> {
    let urls = |account| -> Result<String> {
        let servers = stage.plan.servers_for("collector");
        let urls = servers.iter().map(|server| stage.system.url(server, account));
        Ok(urls.collect::<Result<Vec<_>>>()?.join(","))
    };
    start_collector(
        hindsight,
        folder,
        &["--server", &urls("SYS")?, "--account-server", &urls("APP")?],
    )
}

/// Records into [`RECORDING`] until the process is ended.
pub(crate) fn start_collector(hindsight: &Path, folder: &Path, logins: &[&str]) -> Result<Process> {
    let mut command = Command::new(hindsight);
    command.env_clear().current_dir(folder);
    command.args(["collect", "--system", "prod", "--every", "5s", "--out", RECORDING]);
    command.args(logins);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    Process::spawn("hindsight collect", &mut command)
}
