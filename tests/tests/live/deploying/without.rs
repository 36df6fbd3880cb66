//! The commands for users who may not run the binary.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use nats_hindsight_testkit::{System, V2_10, V2_15, free_port, wait_until};
use serde_json::{Value, json};

use crate::deploying::Any;

fn script() -> Any<String> {
    let page = nats_hindsight_testkit::workspace_root().join("docs/recording-without-hindsight.md");
    let page = fs::read_to_string(page)?;
    let (_, block) = page.split_once("```sh\n").ok_or("no script")?;
    Ok(block.split_once("```").ok_or("the script has no end")?.0.to_owned())
}

/// Runs the script in a folder, with these servers in its first line.
fn fetch(home: &Path, servers: &[String]) -> Any<()> {
    let script = script()?;
    let (first, rest) = script.split_once('\n').ok_or("one line only")?;
    assert!(first.starts_with("SERVERS="));
    let path = home.join("fetch.sh");
    fs::write(&path, format!("SERVERS=\"{}\"\n{rest}", servers.join(" ")))?;
    Command::new("sh").arg(&path).current_dir(home).stdin(Stdio::null()).output()?;
    Ok(())
}

/// Without the tool that the page is about, the script cannot work.
fn has_curl() -> bool {
    Command::new("curl").arg("--version").stdout(Stdio::null()).status().is_ok()
}

/// Runs the script against a server and a port without one. Returns the files without a JSON
/// object.
fn fetched(version: &str) -> Any<Vec<String>> {
    let system = System::builder().standalone("a1", version).jetstream().start()?;
    let home = tempfile::tempdir()?;
    let closed = format!("127.0.0.1:{}", free_port()?);
    let monitor = system.monitor_url("a1")?;
    fetch(home.path(), &[monitor.clone(), format!("http://{closed}")])?;
    let errors = fs::read_to_string(home.path().join("captures-errors.txt"))?;
    assert_eq!(errors.lines().filter(|line| line.contains(&closed)).count(), 10, "{errors}");
    let run = fs::read_dir(home.path().join("captures"))?.next().ok_or("no run")??.path();
    let name = monitor.trim_start_matches("http://").replace(':', "_");
    let varz: Value = serde_json::from_slice(&fs::read(run.join(format!("{name}.VARZ.json")))?)?;
    assert_eq!(varz["server_name"], "a1");
    let mut bad = Vec::new();
    let files = fs::read_dir(&run)?.collect::<Result<Vec<_>, _>>()?;
    assert_eq!(files.len(), 10, "one file per endpoint");
    for file in files {
        let text = fs::read_to_string(file.path())?;
        if !serde_json::from_str::<Value>(&text).is_ok_and(|value| value.is_object()) {
            bad.push(format!("{}: {text}", file.path().display()));
        }
    }
    assert_eq!(epochs(&home.path().join("captures"))?, 1, "{version}: one run is one epoch");
    Ok(bad)
}

/// Number of epochs that `hindsight inspect` finds in a folder.
fn epochs(folder: &Path) -> Any<usize> {
    let mut command = Command::new(nats_hindsight_testkit::hindsight()?);
    let output = command.arg("inspect").arg(folder).args(["--format", "json"]).output()?;
    let survey: Value = serde_json::from_slice(&output.stdout)?;
    Ok(survey["epochs"].as_array().map_or(0, Vec::len))
}

#[test]
fn the_script_fetches_every_endpoint() -> Any<()> {
    if !has_curl() {
        return Ok(());
    }
    for version in [V2_10, V2_15] {
        assert_eq!(fetched(version)?, Vec::<String>::new(), "{version}");
    }
    Ok(())
}

/// Runs the script, and returns the exit code and the output of `analyze --require-coverage`.
fn analyzed(servers: &[String]) -> Any<(Option<i32>, String)> {
    let home = tempfile::tempdir()?;
    fetch(home.path(), servers)?;
    let mut command = Command::new(nats_hindsight_testkit::hindsight()?);
    command.arg("analyze").arg(home.path().join("captures"));
    let output = command.args(["--full", "--require-coverage", "--fail-on", "never"]).output()?;
    Ok((output.status.code(), String::from_utf8([output.stdout, output.stderr].concat())?))
}

#[test]
fn the_script_gives_a_complete_epoch_of_a_cluster() -> Any<()> {
    if !has_curl() {
        return Ok(());
    }
    for version in [V2_10, V2_15] {
        let names = ["a1", "a2", "a3"];
        let system = System::builder().cluster("A", &names, version).jetstream().start()?;
        let mut client = system.client("a1", "APP")?;
        client.subscribe("work")?;
        client
            .add_stream(&json!({ "name": "ORDERS", "subjects": ["orders"], "num_replicas": 3 }))?;
        let urls =
            names.iter().map(|name| system.monitor_url(name)).collect::<Result<Vec<_>, _>>()?;
        // Leaders are elected and round trips are measured a moment after the start.
        wait_until("the epoch is complete", Duration::from_mins(1), || {
            match analyzed(&urls).map_err(|error| error.to_string())? {
                (Some(0), report) if report.starts_with("Read 30 files: 1 epoch") => Ok(()),
                (_, report) => Err(format!("{version}: {report}")),
            }
        })?;
        let (code, report) = analyzed(&urls[..2])?;
        assert!(report.starts_with("a3 is not included. 2 of 3 servers were checked."), "{report}");
        assert!(code == Some(4) && !report.contains("did not answer"), "{report}");
    }
    Ok(())
}
