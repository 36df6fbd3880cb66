//! Input that shows too little for an all-clear. It changes the first line and not the exit code.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::{Recording, fixtures};

use super::{ALL_CLEAR, assert_never_says, report, says};
use crate::cli_commands::support::hindsight;

#[track_caller]
fn assert_begins(recording: &Recording, first: &str) {
    let report = report(&recording.open());
    assert!(says(&report).starts_with(first), "{}", says(&report));
    assert_never_says(&report, &[ALL_CLEAR, "nothing wrong", "did not answer"], first);
}

#[test]
fn a_lone_varz_is_no_all_clear() {
    let varz = fixtures().join("replies/2.14.6/VARZ.json.zst");
    let ran = hindsight(&[&"analyze", &varz]);
    assert_eq!(ran.code, 0);
    assert!(ran.stdout.starts_with("2 servers of the cluster are not included. 1 of 3"), "{ran:?}");
    assert!(!ran.stdout.contains("did not answer"), "{ran:?}");
    assert_eq!(hindsight(&[&"analyze", &varz, &"--require-coverage"]).code, 4);
}

#[test]
fn jetstream_without_jsz_is_no_all_clear() {
    let recording = Recording::epoch("jetstream", 0).each(|e| e.drop_endpoint(&Endpoint::JSZ));
    assert_begins(&recording, "JetStream was not checked: JSZ is missing.");
}

#[test]
fn jsz_without_its_streams_is_no_all_clear() {
    let recording = Recording::epoch("streams-in-use", 0).each(|epoch| {
        for reply in epoch.replies.iter_mut().filter(|reply| reply.line.endpoint == Endpoint::JSZ) {
            reply.body["data"].as_object_mut().unwrap().remove("account_details");
        }
    });
    assert_begins(&recording, "Streams were not checked");
}

#[test]
fn an_account_connection_alone_is_no_all_clear() {
    let recording = Recording::epoch("healthy", 0).each(|epoch| {
        epoch.retain(|reply| reply.line.account.is_some(), |capture| capture.account.is_some());
    });
    assert_begins(&recording, "Servers were not checked: only an account was recorded.");
}

#[test]
fn a_finding_that_is_only_info_does_not_hide_the_caveat() {
    let recording = Recording::fixture("canary").each(|e| e.drop_endpoint(&Endpoint::VARZ));
    assert_begins(
        &recording,
        "Load and settings were not checked: VARZ is missing. Service orders has",
    );
}
