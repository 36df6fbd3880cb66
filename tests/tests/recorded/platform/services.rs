//! The causes of services that are down or run mixed versions.

use serde_json::{Value, json};

use super::case;
use super::ticket::{BILLING, Ticket, ended, waiting};
use crate::logs::{finding, run};

const NEW: &str = "registry.example/shop/billing:2.1.0";

fn down() -> Ticket {
    Ticket::then(|epoch| epoch.down("APP", "billing"))
}

fn mixed() -> Ticket {
    Ticket::always(|epoch| epoch.set_app_version(&epoch.instances("APP", "billing")[0], "2.1.0"))
}

fn progressing(ticket: &mut Ticket, reason: &str) {
    let condition = json!({"type": "Progressing", "status": "False", "reason": reason});
    ticket.object("Deployment", "billing")["status"]["conditions"] = json!([condition]);
}

#[test]
fn a_paused_or_expired_rollout_is_held() {
    let mut ticket = mixed();
    ticket.revise(BILLING[0], NEW);
    ticket.tells_nothing("SERVICE_001");
    progressing(&mut ticket, "ProgressDeadlineExceeded");
    let images = "1 pod with registry.example/shop/billing:2.0.1, 1 pod with registry.example/shop/billing:2.1.0";
    let undo = "kubectl rollout undo deployment/billing --namespace=shop";
    ticket.tells("SERVICE_001", "ProgressDeadlineExceeded", &[images, undo]);

    // Its status is that of an earlier specification.
    ticket.object("Deployment", "billing")["metadata"]["generation"] = 2.into();
    ticket.tells_nothing("SERVICE_001");

    ticket.object("Deployment", "billing")["spec"]["paused"] = true.into();
    let report = ticket.tells("SERVICE_001", "Paused", &[images, "kubectl rollout resume"]);
    assert_eq!(finding(&report, "SERVICE_001")["details"]["stage"], "held");
}

#[test]
fn no_rollout_ends_a_moved_tag_or_a_second_workload() {
    let mut ticket = mixed();
    ticket.move_tag(BILLING[0]);
    ticket.tells("SERVICE_001", "TagMoved", &["by its digest, because no rollout will end this"]);

    let mut ticket = mixed();
    ticket.revise(BILLING[0], NEW);
    ticket.pod(BILLING[0])["metadata"]["ownerReferences"][0]["name"] = "canary-new".into();
    ticket.tells("SERVICE_001", "SeveralWorkloads", &["shop/canary runs", "shop/billing runs"]);
}

#[test]
fn a_rollout_has_failed() {
    insta::assert_snapshot!(run(case("service_crash_loop"), &["analyze", "."]).stdout);
    let mut ticket = down();
    progressing(&mut ticket, "ReplicaSetUpdated");
    for pod in BILLING {
        ticket.recreate(pod, 47);
        ticket.revise(pod, NEW);
        ticket.runs(pod, Value::Null, waiting("ErrImagePull"));
    }
    ticket.tells(
        "SERVICE_002",
        "ErrImagePull",
        &["a rollout has failed", NEW, "kubectl rollout undo"],
    );
}

#[test]
fn the_pods_of_a_service_were_killed_evicted_or_not_scheduled() {
    let mut ticket = down();
    for pod in BILLING {
        ticket.runs(pod, ended("OOMKilled", 137, [35, 47]), waiting("CrashLoopBackOff"));
    }
    let report = ticket.tells("SERVICE_002", "OOMKilled", &["memory limit of 256Mi"]);
    assert!(!report.to_string().contains("rollout undo"), "nothing was rolled out");

    let mut ticket = down();
    for pod in BILLING {
        ticket.runs(pod, Value::Null, ended("Error", 137, [35, 47]));
        ticket.event(pod, "Evicted", "The node was low on resource: memory.");
        let status = &mut ticket.pod(pod)["status"];
        (status["phase"], status["reason"]) = ("Failed".into(), "Evicted".into());
    }
    ticket.tells("SERVICE_002", "Evicted", &["which was low on memory"]);

    let mut ticket = down();
    for pod in BILLING {
        ticket.unschedulable(pod);
    }
    ticket.tells("SERVICE_002", "Unschedulable", &["why no node can take it"]);
}

#[test]
fn a_service_is_scaled_to_zero() {
    let mut ticket = down();
    for pod in BILLING {
        ticket.remove(pod);
    }
    ticket.object("Deployment", "billing")["spec"]["replicas"] = 0.into();
    ticket.tells(
        "SERVICE_002",
        "ScaledToZero",
        &["scaled to zero", "may_be_zero", "joined by name"],
    );
}

#[test]
fn ready_pods_are_not_connected() {
    let mut ticket = down();
    // The objects were saved after the service went down.
    ticket.event(BILLING[0], "Pulled", "");
    ticket.tells(
        "SERVICE_002",
        "NotConnected",
        &["running and ready, but not connected", "credentials"],
    );
}
