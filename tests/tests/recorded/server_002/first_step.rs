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
    assert_eq!(step, "bring a2 and a3 to 2.14.6, one at a time");
}

#[test]
fn the_step_names_a_version_only_if_it_is_the_newest() {
    for (versions, step) in [
        (["2.14.6", "2.14.6", "2.12.8"], "bring a3 to 2.14.6, like the others"),
        (["2.12.8", "2.12.10", "2.12.8"], "bring a1 and a3 to 2.12.10, one at a time"),
        (["2.14.0-RC.1", "2.14.0-RC.1", "2.14.0"], "bring all servers of cluster A to one version"),
        (["2.12.8", "2.12.8", "dev"], "bring all servers of cluster A to one version"),
    ] {
        assert_eq!(first_step(&judge(&standing(versions), &[])), step, "{versions:?}");
    }
}
