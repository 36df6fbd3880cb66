//! Faults of running systems while the collector works, and its behaviour.

mod credentials;
mod disk;
mod endings;
mod endurance;
mod growth;
mod links;
mod mid_epoch;
mod own_server;
pub(crate) mod process;
mod slow;

use std::ffi::OsStr;
use std::panic::resume_unwind;
use std::process::Command;
use std::thread;

use nats_hindsight_testkit::{V2_10, V2_15};

use crate::recorder::{Any, Recorder};

/// The oldest and the newest line of servers.
const VERSIONS: [&str; 2] = [V2_10, V2_15];

/// A run in which no request may time out, however long the test holds it, for example to start a
/// server. Even the first attempt, a quarter of the timeout, outlasts the test.
fn patient<S: AsRef<OsStr>>(recorder: &Recorder, args: &[S]) -> Any<Command> {
    let mut command = Recorder::bare(args)?;
    command.arg("--out").arg(recorder.folder.path());
    command.args(["--timeout", "4m", "--confirm-after", "300ms"]);
    Ok(command)
}

/// Runs a test with each version in parallel, because tests mostly wait.
fn with_each(test: impl Fn(&'static str) -> Any<()> + Sync) -> Any<()> {
    thread::scope(|scope| {
        let test = &test;
        let run = |version| scope.spawn(move || test(version).map_err(|error| error.to_string()));
        for (version, run) in VERSIONS.map(|version| (version, run(version))) {
            match run.join() {
                Ok(result) => result.map_err(|error| format!("{version}: {error}"))?,
                Err(panic) => resume_unwind(panic),
            }
        }
        Ok(())
    })
}
