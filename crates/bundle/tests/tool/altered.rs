//! Output that was annotated, blanked or wrapped before it was shared, and errors of other clients.

use nats_hindsight_bundle::pasted::RemarkKind;

use crate::support::{assert_has, assert_remark, only, read, recorded, trees};

#[test]
fn a_note_after_a_value_or_a_row_is_ignored() {
    let (info, report) =
        (recorded("troubled/stream-info-JOBS"), recorded("troubled/stream-report"));
    for note in ["<-- here", "<<<< stuck", "# why?", "#why", "// full", "← this", "(!!)"] {
        let noted = |text: &str, part: &str| {
            let line = |line: &str| {
                [line, "  ", if line.contains(part) { note } else { "" }, "\n"].concat()
            };
            text.lines().map(line).collect::<String>()
        };
        for (text, part) in
            [(&info, "Messages: "), (&info, "Leader"), (&info, "Replica"), (&report, "JOBS")]
        {
            assert_eq!(trees(&noted(text, part)), trees(text), "{part} {note}");
            assert_eq!(read(&noted(text, part)).remarks, read(text).remarks, "{part} {note}");
        }
    }
}

#[test]
fn microseconds_are_read_in_any_code_page() {
    for unit in ["µs", "?s", "Âµs", "æs", "\u{fffd}s"] {
        let text = recorded("troubled/stream-info-JOBS").replace("370ms", &format!("370{unit}"));
        assert_has(&only(&text), "cluster.replicas.n1.active=370000");
    }
}

#[test]
fn a_replica_may_be_wrapped_anywhere() {
    let text = recorded("troubled/stream-info-JOBS");
    let value = "n3, outdated, not seen, 202 operations behind";
    for at in 1..value.len() {
        let wrapped = text.replace(value, &[&value[..at], "\n", &value[at..]].concat());
        assert_has(&only(&wrapped), "cluster.replicas.n3.lag=202 cluster.replicas.n3.active=0");
    }
}

#[test]
fn blanked_names_are_numbered_with_the_leader_first() {
    for blank in ["xxxxx", "<redacted>", "***", "server"] {
        let blanked = |name| {
            ["n1", "n2", "n3"].iter().fold(recorded(name), |text, it| text.replace(it, blank))
        };
        let expected = format!(
            "cluster.leader={blank}#1 cluster.replicas.{blank}#2.current=true cluster.replicas.{blank}#3.current=false"
        );
        assert_has(&only(&blanked("troubled/stream-info-JOBS")), &expected);
        let streams = trees(&blanked("troubled/stream-report"));
        assert_has(streams.iter().find(|it| it.text("name") == Some("JOBS")).unwrap(), &expected);
    }
}

#[test]
fn an_account_without_tiers_needs_no_connection_details() {
    let text = "JetStream Account Information:\n\n Memory: 0 B of Unlimited\n Storage: 900 B of 1000 B\n \
                Streams: 4 of 4\n Consumers: 1 of Unlimited\n";
    assert_has(&only(text), "storage=900 reserved_storage=1000");
    assert_remark(text, RemarkKind::Trouble, &["4 of 4 streams"]);
}

#[test]
fn storage_that_is_all_reserved_is_trouble() {
    let with_limit = |limit| {
        recorded("healthy/account-info").replace("Unlimited (48 MiB", &format!("{limit} (48 MiB"))
    };
    assert_remark(&with_limit("48 MiB"), RemarkKind::Trouble, &["reserve 48 MiB of its 48 MiB"]);
    assert_eq!(read(&with_limit("96 MiB")).remarks, []);
}
