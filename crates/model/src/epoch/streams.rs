//! Records of streams, as servers report them.

use std::sync::Arc;

use smol_str::SmolStr;

use super::ServerIdentity;
use crate::rows::tables::{Account, JetStream, Stream};
use crate::rows::{Row, RowData, TableKind};

/// The streams in one reply to JSZ, or in one file of an archive.
#[derive(Clone, Debug)]
pub struct JszRecord {
    /// The server that reports them. Its id is empty if an archive knows only the name.
    pub server: Arc<ServerIdentity>,
    /// JetStream domain: empty if the server has none, `None` if it is unknown.
    pub domain: Option<SmolStr>,
    /// Whether an archive names the server and not the reply itself, as for its files with one
    /// stream each.
    pub filed: bool,
    /// Microseconds from the start of the epoch to the arrival.
    pub arrival_us: u64,
    /// How many streams it has.
    pub streams: u64,
    /// Whether its streams are from the JetStream API, which does not show that they are all.
    pub from_api: bool,
    /// The rows of the reply.
    pub(crate) rows: Arc<RowData>,
}

impl JszRecord {
    /// The rows of its streams.
    #[doc(hidden)]
    pub fn rows(&self) -> impl Iterator<Item = Row<'_, Stream>> {
        let whole = Row::<JetStream>::of_reply(TableKind::JetStream, &self.rows);
        whole.below::<Account>().flat_map(|account| account.below())
    }
}
