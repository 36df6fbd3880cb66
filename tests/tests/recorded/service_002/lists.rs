//! Instances, replies, listed connections, and complete lists of connections.

use nats_hindsight_snapshot::lines::Status::{NoResponders, Timeout};
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::judge;
use serde_json::json;

use super::{CODE, ORDERS, blind_spots, down, finding_kind, minutes, verdicts_on_orders};

/// `orders` is gone in the second epoch, and requests by name timed out.
fn gone_in_silence(edit: impl Fn(&mut Epoch)) -> Recording {
    minutes(2).at(1, |epoch| {
        epoch.end_service("APP", "orders");
        epoch.request_by_name("APP", "orders", &[Timeout, Timeout]);
        edit(epoch);
    })
}

#[test]
fn more_than_one_page_of_connections_is_one_list() {
    let paged = gone_in_silence(|_| ()).each(|epoch| epoch.page_connections(0));
    let judged = judge(&paged, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding"]);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!(finding.details["servers"], json!(["a1", "a2", "a3"]), "all pages are read");
}

#[test]
fn totals_that_change_between_pages_leave_it_unknown() {
    let moved = gone_in_silence(|epoch| epoch.page_connections(1));
    assert_eq!(verdicts_on_orders(&moved), ["ok", "unknown(connections_incomplete)"]);
}

#[test]
fn a_server_whose_last_page_is_missing_is_named() {
    let cut = gone_in_silence(|epoch| epoch.cut_connections("a3"));
    let judged = judge(&cut, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "unknown(connections_incomplete)"]);
    assert_eq!(blind_spots(&judged), [json!({"kind": "server", "cluster": "A", "server": "a3"})]);
}

#[test]
fn a_server_without_a_list_is_named() {
    let lacking = gone_in_silence(|epoch| {
        epoch.drop_reply("a2", &nats_hindsight_snapshot::Endpoint::CONNZ);
    });
    let judged = judge(&lacking, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "unknown(connections_incomplete)"]);
    assert_eq!(blind_spots(&judged)[0]["server"], "a2");
}

#[test]
fn a_row_without_an_account_is_of_the_global_account() {
    let stock = minutes(2).each(|epoch| {
        epoch.without_verbs();
        epoch.unfilter_connections();
    });
    // The collector asks with `auth`, and servers then leave out only `$G`.
    let moved = stock.at(1, |epoch| epoch.forget_accounts("orders"));
    let judged = judge(&moved, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding"]);
    assert_eq!(judged.verdicts(CODE, "$G/orders").last().map(|last| &**last), Some("ok"));
    assert_eq!(judged.verdicts(CODE, "APP/billing"), ["ok", "ok"]);
}

#[test]
fn an_answer_that_is_not_from_a_service_does_not_count() {
    let foreign = minutes(2).at(1, |epoch| {
        epoch.end_service("APP", "orders");
        epoch.acknowledge("APP", "orders");
        epoch.request_by_name("APP", "orders", &[NoResponders, NoResponders]);
    });
    let judged = judge(&foreign, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding"]);
}

#[test]
fn a_wildcard_subscriber_is_no_instance() {
    let judged = judge(&Recording::fixture("sniffer"), &[]);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!(finding.details["instances_before"], 2);
    let servers = finding.details["servers"].as_array().map(Vec::len);
    assert!(servers <= Some(2), "{}", finding.details);
}

#[test]
fn an_instance_in_two_accounts_belongs_to_that_of_its_connection() {
    let imported = minutes(3).each(|epoch| epoch.import("orders", "APP", "OTHER")).at(2, |epoch| {
        epoch.end_service("APP", "orders");
        epoch.request_by_name("APP", "orders", &[NoResponders, NoResponders]);
        epoch.request_by_name("OTHER", "orders", &[NoResponders, NoResponders]);
    });
    let judged = judge(&imported, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "ok", "finding"]);
    assert_eq!(judged.subjects(CODE), ["APP/billing", ORDERS]);
}

#[test]
fn an_imported_service_in_the_header_goes_down_once() {
    let before = minutes(1).epochs.remove(0);
    let outage = minutes(2).at(1, |epoch| {
        epoch.expect_service("APP", "orders", &before);
        epoch.expect_service("APP", "orders", &before);
        if let Some(imported) = epoch.header.expects.services.last_mut() {
            imported.account = "OTHER".to_owned();
            imported.servers.clear();
        }
        down(epoch);
        epoch.request_by_name("OTHER", "orders", &[NoResponders, NoResponders]);
    });
    let last = Recording { epochs: outage.epochs[1..].to_vec() };
    let judged = judge(&last, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["finding"]);
    assert_eq!(judged.verdicts(CODE, "OTHER/orders"), ["-"]);
}

#[test]
fn accounts_are_identified_by_id_and_shown_by_name() {
    let id = "ADTESTACCOUNTID";
    let subject = format!("{id}/orders");
    let named = |epoch: &mut Epoch| epoch.set_account_id("APP", id, Some("Shop"));
    // The last epoch lacks the name, as if a server had not loaded the account yet.
    let operator = minutes(3)
        .at(1, down)
        .at(2, down)
        .during([0, 1], named)
        .at(2, |epoch| epoch.set_account_id("APP", id, None));
    let judged = judge(&operator, &[]);
    assert_eq!(judged.verdicts(CODE, &subject), ["ok", "finding", "finding"]);
    assert_eq!(judged.findings(CODE, &subject).len(), 1);
    let shown = serde_json::to_value(&judged.finding(CODE, &subject).subject).unwrap_or_default();
    assert_eq!(shown["account"], "Shop");
    assert_eq!(shown["account_id"], id);
}

#[test]
fn services_can_be_judged_without_the_system_account() {
    let blind = Recording::fixture("service-down").each(Epoch::without_system);
    let judged = judge(&blind, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "finding", "ok", "ok"]);
    assert_eq!(finding_kind(judged.finding(CODE, ORDERS)), "gone");
    assert_eq!(judged.verdicts(CODE, "APP/billing"), ["ok"; 5]);
}

#[test]
fn an_instance_without_a_list_for_an_epoch_stays_on_its_server() {
    // The lists of a3 are missing in the last good epoch; then a3 is killed.
    let story = minutes(3)
        .at(1, |epoch| epoch.drop_reply("a3", &nats_hindsight_snapshot::Endpoint::CONNZ))
        .at(2, |epoch| {
            down(epoch);
            epoch.kill("a3");
        });
    let judged = judge(&story, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "ok", "finding"]);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!(
        (finding_kind(finding), &finding.details["cut_off_with"]),
        ("cut_off", &json!(["a3"]))
    );
}

#[test]
fn a_reply_to_a_second_request_by_id_is_enough() {
    let lost = minutes(2).at(1, |epoch| {
        let id = epoch.instances("APP", "orders").remove(0);
        epoch.answer_by_id_only(&id);
    });
    let judged = judge(&lost, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "ok"]);
    assert_eq!(judged.verdicts("SERVICE_001", ORDERS), ["ok", "ok"]);
}
