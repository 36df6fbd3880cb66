//! Takes a table apart, whether it is drawn with box characters, in ASCII or in Markdown.

use std::borrow::Cow;

use super::MAX_ROWS;
use super::field::Field;
use super::lines::{Line, Lines, is_elision, is_one_of, squeezed};
use super::names;
use super::note::without_note;
use super::output::Output;
use super::prompt::Recent;
use crate::reading::{Node, RemarkKind};

const BARS: [char; 4] = ['│', '|', '║', '┃'];
const TOPS: [char; 4] = ['╭', '┌', '╔', '┏'];
const BOTTOMS: [char; 4] = ['╰', '└', '╚', '┗'];

/// No table of the tool has that many columns.
const MAX_CELLS: usize = 32;

/// A table that is read.
pub(super) struct Report {
    pub(super) command: &'static str,
    /// The columns by which it is recognised.
    pub(super) columns: &'static [&'static str],
    /// Reads it. The lines after it may hold more tables of the same command.
    pub(super) read: fn(&Table<'_>, &mut Lines<'_>, &Recent<'_>, &mut Output),
}

impl Report {
    pub(super) fn fits(&self, table: &Table<'_>) -> bool {
        self.columns.iter().all(|names| table.column(names).is_some())
    }

    pub(super) fn run(
        &self,
        mut table: Table<'_>,
        lines: &mut Lines<'_>,
        recent: &Recent<'_>,
        out: &mut Output,
    ) {
        table.remark_on_damage(self.command, out);
        table.number_servers();
        (self.read)(&table, lines, recent, out);
    }

    /// The next output, if it is this table. Then `lines` moves to its end.
    pub(super) fn take<'a>(&self, lines: &mut Lines<'a>, out: &mut Output) -> Option<Table<'a>> {
        let mut end = *lines;
        let mut table = Table::take(*lines, &mut end).filter(|table| self.fits(table))?;
        table.remark_on_damage(self.command, out);
        table.number_servers();
        *lines = end;
        Some(table)
    }
}

#[derive(Default)]
pub(super) struct Table<'a> {
    pub(super) line: u32,
    pub(super) title: String,
    /// The further lines of a title that is wider than its table.
    title_rest: String,
    /// The first row with several cells. Lists of names have no header, so it holds names there.
    pub(super) header: Vec<Cow<'a, str>>,
    pub(super) rows: Vec<Row<'a>>,
    /// It has borders that Markdown does not have.
    pub(super) is_drawn: bool,
    /// The first line at which rows are missing or cut off.
    damage: Option<u32>,
    /// The first line beyond the limits.
    beyond: Option<u32>,
}

pub(super) struct Row<'a> {
    pub(super) line: u32,
    /// Fewer than the header has if the row is cut off.
    pub(super) cells: Vec<Cow<'a, str>>,
    /// Rows are missing above it, so an empty cell does not repeat the row before.
    pub(super) after_gap: bool,
}

fn is_box(c: char) -> bool {
    ('\u{2500}'..='\u{257f}').contains(&c)
}

fn is_rule(text: &str) -> bool {
    text.starts_with(|c| is_box(c) || c == '+' || c == '|')
        && text.contains(['-', '─', '═', '━'])
        && text.chars().all(|c| is_box(c) || "+-=|: ≈~".contains(c))
}

/// Whether a line can be part of a table.
pub(super) fn is_part(text: &str) -> bool {
    text.starts_with(BARS) || is_rule(text)
}

/// A row without the note after its right border.
fn without_margin(text: &str) -> &str {
    let row = text.trim_end_matches(|c| !BARS.contains(&c));
    let is_noted = row.len() > 3 && without_note(text).len() <= row.len();
    if is_noted { row } else { text }
}

/// The whole cells of a row, and whether the row has its right border.
fn cells(line: Line<'_>) -> Option<(Vec<Cow<'_, str>>, bool)> {
    let bar = line.text.chars().next().filter(|c| BARS.contains(c))?;
    let mut cells: Vec<_> =
        line.text.split(bar).skip(1).take(MAX_CELLS).map(|cell| squeezed(cell.trim())).collect();
    let is_closed =
        cells.pop().is_some_and(|rest| rest.is_empty()) && !line.too_long && !line.unfinished;
    Some((cells, is_closed))
}

impl<'a> Table<'a> {
    /// The table that begins with the next line of `from`. If there is one, `end` moves to its end.
    pub(super) fn take(from: Lines<'a>, end: &mut Lines<'a>) -> Option<Self> {
        let mut lines = from;
        let mut next = Some(lines.next().filter(|line| is_part(line.text))?);
        let mut table = Self { line: next?.number, ..Self::default() };
        let (mut after_rule, mut after_gap, mut last) = (false, false, table.line);
        while let Some(line) = next {
            let line = Line { text: without_margin(line.text), ..line };
            let has_begun = line.number > table.line;
            if is_rule(line.text) {
                let is_top = line.text.starts_with(TOPS) || (after_rule && !table.rows.is_empty());
                if has_begun && is_top && !line.text.starts_with(BOTTOMS) {
                    break;
                }
                table.is_drawn |= !line.text.starts_with('|');
                after_rule = true;
            } else if has_begun && is_elision(line.text) {
                after_gap = true;
                table.damage.get_or_insert(line.number);
            } else if let Some((cells, is_closed)) = cells(line) {
                // The borders between two tables may be among the lines that are missing.
                let is_foreign = match cells.len() {
                    1 => after_gap || (after_rule && !table.header.is_empty()),
                    count => after_gap && !table.header.is_empty() && count != table.header.len(),
                };
                if has_begun && ((is_closed && is_foreign) || table.ends_before(&cells, lines)) {
                    break;
                }
                table.is_drawn |= !line.text.starts_with('|');
                if !after_rule && !after_gap && table.is_in_title() && cells.len() == 1 {
                    table.title_rest.push_str(&cells[0]);
                } else {
                    after_gap = !table.add(line, cells, is_closed, after_gap);
                }
                after_rule = false;
            } else if !line.text.ends_with(|c| is_box(c) || c == '|' || c == '+') {
                // Otherwise it is the rest of a line that a terminal wrapped.
                break;
            }
            (*end, last) = (lines, line.number);
            if line.text.starts_with(BOTTOMS) {
                return Some(table);
            }
            next = lines.next_near();
        }
        // Only ASCII has no special last line.
        let is_ascii = { from }.next().is_some_and(|line| line.text.starts_with(['+', '|']));
        if table.is_drawn && !(is_ascii && after_rule && !table.rows.is_empty()) {
            table.damage.get_or_insert(last);
        }
        Some(table)
    }

    fn is_in_title(&self) -> bool {
        self.is_drawn && !self.title.is_empty() && self.header.is_empty() && self.rows.is_empty()
    }

    /// Whether it has this title, which the tool wraps at any letter.
    pub(super) fn is_titled(&self, title: &str) -> bool {
        let own = self.title.chars().chain(self.title_rest.chars());
        own.filter(|c| *c != ' ').eq(title.chars().filter(|c| *c != ' '))
    }

    /// Whether a row is the header of the next table in Markdown, which has no borders between tables.
    fn ends_before(&self, cells: &[Cow<'_, str>], mut after: Lines<'_>) -> bool {
        !self.is_drawn
            && !self.header.is_empty()
            && cells.len() > 1
            && after.next().is_some_and(|line| line.text.starts_with('|') && is_rule(line.text))
    }

    /// Adds a title, the header or a row, and returns whether it could.
    fn add(
        &mut self,
        line: Line<'a>,
        cells: Vec<Cow<'a, str>>,
        is_closed: bool,
        after_gap: bool,
    ) -> bool {
        if line.too_long || self.rows.len() >= MAX_ROWS {
            self.beyond.get_or_insert(line.number);
            return false;
        }
        if self.header.is_empty() && cells.len() > 1 {
            self.header = cells;
        } else if self.header.is_empty() {
            // After the title, single cells are a list of names.

            match cells.first() {
                Some(cell) if self.title.is_empty() => self.title = cell.to_string(),
                _ if cells.is_empty() => {}
                _ => self.rows.push(Row { line: line.number, cells, after_gap }),
            }
        } else {
            let is_whole = cells.len() == self.header.len();
            if !is_whole || !line.text.ends_with(BARS) {
                self.damage.get_or_insert(line.number);
            }
            // With a cell too many or too few, nothing tells which column a value is in.
            if !is_whole && (is_closed || cells.len() > self.header.len()) {
                return false;
            }
            if cells != self.header {
                self.rows.push(Row { line: line.number, cells, after_gap });
            }
        }
        true
    }

    /// Tells rows of servers with blanked names apart. The leader comes first and members that are not current last,
    /// so that the numbers in the meta group match those in the summary, which lacks servers that are down.
    fn number_servers(&mut self) {
        let has_servers = self.column("Conns|Leader").is_some();
        let column = self.column("Server|Connection Name");
        let Some(column) = column.or_else(|| self.column("Name").filter(|_| has_servers)) else {
            return;
        };
        let cells: Vec<&str> =
            self.rows.iter().map(|row| row.cells.get(column).map_or("", |cell| cell)).collect();
        let marked = names::unmarked(&cells);
        let mut order: Vec<usize> = (0..cells.len()).collect();
        order.sort_by_key(|&at| {
            let cell = |name| self.cell(&self.rows[at], name);
            let leads = marked[at].1 == "*" || matches!(cell("Leader"), Some("yes" | "true"));
            (!leads, cell("Current") == Some("false"))
        });
        let mut numbered: Vec<String> = order.iter().map(|&at| marked[at].0.to_owned()).collect();
        names::number(&mut numbered);
        for (name, &at) in numbered.iter_mut().zip(&order) {
            name.push_str(marked[at].1);
        }
        for (name, at) in numbered.into_iter().zip(order) {
            if let Some(cell) = self.rows[at].cells.get_mut(column) {
                *cell = name.into();
            }
        }
    }

    /// Whether no row is missing.
    pub(super) fn is_whole(&self) -> bool {
        self.damage.is_none() && self.beyond.is_none()
    }

    fn remark_on_damage(&self, command: &str, out: &mut Output) {
        if let Some(line) = self.beyond {
            out.beyond_limits(command, line);
        }
        if let Some(line) = self.damage {
            self.remark_on_row(command, line, out);
        }
    }

    /// Says that a row is missing or cannot be read.
    pub(super) fn remark_on_row(&self, command: &str, line: u32, out: &mut Output) {
        let text = format!(
            "The table of `{command}` at line {} is cut off or altered, so only its intact cells are read. Redirect \
             the output to a file, and send that.",
            self.line
        );
        out.remark(RemarkKind::Partial, line, text);
    }

    fn column(&self, names: &str) -> Option<usize> {
        self.header.iter().position(|name| is_one_of(names, name))
    }

    /// The cell of a row in the column with one of these names.
    pub(super) fn cell<'r>(&self, row: &'r Row<'_>, names: &str) -> Option<&'r str> {
        row.cells.get(self.column(names)?).map(|cell| &**cell)
    }

    /// The rows that have something in a column, which leaves out totals and the rest of wrapped cells.
    pub(super) fn rows_with<'t>(
        &'t self,
        names: &'t str,
    ) -> impl Iterator<Item = (&'t Row<'a>, &'t str)> {
        let filled =
            move |row| self.cell(row, names).filter(|cell| !cell.is_empty() && !is_elision(cell));
        self.rows.iter().filter_map(move |row| Some((row, filled(row)?)))
    }

    /// The values of a row as an open document.
    pub(super) fn document(
        &self,
        row: &Row<'_>,
        fields: &[Field],
        command: &str,
        out: &mut Output,
    ) -> Node {
        let mut node = Node::object(row.line, true);
        for field in fields {
            let cell = self.cell(row, field.names);
            if cell.is_some_and(|cell| {
                let mut apply = |text| field.apply(&mut node, text, row.line);
                apply(cell).or_else(|| apply(without_note(cell))).is_none() && !cell.is_empty()
            }) {
                self.remark_on_row(command, row.line, out);
            }
        }
        node
    }
}
