//! Lines that the catalogue of messages explains, and `hindsight explain`. All lines are composed.

use nats_hindsight_analyzer::internal::Trouble;
use nats_hindsight_messages::{Catalogue, Field};
use serde_json::Value;

use super::{codes, composed, finding, folder, listed, report, run};

/// The first screen for a log with these lines ten minutes after its start, on one line.
fn screen(lines: &[&str]) -> String {
    let log = composed(&lines.iter().map(|line| (600, *line)).collect::<Vec<_>>());
    run(folder([("s1.log", log)]), &["analyze", "."])
        .stdout
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn the_cause_chooses_the_advice() {
    let advice = |error: &str| {
        screen(&[&format!(
            "[ERR] JetStream failed to store a msg on stream 'APP > PARCELS': {error}"
        )])
    };
    assert!(advice("write 3.blk: no space left on device").contains("Free disk space"));
    let mismatch = advice("expected sequence does not match store");
    assert!(!mismatch.contains("Check the disk"), "{mismatch}");
}

#[test]
fn a_line_of_a_later_release_is_understood_in_part() {
    let text = screen(&[
        "[ERR] Could not defragment 'APP > PARCELS': write 3.blk: no space left on device",
    ]);
    assert!(
        text.starts_with("On s1, an operation of stream PARCELS failed: the disk is full"),
        "{text}"
    );
}

#[test]
fn a_single_line_is_explained_first() {
    let line = "[9] 2026/06/01 12:00:00.000001 [ERR] 10.0.0.9:5000 - cid:7 - TLS handshake error: remote error: tls: bad certificate";
    let ran = run(folder([("ticket.md", line)]), &["analyze", "."]);
    assert!(ran.stdout.lines().next().unwrap().contains("TLS"), "{}", ran.stdout);
    assert_eq!(ran.code, 0);
}

#[test]
fn a_table_of_a_profile_is_no_stack() {
    let row = "  3MB  9.00% 50.00%  3MB  9.00%  github.com/nats-io/nats-server/v2/server.(*client).parse\n";
    assert_eq!(run(folder([("ticket.md", row)]), &["analyze", "."]).code, 3);
}

#[test]
fn the_panic_of_an_application_is_no_crash_of_the_server() {
    let ticket = composed(&[])
        + "\nOur worker ends with:\n\npanic: nats: no responders available for request\n";
    assert_eq!(codes(&report(folder([("ticket.md", ticket)]), &[])), "HINT_036");
}

#[test]
fn prose_about_nats_may_quote_everyday_words_but_a_question_is_no_error() {
    for (text, code) in [
        ("Adding a stream to NATS gives context deadline exceeded.", 1),
        ("Since NATS restarted we get \"consumer not found\".", 1),
        ("Postgres gives context deadline exceeded.", 3),
        ("Is JetStream not enabled by default?", 3),
    ] {
        assert_eq!(run(folder([("ticket.md", text)]), &["analyze", "."]).code, code, "{text}");
    }
}

#[test]
fn a_duration_decides_the_severity() {
    let of = |took: &str| {
        codes(&report(
            folder([(
                "s1.log",
                composed(&[(
                    600,
                    &format!("[WRN] Filestore [PARCELS] WriteFullState took {took} (9 bytes)"),
                )]),
            )]),
            &[],
        ))
    };
    assert_eq!([of("3s"), of("4m2s")], ["-HINT_035", "HINT_035"]);
}

#[test]
fn an_orphan_with_messages_is_a_warning() {
    let log = composed(&[
        (1, "[INF]   Restored 4,200 messages for stream 'APP > PARCELS' in 2ms"),
        (31, "[WRN] Detected orphaned stream 'APP > PARCELS', will cleanup"),
    ]);
    let report = report(folder([("s1.log", log)]), &[]);
    assert_eq!(codes(&report), "HINT_019");
    assert!(finding(&report, "HINT_019")["says"].to_string().contains("4,200 messages"));
}

#[test]
fn only_a_refusal_follows_the_name_of_the_program() {
    let code = |text: &str| {
        run(folder([("ticket.md", format!("nats-server: {text}\n"))]), &["analyze", "."]).code
    };
    assert_eq!(code("gateway has no name"), 1);
    for text in ["v2.11.4", "three pods from the Helm chart", "configuration file a.conf is valid"]
    {
        assert_eq!(code(text), 3, "{text}");
    }
}

/// A log with every form of the catalogue, three times each.
fn every_form() -> String {
    let value = |field| match field {
        Field::Number => "7",
        Field::Duration => "5m1s",
        Field::Error => "input/output error",
        _ => "Zq7hidden",
    };
    let forms = Catalogue::built_in().entries().iter().flat_map(|entry| &entry.log);
    let lines: Vec<String> = forms
        .map(|form| {
            Field::NAMED.iter().fold(format!("[WRN] {form}"), |line, (name, field)| {
                line.replace(&format!("{{{name}}}"), value(*field))
            })
        })
        .collect();
    composed(&lines.iter().flat_map(|line| [(600, line.as_str()); 3]).collect::<Vec<_>>())
}

#[test]
fn a_redacted_copy_keeps_the_finding_of_every_message() {
    let work = folder([("in/s1.log", every_form()), ("key", "a key for the tests".to_owned())]);
    let ran = run(&work, &["redact", "--out", "out", "--key", "key", "in"]);
    assert_eq!(ran.code, 0, "{}", ran.stderr);
    let [original, copy] = ["in", "out"].map(|name| report(work.path().join(name), &[]));
    let kinds = |report: &Value| -> std::collections::BTreeSet<String> {
        listed(report, "findings")
            .map(|it| {
                format!(
                    "{} {} {} {}",
                    it["code"], it["details"]["kind"], it["details"]["cause"], it["severity"]
                )
            })
            .collect()
    };
    assert!(kinds(&original).len() > 100, "{:?}", kinds(&original));
    assert_eq!(&kinds(&original) ^ &kinds(&copy), [].into());
    assert!(!copy.to_string().contains("Zq7"));
}

#[test]
fn every_class_of_trouble_in_the_catalogue_exists() {
    for name in Catalogue::built_in().entries().iter().filter_map(|entry| entry.trouble.as_ref()) {
        assert!(Trouble::ALL.iter().any(|known| known.name() == name), "{name}");
    }
}

#[test]
fn explain_answers_for_codes_and_messages() {
    let explain = |wanted| run(".", &["explain", wanted]);
    for (wanted, part) in [
        ("10047", "max_file_store"),
        ("nats: no response from stream", "subject"),
        ("-ERR 'Maximum Payload Violation'", "max_payload"),
        ("[1] [WRN] JetStream cluster stream 'APP > PARCELS' has NO quorum, stalled", "PARCELS"),
    ] {
        assert!(explain(wanted).stdout.contains(part), "{:?}", explain(wanted));
    }
    for unknown in ["19999", "the moon is full", "server-verison-mismatch"] {
        assert_eq!(explain(unknown).code, 2, "{unknown}");
    }
}

#[test]
fn the_own_message_of_the_manual_gives_findings() {
    let page = include_str!("../../../../docs/own-messages.md");
    let entry = page.split("```").nth(1).unwrap().trim_start_matches("toml");
    let line = "[WRN] callout: vault is sealed for APP";
    let work = folder([
        ("own/vault.messages.toml", entry.to_owned()),
        ("s1.log", composed(&[(600, line)])),
        ("ticket.md", "We see `callout: vault is sealed for APP`.".to_owned()),
    ]);
    for arguments in [["analyze", "s1.log"], ["analyze", "ticket.md"], ["explain", line]] {
        let ran = run(&work, &[&["--own-checks", "own"][..], &arguments].concat());
        assert!(ran.stdout.contains("Unseal the vault"), "{ran:?}");
    }
}
