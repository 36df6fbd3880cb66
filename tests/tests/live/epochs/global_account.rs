//! Servers leave the account out of the rows of connections in `$G`.

use std::fmt::Write;

use nats_hindsight_testkit::{Client, Login, PATIENCE, System, V2_10, V2_15, wait_until};
use serde_json::Value;

use super::{Report, collect, read};
use crate::recorder::{Any, Recorder};

/// A server with a user in `$G`, a system user, and this many other accounts.
fn system(version: &str, accounts: usize) -> Any<System> {
    let mut lines = "authorization { users: [{user: app, password: app}] }\nsystem_account: SYS\n\
                     accounts {\nSYS { users: [{user: sys, password: sys}] }\n"
        .to_owned();
    for number in 0..accounts {
        writeln!(lines, "T{number} {{}}")?;
    }
    Ok(System::builder().standalone("a1", version).open().extra(&(lines + "}")).start()?)
}

fn a_service_that_ends_is_found(system: &System, args: &[&str]) -> Any<()> {
    let port = system.address("a1")?.rsplit(':').next().ok_or("no port")?.parse()?;
    let user = Some(("app".to_owned(), "app".to_owned()));
    let mut service = Client::connect(&Login { port, user, creds: None })?;
    let subjects = ["$SRV.PING", "$SRV.PING.orders", "$SRV.PING.orders.i1"];
    service.subscribe_all(&subjects.map(str::to_owned))?;
    let recorder = Recorder::new()?;
    let run = collect(&recorder, args)?;
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    assert_eq!(recorder.last()?.expected_service("orders").ok_or("not expected")?["account"], "$G");
    let out = tempfile::tempdir()?;
    let folder = out.path().to_string_lossy();
    read(&recorder, &["export", "--table", "connections", "--format", "jsonl", "--out", &folder])?;
    let rows = std::fs::read_to_string(out.path().join("connections.jsonl"))?;
    let rows: Vec<Value> =
        serde_json::Deserializer::from_str(&rows).into_iter().collect::<Result<_, _>>()?;
    let row = rows.iter().find(|row| row["name"] == "testkit").ok_or("not exported")?;
    assert_eq!(row["account"], "$G");
    drop(service);
    wait_until("the service has ended", PATIENCE, || {
        let connz = system.monitor("a1", "/connz").map_err(|error| error.to_string())?;
        if connz["total"] == 0 { Ok(()) } else { Err(connz.to_string()) }
    })?;
    collect(&recorder, args)?;
    let report = Report::of(&recorder)?;
    let down = report.list("findings").find(|finding| finding["code"] == "SERVICE_002");
    assert_eq!(down.ok_or("no finding")?["subject"]["account"], "$G");
    assert!(!report.reasons("USER_002").contains(&"not_asked"));
    Ok(())
}

#[test]
fn services_of_the_global_account_are_seen() -> Any<()> {
    for (version, accounts, profile) in [(V2_10, 0, "full"), (V2_15, 20, "standard")] {
        let system = system(version, accounts)?;
        a_service_that_ends_is_found(&system, &["--http", &system.monitor_url("a1")?])?;
        let url = system.address("a1")?.replace("://", "://sys:sys@");
        a_service_that_ends_is_found(&system, &["--server", &url, "--profile", profile])?;
    }
    Ok(())
}
