//! Notices output that has lost too much to be read: replies in the notation of another program, and lists of names.

use nats_hindsight_snapshot::json::Cursor;

use super::found::Found;
use super::text::breaks;
use crate::reading::{Other, RemarkKind};

pub(super) const MONITORING: &str =
    "Save the JSON itself, for example with `curl -o varz.json http://HOST:8222/varz`.";
const POWERSHELL: &str =
    "Save the JSON itself, for example with `curl.exe -o varz.json http://HOST:8222/varz`.";
const JETSTREAM: &str = "`nats stream info STREAM --json` and `nats consumer info STREAM CONSUMER --json` print the state as JSON.";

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
        &[" FirstTime:2", " FirstTime:0", " AckFloor:{", " first_seq:1", " ack_floor:map["],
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
    names(text, line, found);
    // Servers print their own state in the notation of Go.
    if found.reading.others.contains(&Other::ServerLog) {
        return;
    }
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

/// Notices what `nats stream ls --json` and `nats consumer ls --json` print, by itself or behind the command.
fn names(text: &str, line: u32, found: &mut Found) {
    let is_command = |command: &str| {
        command.contains("nats")
            && [" ls", " list"].iter().any(|verb| command.contains(verb))
            && command.contains("-j")
    };
    let whole = text.trim_ascii_start();
    let after_command = || {
        let at = memchr::memmem::find_iter(text.as_bytes(), "\n[")
            .find(|at| text[..*at].rsplit('\n').next().is_some_and(is_command))?;
        Some(&text[at + 1..])
    };
    let is_alone = whole.starts_with(['[', '{']);
    let Some(list) = is_alone.then_some(whole).or_else(after_command) else { return };
    let mut cursor = Cursor::new(list);
    let are_names =
        cursor.list(|cursor| (!cursor.text()?.contains([' ', '.', '*', '>', '/'])).then_some(()));
    if are_names.is_some() && (!is_alone || cursor.peek().is_none()) {
        let line = line.saturating_add(breaks(&text[..text.len() - list.len()]));
        found.remark(
            RemarkKind::Note,
            line,
            format!("This list has only names, or is empty. {JETSTREAM}"),
        );
    } else if is_alone
        && found.count() == 0
        && found.reading.others.is_empty()
        && found.reading.remarks.is_empty()
    {
        let mut cursor = Cursor::new(list);
        if cursor.skip().is_some() && cursor.peek().is_none() {
            found.other(Other::Json);
        }
    }
}
