//! Groups the goroutines of each dump while a file is read.

use std::collections::{BTreeMap, VecDeque};

use nats_hindsight_bundle::log::Order;
use smol_str::SmolStr;

use super::line::{StackLine, function_name};
use super::{Dump, GoroutineGroup, GoroutineState, InferredVersion, Occasion, VersionSource};
use crate::logs::fold::Fragment;
use crate::logs::mask::cut;

/// Most functions that are kept of a goroutine.
pub(super) const MAX_FUNCTIONS: usize = 12;

/// Most groups of a dump. Goroutines that do not wait for a lock get half of them.
pub(super) const MAX_GROUPS: usize = 512;

/// Most dumps of a process, and most groups of a file beside the first of each dump.
pub(super) const MAX_DUMPS: usize = 8;
const MAX_GROUPS_OF_FILE: usize = 20_000;

/// Most lines of stacks that are held of a file with the newest line first.
const MAX_REVERSED: usize = 200_000;

enum Item {
    Crash(SmolStr),
    Stack(StackLine),
}

struct PlacedItem {
    fragment: usize,
    line: u64,
    item: Item,
}

/// The stacks of one process.
#[derive(Default)]
struct Process {
    dumps: Vec<Dump>,
    goroutine: Option<GoroutineGroup>,
    /// Whether frames are skipped until the next goroutine begins.
    is_in_creator: bool,
    /// Whether it has more dumps than are kept.
    is_full: bool,
    version: Option<SmolStr>,
}

#[derive(Default)]
struct Budget {
    groups: usize,
    is_exceeded: bool,
}

#[derive(Default)]
pub(in crate::logs) struct StackReader {
    order: Order,
    reversed: VecDeque<PlacedItem>,
    /// By fragment.
    processes: BTreeMap<usize, Process>,
    budget: Budget,
}

impl StackReader {
    pub(in crate::logs) fn new(order: Order) -> Self {
        Self { order, ..Self::default() }
    }

    pub(in crate::logs) fn add(&mut self, fragment: usize, line: u64, content: StackLine) {
        self.push(PlacedItem { fragment, line, item: Item::Stack(content) });
    }

    /// Adds the line with which the runtime ends a process, without its secrets.
    pub(in crate::logs) fn add_crash(&mut self, fragment: usize, line: u64, message: &str) {
        self.push(PlacedItem { fragment, line, item: Item::Crash(cut(message).into()) });
    }

    fn push(&mut self, placed: PlacedItem) {
        if self.order == Order::OldestFirst {
            return self.read(placed);
        }
        if self.reversed.len() == MAX_REVERSED {
            self.reversed.pop_front();
            self.budget.is_exceeded = true;
        }
        self.reversed.push_back(placed);
    }

    fn read(&mut self, PlacedItem { fragment, line, item }: PlacedItem) {
        let process = self.processes.entry(fragment).or_default();
        match item {
            _ if process.is_full => {}
            Item::Crash(text) => process.begin_dump(Occasion::Crash(text), line, &mut self.budget),
            Item::Stack(content) => process.add(content, line, &mut self.budget),
        }
    }

    /// Gives each fragment its dumps. Returns whether a limit has cost some of their goroutines.
    pub(in crate::logs) fn finish(mut self, fragments: &mut [Fragment]) -> bool {
        while let Some(placed) = self.reversed.pop_back() {
            self.read(placed);
        }
        for (at, mut process) in self.processes {
            process.end_goroutine(&mut self.budget);
            process.dumps.retain(|dump| !dump.groups.is_empty());
            if process.dumps.is_empty() {
                continue;
            }
            let fragment = &mut fragments[at];
            (fragment.is_server, fragment.has_known) = (true, true);
            fragment.dumps = process.dumps;
            if let Some(version) = process.version {
                fragment.inferred_version =
                    Some(InferredVersion { source: VersionSource::ModulePath, version });
            }
        }
        self.budget.is_exceeded
    }
}

impl Process {
    fn add(&mut self, content: StackLine, line: u64, budget: &mut Budget) {
        let one = GoroutineGroup { count: 1, line, ..GoroutineGroup::default() };
        match content {
            StackLine::DataRace => self.begin_dump(Occasion::DataRace, line, budget),
            StackLine::Goroutine { state, minutes } => {
                self.end_goroutine(budget);
                self.goroutine = Some(GoroutineGroup { state, minutes, ..one });
            }
            StackLine::Sample { count } => {
                self.end_goroutine(budget);
                self.goroutine = Some(GoroutineGroup { count, ..one });
            }
            StackLine::Source { version, .. } => self.version = self.version.take().or(version),
            StackLine::CreatedBy => self.is_in_creator = self.goroutine.is_some(),
            _ if self.is_in_creator => {}
            StackLine::Panic => self.goroutine.get_or_insert(one).functions.clear(),
            StackLine::Lock => {
                let goroutine = self.goroutine.get_or_insert(one);
                if goroutine.functions.is_empty() && goroutine.state != GoroutineState::Running {
                    goroutine.state = GoroutineState::Blocked;
                }
            }
            StackLine::Frame(symbol) => {
                let goroutine = self.goroutine.get_or_insert(one);
                if goroutine.functions.is_empty() {
                    goroutine.line = line;
                    goroutine.symbol.clone_from(&symbol);
                }
                if goroutine.functions.len() < MAX_FUNCTIONS {
                    goroutine.functions.push(function_name(&symbol));
                }
            }
        }
    }

    fn begin_dump(&mut self, occasion: Occasion, line: u64, budget: &mut Budget) {
        self.end_goroutine(budget);
        // A panic that is raised again has a second line, and several threads may report one fatal error.
        if self.dumps.last().is_some_and(|dump| dump.goroutines == 0) {
            return;
        }
        if self.dumps.len() == MAX_DUMPS {
            (self.is_full, budget.is_exceeded) = (true, true);
        } else {
            self.dumps.push(Dump { line, occasion, ..Dump::default() });
        }
    }

    fn end_goroutine(&mut self, budget: &mut Budget) {
        self.is_in_creator = false;
        let Some(mut goroutine) = self.goroutine.take() else { return };
        if self.dumps.is_empty() {
            self.dumps.push(Dump { line: goroutine.line, ..Dump::default() });
        }
        let Some(dump) = self.dumps.last_mut() else { return };
        goroutine.is_first = dump.goroutines == 0;
        dump.goroutines = dump.goroutines.saturating_add(goroutine.count);
        if goroutine.functions.is_empty() {
            return;
        }
        let limit =
            if goroutine.state == GoroutineState::Blocked { MAX_GROUPS } else { MAX_GROUPS / 2 };
        let is_alike = |it: &&mut GoroutineGroup| {
            it.state == goroutine.state
                && (it.minutes > 0) == (goroutine.minutes > 0)
                && it.functions == goroutine.functions
        };
        if let Some(group) = dump.groups.iter_mut().find(is_alike) {
            group.count = group.count.saturating_add(goroutine.count);
            group.minutes = group.minutes.max(goroutine.minutes);
        } else if dump.groups.is_empty() {
            dump.groups.push(goroutine);
        } else if dump.groups.len() < limit && budget.groups < MAX_GROUPS_OF_FILE {
            budget.groups += 1;
            dump.groups.push(goroutine);
        } else {
            budget.is_exceeded = true;
        }
    }
}
