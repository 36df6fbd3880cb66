//! What the first line says of a server that was not asked over HTTP, and of one that hangs.

use std::process::Command;

use nats_hindsight_testkit::{System, V2_15};

use crate::recorder::{Any, Recorder};

/// Records one epoch from the monitoring ports of some servers. Returns the exit code of `analyze`,
/// and its output.
fn analyzed(system: &System, servers: &[&str]) -> Any<(Option<i32>, String)> {
    let recorder = Recorder::new()?;
    let mut args = Vec::new();
    for server in servers {
        args.extend(["--http".to_owned(), system.monitor_url(server)?]);
    }
    recorder.collect(&args)?;
    let mut command = Command::new(nats_hindsight_testkit::hindsight()?);
    // A busy machine gives findings of its own.
    command.arg("analyze").arg(recorder.folder.path()).args(["--check", "HINT_001"]);
    let output = command.args(["--check", "SERVER_002", "--full"]).output()?;
    Ok((output.status.code(), String::from_utf8(output.stdout)?))
}

#[test]
fn only_a_port_that_was_asked_can_fail_to_answer() -> Any<()> {
    let all = ["a1", "a2", "a3"];
    let mut system = System::builder().cluster("A", &all, V2_15).start()?;
    let (code, report) = analyzed(&system, &all[..2])?;
    assert!(report.starts_with("a3 is not included. 2 of 3 servers were checked."), "{report}");
    assert!(code == Some(0) && !report.contains("did not answer"), "{report}");
    system.hang("a3")?;
    let (code, report) = analyzed(&system, &all)?;
    assert!(report.starts_with("a3 did not answer, though its peers still list it."), "{report}");
    assert_eq!(code, Some(1), "{report}");
    Ok(())
}
