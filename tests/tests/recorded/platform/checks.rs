//! `PLATFORM_001` to `PLATFORM_004`, beside a recording and alone.

use serde_json::{Value, json};

use super::ticket::{BILLING, Ticket, ended, fires, running, waiting};
use super::{case, has};
use crate::logs::{codes, finding, folder, listed, report, run};

fn alone(ticket: &Ticket) -> tempfile::TempDir {
    folder([("objects.json", ticket.list().to_string())])
}

#[test]
fn healthy_objects_add_no_line_and_missing_ones_cost_no_coverage() {
    let recording = case("healthy").join("recordings");
    let screen = |folder| run(folder, &["analyze", "."]).stdout;
    assert_eq!(screen(case("healthy")), screen(recording.clone()));
    assert!(
        listed(&report(recording, &[]), "unknowns").all(|it| !it.to_string().contains("PLATFORM"))
    );
}

#[test]
fn a_pod_cannot_start_while_others_serve() {
    for reason in [
        "CrashLoopBackOff",
        "ImagePullBackOff",
        "ErrImagePull",
        "CreateContainerConfigError",
        "ContainerCreating",
    ] {
        let mut ticket = Ticket::healthy();
        ticket.runs(BILLING[0], Value::Null, waiting(reason));
        assert_eq!(
            fires(&ticket.report(), "PLATFORM_001"),
            reason != "ContainerCreating",
            "{reason}"
        );
    }
    let mut ticket = Ticket::healthy();
    let condition =
        json!({"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"});
    ticket.object("Deployment", "billing")["status"]["conditions"] = json!([condition]);
    assert_eq!(finding(&ticket.report(), "PLATFORM_001")["details"]["kind"], "deadline");
}

#[test]
fn a_kill_before_the_recording_is_a_warning_for_a_day() {
    let mut ticket = Ticket::healthy();
    ticket.runs("nats-1", ended("OOMKilled", 137, [10, 30]), running(31));
    assert_eq!(codes(&ticket.report()), "PLATFORM_002");
    ticket.status("nats-1")["lastState"]["terminated"] = json!({
        "reason": "OOMKilled", "exitCode": 137, "startedAt": "2026-12-24T00:00:00Z", "finishedAt": "2026-12-25T02:54:00Z",
    });
    assert_eq!(codes(&ticket.report()), "-PLATFORM_002");
    ticket.runs("nats-1", ended("Error", 137, [10, 30]), running(31));
    assert_eq!(codes(&ticket.report()), "");
}

#[test]
fn two_digests_of_one_tag_need_nodes_of_one_architecture() {
    let with_nodes = |architectures: &[&str]| {
        let mut ticket = Ticket::healthy();
        ticket.move_tag(BILLING[0]);
        for (node, architecture) in ["node-b", "node-c"].into_iter().zip(architectures) {
            ticket.node(node, architecture, true);
        }
        ticket.report()
    };
    let doubts = |report: &Value| finding(report, "PLATFORM_003").to_string().contains("in_part");
    assert!(!doubts(&with_nodes(&["amd64", "amd64"])));
    assert!(doubts(&with_nodes(&[])));
    let mixed = with_nodes(&["amd64", "arm64"]);
    assert!(!fires(&mixed, "PLATFORM_003"));
    assert!(listed(&mixed, "checks").any(|it| it["code"] == "PLATFORM_003" && it["unknown"] != 0));

    let mut ticket = Ticket::healthy();
    ticket.status(BILLING[0])["imageID"] = format!("sha256:{}", "ab".repeat(32)).into();
    assert_eq!(codes(&ticket.report()), "", "a bare digest is of another kind");
}

#[test]
fn server_pods_are_at_risk() {
    let kinds = |ticket: &Ticket| {
        let report = ticket.report();
        let own = listed(&report, "findings").filter(|it| it["code"] == "PLATFORM_004");
        own.map(|it| it["details"]["kind"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    for (limit, wanted) in [("801Mi", &[][..]), ("800Mi", &["gomemlimit"])] {
        let mut ticket = Ticket::healthy();
        ticket.pod("nats-1")["spec"]["containers"][0]["resources"]["limits"]["memory"] =
            limit.into();
        assert_eq!(kinds(&ticket), wanted);
    }
    let mut ticket = Ticket::healthy();
    ticket.pod("nats-1")["spec"]["nodeName"] = "node-a".into();
    assert_eq!(kinds(&ticket), ["one_node"]);
}

#[test]
fn objects_alone_never_give_an_all_clear() {
    let mut ticket = Ticket::healthy();
    let broken = run(alone(&ticket), &["analyze", "."]);
    assert_eq!(broken.code, 1);
    insta::assert_snapshot!(broken.stdout);
    ticket.items.retain(|it| it["metadata"]["namespace"] != "staging");
    for options in [&[][..], &["--fail-on", "never"]] {
        let quiet = run(alone(&ticket), &[&["analyze", "."], options].concat());
        assert_eq!(quiet.code, 3);
        has(
            &quiet.stdout,
            &["Only Kubernetes objects: nothing here shows NATS itself", "nats audit gather"],
        );
    }
}
