//! Verdicts and advice, tried against real servers and the real `nats` tool.

mod account_limits;
mod connections;
mod expiry;
mod old_servers;
mod replicas;

use std::path::Path;
use std::process::{Command, Output, Stdio};

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry;
use nats_hindsight_testkit::{System, nats_binary};
use nats_hindsight_tests::recording::open_folder;
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use tempfile::TempDir;

use crate::recorder::Recorder;

/// Records one epoch into a new folder. The time-out is long because the machine may be busy.
fn record(source: [&str; 2]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let mut collect = Recorder::bare(&source).unwrap();
    let output = collect.args(["--timeout", "30s", "--out"]).arg(folder.path()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    folder
}

/// Records one epoch through the system account.
fn record_system(system: &System, server: &str) -> TempDir {
    record(["--server", &system.url(server, "SYS").unwrap()])
}

/// Records one epoch through the monitoring port of a server.
fn record_http(system: &System, server: &str) -> TempDir {
    record(["--http", &system.monitor_url(server).unwrap()])
}

fn judge(folder: &Path, codes: &[&str]) -> Judged {
    let checks = codes.iter().map(|code| registry::find(code).unwrap()).collect();
    judge_opened(&open_folder(folder), Options { checks, ..Options::default() })
}

/// The part of the report about one finding, as JSON text.
fn told(judged: &Judged, code: &str, subject: &str) -> String {
    serde_json::to_string(judged.finding(code, subject)).unwrap()
}

/// Runs the `nats` tool against a URL, in a folder and without the settings of the user.
pub(crate) fn nats(url: &str, folder: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(nats_binary().unwrap());
    command.env_clear().env("HOME", folder).env("XDG_CONFIG_HOME", folder).current_dir(folder);
    command.args(["--server", url, "--timeout", "30s"]).args(arguments);
    command.stdin(Stdio::null()).output().unwrap()
}
