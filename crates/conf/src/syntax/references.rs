//! Variables and includes, and the limits that keep their expansion small.

use std::collections::HashMap;
use std::rc::Rc;

use smol_str::SmolStr;

use super::parser::Parser;
use super::scalar::Problem;
use super::{Data, Entry, MAX_DEPTH, MAX_INCLUDES, MAX_SIZE, Node, Parsed, Surroundings, Text};
use crate::{Flaw, FlawKind, Hole, HoleKind, Place};

/// Parsing has ended, and the reason is already among the flaws or holes.
pub(super) struct Stopped;

/// An entry, and what it costs to use it as a variable.
pub(super) struct Definition {
    pub(super) entry: Entry,
    pub(super) size: usize,
    pub(super) depth: usize,
}

/// The entries that a block has so far.
#[derive(Default)]
pub(super) struct Scope {
    definitions: Vec<Definition>,
    latest: HashMap<Rc<str>, usize>,
}

impl Scope {
    pub(super) fn define(&mut self, definition: Definition) {
        self.latest.insert(Rc::clone(&definition.entry.key), self.definitions.len());
        self.definitions.push(definition);
    }

    pub(super) fn append(&mut self, other: Self) {
        for definition in other.definitions {
            self.define(definition);
        }
    }

    pub(super) fn find(&mut self, key: &str) -> Option<&mut Definition> {
        self.definitions.get_mut(*self.latest.get(key)?)
    }

    pub(super) fn into_entries(self) -> Vec<Entry> {
        self.definitions.into_iter().map(|it| it.entry).collect()
    }
}

/// The state that a file shares with its includes and environment variables.
pub(super) struct Progress<'a> {
    around: &'a dyn Surroundings,
    pub(super) parsed: Parsed,
    pub(super) depth: usize,
    /// The greatest depth within the value that is being read.
    pub(super) deepest: usize,
    has_stopped: bool,
    includes: usize,
    open_files: Vec<Text>,
    open_variables: Vec<String>,
}

impl<'a> Progress<'a> {
    pub(super) fn new(around: &'a dyn Surroundings) -> Self {
        Self {
            around,
            parsed: Parsed::default(),
            depth: 0,
            deepest: 0,
            has_stopped: false,
            includes: 0,
            open_files: Vec::new(),
            open_variables: Vec::new(),
        }
    }

    pub(super) fn read_file(&mut self, text: &Text) -> Scope {
        self.open_files.push(text.clone());
        let scope = Parser::read(text, &text.content, self);
        self.open_files.pop();
        scope
    }

    /// The server reads a lone value as the rest of a file, so a comment or further keys may follow it.
    pub(super) fn read_value(&mut self, within: &Text, value: &str) -> Option<Node> {
        let mut scope = Parser::read(within, &format!("' '={value}"), self);
        self.proceed().ok()?;
        scope.find(" ").map(|it| it.entry.value.clone())
    }

    pub(super) fn include(
        &mut self,
        from: &Text,
        path: &str,
        place: Place,
    ) -> Result<Scope, Stopped> {
        self.includes += 1;
        self.spend(0, 1, &place)?;
        let Some(text) = self.around.include(from, path) else {
            self.hole(HoleKind::Include, place);
            return Ok(Scope::default());
        };
        if self.open_files.iter().any(|it| it.name == text.name && it.content == text.content) {
            return Err(self.refuse(
                place,
                1,
                "a file includes itself, directly or through other files",
            ));
        }
        self.depth += 1;
        let scope = self.read_file(&text);
        self.depth -= 1;
        Ok(scope)
    }

    pub(super) fn environment(
        &mut self,
        from: &Text,
        name: &str,
        place: Place,
    ) -> Result<Data, Stopped> {
        if self.open_variables.iter().any(|it| it == name) {
            return Err(self.refuse(place, 1, "a variable refers to itself"));
        }
        let Some(value) = self.around.variable(name) else {
            self.hole(HoleKind::Variable, place);
            return Ok(Data::Unknown);
        };
        self.spend(0, 1, &place)?;
        self.open_variables.push(name.to_owned());
        self.depth += 1;
        let node = self.read_value(&Text { first_line: place.line, ..from.clone() }, &value);
        self.depth -= 1;
        self.open_variables.pop();
        node.map(|it| it.data).ok_or(Stopped)
    }

    pub(super) const fn is_in_environment(&self) -> bool {
        !self.open_variables.is_empty()
    }

    /// Accounts for something that reaches `depth` levels below the current one.
    pub(super) fn spend(
        &mut self,
        size: usize,
        depth: usize,
        place: &Place,
    ) -> Result<(), Stopped> {
        self.parsed.size = self.parsed.size.saturating_add(size);
        self.deepest = self.deepest.max(self.depth + depth);
        if self.parsed.size > MAX_SIZE || self.deepest > MAX_DEPTH || self.includes > MAX_INCLUDES {
            self.hole(HoleKind::Limit, place.clone());
            self.has_stopped = true;
        }
        self.proceed()
    }

    pub(super) const fn proceed(&self) -> Result<(), Stopped> {
        if self.has_stopped { Err(Stopped) } else { Ok(()) }
    }

    pub(super) fn hole(&mut self, kind: HoleKind, place: Place) {
        self.parsed.holes.push(Hole { kind, place });
    }

    pub(super) fn flaw(&mut self, kind: FlawKind, place: Place) {
        self.parsed.flaws.push(Flaw { kind, key: SmolStr::default(), place });
    }

    pub(super) fn refuse(&mut self, place: Place, column: u32, problem: Problem) -> Stopped {
        let kind = if self.is_in_environment() {
            let problem = format!("in the environment variable that this line uses, {problem}");
            FlawKind::Syntax { column: 1, problem: problem.into() }
        } else {
            FlawKind::Syntax { column, problem: problem.into() }
        };
        self.flaw(kind, place);
        self.has_stopped = true;
        Stopped
    }
}
