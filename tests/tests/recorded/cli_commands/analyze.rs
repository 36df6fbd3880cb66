//! `hindsight analyze`: its exit codes, inputs and outputs.

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Stdio};

use nats_hindsight_tests::schema;
use serde_json::Value;

use crate::cli_commands::support::{EVEN, MIXED, command, epoch, folder, hindsight};

#[test]
fn it_exits_with_0_without_findings() {
    let even = folder(&[epoch(0, EVEN), epoch(1, EVEN)]);
    let ran = hindsight(&[&"analyze", &even.path()]);
    assert_eq!(ran.code, 0, "{ran:?}");
    assert_eq!(ran.stderr, "");
    // These epochs have only VARZ and ROUTEZ, which changes the first line and nothing else.
    let caveat = "Only part of the checks could run: the input has only ROUTEZ and VARZ.\n";
    assert!(ran.stdout.starts_with(caveat), "{}", ran.stdout);
    let ran = hindsight(&[&"analyze", &even.path(), &"--full"]);
    let head = format!("{caveat}Read 2 files: 2 epochs of system prod");
    assert!(ran.stdout.starts_with(&head), "{}", ran.stdout);
}

#[test]
fn it_exits_with_1_for_findings_at_or_above_the_severity() {
    let mixed = folder(&[epoch(0, MIXED)]);
    let code = |bar: &str| hindsight(&[&"analyze", &mixed.path(), &"--fail-on", &bar]).code;
    assert_eq!(hindsight(&[&"analyze", &mixed.path()]).code, 1);
    assert_eq!(code("info"), 1);
    assert_eq!(code("warning"), 1);
    assert_eq!(code("critical"), 0);
    assert_eq!(code("never"), 0);
}

#[test]
fn closed_findings_count_unless_only_open_ones_are_selected() {
    let cured = folder(&[epoch(0, EVEN), epoch(1, MIXED), epoch(2, EVEN)]);
    let ran = hindsight(&[&"analyze", &cured.path(), &"--fail-on", &"info", &"--full"]);
    assert_eq!(ran.code, 1, "{ran:?}");
    assert!(ran.stdout.contains("0 open at the end, 4 closed"), "{}", ran.stdout);
    // The upgrade in the last epoch skipped a release.
    let ran = hindsight(&[
        &"analyze",
        &cured.path(),
        &"--fail-on=info",
        &"--fail-on-open",
        &"--skip=HINT_033",
    ]);
    assert_eq!(ran.code, 0, "{ran:?}");
}

#[test]
fn it_exits_with_2_for_wrong_arguments() {
    let even = folder(&[epoch(0, EVEN)]);
    for (args, wanted) in [
        (&["--check", "SERVER_02"][..], "did you mean `SERVER_002`?"),
        (&["--skip", "server-version-mismach"], "did you mean `SERVER_002`?"),
        (&["--check", "HINT_001", "--skip", "HINT_001"], "no check is left to run"),
        (&["--set", "SERVER_002.recnt=3s"], "did you mean `recent`?"),
        (&["--from", "yesterday"], "is not a time"),
        (&["--from", "2026-11-22", "--to", "2026-11-21"], "is after --to"),
        (&["--at", "2026-11-22", "--to", "2026-11-21"], "cannot be used with"),
        (&["--report", "pdf=x"], "there is no format `pdf`"),
        (&["--threads", "0"], "0 is not in 1..=1024"),
        (&["--config", "/nowhere/hindsight.toml"], "cannot read the configuration"),
        (&["--report", "json=/nowhere/report.json"], "cannot write /nowhere/report.json"),
        (&["--no-such-flag"], "unexpected argument"),
        (&["-", "-"], "can be given only once"),
    ] {
        let ran = command(&[&"analyze", &even.path()]).args(args).output().unwrap();
        let stderr = String::from_utf8(ran.stderr).unwrap();
        assert_eq!(ran.status.code(), Some(2), "{args:?} {stderr}");
        assert!(stderr.contains(wanted), "{args:?} {stderr}");
        assert!(ran.stdout.is_empty(), "{args:?}");
    }
    assert_eq!(hindsight(&[&"analyze"]).code, 2);
}

#[test]
fn it_exits_with_3_without_anything_to_judge() {
    let empty = tempfile::tempdir().unwrap();
    let foreign = empty.path().join("notes.ndjson.zst");
    let missing = empty.path().join("missing");
    let ran = hindsight(&[&"analyze", &missing]);
    assert_eq!((ran.code, ran.stdout.as_str()), (3, ""), "{ran:?}");
    assert!(ran.stderr.contains("no such file or folder"), "{ran:?}");
    let ran = hindsight(&[&"analyze", &empty.path()]);
    assert_eq!(ran.code, 3, "{ran:?}");
    assert!(ran.stderr.starts_with("error: "), "{ran:?}");
    fs::write(&foreign, "not a recording").unwrap();
    let ran = hindsight(&[&"analyze", &foreign]);
    assert_eq!(ran.code, 3, "{ran:?}");
    assert!(ran.stdout.contains("Problems"), "{ran:?}");
    let silent = folder(&[epoch(0, &[]).incomplete()]);
    let ran = hindsight(&[&"analyze", &silent.path(), &"--require-coverage"]);
    assert_eq!(ran.code, 3, "{ran:?}");
    assert!(ran.stderr.contains("no check had enough data"), "{ran:?}");
}

#[test]
fn it_exits_with_4_only_for_required_coverage_without_findings() {
    let even = folder(&[epoch(0, EVEN), epoch(1, EVEN).incomplete()]);
    let judge = |more: &[&str]| {
        let ran = command(&[&"analyze", &even.path(), &"--check", &"SERVER_002"])
            .args(more)
            .output()
            .unwrap();
        (ran.status.code().unwrap(), String::from_utf8(ran.stderr).unwrap())
    };
    assert_eq!(judge(&[]).0, 0);
    let (code, stderr) = judge(&["--require-coverage"]);
    assert_eq!(code, 4, "{stderr}");
    assert!(stderr.contains("epoch 1 of prod is incomplete"), "{stderr}");
    let mixed = folder(&[epoch(0, MIXED).incomplete()]);
    assert_eq!(hindsight(&[&"analyze", &mixed.path(), &"--require-coverage"]).code, 1);
}

#[test]
fn required_coverage_is_that_of_selected_checks_in_the_last_epoch() {
    let even = folder(&[epoch(0, EVEN)]);
    let code = |check: &str| {
        hindsight(&[&"analyze", &even.path(), &"--require-coverage", &"--check", &check]).code
    };
    assert_eq!(code("SERVER_002"), 0);
    // One epoch shows no change. That counts only if the user asks for such a check.
    let both = ["--require-coverage", "--check", "SERVER_002", "--check", "SERVER_008"];
    let ran = command(&[&"analyze", &even.path()]).args(both).output().unwrap();
    assert_eq!(ran.status.code(), Some(4), "{ran:?}");
    let all = hindsight(&[&"analyze", &even.path(), &"--require-coverage"]);
    let report = hindsight(&[&"analyze", &even.path(), &"--format", &"json"]).report();
    let unknowns = report["systems"][0]["unknowns"].as_array().cloned().unwrap_or_default();
    let blind = unknowns.iter().any(|unknown| {
        !["first_epoch", "not_asked"].contains(&unknown["reason"].as_str().unwrap())
    });
    assert_eq!(all.code, if blind { 4 } else { 0 }, "{all:?}");
}

#[test]
fn standard_output_holds_nothing_but_the_json() {
    let mixed = folder(&[epoch(0, EVEN), epoch(1, MIXED)]);
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--format", &"json", &"--color", &"always"]);
    assert_eq!(ran.code, 1, "{ran:?}");
    let report = ran.report();
    assert!(ran.stdout.ends_with("}\n"));
    assert_eq!(report["report"], "nats-hindsight");
    assert_eq!(report["systems"][0]["findings"][0]["code"], "SERVER_002");
    assert_eq!(report["systems"][0]["findings"][0]["opened"]["epoch"], 1);
}

/// The report without the parts that depend on the form of the input.
fn judged(args: &[&dyn AsRef<std::ffi::OsStr>], input: Option<Vec<u8>>) -> Value {
    let mut command = command(args);
    command.args(["--format", "json"]).stdout(Stdio::piped()).stdin(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(&input.unwrap_or_default()).unwrap();
    drop(stdin);
    let output = child.wait_with_output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let mut report = schema::parse(schema::REPORT, &text);
    report.as_object_mut().unwrap().remove("inputs").unwrap();
    report
}

#[test]
fn the_form_of_the_input_does_not_change_the_report() {
    let (first, second) = (epoch(0, EVEN), epoch(1, MIXED));
    let bundle = [second.bytes(), first.bytes()].concat();
    let both = folder(&[first, second]);
    let wanted = judged(&[&"analyze", &both.path()], None);
    let files = [both.path().join("prod.1.ndjson.zst"), both.path().join("prod.0.ndjson.zst")];
    assert_eq!(judged(&[&"analyze", &files[0], &files[1]], None), wanted);
    assert_eq!(judged(&[&"analyze", &"-"], Some(bundle)), wanted);
    for threads in ["1", "2", "7"] {
        assert_eq!(judged(&[&"analyze", &both.path(), &"--threads", &threads], None), wanted);
    }
}

#[test]
fn several_reports_are_written_at_once() {
    let mixed = folder(&[epoch(0, MIXED)]);
    let out = tempfile::tempdir().unwrap();
    let (text, json) = (out.path().join("report.txt"), out.path().join("report.json"));
    let target = |format: &str, path: &std::path::Path| format!("{format}={}", path.display());
    let ran = hindsight(&[
        &"analyze",
        &mixed.path(),
        &"--full",
        &"--report",
        &target("text", &text),
        &"--report",
        &target("json", &json),
    ]);
    assert_eq!(ran.code, 1, "{ran:?}");
    assert_eq!(fs::read_to_string(text).unwrap(), ran.stdout);
    let report = schema::parse(schema::REPORT, &fs::read_to_string(json).unwrap());
    assert_eq!(report["version"], "1.3");
}

#[test]
fn one_finding_is_shown_by_the_start_of_its_id() {
    let mixed = folder(&[epoch(0, MIXED)]);
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--format", &"json"]);
    let report = schema::parse(schema::REPORT, &ran.stdout);
    let finding = &report["systems"][0]["findings"][0];
    let (id, code) = (finding["id"].as_str().unwrap(), finding["code"].as_str().unwrap());
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--finding", &&id[..6]]);
    assert!(ran.stdout.contains(code) && ran.stdout.contains("evidence"), "{}", ran.stdout);
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--finding", &"zz"]);
    assert_eq!(ran.code, 2);
    assert!(ran.stderr.contains("no finding has an id that starts with `zz`"), "{}", ran.stderr);
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--finding", &""]);
    assert!(ran.stderr.contains("give more of it"), "{}", ran.stderr);
}

#[test]
fn open_writes_a_page_that_only_we_can_read_and_starts_the_browser() {
    let mixed = folder(&[epoch(0, MIXED)]);
    // The browser ends after us. Its output is a pipe, so reading waits for it.
    let pipe = mixed.path().join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let browser = mixed.path().join("browser");
    let script = format!("#!/bin/sh\n(stat -c %a \"$1\"; cat \"$1\") > '{}'\n", pipe.display());
    fs::write(&browser, script).unwrap();
    fs::set_permissions(&browser, fs::Permissions::from_mode(0o700)).unwrap();
    let mut command = command(&[&"analyze", &mixed.path(), &"--open"]);
    command
        .env("TMPDIR", mixed.path())
        .env("BROWSER", format!("no-such-browser:{}", browser.display()));
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let seen = fs::read_to_string(&pipe).unwrap();
    assert!(seen.starts_with("600\n<!DOCTYPE html>") && seen.ends_with("</html>"), "{seen}");
}

#[test]
fn one_system_is_reported_by_its_name() {
    let mixed = folder(&[epoch(0, MIXED)]);
    assert_eq!(hindsight(&[&"analyze", &mixed.path(), &"--system", &"prod"]).code, 1);
    let ran = hindsight(&[&"analyze", &mixed.path(), &"--system", &"prd"]);
    assert_eq!(ran.code, 2);
    assert!(ran.stderr.contains("there is no system `prd`") && ran.stderr.contains("prod"));
}

#[test]
fn colour_is_printed_only_on_request() {
    let mixed = folder(&[epoch(0, MIXED)]);
    let colour = |when: &str| hindsight(&[&"analyze", &mixed.path(), &"--color", &when]).stdout;
    assert!(colour("always").contains("\u{1b}["));
    assert!(!colour("never").contains('\u{1b}'));
    assert!(!colour("auto").contains('\u{1b}'));
}
