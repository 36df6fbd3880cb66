//! `--quick` reads few epochs, and agrees with the whole replay on what these show.

use std::fs;

use nats_hindsight_tests::recording::{fixtures, scenarios};
use nats_hindsight_tests::workers::on_all_cores;
use serde_json::Value;

use super::selection::{list, run};

fn report(options: &str, path: &std::path::Path) -> Value {
    serde_json::from_str(&run(&format!("analyze --format json {options}"), &[&path]).stdout)
        .unwrap()
}

#[test]
fn the_streams_of_a_moment_are_those_of_the_whole_replay() {
    let counts = on_all_cores(&scenarios(), |name| {
        let [whole, quick] = ["", " --quick"].map(|option| {
            let printed =
                run(&format!("show streams {name} --at 1s --format json{option}"), &[]).stdout;
            let mut rows = Vec::new();
            for table in serde_json::from_str::<Vec<Value>>(&printed).unwrap_or_default() {
                let online = table["streams"]["rows"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(|it| it["offline"] != true);
                rows.extend(online.map(|it| {
                    format!(
                        "{} {} {}",
                        table["time"],
                        it["subject"]["stream"],
                        serde_json::json!(
                            ["messages", "bytes", "consumers", "limit"]
                                .map(|field| &it["values"][field])
                        )
                    )
                }));
            }
            rows.sort();
            rows
        });
        assert_eq!(whole, quick, "{name}");
        whole.len()
    });
    assert!(counts.iter().sum::<usize>() > 20);
}

#[test]
fn only_the_files_of_the_range_and_the_one_before_are_read() {
    let folder = fixtures().join("hung-server");
    let snapshots = |report: &Value| {
        report["inputs"].as_array().unwrap().iter().filter(|it| it["kind"] == "snapshot").count()
    };
    let whole = report("--threads 1", &folder);
    let time = |at: usize| whole["systems"][0]["epochs"][at]["time"].as_str().unwrap();
    let options = format!("--quick --from {} --to {}", time(2), time(3));
    let quick = report(&options, &folder);
    assert_eq!((snapshots(&whole), snapshots(&quick)), (6, 3));
    assert_eq!(quick["systems"][0]["epochs"][0]["time"], time(1));

    let bundle = tempfile::NamedTempFile::new().unwrap();
    let files = fs::read_dir(&folder).unwrap().map(|it| it.unwrap().path());
    let files = files.filter(|it| it.extension().is_some_and(|it| it == "zst"));
    fs::write(&bundle, files.flat_map(|it| fs::read(it).unwrap()).collect::<Vec<_>>()).unwrap();
    assert_eq!(
        report(&options, bundle.path())["systems"][0]["epochs"],
        quick["systems"][0]["epochs"]
    );
}

#[test]
fn a_quick_diff_has_the_same_changes_and_rates() {
    for inputs in ["rolling-upgrade", "rolling-upgrade@5s rolling-upgrade", "bundles/server_lost"] {
        let [whole, quick] =
            ["", " --quick"].map(|option| list(&format!("diff {inputs}{option}"), &[]));
        for field in ["before", "after", "changes", "rates"] {
            assert_eq!(whole[0][field], quick[0][field], "{inputs}");
        }
    }
}

#[test]
fn a_quick_answer_says_what_it_lacks_and_refuses_an_empty_range() {
    assert!(run("timeline hung-server --quick --from 1m", &[]).stderr.contains("longer history"));
    assert_eq!(run("show servers hung-server --quick --at 2020-01-01", &[]).code, 2);
}

#[test]
fn timings_name_stages_and_checks_and_leave_the_report_alone() {
    let [plain, timed] =
        ["", " --timings"].map(|option| run(&format!("analyze hung-server{option}"), &[]));
    assert_eq!(plain.stdout, timed.stdout);
    for row in ["decode", "changes", "report", "HINT_001"] {
        assert!(timed.stderr.lines().any(|line| line.starts_with(row)), "{row}");
    }
}
