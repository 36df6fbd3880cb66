//! The columns of the tables of streams and consumers.

use nats_hindsight_analyzer::report::{ConsumerValues, StreamValues, Subject, Table, TableRow};
use nats_hindsight_analyzer::words::{capital, number};

use super::cell::{size, span};
use super::grid::{Heading, grid, left, line, owner, owners_differ, right};
use super::{Cell, Grid, Kind, Line, Medium};

const STREAMS: [Heading; 9] = [
    left("Stream", "Stream"),
    left("Account", "Account"),
    left("Storage", "Configuration"),
    right("Cons", "Consumers"),
    right("Messages", "Messages"),
    right("Bytes", "Size"),
    right("", "Change"),
    left("Limit", "Nearest limit"),
    left("Replicas", "Replicas"),
];

const CONSUMERS: [Heading; 8] = [
    left("Consumer", "Consumer"),
    left("Account", "Account"),
    right("Unprocessed", "Unprocessed"),
    right("Ack Pending", "Ack pending"),
    right("Redelivered", "Redelivered"),
    right("Waiting", "Waiting pulls"),
    left("Last Ack", "Last ack"),
    left("Replicas", "Replicas"),
];

pub(super) fn streams(table: &Table<StreamValues>, medium: Medium) -> Grid<'_> {
    let with_account = owners_differ(table);
    let mut lines = Vec::new();
    for row in &table.rows {
        let own = line(row, stream(row, with_account, medium));
        let folded = own.folded;
        lines.push(own);
        let consumers = row.values.top_consumers.iter().filter(|_| medium == Medium::Page);
        lines.extend(consumers.map(|it| Line { nested: true, folded, ..line(it, nested(it)) }));
    }
    grid((Kind::Streams, medium), table, &STREAMS, lines)
}

fn name<V>(row: &TableRow<V>, name: impl Into<String>) -> Cell<'_> {
    Cell::of(name).note(if row.offline { "offline" } else { "" })
}

fn stream(row: &TableRow<StreamValues>, with_account: bool, medium: Medium) -> [Cell<'_>; 9] {
    let it = &row.values;
    let replicas = it.num_replicas.map(|count| format!("R{count}"));
    let (parts, between) = match medium {
        Medium::Terminal => ([it.storage.as_deref().map(capital), replicas, None], " "),
        Medium::Page => ([replicas, it.storage.clone(), it.retention.clone()], " · "),
    };
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let change = match it.bytes_change {
        None => Cell::default(),
        Some(0) => Cell::quiet("steady"),
        Some(by) => {
            Cell::of(format!("{}{}", if by < 0 { '−' } else { '+' }, size(by.unsigned_abs())))
        }
    };
    let limit = match (&it.limit, it.max_age_ns) {
        (Some(usage), _) => Cell::usage(usage),
        (None, Some(age @ 1..)) => Cell::quiet(format!("max_age {}", span(age))),
        (None, _) if !it.limits_known => Cell::unknown(),
        (None, _) => Cell::quiet(if medium == Medium::Page { "no limit" } else { "none" }),
    };
    [
        name(row, row.subject.short_name()),
        Cell::of(if with_account { owner(&row.subject) } else { "" }),
        if parts.is_empty() { Cell::unknown() } else { Cell::quiet(parts.join(between)) },
        Cell::count(it.consumers).field(row, "consumers"),
        Cell::count(it.messages).field(row, "messages"),
        Cell::size(it.bytes).field(row, "bytes"),
        change,
        limit.field(row, "limit"),
        Cell::replicas(&it.replicas).field(row, "replicas"),
    ]
}

/// A consumer in the columns of its stream, so each number says what it is.
fn nested(row: &TableRow<ConsumerValues>) -> [Cell<'_>; 9] {
    let it = &row.values;
    let ack_pending = Cell::against(it.ack_pending, it.max_ack_pending, number);
    let of_limit = format!("{} ack pending", ack_pending.note);
    let last_ack = match (it.last_ack_ns, it.acked) {
        (Some(ago), _) => format!("last ack {} ago", span(ago)),
        (None, Some(false)) => "no ack yet".to_owned(),
        (None, _) => String::new(),
    };
    [
        name(row, row.subject.short_name()),
        Cell::default(),
        Cell::quiet(last_ack),
        Cell::count(it.waiting).note("waiting").field(row, "waiting"),
        Cell::count(it.unprocessed).note("unprocessed").field(row, "unprocessed"),
        Cell::count(it.redelivered).note("redelivered").field(row, "redelivered"),
        Cell::default(),
        ack_pending.note(of_limit.trim_start()).field(row, "ack_pending"),
        Cell::replicas(&it.replicas).field(row, "replicas"),
    ]
}

pub(super) fn consumers(table: &Table<ConsumerValues>, medium: Medium) -> Grid<'_> {
    let with_account = owners_differ(table);
    let lines = table.rows.iter().map(|row| line(row, consumer(row, with_account)));
    grid((Kind::Consumers, medium), table, &CONSUMERS, lines.collect())
}

fn consumer(row: &TableRow<ConsumerValues>, with_account: bool) -> [Cell<'_>; 8] {
    let it = &row.values;
    let full_name = match &row.subject {
        Subject::Consumer { stream, consumer, .. } => format!("{stream} > {consumer}"),
        other => other.short_name().to_owned(),
    };
    let last_ack = match (it.last_ack_ns, it.acked) {
        (Some(ago), _) => Cell::of(format!("{} ago", span(ago))),
        (None, Some(false)) => Cell::quiet("never"),
        (None, _) => Cell::unknown(),
    };
    [
        name(row, full_name),
        Cell::of(if with_account { owner(&row.subject) } else { "" }),
        Cell::count(it.unprocessed).field(row, "unprocessed"),
        Cell::against(it.ack_pending, it.max_ack_pending, number).field(row, "ack_pending"),
        Cell::count(it.redelivered).field(row, "redelivered"),
        Cell::count(it.waiting).field(row, "waiting"),
        last_ack,
        Cell::replicas(&it.replicas).field(row, "replicas"),
    ]
}
