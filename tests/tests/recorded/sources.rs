//! Epochs, logs and Kubernetes objects reach a finding in one way, so the configuration and all commands treat them alike.

use std::fs;
use std::path::PathBuf;

use nats_hindsight_analyzer::check::Scan;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_analyzer::{Analysis, Ticket, registry};
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use crate::logs::{listed, report, run};

fn tickets() -> [PathBuf; 5] {
    [
        "logs/crash-loop-with-epochs",
        "logs/slow-consumer-with-epochs",
        "logs/two-killed",
        "platform/service_crash_loop",
        "platform/server_oom_killed",
    ]
    .map(|name| fixtures().join(name))
}

fn finding<'a>(report: &'a Value, code: &str) -> &'a Value {
    listed(report, "findings").find(|finding| finding["code"] == code).unwrap()
}

#[test]
fn a_configured_severity_holds_and_changes_nothing_else() {
    for path in tickets() {
        let ticket = Ticket::open([&path]).unwrap();
        let findings = |options: Options| -> Vec<Finding> {
            let mut all = Analysis::from(options).run(&ticket).unwrap().systems.remove(0).findings;
            all.sort_by(|a, b| a.id.cmp(&b.id));
            all
        };
        let plain = findings(Options::default());
        for severity in [Severity::Info, Severity::Critical] {
            let mut options = Options::default();
            options.settings.severities =
                registry::all().iter().map(|check| (check.code.to_owned(), severity)).collect();
            let configured = findings(options);
            assert_eq!(configured.len(), plain.len());
            for (one, plain) in configured.iter().zip(&plain) {
                assert_eq!(
                    (one.severity, one.worst_severity),
                    (severity, severity),
                    "{}",
                    one.says
                );
                assert_eq!(
                    (&one.id, &one.says, &one.details),
                    (&plain.id, &plain.says, &plain.details)
                );
            }
        }
    }
}

#[test]
fn diff_has_the_findings_of_analyze() {
    let [crash_loop, _, _, pods, _] = tickets();
    for (path, code) in [(crash_loop, "SERVER_008"), (pods, "SERVICE_002")] {
        let diff: Value =
            serde_json::from_str(&run(&path, &["diff", ".", "--format=json"]).stdout).unwrap();
        let mut changed = diff[0]["findings"].as_array().unwrap().iter().map(|one| &one["finding"]);
        let (new, report) = (changed.find(|one| one["code"] == code).unwrap(), report(&path, &[]));
        for field in ["id", "severity", "says", "explained_by"] {
            assert_eq!(new[field], finding(&report, code)[field]);
        }
    }
}

#[test]
fn pods_explain_the_outage_and_give_a_restart_its_kind() {
    let [.., crashing, killed] = tickets();
    let crashing = report(crashing, &[]);
    let pods = finding(&crashing, "PLATFORM_001");
    assert_eq!(finding(&crashing, "SERVICE_002")["explained_by"], pods["id"]);
    assert!(pods["explained_by"].is_null());
    assert_eq!(finding(&report(killed, &[]), "SERVER_008")["details"]["kind"], "oom_killed");
}

#[test]
fn show_lists_what_logs_name() {
    let logs = fixtures().join("logs/two-killed");
    let servers = run(&logs, &["show", "servers", "."]);
    assert!(
        ["a1", "a2", "a3"].iter().all(|name| servers.stdout.contains(name)),
        "{}",
        servers.stdout
    );
    assert!(run(&logs, &["show", "streams", "."]).stdout.contains("ORDERS"));
    assert_eq!(run(&logs, &["show", "services", "."]).code, 3);
}

#[test]
fn an_own_check_takes_part_in_links_by_its_class() {
    let folder = tempfile::tempdir().unwrap();
    let declare = |code: &str, class: &str| {
        let slug = code.to_lowercase();
        let text = format!(
            "code = '{code}'\nslug = '{slug}'\ntitle = 't'\nseverity = 'warning'\ntable = 'servers'\nfinding = 'memory > 0'\nsays = 'is {slug}'\nsteps = ['look']\nwhy = 'w'\n{class}\n"
        );
        fs::write(folder.path().join(format!("{code}.toml")), text).unwrap();
    };
    declare("BUSY", "trouble = 'cpu_high'");
    declare("SLOW", "trouble = 'latency'\nrole = 'risk'");
    let (healthy, own) =
        (fixtures().join("healthy"), format!("--own-checks={}", folder.path().display()));
    let linked = report(&healthy, &[&own, "--check=BUSY", "--check=SLOW"]);
    assert_eq!(finding(&linked, "SLOW")["explained_by"], finding(&linked, "BUSY")["id"]);
    assert_eq!(finding(&linked, "SLOW")["role"], "risk");

    declare("SLOW", "trouble = 'latncy'");
    let refused = run(&healthy, &["analyze", ".", &own]);
    assert_eq!(refused.code, 2);
    assert!(
        refused.stderr.contains("SLOW.toml") && refused.stderr.contains("latency"),
        "{}",
        refused.stderr
    );
}

#[test]
fn every_check_declares_its_class_and_the_engine_names_none() {
    let mut engine = String::new();
    let mut pending = vec![fixtures().join("../crates/analyzer/src/engine")];
    while let Some(path) = pending.pop() {
        match fs::read_dir(&path) {
            Ok(entries) => pending.extend(entries.map(|entry| entry.unwrap().path())),
            Err(_) => engine += &fs::read_to_string(path).unwrap(),
        }
    }
    for check in registry::all().into_iter().filter(|check| !check.is_declared()) {
        // The released `Scan::Epoch` has no room for a profile.
        let can_declare = matches!(check.scan, Scan::Follow(_));
        assert!(
            !can_declare || !check.profile().trouble.is_other(),
            "{} needs `.finds(…)`",
            check.code
        );
        assert!(
            !engine.contains(&format!("\"{}\"", check.code)),
            "the engine names {}",
            check.code
        );
    }
}
