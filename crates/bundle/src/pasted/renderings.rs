//! Notices replies that a program printed in its own notation, which has lost too much to be read.

use super::{Found, RemarkKind, breaks};

const MONITORING: &str =
    "Save the JSON itself, for example with `curl -o varz.json http://HOST:8222/varz`.";
const POWERSHELL: &str =
    "Save the JSON itself, for example with `curl.exe -o varz.json http://HOST:8222/varz`.";
const JETSTREAM: &str =
    "`nats stream info STREAM --json` and `nats consumer info STREAM CONSUMER --json` print JSON.";

/// What a rendering is, the texts that show it, and how to get something readable.
const RENDERINGS: [(&str, &[&str], &str); 7] = [
    (
        "a reply as Python prints it",
        &["{'server_id': ", ", 'server_id': ", " 'server_id': '"],
        MONITORING,
    ),
    (
        "JetStream state as Python prints it",
        &["StreamInfo(config=", "ConsumerInfo(name=", "'first_seq': ", "'ack_floor': "],
        JETSTREAM,
    ),
    (
        "a reply as Go prints it",
        &[" server_id:N", "[server_id:N", "{ID:N", "server.Varz{"],
        MONITORING,
    ),
    (
        "JetStream state as Go prints it",
        &[" FirstSeq:", " AckFloor:{", " first_seq:1", " ack_floor:map["],
        JETSTREAM,
    ),
    (
        "a reply as JavaScript or YAML shows it",
        &["server_id: 'N", "server_id: \"N", "server_id: N", " ack_floor: {", " first_seq: "],
        MONITORING,
    ),
    (
        "PowerShell's summary of a response, which shows only its beginning",
        &["RawContentLength  : "],
        POWERSHELL,
    ),
    ("a reply as PowerShell lists it", &["\nserver_id  ", "@{max_memory="], POWERSHELL),
];

/// Looks at text that is not a part of a document, and begins on a line.
pub(super) fn find(text: &str, line: u32, found: &mut Found) {
    for (what, signs, advice) in RENDERINGS {
        let first = signs
            .iter()
            .filter_map(|sign| memchr::memmem::find(text.as_bytes(), sign.as_bytes()))
            .min();
        if let Some(at) = first {
            let line = line.saturating_add(breaks(&text[..=at]));
            found.remark(RemarkKind::Unreadable, line, format!("This is {what}. {advice}"));
        }
    }
}
