//! The rules of the whole process. This test changes them, so it is a program of its own.

use std::fs;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry::{self, Rules};
use nats_hindsight_settings::{Loader, load, own};

const CHECK: &str = r#"
code = "ACME_001"
slug = "stream-without-limit"
title = "a stream has no limit"
severity = "info"
table = "streams"
finding = "max_bytes < 0"
says = "has no limit"
steps = ["set max_bytes of {}"]
why = "It can fill the disk."
"#;

#[test]
fn only_the_released_functions_change_the_rules_of_the_process() -> std::io::Result<()> {
    let folder = tempfile::tempdir()?;
    let (checks, config) = (folder.path().join("checks.d"), folder.path().join("hindsight.toml"));
    fs::create_dir(&checks)?;
    fs::write(checks.join("acme.toml"), CHECK)?;
    fs::write(&config, "own_checks = \"checks.d\"\n[checks.ACME_001]\nenabled = false\n")?;
    let is_known = |options: &Options| options.checks.iter().any(|check| check.code == "ACME_001");

    let mut loader = Loader::default();
    loader.own_checks(&checks).unwrap();
    assert!(is_known(&loader.options(Some(&config), &[]).unwrap()));
    assert_eq!(loader.files(), [checks.join("acme.toml"), config.clone()]);
    assert!(!is_known(&Options::default()));

    own::load(&checks).unwrap();
    assert!(load(Some(&config), &[]).unwrap().disabled.contains("ACME_001"));
    assert!(is_known(&Options::default()));
    assert_eq!(registry::digest(), loader.rules().digest());
    assert!(Rules::default().find("ACME_001").is_err());
    Ok(())
}
