//! Many servers and instances: one epoch of a simulated fleet is complete and cheap.
//!
//! 500 servers, or `HINDSIGHT_SERVERS`; `docs/performance.md` has the numbers of 2,000.

#![expect(clippy::print_stdout, reason = "numbers for the documentation, with --nocapture")]

mod run;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use nats_hindsight_testkit::{Fleet, FleetPlan, System, V2_15};
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use run::{Epoch, Run, collect};

/// The most processor seconds that an epoch may cost. Unlike its duration, this does not depend on
/// what else the machine is doing, and it is high enough to catch only work that grows too fast.
const CPU_SECONDS: f64 = 60.0;

/// The maximum memory of the collector.
const MEMORY: u64 = 300 << 20;

/// The number of servers for which processor time and memory are guaranteed.
const SERVERS: usize = 500;

fn plan() -> FleetPlan {
    let servers = std::env::var("HINDSIGHT_SERVERS").ok().and_then(|text| text.parse().ok());
    let plan = FleetPlan::new(&fixtures().join("jetstream"));
    FleetPlan { servers: servers.unwrap_or(SERVERS), ..plan }
}

fn folder() -> tempfile::TempDir {
    tempfile::tempdir().unwrap()
}

/// Endpoints of servers in the standard profile, with the requested accounts.
fn expected_replies(epoch: &Epoch) -> BTreeSet<(String, Option<String>)> {
    let asked = epoch.header["asked"]["endpoints"].as_array().unwrap();
    let mut due = BTreeSet::new();
    for endpoint in asked.iter().map(|endpoint| endpoint.as_str().unwrap()) {
        let accounts: &[Option<&str>] = match endpoint {
            "USER_INFO" | "EVENTS" | "SRV_PING" | "SRV_INFO" | "SRV_STATS" => &[],
            "CONNZ" | "ACCOUNTZ_DETAIL" => &[Some("$G"), Some("APP"), Some("SYS")],
            "CONNZ_CLOSED" => &[None, Some("$G"), Some("APP"), Some("SYS")],
            "RAFTZ" => &[None, Some("APP")],
            _ => &[None],
        };
        due.extend(
            accounts.iter().map(|account| (endpoint.to_owned(), account.map(str::to_owned))),
        );
    }
    due
}

/// Asserts that the file has every expected reply.
fn assert_whole(epoch: &Epoch, fleet: &Fleet) {
    let due = expected_replies(epoch);
    assert!(due.len() >= 21, "{due:?}");
    let no_set = BTreeSet::new();
    for id in fleet.server_ids() {
        let came = epoch.by_server.get(&id).unwrap_or(&no_set);
        let missing: Vec<_> = due.difference(came).collect();
        assert!(missing.is_empty(), "{id} lacks {missing:?}");
    }
    for (service, ids) in fleet.instance_ids() {
        for id in ids {
            let verbs = epoch.by_instance.get(&(service.clone(), id.clone()));
            assert_eq!(verbs.map(BTreeSet::len), Some(3), "{service} {id}: {verbs:?}");
        }
    }
    let open: Vec<&Value> = epoch.captures.iter().filter(|line| line["status"] != "ok").collect();
    assert!(open.is_empty(), "{} captures, such as {:#}", open.len(), open[0]);
    assert_eq!(epoch.end["interrupted"], Value::Bool(false));
}

#[test]
fn one_epoch_of_five_hundred_servers_is_complete_and_cheap() {
    let system = System::builder().standalone("real", V2_15).start().unwrap();
    let plan = plan();
    let fleet = Fleet::start(&system, "real", &plan).unwrap();
    assert!(fleet.server_ids().len() >= plan.servers);
    let output = folder();
    if plan.servers > SERVERS {
        return measured_only(&system, &fleet, output.path());
    }
    let run = collect(&system, output.path(), &[]);
    let tally = fleet.tally();
    report(&run, &tally);
    assert_eq!(run.code, Some(0), "{}", run.stderr);
    // Answers were really lost and doubled.
    assert!(tally.lost > 50 && tally.twice > 100 && tally.unknown == 0, "{tally:?}");
    let epoch = Epoch::read(&run.files[0]);
    assert_whole(&epoch, &fleet);
    assert_cheap(&run);
    // Expectations from the first epoch do not make the second one more expensive.
    let again = collect(&system, output.path(), &[]);
    report(&again, &fleet.tally());
    let epoch = Epoch::read(again.files.last().unwrap());
    assert_whole(&epoch, &fleet);
    assert_cheap(&again);
    drop(fleet);
    assert_no_findings(&run.files[0], &again.files);
}

fn assert_cheap(run: &Run) {
    assert!(run.cpu < CPU_SECONDS, "{} s of processor time", run.cpu);
    assert!(run.memory < MEMORY, "{} bytes", run.memory);
}

/// With more servers than guaranteed, two epochs are only measured.
fn measured_only(system: &System, fleet: &Fleet, output: &std::path::Path) {
    for _ in 0..2 {
        let run = collect(system, output, &[]);
        report(&run, &fleet.tally());
        println!("{}", run.stderr);
    }
}

/// The fleet is a healthy system: copies, duplicates and late answers cause no findings.
fn assert_no_findings(first: &PathBuf, files: &[PathBuf]) {
    assert_eq!(files.len(), 2);
    assert_eq!(first, &files[0]);
    let output = std::process::Command::new(nats_hindsight_testkit::hindsight().unwrap())
        .args(["analyze", "--format", "json", "--fail-on", "never"])
        .args(files)
        .output()
        .unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let system = &report["systems"][0];
    let mut codes: BTreeMap<&str, usize> = BTreeMap::new();
    // Each copied cluster has a meta group of its own, where a real system has one. And a member of the
    // recorded cluster had just started, as all its copies say for ever.
    let copied = ["META_002", "SERVER_014"];
    // Its streams have no limits, which is true and wakes nobody.
    let is_wrong = |finding: &&Value| {
        finding["severity"] != "info" && !copied.contains(&finding["code"].as_str().unwrap())
    };
    for finding in system["findings"].as_array().unwrap().iter().filter(is_wrong) {
        *codes.entry(finding["code"].as_str().unwrap()).or_default() += 1;
    }
    assert_eq!(report["systems"].as_array().map(Vec::len), Some(1));
    assert!(codes.is_empty(), "{codes:?}");
    assert_eq!(report["problems"], serde_json::json!([]));
    let services =
        system["checks"].as_array().unwrap().iter().find(|check| check["code"] == "SERVICE_001");
    assert_eq!(services.map(|check| &check["subjects"]), Some(&Value::from(40)));
}

fn report(run: &Run, tally: &nats_hindsight_testkit::Tally) {
    for file in &run.files {
        let epoch = Epoch::read(file);
        println!(
            "{:?} ({:?} starved), {:.1} s of CPU (and {:.1} s of the fleet's until now), {} MiB, {} replies, {} captures, file {} KiB, {tally:?}",
            epoch.took,
            run.starved,
            run.cpu,
            run::cpu_seconds(std::path::Path::new("/proc/self/stat")),
            run.memory >> 20,
            epoch.replies,
            epoch.captures.len(),
            std::fs::metadata(file).unwrap().len() >> 10
        );
        println!("{}", epoch.timeline());
    }
}
