//! What Kubernetes does routinely, and the waits that are faults once they last.

use serde_json::{Value, json};

use super::has;
use super::ticket::{BILLING, Ticket, at, running, waiting};
use crate::logs::{codes, finding};

/// An unrelated event shows that the objects were saved 40 minutes later.
fn let_time_pass(ticket: &mut Ticket) {
    ticket.event("nats-0", "Pulled", "");
    ticket.items.last_mut().unwrap()["lastTimestamp"] = "2026-12-26T03:34:00Z".into();
}

fn not_ready(ticket: &mut Ticket, pod: &str) {
    ticket.pod(pod)["status"]["conditions"] =
        json!([{"type": "Ready", "status": "False", "lastTransitionTime": at(40)}]);
}

fn creating(ticket: &mut Ticket, pod: &str, reason: &str) {
    not_ready(ticket, pod);
    for status in ticket.pod(pod)["status"]["containerStatuses"].as_array_mut().unwrap() {
        *status = json!({"name": status["name"], "ready": false, "state": waiting(reason)});
    }
}

fn break_reloader(ticket: &mut Ticket, pod: &str, state: &Value) {
    not_ready(ticket, pod);
    ticket.pod(pod)["status"]["containerStatuses"][1] =
        json!({"name": "reloader", "ready": false, "state": state});
}

#[track_caller]
fn warns(ticket: &Ticket, words: &[&str]) {
    let report = ticket.report();
    assert_eq!(codes(&report), "PLATFORM_001");
    has(finding(&report, "PLATFORM_001")["summary"].as_str().unwrap(), words);
}

#[test]
fn a_cancelled_eviction_and_a_drain_are_no_findings() {
    for (reason, kind, message, expected) in [
        ("TaintManagerEviction", "Normal", "Cancelling deletion of Pod messaging/nats-1", ""),
        (
            "TaintManagerEviction",
            "Normal",
            "Marking for deletion Pod messaging/nats-1",
            "PLATFORM_002",
        ),
        ("Evicted", "Normal", "Evicted pod: Underutilized", ""),
        ("Evicted", "Warning", "The node had condition: [DiskPressure].", "PLATFORM_002"),
        ("FailedMount", "Warning", "failed to sync configmap cache", ""),
    ] {
        let mut ticket = Ticket::healthy();
        ticket.event("nats-1", reason, message);
        ticket.items.last_mut().unwrap()["type"] = kind.into();
        assert_eq!(codes(&ticket.report()), expected, "{message}");
    }
}

#[test]
fn a_drain_by_karpenter_explains_a_restart() {
    let mut ticket = Ticket::restarted();
    ticket.event("nats-1", "Evicted", "Evicted pod: Drifted");
    ticket.items.last_mut().unwrap()["type"] = "Normal".into();
    ticket.recreate("nats-1", 48);
    ticket.tells("SERVER_008", "EvictionByEvictionAPI", &["was drained"]);
}

#[test]
fn a_pod_without_containers_is_reported_once_that_lasts() {
    for (state, event, words) in [
        ("ContainerCreating", "FailedAttachVolume", "waits for a volume (FailedAttachVolume)"),
        ("PodInitializing", "FailedMount", "waits for a volume (FailedMount)"),
        (
            "ContainerCreating",
            "FailedCreatePodSandBox",
            "ContainerCreating (FailedCreatePodSandBox)",
        ),
        ("ContainerCreating", "Scheduled", "is in ContainerCreating"),
    ] {
        let mut ticket = Ticket::healthy();
        creating(&mut ticket, BILLING[0], state);
        ticket.event(BILLING[0], event, "");
        assert_eq!(codes(&ticket.report()), "", "{event}");
        let_time_pass(&mut ticket);
        warns(&ticket, &[BILLING[0], words]);
    }
}

#[test]
fn a_volume_explains_a_lost_server_and_a_sidecar_does_not() {
    let mut ticket = super::servers::lost();
    break_reloader(&mut ticket, "nats-2", &waiting("CrashLoopBackOff"));
    ticket.tells_nothing("HINT_001");
    creating(&mut ticket, "nats-2", "ContainerCreating");
    ticket.event("nats-2", "FailedAttachVolume", "");
    ticket.tells("HINT_001", "ContainerCreating", &["waits for a volume"]);
    ticket.items.last_mut().unwrap()["involvedObject"]["uid"] = "an earlier pod".into();
    ticket.tells_nothing("HINT_001");
}

#[test]
fn a_sidecar_keeps_a_pod_from_being_ready() {
    let mut ticket = Ticket::healthy();
    break_reloader(&mut ticket, "nats-1", &waiting("ImagePullBackOff"));
    warns(&ticket, &["reloader is in ImagePullBackOff"]);
    break_reloader(&mut ticket, "nats-1", &running(40));
    assert_eq!(codes(&ticket.report()), "");
    let_time_pass(&mut ticket);
    warns(&ticket, &["reloader is not ready"]);
}

#[test]
fn an_autoscaler_gets_time_to_add_a_node() {
    for event in ["TriggeredScaleUp", "Nominated"] {
        let mut ticket = Ticket::healthy();
        ticket.unschedulable(BILLING[0]);
        warns(&ticket, &["Unschedulable"]);
        ticket.event(BILLING[0], event, "");
        assert_eq!(codes(&ticket.report()), "");
        let_time_pass(&mut ticket);
        warns(&ticket, &["Unschedulable"]);
    }
}
