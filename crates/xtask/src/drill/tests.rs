use nats_hindsight_testkit::drill::{Fault, Subject, Truth};
use serde_json::{Value, json};

use super::judge::Totals;
use super::score::{Lead, score};

/// A cut link and a bad rollout, beside a stream that was always nearly full.
fn pair() -> Truth {
    let ends = ["n1", "n2"].map(|name| Subject::new("server", name));
    let service = [Subject::new("service", "pricing")];
    Truth {
        injected: vec![
            Fault::new("cut").cause_with_all(&["link_cut"], &ends),
            Fault::new("rollout")
                .cause(&["rollout"], &service)
                .effect(&["service_errors"], &service),
        ],
        chronic: vec![
            Fault::new("full").cause(&["stream_filling"], &[Subject::new("stream", "EXPORTS")]),
        ],
        ..Truth::default()
    }
}

fn trigger(class: &str, kind: &str, names: &[&str]) -> Value {
    let subjects: Vec<_> = names.iter().map(|name| json!({ "kind": kind, kind: name })).collect();
    json!({ "id": class, "kind": class, "subjects": subjects })
}

fn finding(class: &str, kind: &str, name: &str) -> Value {
    json!({ "id": class, "code": "X", "trouble": class, "severity": "warning", "subject": { "kind": kind, kind: name } })
}

fn false_links(chain: &[&str]) -> Vec<String> {
    let links: Vec<_> =
        chain.windows(2).rev().map(|ends| json!({ "cause": ends[0], "effect": ends[1] })).collect();
    let triggers =
        [trigger("link_cut", "server", &["n1", "n2"]), trigger("rollout", "service", &["pricing"])];
    let findings = [
        finding("stream_filling", "stream", "EXPORTS"),
        finding("no_leader", "stream", "EXPORTS"),
        finding("replica_offline", "stream", "EXPORTS"),
        finding("service_errors", "service", "pricing"),
    ];
    let system =
        json!({ "findings": findings, "diagnosis": { "triggers": triggers, "links": links } });
    score(&pair(), &system).false_links
}

#[test]
fn the_root_needs_the_right_class_and_exactly_the_right_subjects() {
    let lead = |root: Value| score(&pair(), &json!({ "diagnosis": { "root": root } })).lead;
    assert_eq!(lead(trigger("link_cut", "server", &["n2", "n1"])), Lead::Cause);
    assert_eq!(lead(trigger("rollout", "service", &["pricing"])), Lead::Cause);
    assert_eq!(lead(trigger("link_cut", "server", &["n1"])), Lead::Wrong);
    assert_eq!(lead(trigger("link_cut", "server", &["n1", "n2", "n3"])), Lead::Wrong);
    assert_eq!(lead(trigger("rollout", "service", &["mailer"])), Lead::Wrong);
    assert_eq!(lead(trigger("service_errors", "service", &["pricing"])), Lead::Wrong);
    assert_eq!(lead(Value::Null), Lead::Nothing);
}

#[test]
fn a_report_without_a_diagnosis_still_shows_its_first_sentence() {
    let says = json!([{ "name": "n1" }, { "text": " is down." }]);
    let score = score(&pair(), &json!({ "headline": { "says": says } }));
    assert_eq!((score.lead, score.sentence.as_str()), (Lead::Nothing, "n1 is down."));
}

#[test]
fn a_link_with_a_chronic_flaw_is_false_but_its_stream_can_still_be_hit() {
    assert_eq!(
        false_links(&["link_cut", "stream_filling"]),
        ["link_cut(n1, n2) -> stream_filling(EXPORTS)"]
    );
    assert_eq!(false_links(&["stream_filling", "service_errors"]).len(), 1);
    assert_eq!(false_links(&["link_cut", "no_leader"]).len(), 0);
}

#[test]
fn a_chain_from_one_fault_to_the_other_has_one_false_link() {
    let chain = ["link_cut", "replica_offline", "no_leader", "service_errors"];
    assert_eq!(false_links(&chain), ["no_leader(EXPORTS) -> service_errors(pricing)"]);
    assert_eq!(false_links(&["rollout", "service_errors"]).len(), 0);
    assert_eq!(false_links(&["rollout", "unknown"]).len(), 1);
}

#[test]
fn only_new_warnings_in_routine_runs_are_alarms() {
    let findings = json!([
        finding("stream_filling", "stream", "EXPORTS"),
        finding("server_down", "server", "n1"),
        { "code": "HINT_029", "severity": "critical" },
        { "code": "Y", "severity": "info" },
        { "code": "Z", "severity": "info", "worst_severity": "critical" },
    ]);
    let root = trigger("rollout", "service", &["pricing"]);
    let system = json!({ "findings": findings, "diagnosis": { "root": root } });
    let routine = Truth { routine: true, ..pair() };
    assert_eq!(score(&routine, &system).alarms, ["X server_down(n1)", "Z ()"]);
    let mut totals = Totals::default();
    for truth in [routine, pair(), Truth::default()] {
        totals.add(&truth, &score(&truth, &system));
    }
    assert_eq!(totals.cells(), "1 of 2 (50 %) | 1 | 0 | 2 in 1 of 1 runs");
}

#[test]
fn a_view_that_no_drill_has_gets_no_score() {
    assert_eq!(Totals::default().cells(), "not recorded | – | – | –");
}

#[test]
fn seeds_are_one_number_or_a_bounded_range() {
    assert_eq!(super::seeds("7"), Ok(7..=7));
    assert_eq!(super::seeds("7-9"), Ok(7..=9));
    for text in ["", "9-7", "-1", "1-", "a", "0-4294967295"] {
        assert!(super::seeds(text).is_err(), "{text}");
    }
}
