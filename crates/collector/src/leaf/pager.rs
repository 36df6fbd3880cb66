//! Sizes the pages of a list of connections that crosses a leaf connection.
//!
//! A probe without subscriptions shows how many each connection has, and what the rest of a row
//! costs. Only a real page shows how long subjects are, so the first pages are the most careful.

use super::estimate::ENVELOPE;
use crate::peek::RowSizes;
use crate::table::CONNECTIONS_PER_PAGE;

/// Bytes of a row without subscriptions until some are measured. Name and JWT of a client arrive in
/// one protocol line, which `max_control_line` limits to this by default.
const ROW: u64 = 4096;

/// Bytes of a subject until some are measured: on a page of several rows, and in a row by itself.
const UNMEASURED_SUBJECT: (u64, u64) = (1024, 256);

/// Bytes of a subject at least, because the next client may have longer ones than the last.
const SUBJECT: u64 = 128;

/// A page with fewer subjects says little about their length.
const SAMPLE: u64 = 100;

/// If connections close between the probe and the request, later rows move onto the page. A page
/// still fits after this many.
const SHIFT: usize = 2;

/// What to do with the rows at the start of a probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Step {
    /// Leave out this many, because not even one of them fits.
    Skip(u64),
    /// Ask for a page with this limit.
    Ask(u64),
}

/// Plans the pages of one list.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pager {
    /// Bytes for rows.
    room: u64,
    /// Measured bytes of a row without subscriptions, with a margin.
    row: Option<u64>,
    /// Measured bytes of a subject, with a margin.
    subject: Option<u64>,
}

impl Pager {
    pub(crate) fn new(limit: u64) -> Self {
        Self { room: limit.saturating_sub(ENVELOPE), row: None, subject: None }
    }

    /// How many rows without subscriptions are safe to ask for.
    pub(crate) fn probe_rows(&self) -> u64 {
        let row = self.row.map_or(ROW, |row| (row * 2).max(ROW / 8));
        (self.room / row).clamp(SHIFT as u64 + 1, CONNECTIONS_PER_PAGE)
    }

    /// Notes the size of a probe.
    pub(crate) fn measured_rows(&mut self, probe: &RowSizes) {
        let row = probe.bytes.checked_div(probe.subscriptions.len() as u64);
        self.row = self.row.max(row.map(|row| row + row / 2 + 1));
    }

    /// Notes the size of a page with this many subjects.
    pub(crate) fn measured_subjects(&mut self, subjects: u64, bytes: u64) {
        if subjects >= SAMPLE {
            self.subject = self.subject.max(Some((bytes / subjects * 3 / 2).max(SUBJECT)));
        }
    }

    /// The next step after a probe for `asked` rows. `open` is set for open connections, whose
    /// rows move towards the start of the list.
    pub(crate) fn step(&self, subscriptions: &[u64], asked: u64, open: bool) -> Step {
        let shift = if open { SHIFT } else { 0 };
        let is_last = (subscriptions.len() as u64) < asked;
        // The rows behind a full probe are unknown, so its last rows wait for the next one.
        let known = subscriptions.len().saturating_sub(if is_last { 0 } else { shift });
        let fits = |from: usize, rows: usize| {
            (from..=from + shift).all(|from| {
                let page = subscriptions.iter().skip(from).take(rows);
                self.bytes(page, rows == 1) <= self.room
            })
        };
        let skipped = (0..known).take_while(|from| !fits(*from, 1)).count();
        if skipped > 0 {
            return Step::Skip(skipped as u64);
        }
        let rows = (1..=known).take_while(|rows| fits(0, *rows)).count();
        // A list ends with a page that is not full.
        Step::Ask(if is_last && rows == known { asked } else { rows.max(1) as u64 })
    }

    fn bytes<'a>(&self, page: impl Iterator<Item = &'a u64>, alone: bool) -> u64 {
        let unmeasured = if alone { UNMEASURED_SUBJECT.1 } else { UNMEASURED_SUBJECT.0 };
        let (row, subject) = (self.row.unwrap_or(ROW), self.subject.unwrap_or(unmeasured));
        let each = page.map(|subjects| subjects.saturating_mul(subject).saturating_add(row));
        each.fold(0, u64::saturating_add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_grow_once_subjects_are_measured() {
        let mut pager = Pager::new(1 << 20);
        let rows = [1600; 40];
        assert_eq!(pager.step(&rows, 255, true), Step::Ask(1));
        pager.measured_subjects(1600, 35_000);
        assert_eq!(pager.step(&rows, 255, true), Step::Ask(5));
        pager.measured_subjects(1600, 400_000);
        assert_eq!(pager.step(&rows, 255, true), Step::Ask(1));
    }

    #[test]
    fn a_short_list_is_one_page() {
        let pager = Pager::new(64 << 10);
        assert_eq!(pager.step(&[], 15, true), Step::Ask(15));
        assert_eq!(pager.step(&[3, 9, 1], 15, true), Step::Ask(15));
    }

    #[test]
    fn a_row_that_cannot_fit_is_left_out_with_those_it_could_replace() {
        let pager = Pager::new(64 << 10);
        let rows = [1, 1, 1, 1, u64::MAX, 1];
        assert_eq!(pager.step(&rows, 15, true), Step::Ask(2));
        assert_eq!(pager.step(&rows[2..], 15, true), Step::Skip(3));
        assert_eq!(pager.step(&rows, 15, false), Step::Ask(4));
    }
}
