//! What the collector prints when it is done.

use std::process::Command;

use nats_hindsight_testkit::{System, V2_15, hindsight};

use crate::recorder::{Any, Recorder};

const TABLE: &str = "  endpoint ";

#[test]
fn a_complete_epoch_is_one_line_and_a_command_that_runs() -> Any<()> {
    let mut system = System::builder().cluster("A", &["a1", "a2"], V2_15).start()?;
    let (recorder, url) = (Recorder::new()?, system.url("a1", "SYS")?);
    let mut command = Recorder::bare(&["-s", &url, "--out", "it's here"])?;
    let said = String::from_utf8(command.current_dir(&recorder.folder).output()?.stderr)?;
    let [first, next] = said.lines().collect::<Vec<_>>()[..] else { panic!("{said}") };
    assert!(first.contains(": complete, 2 servers"), "{said}");
    let arguments = next.strip_prefix("next: hindsight analyze ").ok_or(next)?;
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("\"$0\" analyze --fail-on never {arguments}")]).arg(hindsight()?);
    let analyzed = shell.current_dir(&recorder.folder).output()?;
    assert!(analyzed.status.success(), "{analyzed:?}");

    assert!(recorder.collect(&["-s", &url, "--verbose"])?.stderr.contains(TABLE));
    system.hang("a2")?;
    let partial = recorder.collect(&["-s", &url])?;
    assert_eq!(partial.code, Some(4), "{}", partial.stderr);
    assert!(partial.stderr.contains(TABLE), "{}", partial.stderr);
    Ok(())
}

#[test]
fn monitoring_ports_can_be_separated_by_commas() -> Any<()> {
    let system = System::builder().cluster("A", &["a1", "a2"], V2_15).start()?;
    let recorder = Recorder::new()?;
    let both = [system.monitor_url("a1")?, system.monitor_url("a2")?].join(",");
    let run = recorder.collect(&["--http", &both])?;
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    assert_eq!(recorder.last()?.replies("VARZ").count(), 2);
    Ok(())
}
