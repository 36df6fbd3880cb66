//! Servers before 2.10, and replies that come alone.
//!
//! `fixtures/old-server` holds recorded replies of 2.9.10. Every other reply here is composed from those, by
//! changing values or by removing the fields that an older release lacks.

use std::fs;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_tests::recording::{fixtures, open_folder};
use nats_hindsight_tests::verdicts::{Judged, judge_opened};
use serde_json::{Value, json};

fn recorded(folder: &str) -> Judged {
    judge_opened(&open_folder(&fixtures().join("old-server").join(folder)), Options::default())
}

/// A recorded reply of the overloaded cluster, such as `1-n1/varz`, after an edit.
fn composed(name: &str, edit: impl FnOnce(&mut Value)) -> Value {
    let path = fixtures().join(format!("old-server/overloaded/{name}.json"));
    let mut reply = serde_json::from_slice(&fs::read(path).unwrap()).unwrap();
    edit(&mut reply);
    reply
}

fn judge(files: &[impl ToString]) -> Judged {
    let folder = tempfile::tempdir().unwrap();
    for (number, file) in files.iter().enumerate() {
        fs::write(folder.path().join(number.to_string()), file.to_string()).unwrap();
    }
    judge_opened(&open_folder(folder.path()), Options::default())
}

fn remove(object: &mut Value, field: &str) {
    assert!(object.as_object_mut().unwrap().remove(field).is_some(), "{field}");
}

fn stream<'a>(jsz: &'a mut Value, name: &str) -> &'a mut Value {
    let streams = jsz["account_details"][0]["stream_detail"].as_array_mut().unwrap();
    streams.iter_mut().find(|stream| stream["name"] == name).unwrap()
}

fn findings(judged: &Judged) -> Vec<String> {
    judged.all_findings().iter().map(|(code, subject)| format!("{code} {subject}")).collect()
}

/// What a check mentions without proving it; empty if nothing.
fn unproven(judged: &Judged, code: &str) -> String {
    let all = judged.report.systems.iter().flat_map(|system| &system.unproven);
    all.filter(|one| one.code == code).map(|one| one.says.to_string()).collect()
}

#[test]
fn an_overloaded_cluster_of_2_9_has_its_findings() {
    let judged = recorded("overloaded");
    let expected = [
        "HINT_029 C",
        "HINT_030 C",
        "JETSTREAM_003 APP/ORDERS",
        "OPT_SYS_003 APP/ORDERS/billing",
        "OPT_SYS_021 APP/ONE",
        "SERVER_004 C/n1",
        "SERVER_011 C/n2",
        "SERVER_019 C/n1",
        "SERVER_019 C/n2",
        "SERVER_019 C/n3",
    ];
    assert_eq!(findings(&judged), expected);
    assert_eq!(judged.finding("SERVER_004", "C/n1").details["kind"], "unspecified");
    assert!(unproven(&judged, "JETSTREAM_015").ends_with("has never seen its source GONE"));
}

#[test]
fn a_killed_member_of_2_9_is_missed_by_its_groups() {
    let found = findings(&recorded("killed-member"));
    for expected in
        ["META_001 meta group", "HINT_005 APP/ORDERS", "CONSUMER_001 APP/ORDERS/billing"]
    {
        assert!(found.iter().any(|one| one == expected), "{expected} is not in {found:?}");
    }
    assert!(!found.iter().any(|one| one.starts_with("JETSTREAM_008")), "{found:?}");
}

#[test]
fn the_last_server_of_2_9_has_no_leaders() {
    let expected = [
        "CONSUMER_003 APP/ORDERS/billing",
        "HINT_029 C",
        "HINT_030 C",
        "JETSTREAM_008 APP/BIG",
        "JETSTREAM_008 APP/ORDERS",
        "SERVER_014 C/n1",
        "SERVER_019 C/n1",
    ];
    assert_eq!(findings(&recorded("no-leader")), expected);
}

#[test]
fn routes_without_names_do_not_make_the_other_members_lost() {
    let found = findings(&recorded("overloaded/2-n1"));
    let is_lost =
        |one: &String| one.starts_with("JETSTREAM_008") || one.starts_with("CONSUMER_003");
    assert!(!found.iter().any(is_lost), "{found:?}");
    assert!(found.iter().any(|one| one == "SERVER_019 C/n1"), "{found:?}");
}

#[test]
fn a_leaf_node_without_a_name_is_judged_by_its_address() {
    let judged =
        judge(&[composed("2-n1/leafz", |leafz| leafz["leafs"][0]["rtt"] = json!("400ms"))]);
    assert_eq!(judged.verdicts("LEAF_002", "127.0.0.1"), ["finding"]);
    assert_eq!(judged.verdicts("HINT_013", "127.0.0.1"), ["unknown(field_unseen)"]);
}

#[test]
fn without_gomaxprocs_the_cores_decide_where_they_can() {
    for (version, cpu, verdict) in [
        ("2.1.4", 190, "finding"),
        ("2.1.4", 120, "ok"),
        ("2.9.10", 190, "finding"),
        ("2.9.10", 120, "unknown(field_unseen)"),
        ("2.9.10", 80, "ok"),
    ] {
        let varz = composed("1-n1/varz", |varz| {
            remove(varz, "gomaxprocs");
            (varz["version"], varz["cpu"]) = (json!(version), json!(cpu));
        });
        assert_eq!(judge(&[varz]).verdicts("SERVER_003", "C/n1"), [verdict], "{version} {cpu}");
    }
}

#[test]
fn a_lone_varz_mentions_recent_or_many_slow_consumers() {
    for (start, count, is_mentioned) in [
        ("2026-12-26T12:00:00Z", 0, false),
        ("2026-12-26T12:00:00Z", 2, true),
        ("2026-12-20T12:00:00Z", 9, false),
        ("2026-12-20T12:00:00Z", 10, true),
        ("2025-12-20T12:00:00Z", 100, false),
    ] {
        let varz = composed("1-n1/varz", |varz| {
            (varz["start"], varz["slow_consumers"]) = (json!(start), json!(count));
        });
        let says = unproven(&judge(&[varz]), "SERVER_004");
        assert_eq!(says.contains("slow consumers since startup"), is_mentioned, "{start} {count}");
    }
}

#[test]
fn a_server_list_shows_load_and_slow_consumers() {
    let list = "\
| Name | Cluster | Version | JS | Conns | CPU % | Cores | Slow | Uptime |
| n1   | C       | 2.9.10  | no | 3     | 195   | 2     | 0    | 5h0m0s |
| n2   | C       | 2.9.10  | no | 3     | 4     | 2     | 250  | 5h0m0s |
";
    assert_eq!(findings(&judge(&[list])), ["SERVER_003 C/n1", "SERVER_004 C/n2"]);
}

#[test]
fn a_lone_routez_mentions_a_slow_or_backed_up_route() {
    let says = |field: &str, value: Value| {
        let routez = composed("2-n1/routez", |routez| routez["routes"][1][field] = value);
        unproven(&judge(&[routez]), "SERVER_010")
    };
    assert_eq!(says("rtt", json!("99ms")), "");
    assert!(says("rtt", json!("250ms")).contains("an RTT of 250 ms on the route"));
    assert!(says("pending_size", json!(32 << 20)).contains("pending on the route"));
}

#[test]
fn a_lone_connz_proves_a_client_that_is_behind() {
    let behind = |pending: u64| {
        let connz = composed("2-n1/connz", |connz| {
            connz["connections"][0]["pending_bytes"] = json!(pending);
        });
        findings(&judge(&[connz])).iter().any(|one| one.starts_with("CONN_002"))
    };
    assert_eq!([behind(0), behind(9 << 20)], [false, true]);
}

#[test]
fn a_consumer_without_ts_is_timed_by_its_jsz() {
    let says = |waiting: u64, pending: u64| {
        let jsz = composed("2-n2/jsz", |jsz| {
            let consumer = &mut stream(jsz, "ONE")["consumer_detail"][0];
            consumer["delivered"]["last_active"] = json!("2026-12-26T11:00:00Z");
            (consumer["num_waiting"], consumer["num_pending"]) = (json!(waiting), json!(pending));
        });
        unproven(&judge(&[jsz]), "HINT_012")
    };
    assert!(says(1, 5).contains("5 unprocessed messages and waiting clients"));
    assert!(says(0, 10_000).contains("10,000 unprocessed messages, no waiting client"));
    assert_eq!(says(0, 9_999), "");
}

#[test]
fn fields_that_2_6_lacks_are_not_read_as_zero() {
    let varz = composed("2-n2/varz", |varz| varz["version"] = json!("2.6.6"));
    let jsz = composed("2-n2/jsz", |jsz| {
        let state = &mut stream(jsz, "ONE")["state"];
        (state["messages"], state["last_seq"]) = (json!(2_000_000), json!(2_000_000));
    });
    let judged = judge(&[varz, jsz]);
    for (code, subject) in
        [("JETSTREAM_002", "APP/ONE"), ("JETSTREAM_013", "APP/ONE"), ("JETSTREAM_005", "C/n2")]
    {
        assert_eq!(judged.verdicts(code, subject), ["unknown(field_unseen)"], "{code}");
    }
    assert_eq!(judged.verdicts("JETSTREAM_002", "APP/COPY"), ["ok"]);
}

#[test]
fn a_stream_without_created_is_still_compared() {
    let round = |name: &str, last_seq: u64, max_msgs: u64| {
        composed(name, |jsz| {
            let one = stream(jsz, "ONE");
            remove(one, "created");
            (one["state"]["last_seq"], one["config"]["max_msgs"]) =
                (json!(last_seq), json!(max_msgs));
        })
    };
    let judged = judge(&[round("1-n2/jsz", 70, 100), round("2-n2/jsz", 3, 200)]);
    assert_eq!(judged.verdicts("CHANGE_004", "APP/ONE"), ["unknown(first_epoch)", "finding"]);
    assert!(unproven(&judged, "HINT_009").ends_with("gone back from sequence 70 to 3"));
}

#[test]
fn full_storage_is_a_finding_without_reservations() {
    for (used, verdict) in [(10 << 20, "finding"), (0, "unknown(field_unseen)")] {
        let varz = composed("1-n1/varz", |varz| {
            remove(&mut varz["jetstream"]["stats"], "reserved_storage");
            varz["jetstream"]["stats"]["storage"] = json!(used);
        });
        assert_eq!(judge(&[varz]).verdicts("JETSTREAM_012", "C/n1"), [verdict]);
    }
}
