//! `HINT_002 single-instance`: every situation, and the rules behind them.

use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_analyzer::settings::{Pattern, Retired, Settings};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{ExpectsLine, Status};
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::verdicts::{closed, judge, judge_with};
use serde_json::{Value, json};

const CODE: &str = "HINT_002";
const BILLING: &str = "APP/billing";

/// One instance of `billing` on a1, the connections of every server, and no expectations.
fn one() -> Recording {
    Recording::epoch("service-down", 1).each(|epoch| epoch.header.expects = ExpectsLine::default())
}

/// The id of the one instance.
fn instance_id(recording: &Recording) -> String {
    recording.epochs[0].instances("APP", "billing").remove(0)
}

fn verdicts_on_billing(recording: &Recording) -> Vec<String> {
    judge(recording, &[]).verdicts(CODE, BILLING)
}

/// Ids of the instances that have gone.
fn gone(finding: &Finding) -> Vec<&str> {
    let rows = finding.details["gone"].as_array().into_iter().flatten();
    rows.filter_map(|row| row["id"].as_str()).collect()
}

#[test]
fn the_last_of_three_instances_is_a_finding() {
    let recording = Recording::fixture("service-down");
    let judged = judge(&recording, &[]);
    let verdicts = judged.verdicts(CODE, BILLING);
    assert_eq!(verdicts, ["ok", "finding", "finding", "finding", "finding"]);
    let finding = judged.finding(CODE, BILLING);
    assert_eq!((finding.severity, finding.worst_severity), (Severity::Info, Severity::Info));
    assert_eq!((closed(finding), &finding.details["kind"]), (None, &json!("left")));
    assert_eq!(finding.details["instances_before"], 3);
    let before = recording.epochs[0].instances("APP", "billing");
    let left = recording.epochs[1].instances("APP", "billing");
    assert_eq!(finding.details["instances"][0]["id"], left[0].as_str());
    let went: Vec<&str> = before.iter().map(String::as_str).filter(|id| *id != left[0]).collect();
    assert_eq!(gone(finding), went);
    assert_eq!(finding.details["gone"][0]["reason"], "Client Closed");
    assert!(
        finding.summary.starts_with("only 1 of 3 instances is left, on a"),
        "{}",
        finding.summary
    );
}

#[test]
fn a_service_that_always_had_one_instance_is_a_finding() {
    let judged = judge(&Recording::fixture("service-down"), &[]);
    let finding = judged.finding(CODE, "APP/mailer");
    assert_eq!(finding.opened.moment.epoch, 2);
    assert_eq!(finding.details["kind"], "alone");
    assert_eq!((gone(finding).len(), &finding.details["instances_before"]), (0, &Value::Null));
    assert_eq!(finding.details["instances"][0]["server"], "a2");
    assert_eq!(finding.summary, "the only instance runs on a2");
}

#[test]
fn a_service_without_instances_ends_the_finding() {
    let judged = judge(&Recording::fixture("service-down"), &[]);
    let verdicts = judged.verdicts(CODE, "APP/orders");
    assert_eq!(verdicts, ["ok", "not_applicable", "not_applicable", "ok", "ok"]);
    let ended = one().repeat(2, jiff::SignedDuration::from_mins(1));
    let ended = ended.at(1, |epoch| epoch.down("APP", "billing"));
    let judged = judge(&ended, &[]);
    assert_eq!(judged.verdicts(CODE, BILLING), ["finding", "not_applicable"]);
    assert_eq!(closed(judged.finding(CODE, BILLING)), Some((1, "ended")));
}

#[test]
fn without_connections_one_answer_is_unknown() {
    assert_eq!(verdicts_on_billing(&one()), ["finding"]);
    let blind = one().each(Epoch::drop_connections);
    assert_eq!(verdicts_on_billing(&blind), ["unknown(connections_incomplete)"]);
    let account_only = one().each(Epoch::without_system);
    assert_eq!(verdicts_on_billing(&account_only), ["unknown(connections_incomplete)"]);
}

#[test]
fn a_missing_list_of_connections_leaves_it_unknown() {
    for server in ["a1", "a2", "a3"] {
        let cut = one().each(|epoch| epoch.cut_connections(server));
        assert_eq!(verdicts_on_billing(&cut), ["unknown(connections_incomplete)"], "{server}");
        let dropped = one().each(|epoch| epoch.drop_reply(server, &Endpoint::CONNZ));
        assert_eq!(verdicts_on_billing(&dropped), ["unknown(connections_incomplete)"], "{server}");
    }
}

#[test]
fn a_silent_server_leaves_it_unknown() {
    let hung = one().repeat(2, jiff::SignedDuration::from_mins(1)).at(1, |epoch| epoch.hang("a3"));
    let judged = judge(&hung, &[]);
    assert_eq!(judged.verdicts(CODE, BILLING), ["finding", "unknown(server_silent)"]);
    assert_eq!(closed(judged.finding(CODE, BILLING)), None, "not seen is not cured");
}

#[test]
fn a_silent_instance_behind_a_leaf_node_leaves_it_unknown() {
    let behind = |mute: bool| {
        one().each(|epoch| {
            let id = epoch.instances("APP", "billing").remove(0);
            epoch.clone_instance(&id, "BEHIND");
            epoch.put_instance_behind_leaf("BEHIND", "leaf-west");
            if mute {
                epoch.mute_instance("BEHIND");
            }
        })
    };
    assert_eq!(verdicts_on_billing(&behind(true)), ["unknown(behind_leaf_node)"]);
    assert_eq!(
        verdicts_on_billing(&behind(false)),
        ["ok"],
        "it answered, so there are two instances"
    );
}

#[test]
fn one_instance_behind_a_leaf_node_is_a_finding() {
    let behind = one().each(|epoch| {
        let id = epoch.instances("APP", "billing").remove(0);
        epoch.put_instance_behind_leaf(&id, "leaf-west");
    });
    let judged = judge(&behind, &[]);
    assert_eq!(judged.verdicts(CODE, BILLING), ["finding"]);
    let summary = &judged.finding(CODE, BILLING).summary;
    assert_eq!(summary, "the only instance runs behind leaf node leaf-west");
}

#[test]
fn an_unlisted_instance_leaves_it_unknown() {
    // Connections do not list a service whose name is not valid in a subject, so a silent second
    // instance would not be listed either.
    let unlisted = one().each(|epoch| epoch.unlist_service("billing"));
    assert_eq!(verdicts_on_billing(&unlisted), ["unknown(unlisted)"]);
}

#[test]
fn one_listed_instance_in_an_archive_is_a_finding() {
    let bundle = one().each(Epoch::without_verbs);
    let judged = judge(&bundle, &[]);
    assert_eq!(judged.verdicts(CODE, BILLING), ["finding"]);
    let finding = judged.finding(CODE, BILLING);
    assert_eq!(finding.details["known_by"], "connection");
    assert_eq!(finding.summary, "the only instance runs on a1, known only by its connection");
    let three = Recording::epoch("service-down", 0).each(Epoch::without_verbs);
    assert_eq!(verdicts_on_billing(&three), ["ok"]);
}

#[test]
fn listed_instances_that_do_not_answer_leave_it_unknown() {
    let silent = one().each(|epoch| {
        let id = epoch.instances("APP", "billing").remove(0);
        epoch.mute_instance(&id);
    });
    assert_eq!(verdicts_on_billing(&silent), ["unknown(instance_silent)"]);
    let denied = silent.each(|epoch| epoch.broadcast_ended("APP", &Status::Denied));
    assert_eq!(
        verdicts_on_billing(&denied),
        ["finding"],
        "no request was allowed, so the subscription counts"
    );
}

#[test]
fn a_service_without_any_record_is_unknown() {
    let lost = one().repeat(2, jiff::SignedDuration::from_mins(1));
    let lost = lost.at(1, |epoch| epoch.end_service("APP", "billing"));
    let lost = lost.at(1, Epoch::drop_connections);
    assert_eq!(verdicts_on_billing(&lost), ["finding", "unknown(connections_incomplete)"]);
}

#[test]
fn instances_in_the_header_count_as_earlier_ones() {
    let judged = judge(&Recording::epoch("service-down", 1), &[]);
    let finding = judged.finding(CODE, BILLING);
    assert_eq!(
        (&finding.details["kind"], &finding.details["instances_before"]),
        (&json!("left"), &json!(3))
    );
    let earlier = Recording::epoch("service-down", 0);
    assert_eq!(gone(finding).len(), 2);
    let before = earlier.epochs[0].instances("APP", "billing");
    assert!(gone(finding).iter().all(|id| before.iter().any(|old| old == id)));
}

#[test]
fn evidence_has_every_list_of_connections() {
    let recording = one();
    let judged = judge(&recording, &[]);
    let finding = judged.finding(CODE, BILLING);
    let counts = finding.evidence.iter().filter(|fact| fact.name == "connections searched");
    let mut counts: Vec<(&str, u64)> =
        counts.filter_map(|fact| Some((fact.source.as_str(), fact.value.as_u64()?))).collect();
    counts.sort_unstable();
    assert_eq!(counts, [("a1", 2), ("a2", 0), ("a3", 0)]);
    let instance = finding.evidence.iter().find(|fact| fact.name == "instance");
    assert_eq!(instance.map(|fact| fact.value.clone()), Some(json!(instance_id(&recording))));
}

fn pattern(reason: &str) -> Pattern {
    Pattern { account: None, service: "billing".to_owned(), reason: reason.to_owned() }
}

#[test]
fn exceptions_for_zero_and_for_retired_services_apply() {
    let mut settings = Settings::default();
    settings.exceptions.may_be_zero.push(pattern("nightly"));
    let judged = judge_with(&one(), settings);
    assert_eq!(judged.verdicts(CODE, BILLING), ["ok"]);
    let exceptions = judged.report.systems[0].exceptions.iter();
    let mine: Vec<&str> =
        exceptions.filter(|e| e.kind == "may_be_zero").map(|e| e.reason.as_str()).collect();
    assert_eq!(mine, ["nightly"]);
    let mut settings = Settings::default();
    let from = one().epochs[0].start();
    settings.exceptions.retired.push(Retired { service: pattern("moved"), from });
    assert_eq!(judge_with(&one(), settings).verdicts(CODE, BILLING), ["not_applicable"]);
}
