//! Commands that read recordings select times, systems and findings with the same options.

use std::ffi::OsStr;
use std::fs;

use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use super::support::{EVEN, Ran, command, epoch, folder};

/// Runs a command line in the folder of the fixtures. `more` are arguments that may contain spaces.
pub(super) fn run(line: &str, more: &[&dyn AsRef<OsStr>]) -> Ran {
    let output =
        command(&[]).args(line.split(' ')).args(more).current_dir(fixtures()).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    let code = output.status.code().unwrap();
    Ran { code, stdout: text(output.stdout), stderr: text(output.stderr) }
}

pub(super) fn list(line: &str, more: &[&dyn AsRef<OsStr>]) -> Vec<Value> {
    let ran = run(&format!("{line} --format json"), more);
    serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{line}: {ran:?}"))
}

/// Two systems: `prod` with six epochs, and `127.0.0.1` with four archives.
const TWO: &str = "hung-server bundles/server_lost";

#[test]
fn every_command_refuses_an_unknown_system_and_an_empty_range() {
    let scratch = tempfile::tempdir().unwrap();
    let out = scratch.path().join("out");
    for name in ["analyze", "timeline", "diff", "inspect", "inventory", "export", "cut"] {
        let more: &[&dyn AsRef<OsStr>] =
            if ["export", "cut"].contains(&name) { &[&"--out", &out] } else { &[] };
        for (options, why) in [
            ("--system test", "there is no system `test` in the recordings; there is prod"),
            ("--from 12:21:00 --to 12:21:01", "selects no epoch"),
            ("--to 1h", "--to 1h selects no epoch"),
        ] {
            let ran = run(&format!("{name} hung-server {options}"), more);
            assert!(ran.code == 2 && ran.stderr.contains(why), "{name} {options}: {ran:?}");
        }
    }
    assert!(!out.exists());
}

#[test]
fn a_duration_counts_back_from_the_end_of_the_selected_system() {
    let minutes = folder(&[0, 1, 2, 3, 4].map(|minute| epoch(minute, EVEN)));
    let survey = run("inspect --from 3m --to 1m --format json", &[&minutes.path()]).survey();
    let times: Vec<&str> = survey["epochs"]
        .as_array()
        .unwrap()
        .iter()
        .map(|epoch| &epoch["time"].as_str().unwrap()[11..16])
        .collect();
    assert_eq!(times, ["09:01", "09:02", "09:03"]);

    let earlier = run(&format!("inspect {TWO} --system 127.0.0.1 --from 0s --format json"), &[]);
    let epochs = &earlier.survey()["epochs"];
    assert_eq!(epochs.as_array().unwrap().len(), 1);
    assert_eq!(epochs[0]["time"], "2026-11-21T09:41:58.103Z");
}

#[test]
fn the_timeline_shows_one_system_and_one_range() {
    let all = list(&format!("timeline {TWO}"), &[]);
    let is_wanted = |one: &&Value| {
        one["system"] == "prod" && one["time"].as_str().unwrap() >= "2026-11-21T12:22:00"
    };
    let wanted: Vec<Value> = all.iter().filter(is_wanted).cloned().collect();
    assert!(!wanted.is_empty() && wanted.len() < all.len());
    assert_eq!(list(&format!("timeline {TWO} --system prod --from 12:22"), &[]), wanted);
}

#[test]
fn export_cut_and_inventory_take_the_selected_epochs() {
    let scratch = tempfile::tempdir().unwrap();
    let (tables, cut) = (scratch.path().join("tables"), scratch.path().join("cut.ndjson.zst"));
    let selected = format!("{TWO} --system prod --to 12:20");
    let ran = run(&format!("export {selected} --table servers --format csv --out"), &[&tables]);
    assert!(ran.stderr.contains("of 2 epochs of 1 system"), "{ran:?}");
    let servers = fs::read_to_string(tables.join("servers.csv")).unwrap();
    assert!(servers.lines().skip(1).all(|row| row.contains("prod") && row.contains("T12:20:5")));
    let ran = run(&format!("cut {selected} --out"), &[&cut]);
    assert!(ran.stderr.contains("2 of 10 epochs"), "{ran:?}");
    let ran = run(&format!("inventory {TWO} --system prod --to 12:20:55"), &[]);
    assert!(ran.stdout.contains(r#"servers = ["a1", "a2", "a3"]"#), "{ran:?}");
    assert!(run(&format!("inventory {TWO}"), &[]).stderr.contains("choose one with --system"));
}

#[test]
fn diff_of_one_recording_compares_its_first_and_last_epoch() {
    let by_time = list("diff rolling-upgrade@12:18:53 rolling-upgrade", &[]);
    let alone = list("diff rolling-upgrade", &[]);
    assert_eq!(
        (&alone[0]["changes"], &alone[0]["after"]),
        (&by_time[0]["changes"], &by_time[0]["after"])
    );
    assert_eq!(
        list("diff hung-server --from 12:20:58 --to 12:22:25", &[]),
        list("diff hung-server@12:20:58 hung-server@12:22:25", &[])
    );
    for (line, why) in [
        ("diff bundles/healthy/epoch-000.zip", "has only one epoch"),
        ("diff hung-server@12:22 --from 12:20", "use either `@` or --from and --to"),
    ] {
        let ran = run(line, &[]);
        assert!(ran.code == 2 && ran.stderr.contains(why), "{line}: {ran:?}");
    }
}

#[test]
fn diff_names_a_system_without_a_partner() {
    let both = folder(&[epoch(0, EVEN)]);
    fs::copy(fixtures().join("bundles/healthy/epoch-000.zip"), both.path().join("a.zip")).unwrap();
    let ran = run("diff hung-server", &[&both.path()]);
    let wanted = "System 127.0.0.1 was not compared: it is only in the later recording.\n";
    assert!(ran.stdout.starts_with("prod: from") && ran.stdout.ends_with(wanted), "{ran:?}");
    let ran = run("diff hung-server --system prod", &[&both.path()]);
    assert!(!ran.stdout.contains("127.0.0.1"), "{ran:?}");
}

#[test]
fn a_check_stands_for_all_its_findings() {
    let by_code = run("analyze stream-faults --finding HINT_001", &[]).stdout;
    assert_eq!(by_code.matches("hindsight explain HINT_001").count(), 2, "{by_code}");
    assert_eq!(run("analyze stream-faults --finding server-lost", &[]).stdout, by_code);
    let near = list("timeline stream-faults --finding server-lost --before 0s", &[]);
    assert!(near.iter().any(|one| one["code"] == "HINT_001"));
    assert!(near.len() < list("timeline stream-faults", &[]).len());
    assert_eq!(list("timeline stream-faults --around HINT_001 --before 0s", &[]), near);

    let scratch = tempfile::tempdir().unwrap();
    let cut = scratch.path().join("cut.ndjson.zst");
    assert_eq!(run("cut stream-faults --finding HINT_001 --out", &[&cut]).code, 0);
    let again = run("analyze --finding HINT_001", &[&cut]).stdout;
    assert_eq!(again.matches("hindsight explain HINT_001").count(), 2, "{again}");

    let ran = run("analyze healthy --finding HINT_001", &[]);
    assert!(ran.code == 2 && ran.stderr.contains("HINT_001 has no finding"), "{ran:?}");
}

#[test]
fn the_extension_of_a_file_selects_its_format() {
    let scratch = tempfile::tempdir().unwrap();
    let [page, reply] = ["r.html", "r.md"].map(|name| scratch.path().join(name));
    run("analyze tie --report", &[&page, &"--out", &reply]);
    for (file, format) in [(page, "html"), (reply, "markdown")] {
        let printed = run(&format!("analyze tie --format {format}"), &[]).stdout;
        assert_eq!(fs::read_to_string(file).unwrap(), printed);
    }
}
