//! Ranks the rows of a table, and chooses those that a report lists.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_model::order::Order as _;

use super::flags::rank;
use super::read::sum;
use crate::report::{
    AccountValues, ConnectionValues, ConsumerValues, Flag, Rest, RowGroup, ServerValues,
    ServiceValues, StreamValues, Table, TableRow, Usage,
};

/// A table with up to so many rows is shown whole.
const WHOLE: usize = 12;
/// Of a longer one: rows with findings, rows for each measure, and rows in all.
const WITH_FINDINGS: usize = 20;
const BY_MEASURE: usize = 3;
const LISTED: usize = 100;

/// A number in the values of a row.
type Number<V> = fn(&V) -> Option<u64>;

/// The values of a row that can be ranked.
pub(super) trait Ranked: Sized + 'static {
    /// What ranks rows after their findings, in order. There are at most three.
    const MEASURES: &[(RowGroup, Number<Self>)];
    /// What is summed up for the rows that are not shown.
    const SUMS: &[(&str, Number<Self>)];

    /// The worst finding about a part of the row.
    fn inner_finding(&self) -> Option<&Flag> {
        None
    }
}

impl Ranked for ServerValues {
    const MEASURES: &[(RowGroup, Number<Self>)] = &[
        (RowGroup::Storage, |it| sum([it.file_storage, it.memory_storage])),
        (RowGroup::Connections, |it| it.connections),
        (RowGroup::Memory, |it| it.memory),
    ];
    const SUMS: &[(&str, Number<Self>)] = &[("connections", |it| it.connections)];
}

/// While a stream is ranked, `top_consumers` holds all of its consumers, in the order of their rank.
impl Ranked for StreamValues {
    const MEASURES: &[(RowGroup, Number<Self>)] = &[
        (RowGroup::Limit, |it| it.limit.as_ref().map(Usage::millionths)),
        (RowGroup::Backlog, |it| {
            it.top_consumers.iter().filter_map(|it| it.values.unprocessed).max()
        }),
        (RowGroup::Size, |it| it.bytes),
    ];
    const SUMS: &[(&str, Number<Self>)] =
        &[("messages", |it| it.messages), ("bytes", |it| it.bytes)];

    fn inner_finding(&self) -> Option<&Flag> {
        self.top_consumers.first()?.finding.as_ref()
    }
}

impl Ranked for ConsumerValues {
    const MEASURES: &[(RowGroup, Number<Self>)] = &[
        (RowGroup::Backlog, |it| it.unprocessed),
        (RowGroup::Limit, |it| share(it.ack_pending, it.max_ack_pending)),
    ];
    const SUMS: &[(&str, Number<Self>)] = &[("unprocessed", |it| it.unprocessed)];
}

impl Ranked for AccountValues {
    const MEASURES: &[(RowGroup, Number<Self>)] = &[
        (RowGroup::Limit, |it| {
            share(it.connections, it.max_connections).max(it.limit.as_ref().map(Usage::millionths))
        }),
        (RowGroup::Size, |it| it.bytes),
        (RowGroup::Connections, |it| it.connections),
    ];
    const SUMS: &[(&str, Number<Self>)] =
        &[("connections", |it| it.connections), ("streams", |it| it.streams)];
}

impl Ranked for ConnectionValues {
    const MEASURES: &[(RowGroup, Number<Self>)] =
        &[(RowGroup::Pending, |it| it.peak_pending), (RowGroup::Rtt, |it| it.rtt_ns)];
    const SUMS: &[(&str, Number<Self>)] = &[("pending", |it| it.pending)];
}

impl Ranked for ServiceValues {
    const MEASURES: &[(RowGroup, Number<Self>)] = &[(RowGroup::Errors, |it| it.errors)];
    const SUMS: &[(&str, Number<Self>)] = &[("instances", |it| it.instances)];
}

fn share(used: Option<u64>, max: Option<i64>) -> Option<u64> {
    let max = u64::try_from(max?).ok().filter(|max| *max > 0)?;
    Some(Usage { setting: String::new(), used: used?, max }.millionths())
}

/// Sorts rows by rank. Those that are equal in it and in their subject keep their order.
pub(super) fn sort<V: Ranked>(rows: &mut Vec<TableRow<V>>) {
    let key = |row: &TableRow<V>| {
        let measure = |at: usize| V::MEASURES.get(at).and_then(|(_, of)| of(&row.values));
        let finding = rank(row.finding.as_ref()).min(rank(row.values.inner_finding()));
        (finding, !row.offline, Reverse([0, 1, 2].map(|at| measure(at).unwrap_or(0))))
    };
    let mut keyed: Vec<_> = rows.drain(..).map(|row| (key(&row), row)).collect();
    keyed.order_by(|(a, one), (b, other)| (a, &one.subject).cmp(&(b, &other.subject)));
    rows.extend(keyed.into_iter().map(|(_, row)| row));
}

/// A table of all rows, or of those that a page shows.
pub(super) fn table<V: Ranked>(mut rows: Vec<TableRow<V>>, partial: bool, all: bool) -> Table<V> {
    sort(&mut rows);
    let total = rows.len();
    if all || total <= WHOLE {
        return Table { total, partial, rows, rest: Rest::default() };
    }
    let mut shown = Vec::new();
    let stands_out = |row: &&TableRow<V>| {
        row.offline || row.finding.is_some() || row.values.inner_finding().is_some()
    };
    let with_findings = rows.iter().take(WITH_FINDINGS).take_while(stands_out).count();
    shown.extend(rows.drain(..with_findings).map(in_group(RowGroup::Findings)));
    for (group, measure) in V::MEASURES {
        for _ in 0..BY_MEASURE {
            let values = rows.iter().map(|row| measure(&row.values).unwrap_or(0)).enumerate();
            let top =
                values.filter(|(_, value)| *value > 0).min_by_key(|(_, value)| Reverse(*value));
            shown.extend(top.map(|(at, _)| rows.remove(at)).map(in_group(*group)));
        }
    }
    if shown.is_empty() {
        shown.extend(rows.drain(..BY_MEASURE).map(in_group(RowGroup::First)));
    }
    let sums = V::SUMS.iter().filter_map(|(field, of)| {
        Some(((*field).to_owned(), sum(rows.iter().map(|row| of(&row.values)))?))
    });
    let rest = Rest { count: rows.len(), sums: sums.collect::<BTreeMap<_, _>>() };
    rows.truncate(LISTED - shown.len());
    shown.extend(rows.into_iter().map(in_group(RowGroup::Folded)));
    Table { total, partial, rows: shown, rest }
}

fn in_group<V>(group: RowGroup) -> impl Fn(TableRow<V>) -> TableRow<V> {
    move |row| TableRow { group: Some(group), ..row }
}
