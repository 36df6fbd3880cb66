//! Ranks the rows of a table, and chooses those that a report lists.

use std::cmp::Reverse;
use std::collections::BTreeSet;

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

/// Rows that are held before those are dropped that a page cannot show any more.
const HELD: usize = 20 * LISTED;

/// A table of all rows, or of those that a page shows. Only a few of a hundred thousand are in memory at a time.
pub(super) fn table<V: Ranked>(
    rows: impl IntoIterator<Item = TableRow<V>>,
    partial: bool,
    all: bool,
) -> Table<V> {
    let (mut held, mut rest) = (Vec::new(), Rest::default());
    for row in rows {
        held.push(row);
        if !all && held.len() >= HELD {
            keep_candidates(&mut held, &mut rest);
        }
    }
    choose(held, rest, partial, all)
}

/// Keeps the first rows by rank and by each measure.
fn keep_candidates<V: Ranked>(rows: &mut Vec<TableRow<V>>, rest: &mut Rest) {
    sort(rows);
    let mut kept: BTreeSet<usize> = (0..LISTED).collect();
    for (_, measure) in V::MEASURES {
        let mut places: Vec<_> =
            rows.iter().map(|row| Reverse(measure(&row.values))).zip(0_usize..).collect();
        places.sort_unstable();
        kept.extend(places.iter().take(LISTED).map(|(_, at)| at));
    }
    let mut is_dropped = (0..).map(|at| !kept.contains(&at));
    let dropped: Vec<_> = rows.extract_if(.., |_| is_dropped.next() == Some(true)).collect();
    add_to_rest(&dropped, rest);
}

fn add_to_rest<V: Ranked>(rows: &[TableRow<V>], rest: &mut Rest) {
    rest.count += rows.len();
    for (field, of) in V::SUMS {
        let before = rest.sums.get(*field).copied();
        if let Some(total) = sum(rows.iter().map(|row| of(&row.values)).chain([before])) {
            rest.sums.insert((*field).to_owned(), total);
        }
    }
}

fn choose<V: Ranked>(
    mut rows: Vec<TableRow<V>>,
    mut rest: Rest,
    partial: bool,
    all: bool,
) -> Table<V> {
    sort(&mut rows);
    let total = rows.len() + rest.count;
    if all || total <= WHOLE {
        return Table { total, partial, rows, rest };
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
    add_to_rest(&rows, &mut rest);
    rows.truncate(LISTED - shown.len());
    shown.extend(rows.into_iter().map(in_group(RowGroup::Folded)));
    Table { total, partial, rows: shown, rest }
}

fn in_group<V>(group: RowGroup) -> impl Fn(TableRow<V>) -> TableRow<V> {
    move |row| TableRow { group: Some(group), ..row }
}

#[cfg(test)]
mod tests {
    use super::{ConnectionValues, HELD, Rest, TableRow, choose, table};
    use crate::engine::figures::flags;
    use crate::report::Subject;

    #[test]
    fn dropping_rows_early_gives_the_same_table() {
        for spread in [1, 3, 50, 10_007] {
            let rows = (0..3 * HELD as u64).map(|cid| {
                let pending = (cid % 7 > 0).then_some(cid * 7919 % spread);
                let rtt_ns = Some(cid * 104_729 % (spread + 2));
                let values = ConnectionValues {
                    cid,
                    pending,
                    peak_pending: pending,
                    rtt_ns,
                    ..ConnectionValues::default()
                };
                let server =
                    Subject::Server { cluster: "A".into(), server: (cid % 5).to_string().into() };
                TableRow { offline: cid % 211 == 0, ..flags::row(server, values, &[]) }
            });
            let plain = choose(rows.clone().collect(), Rest::default(), false, false);
            assert_eq!(table(rows, false, false), plain, "{spread}");
        }
    }
}
