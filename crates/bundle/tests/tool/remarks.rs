//! Errors, output that is not read, other text, and the limits. Samples that are not recorded are composed.

use std::fmt::Write as _;

use nats_hindsight_bundle::pasted::RemarkKind;

use crate::support::{assert_has, assert_remark, only, read, recorded};

#[test]
fn recorded_limits_and_unread_outputs_are_named() {
    assert_remark(&recorded("full/account-info"), RemarkKind::Trouble, &["APP", "2 of 2 streams"]);
    assert_remark(&recorded("full/consumer-ls-EVENTS"), RemarkKind::Note, &["nats stream info"]);
    assert_remark(
        &recorded("healthy/server-report-connections"),
        RemarkKind::Unreadable,
        &["server request connections"],
    );
}

#[test]
fn errors_in_other_forms() {
    for (line, part) in [
        (
            "WARNING: No cluster meta leader found. The cluster expects 5 nodes but only 2 responded.",
            "2 of 5",
        ),
        ("╭──╮\n│ Inaccessible Streams │\n├──┤\n│ A │ B │\n│ C │ │\n╰──╯", "A, B, C"),
        ("╭──╮\n│ Inaccessible Consumers │\n├──┤\n│ scan │\n╰──╯", "scan"),
    ] {
        assert_remark(line, RemarkKind::Trouble, &[part]);
    }
}

#[test]
fn other_text_gives_nothing() {
    for text in [
        "Account Information\n\nName: Kim\nAccount: 4711\n",
        "Server information for production:\nVersion: 2.10.1\n",
        "We moved the service to another port (10008)\nState: unclear\nMessages: many\nLeader: Kim\n",
        "| Stream | Messages | Owner |\n|---|---|---|\n| ORDERS | 5 | Kim |\n",
        "+----+------+\n| id | name |\n+----+------+\n| 1  | Kim  |\n+----+------+\n",
        "[7] 2025/01/01 10:00:00.000001 [WRN] Stream create failed: insufficient resources (10023)\n",
        "jetstream {\n  store_dir: /data\n  max_file: 1GB\n}\ncluster {\n  name: east\n}\n",
        "Name: orders\nSpec:\n  Replicas: 3\n  Retention: limits\n  Storage: file\n  Ack Policy: explicit\n",
    ] {
        let reading = read(text);
        assert_eq!((reading.documents, reading.remarks), (Vec::new(), Vec::new()), "{text}");
    }
}

fn numbered(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).fold(String::new(), |mut text, number| {
        writeln!(text, "{}", line(number)).unwrap();
        text
    })
}

#[test]
fn rows_and_documents_beyond_the_limits_are_named() {
    let table = |rows| {
        "|Name|Created|Messages|Size|\n|-|-|-|-|\n".to_owned()
            + &numbered(rows, |n| format!("|S{n}||1|1 B|"))
    };
    let reading = read(&(table(50_001) + &table(50_000) + &table(1)));
    assert_eq!(reading.documents.len(), 100_000);
    let limits: Vec<_> =
        reading.remarks.iter().filter(|remark| remark.kind == RemarkKind::Limit).collect();
    assert!(
        limits[0].text.contains("50000 rows") && limits[1].text.contains("100000"),
        "{limits:?}"
    );
}

#[test]
fn a_line_beyond_the_limit_costs_only_its_value() {
    let text = recorded("troubled/stream-info-JOBS")
        .replace("Subjects: jobs", &format!("Subjects: {}z", "a, ".repeat(30_000)));
    assert_has(&only(&text), "config.subjects.0=- config.max_msgs=200");
    assert_remark(&text, RemarkKind::Limit, &["64 KiB"]);
}
