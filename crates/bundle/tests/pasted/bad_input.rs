//! No input crashes the reader or makes it slow, and each limit is stated when it is exceeded.

use nats_hindsight_bundle::pasted::{self, MAX_DEPTH, MAX_REMARKS, RemarkKind};
use nats_hindsight_snapshot::format::Limits;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::support::{http, read, seeded};

const PIECES: [&str; 46] = [
    "{\"\"a",
    "{\\n\"",
    "{",
    "}",
    "[",
    "]",
    "\"",
    "\\",
    ",",
    ":",
    "\n",
    "\r",
    " ",
    "...",
    "…",
    "//",
    "/*",
    "# ",
    "<",
    ">",
    "&",
    "&#",
    "<pre>",
    "<!--",
    "<br>",
    "\x1b",
    "\x1b]",
    "\x08",
    "[0m",
    "\0",
    "“",
    "\u{a0}",
    "┬╡s",
    "```",
    "{code",
    "{\"a\":",
    "{\"a\":[",
    "\"a\":",
    "{\\\"",
    "{\"a\":1//",
    "\n{\"a\":\n",
    "nats '{\"",
    "--:--:--",
    "{\"a\":1\n// x",
    "\"a\":1 x\n",
    "\n[\"a\",",
];

/// Quadratic time would take hours here, and so end the test run.
#[test]
fn long_runs_of_any_piece_are_passed() {
    for piece in PIECES {
        let text = piece.repeat(200_000 / piece.len()) + "\n-->\n\n{\"status\":\"ok\"}";
        let reading = read(text);
        assert!(
            reading.documents.len() <= 1 && reading.remarks.len() <= MAX_REMARKS + 1,
            "{piece}"
        );
    }
}

#[test]
fn documents_and_remarks_are_limited() {
    let limits = Limits { max_entries: 3, ..Limits::default() };
    let reading = pasted::read("{\"status\":\"ok\"}\n".repeat(9).as_bytes(), &limits);
    assert_eq!(
        (reading.documents.len(), reading.remarks[0].kind, reading.remarks[0].line),
        (3, RemarkKind::Limit, 4)
    );

    let reading = read("{\"status\":\"unavailable\",\"error\":\n".repeat(3000));
    assert_eq!((reading.documents.len(), reading.remarks.len()), (3000, MAX_REMARKS + 1));
    assert_eq!(reading.remarks[MAX_REMARKS].kind, RemarkKind::Limit);
}

#[test]
fn valid_replies_stay_json_after_many_cut_ones() {
    let varz = http("VARZ");
    let reading = read("{\"a\":\n".repeat(5000) + "?\n" + &varz);
    assert_eq!(reading.documents[0].body, pasted::Body::Json(varz.into()));
}

#[test]
fn depth_is_limited() {
    let nested = |levels| "[".repeat(levels) + &"]".repeat(levels);
    assert!(pasted::parse(&nested(MAX_DEPTH), 1).is_some());
    assert!(pasted::parse(&nested(MAX_DEPTH + 1), 1).is_none());
    let reading = read(format!("{{\"meta_cluster\":{{}},\"a\":{}", "[".repeat(100_000)));
    assert_eq!((reading.documents.len(), reading.remarks[0].kind), (1, RemarkKind::Limit));
}

#[test]
fn parse_takes_only_valid_json_in_any_layout() {
    let tree = pasted::parse("\n{\"a\"\n:\n[\n{\"b\":-1.5},\n\"...\",null]}", 10).unwrap();
    assert_eq!(tree.to_json(), r#"{"a":[{"b":-1.5},"...",null]}"#);
    assert_eq!((tree.line, tree.get("a").unwrap().items()[1].line), (11, 15));
    for json in ["{\"a\":1,}", "{\"a\":1,\"a\":1}", "{} {}", ""] {
        assert_eq!(pasted::parse(json, 1), None, "{json}");
    }
}

proptest! {
    #![proptest_config(seeded(400))]

    #[test]
    fn mutated_replies_keep_their_lines_in_order(
        changes in prop::collection::vec((any::<Index>(), select(&PIECES[..]), 0_usize..40), 1..12),
    ) {
        let mut bytes = http("VARZ").into_bytes();
        for (at, piece, removed) in changes {
            let at = at.index(bytes.len());
            bytes.splice(at..(at + removed).min(bytes.len()), piece.bytes());
        }
        let reading = read(&bytes);
        prop_assert!(reading.documents.is_sorted_by_key(|document| document.line));
        prop_assert!(reading.remarks.is_sorted_by_key(|remark| remark.line));
    }

    #[test]
    fn pieces_in_any_order_are_no_reply(pieces in prop::collection::vec(select(&PIECES[..]), 0..60)) {
        prop_assert_eq!(read(pieces.concat()).documents, []);
    }
}
