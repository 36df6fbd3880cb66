//! Collects the entries of a container and limits what they can unpack to together.

use std::borrow::Cow;
use std::ops::ControlFlow;

use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::json::utf8;

use super::contents::{Container, Kind};
use super::entry::{Entry, Location, Refusal};
use crate::problem::{Problem, Problems, shortened};

/// Most bytes reserved in advance for entries, and for names. A directory may claim more entries
/// than it has.
const MAX_RESERVED: u64 = 16 << 20;

/// The best ratio of deflate: a run of 258 bytes takes two bits.
const MAX_DEFLATE_RATIO: u64 = 1032;

/// An entry to be added.
#[derive(Debug)]
pub(super) struct NewEntry<'a> {
    pub(super) name: &'a [u8],
    pub(super) length: u64,
    pub(super) stored: u64,
    pub(super) crc: Option<u32>,
    pub(super) location: Location,
    pub(super) deflated: bool,
    pub(super) refused: Option<Refusal>,
}

#[derive(Debug)]
pub(super) struct Listing<'a> {
    pub(super) limits: &'a Limits,
    names: String,
    pub(super) entries: Vec<Entry>,
    problems: Problems,
    /// Bytes that all entries together may unpack to.
    pub(super) budget: u64,
}

impl<'a> Listing<'a> {
    /// An empty listing for a container with `size` bytes.
    pub(super) fn new(limits: &'a Limits, size: u64) -> Self {
        let budget = limits.min_unpacked.saturating_add(size.saturating_mul(limits.max_ratio));
        Self {
            limits,
            names: String::new(),
            entries: Vec::new(),
            problems: Problems::default(),
            budget,
        }
    }

    pub(super) fn problem(&mut self, problem: Problem) {
        self.problems.add(problem);
    }

    /// Reserves memory for the announced entries and names, so that growing lists are not copied
    /// again and again. If that fails, they grow as needed.
    pub(super) fn reserve(&mut self, entries: u64, names: u64) {
        let most = MAX_RESERVED / size_of::<Entry>() as u64;
        let entries = entries.min(most).min(self.limits.max_entries);
        let names = names.min(MAX_RESERVED).min(self.limits.max_names);
        let room = |count: u64| usize::try_from(count).unwrap_or(0);
        let _ = self.entries.try_reserve_exact(room(entries));
        let _ = self.names.try_reserve_exact(room(names));
    }

    /// Adds an entry. [`Self::finish`] decides whether it may be read.
    pub(super) fn add(&mut self, found: &NewEntry<'_>) -> ControlFlow<()> {
        let Limits { max_entries, max_entry_name, max_names, .. } = *self.limits;
        let offset = found.location.offset();
        if self.entries.len() as u64 >= max_entries {
            return self.stop(
                offset,
                &format!("more entries than limit `max_entries` allows ({max_entries})"),
            );
        }
        if (self.names.len() + found.name.len()) as u64 > max_names {
            let text =
                format!("longer names than limit `max_names` allows ({max_names} bytes in total)");
            return self.stop(offset, &text);
        }
        let name =
            utf8(found.name).map_or_else(|| String::from_utf8_lossy(found.name), Cow::Borrowed);
        if found.name.len() as u64 > max_entry_name {
            let text = format!(
                "has a name of {} bytes, limit `max_entry_name` is {max_entry_name}; it is skipped",
                found.name.len()
            );
            self.problem(Problem::new("limit", text).of(&name).at(offset));
            return ControlFlow::Continue(());
        }
        if has_unsafe_path(&name) {
            let text = "has an unsafe name: unpacking it could write outside the target folder; \
                        here it is only read, so it is used";
            self.problem(Problem::new("entry_name_hostile", text).of(&name).at(offset));
        }
        let start = self.names.len();
        self.names.push_str(&name);
        self.entries.push(Entry {
            length: found.length,
            stored: found.stored,
            crc: found.crc,
            lossy_name: matches!(name, Cow::Owned(_)),
            refused: found.refused,
            name: start..self.names.len(),
            location: found.location,
            deflated: found.deflated,
        });
        ControlFlow::Continue(())
    }

    fn stop(&mut self, offset: u64, what: &str) -> ControlFlow<()> {
        let text = format!("the archive has {what}; the rest is not read");
        self.problem(Problem::new("limit", text).at(offset));
        ControlFlow::Break(())
    }

    /// Refuses entries that share bytes with an earlier entry. `end` is where the last entry has to
    /// end.
    pub(super) fn refuse_overlaps(&mut self, end: u64) {
        let mut order: Vec<usize> = (0..self.entries.len()).collect();
        order.sort_by_key(|index| (self.entries[*index].location.offset(), *index));
        let mut reached = 0;
        for index in order {
            let entry = &mut self.entries[index];
            let offset = entry.location.offset();
            // The name is not counted: replacing invalid UTF-8 may have changed its length.
            let after = offset
                .saturating_add(super::local_header::FIXED as u64)
                .saturating_add(entry.stored);
            if offset < reached || after > end {
                entry.refused.get_or_insert(Refusal::Overlaps);
            } else {
                reached = after;
            }
        }
    }

    /// Refuses entries that exceed a limit, and reports all refused ones.
    pub(super) fn finish(mut self, kind: Kind, salvaged: bool, held: Option<Vec<u8>>) -> Container {
        let mut left = self.budget;
        for entry in &mut self.entries {
            let refused = entry.refused.or_else(|| refuse(entry, self.limits, self.budget, left));
            entry.refused = refused;
            let Some(refusal) = refused else {
                left -= entry.length;
                continue;
            };
            let name = self.names.get(entry.name.clone()).unwrap_or("");
            self.problems.add(refusal.problem().of(&shortened(name)).at(entry.location.offset()));
        }
        let Self { names, entries, problems, .. } = self;
        Container {
            kind,
            salvaged,
            names,
            entries,
            problems: problems.finish(),
            held: held.map(Into::into),
        }
    }
}

fn refuse(entry: &Entry, limits: &Limits, budget: u64, left: u64) -> Option<Refusal> {
    let most =
        if entry.deflated { entry.stored.saturating_mul(MAX_DEFLATE_RATIO) } else { entry.stored };
    if entry.length > most {
        Some(Refusal::Impossible)
    } else if entry.length > limits.max_entry_length || entry.stored > limits.max_entry_length {
        Some(Refusal::TooLong(limits.max_entry_length))
    } else if entry.length > left {
        Some(Refusal::Budget(budget))
    } else {
        None
    }
}

/// Whether a name could write outside the target folder when the archive is unpacked, or cannot be
/// a file name at all.
fn has_unsafe_path(name: &str) -> bool {
    let drive = name.as_bytes().get(1) == Some(&b':') && name.as_bytes()[0].is_ascii_alphabetic();
    name.starts_with(['/', '\\'])
        || drive
        || name.contains('\0')
        || (name.contains("..") && name.split(['/', '\\']).any(|part| part == ".."))
}
