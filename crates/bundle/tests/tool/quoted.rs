//! Errors in any text. The samples that are not recorded are composed in the formats of their programs.

use nats_hindsight_bundle::pasted::RemarkKind;
use nats_hindsight_bundle::quoted::{MAX_QUOTE, QuotedError};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

use crate::support::{assert_remark, read, recorded};

/// Each text with the name of its message, and the stream and consumer that it is about.
const ERRORS: &[(&str, &str)] = &[
    ("It says **JetStream system temporarily unavailable** since noon.", "api_unavailable"),
    ("Adding a stream fails with [10047] on staging.", "api_insufficient_storage"),
    ("the log has \"insufficient resources (10023)\" twice", "api_insufficient_resources"),
    (
        "app: nats: API error: code=503 err_code=10023 description=x pin=Zq7",
        "api_insufficient_resources",
    ),
    ("io.nats.client.JetStreamApiException: Zq7 [10008]", "api_unavailable"),
    ("12:00:01 nats: error: context deadline exceeded, try --help", "request_timeout"),
    ("nats.exe: error: nats: no responders available for request", "no_responders"),
    ("level=error msg=\"save Zq7\" err=\"nats: timeout\" pin=Zq7", "request_timeout"),
    ("ERROR failed to publish to JetStream: context deadline exceeded", "request_timeout"),
    (
        r#"{"pin":"Zq7","stack":"NatsError: 503\n    at JetStreamClientImpl.publish (a.js:1)"}"#,
        "no_stream_response",
    ),
    ("NatsError: 503\n    at JetStreamClientImpl.publish (a.js:1)", "no_stream_response"),
    ("│ Error: no suitable peers for placement, insufficient storage", "api_placement_storage"),
    (
        "$ nats pub -J a Zq7\nnats: error: nats: no responders available for request",
        "no_stream_response",
    ),
    ("$ nats con next JOBS mail\nnats: error: nats: timeout", "no_message_received JOBS mail"),
    ("$ nats kv get carts k\nnats: error: nats: timeout", "request_timeout KV_carts"),
    (
        "{\n \"error\": {\n  \"err_code\": 10008,\n  \"description\": \"x\"\n }\n}",
        "api_unavailable",
    ),
    (
        r#"{"type":"io.nats.jetstream.advisory.v1.api_audit","request":"Zq7","response":"{\"error\":{\"err_code\":10047}}"}"#,
        "api_insufficient_storage",
    ),
    ("It fails with `context deadline exceeded` in js.AddStream.", "request_timeout"),
    ("Error: connect ECONNREFUSED 127.0.0.1:4222", "connection_refused"),
    ("nats: error: something new (10399)", "unknown"),
    ("worker failed: nats: stream frobnicated Zq7", "unknown"),
    ("NatsFrobException: Zq7", "unknown"),
];

const NO_ERRORS: &[&str] = &[
    "Could a slow consumer cause a timeout? See ticket 10047.",
    "A question on NATS: is a timeout of 2 s enough?",
    "the worker failed [10014]",
    "12:00:00 ERROR [10047] the consumer stopped",
    "NATS is fine, but Redis gives SocketException error (10054)",
    "ERROR postgres: context deadline exceeded",
    "INFO nats: connected to the server",
    "from nats.errors import NoRespondersError",
    "except nats.errors.TimeoutError:",
    "} catch (NatsNoRespondersException e) {",
    "if errors.Is(err, nats.ErrNoResponders) {",
    "$ nats pub alerts 'nats: timeout'",
    "[#1] Received on \"alerts\"\nnats: timeout\n$ exit",
    r#"{"name":"nats: timeout","payload":"nats: timeout","metadata":{"a":"nats: timeout"}}"#,
    "10.0.0.1:5 - cid:7 - \"v1:go:nats: timeout\" - Client connection created",
];

fn found(text: &str) -> Vec<String> {
    let name = |error: &QuotedError| {
        let identity = error.identity();
        let message = if error.explanation().is_some() { &identity.message } else { "unknown" };
        [message, &identity.stream, &identity.consumer].join(" ").trim_end().to_owned()
    };
    read(text).errors.iter().map(name).collect()
}

#[test]
fn errors_are_found_wherever_they_stand() {
    let all = ERRORS.iter().map(|(text, expected)| (text, expected, found(text)));
    let wrong: Vec<_> = all.filter(|(_, expected, found)| *found != [**expected]).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn everyday_words_names_payloads_and_source_code_are_no_errors() {
    let wrong: Vec<_> = NO_ERRORS.iter().filter(|text| !found(text).is_empty()).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
    let info = recorded("healthy/stream-info-ORDERS");
    let described = info.replacen("Subjects:", "Description: for nats: timeout\n Subjects:", 1);
    assert!(described != info && found(&described).is_empty());
}

#[test]
fn recorded_errors_have_their_codes() {
    for (name, code) in [
        ("no-leader/stream-report", Some(10_008)),
        ("no-leader/account-info", Some(10_008)),
        ("full/stream-add", Some(10_027)),
        ("full/server-list-without-privileges", None),
    ] {
        let errors = read(&recorded(name)).errors;
        assert!(
            matches!(&errors[..], [it] if it.quote.code == code && it.explanation().is_some()),
            "{name}: {errors:?}"
        );
    }
}

#[test]
fn an_unknown_error_is_short_and_has_no_credentials() {
    for secret in [
        "--password hunter2",
        "--token=hunter2",
        "--password 'a hunter2 b'",
        "NATS_PASSWORD=hunter2",
        "nats://kim:p@hunter2@a:4222,tls://hunter2@b and lee:hunter2@c",
        "wss://host?token=hunter2",
    ] {
        let errors = read(&format!("nats: error: odd {secret} end {}", "é".repeat(999))).errors;
        let text = &errors[0].quote.text;
        assert!(
            text.contains(" end") && !text.contains("hunter2") && text.chars().count() < 240,
            "{text}"
        );
    }
}

#[test]
fn different_errors_are_limited() {
    let many: Vec<_> = (0..300_usize)
        .map(|it| format!("nats: error: {} {}\n", "q".repeat(1 + it / 20), "z".repeat(1 + it % 20)))
        .collect();
    assert_eq!(read(&many.concat()).errors.len(), 200);
    assert_remark(&many.concat(), RemarkKind::Limit, &["200"]);
}

#[test]
fn repetitions_are_counted_and_leave_room_for_other_errors() {
    assert_eq!(read(&"nats: error: nats: timeout\n".repeat(500)).errors[0].quote.count, 500);
    let many: Vec<_> =
        (0..500).map(|it| format!("$ nats s info S{it}\nnats: error: nats: timeout\n")).collect();
    let text = many.concat() + "nats: no response from stream\n";
    assert_eq!(found(&text)[20..], ["no_stream_response"]);
    assert_remark(&text, RemarkKind::Limit, &["20 streams"]);
}

#[test]
fn an_error_at_the_end_of_a_large_log_is_found() {
    let text = format!("served {}\n", "x".repeat(100_000)).repeat(50) + "nats: timeout\n";
    assert_eq!(found(&text), ["request_timeout"]);
}

fn sample() -> impl Strategy<Value = &'static str> {
    prop_oneof![select(ERRORS).prop_map(|(text, _)| text), select(NO_ERRORS)]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 500,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_rest_of_a_line_is_never_quoted(lines in prop::collection::vec(sample(), 1..5)) {
        let errors = format!("{:?}", read(&lines.join("\n")).errors);
        prop_assert!(!errors.contains("Zq7"), "{errors}");
    }

    #[test]
    fn spliced_text_gives_short_quotes_on_lines_that_exist(
        parts in prop::collection::vec((sample(), 0..80_usize, "[\"{}=:`é \n\\\\]{0,3}"), 1..8),
    ) {
        let mut text = String::new();
        for (part, end, joint) in &parts {
            text.extend([&part[..part.floor_char_boundary(*end)], joint]);
        }
        for error in read(&text).errors {
            prop_assert!((1..=text.lines().count()).contains(&(error.quote.line as usize)));
            prop_assert!(error.quote.text.len() <= MAX_QUOTE);
        }
    }
}
