//! Logs in every format and every command.

use std::fs;

use rayon::prelude::*;

use super::{case, cases, composed, folder, listed, name_of, report, run};

const FORMATS: [&str; 7] = ["text", "json", "html", "markdown", "junit", "sarif", "prometheus"];

#[test]
fn evidence_is_on_the_line_that_it_names() {
    let resolved = cases().into_par_iter().map(|case| {
        let report = report(&case, &[]);
        let facts = listed(&report, "findings").flat_map(|it| it["evidence"].as_array().unwrap());
        let facts: Vec<_> = facts.filter(|fact| fact["endpoint"] == "LOG").collect();
        for fact in &facts {
            let (file, number) = fact["path"].as_str().unwrap().rsplit_once(':').unwrap();
            let text = fs::read_to_string(case.join(file)).unwrap();
            let line = text.lines().nth(number.parse::<usize>().unwrap() - 1).unwrap();
            let line = serde_json::from_str::<serde_json::Value>(line)
                .map_or(line.to_owned(), |it| it["log"].as_str().unwrap().to_owned());
            let quoted = fact["value"].as_str().unwrap();
            let before_mask = quoted.split(['…', '[']).next().unwrap();
            assert!(
                !quoted.is_empty() && line.contains(before_mask),
                "{}: {fact} is not {line}",
                name_of(&case)
            );
        }
        facts.len()
    });
    assert!(resolved.sum::<usize>() > 200);
}

#[test]
fn a_report_is_the_same_on_any_number_of_threads_and_when_it_is_read_back() {
    cases().into_par_iter().for_each(|case| {
        let [one, many] = ["1", "4"].map(|threads| {
            run(&case, &["analyze", ".", "--format", "json", "--threads", threads]).stdout
        });
        assert!(one == many, "{}", name_of(&case));
        let saved = folder([("report.json", &one)]);
        for format in ["json", "markdown"] {
            let again = run(&saved, &["analyze", "report.json", "--format", format]).stdout;
            assert_eq!(again, run(&case, &["analyze", ".", "--format", format]).stdout);
        }
    });
}

#[test]
fn every_format_tells_the_finding() {
    for format in FORMATS {
        let ran = run(case("lost-quorum"), &["analyze", ".", "--format", format]);
        assert!(ran.code == 1 && ran.stdout.contains("ORDERS"), "{format}: {ran:?}");
    }
}

#[test]
fn the_full_report_says_how_each_log_was_attributed() {
    insta::assert_snapshot!(run(case("half-upgrade"), &["analyze", ".", "--full"]).stdout);
}

#[test]
fn timeline_and_inspect_list_what_the_logs_have() {
    let outputs =
        ["timeline", "inspect"].map(|command| run(case("crash-loop"), &[command, "."]).stdout);
    insta::assert_snapshot!(outputs.join("\n"));
    let survey = run(case("crash-loop"), &["inspect", ".", "--format", "json"]).survey();
    assert!(survey.to_string().contains(r#""named_by":"banner""#));
}

/// Every table of a folder as CSV.
fn exported(logs: &std::path::Path) -> Vec<(String, String)> {
    let out = tempfile::tempdir().unwrap();
    let to = out.path().join("tables");
    let ran = run(logs, &["export", ".", "--format", "csv", "--out", to.to_str().unwrap()]);
    assert_eq!(ran.code, 0, "{ran:?}");
    let files = nats_hindsight_tests::bundles::sorted_entries(&to);
    files.iter().map(|file| (name_of(file), fs::read_to_string(file).unwrap())).collect()
}

#[test]
fn export_has_a_row_for_each_process_and_each_burst() {
    let tables = exported(&case("crash-loop"));
    let rows = |name: &str, part: &str| {
        let (_, table) = tables.iter().find(|(file, _)| file == name).unwrap();
        table.lines().filter(|row| row.replace('"', "").contains(part)).count()
    };
    assert_eq!((rows("log_runs.csv", ",a3,"), rows("log_bursts.csv", ",start,")), (5, 7));
    assert_eq!(rows("findings.csv", "SERVER_008"), 1);
}

#[test]
fn no_output_has_a_password_a_payload_or_a_line_of_a_trace() {
    let url = "[ERR] Error trying to connect as leafnode to remote server \"nats://u:s3cret@hub:7422\" (attempt 90): no route";
    let urls =
        folder([("s1.log", composed(&[(600, url), (601, "[WRN] Odd URL tls://u:s3cret@hub")]))]);
    for logs in [case("traced"), case("client-faults"), urls.path().to_owned()] {
        let mut outputs: Vec<String> = FORMATS
            .iter()
            .map(|format| run(&logs, &["analyze", ".", "--format", format]).stdout)
            .collect();
        for command in [&["analyze", ".", "--full"][..], &["timeline", "."], &["inspect", "."]] {
            outputs.push(run(&logs, command).stdout);
        }
        outputs.extend(exported(&logs).into_iter().map(|(_, table)| table));
        for secret in ["s3cret", "CANARY-4242", "GHOST"] {
            assert!(
                outputs.iter().all(|it| !it.is_empty() && !it.contains(secret)),
                "{secret} of {logs:?}"
            );
        }
    }
}

#[test]
fn a_range_selects_the_findings_within_it() {
    let all = report(case("four-upgrades"), &["--log-zone", "UTC"]);
    let late = report(case("four-upgrades"), &["--log-zone", "UTC", "--from", "18:31:10"]);
    let upgrades =
        |report| listed(report, "findings").filter(|it| it["code"] == "SERVER_002").count();
    assert_eq!((upgrades(&all), upgrades(&late)), (4, 1));
}
