//! Gates that name a cluster or a service that they cannot see.

use std::fs::{self, File};
use std::process::Stdio;

use nats_hindsight_testkit::{PATIENCE, Service, System, V2_15, wait_until};

use super::{gate, last_line};
use crate::recorder::Any;

#[test]
fn an_unknown_cluster_is_told_with_those_that_exist() -> Any<()> {
    let system = System::builder().cluster("A", &["a1"], V2_15).start()?;
    let arguments = ["--cluster", "TYPO=1.0.0", "--fail-on", "critical", "--count", "1"];
    let output = gate(&system.url("a1", "SYS")?, &arguments)?.output()?;
    let told = last_line(&output)?;
    assert_eq!(output.status.code(), Some(1), "{told}");
    assert_eq!(told["conditions"][0]["why"], "no such cluster: TYPO; there is A");
    assert_eq!(told["conditions"][1]["why"], "no new finding of severity critical or higher");
    Ok(())
}

#[test]
fn a_service_may_appear_later_and_needs_its_account() -> Any<()> {
    let system = System::builder().cluster("A", &["a1"], V2_15).start()?;
    let (url, account) = (system.url("a1", "SYS")?, system.url("a1", "APP")?);
    let folder = tempfile::tempdir()?;
    let said = folder.path().join("said");
    let wanted = ["--service", "orders=1.3.0", "--within", "2m"];
    let mut waiting = gate(&url, &wanted)?;
    waiting.args(["--account-server", &account]).stdout(Stdio::piped());
    let waiting = waiting.stderr(File::create(&said)?).spawn()?;
    wait_until("the gate misses the service", PATIENCE, || {
        let said = fs::read_to_string(&said).unwrap_or_default();
        if said.contains("not yet: no such service: orders") { Ok(()) } else { Err(said) }
    })?;
    let _orders = Service::python("orders", "1.3.0").start(&system)?;
    assert_eq!(last_line(&waiting.wait_with_output()?)?["gate"], "passed");

    let output = gate(&url, &wanted)?.output()?;
    let told = last_line(&output)?;
    assert_eq!((output.status.code(), &told["epochs"]), (Some(4), &1.into()), "{told}");
    let why = told["conditions"][0]["why"].as_str().unwrap_or_default();
    assert!(why.contains("account APP") && why.contains("add --account-context"), "{why}");
    Ok(())
}
