//! Replies that were saved by hand: nobody knows of a request that went unanswered.

use std::fs;
use std::path::Path;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::bundles::opened;
use nats_hindsight_tests::recording::Recording;
use tempfile::TempDir;

use super::{ALL_CLEAR, assert_never_says, report, says};
use crate::cli_commands::support::hindsight;

/// The recording has only the connections of services, which no monitoring port would send.
const SAVED: [Endpoint; 7] = [
    Endpoint::VARZ,
    Endpoint::ROUTEZ,
    Endpoint::GATEWAYZ,
    Endpoint::LEAFZ,
    Endpoint::JSZ,
    Endpoint::ACCOUNTZ,
    Endpoint::HEALTHZ,
];

/// Replies of a healthy cluster without their envelopes, as its monitoring ports would send them.
fn save(is_wanted: impl Fn(&str, &Endpoint) -> bool) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for reply in &Recording::epoch("jetstream", 0).epochs[0].replies {
        let (server, endpoint) = (reply.body["server"]["name"].as_str(), &reply.line.endpoint);
        let is_of_server = SAVED.contains(endpoint) && reply.line.account.is_none();
        if let Some(server) = server.filter(|name| is_of_server && is_wanted(name, endpoint)) {
            let path = folder.path().join(format!("{server}.{endpoint}.json"));
            fs::write(path, reply.body["data"].to_string()).unwrap();
        }
    }
    folder
}

/// The first line. No output blames a server.
fn first_line(folder: &Path) -> String {
    let report = report(&opened(&[folder.to_owned()]));
    let blame = ["did not answer", "server_silent", "timeout"];
    assert_never_says(&report, &blame[..2], &says(&report));
    let inspected = hindsight(&[&"inspect", &folder]).stdout;
    assert!(!blame.iter().any(|words| inspected.contains(words)), "{inspected}");
    assert_eq!(hindsight(&[&"analyze", &folder]).code, 0);
    says(&report)
}

#[test]
fn replies_to_healthz_belong_to_the_server_in_their_file_name() {
    let folder = save(|_, _| true);
    assert!(first_line(folder.path()).starts_with(ALL_CLEAR));
    let report = report(&opened(&[folder.path().to_owned()]));
    assert!(
        report.systems[0].epochs[0].complete && report.problems.is_empty(),
        "{:?}",
        report.problems
    );
    let health = report.systems[0].checks.iter().find(|check| check.code == "SERVER_001").unwrap();
    assert_eq!((health.ok, health.unknown), (3, 0));
}

#[test]
fn a_server_whose_replies_were_not_saved_is_not_included() {
    let folder = save(|server, _| server == "a1");
    assert_eq!(
        first_line(folder.path()),
        "a2 and a3 are not included. 1 of 3 servers was checked."
    );
    assert_eq!(hindsight(&[&"analyze", &folder.path(), &"--require-coverage"]).code, 4);
}

#[test]
fn a_reply_that_was_not_saved_was_not_asked() {
    for endpoint in &SAVED {
        let all = first_line(save(|_, saved| saved != endpoint).path());
        let one = first_line(save(|server, saved| (server, saved) != ("a2", endpoint)).path());
        let matters = [Endpoint::VARZ, Endpoint::JSZ].contains(endpoint);
        assert!(
            !matters || !(all.starts_with(ALL_CLEAR) || one.starts_with(ALL_CLEAR)),
            "{all} {one}"
        );
    }
    let only = first_line(save(|_, saved| *saved == Endpoint::VARZ).path());
    assert_eq!(only, "Only part of the checks could run: the input has only VARZ.");
}
