//! Draws the ranked tables. [`crate::tables`] decides what is in each cell.

use maud::{Markup, html};

use super::inline::{name, says};
use super::measure::gauge;
use super::{Page, curve};
use crate::tables::{Cell, Column, Grid, Kind, Line, Medium, layout, replica_state};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Flag, Replica, Series};
use nats_hindsight_analyzer::words::capital;

/// Most folded rows of a table.
const FOLDED: usize = 100;
/// Text that is wider than this many characters may wrap; numbers and ordinary names do not.
const UNBROKEN: usize = 24;

/// The tables that have rows, in the order of the page.
pub(super) fn grids<'a>(page: &Page<'a>) -> Vec<Grid<'a>> {
    let Some(tables) = &page.system.tables else { return Vec::new() };
    let of = |kind| layout(tables, kind, Medium::Page).filter(says_something);
    // Consumers stand under their streams, unless the input has only them.
    let or_consumers =
        |kind| of(kind).or_else(|| of(Kind::Consumers).filter(|_| kind == Kind::Streams));
    Kind::ON_PAGE.into_iter().filter_map(or_consumers).collect()
}

/// A table of bare names says nothing.
fn says_something(grid: &Grid<'_>) -> bool {
    grid.lines.iter().any(|line| grid.columns.len() > 1 || line.finding.is_some())
}

pub(super) fn section(page: &Page<'_>, grid: &Grid<'_>) -> Markup {
    // A row is a line together with those that are nested under it.
    let rows = grid.lines.chunk_by(|_, next| next.nested);
    let (mut folded, shown): (Vec<&[Line<'_>]>, Vec<_>) = rows.partition(|row| row[0].folded);
    let listed = folded.len();
    folded.truncate(page.room.of(FOLDED));
    let rest = html! {
        @if let Some(rest) = &grid.rest { (rest) }
        @if grid.unlisted > 0 || folded.len() < listed {
            " The filter searches only the " (shown.len() + folded.len()) " on this page; "
            code { "hindsight show " (grid.kind.name()) } " lists all."
        }
    };
    html! {
        div class="table" {
            header class="title" {
                h3 { (capital(grid.kind.name())) } " "
                p class="soft" {
                    (says(&grid.caption)) (page.shown_at()) "."
                    @if let Some(star) = grid.star { " ★ is the " (star) "." }
                }
            }
            (table(page, &grid.columns, &shown))
            @if !folded.is_empty() {
                details class="more" {
                    summary { "Show the next " (folded.len()) " " span { (rest) } }
                    (table(page, &grid.columns, &folded))
                }
            } @else if grid.rest.is_some() { p class="wide soft" { (rest) } }
        }
    }
}

/// The rows that a past incident affected, as they were at its worst.
pub(super) fn worst_moment(page: &Page<'_>) -> Markup {
    let Some(tables) = &page.system.worst_moment else { return html! {} };
    let kinds = [Kind::Servers, Kind::Streams, Kind::Consumers, Kind::Accounts, Kind::Services];
    let grids = kinds.into_iter().filter_map(|kind| layout(tables, kind, Medium::Page));
    html! {
        @for grid in grids.filter(says_something) {
            @let rows: Vec<_> = grid.lines.chunks(1).take(page.room.of(FOLDED).max(1)).collect();
            div class="table worst" {
                header class="title" {
                    h3 { "Affected " (grid.kind.name()) " at the worst moment" } " "
                    p class="soft" { (says(&grid.caption)) " at " (page.time(tables.epoch)) "." }
                }
                (table(page, &grid.columns, &rows))
                @if let Some(rest) = &grid.rest { p class="wide soft" { (rest) } }
            }
        }
    }
}

/// What the cells of a column have in common.
#[derive(Clone, Copy)]
struct Style {
    right: bool,
    has_sparklines: bool,
}

fn table(page: &Page<'_>, columns: &[Column], rows: &[&[Line<'_>]]) -> Markup {
    // Folded rows are many, so they keep only their first consumer and those with a finding.
    let is_drawn =
        |(at, line): &(usize, &Line<'_>)| !line.folded || *at < 2 || line.finding.is_some();
    let style = |(at, column): (usize, &Column)| Style {
        // The first column names the row, also if it is a number.
        right: column.right && at > 0,
        has_sparklines: rows
            .iter()
            .any(|row| row.iter().any(|line| series(page, line, &line.cells[at]).is_some())),
    };
    let styles: Vec<Style> = columns.iter().enumerate().map(style).collect();
    html! {
        div class="scroll" {
            table {
                thead { tr { td {} @for (column, style) in columns.iter().zip(&styles) { th class=[style.right.then_some("r")] { (column.heading) } } } }
                @for row in rows {
                    @if let Some(heading) = row[0].heading {
                        tbody class="group" { tr { td {} th colspan=(columns.len()) { (heading) } } }
                    }
                    tbody { @for (_, one) in row.iter().enumerate().filter(is_drawn) { (line(page, &styles, one)) } }
                }
            }
        }
    }
}

fn line(page: &Page<'_>, styles: &[Style], line: &Line<'_>) -> Markup {
    html! {
        tr class=[line.nested.then_some("nested")] {
            td { @if let Some(flag) = line.finding { (page.flag(flag)) } }
            @for (at, (style, one)) in styles.iter().zip(&line.cells).enumerate() {
                @let series = series(page, line, one);
                td class=[class(*style, one, series.is_some())] {
                    @if line.nested && at == 0 { small { "└ " } }
                    (cell(page, one, series))
                }
            }
        }
    }
}

/// The series of a cell, if it gets a sparkline. A line along zero tells nothing that the number does not.
fn series<'a>(page: &Page<'_>, line: &Line<'_>, cell: &Cell<'a>) -> Option<&'a Series> {
    let series = cell.series.filter(|_| !line.folded && !page.axis.is_moment());
    series.filter(|series| curve::values(series).any(|value| value != 0.0))
}

/// `r` is aligned to the right, `s` leaves the space of a sparkline, `q` is quiet, `w` wraps, and `f` is what a
/// finding is about.
fn class(style: Style, cell: &Cell<'_>, has_sparkline: bool) -> Option<String> {
    let all = [
        ("r", style.right),
        ("s", style.right && style.has_sparklines && !has_sparkline),
        ("q", cell.quiet),
        ("w", plain::width(&cell.text) > UNBROKEN),
        ("f", cell.finding.is_some_and(|flag| flag.open) && cell.replicas.is_empty()),
    ];
    let all: Vec<&str> = all.into_iter().filter(|(_, is)| *is).map(|(class, _)| class).collect();
    (!all.is_empty()).then(|| all.join(" "))
}

fn cell(page: &Page<'_>, cell: &Cell<'_>, series: Option<&Series>) -> Markup {
    let word = cell.finding.map_or("ink", |flag| flag.severity.as_str());
    html! {
        @if let Some(percent) = cell.percent { (gauge(percent as f64 / 100.0, "64", word)) }
        (name(&cell.text))
        @if cell.star { " ★" }
        @if !cell.note.is_empty() { " " small { (name(&cell.note)) } }
        @if let Some(series) = series { (curve::sparkline(series, word, &page.axis)) }
        @for one in cell.replicas { (replica(one, cell.finding)) " " }
    }
}

fn replica(replica: &Replica, finding: Option<&Flag>) -> Markup {
    let state = replica_state(replica);
    let behind = finding.map_or("behind", |flag| flag.severity.as_str());
    let class = if replica.leader { Some("leader") } else { state.is_some().then_some(behind) };
    html! {
        span class=[class] {
            (name(&replica.server))
            @if replica.leader { " ★" }
            @if let Some(state) = state { " (" (state) ")" }
        }
    }
}
