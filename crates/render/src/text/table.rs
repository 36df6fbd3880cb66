//! Tables whose columns line up. Columns that do not fit are named below.

use std::collections::BTreeSet;

use super::canvas::{COLUMNS, Canvas, Tone};
use nats_hindsight_analyzer::plain;

/// Columns of the widest cell.
const WIDEST: usize = 24;
/// Columns of the widest cell that must not be cut.
const WIDEST_WHOLE: usize = 32;
/// Columns to which a wide cell shrinks if not everything fits.
const NARROW: usize = 14;
/// Columns to which an id shrinks if not everything fits even so. The columns behind it say more.
const NARROWEST: usize = 9;
/// Spaces between columns.
const BETWEEN: usize = 2;

/// A table under construction; all its columns have the same number of cells.
#[derive(Default)]
pub(super) struct Table {
    columns: Vec<Column>,
}

struct Column {
    head: String,
    cells: Vec<String>,
    width: usize,
    /// The least width at which different cells still look different.
    distinct: usize,
}

impl Column {
    /// Whether its cells must not be cut: a part of a time or a reason says nothing.
    fn is_uncut(&self) -> bool {
        matches!(self.head.as_str(), "time" | "reason")
    }

    /// The width of the column when it is as narrow as it can be.
    fn least(&self) -> usize {
        let least = match self.head.as_str() {
            _ if self.is_uncut() => self.width,
            "id" => NARROWEST,
            _ => NARROW,
        };
        self.width.min(least.max(self.distinct))
    }
}

/// The least width from which on no two cells are cut to the same text.
fn distinct(cells: &[String], widest: usize) -> usize {
    let different =
        |width| cells.iter().map(|cell| plain::cut(cell, width)).collect::<BTreeSet<_>>().len();
    let all = different(widest);
    match (NARROWEST..=WIDEST_WHOLE.min(widest)).rev().find(|width| different(*width) < all) {
        Some(WIDEST_WHOLE) => widest,
        too_narrow => too_narrow.map_or(0, |width| width + 1),
    }
}

impl Table {
    /// Adds a column on the right.
    pub(super) fn column(&mut self, head: &str, cells: Vec<String>) {
        let widest = cells.iter().map(|cell| plain::width(cell)).max().unwrap_or(0);
        let distinct = distinct(&cells, widest);
        let mut column = Column { head: head.to_owned(), cells, width: 0, distinct };
        let most = if column.is_uncut() { WIDEST_WHOLE } else { WIDEST };
        column.width = widest.max(plain::width(head)).min(most.max(distinct));
        self.columns.push(column);
    }

    /// Draws the columns that fit, and names the others.
    pub(super) fn draw(mut self, canvas: &mut Canvas, indent: usize) {
        let room = COLUMNS.saturating_sub(indent);
        let mut left_out = Vec::new();
        while self.columns.len() > 1 && self.least() > room {
            left_out.extend(self.columns.pop().map(|column| column.head));
        }
        left_out.reverse();
        self.shrink(room);
        if self.columns.len() > 1 {
            canvas.line(indent, &[(Tone::Faint, &self.line(|column| &column.head))]);
        }
        let rows = self.columns.first().map_or(0, |column| column.cells.len());
        for row in 0..rows {
            let text = self.line(|column| column.cells.get(row).map_or("", String::as_str));
            if plain::width(text.trim_end()) > room {
                canvas.paragraph(indent, &text);
            } else {
                canvas.line(indent, &[(Tone::Plain, text.trim_end())]);
            }
        }
        if !left_out.is_empty() {
            let more = format!("… in the JSON report only: {}", left_out.join(", "));
            canvas.line(indent, &[(Tone::Faint, &more)]);
        }
    }

    /// The width of the table when all columns are as narrow as they can be.
    fn least(&self) -> usize {
        let columns = self.columns.iter().map(|column| column.least() + BETWEEN);
        columns.sum::<usize>().saturating_sub(BETWEEN)
    }

    /// Narrows wide columns until all fit or none is wide. Ids come first, because a part of an id is
    /// enough to find it, then the widest.
    fn shrink(&mut self, room: usize) {
        let total = |columns: &[Column]| -> usize {
            columns.iter().map(|column| column.width + BETWEEN).sum::<usize>()
        };
        while total(&self.columns) > room + BETWEEN {
            let wide = self
                .columns
                .iter_mut()
                .filter(|column| column.width > NARROW.max(column.distinct) && !column.is_uncut());
            match wide.max_by_key(|column| (column.head == "id", column.width)) {
                Some(column) => column.width = NARROW.max(column.distinct),
                None => break,
            }
        }
        let lacking = total(&self.columns).saturating_sub(room + BETWEEN);
        let id = self.columns.iter_mut().find(|column| column.head == "id");
        // Narrow the id further only if everything fits then.
        if let Some(id) = id.filter(|id| lacking > 0 && id.width >= id.least() + lacking) {
            id.width = id.least();
        }
    }

    fn line<'a>(&'a self, cell: impl Fn(&'a Column) -> &'a str) -> String {
        let cells: Vec<String> =
            self.columns.iter().map(|column| plain::pad(cell(column), column.width)).collect();
        cells.join(&" ".repeat(BETWEEN))
    }
}
