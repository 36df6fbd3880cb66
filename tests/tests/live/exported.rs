//! `hindsight export` of a server that reported the same things to several users.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::{PATIENCE, Stranger, System, V2_15, hindsight, wait_until};
use serde_json::Value;

use crate::recorder::Any;

fn run(folder: &Path, arguments: &[&str]) -> Any<()> {
    let output = Command::new(hindsight()?).current_dir(folder).args(arguments).output()?;
    assert!(output.status.success(), "{output:?}");
    Ok(())
}

fn table(folder: &Path, name: &str) -> Any<Vec<Value>> {
    let text = fs::read_to_string(folder.join(format!("tables/{name}.jsonl")))?;
    Ok(text.lines().map(serde_json::from_str).collect::<Result<_, _>>()?)
}

#[test]
fn what_several_users_listed_is_exported_once() -> Any<()> {
    let system = System::builder().standalone("s1", V2_15).jetstream().start()?;
    let _worker = Stranger::new("APP", "s1", "worker").ignores("work").connect(&system)?;
    system.client("s1", "APP")?.request("$JS.API.STREAM.CREATE.S", r#"{"name":"S"}"#, PATIENCE)?;
    wait_until("a connection is closed", PATIENCE, || {
        let closed =
            system.monitor("s1", "/connz?state=closed").map_err(|error| error.to_string())?;
        if closed["total"].as_u64() > Some(0) { Ok(()) } else { Err(closed.to_string()) }
    })?;
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let (sys, app) = (system.url("s1", "SYS")?, system.url("s1", "APP")?);
    let ways = ["--server", &sys, "--account-server", &app, "--http", &system.monitor_url("s1")?];
    run(folder, &[&["collect", "--profile", "full", "--out", "epochs"], &ways[..]].concat())?;
    run(folder, &["export", "epochs", "--format", "jsonl", "--out", "tables"])?;

    for name in ["connections", "closed_connections"] {
        let rows = table(folder, name)?;
        let ids: BTreeSet<u64> = rows.iter().filter_map(|row| row["id"].as_u64()).collect();
        assert!(!ids.is_empty() && ids.len() == rows.len(), "{name}: {rows:#?}");
    }
    let connections = table(folder, "connections")?;
    let worker = connections.iter().find(|row| row["name"] == "worker").ok_or("no worker")?;
    assert_eq!(worker["account"], "APP");
    assert!(worker["subjects"].to_string().contains("work"), "{worker}");
    for name in ["servers", "streams"] {
        assert_eq!(table(folder, name)?.len(), 1, "{name}");
    }
    Ok(())
}
