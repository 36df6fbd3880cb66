//! The first step is no downgrade just because most servers run the old version.

use jiff::SignedDuration;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_tests::recording::servers::cluster;
use nats_hindsight_tests::recording::{Recording, fixtures, open_folder};
use nats_hindsight_tests::verdicts::{Judged, judge, judge_opened};

fn first_step(judged: &Judged) -> String {
    judged.finding("SERVER_002", "A").steps[0].to_string()
}

fn standing(versions: [&str; 3]) -> Recording {
    let age = SignedDuration::from_hours(48);
    cluster(&[("a1", versions[0], age), ("a2", versions[1], age), ("a3", versions[2], age)])
}

#[test]
fn an_archive_from_the_first_half_of_an_upgrade_advises_to_go_on() {
    let archive = open_folder(&fixtures().join("bundles/rolling_upgrade/epoch-001.zip"));
    let step = first_step(&judge_opened(&archive, Options::default()));
    assert_eq!(step, "if this is an upgrade, finish it: a2 and a3 still run 2.12.8");
}

#[test]
fn the_step_names_the_servers_that_are_not_on_the_newest_version() {
    let undecided = "decide which version cluster A should run, and move all its servers to it";
    for (versions, step) in [
        (["2.14.6", "2.14.6", "2.12.8"], "if this is an upgrade, finish it: a3 still runs 2.12.8"),
        (
            ["2.12.8", "2.12.10", "2.12.8"],
            "if this is an upgrade, finish it: a1 and a3 still run 2.12.8",
        ),
        (
            ["2.10.25", "2.12.8", "2.14.6"],
            "if this is an upgrade, finish it: a1 and a2 still run versions older than 2.14.6",
        ),
        (["2.14.0-RC.1", "2.14.0-RC.1", "2.14.0"], undecided),
        (["2.12.8", "2.12.8", "dev"], undecided),
    ] {
        assert_eq!(first_step(&judge(&standing(versions), &[])), step, "{versions:?}");
    }
}
