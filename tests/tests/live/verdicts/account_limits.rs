//! `OPT_ACCT_001` and `OPT_SYS_001`: accounts at their JetStream limits.

use nats_hindsight_testkit::{Account, Client, PATIENCE, System, V2_14};
use serde_json::json;

use super::{judge, record_http, told};

const CODE: &str = "OPT_ACCT_001";

/// Publishes until the server refuses a message because the account is full.
fn fill(client: &mut Client, subject: &str) {
    let mut publish = || client.request(subject, &"x".repeat(1000), PATIENCE).unwrap().unwrap();
    let refusal = (0..200).find_map(|_| publish().json()["error"]["err_code"].as_u64());
    assert_eq!(refusal, Some(10_002));
}

#[test]
fn an_account_that_refuses_messages_is_critical_and_one_that_reserved_its_limit_a_warning() {
    let limited = |name| Account::new(name).extra("jetstream: { max_file: 100KB, max_mem: 100KB }");
    let plan = System::builder().standalone("s1", V2_14).jetstream();
    let system =
        plan.account(limited("FULL")).account(limited("PLANNED")).account(limited("ROOMY"));
    let system = system.start().unwrap();
    let stream = |account, storage, max_bytes| {
        let mut client = system.client("s1", account).unwrap();
        let config =
            json!({ "name": "S", "subjects": ["s"], "storage": storage, "max_bytes": max_bytes });
        client.add_stream(&config).unwrap();
        client
    };
    fill(&mut stream("FULL", "file", -1), "s");
    stream("PLANNED", "memory", 98_000);
    stream("ROOMY", "file", 50_000).store("s", "one").unwrap();
    stream("APP", "file", -1).store("s", "one").unwrap();

    let judged = judge(record_http(&system, "s1").path(), &[CODE]);
    let of = |subject| {
        let finding = judged.finding(CODE, subject);
        json!([finding.severity.as_str(), finding.details["kind"], finding.details["storage"]])
    };
    assert_eq!(of("FULL"), json!(["critical", "used", "file"]));
    assert_eq!(of("PLANNED"), json!(["warning", "reserved", "memory"]));
    assert_eq!(judged.verdicts(CODE, "ROOMY"), ["ok"]);
    assert_eq!(judged.verdicts(CODE, "APP"), ["not_applicable"]);
}

#[test]
fn each_tier_is_judged_by_itself() {
    let plan = System::builder().standalone("s1", V2_14).jetstream().operator_mode();
    let plan = plan.account(Account::new("FULL").tier(1, 100_000).tier(3, 10_000_000));
    let system = plan.account(Account::new("APP").tier(1, -1)).start().unwrap();
    let mut clients = ["FULL", "APP"].map(|account| system.client("s1", account).unwrap());
    for client in &mut clients {
        client.add_stream(&json!({ "name": "S", "subjects": ["s"] })).unwrap();
    }
    fill(&mut clients[0], "s");

    let judged = judge(record_http(&system, "s1").path(), &[CODE, "OPT_SYS_001"]);
    let [full, app] = ["FULL", "APP"].map(|account| system.account_id(account).unwrap());
    let finding = judged.finding(CODE, &full);
    assert_eq!((finding.severity.as_str(), &finding.details["tier"]), ("critical", &json!("R1")));
    assert_eq!(judged.verdicts(CODE, &app), ["not_applicable"]);
    // JSZ reports a limit of 0 for this account, although its tier has none.
    assert!(
        told(&judged, "OPT_SYS_001", &format!("{app}/S")).contains("until its servers are full")
    );
}
