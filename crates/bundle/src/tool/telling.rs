//! Looks ahead for a label that only the tool prints. Other programs print `Name:` and `State:` too, and trying all
//! layouts on each such line would be slow.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use super::LAYOUTS;
use super::lines::{Lines, is_one_of, plain};
use super::value::size;

/// How many lines ahead it looks, blank ones included.
const REACH: u32 = 128;

static LABELS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let fields =
        LAYOUTS.iter().flat_map(|layout| layout.sections).flat_map(|section| section.fields);
    let names = fields.filter(|field| field.is_telling).flat_map(|field| field.names.split('|'));
    names.map(str::to_ascii_lowercase).collect()
});

/// Whether a label of a field that is marked as telling has a value that proves it.
pub(super) fn is_proof(label: &str, value: &str) -> bool {
    if is_one_of("Storage|Memory", label) {
        return value
            .split_once(" of ")
            .is_some_and(|(used, _)| used.ends_with('B') && size(used.trim_start()).is_some());
    }
    !label.eq_ignore_ascii_case("Replica") || value.contains(" seen")
}

/// Remembers how far it has looked, so that it looks at each line once.
#[derive(Default)]
pub(super) struct Lookout<'a> {
    ahead: Option<Lines<'a>>,
    /// The last line that it looked at.
    reached: u32,
    /// The last line with a telling label.
    found: u32,
}

impl<'a> Lookout<'a> {
    /// Whether a telling label is near the next line of `from`, which has this number.
    pub(super) fn sees_label(&mut self, from: Lines<'a>, number: u32) -> bool {
        let mut lines = self.ahead.filter(|_| self.reached >= number).unwrap_or(from);
        while self.found < number && self.reached < number.saturating_add(REACH) {
            let Some(line) = lines.next() else { break };
            self.reached = line.number;
            let is_telling = |(label, value): (&str, &str)| {
                LABELS.contains(&label.trim_end().to_ascii_lowercase()) && is_proof(label, value)
            };
            if plain(line.text).split_once(':').is_some_and(is_telling) {
                self.found = line.number;
            }
        }
        self.ahead = Some(lines);
        self.found >= number
    }
}
