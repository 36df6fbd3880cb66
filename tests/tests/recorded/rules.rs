//! Rules of others: checks in files, their cases, and the inventory.

use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::{Command, Output};

use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::{Limits, Source, open};
use nats_hindsight_settings::own;
use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::recording::fixtures;
use tempfile::TempDir;

fn run(folder: &Path, arguments: &[&str]) -> Output {
    Command::new(hindsight().unwrap()).current_dir(folder).args(arguments).output().unwrap()
}

fn text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).unwrap()
}

/// Writes the files of the page about own checks, each below a line with its path.
fn files_of_the_page() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let page = fs::read_to_string(fixtures().join("../docs/own-checks.md")).unwrap();
    let blocks = page.split("`\n\n```toml\n").collect::<Vec<_>>();
    for pair in blocks.windows(2) {
        let path = folder.path().join(pair[0].rsplit('`').next().unwrap());
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, pair[1].split("```").next().unwrap()).unwrap();
    }
    folder
}

#[test]
fn the_page_about_own_checks_is_true() {
    let folder = files_of_the_page();
    let recordings = fixtures().display().to_string();
    let own = ["--own-checks", "checks.d"];
    let tested = run(folder.path(), &["test", "checks.d", "--recordings", &recordings]);
    assert!(tested.status.success(), "{tested:?}");
    let page = fs::read_to_string(fixtures().join("../docs/own-checks.md")).unwrap();
    assert!(page.contains(text(&tested.stdout)), "{}", text(&tested.stdout));
    let explained = run(folder.path(), &[&["explain", "ACME_001"], &own[..]].concat());
    assert!(text(&explained.stdout).contains("a few messages for ever"), "{explained:?}");

    // Other rules have another digest.
    let recording = fixtures().join("streams-in-use").display().to_string();
    let analyze = ["analyze", &recording, "--format", "json"];
    let rules = |output: Output| {
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        report["rules"].clone()
    };
    let with = rules(run(folder.path(), &[&analyze[..], &own[..]].concat()));
    assert_ne!(with, rules(run(folder.path(), &analyze)));
    // The configuration names them from where it lies.
    fs::write(folder.path().join("hindsight.toml"), "own_checks = \"checks.d\"\n").unwrap();
    let config = folder.path().join("hindsight.toml").display().to_string();
    let configured = run(&fixtures(), &[&analyze[..], &["--config", &config]].concat());
    assert_eq!(with, rules(configured));
}

#[test]
fn a_mistake_in_a_condition_is_shown_where_it_stands() {
    let folder = files_of_the_page();
    let file = folder.path().join("checks.d/stream_without_limit.toml");
    let whole = fs::read_to_string(&file).unwrap();
    let deep = format!("{}1{} > 0", "(".repeat(400), ")".repeat(400));
    let long = format!("max_bytes < 0{}", " || max_bytes < 0".repeat(100));
    let all = [
        ("max_bite < 0", "did you mean `max_bytes`", 1),
        ("max_bytes < 0 || max_bite < 0", "did you mean `max_bytes`", 18),
        ("max_bytes <", "mismatched input", 12),
        ("name == 5", "a text is never equal to a number", 6),
        ("max_bytes < 0 || name > 5", "found no matching overload", 23),
        ("max_bytes", "a condition is true or false", 1),
        ("sources.exists(s, true)", "no loops", 15),
        (&deep, "16 brackets in brackets", 1),
        (&long, "at most 1000 characters", 1),
    ];
    for (condition, why, column) in all {
        let changed = whole.replace("max_bytes < 0 && max_msgs < 0 && max_age == 0", condition);
        fs::write(&file, changed).unwrap();
        let output = run(folder.path(), &["checks", "--own-checks", "checks.d"]);
        let shown = text(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{condition}: {shown}");
        assert!(shown.contains("stream_without_limit.toml:7: "), "{condition}: {shown}");
        assert!(shown.contains(why), "{condition}: {shown}");
        // The mark stands below the place, or below the whole value with its quotation marks.
        let mark = shown.lines().last().unwrap().find('^').unwrap();
        let begin = "  | finding = \"".len();
        let is_whole = condition == deep || condition == long;
        assert_eq!(
            mark,
            if is_whole { begin - 1 } else { begin + column - 1 },
            "{condition}\n{shown}"
        );
    }
}

/// What a case expects is corrected on demand, and a case that cannot run says why and stops no other.
#[test]
fn cases_are_accepted_after_the_difference_was_shown() {
    let folder = files_of_the_page();
    let cases = folder.path().join("checks.d/ACME_001");
    let fires = cases.join("fires_without_a_limit.toml");
    let right = fs::read_to_string(&fires).unwrap();
    fs::write(&fires, right.replace("[\"finding\"]", "[\"ok\"]") + "severity = \"info\" # mild\n")
        .unwrap();
    let missing = right.replace("ORDERS\", to", "NOBODY\", to");
    fs::write(cases.join("fires_never.toml"), missing).unwrap();
    let recordings = fixtures().display().to_string();
    let test = ["test", "checks.d", "--own-checks", "checks.d", "--recordings", &recordings];
    let output = run(folder.path(), &[&test[..], &["--accept", "--junit", "junit.xml"]].concat());
    let shown = text(&output.stdout);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert!(shown.contains("accepted: checks.d/ACME_001/fires_without_a_limit.toml"), "{shown}");
    assert!(shown.contains("verdicts is [\"finding\"], not [\"ok\"]"), "{shown}");
    assert!(shown.contains("no row has the column streams.max_age"), "{shown}");
    assert_eq!(fs::read_to_string(&fires).unwrap(), right + "severity = \"warning\" # mild\n");
    let junit = fs::read_to_string(folder.path().join("junit.xml")).unwrap();
    let junit = roxmltree::Document::parse(&junit).unwrap();
    let failed = junit.descendants().filter(|node| node.has_tag_name("failure")).count();
    assert_eq!(failed, 3);
    fs::remove_file(cases.join("fires_never.toml")).unwrap();
    assert!(run(folder.path(), &test).status.success());
    let misnamed = cases.join("burns_without_a_limit.toml");
    fs::copy(&fires, &misnamed).unwrap();
    let lost = run(folder.path(), &test);
    assert!(text(&lost.stderr).contains("the name of a case is fires_WHAT.toml"), "{lost:?}");
    fs::remove_file(misnamed).unwrap();
    fs::remove_file(folder.path().join("checks.d/stream_without_limit.toml")).unwrap();
    let unknown = run(folder.path(), &["test", "."]);
    assert!(text(&unknown.stdout).contains("there is no check ACME_001"), "{unknown:?}");
    fs::remove_dir_all(cases).unwrap();
    assert_eq!(run(folder.path(), &["test", "."]).status.code(), Some(3));
}

/// A recording is as its own inventory has it, and what joins later is not.
#[test]
fn an_inventory_comes_from_a_recording() {
    let folder = tempfile::tempdir().unwrap();
    let config = folder.path().join("hindsight.toml").display().to_string();
    for (scenario, wrong) in [("healthy", 0), ("staging-joined", 1)] {
        let recording = fixtures().join(scenario).display().to_string();
        let inventory = run(folder.path(), &["inventory", &recording]);
        fs::write(&config, &inventory.stdout).unwrap();
        let analyze = ["analyze", &recording, "--config", &config, "--check", "HINT_015,HINT_016"];
        let report = run(folder.path(), &[&analyze[..], &["--format", "json"]].concat());
        let report: serde_json::Value = serde_json::from_slice(&report.stdout).unwrap();
        let findings = report["systems"][0]["findings"].as_array().unwrap();
        assert_eq!(findings.len(), wrong, "{scenario}: {findings:#?}");
        let judged = report["systems"][0]["checks"].as_array().unwrap();
        assert!(judged.iter().all(|check| check["ok"].as_u64() > Some(0)), "{judged:?}");
    }
}

/// The findings of `ACME_001` and the digest of the rules.
fn judged_with(options: &Options) -> (usize, String) {
    let recording = Source::Path(fixtures().join("jetstream"));
    let go_on = |_, _| ControlFlow::Continue(());
    let intake = open(&[recording], &Limits::default(), &go_on).unwrap();
    let report = analyze(&intake, options, &|_, _| ControlFlow::Continue(())).unwrap();
    let findings = report.systems[0].findings.iter().filter(|one| one.code == "ACME_001");
    (findings.count(), report.rules)
}

#[test]
fn one_program_holds_several_sets_of_rules() {
    let (first, second) = (files_of_the_page(), files_of_the_page());
    let file = second.path().join("checks.d/stream_without_limit.toml");
    let text = fs::read_to_string(&file).unwrap();
    let finding = text.lines().find(|line| line.starts_with("finding")).unwrap();
    fs::write(&file, text.replace(finding, "finding = \"max_bytes < -5\"")).unwrap();
    let with = |folder: &TempDir| {
        let mut options = Options::default();
        options.checks.extend(own::read(&folder.path().join("checks.d")).unwrap());
        options
    };
    let (first_options, second_options) = (with(&first), with(&second));

    let (found, digest) = judged_with(&first_options);
    let (found_by_second, digest_of_second) = judged_with(&second_options);
    assert!(found > 0);
    assert_eq!(found_by_second, 0);
    assert_ne!(digest, digest_of_second);
    assert_eq!(judged_with(&Options::default()), (0, Rules::default().digest()));

    // The command line names the same rules, whichever of them it selects.
    let recording = fixtures().join("streams-in-use").display().to_string();
    let analyze = ["analyze", &recording, "--own-checks", "checks.d", "--check", "SERVER_002"];
    let output = run(first.path(), &[&analyze[..], &["--format", "json"]].concat());
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["rules"], digest);
    assert_eq!(report["systems"][0]["checks"].as_array().unwrap().len(), 1);
}
