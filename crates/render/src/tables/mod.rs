//! The layout of the tables of a report: columns, and the content of every cell. The terminal and the page only draw
//! it. All text is as recorded, so each output has to escape it.

mod accounts;
mod cell;
mod clients;
mod csv;
mod grid;
mod servers;
mod streams;

use nats_hindsight_analyzer::report::{Flag, Sentence, Subject, Tables};

pub(crate) use cell::replicas;
pub use cell::{Cell, replica_state};
pub use csv::csv;

/// One of the tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kind {
    /// Servers.
    Servers,
    /// Streams. On a page, their top consumers are nested under them.
    Streams,
    /// Consumers.
    Consumers,
    /// Accounts.
    Accounts,
    /// Client connections.
    Connections,
    /// Services.
    Services,
}

impl Kind {
    /// The tables of a page, in order.
    pub const ON_PAGE: [Self; 5] =
        [Self::Servers, Self::Streams, Self::Accounts, Self::Connections, Self::Services];

    /// Its name in the report and for `hindsight show`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Servers => "servers",
            Self::Streams => "streams",
            Self::Consumers => "consumers",
            Self::Accounts => "accounts",
            Self::Connections => "connections",
            Self::Services => "services",
        }
    }
}

/// Where a table is drawn. A page has room for more columns and longer headings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Medium {
    /// A terminal, with the headings of the `nats` tool.
    Terminal,
    /// An HTML page.
    Page,
}

/// A table, ready to be drawn.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Grid<'a> {
    /// Which table it is.
    pub kind: Kind,
    /// What it lists, such as `5 streams in account APP`.
    pub caption: Sentence,
    /// What the star in a cell means, such as `meta leader`; `None` if no cell has one.
    pub star: Option<&'static str>,
    /// Its columns. Those in which no row has anything to say are left out.
    pub columns: Vec<Column>,
    /// Its rows, the folded ones last.
    pub lines: Vec<Line<'a>>,
    /// Sums up all rows that are folded or not listed; `None` if there are none.
    pub rest: Option<String>,
    /// Number of rows that the report does not list.
    pub unlisted: usize,
}

/// A column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Column {
    /// Its heading.
    pub heading: &'static str,
    /// Whether its cells are aligned to the right, as numbers are.
    pub right: bool,
}

/// A row.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Line<'a> {
    /// What it is about.
    pub subject: &'a Subject,
    /// The heading of the group that begins with this row, such as `Nearest to a limit`.
    pub heading: Option<&'static str>,
    /// The finding that marks it.
    pub finding: Option<&'a Flag>,
    /// Whether a page folds it away.
    pub folded: bool,
    /// Whether it is a consumer under its stream.
    pub nested: bool,
    /// One cell for each column.
    pub cells: Vec<Cell<'a>>,
}

/// Lays out a table. There is none if the input has no data for it, or if it would be empty on a page.
pub fn layout(tables: &Tables, kind: Kind, medium: Medium) -> Option<Grid<'_>> {
    let grid = match kind {
        Kind::Servers => servers::servers(tables.servers.as_ref()?, medium),
        Kind::Streams => streams::streams(tables.streams.as_ref()?, medium),
        Kind::Consumers => streams::consumers(tables.consumers.as_ref()?, medium),
        Kind::Accounts => accounts::accounts(tables.accounts.as_ref()?, medium),
        Kind::Connections => clients::connections(tables.connections.as_ref()?, medium),
        Kind::Services => clients::services(tables.services.as_ref()?, medium),
    };
    (medium == Medium::Terminal || !grid.lines.is_empty()).then_some(grid)
}
