//! `--from`, `--to` and `--system` select as they do for every other command.

use crate::{answer, fixture, fleet, run, said};

fn rows(arguments: &[&str]) -> Vec<String> {
    let text = answer(&[arguments, &["--format", "csv"]].concat());
    text.lines().skip(1).map(|line| line.trim_matches('"').to_owned()).collect()
}

#[test]
fn a_range_selects_its_epochs_and_the_findings_that_overlap_it() {
    let recording = fixture("hung-server");
    let count = "SELECT count(*) FROM epochs";
    assert_eq!(rows(&[&recording, "--from", "12:20:58", "--to", "12:21:36", count]), ["2"]);
    assert_eq!(rows(&[&recording, "--from", "4s", count]), ["2"]);
    let lost = "SELECT code FROM findings WHERE code = 'HINT_001'";
    assert_eq!(rows(&[&recording, "--from", "12:21:36", "--to", "12:21:36", lost]), ["HINT_001"]);
    assert!(rows(&[&recording, "--to", "12:20:55", lost]).is_empty());
}

#[test]
fn a_system_is_selected_by_its_name() {
    let fleet = fleet(1);
    let (fleet, question) =
        (fleet.path().to_str().unwrap(), "SELECT DISTINCT s.system FROM servers s");
    assert_eq!(rows(&[fleet, "--system", "canary", question]), ["canary"]);
}

#[test]
fn a_selection_without_an_epoch_is_an_error() {
    let recording = fixture("hung-server");
    for (option, value, says) in
        [("--system", "typo", "there is prod"), ("--from", "2030-01-01", "selects no epoch")]
    {
        let output = run(&[&recording, option, value, "SELECT 1"]);
        assert_eq!(output.status.code(), Some(2));
        assert!(said(&output).contains(says), "{}", said(&output));
    }
}
