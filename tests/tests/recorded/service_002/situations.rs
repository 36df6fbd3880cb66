//! The situations of the page.

use nats_hindsight_analyzer::settings::{Pattern, Settings};
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{judge, judge_with};

use super::{CODE, ORDERS, closed, down, finding_kind, kinds, minutes, verdicts_on_orders};

#[test]
fn without_connections_an_outage_of_two_epochs_is_one_interval() {
    let blind = Recording::fixture("service-down").each(Epoch::drop_connections);
    let judged = judge(&blind, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "finding", "ok", "ok"]);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!((finding.opened.moment.epoch, closed(finding)), (1, Some((3, "cured"))));
    assert_eq!(finding_kind(finding), "gone");
    assert!(finding.summary.contains("may also be cut off"), "{}", finding.summary);
}

#[test]
fn a_new_service_is_ok() {
    let judged = judge(&Recording::fixture("service-down"), &[]);
    assert_eq!(judged.verdicts(CODE, "APP/mailer"), ["-", "-", "ok", "ok", "ok"]);
}

#[test]
fn a_service_that_never_existed_is_no_subject() {
    let asked = minutes(2).each(|epoch| {
        epoch.request_by_name("APP", "ghost", &[Status::NoResponders, Status::NoResponders]);
    });
    assert_eq!(judge(&asked, &[]).subjects(CODE), ["APP/billing", "APP/orders"]);
}

#[test]
fn services_of_one_name_in_two_accounts_are_judged_apart() {
    let judged = judge(&Recording::fixture("two-accounts"), &[]);
    assert_eq!(judged.verdicts(CODE, "APP2/orders"), ["ok", "ok", "finding", "finding"]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok"; 4]);
    let finding = judged.finding(CODE, "APP2/orders");
    assert_eq!((finding_kind(finding), finding.opened.moment.epoch), ("gone", 2));
    assert!(finding.closed.is_none());
}

/// Moves all instances of `orders` to a3.
fn on_a3(epoch: &mut Epoch) {
    for id in epoch.instances("APP", "orders") {
        epoch.move_connection(&id, "a3");
    }
}

#[test]
fn a_service_is_cut_off_until_its_server_is_back() {
    let judged = judge(&Recording::fixture("server-lost"), &[]);
    let expected = ["ok", "finding", "finding", "finding", "ok"];
    assert_eq!(judged.verdicts(CODE, "APP/billing"), expected);
    let finding = judged.finding(CODE, "APP/billing");
    assert_eq!(kinds(finding), ["cut_off", "gone"]);
    assert_eq!(finding.opened.moment.epoch, 1);
    assert_eq!(closed(finding), Some((4, "cured")));
}

#[test]
fn an_archive_shows_that_a_service_is_cut_off() {
    let bundle = minutes(3).each(on_a3).each(Epoch::without_verbs);
    let bundle = bundle.during([1, 2], |epoch| epoch.kill("a3"));
    let judged = judge(&bundle, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "finding"]);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!(finding_kind(finding), "cut_off");
    assert_eq!(finding.details["cut_off_with"], serde_json::json!(["a3"]));
    assert_eq!(finding.opened.last_ok.as_ref().map(|ok| ok.epoch), Some(0));
}

#[test]
fn a_silent_service_that_its_server_drops_is_the_same_interval() {
    let story = minutes(5)
        .at(1, |epoch| {
            epoch.instances("APP", "orders").iter().for_each(|id| epoch.mute_instance(id));
            epoch.request_by_name("APP", "orders", &[Status::Timeout, Status::Timeout]);
        })
        .at(2, down)
        // Listed again without an answer. Only an answer closes a silent interval.
        .at(3, |epoch| {
            epoch.instances("APP", "orders").iter().for_each(|id| epoch.mute_instance(id));
        });
    let judged = judge(&story, &[]);
    let expected = ["ok", "finding", "finding", "unknown(instance_silent)", "ok"];
    assert_eq!(judged.verdicts(CODE, ORDERS), expected);
    let finding = judged.finding(CODE, ORDERS);
    assert_eq!(kinds(finding), ["silent", "gone"]);
    assert_eq!(closed(finding), Some((4, "cured")));
}

#[test]
fn a_wildcard_listener_without_connections_leaves_it_unknown() {
    let blind = Recording::fixture("sniffer").each(Epoch::drop_connections);
    let unknown = "unknown(zero_unproven)";
    assert_eq!(verdicts_on_orders(&blind), ["ok", unknown, unknown, "ok"]);
}

#[test]
fn the_acknowledgement_of_a_stream_is_no_answer() {
    let acknowledged = minutes(2).at(1, |epoch| {
        epoch.end_service("APP", "orders");
        epoch.acknowledge("APP", "orders");
        epoch.request_by_name("APP", "orders", &[Status::Timeout, Status::Timeout]);
    });
    let judged = judge(&acknowledged, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding"]);
    assert_eq!(finding_kind(judged.finding(CODE, ORDERS)), "gone");
    assert_eq!(judged.subjects(CODE), ["APP/billing", ORDERS], "SRV is not a service");
    let blind = acknowledged.at(1, Epoch::drop_connections);
    assert_eq!(verdicts_on_orders(&blind)[1], "unknown(connections_incomplete)");
}

#[test]
fn a_service_whose_name_is_not_valid_in_a_subject_is_unknown() {
    let judged = judge(&Recording::fixture("hostile-names"), &[]);
    let subjects = judged.subjects(CODE);
    let script = subjects.iter().find(|subject| subject.contains("<script>")).unwrap();
    let word = "unknown(unaskable)";
    assert_eq!(judged.verdicts(CODE, script), ["ok", "ok", "ok", word, word]);
}

#[test]
fn a_failed_account_connection_is_no_outage() {
    let failed = minutes(3).at(1, |epoch| epoch.lose_account("APP"));
    assert_eq!(verdicts_on_orders(&failed), ["ok"; 3], "listed, without a request by name");
    let gone = minutes(3).at(1, |epoch| {
        epoch.end_service("APP", "orders");
        epoch.lose_account("APP");
    });
    let judged = judge(&gone, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "ok"]);
    assert_eq!(finding_kind(judged.finding(CODE, ORDERS)), "gone");
    let blind = failed.at(1, Epoch::drop_connections);
    assert_eq!(verdicts_on_orders(&blind), ["ok", "unknown(account_unreachable)", "ok"]);
    let lost = minutes(3).at(1, |epoch| {
        epoch.lose_account_meanwhile("APP");
        epoch.drop_connections();
    });
    assert_eq!(verdicts_on_orders(&lost), ["ok", "unknown(account_unreachable)", "ok"]);
}

#[test]
fn two_outages_are_two_findings() {
    let judged = judge(&minutes(4).during([1, 3], down), &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "ok", "finding"]);
    let findings = judged.findings(CODE, ORDERS);
    let spans: Vec<_> =
        findings.iter().map(|f| (f.opened.moment.epoch, f.flaps, closed(f))).collect();
    assert_eq!(spans, [(1, 0, Some((2, "cured"))), (3, 1, None)]);
}

#[test]
fn a_renamed_service_is_a_finding_with_its_replacement() {
    let renamed = minutes(3).during([1, 2], |epoch| {
        epoch.rename_service("APP", "orders", "orders-v2");
        epoch.request_by_name("APP", "orders", &[Status::NoResponders, Status::NoResponders]);
    });
    let judged = judge(&renamed, &[]);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok", "finding", "finding"]);
    assert_eq!(judged.verdicts(CODE, "APP/orders-v2"), ["-", "ok", "ok"]);
    assert_eq!(judged.finding(CODE, ORDERS).details["replaced_by"], "orders-v2");
    assert_eq!(
        judged.finding(CODE, ORDERS).worst_severity,
        nats_hindsight_analyzer::report::Severity::Info
    );
}

#[test]
fn a_service_that_may_be_zero_is_ok_and_listed_as_an_exception() {
    let mut settings = Settings::default();
    settings.exceptions.may_be_zero.push(Pattern {
        account: Some("APP".to_owned()),
        service: "ord*".to_owned(),
        reason: "scaled to zero at night".to_owned(),
    });
    let judged = judge_with(&minutes(4).during([1, 2], down), settings);
    assert_eq!(judged.verdicts(CODE, ORDERS), ["ok"; 4]);
    assert_eq!(judged.findings(CODE, ORDERS).len(), 0);
    let exceptions = &judged.report.systems[0].exceptions;
    assert_eq!(exceptions.len(), 1, "{exceptions:?}");
    assert_eq!(exceptions[0].kind, "may_be_zero");
    assert_eq!(exceptions[0].reason, "scaled to zero at night");
    assert_eq!(exceptions[0].epochs, [[1, 2]]);
}
