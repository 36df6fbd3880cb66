//! Which pods are joined to servers and services, and how sure that is.

use serde_json::{Value, json};

use super::has;
use super::ticket::{BILLING, Ticket, ended, fires, running, waiting};
use crate::logs::{codes, run};

/// How sure the join of a server or a service is.
fn sure(ticket: &Ticket, name: &str) -> Value {
    let report = ticket.report();
    let mut joins = report["systems"][0]["platform"]["joins"].as_array().into_iter().flatten();
    let own = joins.find(|it| it["subject"]["server"] == name || it["subject"]["service"] == name);
    own.map_or(Value::Null, |it| it["sure"].clone())
}

#[test]
fn a_name_is_proven_by_the_start_and_concluded_from_a_sibling() {
    let mut ticket = Ticket::healthy();
    assert_eq!(sure(&ticket, "nats-1"), "proven");
    ticket.runs("nats-1", Value::Null, running(15));
    assert_eq!(sure(&ticket, "nats-1"), "concluded");
}

#[test]
fn objects_of_another_day_join_nothing() {
    let mut ticket = Ticket::then(|epoch| epoch.down("APP", "billing"));
    ticket.runs(BILLING[0], ended("OOMKilled", 137, [35, 47]), waiting("CrashLoopBackOff"));
    let earlier =
        ticket.with("objects.json", ticket.list().to_string().replace("2026-12-26", "2026-12-25"));
    let text = run(&earlier, &["analyze", ".", "--full"]).stdout;
    has(&text, &["another system or time"]);
    assert!(!["OOMKilled", "shop/", "messaging/"].iter().any(|it| text.contains(it)), "{text}");
}

#[test]
fn a_service_is_joined_by_metadata_then_by_address_then_by_name() {
    let named = Ticket::always(|epoch| {
        epoch
            .set_metadata(&epoch.instances("APP", "billing")[0], Some(&json!({"pod": BILLING[0]})));
    });
    assert_eq!(sure(&named, "billing"), "proven");
    let mut ticket = Ticket::healthy();
    assert_eq!(sure(&ticket, "billing"), "concluded");
    for pod in ticket.items.iter_mut().filter(|it| it["kind"] == "Pod") {
        pod["spec"]["hostNetwork"] = true.into();
    }
    assert_eq!(sure(&ticket, "billing"), "in_part");
    assert_eq!(sure(&ticket, "orders"), Value::Null, "its workload has another name");
}

#[test]
fn objects_say_nothing_about_later_epochs() {
    // They were saved before the restart, which the pod does not know yet.
    let mut ticket = Ticket::restarted();
    ticket.runs("nats-1", ended("OOMKilled", 137, [10, 30]), running(31));
    ticket.tells_nothing("SERVER_008");
    assert!(fires(&ticket.report(), "PLATFORM_002"));
}

#[test]
fn of_two_copies_the_newer_one_counts() {
    let mut ticket = Ticket::healthy();
    let mut older = ticket.pod(BILLING[0]).clone();
    older["status"] =
        json!({"containerStatuses": [{"name": "app", "state": waiting("ErrImagePull")}]});
    for place in [0, ticket.items.len()] {
        ticket.items.insert(place, older.clone());
        assert_eq!(codes(&ticket.report()), "");
    }
}
