//! The connection of the collector stalls while all servers are healthy.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::recording::times::minutes;
use nats_hindsight_tests::verdicts::{Judged, judge};

use super::CODE;

/// In the second epoch, the connection to a1 delivers only the STATSZ replies of these servers.
fn stalled_after(discovered: &[&str]) -> Judged {
    let recording = Recording::epoch("healthy", 0).repeat(2, minutes(1)).at(1, |epoch| {
        let ids = ["a1", "a2", "a3"].map(|name| epoch.id(name));
        epoch.replies.retain(|reply| {
            reply.line.endpoint == Endpoint::STATSZ
                && discovered.iter().any(|name| reply.body["server"]["name"] == *name)
        });
        for id in &ids {
            epoch.request_server(id, Status::Timeout);
        }
        for capture in &mut epoch.captures {
            capture.status = Status::Timeout;
            capture.through = Some(ids[0].clone());
        }
    });
    judge(&recording, &[])
}

#[test]
fn a_stall_before_the_discovery_is_only_a_suspicion_about_the_nearest_server() {
    let judged = stalled_after(&[]);
    for server in ["A/a1", "A/a2", "A/a3"] {
        assert_eq!(judged.verdicts(CODE, server), ["ok", "unknown(no_peer)"], "{server}");
    }
    let system = &judged.report.systems[0];
    let unproven = system.unproven.iter().filter(|unproven| unproven.code == CODE);
    let sentences: Vec<String> = unproven.map(|unproven| unproven.says.to_string()).collect();
    assert_eq!(sentences, ["a1 is hung, or the collector's connection stalled"]);
    assert!(!system.headline.complete);
}

#[test]
fn a_stall_during_the_discovery_blames_no_server() {
    let judged = stalled_after(&["a1"]);
    for server in ["A/a2", "A/a3"] {
        let verdicts = judged.verdicts(CODE, server);
        assert!(verdicts[1].starts_with("unknown"), "{server}: {verdicts:?}");
    }
}
