//! The causes of restarts, lost servers and mixed server versions.

use jiff::SignedDuration;
use serde_json::{Value, json};

use super::ticket::{Ticket, at, ended, fires, running, waiting};
use super::{case, has};
use crate::logs::{finding, listed, report, run};

const NEW: &str = "nats:2.14.7-alpine";

pub(super) fn lost() -> Ticket {
    Ticket::then(|epoch| epoch.kill("nats-2"))
}

/// `nats-2` runs a newer version, from a newer revision.
fn mixed() -> Ticket {
    let mut ticket = Ticket::always(|epoch| epoch.set_version("nats-2", "2.14.7"));
    ticket.revise("nats-2", NEW);
    let set = ticket.object("StatefulSet", "nats");
    set["status"]["updateRevision"] = "new".into();
    set["spec"]["template"]["spec"]["containers"][0]["image"] = NEW.into();
    ticket
}

#[test]
fn a_server_was_killed_for_memory() {
    let mut ticket = Ticket::restarted();
    ticket.runs("nats-1", ended("OOMKilled", 137, [31, 47]), running(48));
    let words = ["messaging/nats-1 was OOMKilled at its memory limit of 1Gi", "GOMEMLIMIT"];
    let report = ticket.tells("SERVER_008", "OOMKilled", &words);
    assert!(!fires(&report, "PLATFORM_002"), "one end is told once");
}

#[test]
fn exit_code_137_is_not_a_lack_of_memory() {
    let mut ticket = Ticket::restarted();
    ticket.runs("nats-1", ended("Error", 137, [31, 47]), running(48));
    let logs = "kubectl logs pod/nats-1 --namespace=messaging --container=nats --previous";
    let report = ticket.tells("SERVER_008", "Exited", &["ended with exit code 137", logs]);
    assert!(!report.to_string().contains("OOMKilled at"));
}

#[test]
fn another_container_or_another_run_is_no_cause() {
    let mut ticket = Ticket::restarted();
    ticket.runs("nats-1", Value::Null, running(48));
    ticket.pod("nats-1")["status"]["containerStatuses"][1]["lastState"] =
        ended("OOMKilled", 137, [31, 47]);
    ticket.tells_nothing("SERVER_008");
    assert!(!fires(&ticket.report(), "PLATFORM_002"));

    // The process that the first epoch saw had ended before the one that the pod remembers began.
    ticket.runs("nats-1", ended("OOMKilled", 137, [46, 47]), running(48));
    ticket.tells_nothing("SERVER_008");
    assert!(fires(&ticket.report(), "PLATFORM_002"));
}

#[test]
fn only_the_event_tells_of_an_evicted_pod_that_was_replaced() {
    let mut ticket = Ticket::restarted();
    ticket.event("nats-1", "Evicted", "The node was low on resource: ephemeral-storage.");
    ticket.recreate("nats-1", 48);
    ticket.pod("nats-1")["spec"]["nodeName"] = "node-d".into();
    let words =
        ["evicted from node node-b", "low on ephemeral-storage", "kubectl describe node/node-b"];
    ticket.tells("SERVER_008", "Evicted", &words);
}

#[test]
fn a_pod_says_that_it_was_evicted_preempted_or_drained() {
    let mut ticket = lost();
    ticket.runs("nats-2", Value::Null, ended("Error", 137, [31, 47]));
    for (reason, how) in
        [("PreemptionByScheduler", "preempted"), ("EvictionByEvictionAPI", "drained")]
    {
        let condition = json!({"type": "DisruptionTarget", "status": "True", "reason": reason, "lastTransitionTime": at(46)});
        ticket.pod("nats-2")["status"]["conditions"] = json!([condition]);
        ticket.tells("HINT_001", reason, &[&format!("was {how} from node node-c")]);
    }
    let status = &mut ticket.pod("nats-2")["status"];
    (status["phase"], status["reason"]) = ("Failed".into(), "Evicted".into());
    status["message"] = "The node was low on resource: memory. PLANTED-message".into();
    ticket.tells("HINT_001", "Evicted", &["evicted from node node-c, which was low on memory"]);
}

#[test]
fn a_probe_ended_a_server() {
    for (probe, reason) in [("liveness", "LivenessProbe"), ("startup", "StartupProbe")] {
        let mut ticket = Ticket::restarted();
        ticket.runs("nats-1", ended("Completed", 0, [31, 47]), running(48));
        ticket.event(
            "nats-1",
            "Killing",
            &format!("Container nats failed {probe} probe, will be restarted"),
        );
        ticket.tells("SERVER_008", reason, &[&format!("ended by its {probe} probe"), "/healthz"]);
    }
}

#[test]
fn a_rollout_replaced_a_pod() {
    let mut ticket = Ticket::restarted();
    ticket.recreate("nats-1", 48);
    ticket.tells("SERVER_008", "Recreated", &["was deleted and created again"]);
    ticket.revise("nats-1", NEW);
    ticket.tells("SERVER_008", "Replaced", &["replaced by a rollout of nats:2.14.7-alpine"]);
}

#[test]
fn a_waiting_pod_says_why_its_server_is_not_back() {
    let mut ticket = lost();
    ticket.runs("nats-2", ended("OOMKilled", 137, [31, 47]), waiting("CrashLoopBackOff"));
    ticket.tells("HINT_001", "OOMKilled", &["limit of 1Gi, and is now in CrashLoopBackOff"]);
    ticket.runs("nats-2", ended("Error", 1, [31, 47]), waiting("CrashLoopBackOff"));
    ticket.tells("HINT_001", "CrashLoopBackOff", &["exit code 1", "--previous"]);
    ticket.recreate("nats-2", 47);
    ticket.revise("nats-2", NEW);
    ticket.runs("nats-2", Value::Null, waiting("ImagePullBackOff"));
    ticket.tells("HINT_001", "ImagePullBackOff", &["image nats:2.14.7-alpine exists"]);
    ticket.unschedulable("nats-2");
    let report = ticket.tells("HINT_001", "Unschedulable", &["why no node can take it"]);
    assert_eq!(
        finding(&report, "HINT_001")["explained_by"],
        finding(&report, "PLATFORM_001")["id"]
    );
}

#[test]
fn a_stateful_set_was_scaled_down() {
    let mut ticket = lost();
    ticket.remove("nats-2");
    // A file may lack a pod that exists.
    ticket.tells_nothing("HINT_001");
    ticket.object("StatefulSet", "nats")["spec"]["replicas"] = 2.into();
    ticket.tells("HINT_001", "ScaledDown", &["scaled down to 2", "peer-remove nats-2"]);
}

#[test]
fn a_partition_or_on_delete_holds_a_rollout() {
    let mut ticket = mixed();
    let strategy = json!({"type": "RollingUpdate", "rollingUpdate": {"partition": 2}});
    ticket.object("StatefulSet", "nats")["spec"]["updateStrategy"] = strategy;
    let report = ticket.tells(
        "SERVER_002",
        "Partition",
        &["partition 2", "nats-0", NEW, "ower the partition"],
    );
    assert_eq!(finding(&report, "SERVER_002")["details"]["stage"], "held");
    ticket.object("StatefulSet", "nats")["spec"]["updateStrategy"] = json!({"type": "OnDelete"});
    ticket.tells("SERVER_002", "OnDelete", &["elete the old pods one at a time"]);
}

#[test]
fn a_rollout_waits_for_a_pod_or_a_tag_was_moved() {
    let mut ticket = mixed();
    ticket.tells_nothing("SERVER_002");
    ticket.pod("nats-2")["status"]["conditions"] = json!([{"type": "Ready", "status": "False"}]);
    ticket.tells("SERVER_002", "NotReady", &["the rollout waits for pod messaging/nats-2"]);

    let mut ticket = Ticket::always(|epoch| epoch.set_version("nats-2", "2.14.7"));
    ticket.move_tag("nats-2");
    ticket.tells("SERVER_002", "TagMoved", &["was moved", "sha256:abababababab", "by its digest"]);
}

#[test]
fn the_limit_of_the_container_counts_without_gomemlimit() {
    let with = report(case("server_oom_killed"), &[]);
    assert_eq!(finding(&with, "HINT_007")["details"]["limit_of"], "container");
    assert!(!fires(&report(case("server_oom_killed").join("recordings"), &[]), "HINT_007"));
    insta::assert_snapshot!(run(case("server_oom_killed"), &["analyze", "."]).stdout);
}

#[test]
fn a_node_that_took_several_pods_is_one_event() {
    let mut ticket = Ticket::then(|epoch| {
        epoch.kill("nats-2");
        epoch.restart("nats-1", 1, SignedDuration::from_secs(2));
    });
    for pod in ["nats-1", "nats-2"] {
        ticket.pod(pod)["spec"]["nodeName"] = "node-c".into();
        ticket.event(pod, "Evicted", "The node was low on resource: memory.");
    }
    ticket.recreate("nats-1", 48);
    ticket.unschedulable("nats-2");
    let report = ticket.tells("SERVER_008", "Evicted", &["node-c"]);
    let is_in = |event: &Value, code| {
        event.to_string().contains(finding(&report, code)["id"].as_str().unwrap())
    };
    let events: Vec<_> = listed(&report, "events").filter(|it| is_in(it, "HINT_001")).collect();
    assert!(matches!(events[..], [event] if is_in(event, "SERVER_008")), "{events:?}");
}

#[test]
fn a_node_stopped_reporting() {
    let mut ticket = lost();
    ticket.node("node-c", "amd64", false);
    ticket.tells("HINT_001", "NodeNotReady", &["node node-c, which is NotReady"]);
    has(&run(ticket.folder(), &["analyze", "."]).stdout, &["kubectl describe node/node-c"]);
}
