//! What findings about streams and consumers say, and how they relate to each other.

use nats_hindsight_tests::verdicts::recorded;

#[test]
fn the_restart_of_its_only_server_explains_that_a_stream_lost_messages() {
    let judged = recorded("owners-limits");
    let (lost, restart) =
        (judged.finding("HINT_009", "APP/LEDGER"), judged.finding("SERVER_008", "A/a2"));
    assert_eq!(lost.explained_by.as_ref(), Some(&restart.id));
}

#[test]
fn a_recreated_source_explains_that_its_mirror_stopped() {
    let judged = recorded("mirrors");
    let (mirror, source) =
        (judged.finding("HINT_010", "APP/ARCHIVE"), judged.finding("CHANGE_004", "APP/NEWS"));
    assert_eq!(mirror.explained_by.as_ref(), Some(&source.id));
}

#[test]
fn the_more_severe_finding_stands_for_one_that_restates_it() {
    for (scenario, subject, mild, severe) in [
        ("owners-limits", "A/a3", "JETSTREAM_012", "JETSTREAM_016"),
        ("mirrors", "APP/COPY", "JETSTREAM_015", "JETSTREAM_018"),
    ] {
        let judged = recorded(scenario);
        let told_by = judged.finding(mild, subject).told_by.as_ref();
        assert_eq!(told_by, Some(&judged.finding(severe, subject).id), "{mild}");
    }
    // Reservations alone are a finding of their own.
    assert_eq!(recorded("owners-limits").finding("JETSTREAM_012", "A/a2").told_by, None);
}

#[test]
fn a_finding_names_the_setting_or_the_metadata_key_with_its_value() {
    for (scenario, code, subject, words) in [
        ("mirrors", "JETSTREAM_019", "APP/GATHER", "2 (io.nats.monitor.min-sources is 3)"),
        ("stream-faults", "JETSTREAM_003", "APP/INBOX", "max_msgs reached (100 of 100 messages)"),
        (
            "stalled-consumer",
            "OPT_SYS_003",
            "APP/JOBS/workers",
            "max_ack_pending reached (20 of 20), 10 unprocessed messages",
        ),
    ] {
        let says = recorded(scenario).finding(code, subject).says.to_string();
        assert!(says.contains(words), "{says}");
    }
}
