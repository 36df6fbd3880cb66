//! A real cluster with a mark in everything that can be named, recorded with `--redact` and redacted afterwards.

use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::{Account, PATIENCE, Stranger, System, User, V2_15, hindsight};
use serde_json::json;

use crate::recorder::Any;

const MARK: &str = "marked";

fn run(folder: &Path, arguments: &[&str]) -> Any<String> {
    let output = Command::new(hindsight()?).current_dir(folder).args(arguments).output()?;
    assert!(matches!(output.status.code(), Some(0 | 1 | 4)), "{output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

/// The names and the unpacked bytes of all files in a folder.
fn content(folder: &Path) -> Any<String> {
    let mut all = String::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        all += &entry.file_name().to_string_lossy();
        if entry.path().is_dir() {
            all += &content(&entry.path())?;
            continue;
        }
        let bytes = fs::read(entry.path())?;
        all += &String::from_utf8_lossy(&bytes);
        all += &String::from_utf8_lossy(&zstd::decode_all(&bytes[..]).unwrap_or_default());
    }
    Ok(all.to_lowercase())
}

#[test]
fn no_mark_is_left_in_any_byte() -> Any<()> {
    let (account, server) = ("MARKED_ACCOUNT", "marked-1");
    let system = System::builder()
        .cluster("markedcluster", &[server, "marked-2", "marked-3"], V2_15)
        .extra("trace: true, server_tags: [markedtag], server_metadata: {markedkey: markedvalue}")
        .account(Account::with(account, User::new("markeduser", "markedpassword")))
        .start()?;
    let stranger =
        Stranger::new(account, server, "marked client").library("markedlang", "1.0.0-marked");
    let stranger = stranger.serves("markedservice", "markedid", "1.2.3-marked", "marked text");
    let _present = stranger.ignores("marked.subject.*").connect(&system)?;
    system.client(server, account)?.publish_header("marked.subject.1", "Marked-Name: marked")?;
    let sys = system.url(server, "SYS")?;
    let own = sys.replace("sys:sys@", "markeduser:markedpassword@");
    let ways = ["--server", &sys, "--account-server", &own, "--http", &system.monitor_url(server)?];
    leaves_no_mark(&system, &ways, &["markedtag", "markedvalue", "marked-name", "markedservice"])
}

#[test]
fn no_mark_of_a_stream_or_a_consumer_is_left() -> Any<()> {
    let system = System::builder().standalone("marked", V2_15).jetstream().start()?;
    let (mut client, metadata) =
        (system.client("marked", "APP")?, json!({"markedkey": "marked value"}));
    let stream = json!({
        "name": "KV_marked", "subjects": ["$KV.marked.>"], "description": "a marked stream", "metadata": metadata,
        "republish": {"src": "$KV.marked.>", "dest": "markedcopy.>"},
    });
    client.add_stream(&stream)?;
    let config = json!({
        "durable_name": "markedconsumer", "ack_policy": "explicit", "description": "marked", "metadata": metadata,
        "filter_subject": "$KV.marked.markedkey", "deliver_subject": "markedinbox", "deliver_group": "markedgroup",
    });
    let request = json!({"stream_name": "KV_marked", "config": config}).to_string();
    client.request(
        "$JS.API.CONSUMER.DURABLE.CREATE.KV_marked.markedconsumer",
        &request,
        PATIENCE,
    )?;
    let marks = ["a marked stream", "marked value", "markedcopy", "markedgroup"];
    leaves_no_mark(&system, &["--server", &system.url("marked", "SYS")?], &marks)
}

/// `marks` have to be in the original, which also has the logs of the servers.
fn leaves_no_mark(system: &System, ways: &[&str], marks: &[&str]) -> Any<()> {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let collect = [
        &["collect", "--profile", "full", "--system", "markedsystem", "--collector-id", MARK],
        ways,
    ]
    .concat();
    run(folder, &[&collect[..], &["--out", "plain"]].concat())?;
    run(
        folder,
        &[
            &collect[..],
            &["--out", "live", "--redact", "--key", "key", "--every", "1s", "--count", "2"],
        ]
        .concat(),
    )?;
    system.save_logs(&folder.join("plain"))?;
    run(folder, &["redact", "plain", "--out", "copy", "--key", "key", "--map", "map"])?;
    let original = content(&folder.join("plain"))?;
    for mark in marks {
        assert!(original.contains(mark), "{mark}");
    }
    for out in ["live", "copy"] {
        let content = content(&folder.join(out))?;
        assert!(content.contains("\"redacted\"") && !content.contains(MARK), "{out}");
        // One key gives the same pseudonyms, so the map of the copy also fits what was recorded live.
        let report = run(folder, &["analyze", out, "--names", "map"])?;
        assert!(report.contains("markedsystem") && report.contains("names are"), "{report}");
    }
    Ok(())
}
