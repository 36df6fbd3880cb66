//! Findings as comma-separated values, for spreadsheets.

use super::row::{FIELDS, rows};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Report;

/// One line per finding, after a line with the names of the fields.
pub fn render(report: &Report) -> String {
    let names = FIELDS.map(str::to_owned);
    let rows = rows(report).map(|row| row.values());
    std::iter::once(names).chain(rows).map(|row| line(&row)).collect()
}

pub(crate) fn line(cells: &[String]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| quoted(cell)).collect();
    format!("{}\r\n", cells.join(","))
}

/// A cell that no spreadsheet takes for a formula. Those begin with one of these characters, also
/// behind spaces; an apostrophe in front makes them text. Control characters are escaped.
pub fn quoted(cell: &str) -> String {
    let cell = plain::shown(cell);
    let is_formula =
        cell.trim_start().starts_with(['=', '+', '-', '@', '\t', '\r', '＝', '＋', '－', '＠']);
    let guard = if is_formula { "'" } else { "" };
    format!("\"{guard}{}\"", cell.replace('"', "\"\""))
}

#[cfg(test)]
mod tests {
    use super::quoted;

    #[test]
    fn no_cell_is_a_formula() {
        assert_eq!(quoted("=HYPERLINK(\"x\")"), "\"'=HYPERLINK(\"\"x\"\")\"");
        assert_eq!(quoted(" @SUM(1)"), "\"' @SUM(1)\"");
        assert_eq!(quoted("a-1"), "\"a-1\"");
    }
}
