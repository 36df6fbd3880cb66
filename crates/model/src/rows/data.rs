//! How the rows of a reply are stored.
//!
//! A row is a few numbers in one list, its slots:
//!
//! ```text
//! next row of its list │ row that it stands in │ a cell for each column │ first row of each of its lists
//! ```
//!
//! The row of the whole reply begins at 0, and cell 0 is absent. So 0 in a slot means that there is nothing. Rows
//! that follow each other share the cells in which they agree, which for streams are most.

use std::sync::Arc;

use super::cell::Cell;
use super::layout::Layout;

/// The rows of a reply. Threads read it while others count references to it, so it has a cache line of its own.
#[derive(Debug)]
#[repr(align(64))]
pub(crate) struct RowData {
    pub(super) layout: Arc<Layout>,
    pub(super) slots: Box<[u32]>,
    pub(super) cells: Box<[Cell]>,
}

impl RowData {
    #[inline]
    pub(super) fn slot(&self, row: u32, slot: usize) -> u32 {
        self.slots[row as usize + slot]
    }
}
