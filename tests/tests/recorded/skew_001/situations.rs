//! Members of the cluster, outliers, and missing data.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_tests::recording::Recording;
use nats_hindsight_tests::verdicts::judge;
use serde_json::json;

use crate::skew_001::support::*;

fn odd() -> Recording {
    three().at(0, |epoch| epoch.set_setting("a3", "max_payload", &json!(8_388_608)))
}

#[test]
fn a_finding_has_the_outlier_its_setting_and_the_duration() {
    let judged = judge(&odd(), &[]);
    let finding = judged.finding(CODE, "A");
    assert_eq!((finding.severity.as_str(), stage(finding)), ("warning", "standing"));
    assert_eq!(finding.summary, "max_payload is 1 MiB on 2 servers, 8 MiB on a3");
    assert_eq!(finding.details["settings"][0]["majority"], 1_048_576);
    assert_eq!(finding.details["settings"][0]["unit"], "bytes");
    assert_eq!(finding.details["outliers"][0]["config_age_s"], 9 * 86_400);
    assert_eq!(finding.details["lasting_s"], 9 * 86_400);
    assert!(finding.opened.at_or_before);
}

#[test]
fn three_values_have_no_majority() {
    let recording = odd().at(0, |epoch| epoch.set_setting("a2", "max_payload", &json!(4096)));
    let judged = judge(&recording, &[]);
    let finding = judged.finding(CODE, "A");
    assert_eq!(only(finding).1, ["1 MiB: a1", "4 KiB: a2", "8 MiB: a3"]);
    assert!(outliers(finding).is_empty());
}

#[test]
fn a_silent_server_hides_agreement_but_no_difference() {
    let recording = three().repeat(2, hours(1)).at(1, |epoch| epoch.hang("a2"));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), ["ok", SILENT]);
    assert_eq!(judged.hidden_by(CODE, 1), ["A/a2"]);
    let recording = odd().repeat(2, hours(1)).at(1, |epoch| epoch.hang("a2"));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), ["finding", "finding"]);
    let finding = judged.finding(CODE, "A");
    assert_eq!(finding.details["silent"], json!(["a2"]));
    assert!(finding.summary.ends_with("; 1 server was not checked"), "{}", finding.summary);
}

#[test]
fn a_server_without_varz_hides_agreement_and_is_named() {
    let recording = three().at(0, |epoch| epoch.drop_reply("a2", &Endpoint::VARZ));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), [UNSEEN]);
    assert_eq!(judged.hidden_by(CODE, 0), ["A/a2"]);
    let recording = odd().at(0, |epoch| epoch.drop_reply("a2", &Endpoint::VARZ));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.finding(CODE, "A").details["unseen"], json!(["a2"]));
    // Without any VARZ, nothing was compared.
    let recording = odd().each(|epoch| epoch.drop_endpoint(&Endpoint::VARZ));
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), [UNSEEN]);
    assert_eq!(judged.hidden_by(CODE, 0), ["A/a1", "A/a2", "A/a3"]);
}

#[test]
fn uncertain_membership_leaves_agreement_unknown() {
    let recording = three().at(0, |epoch| {
        epoch.drop_reply("a3", &Endpoint::ROUTEZ);
        epoch.set_setting("a3", "remotes", &json!(5));
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), ["unknown(membership_unknown)"]);
    assert_eq!(judged.hidden_by(CODE, 0), ["A/a3"]);
}

#[test]
fn two_clusters_are_not_compared() {
    let recording = three().at(0, |epoch| {
        epoch.second_site(|site| {
            site.rename_cluster("A", "B");
            for server in ["a1", "a2", "a3"] {
                site.set_setting(server, "max_payload", &json!(4096));
            }
        });
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.subjects(CODE), ["A", "B"]);
    assert_eq!(judged.verdicts(CODE, "A"), ["ok"]);
    assert_eq!(judged.verdicts(CODE, "B"), ["ok"]);
}

#[test]
fn two_sites_of_one_name_are_judged_apart_with_a_problem() {
    let recording = three().at(0, |epoch| {
        epoch.second_site(|site| site.set_setting("a3", "max_payload", &json!(4096)));
    });
    let judged = judge(&recording, &[]);
    assert_eq!(judged.verdicts(CODE, "A"), ["ok"]);
    assert_eq!(outliers(judged.finding(CODE, "A#2")), ["a3 max_payload"]);
    assert_eq!(judged.problems("unconnected_clusters").len(), 1);
}

#[test]
fn two_servers_of_one_name_are_both_compared() {
    let four = [("a1", "2.14.6"), ("a2", "2.14.6"), ("a3", "2.14.6"), ("a4", "2.14.6")];
    let recording = servers(&four).at(0, |epoch| {
        epoch.set_setting("a4", "max_payload", &json!(4096));
        epoch.rename("a4", "a3");
    });
    let judged = judge(&recording.repeat(2, hours(1)), &[]);
    assert_eq!(judged.verdicts(CODE, "A"), ["finding", "finding"]);
    let finding = judged.finding(CODE, "A");
    assert_eq!(only(finding).1, ["1 MiB: a1 a2 a3", "4 KiB: a3"]);
    assert_eq!(stage(finding), "standing");
}
