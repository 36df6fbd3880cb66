//! Rows: what servers report of themselves, of streams and of consumers, column by column.
//!
//! A column is declared once, in the file of its table: its name, its type, where in the reply it
//! stands, and what it means if a server leaves it out. Only the columns that selected checks name
//! are read. A row knows where each of its values stands, so evidence follows from the column.
//!
//! ```text
//! columns of the selected checks ─► layout ─► reader ─► rows of a reply ─► row of a check
//! ```

mod cell;
mod column;
mod data;
mod duration;
#[doc(hidden)]
pub mod holds;
mod labels;
mod layout;
mod read;
#[cfg(test)]
mod releases;
mod row;
mod since;
pub mod tables;
#[cfg(test)]
mod tests;
mod texts;

use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Body;

pub use cell::{Absent, Cell, Names, Shape, Type, Value};
#[doc(hidden)]
pub use column::ColumnUnit;
pub use column::{Column, Declared, Role, Table, TableKind};
pub(crate) use data::RowData;
pub use duration::span;
pub use holds::Holds;
pub use labels::Labels;
pub use layout::Layout;
#[doc(hidden)]
pub use read::UNKNOWN_BLOCK;
pub(crate) use read::{Quota, ReadReply};
pub(crate) use row::ReplyRows;
pub use row::{AnyTable, KeptRow, Missing, Row, Scope, entry, field};
pub use since::Since;

/// Reads the wanted rows of a reply. There are none if nothing is wanted of its endpoint, or if the
/// server refused.
pub(crate) fn read<'a>(
    endpoint: &Endpoint,
    body: &Body<'a>,
    bare: bool,
    layout: &Arc<Layout>,
    quota: &Quota,
) -> Result<ReadReply<'a>, String> {
    let Some(whole) = layout.wanted(endpoint) else { return Ok(ReadReply::default()) };
    let read = body.read(|json| read::reply(json, bare, (layout, whole), quota));
    read.map_err(|error| error.to_string())
}
