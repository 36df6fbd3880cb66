//! Ranked tables of servers, streams and the other parts of a system.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::measure::Series;
use super::severity::Severity;
use super::subject::Subject;
use super::values::{
    AccountValues, ConnectionValues, ConsumerValues, ServerValues, ServiceValues, StreamValues,
};

/// The parts of a system in one epoch. A table is null if the input has no data for it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Tables {
    /// The epoch that the tables show.
    pub epoch: usize,
    /// Servers.
    pub servers: Option<Table<ServerValues>>,
    /// Streams, as their leaders report them.
    pub streams: Option<Table<StreamValues>>,
    /// Consumers, as their leaders report them.
    pub consumers: Option<Table<ConsumerValues>>,
    /// Accounts that are in use.
    pub accounts: Option<Table<AccountValues>>,
    /// Client connections.
    pub connections: Option<Table<ConnectionValues>>,
    /// Services.
    pub services: Option<Table<ServiceValues>>,
}

/// Rows in the order of their rank: by finding, then by the measures of the table, then by name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TableOf{V}")]
pub struct Table<V> {
    /// Number of rows, listed or not.
    pub total: usize,
    /// Whether there may be further rows that the input does not show.
    pub partial: bool,
    /// The rows. A report lists at most 100.
    pub rows: Vec<TableRow<V>>,
    /// All rows that are folded or not listed.
    pub rest: Rest,
}

/// The rows that a page does not show at first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Rest {
    /// Their number.
    pub count: usize,
    /// Sums of their known values, by the name of the field.
    pub sums: BTreeMap<String, u64>,
}

/// One row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "RowOf{V}")]
pub struct TableRow<V> {
    /// What it is about. For a connection, this is its server.
    pub subject: Subject,
    /// Why it is among the first rows of a long table; null if all rows are shown.
    pub group: Option<RowGroup>,
    /// Whether it is known, but nothing reports it in this epoch. Its current values are then null.
    pub offline: bool,
    /// The finding that ranks it.
    pub finding: Option<Flag>,
    /// The worst finding about each of its values, by the name of the field.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub findings_by_field: BTreeMap<String, Flag>,
    /// Its values in base units; null where they are unknown.
    pub values: V,
    /// Some of its values over time, by the name of the field. Counters are rates per second.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub series: BTreeMap<String, Series>,
}

/// Why a row of a long table is listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RowGroup {
    /// It has a finding, or is offline.
    Findings,
    /// It is among the nearest to a limit.
    Limit,
    /// It has one of the largest consumer backlogs.
    Backlog,
    /// It is among the largest.
    Size,
    /// It is among those that use the most JetStream storage.
    Storage,
    /// It is among those with the most connections.
    Connections,
    /// It is among those that use the most memory.
    Memory,
    /// It is among those with the most pending bytes.
    Pending,
    /// It is among those with the highest round-trip time.
    Rtt,
    /// It is among those with the most errors.
    Errors,
    /// It is first in a table in which nothing stands out.
    First,
    /// It follows the rows that are shown at first.
    #[serde(other)]
    Folded,
}

/// A finding that marks a row, a value or a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Flag {
    /// Id of the finding.
    pub id: String,
    /// Its severity in the epoch shown, or the worst that it had if it was resolved by then.
    pub severity: Severity,
    /// Whether it is unresolved in the epoch shown.
    pub open: bool,
}
