//! Text of the `nats` tool with lines that were left out, blanked or annotated.

use std::collections::BTreeSet;

use nats_hindsight_render::text;
use nats_hindsight_tests::verdicts::Judged;

use super::{findings, judge, only_system, printed};

/// A recorded output in which the first line with `part` is replaced.
fn with_line(file: &str, part: &str, new: &str) -> String {
    let text = printed(file);
    text.replacen(text.lines().find(|line| line.contains(part)).unwrap(), new, 1)
}

fn judge_text(text: &str) -> Judged {
    judge(&[("output", text)])
}

fn verdict(judged: &Judged, code: &str) -> &'static str {
    judged.log.iter().find(|row| row.code == code).unwrap().verdict
}

fn suspected(judged: &Judged) -> BTreeSet<String> {
    only_system(judged).unproven.iter().map(|it| it.code.to_string()).collect()
}

#[test]
fn a_replica_that_is_not_shown_is_neither_missing_nor_healthy() {
    for line in ["...", "Replica: see above"] {
        let judged = judge_text(&with_line("healthy/stream-info-ORDERS.txt", "Replica:", line));
        assert_eq!(["HINT_017", "HINT_005"].map(|it| verdict(&judged, it)), ["unknown"; 2]);
        assert_eq!(suspected(&judged), BTreeSet::new());
    }
}

#[test]
fn the_replicas_that_are_shown_are_judged() {
    let judged = judge_text(&with_line("troubled/stream-info-ORDERS.txt", "Replica: n2", "..."));
    let verdicts = ["HINT_005", "JETSTREAM_001", "HINT_017", "JETSTREAM_008"];
    assert_eq!(
        verdicts.map(|it| verdict(&judged, it)),
        ["finding", "finding", "unknown", "unknown"]
    );
}

#[test]
fn a_leader_that_is_not_shown_is_no_election() {
    for file in ["healthy/stream-info-ORDERS.txt", "healthy/consumer-info-ORDERS-billing.txt"] {
        for line in ["...", "Leader: ...", "Leader: <redacted> (6.19s)", "Leader: the big one"] {
            let judged = judge_text(&with_line(file, "Leader:", line));
            assert!(
                !text::render(&judged.report, false).contains("has no leader"),
                "{file} {line}"
            );
            assert_eq!(suspected(&judged), BTreeSet::new(), "{file} {line}");
        }
    }
}

#[test]
fn a_gap_elsewhere_does_not_hide_a_full_stream() {
    let file = "troubled/stream-info-JOBS.txt";
    let whole = printed(file);
    for text in [
        whole[..whole.find("First Sequence").unwrap()].to_owned(),
        with_line(file, "Subjects:", "Subjects: <redacted>"),
        with_line(file, "Information for", ""),
        with_line(file, "Duplicate Window", "..."),
    ] {
        assert_eq!(verdict(&judge_text(&text), "JETSTREAM_003"), "finding", "{text}");
    }
    let judged = judge_text(&with_line(file, "Discard Policy", "..."));
    assert!(suspected(&judged).contains("JETSTREAM_003"));
}

#[test]
fn a_gap_elsewhere_does_not_hide_a_consumer_at_its_limit() {
    let text = with_line("troubled/consumer-info-ORDERS-billing.txt", "Floor", "...");
    assert!(suspected(&judge_text(&text)).contains("OPT_SYS_003"));
}

#[test]
fn blanked_names_change_no_finding() {
    for file in [
        "stream-info-ORDERS",
        "consumer-info-ORDERS-billing",
        "stream-report",
        "server-report-jetstream",
    ] {
        let text = printed(&format!("troubled/{file}.txt"));
        let plain = judge_text(&text);
        for blank in ["xxxxx", "<redacted>", "***"] {
            let blanked = judge_text(
                &["n1", "n2", "n3"].iter().fold(text.clone(), |text, it| text.replace(it, blank)),
            );
            assert_eq!(findings(&blanked), findings(&plain), "{file} {blank}");
            assert_eq!(suspected(&blanked), suspected(&plain), "{file} {blank}");
        }
    }
}

#[test]
fn a_cluster_section_alone_is_judged() {
    let section = |leader: &str| {
        judge_text(&format!(
            "Cluster Information:\n Name: east\n Leader: {leader}\n Replica: n2, current, seen 1.00s ago\n \
             Replica: n3, outdated, OFFLINE, not seen\n"
        ))
    };
    assert!(suspected(&section("")).contains("JETSTREAM_008"));
    assert_eq!(verdict(&section("n1"), "HINT_005"), "finding");
}
