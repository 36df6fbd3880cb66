//! Times, durations and ids on the command line.

use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use super::support::{Ran, hindsight};

/// Runs a command on `hung-server`, whose six epochs start between 12:20:55 and 12:22:31 on
/// 21 November 2026, each a fraction after the full second.
fn run(command: &str, args: &[&str]) -> Ran {
    let recording = fixtures().join("hung-server");
    let mut all: Vec<&dyn AsRef<std::ffi::OsStr>> = vec![&command, &recording];
    all.extend(args.iter().map(|arg| arg as &dyn AsRef<std::ffi::OsStr>));
    hindsight(&all)
}

fn system(args: &[&str]) -> Value {
    let ran = run("analyze", &[args, &["--format", "json"]].concat());
    assert!(ran.code < 2, "{args:?}: {}", ran.stderr);
    ran.report()["systems"][0].take()
}

#[test]
fn an_upper_bound_includes_all_that_was_typed() {
    let whole = system(&[]);
    assert_ne!(whole["findings"], serde_json::json!([]));
    for args in [
        &["--from", "2026-11-21", "--to", "2026-11-21"][..],
        &["--to", "2026-11-21T12:22:31Z"],
        &["--to", "12:22"],
    ] {
        assert_eq!(system(args)["findings"], whole["findings"], "{args:?}");
    }
}

#[test]
fn every_printed_form_of_a_time_selects_the_same_epoch() {
    let wanted = system(&["--at", "2026-11-21T12:22:25.999Z"]);
    assert_ne!(wanted["findings"], system(&["--at", "2026-11-21T12:22:24Z"])["findings"]);
    for time in [
        "12:22:25",
        "21 Nov 12:22:25",
        "21 Nov 2026, 12:22:25 UTC",
        "2026-11-21 12:22:25 UTC",
        "20261121T122225Z",
        "13:22:25+01:00",
    ] {
        assert_eq!(system(&["--at", time]), wanted, "{time}");
    }
    let recording = fixtures().join("hung-server");
    let first = format!("{}@12:20:55", recording.display());
    let ran = hindsight(&[&"diff", &first, &recording]);
    assert!(ran.stdout.contains("from 2026-11-21 12:20:55 to 2026-11-21 12:22:31"), "{ran:?}");
}

#[test]
fn a_range_without_an_epoch_is_a_usage_error_that_names_the_times() {
    let folder = tempfile::tempdir().unwrap();
    let out = folder.path().join("cut.ndjson.zst");
    for (command, args) in [
        ("analyze", &["--at", "2025-11-21T12:20:00Z"][..]),
        ("analyze", &["--to", "2026-11-20"]),
        ("analyze", &["--from", "2026-11-22"]),
        ("analyze", &["--from", "12:21:40", "--to", "12:22:00"]),
        ("cut", &["--from", "13:00", "--out", out.to_str().unwrap()]),
    ] {
        let ran = run(command, args);
        assert_eq!((ran.code, ran.stdout.as_str()), (2, ""), "{args:?}");
        for wanted in [args[0], args[1], "from 2026-11-21 12:20:55 to 2026-11-21 12:22:31 UTC"] {
            assert!(ran.stderr.contains(wanted), "{wanted} is not in {}", ran.stderr);
        }
    }
    assert!(!out.exists());
}

#[test]
fn a_report_says_that_it_covers_only_a_range() {
    let range = ["--from", "12:20:58", "--to", "12:21:36"];
    assert_eq!(system(&range)["range"], serde_json::json!([[1, 2]]));
    assert_eq!(system(&["--to", "2026-11-21"]), system(&[]));
    for format in ["text", "html", "markdown", "sarif", "junit", "github"] {
        for more in [&[][..], &["--full"]] {
            let ran = run("analyze", &[&range, more, &["--format", format]].concat());
            let text = ran.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(text.contains("covers only 2 of 6 epochs"), "{format} {more:?}: {text}");
        }
    }
}

#[test]
fn a_system_outside_the_range_gets_no_all_clear() {
    let other = fixtures().join("bundles/healthy/epoch-000.zip");
    let ran = run("analyze", &[other.to_str().unwrap(), "--from", "12:00", "--format", "json"]);
    let systems = ran.report()["systems"].take();
    let outside = systems.as_array().unwrap().iter().find(|one| one["range"].is_array()).unwrap();
    assert_eq!(outside["range"], serde_json::json!([]));
    assert!(outside["headline"]["says"].to_string().contains("No epoch"), "{outside}");
}

#[test]
fn an_exception_lasts_through_its_last_day() {
    let folder = tempfile::tempdir().unwrap();
    let config = folder.path().join("hindsight.toml");
    let is_reported = |until: &str| {
        let text = format!("[[accepted]]\ncheck = 'HINT_001'\nreason = 'known'\nuntil = {until}\n");
        std::fs::write(&config, text).unwrap();
        let findings = system(&["--config", config.to_str().unwrap()])["findings"].take();
        findings.as_array().unwrap().iter().any(|finding| finding["code"] == "HINT_001")
    };
    assert_eq!([is_reported("2026-11-20"), is_reported("2026-11-21")], [true, false]);
}

#[test]
fn durations_are_accepted_as_they_are_printed() {
    let ran = run("analyze", &["--format", "json", "--set", "SERVER_002.recent=1 day 2 h"]);
    assert_eq!(ran.report()["parameters"]["SERVER_002.recent"], "93600s");
    // Arguments are checked in order, so the last one is refused only if the others are fine.
    let ran = hindsight(&[&"collect", &"--every", &"30 s", &"--keep", &"7 d", &"--timeout", &"x"]);
    assert!(ran.stderr.contains("invalid value 'x' for '--timeout"), "{}", ran.stderr);
}

#[test]
fn an_id_has_to_name_one_finding() {
    let ids = system(&[])["findings"].take();
    let mut starts: Vec<&str> =
        ids.as_array().unwrap().iter().map(|one| &one["id"].as_str().unwrap()[..1]).collect();
    starts.sort_unstable();
    let shared = starts.windows(2).find(|pair| pair[0] == pair[1]).unwrap()[0];
    let folder = tempfile::tempdir().unwrap();
    let out = folder.path().join("cut.ndjson.zst");
    for (id, wanted) in
        [("", "give more of it"), (shared, "give more of it"), ("xyz", "no finding has")]
    {
        for ran in [
            run("analyze", &["--finding", id]),
            run("timeline", &["--around", id]),
            run("cut", &["--finding", id, "--out", out.to_str().unwrap()]),
        ] {
            assert!(ran.code == 2 && ran.stderr.contains(wanted), "{id}: {ran:?}");
        }
    }
}
