//! Keeps a page small enough for browsers and mail attachments, whatever the report holds.

use std::cell::Cell;

/// Most bytes of a page.
const BYTES: usize = 3 << 19;
/// Most curves on a page.
const CURVES: usize = 40;
/// After so many halvings, the lists of a page are as short as they get.
const HALVINGS: u32 = 10;

/// How long the lists of a page may be.
pub(super) struct Room {
    halvings: u32,
    curves: Cell<usize>,
}

impl Room {
    /// Renders a page, and renders it again with lists half as long until it fits. Every list counts what it omits.
    pub(super) fn fit(render: impl Fn(&Self) -> String) -> String {
        let mut halvings: u32 = 0;
        loop {
            // Curves belong to the first findings, so the ends of the lists go before them.
            let curves = Cell::new(CURVES >> halvings.saturating_sub(1));
            let page = render(&Self { halvings, curves });
            if page.len() <= BYTES || halvings == HALVINGS {
                return page;
            }
            halvings += 1;
        }
    }

    /// Most entries of a list that has so many on an ordinary page.
    pub(super) const fn of(&self, usual: usize) -> usize {
        usual >> self.halvings
    }

    /// Whether there is room for another curve, which is then taken.
    pub(super) fn take_curve(&self) -> bool {
        self.curves.replace(self.curves.get().saturating_sub(1)) > 0
    }
}
