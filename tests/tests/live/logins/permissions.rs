//! The permissions in the documentation are enough to record, and not enough to act on a server.

use std::fs;
use std::time::Duration;

use nats_hindsight_testkit::{
    Account, Client, Login, PATIENCE, Service, System, V2_14, workspace_root,
};

use super::user::Home;
use crate::recorder::Any;

/// An account with its usual user, and a user `hindsight-KIND` with the documented permissions.
fn documented(name: &str, kind: &str) -> Any<Account> {
    let page = fs::read_to_string(workspace_root().join("docs/operating-the-collector.md"))?;
    let section = page.split_once("### Permissions").ok_or("no section")?.1;
    let (mut publish, mut subscribe) = (Vec::new(), Vec::new());
    for row in section.lines().filter(|row| row.starts_with(&format!("| {kind} |"))) {
        // The last column of both tables is `subscribe`.
        let cells = row.trim_matches('|').rsplit('|');
        for (cell, list) in cells.zip([&mut subscribe, &mut publish]) {
            list.extend(cell.split('`').skip(1).step_by(2));
        }
    }
    let usual = name.to_lowercase();
    Ok(Account::new(name).extra(&format!(
        "users: [{{ user: {usual}, password: {usual} }}, {{ user: hindsight-{kind}, password: pw, \
         permissions: {{ publish: {publish:?}, subscribe: {subscribe:?} }} }}]"
    )))
}

#[test]
fn the_documented_permissions_record_everything_and_cannot_kick() -> Any<()> {
    let builder = System::builder().cluster("A", &["a1", "a2", "a3"], V2_14).jetstream();
    let builder = builder.account(documented("SYS", "system")?);
    let system = builder.account(documented("APP", "account")?).start()?;
    let _service = Service::rust("orders", "1.0.0").start(&system)?;
    let url = system.address("a1")?;
    let [server, account] =
        ["system", "account"].map(|kind| url.replace("://", &format!("://hindsight-{kind}:pw@")));
    let words = ["-s", &server, "--account-server", &account, "--profile", "full"];
    let run = Home::new().collect(&[&words[..], &["--every", "1s", "--count", "1"]].concat(), &[]);
    assert!(run.ended(&[0]) && !run.output.contains("denied"), "{run}");
    assert!(run.output.contains("3 servers and 1 service answered"), "{run}");

    let _victim = system.client("a1", "APP")?;
    let newest = || -> Any<u64> {
        let list = system.monitor("a1", "/connz?acc=APP")?;
        let rows = list["connections"].as_array().into_iter().flatten();
        Ok(rows.filter_map(|row| row["cid"].as_u64()).max().unwrap_or_default())
    };
    let cid = newest()?;
    let (subject, body) =
        (format!("$SYS.REQ.SERVER.{}.KICK", system.id("a1")?), format!(r#"{{"cid":{cid}}}"#));
    let port = url.rsplit(':').next().unwrap_or_default().parse()?;
    let user = Some(("hindsight-system".to_owned(), "pw".to_owned()));
    let mut limited = Client::connect(&Login { port, user, creds: None })?;
    let refused = limited.request(&subject, &body, Duration::from_secs(1));
    assert!(!matches!(refused, Ok(Some(_))), "the server answered KICK");
    assert_eq!(newest()?, cid);
    // The same request works for a user without restrictions, so the client was still there.
    let kicked = system.client("a1", "SYS")?.request(&subject, &body, PATIENCE)?;
    assert!(
        kicked.is_some_and(
            |reply| reply.json()["server"].is_object() && reply.json()["error"].is_null()
        )
    );
    Ok(())
}
