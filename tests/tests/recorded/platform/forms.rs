//! The forms in which objects come, whole and broken.

use std::fmt::Write as _;
use std::fs;

use nats_hindsight_tests::recording::fixtures;
use serde_json::{Value, json};

use super::has;
use super::ticket::{Ticket, ended, running};
use crate::logs::{finding, folder, listed, report, run};

fn killed() -> Ticket {
    let mut ticket = Ticket::restarted();
    ticket.runs("nats-1", ended("OOMKilled", 137, [31, 47]), running(48));
    ticket
}

fn yaml(value: &Value) -> String {
    serde_saphyr::to_string(value).unwrap()
}

/// What `kubectl cluster-info dump` prints: a list of each kind, whose items have no kind, and logs between them.
fn dump(ticket: &Ticket, write: fn(&Value) -> String, log: &str) -> String {
    let mut text = String::new();
    for kind in ["Event", "Deployment", "ReplicaSet", "Pod"] {
        let mut items: Vec<Value> =
            ticket.items.iter().filter(|it| it["kind"] == kind).cloned().collect();
        for item in &mut items {
            item.as_object_mut().unwrap().retain(|key, _| key != "kind" && key != "apiVersion");
        }
        text += &write(
            &json!({"kind": format!("{kind}List"), "apiVersion": "v1", "metadata": {}, "items": items}),
        );
        for (pod, log) in
            [("finance/payroll-export-1", "{\"msg\": \"PLANTED-log\"\n"), ("messaging/a3", log)]
        {
            let section = format!("logs for container nats of pod {pod} ====");
            if kind == "Pod" {
                writeln!(text, "==== START {section}\n{log}==== END {section}").unwrap();
            }
        }
    }
    text
}

#[test]
fn every_form_gives_the_same_cause() {
    let ticket = killed();
    let pretty: fn(&Value) -> String = |value| format!("{value:#}\n");
    let documents: fn(&Value) -> String = |value| format!("---\n{}", yaml(value));
    let wide = pretty(&ticket.list()).encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let forms: [(&str, Vec<u8>); 7] = [
        ("yaml", yaml(&ticket.list()).into()),
        ("documents", ticket.items.iter().map(documents).collect::<String>().into()),
        ("bare objects", ticket.items.iter().map(pretty).collect::<String>().into()),
        ("dump", dump(&ticket, pretty, "").into()),
        ("dump as yaml", dump(&ticket, documents, "").into()),
        (
            "pasted",
            format!(
                "Here it is:\n```\n$ kubectl get pods -o yaml\n{}```\nThanks\n",
                yaml(&ticket.list())
            )
            .into(),
        ),
        ("utf-16", [vec![0xff, 0xfe], wide].concat()),
    ];
    for (form, bytes) in forms {
        let report = report(ticket.with("attachment", bytes), &[]);
        assert_eq!(
            finding(&report, "SERVER_008")["details"]["platform"]["reason"],
            "OOMKilled",
            "{form}"
        );
        assert!(
            report["inputs"].as_array().unwrap().iter().all(|it| it["state"] == "read"),
            "{form}"
        );
        assert!(!report.to_string().contains("payroll"), "{form}");
    }
}

#[test]
fn server_logs_in_a_dump_are_read_with_their_line_numbers() {
    let log = fs::read_to_string(fixtures().join("logs/crash-loop/a3.log")).unwrap();
    let text = dump(&Ticket::healthy(), |value| format!("{value:#}\n"), &log);
    let report = report(folder([("dump.txt", &text)]), &[]);
    let facts = listed(&report, "findings").flat_map(|it| it["evidence"].as_array().unwrap());
    let lines: Vec<_> = facts.filter(|fact| fact["endpoint"] == "LOG").collect();
    assert!(!lines.is_empty());
    for fact in lines {
        let number: usize =
            fact["where"].as_str().unwrap().rsplit(':').next().unwrap().parse().unwrap();
        assert!(log.contains(text.lines().nth(number - 1).unwrap()), "{fact}");
    }
}

#[test]
fn a_broken_file_is_named_and_costs_only_itself() {
    let ticket = killed();
    let whole = ticket.folder();
    let bomb = (1..40)
        .fold("apiVersion: v1\nkind: List\nmetadata: &a0 [PLANTED]\n".to_owned(), |text, n| {
            format!("{text}k{n}: &a{n} [*a{0}, *a{0}, *a{0}]\n", n - 1)
        });
    let deep = format!("apiVersion: v1\nkind: Pod\nmetadata: {}", "[".repeat(10_000));
    let list = format!("{:#}", Ticket::healthy().list());
    let aliases =
        format!("apiVersion: v1\nkind: Pod\nmetadata: &a x\nspec: [{}]", "*a, ".repeat(200));
    for (broken, why) in [
        (&list[..list.find("PLANTED").unwrap() + 9], "cut off or damaged at line"),
        (&bomb, "YAML aliases may expand to"),
        (&aliases, "limit of 100 YAML anchors or aliases"),
        (&deep, "limit of 64 levels"),
    ] {
        fs::write(whole.path().join("broken"), broken).unwrap();
        let text = run(&whole, &["analyze", ".", "--full"]).stdout;
        has(&text, &["OOMKilled", "broken", why]);
        assert!(!text.contains("PLANTED") && !text.contains("payroll"), "{text}");
    }
}

#[test]
fn a_table_without_pods_gets_the_command_for_objects() {
    let table = "NAME   READY   AGE\nnats   2/3     4m\n";
    let ran = run(folder([("sets.txt", table)]), &["inspect", "."]);
    has(&(ran.stdout + &ran.stderr), &["kubectl get pods,statefulsets,", "--output json"]);
}
