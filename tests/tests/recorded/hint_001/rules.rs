//! The rules behind the situations.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_tests::recording::servers::{cluster, later_id};
use nats_hindsight_tests::verdicts::{changes, judge, span};

use crate::hint_001::{CODE, hourly, hours};

const NOT_ASKED: &str = "unknown(not_asked)";

#[test]
fn without_a_request_to_a_server_it_is_unknown() {
    let recording = hourly(2).at(1, |epoch| {
        let id = epoch.id("a3");
        epoch.kill("a3");
        epoch.forget_requests(&id);
    });
    assert_eq!(judge(&recording, &[]).verdicts(CODE, "A/a3"), ["ok", NOT_ASKED]);
    let recording = hourly(2).at(1, |epoch| {
        let id = epoch.id("a3");
        epoch.hang("a3");
        epoch.forget_requests(&id);
    });
    assert_eq!(judge(&recording, &[]).verdicts(CODE, "A/a3"), ["ok", NOT_ASKED]);
}

#[test]
fn a_refused_request_proves_nothing() {
    let recording = hourly(2).at(1, |epoch| {
        let id = epoch.id("a3");
        epoch.kill("a3");
        epoch.forget_requests(&id);
        epoch.request_server(&id, Status::Denied);
    });
    assert_eq!(judge(&recording, &[]).verdicts(CODE, "A/a3"), ["ok", NOT_ASKED]);
}

#[test]
fn a_time_out_proves_a_loss_once_no_peer_names_the_server() {
    let recording = hourly(2).at(1, |epoch| {
        let id = epoch.id("a3");
        epoch.kill("a3");
        epoch.forget_requests(&id);
        epoch.request_server(&id, Status::Timeout);
    });
    assert_eq!(judge(&recording, &[]).finding(CODE, "A/a3").details["kind"], "lost");
}

#[test]
fn no_responders_contradict_a_peer_that_names_the_server() {
    let recording = hourly(2).at(1, |epoch| {
        let id = epoch.id("a3");
        epoch.hang("a3");
        epoch.forget_requests(&id);
        epoch.request_server(&id, Status::NoResponders);
    });
    assert_eq!(judge(&recording, &[]).verdicts(CODE, "A/a3"), ["ok", "unknown(contradiction)"]);
}

#[test]
fn without_every_route_list_a_silent_server_is_not_called_lost() {
    let recording = hourly(2).at(1, |epoch| {
        epoch.kill("a3");
        epoch.drop_reply("a2", &Endpoint::ROUTEZ);
        epoch.drop_reply("a2", &Endpoint::VARZ);
    });
    let judged = judge(&recording, &[]);
    let finding = judged.finding(CODE, "A/a3");
    assert_eq!((&finding.details["kind"], finding.sure.level), (&"unresponsive".into(), "in_part"));
}

#[test]
fn one_peer_that_names_a_silent_server_makes_it_unresponsive() {
    let recording = hourly(2).at(1, |epoch| {
        epoch.split(&["a2"]);
        epoch.hang("a3");
    });
    let finding = judge(&recording, &[]);
    let finding = finding.finding(CODE, "A/a3");
    assert_eq!(finding.details["kind"], "unresponsive");
    assert_eq!(finding.details["named_by"], serde_json::json!(["a1"]));
}

#[test]
fn a_loss_of_more_than_a_day_is_only_info() {
    let recording = hourly(1).repeat(4, hours(12)).during([1, 2, 3], |epoch| epoch.kill("a3"));
    let judged = judge(&recording, &[]);
    let finding = judged.finding(CODE, "A/a3");
    assert_eq!(changes(finding, "kind"), [(1, "warning", "lost"), (3, "info", "lost")]);
    assert_eq!(finding.severity.as_str(), "info");
    assert_eq!(finding.worst_severity.as_str(), "warning");
    assert_eq!(span(finding), (1, Some(0), None));
    let judged = judge(&recording, &[("HINT_001.long_gone", 3_600_000)]);
    assert_eq!(changes(judged.finding(CODE, "A/a3"), "kind"), [(1, "info", "lost")]);
}

#[test]
fn each_new_server_replaces_one_lost_server() {
    let recording = hourly(2).at(1, |epoch| {
        epoch.clone_server("a1", "b1");
        epoch.kill("a2");
        epoch.kill("a3");
    });
    let judged = judge(&recording, &[]);
    let kinds = ["A/a2", "A/a3"].map(|server| {
        let finding = judged.finding(CODE, server);
        (finding.details["kind"].clone(), finding.severity.as_str())
    });
    assert_eq!(kinds, [("replaced".into(), "info"), ("lost".into(), "warning")]);
}

#[test]
fn a_new_server_of_a_later_epoch_replaces_no_lost_one() {
    let recording = hourly(3).at(1, |epoch| epoch.kill("a3")).at(2, |epoch| {
        epoch.clone_server("a1", "b1");
        epoch.kill("a3");
    });
    let judged = judge(&recording, &[]);
    assert_eq!(changes(judged.finding(CODE, "A/a3"), "kind"), [(1, "warning", "lost")]);
}

#[test]
fn two_losses_are_two_findings() {
    let judged = judge(&hourly(5).during([1, 3], |epoch| epoch.kill("a3")), &[]);
    let findings = judged.findings(CODE, "A/a3");
    let spans: Vec<_> = findings.iter().map(|finding| span(finding)).collect();
    assert_eq!(spans, [(1, Some(0), Some((2, "cured"))), (3, Some(2), Some((4, "cured")))]);
    assert_eq!(findings[1].flaps, 1);
}

#[test]
fn a_seat_that_answers_in_another_cluster_is_not_lost() {
    let recording = hourly(3).during([1, 2], |epoch| {
        epoch.rename_cluster("A", "B");
        for server in ["a1", "a2", "a3"] {
            epoch.restart(server, 2, hours(1) / 2);
        }
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A/a3")[..2], ["ok", "not_applicable"]);
    assert_eq!(judged.verdicts(CODE, "B/a3"), ["-", "ok", "ok"]);
    assert_eq!(judged.findings(CODE, "A/a3").len(), 0);
    assert_eq!(judged.all_findings(), []);
}

#[test]
fn an_unnamed_server_is_followed_by_its_address() {
    let unnamed = hourly(1).at(0, |epoch| {
        epoch.unname("a3");
        epoch.expect_server("NELSE", "a1", "A", "2.14.6");
    });
    let id = unnamed.epochs[0].servers().into_iter().find(|name| name.starts_with('N')).unwrap();
    let recording =
        unnamed.repeat(3, hours(1)).during([1, 2], |e| e.replace(&id, &later_id(&id, 3)));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.subjects(CODE).len(), 3);
    assert_eq!(judged.all_findings(), []);
    // An epoch without its VARZ lacks the address; there its id identifies the server.
    let recording = recording.at(2, |epoch| epoch.drop_reply(&later_id(&id, 3), &Endpoint::VARZ));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.subjects(CODE).len(), 3);
    assert_eq!(judged.all_findings(), []);
}

#[test]
fn an_unnamed_server_of_the_header_may_have_been_restarted() {
    let recording = hourly(1).at(0, |epoch| {
        epoch.unname("a3");
        epoch.expect_server("NEARLIER", "NEARLIER", "A", "2.14.6");
        epoch.request_server("NEARLIER", Status::NoResponders);
    });
    assert_eq!(judge(&recording, &[]).all_findings(), []);
    let recording = hourly(1).at(0, |epoch| {
        epoch.expect_server("NEARLIER", "NEARLIER", "A", "2.14.6");
        epoch.request_server("NEARLIER", Status::NoResponders);
    });
    let all = judge(&recording, &[]).all_findings();
    assert_eq!(all, [(CODE.to_owned(), "A/NEARLIER".to_owned())]);
}

#[test]
fn a_peer_that_never_answered_is_unresponsive_from_the_first_epoch() {
    let judged = judge(&hourly(2).each(|epoch| epoch.hang("a3")), &[]);
    assert_eq!(judged.verdicts(CODE, "A/a3"), ["finding", "finding"]);
    assert_eq!(judged.finding(CODE, "A/a3").details["kind"], "unresponsive");
}

#[test]
fn a_second_server_of_one_name_is_followed_only_while_it_answers() {
    let age = hours(90);
    let four = [("a1", "2.14.6", age), ("a2", "2.14.6", age), ("a3", "2.14.6", age)];
    let recording = cluster(&four)
        .at(0, |epoch| {
            epoch.clone_server("a3", "b3");
        })
        .repeat(3, hours(1));
    let mut recording = recording;
    for index in 0..3 {
        if index > 0 {
            recording.epochs[index].kill("b3");
        } else {
            recording.epochs[index].rename("b3", "a3");
        }
    }
    let judged = judge(&recording, &[]);
    assert_eq!(judged.all_findings(), []);
    assert_eq!(judged.verdicts(CODE, "A/a3"), ["ok"; 3]);
}

#[test]
fn evidence_has_the_request_and_the_peers_that_name_the_server() {
    let judged = judge(&hourly(2).at(1, |epoch| epoch.hang("a3")), &[]);
    let finding = judged.finding(CODE, "A/a3");
    let facts: Vec<_> = finding
        .evidence
        .iter()
        .filter(|fact| fact.name != "active_servers")
        .map(|fact| (fact.name.as_str(), fact.source.as_str(), fact.value.to_string()))
        .collect();
    let request = ("request", "a3", "\"timeout\"".to_owned());
    let named = |by| ("route to it", by, "\"a3\"".to_owned());
    assert_eq!(facts, [request, named("a1"), named("a2")]);
    assert_eq!(finding.evidence[0].epoch, 1);
}

#[test]
fn a_lost_server_that_answers_in_another_cluster_ends_the_finding() {
    let recording = hourly(3).at(1, |epoch| epoch.kill("a3")).at(2, |epoch| {
        epoch.rename_cluster("A", "B");
        for server in ["a1", "a2", "a3"] {
            epoch.restart(server, 2, hours(1) / 2);
        }
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A/a3"), ["ok", "finding", "not_applicable"]);
    let finding = judged.finding(CODE, "A/a3");
    assert_eq!(span(finding), (1, Some(0), Some((2, "ended"))));
    let because = &finding.closed.as_ref().unwrap().because;
    assert!(because.contains("a3 answers in"), "{because}");
}

#[test]
fn an_uncounted_new_server_does_not_make_a_lame_duck() {
    let recording = hourly(2).at(1, |epoch| {
        epoch.lame_duck("a3");
        epoch.clone_server("a1", "b1");
    });
    let judged = judge(&recording, &[]);
    assert_eq!(changes(judged.finding(CODE, "A/a3"), "kind"), [(1, "warning", "unresponsive")]);
}
