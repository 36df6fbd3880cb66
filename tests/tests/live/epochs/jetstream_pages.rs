//! JSZ has every account, or says that it does not.

use nats_hindsight_testkit::{Account, System, V2_10_PATCHED, V2_12};
use serde_json::json;

use super::balancer::{Balancer, port_of};
use super::{Report, assert_nobody_is_blamed, collect, composed, read};
use crate::recorder::{Any, Recorder};

/// More than one page of JSZ has.
const ACCOUNTS: u64 = 60;

/// A server with a stream in each account.
fn system(version: &str) -> Any<System> {
    let names: Vec<String> = (0..ACCOUNTS).map(|number| format!("T{number:02}")).collect();
    let builder = System::builder().standalone("a1", version).jetstream();
    let system = names.iter().fold(builder, |all, name| all.account(Account::new(name))).start()?;
    for name in &names {
        let stream = json!({"name": "S", "storage": "memory", "max_msgs": 10});
        system.client("a1", name)?.add_stream(&stream)?;
    }
    Ok(system)
}

#[test]
fn a_server_that_does_not_sort_its_first_page_lists_every_account() -> Any<()> {
    let system = system(V2_10_PATCHED)?;
    for args in [["--server", &system.url("a1", "SYS")?], ["--http", &system.monitor_url("a1")?]] {
        let recorder = Recorder::new()?;
        let run =
            collect(&recorder, &[&args[..], &["--without", "RAFTZ,ACCOUNTZ_DETAIL"]].concat())?;
        assert_eq!(run.code, Some(0), "{}", run.stderr);
        assert_eq!(Report::of(&recorder)?.total("JETSTREAM_003", "subjects"), Some(ACCOUNTS));
    }
    Ok(())
}

fn assert_accounts_are_missed(recorder: &Recorder) -> Any<()> {
    let report = Report::of(recorder)?;
    assert_eq!(report.0["epochs"][0]["complete"], false);
    assert_eq!(report.reasons("JETSTREAM_003"), ["accounts_incomplete"]);
    assert!(read(recorder, &["inspect"])?.contains("an account is on two pages"));
    assert_nobody_is_blamed(recorder)
}

#[test]
fn an_account_that_comes_twice_makes_the_capture_partial() -> Any<()> {
    let system = system(V2_12)?;
    let port = port_of(&system, "a1")?;
    let proxy = Balancer::start(move |asked| (port, asked.path.replace("offset=32", "offset=31")))?;
    let recorder = Recorder::new()?;
    let run = collect(&recorder, &["--http", &proxy.url])?;
    assert_eq!(run.code, Some(4), "{}", run.stderr);
    assert_eq!(recorder.last()?.statuses("JSZ"), ["partial"]);
    assert_accounts_are_missed(&recorder)?;

    // Composed: the same fault in an epoch that its collector called complete.
    let recorder = Recorder::new()?;
    let run = collect(&recorder, &["--server", &system.url("a1", "SYS")?])?;
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    let old = composed(&recorder, |line| {
        if line["reply"]["endpoint"] == "JSZ" && line["reply"]["page"]["offset"] == 32 {
            let account = &mut line["reply"]["body"]["data"]["account_details"][0];
            (account["id"], account["name"]) = (json!("T00"), json!("T00"));
        }
    })?;
    assert_accounts_are_missed(&old)
}
