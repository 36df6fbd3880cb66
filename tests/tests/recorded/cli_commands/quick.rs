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
fn every_format_and_a_saved_report_say_which_epochs_were_read() {
    let says = "Only 2 of 6 epochs were read, from 12:22:29 to 12:22:31";
    let saved = tempfile::Builder::new().suffix(".json").tempfile().unwrap();
    fs::write(&saved, run("analyze hung-server --quick --format json", &[]).stdout).unwrap();
    let (bare, own) = (["csv", "jsonl"], ["text", "text --full", "json", "html", "markdown"]);
    for format in bare.iter().chain(&own).chain(&["sarif", "junit", "github", "prometheus"]) {
        let line = format!("analyze --format {format}");
        for ran in [run(&line, &[&"hung-server", &"--quick"]), run(&line, &[&saved.path()])] {
            let text = if bare.contains(format) { ran.stderr } else { ran.stdout };
            assert!(text.contains(says) && !text.contains("No problems found"), "{format}: {text}");
        }
    }
}

#[test]
fn the_last_epoch_read_is_not_called_the_end_of_the_recording() {
    let folder = fixtures().join("hung-server");
    for (times, earlier, later) in
        [("--at 12:21:36", 1, 3), ("--from 12:21:36 --to 12:22:25", 1, 2), ("--at 12:20:55", 0, 5)]
    {
        let system = &report(&format!("--quick {times}"), &folder)["systems"][0];
        assert_eq!(system["skipped"]["earlier"], earlier, "{times}");
        assert_eq!(system["skipped"]["later"], later, "{times}");
        assert_eq!(system["headline"]["complete"], false);
        let text = format!("{} {}", system["headline"], system["story"]);
        for wrong in ["end of the recording", "at the end", "shows one moment"] {
            assert!(!text.contains(wrong), "{times}: {text}");
        }
    }
}

#[test]
fn a_quick_report_that_skips_nothing_is_the_plain_one() {
    let [plain, quick] = ["", " --quick"].map(|option| {
        run(&format!("analyze hung-server --from 12:20:58 --format json{option}"), &[])
    });
    assert_eq!((&plain.stdout, &plain.stderr), (&quick.stdout, &quick.stderr));
    assert!(!plain.stdout.contains("\"skipped\":"));
}

#[test]
fn show_and_diff_count_the_skipped_epochs() {
    let show = "show servers hung-server bundles/server_lost --system prod --quick";
    assert_eq!(list(show, &[])[0]["skipped"]["earlier"], 4);
    assert!(run(show, &[]).stdout.contains("Only 2 of 6 epochs were read"));
    let diff = "diff hung-server --quick";
    assert_eq!(list(diff, &[])[0]["skipped"], 3);
    assert!(run(diff, &[]).stdout.contains("Epochs were skipped"));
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
