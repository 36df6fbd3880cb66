//! What a single reply or a single moment shows, and what it cannot prove.

use serde_json::{Value, json};

use super::{findings, judge, only_system, printed};

/// The replies in the output of `nats server request`, as monitoring ports send them.
fn over_http(file: &str) -> Vec<Value> {
    let text = printed(file);
    let replies = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
    replies.map(|reply| reply.unwrap()["data"].take()).collect()
}

#[test]
fn what_one_moment_cannot_prove_is_said_with_what_would_prove_it() {
    let cases = [
        ("no-leader/stream-info-ORDERS.txt", "JETSTREAM_008", "stream ORDERS has no leader"),
        ("no-leader/server-list.json", "META_006", "the meta group has no leader"),
        ("troubled/stream-report.txt", "HINT_005", "offline or not current on n3"),
        (
            "troubled/consumer-info-ORDERS-billing.json",
            "OPT_SYS_003",
            "billing is at max_ack_pending",
        ),
    ];
    for (file, code, says) in cases {
        let judged = judge(&[("output", printed(file))]);
        let system = only_system(&judged);
        let shown = system
            .unproven
            .iter()
            .find(|one| one.code == code && one.says.to_string().contains(says));
        assert!(shown.is_some_and(|one| !one.proof.is_empty()), "{file}: {:?}", system.unproven);
        assert!(system.findings.iter().all(|finding| finding.code != code), "{file}");
        assert!(
            !system.headline.complete
                && !system.headline.says.to_string().contains("No problems found")
        );
    }
}

#[test]
fn a_second_look_proves_a_stall() {
    let before = printed("troubled/consumer-info-ORDERS-billing.json");
    let mut after: Value = serde_json::from_str(&before).unwrap();
    let time: jiff::Timestamp = after["ts"].as_str().unwrap().parse().unwrap();
    after["ts"] = json!(time + jiff::SignedDuration::from_secs(50));
    let judged = judge(&[("b", before), ("a", after.to_string())]);
    assert!(findings(&judged).contains("OPT_SYS_003 billing"));
    assert_eq!(only_system(&judged).unproven, []);
}

#[test]
fn texts_of_the_same_state_are_ordered_by_their_counters() {
    let earlier = printed("healthy/stream-info-ORDERS.txt");
    let line = |line: &str| match line.trim_start().split_once(':') {
        Some(("Last Sequence", rest)) => format!("Last Sequence: 1{}\n", rest.trim_start()),
        _ => format!("{line}\n"),
    };
    let judged = judge(&[("a.txt", earlier.lines().map(line).collect()), ("b.txt", earlier)]);
    assert_eq!(only_system(&judged).epochs.len(), 2);
    assert!(!findings(&judged).contains("HINT_009 ORDERS"), "the stream did not go back");
}

#[test]
fn a_lone_reply_is_judged_for_what_it_shows() {
    let has = |reply: &Value, code: &str| {
        findings(&judge(&[("reply", reply.to_string())])).iter().any(|it| it.starts_with(code))
    };
    // Only the leader knows that a member is silent, and its reply does not have its name.
    let of_cluster = over_http("troubled/server-report-jetstream.json");
    assert_eq!(of_cluster.iter().filter(|jsz| has(jsz, "META_001")).count(), 1);
    assert!(!of_cluster.iter().any(|jsz| has(jsz, "META_006") || has(jsz, "HINT_001")));
    assert!(has(&over_http("full/server-report-jetstream.json")[0], "SERVER_019"));
    let health = json!({"status": "unavailable", "error": "JetStream has not established contact with a meta leader"});
    assert!(has(&health, "SERVER_014"));
}

#[test]
fn a_healthy_reply_of_another_moment_hides_no_finding() {
    let (troubled, healthy) =
        (printed("troubled/stream-info-ORDERS.txt"), printed("healthy/stream-info-ORDERS.json"));
    let judged = judge(&[("a.txt", troubled), ("b.json", healthy)]);
    let all = judged.report.systems.iter().flat_map(|system| &system.findings);
    let silent: Vec<_> = all.filter(|finding| finding.code == "HINT_005").collect();
    // Nothing says which came first, so neither closes the other.
    assert!(matches!(silent[..], [one] if one.closed.is_none()), "{silent:?}");
    assert_eq!(judged.report.systems.len(), 2);
}

#[test]
fn a_field_that_was_cut_off_is_unknown_and_not_zero() {
    let whole = serde_json::to_string_pretty(&over_http("full/server-info.json")[0]).unwrap();
    let without: Vec<&str> =
        whole.lines().filter(|line| !line.contains("\"auth_required\"")).collect();
    let elided: Vec<&str> = whole
        .lines()
        .map(|line| if line.contains("\"auth_required\"") { "  ..." } else { line })
        .collect();
    let verdict = |text: &str| {
        judge(&[("varz", text)]).log.iter().find(|row| row.code == "SERVER_007").unwrap().verdict
    };
    assert_eq!((verdict(&without.join("\n")), verdict(&elided.join("\n"))), ("finding", "unknown"));
}
