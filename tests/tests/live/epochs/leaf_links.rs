//! Recording keeps leaf connections up. The logs of the servers are the witness.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use nats_hindsight_testkit::{
    Account, Client, PATIENCE, Service, System, SystemBuilder, V2_12, V2_14, V2_15, wait_until,
};
use serde_json::json;

use super::{Report, assert_nobody_is_blamed, collect, read};
use crate::recorder::{Any, Epoch, Recorder};

const PROTECTED: &str = "not asked, to protect a leaf connection";
const SMALL: &str = "max_payload: 64KB";

/// Text that does not compress, the same in every run.
fn noise(seed: impl Hash, words: usize) -> String {
    let mut hasher = DefaultHasher::new();
    let word = |number: usize| {
        (&seed, number).hash(&mut hasher);
        format!("{:016x}", hasher.finish())
    };
    (0..words).map(word).collect::<Vec<_>>().concat()
}

/// A hub and a leaf node that share these accounts. Further settings are those of the leaf node.
fn hub_and_edge(version: &str, shared: &[&str]) -> SystemBuilder {
    System::builder().cluster("A", &["hub", "hub2"], version).leaf("edge", version, "A", shared)
}

fn subscribers(system: &System, server: &str, clients: usize, subjects: usize) -> Any<Vec<Client>> {
    let client = |number: usize| {
        let mut client = system.client(server, "APP")?;
        let subjects: Vec<String> =
            (0..subjects).map(|at| noise((server, number, at), 2)).collect();
        client.subscribe_all(&subjects)?;
        Ok(client)
    };
    (0..clients).map(client).collect()
}

fn add_consumers(client: &mut Client, count: usize, description_words: usize) -> Any<()> {
    client.add_stream(&json!({"name": "S", "storage": "memory", "max_msgs": 10}))?;
    for number in 0..count {
        let (name, description) = (noise(number, 4), noise((number, 0), description_words));
        client.add_consumer(
            "S",
            &json!({"durable_name": name, "description": description, "mem_storage": true}),
        )?;
    }
    Ok(())
}

/// How often a server has closed a connection for a message above `max_payload`.
fn closings(system: &System) -> Any<usize> {
    let mut count = 0;
    for server in system.names() {
        count += system.log(server)?.matches("connection closed: Maximum Message Payload").count();
    }
    Ok(count)
}

/// The clients of a server that have their subscriptions in the epoch.
fn listed_clients(epoch: &Epoch, server: &str) -> usize {
    let pages = epoch.replies("CONNZ").filter(|reply| reply["body"]["server"]["name"] == server);
    let rows =
        pages.flat_map(|page| page["body"]["data"]["connections"].as_array().into_iter().flatten());
    let clients =
        rows.filter(|row| row["name"] == "testkit" && row["subscriptions_list"].is_array());
    clients.filter_map(|row| row["cid"].as_u64()).collect::<BTreeSet<_>>().len()
}

#[test]
fn many_subscriptions_behind_a_leaf_node_are_listed_in_small_pages() -> Any<()> {
    let system = hub_and_edge(V2_12, &["APP"]).start()?;
    let _clients = subscribers(&system, "edge", 40, 1600)?;
    let recorder = Recorder::new()?;
    let run =
        collect(&recorder, &["--account-server", &system.url("hub", "APP")?, "--profile", "full"])?;
    assert_eq!(closings(&system)?, 0, "{}", run.stderr);
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    assert_eq!(listed_clients(&recorder.last()?, "edge"), 40);
    // From the other side, the row of the leaf connection alone has all these subjects.
    let run = collect(
        &recorder,
        &["--account-server", &system.url("edge", "APP")?, "--profile", "full"],
    )?;
    assert_eq!(closings(&system)?, 0, "{}", run.stderr);
    assert!(run.stderr.contains(PROTECTED), "{}", run.stderr);
    assert_eq!(listed_clients(&recorder.last()?, "edge"), 40);
    Ok(())
}

#[test]
fn jetstream_that_cannot_fit_is_recorded_as_not_asked() -> Any<()> {
    for version in [V2_12, V2_14, V2_15] {
        let builder =
            hub_and_edge(version, &["SYS", "APP"]).extra(SMALL).domain("edge").jetstream();
        let system = builder.account(Account::new("OPS")).start()?;
        add_consumers(&mut system.client("edge", "APP")?, 400, 16)?;
        add_consumers(&mut system.client("edge", "OPS")?, 2, 1)?;
        let (recorder, url) = (Recorder::new()?, system.url("hub", "SYS")?);
        Recorder::bare(&["--dry-run", "--server", &url])?.output()?;
        let run = collect(&recorder, &["--server", &url, "--every", "1s", "--count", "2"])?;
        assert_eq!(closings(&system)?, 0, "{version}: {}", run.stderr);
        assert_eq!(run.code, Some(4), "{version}: {}", run.stderr);
        assert!(run.stderr.contains(&format!("{PROTECTED}: JSZ of edge")), "{}", run.stderr);
        assert_eq!(recorder.last()?.statuses("JSZ"), ["ok", "partial", "skipped"]);
        for command in ["inspect", "analyze"] {
            assert!(read(&recorder, &[command])?.contains(PROTECTED), "{command}");
        }
        let report = Report::of(&recorder)?;
        assert_eq!(report.reasons("JETSTREAM_003"), ["leaf_limit"]);
        assert_eq!(report.total("JETSTREAM_003", "ok"), Some(2), "the stream of OPS fits");
        assert_nobody_is_blamed(&recorder)?;
    }
    Ok(())
}

#[test]
fn a_small_leaf_node_is_recorded_completely() -> Any<()> {
    let system =
        hub_and_edge(V2_15, &["SYS", "APP"]).extra(SMALL).domain("edge").jetstream().start()?;
    add_consumers(&mut system.client("edge", "APP")?, 10, 1)?;
    let _clients = subscribers(&system, "edge", 30, 3)?;
    for server in ["hub", "edge"] {
        let (recorder, sys, app) =
            (Recorder::new()?, system.url(server, "SYS")?, system.url(server, "APP")?);
        let run = collect(&recorder, &["--server", &sys, "--account-server", &app])?;
        assert_eq!(run.code, Some(0), "{server}: {}", run.stderr);
        for endpoint in ["VARZ", "ACCOUNTZ", "ACCOUNT_STATZ", "HEALTHZ", "JSZ"] {
            assert_eq!(recorder.last()?.replies(endpoint).count(), 3, "{server}: {endpoint}");
        }
    }
    Ok(())
}

/// The leaf node receives the replies of the hub: when the collector is attached to it, and when it
/// passes the request of an account back to the hub over the link of the system account.
#[test]
fn the_limit_of_the_receiving_end_counts() -> Any<()> {
    let system = hub_and_edge(V2_14, &["SYS", "APP"]).settings(SMALL).start()?;
    let _clients = subscribers(&system, "hub", 60, 100)?;
    for (option, server, account) in [
        ("--server", "edge", "SYS"),
        ("--account-server", "edge", "APP"),
        ("--account-server", "hub", "APP"),
    ] {
        let recorder = Recorder::new()?;
        let run =
            collect(&recorder, &[option, &system.url(server, account)?, "--profile", "full"])?;
        assert_eq!(closings(&system)?, 0, "{option} {server}: {}", run.stderr);
        assert!(
            listed_clients(&recorder.last()?, "hub") >= 58,
            "{option} {server}: {}",
            run.stderr
        );
        assert_nobody_is_blamed(&recorder)?;
    }
    Ok(())
}

#[test]
fn broadcasts_and_dry_runs_spare_a_leaf_node_with_many_accounts() -> Any<()> {
    let builder = hub_and_edge(V2_15, &["SYS"]).extra("max_payload: 16KB");
    let account = |number: usize| Account::new(&format!("T{}", noise(number, 4)));
    let system = (0..600).map(account).fold(builder, SystemBuilder::account).start()?;
    let (recorder, url) = (Recorder::new()?, system.url("hub", "SYS")?);
    Recorder::bare(&["--dry-run", "--server", &url])?.output()?;
    assert_eq!(closings(&system)?, 0, "dry run");
    let run = collect(&recorder, &["--server", &url])?;
    assert_eq!(closings(&system)?, 0, "{}", run.stderr);
    assert!(run.stderr.contains(&format!("{PROTECTED}: ACCOUNT_STATZ of edge")), "{}", run.stderr);
    assert_eq!(recorder.last()?.replies("ACCOUNT_STATZ").count(), 2);
    Ok(())
}

fn wait_for_links(system: &System, count: u64) -> Any<()> {
    Ok(wait_until("the leaf node is connected", PATIENCE, || {
        let leafz = system.monitor("edge", "/leafz").map_err(|error| error.to_string())?;
        if leafz["leafnodes"] == count { Ok(()) } else { Err(leafz.to_string()) }
    })?)
}

/// No estimate can foresee huge metadata, of a stream or of the endpoint of a service.
#[test]
fn a_request_that_closed_a_link_is_never_repeated() -> Any<()> {
    let builder = hub_and_edge(V2_14, &["SYS", "APP"]).settings("max_payload: 1MB").extra(SMALL);
    let system = builder.domain("edge").jetstream().start()?;
    let stream = json!({"name": "S", "storage": "memory", "metadata": {"notes": noise(0, 7900)}});
    system.client("edge", "APP")?.add_stream(&stream)?;
    let service = Service::rust("orders", "1.0.0").description(&noise(1, 5000)).on(&["edge"]);
    let _service = service.start(&system)?;
    for (before, (option, account)) in
        [("--server", "SYS"), ("--account-server", "APP")].into_iter().enumerate()
    {
        let (recorder, url) = (Recorder::new()?, system.url("hub", account)?);
        for args in [&[][..], &["--every", "1s", "--count", "2"]] {
            wait_for_links(&system, 2)?;
            let run = collect(&recorder, &[&[option, &url], args].concat())?;
            assert!(run.stderr.contains("the reply closed a leaf connection"), "{}", run.stderr);
            assert_eq!(closings(&system)?, before + 1, "{}", run.stderr);
        }
    }
    Ok(())
}
