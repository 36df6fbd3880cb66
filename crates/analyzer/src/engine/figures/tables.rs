//! Puts the tables together: ranks their rows, and gives series and names to those that are listed.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::flags::worse;
use super::rank::{self, Ranked};
use super::read::sum;
use super::rows::Moment;
use crate::engine::display::show_name;
use crate::report::{ConnectionValues, Pause, RowGroup, StreamValues, Table, TableRow, Tables};

/// Consumers under a stream.
const NESTED: usize = 3;

pub(super) struct Maker<'a> {
    pub(super) moment: &'a Moment<'a>,
    pub(super) names: &'a BTreeMap<SmolStr, SmolStr>,
    pub(super) pauses: &'a [Pause],
    /// Whether all rows are listed. They have no series then.
    pub(super) all_rows: bool,
}

impl Maker<'_> {
    pub(super) fn tables(&self) -> Tables {
        let moment = self.moment;
        let (sample, is_partial) = (moment.sample, moment.is_partial());
        let servers = Some(moment.servers()).filter(|rows| !rows.is_empty());
        let lacks_streams = is_partial || sample.streams.is_partial;
        let streams =
            Some(moment.streams()).filter(|it| sample.streams.are_known() || !it.is_empty());
        let (consumers, counted) = (moment.consumers(), moment.consumer_count());
        let lacks_consumers = counted > Some(consumers.len() as u64);
        let consumers = Some(consumers).filter(|rows| counted == Some(0) || !rows.is_empty());
        let unnamed = moment.missing_servers() > moment.presence.absent.len();
        Tables {
            epoch: moment.epoch,
            servers: servers
                .map(|rows| self.table(rows, unnamed || !moment.presence.clusters.is_empty())),
            streams: streams.map(|rows| self.streams(rows, lacks_streams)),
            consumers: consumers.map(|rows| self.table(rows, lacks_streams || lacks_consumers)),
            accounts: moment.accounts().map(|rows| self.table(rows, is_partial)),
            connections: self.connections(),
            services: moment.services().map(|rows| self.table(rows, is_partial)),
        }
    }

    fn connections(&self) -> Option<Table<ConnectionValues>> {
        let mut listed = 0;
        let rows = self.moment.connections()?.map(|mut row| {
            if let Some(name) = row.values.account.as_deref().and_then(|id| self.names.get(id)) {
                row.values.account = Some(name.to_string());
            }
            listed += u64::from(!row.offline);
            row
        });
        // The subject of a connection is its server, whose series are not its own.
        let mut table = rank::table(rows, self.moment.is_partial(), self.all_rows);
        let counted = sum(self.moment.sample.servers.iter().map(|it| it.values.connections));
        table.partial |= counted > Some(listed);
        // A collector may ask only for the connections of services, so an empty list proves nothing.
        (table.total > 0 || counted == Some(0)).then_some(table)
    }

    fn table<V: Ranked>(&self, rows: Vec<TableRow<V>>, partial: bool) -> Table<V> {
        let mut table = rank::table(rows, partial, self.all_rows);
        table.rows.iter_mut().for_each(|row| self.finish(row));
        table
    }

    fn finish<V>(&self, row: &mut TableRow<V>) {
        let Moment { epoch, history, .. } = self.moment;
        if !self.all_rows
            && *epoch > 0
            && row.group != Some(RowGroup::Folded)
            && let Some(known) = history.get(&row.subject)
        {
            row.series = known.series(epoch + 1, self.pauses);
        }
        show_name(&mut row.subject, self.names);
    }

    fn streams(&self, rows: Vec<TableRow<StreamValues>>, partial: bool) -> Table<StreamValues> {
        let mut table = self.table(rows, partial);
        for row in &mut table.rows {
            let consumers = &mut row.values.top_consumers;
            match row.group {
                None if self.all_rows => {
                    // Its consumers are not shown, so its own mark has to explain its rank.
                    let inner = consumers.drain(..).next().and_then(|worst| worst.finding);
                    row.finding = worse(row.finding.take(), inner);
                }
                None => {}
                Some(RowGroup::Findings) => consumers.retain(|it| it.finding.is_some()),
                Some(RowGroup::Backlog) => {
                    consumers.sort_by_key(|it| Reverse(it.values.unprocessed));
                    consumers.truncate(1);
                }
                Some(_) => consumers.clear(),
            }
            consumers.truncate(NESTED);
            for consumer in consumers {
                self.finish(consumer);
            }
        }
        table
    }
}
