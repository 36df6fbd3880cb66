//! Notices evidence that no reader took, by its telling words, so that a wrapping which nothing undoes cannot end in
//! an all-clear.

use std::collections::BTreeSet;

use memchr::memmem;

use super::found::Found;
use super::recognise::TELLING;
use super::renderings::MONITORING;
use super::text::{breaks, holds};
use crate::reading::{Other, RemarkKind};

/// An output of the tool.
struct Output {
    command: &'static str,
    title: &'static str,
    /// Columns or labels, one of which follows the title unless it is only mentioned.
    labels: &'static [&'static str],
    /// Whether other texts use the title too.
    is_common: bool,
}

const fn distinct(
    command: &'static str,
    title: &'static str,
    labels: &'static [&'static str],
) -> Output {
    Output { command, title, labels, is_common: false }
}

const fn common(
    command: &'static str,
    title: &'static str,
    labels: &'static [&'static str],
) -> Output {
    Output { command, title, labels, is_common: true }
}

const OUTPUTS: [Output; 11] = [
    distinct("nats server report jetstream", "JetStream Summary", &["API Req"]),
    distinct("nats server report jetstream", "RAFT Meta Group", &["Online"]),
    distinct("nats stream info", "Information for Stream", &["Retention:", "First Sequence:"]),
    distinct(
        "nats consumer info",
        "Information for Consumer",
        &["Ack Policy:", "Outstanding Acks:"],
    ),
    distinct("nats kv info", "Information for Key-Value Store", &["History Kept:"]),
    distinct("nats account info", "JetStream Account Information", &["Account Usage:"]),
    common("nats server list", "Server Overview", &["Conns", "GWs"]),
    common("nats server info", "Server information for", &["Process Details:", "Slow Consumers:"]),
    common("nats stream report", "Stream Report", &["Placement", "Deleted"]),
    common("nats consumer report", "Consumer report for", &["Ack Pending", "Unprocessed"]),
    common("nats server report health", "Health Report", &["Status Code", "Domain"]),
];

/// Fewest telling keys that show a reply in a text that has documents too. Fewer are quoted from those.
const MIN_KEYS_BESIDE: usize = 3;

/// Looks at the parts of a text that are not JSON documents, each with its first line, after all readers ran.
pub(super) fn find(parts: &[(u32, &str)], found: &mut Found) {
    let is_said = found.reading.remarks.iter().any(|remark| remark.kind == RemarkKind::Unreadable);
    if is_said || found.is_full() || found.reading.others.contains(&Other::OwnOutput) {
        return;
    }
    let is_alone = found.is_empty();
    for output in &OUTPUTS {
        let line = parts.iter().find_map(|(line, text)| {
            let at = memmem::find(text.as_bytes(), output.title.as_bytes())?;
            let is_shown = (is_alone && !output.is_common)
                || output.labels.iter().any(|label| holds(&text[at..], label));
            is_shown.then(|| line.saturating_add(breaks(&text[..at])))
        });
        if let Some(line) = line.filter(|_| !is_accounted_for(output.command, found)) {
            let text = format!(
                "This looks like output of `{}`, but its layout was changed, so it is not read. \
                 Redirect the output to a file, and send that.",
                output.command
            );
            found.remark(RemarkKind::Unreadable, line, text);
        }
    }
    let (mut first, mut keys) = (None, BTreeSet::new());
    for (line, text) in parts.iter().flat_map(|(line, text)| (*line..=u32::MAX).zip(text.lines())) {
        if let Some(key) = telling_key(text) {
            first.get_or_insert(line);
            keys.insert(key);
        }
    }
    let needed = if found.count() == 0 { 1 } else { MIN_KEYS_BESIDE };
    if let Some(line) = first.filter(|_| keys.len() >= needed) {
        let text = format!(
            "These are fields of a NATS reply, but not as JSON, so they are not read. {MONITORING}"
        );
        found.remark(RemarkKind::Unreadable, line, text);
    }
}

/// Whether a document came from a command, or a remark says what became of its output.
fn is_accounted_for(command: &str, found: &Found) -> bool {
    found.reading.documents.iter().any(|document| document.source == command)
        || found
            .reading
            .remarks
            .iter()
            .any(|it| it.kind != RemarkKind::Note && it.text.contains(command))
}

/// The key of a line that is nothing but a telling key and its value, as in YAML, a table or a JSON viewer.
fn telling_key(line: &str) -> Option<&str> {
    let line = line.trim_start_matches([' ', '\t', '-', '|', '│']);
    let is_path = |byte: &u8| byte.is_ascii_alphanumeric() || b"_.[]".contains(byte);
    let (path, rest) = line.split_at(line.bytes().take_while(is_path).count());
    let key = path.rsplit('.').next().filter(|key| TELLING.contains(key))?;
    let value = rest.trim_matches([' ', '\t', '\r', ':', '=', '|', '│', ',', ';', '"', '\'']);
    let is_value = if key == "server_id" {
        // Other servers have such a setting.
        value.len() == 56 && value.starts_with('N')
    } else {
        value.starts_with(['{', '[', '@'])
            || (value.is_empty() && !rest.is_empty() && !rest.starts_with(','))
            || (value.contains(|c: char| c.is_ascii_digit()) && !value.contains(' '))
    };
    is_value.then_some(key)
}
