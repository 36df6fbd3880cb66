//! Snapshots in which an older collector recorded the credentials of a context.

use std::fs;
use std::process::Command;

use nats_hindsight_testkit::{System, V2_14, Validity, hindsight};
use nats_hindsight_tests::frames::rewritten;
use nats_hindsight_tests::schema;
use serde_json::json;

use super::user::{Home, embedded};
use crate::recorder::{Any, Recorder};
use crate::secrets::run::forms;

/// What the collector records today, and what older ones recorded after the value, in the header and in
/// three captures.
const TODAY: &str = "the credentials cannot be read, or contain no valid JWT or seed";
const THEN: &str =
    "to log in: No such file or directory (os error 2); check the path and its permissions";

/// Standard output and standard error.
fn run(words: &[&str]) -> Any<(String, String)> {
    let output = Command::new(hindsight()?).args(words).output()?;
    let (stdout, stderr) = (String::from_utf8(output.stdout)?, String::from_utf8(output.stderr)?);
    assert!(output.status.success(), "{words:?}: {stderr}");
    Ok((stdout, stderr))
}

/// The snapshots are composed: a new recording of a failed login gets the old sentence.
#[test]
fn inspect_warns_of_a_recorded_key_and_no_command_prints_it() -> Any<()> {
    let system = System::builder().operator_mode().standalone("a1", V2_14).start()?;
    let (home, recorder, url) = (Home::new(), Recorder::new()?, system.address("a1")?);
    let creds = system.creds("SYS", "collector", Validity::Forever)?;
    let (good, missing) = (home.file("sys.creds", &creds.file()), home.path("missing"));
    recorder.collect(&[
        "-s",
        &url,
        "--creds",
        &good,
        "--account-creds",
        &missing,
        "--system",
        "s",
    ])?;
    let recorded = fs::read(recorder.files()?.first().ok_or("no snapshot")?)?;
    let file = home.path("old.ndjson.zst");
    let compose = |value: &str| {
        let sentence = json!(format!("cannot use {value} {THEN}")).to_string();
        fs::write(
            &file,
            rewritten(&recorded, "s", &|line| line.replace(&format!("{TODAY:?}"), &sentence)),
        )
    };
    compose(&missing)?;
    assert!(!run(&["inspect", &file])?.0.contains("replace the key"), "a path is no key");
    for value in [creds.seed.clone(), creds.file(), embedded(&creds.file())] {
        compose(&value)?;
        let (text, warning) = run(&["inspect", &file])?;
        assert!(text.contains("private key") && warning.contains("replace the key"), "{text}");
        let survey =
            schema::parse(schema::INSPECT, &run(&["inspect", &file, "--format", "json"])?.0);
        let problems = survey["problems"].as_array().ok_or("no problems")?;
        assert!(problems.iter().any(|problem| problem["kind"] == "credential_recorded"));
        let (tables, part) = (Home::new(), Home::new());
        let mut all = String::new();
        for words in [
            &["inspect", &file][..],
            &["inspect", &file, "--format", "json"],
            &["analyze", &file, "--full"],
            &["analyze", &file, "--format", "json"],
            &["analyze", &file, "--format", "html"],
            &["timeline", &file],
            &["diff", &file, &file],
            &["inventory", &file],
            &["export", &file, "--format", "csv", "--out", &tables.path("csv")],
        ] {
            let (stdout, stderr) = run(words)?;
            all.extend([stdout, stderr]);
        }
        for table in fs::read_dir(tables.path("csv"))? {
            all.push_str(&fs::read_to_string(table?.path())?);
        }
        assert!(forms(&creds.seed).iter().all(|form| !all.contains(form)));
        let (_, said) = run(&["cut", &file, "--out", &part.path("part.ndjson.zst")])?;
        assert!(said.contains("replace the key"), "{said}");
    }
    Ok(())
}
