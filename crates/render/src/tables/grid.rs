//! Puts the cells of rows together into a grid.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::report::{RowGroup, Sentence, Subject, Table, TableRow};
use nats_hindsight_analyzer::words;

use super::cell::size;
use super::{Cell, Column, Grid, Kind, Line, Medium};

/// A column with its heading in a terminal and on a page. It is left out where its heading is empty.
pub(super) struct Heading {
    names: [&'static str; 2],
    right: bool,
}

pub(super) const fn left(terminal: &'static str, page: &'static str) -> Heading {
    Heading { names: [terminal, page], right: false }
}

pub(super) const fn right(terminal: &'static str, page: &'static str) -> Heading {
    Heading { names: [terminal, page], right: true }
}

/// The line of a row.
pub(super) fn line<'a, V>(row: &'a TableRow<V>, cells: impl Into<Vec<Cell<'a>>>) -> Line<'a> {
    Line {
        subject: &row.subject,
        heading: row.group.and_then(heading),
        finding: row.finding.as_ref(),
        folded: row.group == Some(RowGroup::Folded),
        nested: false,
        cells: cells.into(),
    }
}

const fn heading(group: RowGroup) -> Option<&'static str> {
    Some(match group {
        RowGroup::Findings => "With findings",
        RowGroup::Limit => "Nearest to a limit",
        RowGroup::Backlog => "Largest consumer backlog",
        RowGroup::Size => "Largest",
        RowGroup::Storage => "Most storage",
        RowGroup::Connections => "Most connections",
        RowGroup::Memory => "Most memory",
        RowGroup::Pending => "Most pending bytes",
        RowGroup::Rtt => "Highest RTT",
        RowGroup::Errors => "Most errors",
        _ => return None,
    })
}

/// The grid of lines that have one cell for each heading.
pub(super) fn grid<'a, V>(
    (kind, medium): (Kind, Medium),
    table: &Table<V>,
    headings: &[Heading],
    mut lines: Vec<Line<'a>>,
) -> Grid<'a> {
    // A terminal shows a column of unknown values, because its reader asked for this very table.
    let says_nothing =
        |cell: &Cell<'_>| cell.is_blank() || (medium == Medium::Page && cell.is_unknown());
    let is_kept = |(at, heading): (usize, &Heading)| {
        !heading.names[medium as usize].is_empty()
            && lines.iter().any(|line| !says_nothing(&line.cells[at]))
    };
    let kept: Vec<bool> = headings.iter().enumerate().map(is_kept).collect();
    let mut group = None;
    for line in &mut lines {
        let mut kept = kept.iter();
        line.cells.retain(|_| kept.next() == Some(&true));
        if !line.nested && std::mem::replace(&mut group, line.heading) == line.heading {
            line.heading = None;
        }
    }
    let columns = headings.iter().zip(kept).filter(|(_, kept)| *kept);
    let columns =
        columns.map(|(it, _)| Column { heading: it.names[medium as usize], right: it.right });
    let mut cells = lines.iter().flat_map(|line| &line.cells);
    let has_star = cells.any(|cell| cell.star || cell.replicas.iter().any(|it| it.leader));
    Grid {
        kind,
        caption: caption(kind, table),
        star: has_star.then_some(if kind == Kind::Servers { "meta leader" } else { "leader" }),
        columns: columns.collect(),
        lines,
        rest: rest(kind, table),
        unlisted: table.total.saturating_sub(table.rows.len()),
    }
}

fn counted(kind: Kind, count: usize) -> String {
    words::quantity(count as u64, kind.name().trim_end_matches('s'), kind.name())
}

/// The account or cluster that a row belongs to.
pub(super) fn owner(subject: &Subject) -> &str {
    match subject {
        Subject::Server { cluster, .. } => cluster,
        Subject::Stream { account, .. }
        | Subject::Consumer { account, .. }
        | Subject::Service { account, .. } => account,
        _ => "",
    }
}

fn owners<V>(table: &Table<V>) -> BTreeSet<&str> {
    table.rows.iter().map(|row| owner(&row.subject)).collect()
}

/// Whether rows have to name their account or cluster, because the caption does not.
pub(super) fn owners_differ<V>(table: &Table<V>) -> bool {
    table.rows.len() < table.total || owners(table).len() > 1
}

fn caption<V>(kind: Kind, table: &Table<V>) -> Sentence {
    let bound = if table.partial { "At least " } else { "" };
    let count = Sentence::from(bound).text(&counted(kind, table.total));
    let noun = match kind {
        _ if table.rows.len() < table.total => return count,
        Kind::Accounts | Kind::Connections => return count,
        Kind::Servers => "cluster",
        Kind::Streams | Kind::Consumers | Kind::Services => "account",
    };
    let owners = owners(table);
    match owners.first() {
        Some(only) if owners.len() == 1 && !only.is_empty() => {
            count.text(&format!(" in {noun} ")).name(only)
        }
        Some(first) if !first.is_empty() => count.text(&format!(" in {} {noun}s", owners.len())),
        _ => count,
    }
}

fn rest<V>(kind: Kind, table: &Table<V>) -> Option<String> {
    let rest = Some(&table.rest).filter(|rest| rest.count > 0)?;
    let sum = |(field, sum): (&String, &u64)| match field.as_str() {
        "bytes" => format!("{} stored", size(*sum)),
        "pending" => format!("{} pending", size(*sum)),
        "unprocessed" => words::quantity(*sum, "unprocessed message", "unprocessed messages"),
        plural => words::quantity(*sum, plural.trim_end_matches('s'), plural),
    };
    let sums: Vec<String> = rest.sums.iter().rev().map(sum).collect();
    let others = counted(kind, rest.count);
    Some(match (sums.is_empty(), rest.count) {
        (true, _) => format!("Not listed: {others}."),
        (false, count) => {
            let sums = Sentence::default().list(&sums, 3, |all, sum| all.text(sum));
            format!("The other {others} {} {sums}.", if count == 1 { "has" } else { "have" })
        }
    })
}
