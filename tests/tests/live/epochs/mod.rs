//! An epoch does no harm, and says truthfully what it lacks.

mod balancer;
mod global_account;
mod interrupted;
mod jetstream_pages;
mod leaf_links;
mod shared_url;

use std::fs;
use std::process::Command;

use nats_hindsight_tests::frames::rewritten;
use serde_json::Value;

use crate::recorder::{Any, Recorder, Run};

/// Records an epoch with a timeout that a busy machine can meet.
fn collect(recorder: &Recorder, args: &[&str]) -> Any<Run> {
    Ok(collect_command(recorder, args)?.output()?.into())
}

fn collect_command(recorder: &Recorder, args: &[&str]) -> Any<Command> {
    let mut command = Recorder::bare(args)?;
    command.args(["--system", "s", "--timeout", "5s", "--confirm-after", "300ms", "--out"]);
    command.arg(recorder.folder.path());
    Ok(command)
}

/// The output of a command that reads the recording, with its lines joined.
fn read(recorder: &Recorder, args: &[&str]) -> Any<String> {
    let mut command = Command::new(nats_hindsight_testkit::hindsight()?);
    let output = command.args(args).arg(recorder.folder.path()).output()?;
    Ok(String::from_utf8(output.stdout)?.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// The report on the only system of a recording.
struct Report(Value);

impl Report {
    fn of(recorder: &Recorder) -> Any<Self> {
        let report: Value =
            serde_json::from_str(&read(recorder, &["analyze", "--format", "json"])?)?;
        Ok(Self(report["systems"][0].clone()))
    }

    fn list(&self, name: &str) -> impl Iterator<Item = &Value> {
        self.0[name].as_array().into_iter().flatten()
    }

    /// One of the totals of a check.
    fn total(&self, code: &str, name: &str) -> Option<u64> {
        self.list("checks").find(|check| check["code"] == code)?[name].as_u64()
    }

    /// Why a check could not judge.
    fn reasons(&self, code: &str) -> Vec<&str> {
        let own = self.list("unknowns").filter(|unknown| unknown["code"] == code);
        let mut reasons: Vec<&str> = own.filter_map(|unknown| unknown["reason"].as_str()).collect();
        reasons.dedup();
        reasons
    }
}

/// Neither `analyze` nor `inspect` says that a server or service stayed silent or went away.
fn assert_nobody_is_blamed(recorder: &Recorder) -> Any<()> {
    for command in [&["analyze", "--full"][..], &["analyze"], &["inspect"]] {
        let text = read(recorder, command)?;
        assert!(text.contains("UTC"), "{command:?}: {text}");
        assert!(
            !text.contains("did not answer") && !text.contains("no reply:"),
            "{command:?}: {text}"
        );
    }
    let report = Report::of(recorder)?;
    for code in ["HINT_001", "SERVICE_002"] {
        assert_eq!(report.total(code, "finding"), Some(0), "{code}");
    }
    Ok(())
}

/// A composed recording: the last epoch with its lines edited.
fn composed(recorder: &Recorder, edit: impl Fn(&mut Value)) -> Any<Recorder> {
    let bytes = fs::read(recorder.files()?.last().ok_or("no snapshot")?)?;
    let edited = rewritten(&bytes, "s", &|line| {
        let mut line: Value = serde_json::from_str(line).unwrap();
        edit(&mut line);
        line.to_string()
    });
    let copy = Recorder::new()?;
    fs::write(copy.folder.path().join("composed.ndjson.zst"), edited)?;
    Ok(copy)
}
