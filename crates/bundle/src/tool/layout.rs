//! The layout of a block of `label: value` lines, and a block that was found.

use std::collections::BTreeMap;

use super::field::{Absent, Field};
use super::output::{Output, quoted};
use crate::reading::{Node, RemarkKind, Value};

/// What one command prints, in any release.
pub(super) struct Layout {
    pub(super) command: &'static str,
    /// Patterns of its first line. Their first parts are the names of what it describes.
    pub(super) headings: &'static [&'static str],
    /// The group of the command, and how many names it takes.
    pub(super) arguments: (&'static str, usize),
    /// Its sections, in the order in which they are printed.
    pub(super) sections: &'static [Section],
    pub(super) read: fn(&Block, &mut Output),
}

/// Labels that are printed together.
pub(super) struct Section {
    /// Patterns of its titles. The first one identifies it.
    pub(super) titles: &'static [&'static str],
    /// Its labels. A section without any holds text of the user, such as metadata.
    pub(super) fields: &'static [Field],
}

pub(super) const METADATA: Section = Section { titles: &["Metadata"], fields: &[] };

/// A title, or a label with its value.
pub(super) struct Entry {
    pub(super) line: u32,
    /// Index of its section in the layout.
    pub(super) section: usize,
    /// The first name of the field, or the pattern of the title.
    pub(super) name: &'static str,
    /// `None` for a title.
    pub(super) field: Option<&'static Field>,
    pub(super) value: String,
}

/// One output, or a fragment of one.
pub(super) struct Block {
    pub(super) layout: &'static Layout,
    pub(super) line: u32,
    /// The pattern of its heading, if it has one.
    pub(super) heading: Option<&'static str>,
    /// The names in its heading, or else in the command above it.
    pub(super) names: Vec<String>,
    pub(super) entries: Vec<Entry>,
    /// The names and values in the section of metadata.
    pub(super) metadata: Vec<(String, Node)>,
    /// The sections in which lines are missing.
    pub(super) gaps: Vec<usize>,
    /// The first line beyond the limits.
    pub(super) beyond: Option<u32>,
}

impl Block {
    pub(super) fn entry(&self, name: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.name == name)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.entry(name).is_some()
    }

    pub(super) fn name(&self, index: usize) -> Option<&str> {
        self.names.get(index).map(String::as_str)
    }

    fn index(&self, title: &str) -> Option<usize> {
        self.layout.sections.iter().position(|section| section.titles.first() == Some(&title))
    }

    /// The entries of the section with a title.
    pub(super) fn section(&self, title: &str) -> impl Iterator<Item = &Entry> {
        let index = self.index(title);
        self.entries.iter().filter(move |entry| Some(entry.section) == index)
    }

    /// Whether no line of a section is missing, which is certain only if another section follows.
    pub(super) fn is_intact(&self, title: &str) -> bool {
        self.index(title).is_some_and(|index| {
            !self.gaps.contains(&index)
                && self.entries.last().is_some_and(|last| last.section > index)
        })
    }

    /// The metadata of a complete block. The tool hides the names that servers add, which no check reads.
    pub(super) fn metadata(&self) -> Node {
        let by_name: BTreeMap<&String, &Node> =
            self.metadata.iter().map(|(name, value)| (name, value)).collect();
        let fields =
            by_name.into_iter().map(|(name, value)| (name.clone(), value.clone())).collect();
        let line = self.entry("Metadata").map_or(self.line, |title| title.line);
        Node::new(line, Value::Object { fields, open: false })
    }

    /// Whether it shows all metadata, although other lines may be missing.
    pub(super) fn has_whole_metadata(&self) -> bool {
        self.has("Metadata") && self.is_intact("Metadata")
    }

    /// Whether it is the output of `nats stream state` or `nats consumer state`, which has no configuration.
    fn is_state_only(&self) -> bool {
        self.heading.is_some_and(|heading| heading.starts_with("State for"))
    }

    /// The labels of the layout that it lacks.
    fn absent(&self) -> impl Iterator<Item = &'static Field> {
        let sections = self.layout.sections.iter().enumerate();
        let sections =
            sections.filter(|(_, s)| !self.is_state_only() || s.titles.contains(&"State"));
        sections.flat_map(move |(index, section)| {
            let is_there =
                move |name| self.entries.iter().any(|e| e.section == index && e.name == name);
            section.fields.iter().filter(move |field| !is_there(field.name()))
        })
    }

    /// Puts all values into a document, and returns the first entry that cannot be parsed.
    fn fill(&self, node: &mut Node) -> Option<&Entry> {
        let mut failed = None;
        for entry in &self.entries {
            if entry
                .field
                .is_some_and(|field| field.apply(node, &entry.value, entry.line).is_none())
            {
                failed.get_or_insert(entry);
            }
        }
        failed
    }

    /// Its values as an open document, and whether the block is complete. If it is not, a remark says so.
    pub(super) fn open_document(&self, out: &mut Output) -> (Node, bool) {
        let mut node = Node::object(self.line, true);
        let failed = self.fill(&mut node);
        let command = self.layout.command;
        if let Some(line) = self.beyond {
            out.beyond_limits(command, line);
        }
        let (line, flaw) = if let Some(entry) = failed {
            (entry.line, format!("has a value of \"{}\" that cannot be read", entry.name))
        } else if self.heading.is_none() {
            (self.line, "lacks its heading".to_owned())
        } else if !self.gaps.is_empty()
            || self.absent().any(|field| field.absent == Absent::Required)
        {
            (self.line, "is incomplete".to_owned())
        } else {
            return (node, true);
        };
        let names = &self.names[..self.names.len().min(self.layout.arguments.1)];
        let about = if names.is_empty() {
            format!("at line {}", self.line)
        } else {
            format!("for {}", quoted(&names.join(" > ")))
        };
        let text = format!(
            "The output of `{command}` {about} {flaw}, so only a part of it is read. Send the whole output."
        );
        out.remark(RemarkKind::Partial, line, text);
        (node, false)
    }

    /// Its values as a document that is closed if the block is complete, with what absent labels imply.
    pub(super) fn document(&self, out: &mut Output) -> Node {
        let (open, is_complete) = self.open_document(out);
        if !is_complete || self.is_state_only() {
            return open;
        }
        let mut node = Node::object(self.line, false);
        self.fill(&mut node);
        for field in self.absent() {
            match field.absent {
                Absent::Zero => {}
                Absent::ZeroWith(witness) if self.has(witness) => {}
                Absent::Implied(printed) => _ = field.apply(&mut node, printed, self.line),
                _ => field.mark_unknown(&mut node),
            }
        }
        node
    }
}
