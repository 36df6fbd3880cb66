//! Commands as a reader runs them: through a shell, and against a server.

use std::fs;
use std::path::Path;
use std::process::{self, Stdio};

use nats_hindsight_analyzer::report::{Invocation, Subject};
use nats_hindsight_analyzer::verdict::Command;
use nats_hindsight_testkit::{Service, System, V2_14, workspace_root};
use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

use super::sources::report_of;
use crate::verdicts::nats;

/// The words that bash makes of the line of a command. If quoting failed, a name could start a program, so the shell
/// is restricted and finds none.
fn through_bash(words: &[String]) -> Vec<String> {
    let line = Invocation { command: words.to_vec(), ..Invocation::default() }.line();
    let folder = tempfile::tempdir().unwrap();
    // An unquoted `*` has to match something to be noticed.
    fs::write(folder.path().join("file"), "").unwrap();
    let script = format!("PATH=/nonexistent; set -r; printf '%s\\0' {line}");
    let mut bash = process::Command::new("bash");
    bash.env_remove("BASH_ENV").env("LC_ALL", "C.UTF-8").current_dir(folder.path());
    let output = bash.args(["-c", &script]).stdin(Stdio::null()).output().unwrap();
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap().split_terminator('\0').map(str::to_owned).collect()
}

#[test]
fn bash_reads_the_commands_for_hostile_names_word_for_word() {
    let report = report_of(&workspace_root().join("fixtures/hostile-names"));
    let findings = report.systems.iter().flat_map(|system| &system.findings);
    let commands = findings.flat_map(|finding| &finding.commands);
    // No program can be given an argument with a zero byte.
    let commands: Vec<_> = commands
        .filter(|run| !run.command.is_empty() && !run.command.concat().contains('\0'))
        .collect();
    assert!(commands.iter().any(|run| run.line().contains('\'')), "no name needs quotes");
    for run in commands {
        assert_eq!(through_bash(&run.command), run.command);
    }
}

#[test]
fn bash_reads_any_name_word_for_word() {
    let word = prop_oneof![
        "[ -~]{0,12}",
        r#"[a1 '"`$\\!*?~#=;&|<>(){},\[\]\n\t\r\x01\x1b\x7f\u{85}\u{a0}\u{202e}\u{200b}é-]{0,8}"#,
        "[^\\x00]{0,6}",
    ];
    let words = prop::collection::vec(word, 1..12);
    let held = TestRunner::deterministic().run(&words, |words| {
        prop_assert_eq!(through_bash(&words), words);
        Ok(())
    });
    held.unwrap();
}

fn start() -> System {
    System::builder().standalone("s1", V2_14).jetstream().start().unwrap()
}

/// Adds a stream with a consumer.
fn consumer(system: &System, stream: &str, consumer: &str) -> Subject {
    let mut client = system.client("s1", "APP").unwrap();
    client.add_stream(&json!({ "name": stream })).unwrap();
    let config = json!({ "durable_name": consumer, "ack_policy": "explicit" });
    client.add_consumer(stream, &config).unwrap();
    Subject::Consumer {
        account: "APP".into(),
        account_id: "APP".into(),
        domain: "".into(),
        cluster: "".into(),
        stream: stream.into(),
        consumer: consumer.into(),
    }
}

/// Runs a template for a subject in the account that it asks for, and gives what it prints.
fn run(system: &System, folder: &Path, template: &str, subject: &Subject) -> String {
    let run = Command::new(template).about(subject).unwrap();
    let account = run.account.as_deref().unwrap_or("SYS");
    assert_eq!(run.system_account, account == "SYS", "{template}");
    let words = through_bash(&run.command);
    let words: Vec<&str> = words[1..].iter().map(String::as_str).collect();
    let output = nats(&system.url("s1", account).unwrap(), folder, &words);
    assert!(output.status.success(), "{}: {output:?}", run.line());
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn names_that_look_like_flags_or_files_reach_the_server_as_names() {
    let (system, folder) = (start(), tempfile::tempdir().unwrap());
    // The tool would replace `@orders` with the content of this file.
    fs::write(folder.path().join("orders"), "OTHER\n").unwrap();
    for (stream, name) in [("--help", "-j"), ("@orders", "@orders"), ("ORDERS", "--force")] {
        let subject = consumer(&system, stream, name);
        let info = |template| -> Value {
            serde_json::from_str(&run(&system, folder.path(), template, &subject)).unwrap()
        };
        assert_eq!(info("nats stream info {stream} --json")["config"]["name"], stream);
        let info = info("nats consumer info {stream} {consumer} --json");
        assert_eq!([&info["stream_name"], &info["name"]], [stream, name]);
    }
}

#[test]
fn the_common_first_commands_show_their_subject() {
    let (system, folder) = (start(), tempfile::tempdir().unwrap());
    let _orders = Service::python("orders", "1.2.0").on(&["s1"]).start(&system).unwrap();
    let consumer = consumer(&system, "ORDERS", "billing");
    let server = Subject::Server { cluster: "s1".into(), server: "s1".into() };
    let service = Subject::Service {
        account: "APP".into(),
        account_id: "APP".into(),
        service: "orders".into(),
    };
    for (template, subject, shown) in [
        ("nats server info {server}", &server, V2_14),
        ("nats server list", &server, "s1"),
        ("nats server report jetstream --host={server}", &server, "s1"),
        ("nats server report connections --host={server} --state=closed", &server, "Client Closed"),
        (
            "nats server request connections --name={server} --sort=rtt --limit=10",
            &server,
            "\"rtt\"",
        ),
        ("nats server report connections --account={account_id}", &service, "APP"),
        ("nats server account info {account_id}", &service, "APP"),
        ("nats server request accounts --account={account_id}", &service, "account_detail"),
        ("nats account info", &consumer, "APP"),
        ("nats stream info {stream}", &consumer, "ORDERS"),
        ("nats consumer info {stream} {consumer}", &consumer, "ORDERS > billing"),
        ("nats service info {service}", &service, "1.2.0"),
    ] {
        let printed = run(&system, folder.path(), template, subject);
        assert!(printed.contains(shown), "{template}: {printed}");
    }
}
