//! The data on releases, and what the report makes of it.

use nats_hindsight_analyzer::releases::{BUILT_IN, Releases};
use nats_hindsight_tests::recording::fixtures;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::incidents::incident;
use crate::logs::{codes, finding, folder, listed, report, run};

const OLD_DATA: &str = "date = '2025-01-01'\n[[line]]\nsince = '2023-09-19'\nlatest = '2.10.24'\n";

#[test]
fn the_printed_data_is_the_built_in_data() {
    let printed = run(fixtures(), &["releases"]).stdout;
    assert_eq!(&Releases::parse(&printed).unwrap(), Releases::built_in());
}

#[test]
fn a_file_replaces_the_data_and_a_newer_release_is_no_gap() {
    let files = folder([("old.toml", OLD_DATA)]);
    let path = files.path().join("old.toml");
    let args = ["--releases", path.to_str().unwrap(), "--require-coverage"];
    let report = report(incident("risky-release"), &args);
    assert_eq!(codes(&report), "");
    let unknown = listed(&report, "unknowns").find(|it| it["code"] == "HINT_029").unwrap();
    assert_eq!(unknown["reason"], "release_unknown");
}

#[test]
fn a_mistake_in_the_file_is_named_with_its_line() {
    let files = folder([("bad.toml", OLD_DATA.replace("2.10.24", "latest"))]);
    let ran = run(files.path(), &["--releases", "bad.toml", "analyze", "."]);
    assert_eq!(ran.code, 2);
    assert!(ran.stderr.contains("bad.toml: line 4: `latest` is not a version"), "{ran:?}");
}

#[test]
fn an_upgrade_goes_to_the_latest_patch_and_to_a_supported_line() {
    let report = report(incident("risky-release"), &[]);
    let step = finding(&report, "HINT_029")["do"].to_string();
    assert!(step.contains("to 2.12.15, and then to a supported release such as 2.14.11"), "{step}");
}

#[test]
fn advisories_have_their_own_date_unless_the_file_is_older() {
    let dated = report(incident("risky-release"), &[]);
    let found = finding(&dated, "HINT_029");
    assert_eq!(found["details"]["advisories_of"], "2026-06-29");
    assert!(found["sure"].to_string().contains("newest advisory is of 2026-06-29"));

    let files = folder([("old.toml", BUILT_IN.replace("\nadvisories_date", "\n#"))]);
    let path = files.path().join("old.toml");
    let undated = report(incident("risky-release"), &["--releases", path.to_str().unwrap()]);
    assert!(finding(&undated, "HINT_029")["details"]["advisories_of"].is_null());
}

#[test]
fn an_advisory_does_not_lead_over_an_outage() {
    let report = report(fixtures().join("cluster-faults"), &[]);
    assert_eq!(finding(&report, "HINT_029")["severity"], "warning");
    assert_ne!(report["systems"][0]["events"][0]["lines"][0]["code"], "HINT_029");
}

#[test]
fn mixed_versions_name_the_fixes_that_the_older_servers_lack() {
    let report = report(fixtures().join("forgotten-server"), &[]);
    let lacks = finding(&report, "SERVER_002")["details"]["older_lack"].as_array().unwrap();
    assert!(lacks.contains(&"CVE-2025-30215".into()), "{lacks:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(38), ..ProptestConfig::default() })]

    #[test]
    fn damaged_data_is_read_or_refused(at in 0..BUILT_IN.len(), length in 0..40_usize, new in "[0-9a-z.\"=\\[\\]\n ]{0,20}") {
        let mut bytes = BUILT_IN.as_bytes().to_vec();
        bytes.splice(at..(at + length).min(bytes.len()), new.bytes());
        match Releases::parse(&String::from_utf8_lossy(&bytes)) {
            Ok(data) => prop_assert!(data.lines.is_sorted_by_key(|line| line.latest) && !data.lines.is_empty()),
            Err(why) => prop_assert!(!why.is_empty()),
        }
    }
}
