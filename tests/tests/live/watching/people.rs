//! What `watch` tells people, as text and in a chat.

use std::fs::{self, File};
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{PATIENCE, Process, System, V2_15, hindsight, wait_until};
use rustix::process::Signal;
use serde_json::Value;
use tempfile::TempDir;

use super::hook::Hook;
use super::{SERVERS, SHORT, start};
use crate::recorder::Any;

/// Columns of time, severity and id.
const MARGIN: usize = 37;

struct Watching {
    process: Process,
    folder: TempDir,
    hook: Hook,
}

impl Watching {
    fn start(system: &System, arguments: &[&str]) -> Any<Self> {
        let (folder, hook) = (tempfile::tempdir()?, Hook::default());
        let mut command = Command::new(hindsight()?);
        command.args(["watch", "--server", &system.url("a1", "SYS")?, "--system", "prod"]);
        command.args(SHORT).args(["--webhook", &hook.start()?, "--out", "epochs"]).args(arguments);
        command.current_dir(&folder).env("NO_PROXY", "127.0.0.1").stdin(Stdio::null());
        command.stdout(File::create(folder.path().join("out"))?);
        command.stderr(File::create(folder.path().join("err"))?);
        Ok(Self { process: Process::spawn("watch", &mut command)?, folder, hook })
    }

    fn wait_for(&self, file: &str, is_wanted: impl Fn(&str) -> bool) -> Any<String> {
        Ok(wait_until("watch prints a line", PATIENCE, || {
            let said = fs::read_to_string(self.folder.path().join(file)).unwrap_or_default();
            if said.lines().any(&is_wanted) { Ok(said) } else { Err(said) }
        })?)
    }

    /// Ends the run, and returns what it printed and posted.
    fn end(mut self) -> Any<(String, Vec<Value>)> {
        self.process.signal(Signal::TERM)?;
        self.process.wait_exit(PATIENCE)?;
        Ok((fs::read_to_string(self.folder.path().join("out"))?, self.hook.posted()))
    }
}

fn text(posted: &Value) -> &str {
    posted["text"].as_str().unwrap_or_default()
}

#[test]
fn a_lost_server_stands_above_its_effects_and_its_first_step() -> Any<()> {
    let mut system = System::builder().cluster("A", &SERVERS, V2_15).jetstream().start()?;
    let watching =
        Watching::start(&system, &["--min-severity", "warning", "--webhook-format", "chat"])?;
    let said = watching.wait_for("out", |line| line.starts_with("watching"))?;
    assert!(said.starts_with("watching 3 servers in cluster A, every 1 s\n"), "{said}");
    system.kill("a3")?;
    let is_effect = |line: &str| {
        line.get(MARGIN..)
            .is_some_and(|says| says.starts_with("  the meta group") && says.contains("a3"))
    };
    watching.wait_for("out", is_effect)?;
    let (said, posted) = watching.end()?;
    let says: Vec<&str> = said.lines().filter_map(|line| line.get(MARGIN..)).collect();
    let effect = said.lines().position(is_effect).ok_or("no effect")?;
    let cause = says[..effect].iter().rfind(|says| !says.starts_with(' '));
    assert!(cause.is_some_and(|cause| cause.starts_with("a3 is down")), "{said}");
    let step = says.iter().position(|says| says.starts_with("first step: "));
    assert!(step.is_some_and(|step| says[step].contains("a3")), "{said}");

    assert!(posted.iter().all(|one| one.as_object().is_some_and(|fields| fields.len() == 1)));
    let of_loss = || posted.iter().map(text).filter(|text| text.contains("] prod: a3 is down"));
    assert!(of_loss().any(|text| text.contains("\n• [warning] the meta group")), "{posted:?}");
    assert!(of_loss().any(|text| text.contains("bring a3 back online")), "{posted:?}");
    Ok(())
}

#[test]
fn an_event_is_over_only_for_programs() -> Any<()> {
    let mut system = start()?;
    let people = Watching::start(&system, &[])?;
    let programs = Watching::start(&system, &["--format", "jsonl", "--least", "info"])?;
    people.wait_for("out", |line| line.starts_with("watching"))?;
    programs.wait_for("err", |line| line.starts_with("watching 3 servers"))?;
    system.kill("a3")?;
    system.start("a3")?;
    let is_event = |one: &&Value| one["event"] == "closed" && one["finding"]["momentary"] == true;
    let closed = wait_until("an event is closed", PATIENCE, || {
        people.hook.posted().iter().find(is_event).cloned().ok_or_else(|| "none is".to_owned())
    })?;
    let id = closed["finding"]["id"].as_str().and_then(|id| id.get(..4)).ok_or("no id")?;
    let (said, _) = people.end()?;
    let told: Vec<&str> = said.lines().filter(|line| line.contains(&format!("  {id}  "))).collect();
    assert!(!told.is_empty() && told.iter().all(|line| !line.contains("  over  ")), "{said}");
    let (said, _) = programs.end()?;
    assert!(said.lines().all(|line| line.starts_with('{')), "{said}");
    Ok(())
}
