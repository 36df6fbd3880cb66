//! `HINT_017`: a stream that lost a member to `peer-remove`, and the steps that give it back.

use std::path::Path;

use nats_hindsight_testkit::{Client, PATIENCE, System, V2_12, wait_until};
use serde_json::{Value, json};

use super::{judge, nats, record_system, told};

/// Waits until the leader of the stream has this many members and all of them are current. Returns a follower.
fn wait_for_members(client: &mut Client, count: usize) -> String {
    let wait = wait_until("the stream has its members", PATIENCE, || {
        let info =
            client.jetstream("STREAM.INFO.ORDERS", &Value::Null).map_err(|e| e.to_string())?;
        let peers = info["cluster"]["replicas"].as_array().cloned().unwrap_or_default();
        let is_ready = peers.len() + 1 == count && peers.iter().all(|peer| peer["current"] == true);
        let follower = peers.first().and_then(|peer| peer["name"].as_str()).unwrap_or_default();
        is_ready.then(|| follower.to_owned()).ok_or_else(|| info["cluster"].to_string())
    });
    wait.unwrap()
}

fn scale(url: &str, folder: &Path, client: &mut Client, replicas: usize) {
    let edit = ["stream", "edit", "ORDERS", "--force", "--replicas", &replicas.to_string()];
    let output = nats(url, folder, &edit);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    wait_for_members(client, replicas);
}

#[test]
fn a_removed_peer_without_a_spare_server_is_found_and_the_advice_replaces_it() {
    let system =
        System::builder().cluster("A", &["a1", "a2", "a3"], V2_12).jetstream().start().unwrap();
    let (url, folder) = (system.url("a1", "APP").unwrap(), tempfile::tempdir().unwrap());
    let mut client = system.client("a1", "APP").unwrap();
    client
        .add_stream(&json!({ "name": "ORDERS", "subjects": ["orders"], "num_replicas": 3 }))
        .unwrap();
    let follower = wait_for_members(&mut client, 3);
    client.store("orders", "first").unwrap();
    let verdicts = || judge(record_system(&system, "a1").path(), &["HINT_017"]);
    assert_eq!(verdicts().verdicts("HINT_017", "APP/ORDERS"), ["ok"]);

    let removal =
        nats(&url, folder.path(), &["stream", "cluster", "peer-remove", "ORDERS", &follower, "-f"]);
    assert!(String::from_utf8_lossy(&removal.stderr).contains("peer remap failed"), "{removal:?}");
    wait_for_members(&mut client, 2);
    wait_until("the removed server has dropped its replica", PATIENCE, || {
        let jsz = system.monitor(&follower, "/jsz").map_err(|error| error.to_string())?;
        (jsz["streams"] == 0).then_some(()).ok_or_else(|| jsz["streams"].to_string())
    })
    .unwrap();
    let judged = verdicts();
    assert_eq!(judged.finding("HINT_017", "APP/ORDERS").details["missing"], 1);
    assert!(told(&judged, "HINT_017", "APP/ORDERS").contains("--replicas=2"));

    let archive = tempfile::tempdir().unwrap();
    let file = archive.path().join("audit.zip");
    let gather = ["audit", "gather", "--no-server-profiles", "--output", file.to_str().unwrap()];
    let output = nats(&system.url("a1", "SYS").unwrap(), folder.path(), &gather);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(
        judge(archive.path(), &["HINT_017"]).verdicts("HINT_017", "APP/ORDERS"),
        ["finding"]
    );

    for replicas in [2, 3] {
        scale(&url, folder.path(), &mut client, replicas);
    }
    assert_eq!(verdicts().verdicts("HINT_017", "APP/ORDERS"), ["ok"]);
    // This is how the page of `JETSTREAM_013` rebuilds replicas without a spare server.
    for replicas in [1, 3] {
        scale(&url, folder.path(), &mut client, replicas);
    }
    let info = client.jetstream("STREAM.INFO.ORDERS", &Value::Null).unwrap();
    assert_eq!(info["state"]["messages"], 1);
}
