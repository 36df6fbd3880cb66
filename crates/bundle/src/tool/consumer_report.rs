//! `nats consumer report` and `nats consumer ls`.

use super::cluster;
use super::field::{Field, at, put, with};
use super::lines::{Lines, captures};
use super::output::Output;
use super::prompt::{self, Recent};
use super::table::{Report, Table};
use super::value::{ack_policy, ago, count, duration, leading_count};
use crate::reading::{Kind, RemarkKind, Value};

pub(super) const REPORT: Report = Report {
    command: "nats consumer report",
    columns: &["Consumer", "Mode", "Ack Policy"],
    read: |table, _, recent, out| consumers(table, REPORT.command, recent, out),
};

pub(super) const LIST: Report = Report {
    command: "nats consumer ls",
    columns: &["Name", "Created", "Ack Pending"],
    read: list,
};

const CONSUMER: &[Field] = &[
    at("Ack Policy", "config.ack_policy", ack_policy),
    at("Ack Wait", "config.ack_wait", duration),
    at("Ack Pending", "num_ack_pending", count),
    at("Redelivered", "num_redelivered", count),
    at("Unprocessed", "num_pending", leading_count),
    at("Ack Floor", "ack_floor.stream_seq", count),
    at("Last Delivery", "delivered.last_active", ago),
    with("Cluster|Replicas", cluster::members),
];

fn consumers(table: &Table<'_>, command: &'static str, recent: &Recent<'_>, out: &mut Output) {
    let typed = recent.command();
    let stream = match captures("Consumer report for {} with {}", &table.title) {
        Some(parts) => parts.first().copied(),
        None => typed.as_ref().and_then(|typed| typed.names(prompt::CONSUMER, 1)?.first().copied()),
    };
    for (row, name) in table.rows_with("Consumer|Name") {
        let mut consumer = table.document(row, CONSUMER, command, out);
        put(&mut consumer, "name", row.line, name);
        put(&mut consumer, "ts", row.line, Value::Ago(0));
        if let Some(stream) = stream {
            put(&mut consumer, "stream_name", table.line, stream);
        }
        out.document(Kind::Consumer, command, consumer);
    }
}

fn list(table: &Table<'_>, _: &mut Lines<'_>, recent: &Recent<'_>, out: &mut Output) {
    consumers(table, LIST.command, recent, out);
    let text = "`nats consumer ls` shows neither limits nor replicas. `nats consumer report` shows the replicas of \
                all consumers of a stream, and `nats consumer info --json` everything about one.";
    out.remark(RemarkKind::Note, table.line, text.to_owned());
}
