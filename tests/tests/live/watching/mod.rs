//! `hindsight watch` and `hindsight gate` beside a real cluster.

mod hook;
mod names;
mod people;
mod pipelines;
mod secrets;
mod webhook;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::Path;
use std::process::{Command, Output, Stdio};

use nats_hindsight_testkit::{
    PATIENCE, Process, System, V2_15, fetch, free_port, hindsight, wait_until,
};
use nats_hindsight_tests::{released, schema};
use rustix::process::Signal;
use serde_json::Value;

use self::hook::Hook;
use crate::recorder::Any;

const SERVERS: [&str; 3] = ["a1", "a2", "a3"];
/// Short waits, because everything is on this machine.
const SHORT: [&str; 6] = ["--every", "1s", "--timeout", "700ms", "--confirm-after", "300ms"];

fn start() -> Any<System> {
    Ok(System::builder().cluster("A", &SERVERS, V2_15).start()?)
}

fn watch(url: &str, folder: &Path, told: &Path, metrics: &str, hook: &str) -> Any<Process> {
    let mut command = Command::new(hindsight()?);
    command.args(["watch", "--server", url, "--system", "prod", "--format", "jsonl"]).args(SHORT);
    command
        .arg("--out")
        .arg(folder)
        .args(["--metrics", metrics, "--webhook", hook])
        .stdin(Stdio::null());
    command.stdout(File::options().create(true).append(true).open(told)?).stderr(Stdio::null());
    Ok(Process::spawn("watch", &mut command)?)
}

/// How many snapshots are finished. The folder also holds the collector's own files.
fn epochs(folder: &Path) -> usize {
    let files = fs::read_dir(folder).into_iter().flatten().flatten();
    files.filter(|file| file.path().extension().is_some_and(|end| end == "zst")).count()
}

fn events(told: &Path) -> Vec<Value> {
    let text = fs::read_to_string(told).unwrap_or_default();
    // The last line may still be incomplete.
    let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
    lines.map(|line| schema::parse(schema::WATCH, line)).collect()
}

/// Waits until a finding of this check has begun or ended.
fn wait_for(told: &Path, event: &str, code: &str) -> Any<()> {
    Ok(wait_until(&format!("{code} is {event}"), PATIENCE, || {
        let all = events(told);
        let found = all.iter().any(|one| one["event"] == event && one["finding"]["code"] == code);
        if found { Ok(()) } else { Err(format!("{} events", all.len())) }
    })?)
}

/// Ids of findings with the moment of an event.
fn moments(told: &[Value], event: &str, time: &str) -> BTreeSet<(String, String)> {
    let found = told.iter().filter(|one| one["event"] == event).map(|one| &one["finding"]);
    found.map(|finding| moment(finding, time)).collect()
}

fn moment(finding: &Value, time: &str) -> (String, String) {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    (text(&finding["id"]), text(&finding[time]["time"]))
}

fn assert_released_metrics(shown: &str) -> Any<()> {
    for list in released::stored("hindsight.txt").map_err(|error| error.to_string())? {
        for name in
            fs::read_to_string(list)?.lines().filter_map(|item| item.strip_prefix("metric "))
        {
            assert!(shown.contains(&format!("# TYPE {name} ")), "{name} is gone:\n{shown}");
        }
    }
    Ok(())
}

/// The rules and the dashboard name only metrics that are served.
fn assert_monitored_metrics(shown: &str) -> Any<()> {
    for file in ["rules.yaml", "dashboard.json"] {
        let folder = nats_hindsight_testkit::workspace_root().join("docs/deploying/monitoring");
        let text = fs::read_to_string(folder.join(file))?;
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let names: Vec<&str> = words.filter(|word| word.starts_with("hindsight_")).collect();
        assert!(names.len() > 3, "{file}");
        for name in names {
            assert!(shown.contains(&format!("\n{name}{{")), "{file} names {name}:\n{shown}");
        }
    }
    Ok(())
}

#[test]
fn what_watch_tells_is_what_analyze_says() -> Any<()> {
    let mut system = start()?;
    let (folder, said) = (tempfile::tempdir()?, tempfile::tempdir()?);
    let told = said.path().join("told.jsonl");
    let metrics = format!("127.0.0.1:{}", free_port()?);
    let url = system.url("a1", "SYS")?;
    let hook = Hook::default();
    let address = hook.start()?;
    let mut running = watch(&url, folder.path(), &told, &metrics, &address)?;
    wait_until("two epochs are written", PATIENCE, || {
        let count = epochs(folder.path());
        if count >= 2 { Ok(()) } else { Err(format!("{count} epochs")) }
    })?;
    system.kill("a3")?;
    wait_for(&told, "opened", "HINT_001")?;
    let port = metrics.rsplit(':').next().and_then(|port| port.parse().ok()).unwrap_or(0);
    let (_, shown) = fetch(port, "/metrics")?;
    let shown = String::from_utf8_lossy(&shown);
    assert!(shown.contains("check=\"HINT_001\""));
    assert_released_metrics(&shown)?;
    assert_monitored_metrics(&shown)?;
    // The next run goes on from the recordings, and tells nothing twice.
    running.signal(Signal::TERM)?;
    running.wait_exit(PATIENCE)?;
    let mut running = watch(&url, folder.path(), &told, &metrics, &address)?;
    system.start("a3")?;
    wait_for(&told, "closed", "HINT_001")?;
    running.signal(Signal::TERM)?;
    running.wait_exit(PATIENCE)?;

    let mut command = Command::new(hindsight()?);
    let output = command.args(["analyze", "--format", "json"]).arg(folder.path()).output()?;
    let report: Value = serde_json::from_slice(&output.stdout)?;
    let findings = report["systems"][0]["findings"].as_array().ok_or("no findings")?;
    let told = events(&told);
    assert_eq!(hook.posted(), told, "the webhook hears the same");
    let opened: BTreeSet<_> = findings.iter().map(|one| moment(one, "opened")).collect();
    assert_eq!(moments(&told, "opened", "opened"), opened);
    let closed = findings.iter().filter(|one| !one["closed"].is_null());
    let closed: BTreeSet<_> = closed.map(|one| moment(one, "closed")).collect();
    assert_eq!(moments(&told, "closed", "closed"), closed);
    Ok(())
}

#[test]
fn watching_only_an_account_is_never_complete() -> Any<()> {
    let system = System::builder().cluster("A", &["a1"], V2_15).start()?;
    let (folder, port) = (tempfile::tempdir()?, free_port()?);
    let mut command = Command::new(hindsight()?);
    command.args(["watch", "--account-server", &system.url("a1", "APP")?, "--system", "prod"]);
    command.args(["--every", "1s", "--metrics", &format!("127.0.0.1:{port}"), "--out"]);
    command.arg(folder.path()).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let _running = Process::spawn("watch", &mut command)?;
    let shown = wait_until("an epoch is judged", PATIENCE, || {
        let (_, shown) = fetch(port, "/metrics")?;
        let shown = String::from_utf8_lossy(&shown).into_owned();
        if shown.contains("hindsight_complete{") { Ok(shown) } else { Err(shown) }
    })?;
    assert!(shown.contains("hindsight_complete{system=\"prod\"} 0"), "{shown}");
    Ok(())
}

fn gate(url: &str, arguments: &[&str]) -> Any<Command> {
    let mut command = Command::new(hindsight()?);
    command.args(["gate", "--server", url]).args(SHORT).args(arguments).stdin(Stdio::null());
    Ok(command)
}

fn last_line(output: &Output) -> Any<Value> {
    Ok(schema::parse(schema::GATE, str::from_utf8(&output.stdout)?))
}

#[test]
fn a_gate_opens_only_if_everybody_shows_it() -> Any<()> {
    let mut system = start()?;
    let url = system.url("a1", "SYS")?;
    let right = format!("A={V2_15}");
    let output = gate(&url, &["--cluster", &right, "--within", "60s"])?.output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["gate"]), (Some(0), &"passed".into()), "{told}");

    let output = gate(&url, &["--cluster", "A=9.9.9", "--within", "2s"])?.output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["gate"]), (Some(1), &"failed".into()), "{told}");
    let why = told["conditions"][0]["why"].as_str().unwrap_or_default();
    assert!(why.starts_with("cluster A: 0 of 3 servers on 9.9.9, 3 on "), "{why}");

    // Something new that is wrong ends the gate long before its time is over.
    let folder = tempfile::tempdir()?;
    let said = folder.path().join("said");
    let mut waiting = gate(&url, &["--no-new", "warning", "--within", "10m"])?;
    let waiting = waiting.stdout(Stdio::piped()).stderr(File::create(&said)?).spawn()?;
    wait_until("the gate has seen the system", PATIENCE, || {
        let said = fs::read_to_string(&said).unwrap_or_default();
        if said.contains("holds") { Ok(()) } else { Err(said) }
    })?;
    system.kill("a3")?;
    let output = waiting.wait_with_output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["gate"]), (Some(1), &"failed".into()), "{told}");
    Ok(())
}

#[test]
fn a_gate_that_cannot_see_does_not_open() -> Any<()> {
    let mut system = start()?;
    let url = system.url("a1", "SYS")?;
    let folder = tempfile::tempdir()?;
    let mut recording = Command::new(hindsight()?);
    recording.args(["collect", "--server", &url, "--out"]).arg(folder.path());
    assert!(recording.output()?.status.success());
    system.hang("a3")?;
    let before = folder.path().display().to_string();
    let right = format!("A={V2_15}");
    let arguments = ["--cluster", &right, "--baseline", &before, "--within", "2s"];
    let output = gate(&url, &arguments)?.output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["gate"]), (Some(4), &"unknown".into()), "{told}");
    Ok(())
}
