//! Whether a real server runs a file, by its VARZ and by its log.

use std::fs;
use std::process::Command;

use nats_hindsight_testkit::{System, VERSIONS, hindsight};
use serde_json::Value;

/// The kind of the finding of `CONF_008`, or else its verdict.
fn verdict(configuration: &str, evidence: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("nats.conf"), configuration).unwrap();
    fs::write(folder.path().join("evidence"), evidence).unwrap();
    let mut analyze = Command::new(hindsight().unwrap());
    analyze.args(["analyze", "--format", "json", "--check", "CONF_008"]).arg(folder.path());
    let report: Value = serde_json::from_slice(&analyze.output().unwrap().stdout).unwrap();
    let system = &report["systems"][0];
    let counted = ["ok", "unknown"].into_iter().find(|word| system["checks"][0][word] == 1);
    system["findings"][0]["details"]["kind"].as_str().or(counted).unwrap_or("none").to_owned()
}

#[test]
fn a_digest_proves_the_file_and_varz_names_the_difference() {
    for version in VERSIONS {
        let system = System::builder().cluster("A", &["a1", "a2"], version).start().unwrap();
        let logs = tempfile::tempdir().unwrap();
        system.save_logs(logs.path()).unwrap();
        let log = fs::read_to_string(logs.path().join("a1.log")).unwrap();
        let varz = system.monitor("a1", "/varz").unwrap().to_string();
        let loaded = fs::read_to_string(system.configuration("a1").unwrap()).unwrap();
        let [same, other] =
            if version.starts_with("2.10.") { ["unknown"; 2] } else { ["ok", "digest"] };
        for (edit, by_varz, by_log) in [
            ("# only a comment", same, same),
            ("max_closed_clients: 17", other, other),
            ("max_control_line: 8KB", "settings", other),
            ("max_closed_clients: $NOT_IN_THE_TICKET", "unknown", "unknown"),
        ] {
            let file = format!("{loaded}\n{edit}\n");
            assert_eq!(
                [verdict(&file, &varz), verdict(&file, &log)],
                [by_varz, by_log],
                "{version}: {edit}"
            );
        }
    }
}
