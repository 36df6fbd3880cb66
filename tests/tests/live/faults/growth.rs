//! Systems that grow during a recording, have many clients, or are far away.

use std::collections::BTreeSet;
use std::time::Duration;

use nats_hindsight_testkit::{Client, Proxy, Service, Speed, System};
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::verdicts::judge;
use serde_json::Value;

use crate::faults::process::Collector;
use crate::faults::{VERSIONS, patient, with_each};
use crate::recorder::{Any, Epoch, Recorder};

const LIMIT: Duration = Duration::from_mins(1);

/// A server joins between two requests of an epoch. It is recorded in this epoch or the next.
#[test]
fn a_server_that_joins_in_the_middle_of_an_epoch_is_no_gap() -> Any<()> {
    with_each(|version| {
        let mut system = System::builder().cluster("A", &["a1", "a2"], version).start()?;
        let proxy = Proxy::start(&system, "a1")?;
        let recorder = Recorder::new()?;
        let url = proxy.url(&system, "SYS")?;
        let args = ["--server", &url, "--system", "s"];
        assert_eq!(recorder.collect(&args)?.code, Some(0), "{version}");
        // After the servers were discovered, and before they list their peers.
        proxy.hold(&format!("$SYS.REQ.SERVER.{}.ROUTEZ", system.id("a2")?));
        let run = Collector::start(patient(&recorder, &args)?)?;
        proxy.wait_held()?;
        system.add("A", "a3", version)?;
        proxy.release();
        let run = run.wait(LIMIT)?;
        let id = system.id("a3")?;
        let amid = recorder.last()?;
        assert_eq!(run.code, Some(0), "{version}: {}", run.stderr);
        let there = |epoch: &Epoch, endpoint| {
            epoch.replies(endpoint).any(|reply| reply["source"] == id.as_str())
        };
        assert!(there(&amid, "STATSZ") && there(&amid, "VARZ") && there(&amid, "CONNZ"));
        assert_eq!(recorder.collect(&args)?.code, Some(0), "{version}");
        assert_eq!(recorder.last()?.replies("VARZ").count(), 3, "{version}");
        let judged = judge(&Recording::folder(recorder.folder.path()), &[]);
        assert_eq!(judged.all_findings(), [], "{version}");
        Ok(())
    })
}

/// 200 connections with 50 subscriptions each, beside a service.
#[test]
fn many_clients_are_listed_completely() -> Any<()> {
    with_each(|version| {
        let system = System::builder().cluster("A", &["a1", "a2"], version).start()?;
        let orders = Service::python("orders", "1.2.0").on(&["a1", "a2"]).instances(2);
        let _orders = orders.start(&system)?;
        let mut crowd: Vec<Client> = Vec::new();
        for number in 0..200 {
            let mut client = system.client(["a1", "a2"][number % 2], "APP")?;
            let subjects: Vec<String> = (0..50).map(|n| format!("crowd.{number}.{n}")).collect();
            client.subscribe_all(&subjects)?;
            crowd.push(client);
        }
        let recorder = Recorder::new()?;
        let (servers, services) = (system.url("a1", "SYS")?, system.url("a2", "APP")?);
        let args = ["--server", &servers, "--account-server", &services, "--profile", "full"];
        let run = recorder.collect(&args)?;
        assert_eq!(run.code, Some(0), "{version}: {}", run.stderr);
        let epoch = recorder.last()?;
        let crowded = |row: &Value| {
            let subjects = row["subscriptions_list"].as_array().into_iter().flatten();
            let of_crowd = |subject: &&Value| {
                subject.as_str().is_some_and(|subject| subject.starts_with("crowd."))
            };
            subjects.filter(of_crowd).count() == 50
        };
        // Servers list them twice: for the system account, and for the account itself.
        let listed: BTreeSet<(String, u64)> = epoch
            .replies("CONNZ")
            .flat_map(|reply| {
                let rows = reply["body"]["data"]["connections"].as_array().into_iter().flatten();
                let source = reply["source"].to_string();
                rows.filter(|row| crowded(row))
                    .filter_map(move |row| Some((source.clone(), row["cid"].as_u64()?)))
            })
            .collect();
        assert_eq!(listed.len(), 200, "{version}");
        let light = recorder.collect(&["--server", &servers, "--profile", "light"])?;
        assert_eq!(light.code, Some(0), "{version}: {}", light.stderr);
        let epoch = recorder.last()?;
        let listed: usize = epoch
            .replies("CONNZ")
            .filter_map(|reply| reply["body"]["data"]["connections"].as_array().map(Vec::len))
            .sum();
        assert!(listed < 10, "{version}: only the service is listed: {listed}");
        drop(crowd);
        Ok(())
    })
}

/// A link across the world is slow, but every reply arrives.
#[test]
fn a_slow_link_loses_no_reply() -> Any<()> {
    with_each(|version| {
        let system = System::builder().cluster("A", &["a1", "a2", "a3"], version).start()?;
        let orders = Service::python("orders", "1.2.0").on(&["a2", "a3"]).instances(2);
        let _orders = orders.start(&system)?;
        let latency = Duration::from_millis(150);
        let speed = Speed { latency, bytes_per_s: Some(256 << 10) };
        let proxy = Proxy::slow(&system, "a1", speed)?;
        let recorder = Recorder::new()?;
        let folder = recorder.folder.path().display().to_string();
        let (servers, services) = (proxy.url(&system, "SYS")?, proxy.url(&system, "APP")?);
        let args = ["--server", &servers, "--account-server", &services, "--out", &folder];
        let run = Collector::start(Recorder::bare(&args)?)?.wait(LIMIT)?;
        assert_eq!(run.code, Some(0), "{version}: {}", run.stderr);
        let epoch = recorder.last()?;
        let rtts = epoch.every_reply().filter_map(|reply| reply["rtt_us"].as_u64());
        let fastest = rtts.min().ok_or("no reply")?;
        assert!(fastest >= 300_000, "{version}: the link was not slow: {fastest} us");
        assert_eq!(epoch.replies("VARZ").count(), 3, "{version}");
        Ok(())
    })
}

/// The links are too slow for the timeouts: from one request on, nothing arrives until the run has
/// ended. Missing replies are reported, and no server or service counts as silent for good.
///
/// A limit on bandwidth would not do: whether a reply then beats its timeout depends on the load of
/// the machine.
#[test]
fn a_link_that_is_too_slow_only_makes_epochs_partial() -> Any<()> {
    let system = System::builder().cluster("A", &["a1", "a2", "a3"], VERSIONS[1]).start()?;
    let orders = Service::python("orders", "1.2.0").on(&["a2", "a3"]).instances(2);
    let _orders = orders.start(&system)?;
    let recorder = Recorder::new()?;
    let (servers, services) = (Proxy::start(&system, "a1")?, Proxy::start(&system, "a1")?);
    let urls = [servers.url(&system, "SYS")?, services.url(&system, "APP")?];
    let args = ["--server", &urls[0], "--account-server", &urls[1], "--system", "s"];
    let assert_complete = || -> Any<()> {
        let run = Collector::start(patient(&recorder, &args)?)?.wait(LIMIT)?;
        assert_eq!(run.code, Some(0), "{}", run.stderr);
        Ok(())
    };
    assert_complete()?;
    // Before the servers are discovered, and after.
    for (endpoint, discovered) in [("STATSZ", 0), ("VARZ", 3)] {
        servers.hold(&format!("$SYS.REQ.SERVER.PING.{endpoint}"));
        services.hold("$SRV.PING");
        let run = Collector::start(recorder.command(&args)?)?.wait(LIMIT)?;
        servers.release();
        services.release();
        assert!(matches!(run.code, Some(1 | 4)), "{endpoint}: {}", run.stderr);
        let epoch = recorder.last()?;
        assert_eq!(epoch.end()["complete"], false, "{endpoint}");
        assert!(epoch.statuses(endpoint).contains(&"timeout"), "{endpoint}: {}", run.stderr);
        assert_eq!(epoch.replies("STATSZ").count(), discovered, "{endpoint}");
        assert_eq!(epoch.replies("VARZ").count(), 0, "{endpoint}");
        assert_complete()?;
    }
    let judged = judge(&Recording::folder(recorder.folder.path()), &[]);
    for server in ["A/a1", "A/a2", "A/a3"] {
        let verdicts = judged.verdicts("HINT_001", server);
        assert_eq!(verdicts.len(), 5, "{server}");
        assert!(!verdicts.contains(&"finding".to_owned()), "{server}: {verdicts:?}");
    }
    assert_eq!(judged.findings("SERVICE_002", "APP/orders").len(), 0);
    Ok(())
}
