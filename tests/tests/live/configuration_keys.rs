//! The table of configuration keys, compared with what `nats-server -t` accepts.

use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_model::conf::key_samples;
use nats_hindsight_testkit::{V2_15, server_binary};

/// How the server refuses a key or a type. Samples may fail for other reasons, such as an invalid nkey.
const REFUSALS: [&str; 8] = [
    "unknown field",
    "unsupported field",
    "interface conversion",
    "unsupported type",
    "wrong type",
    ", got ",
    "config, expected",
    "parse error",
];

/// Keys that the pinned release refuses. All but `ocsp.urls`, which no file can set, came later.
const REFUSED: &[&str] = &[
    "allowed_algorithms",
    "allowed_algorithms.*",
    "gateway.ping_interval",
    "gateway.ping_max",
    "leafnodes.ping_interval",
    "leafnodes.ping_max",
    "max_connect_line",
    "ocsp.allowed_clockskew",
    "ocsp.urls",
    "ocsp.urls.*",
];

#[test]
fn the_server_knows_the_declared_keys_and_their_types() {
    let server = server_binary(V2_15).unwrap();
    let folder = tempfile::tempdir().unwrap();
    assert!(refuses(&server, folder.path(), "no_such_key: 1\n"));
    assert!(refuses(&server, folder.path(), "port: 'a'\n"));
    let mut refused: Vec<_> = key_samples()
        .iter()
        .filter(|it| refuses(&server, folder.path(), &it.text))
        .map(|it| it.key)
        .collect();
    refused.sort_unstable();
    refused.dedup();
    assert_eq!(refused, REFUSED);
}

fn refuses(server: &Path, folder: &Path, text: &str) -> bool {
    fs::write(folder.join("sample.conf"), text).unwrap();
    let output = Command::new(server)
        .args(["-t", "-c", "sample.conf"])
        .current_dir(folder)
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&output.stderr).to_lowercase();
    REFUSALS.iter().any(|it| errors.contains(it)) && !errors.contains("valid public")
}
