//! Troubles that operators reported, replayed on real servers. `fixtures/incidents/README.md` describes them.

use std::path::PathBuf;

use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;

use crate::logs::{codes, finding, folder, listed, report, run};

pub(crate) fn incident(name: &str) -> PathBuf {
    fixtures().join("incidents").join(name)
}

#[test]
fn the_first_screen_of_each_incident() {
    for path in sorted_entries(&incident("")).into_iter().filter(|path| path.is_dir()) {
        let ran = run(&path, &["analyze", "."]);
        assert_eq!(ran.code, 1, "{ran:?}");
        insta::assert_snapshot!(path.file_name().unwrap().to_str().unwrap(), ran.stdout);
    }
}

#[test]
fn lost_data_leads_and_stays_open() {
    let report = report(incident("volume-lost"), &[]);
    let lost = finding(&report, "HINT_024");
    assert!(lost["closed"].is_null());
    assert_eq!(report["systems"][0]["events"][0]["root"], lost["id"]);
    assert_eq!(finding(&report, "CHANGE_004")["explained_by"], lost["id"]);
}

#[test]
fn a_batch_job_may_have_no_client() {
    let entry = |consumer| {
        format!("[[may_be_zero]]\nstream = 'ORD*'\nconsumer = '{consumer}'\nreason = 'nightly'\n")
    };
    let files = folder([("batch.toml", entry("bill*")), ("other.toml", entry("mailer"))]);
    let with = |name: &str| {
        report(incident("worker-stopped"), &["--config", files.path().join(name).to_str().unwrap()])
    };
    assert_eq!(codes(&with("other.toml")), "HINT_025");
    let excused = with("batch.toml");
    assert_eq!(codes(&excused), "");
    let exception = listed(&excused, "exceptions").next().unwrap();
    assert_eq!(
        (&exception["kind"], &exception["reason"]),
        (&"may_be_zero".into(), &"nightly".into())
    );
}
