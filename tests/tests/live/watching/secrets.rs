//! A secret in the metadata of a service reaches neither the webhook nor any output of the recording.

use std::fs::{self, File};
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{PATIENCE, Process, Service, System, V2_15, hindsight, wait_until};
use nats_hindsight_tests::outputs::Outputs;
use rustix::process::Signal;
use serde_json::{Value, json};

use super::hook::Hook;
use super::{SHORT, epochs};
use crate::recorder::{Any, without_nats_settings};

#[test]
fn metadata_is_masked_in_events_and_changes() -> Any<()> {
    let system = System::builder().standalone("s1", V2_15).jetstream().start()?;
    let service = |version| {
        let service = Service::python("orders", version).on(&["s1"]);
        service
            .metadata("db", "postgres://u:PLANTED@db/x")
            .metadata("token", "PLANTED")
            .start(&system)
    };
    let _services = [service("1.0.0")?, service("2.0.0")?];
    let mut client = system.client("s1", "APP")?;
    client.add_stream(&json!({ "name": "S" }))?;

    let (hook, work) = (Hook::default(), tempfile::tempdir()?);
    let (recording, printed) = (work.path().join("epochs"), work.path().join("printed"));
    let mut command = Command::new(hindsight()?);
    without_nats_settings(&mut command);
    command.args(["watch", "--server", &system.url("s1", "SYS")?, "--webhook", &hook.start()?]);
    command.args(["--account-server", &system.url("s1", "APP")?]);
    command.args(SHORT).args(["--format", "jsonl", "--out"]).arg(&recording);
    command.stdin(Stdio::null()).stdout(File::create(&printed)?).stderr(Stdio::null());
    let mut watch = Process::spawn("watch", &mut command)?;
    let posted = |text: &str| {
        wait_until(text, PATIENCE, || {
            let all = Value::from(hook.posted()).to_string();
            if all.contains(text) && epochs(&recording) > 1 { Ok(all) } else { Err(all) }
        })
    };
    posted("postgres://[REDACTED]@db/x")?;
    let changed = json!({ "name": "S", "metadata": { "api_key": "PLANTED" } });
    client.request("$JS.API.STREAM.UPDATE.S", &changed.to_string(), PATIENCE)?;
    let events = posted("api_key")?;
    watch.signal(Signal::INT)?;
    watch.wait_exit(PATIENCE)?;

    Outputs(events + &fs::read_to_string(printed)?).assert_lack("PLANTED");
    let outputs = Outputs::of_all_commands(&hindsight()?, &recording)?;
    outputs.assert_lack("PLANTED");
    outputs.assert_have(&["postgres://[REDACTED]@db/x", "api_key"]);
    Ok(())
}
