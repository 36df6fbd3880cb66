//! Errors, output that is not read, other text, and the limits. Samples that are not recorded are composed.

use std::fmt::Write as _;

use nats_hindsight_bundle::pasted::RemarkKind;

use crate::support::{assert_has, assert_remark, only, read, recorded};

#[test]
fn recorded_errors_are_explained() {
    for (name, parts) in [
        ("no-leader/stream-report", &["10008", "meta leader", "nats server report jetstream"][..]),
        ("no-leader/account-info", &["10008"]),
        ("full/stream-add", &["10027", "max_streams"]),
        ("full/server-list-without-privileges", &["system account"]),
        ("full/account-info", &["APP", "2 of 2 streams"]),
    ] {
        assert_remark(&recorded(name), RemarkKind::Trouble, parts);
    }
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
            "could not create Stream: insufficient storage resources available (10047)",
            "use or reserve",
        ),
        ("12:00:01 nats: error: context deadline exceeded, try --help", "No reply came in time"),
        (
            "app: nats: API error: code=503 err_code=10023 description=insufficient resources",
            "storage or memory",
        ),
        ("nats: error: something new (10199)", "nats errors lookup 10199"),
        ("nats.exe: error: nats: no responders available for request", "Nothing subscribes"),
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
fn a_quoted_error_is_short_and_has_no_password() {
    let line = format!(
        "nats: error: dial nats://kim:p@ss@a:4222,tls://t0ken@b and lee:pw@c {}",
        "é".repeat(999)
    );
    let text = &read(&line).remarks[0].text;
    assert!(
        text.contains("dial nats://[REDACTED]@a:4222,tls://[REDACTED]@b and [REDACTED]@c é"),
        "{text}"
    );
    assert!(text.chars().count() < 240, "{text}");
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
fn an_error_is_listed_once_and_many_are_limited() {
    assert_eq!(read(&"nats: error: nats: timeout\n".repeat(1_000)).remarks.len(), 1);
    let many = numbered(1_000, |number| format!("nats: error: stream S{number} is broken"));
    assert_eq!(read(&many).remarks.len(), 201);
    assert_remark(&many, RemarkKind::Limit, &["200"]);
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
