//! The tool's own verdicts: `nats server check`, `stream-check` and `consumer-check`.

use std::collections::{BTreeMap, BTreeSet};

use super::lines::{Line, Lines};
use super::output::{Output, quoted};
use super::table::{Report, Table};
use crate::reading::RemarkKind;

pub(super) const STREAMS: Report = Report {
    command: "nats server stream-check",
    columns: &["Stream Replica", "Raft", "Status"],
    read: |table, _, _, out| replicas(table, "Stream Replica", "streams", out),
};

pub(super) const CONSUMERS: Report = Report {
    command: "nats server consumer-check",
    columns: &["Consumer", "Raft", "Status"],
    read: |table, _, _, out| replicas(table, "Consumer", "consumers", out),
};

/// Words in the status of a replica, and what they say of its stream or consumer.
const STATES: [(&str, &str); 6] = [
    ("LEADERLESS", "have no leader"),
    ("MULTILEADER", "have replicas that disagree on the leader"),
    ("LEADER_IS_FOLLOWER", "have replicas that disagree on the leader"),
    ("MISSING_GROUP", "have a replica without a Raft group"),
    ("AHEAD_OF_STREAM", "are ahead of their stream"),
    ("UNSYNCED", "have replicas that are out of sync (UNSYNCED)"),
];

/// Most names in one remark.
const MAX_NAMES: usize = 100;

fn replicas(table: &Table<'_>, column: &str, assets: &str, out: &mut Output) {
    let mut by_state: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (row, name) in table.rows_with(column) {
        let status = table.cell(row, "Status").unwrap_or_default();
        if let Some((_, state)) = STATES.iter().find(|(word, _)| status.contains(word)) {
            by_state.entry(state).or_default().insert(name);
        }
    }
    if by_state.is_empty() {
        let text = format!("The tool's comparison of replicas marks no {assets} as out of sync.");
        out.remark(RemarkKind::Note, table.line, text);
    }
    for (state, names) in by_state {
        let names = quoted(&names.into_iter().take(MAX_NAMES).collect::<Vec<_>>().join(", "));
        let text = format!(
            "These {assets} {state}: {names}. Run the check again, because replicas differ for a moment under load \
             and during elections."
        );
        out.remark(RemarkKind::Trouble, table.line, text);
    }
}

/// Reads `CRITICAL ORDERS Crit:1 lagged OK:3 peers | peers=3`, and returns whether the line has that form.
pub(super) fn line(line: Line<'_>, out: &mut Output) -> bool {
    let Some((status @ ("CRITICAL" | "WARNING"), rest)) = line.text.split_once(' ') else {
        return false;
    };
    let mark = if status == "CRITICAL" { " Crit:" } else { " Warn:" };
    let Some((name, mut reasons)) = rest.split_once(mark) else { return false };
    for end in [" | ", " OK:"] {
        reasons = reasons.split_once(end).map_or(reasons, |(before, _)| before);
    }
    let reasons = reasons.replace(" Crit:", "; ").replace(" Warn:", "; ");
    failed(status, name, &reasons, line.number, out);
    true
}

/// Reads the result of `--format text`, which begins with `ORDERS: CRITICAL`, and returns whether this is one.
pub(super) fn text(line: Line<'_>, lines: &mut Lines<'_>, out: &mut Output) -> bool {
    if !line.text.ends_with(": CRITICAL") && !line.text.ends_with(": WARNING") {
        return false;
    }
    let mut end = *lines;
    if end.next_near().is_none_or(|title| title.text != "Status Detail") {
        return false;
    }
    let Some(((name, status), table)) = line.text.rsplit_once(": ").zip(Table::take(end, &mut end))
    else {
        return false;
    };
    let rows =
        table.rows_with("Message").filter(|(row, _)| table.cell(row, "Status") != Some("OK"));
    let reasons: Vec<&str> = rows.map(|(_, message)| message).take(MAX_NAMES).collect();
    failed(status, name, &reasons.join("; "), line.number, out);
    *lines = end;
    true
}

fn failed(status: &str, name: &str, reasons: &str, line: u32, out: &mut Output) {
    let text = format!(
        "`nats server check` is {status} for {}: {}. Run `nats audit gather` and analyze its archive to find the cause.",
        quoted(name),
        quoted(reasons)
    );
    out.remark(RemarkKind::Trouble, line, text);
}
