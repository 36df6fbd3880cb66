//! Finds where a block of `label: value` lines begins and ends, and assigns its lines to the sections of a layout.
//!
//! Indentation and blank lines mean nothing, because pasting changes them. Sections are printed in a fixed order, so
//! a label that goes back in that order, or that comes twice, belongs to the next output.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use super::field::{Field, Occurs};
use super::layout::{Block, Entry, Layout};
use super::lines::{Line, Lines, captures, is_elision, plain};
use super::note::without_note;
use super::prompt::{Command, Recent};
use super::telling::{Lookout, is_proof};
use super::{LAYOUTS, MAX_ROWS, cluster, errors, other, table};
use crate::reading::Node;

/// Most lines in a row that a layout does not know, such as the labels of a later release.
const MAX_UNKNOWN: usize = 16;

/// A block without a heading must have a telling label within so many lines.
const MAX_UNTELLING: usize = 24;

const MAX_LABEL: usize = 48;

/// The first words of all headings, titles and labels, which rule out almost every other line at once.
static FIRST_WORDS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let sections = LAYOUTS.iter().flat_map(|layout| layout.sections);
    let labels = sections
        .clone()
        .flat_map(|section| section.fields)
        .flat_map(|field| field.names.split('|'));
    let headings = LAYOUTS.iter().flat_map(|layout| layout.headings);
    let titles = sections.flat_map(|section| section.titles);
    headings.chain(titles).copied().chain(labels).map(first_word).collect()
});

fn first_word(text: &str) -> &str {
    &text[..text.bytes().position(|b| !b.is_ascii_alphabetic()).unwrap_or(text.len())]
}

/// The block that begins with `first`, the next line of `from`. If there is one, `lines` moves to its end.
pub(super) fn take<'a>(
    first: Line<'a>,
    from: Lines<'a>,
    lines: &mut Lines<'a>,
    recent: &Recent<'_>,
    lookout: &mut Lookout<'a>,
) -> Option<Block> {
    let word = first_word(first.text.trim_start_matches(['#', '*', '-', ' ']));
    if word.is_empty() || !FIRST_WORDS.contains(word) {
        return None;
    }
    let text = plain(first.text);
    let text = printed(&text);
    if let Some((layout, heading, names)) = heading(text) {
        let mut scan = Scan::new(layout, first.number);
        scan.block.heading = Some(heading);
        scan.block.names = names.into_iter().map(str::to_owned).collect();
        let end = scan.run(*lines);
        // Without more proof, it is as likely a heading of the ticket.
        let entries = &scan.block.entries;
        let is_titled = entries.iter().any(|entry| entry.field.is_none());
        let is_dated = heading.ends_with("created {}");
        let is_named = !scan.block.names.is_empty() && entries.len() > 1 && is_titled;
        if !(scan.is_told || is_dated || is_named || scan.block.has("Service")) {
            return None;
        }
        *lines = end;
        return Some(scan.block);
    }
    if !lookout.sees_label(from, first.number) {
        return None;
    }
    let fragments = LAYOUTS.iter().rev().filter_map(|layout| {
        let mut scan = Scan::new(layout, first.number);
        if !matches!(scan.place(text), Place::Entry(..)) {
            return None;
        }
        let end = scan.run(from);
        (scan.is_told && scan.block.entries.len() > 1).then_some((scan.block, end, scan.free_lines))
    });
    let fragments: Vec<_> = fragments.collect();
    let command = fragments.first().and_then(|_| recent.command());
    let (mut block, end, _) = fragments.into_iter().max_by_key(|(block, _, free_lines)| {
        (
            block.entries.len() + free_lines,
            command.as_ref().is_some_and(|c| c.is_about(block.layout.arguments.0)),
        )
    })?;
    let (group, count) = block.layout.arguments;
    let names = command.as_ref().and_then(|command| command.names(group, count));
    block.names = names.unwrap_or_default().iter().map(|&name| name.to_owned()).collect();
    *lines = end;
    Some(block)
}

/// A line as the tool printed it. Descriptions and errors are free text, in which nothing is a note.
fn printed(text: &str) -> &str {
    let is_free = ["Description:", "Error:"].iter().any(|label| text.starts_with(label));
    if is_free { text } else { without_note(text) }
}

fn heading(text: &str) -> Option<(&'static Layout, &'static str, Vec<&str>)> {
    let text = text.trim_end_matches(':');
    LAYOUTS.iter().find_map(|&layout| {
        layout.headings.iter().find_map(|&pattern| {
            let mut names = captures(pattern, text)?;
            names.truncate(names.len() - usize::from(pattern.ends_with("created {}")));
            let are_names = names.iter().all(|name| !name.is_empty() && !name.contains(' '));
            are_names.then_some((layout, pattern, names))
        })
    })
}

fn label_and_value(text: &str) -> Option<(&str, &str)> {
    let (label, value) = text.split_once(": ").or_else(|| Some((text.strip_suffix(':')?, "")))?;
    let is_label = label.len() <= MAX_LABEL
        && label.chars().all(|c| c.is_alphanumeric() || " .-_/".contains(c));
    is_label.then_some((label.trim_end(), value))
}

/// Whether a value cannot be the beginning of a longer one.
fn is_finished(value: &str) -> bool {
    const ENDS: [&str; 11] = [
        "never",
        " ago",
        " behind",
        "not seen",
        ")",
        "B",
        "nlimited",
        "true",
        "false",
        "interest",
        " per stream",
    ];
    value == "0" || ENDS.iter().any(|end| value.ends_with(end))
}

/// What a line is to the block that is being read.
enum Place<'t> {
    Entry(usize, &'static str, Option<&'static Field>, &'t str),
    /// A label of the layout that cannot follow here.
    Earlier,
    UnknownLabel,
    Other,
}

struct Scan {
    block: Block,
    section: usize,
    /// The labels of the current section so far.
    seen: Vec<&'static str>,
    /// Lines were left out since the last entry.
    after_gap: bool,
    /// It has a telling label.
    is_told: bool,
    /// Lines of user text, such as metadata.
    free_lines: usize,
}

impl Scan {
    fn new(layout: &'static Layout, line: u32) -> Self {
        let (names, entries, gaps) = (Vec::new(), Vec::new(), Vec::new());
        let block = Block {
            layout,
            line,
            heading: None,
            names,
            entries,
            metadata: Vec::new(),
            gaps,
            beyond: None,
        };
        Self {
            block,
            section: 0,
            seen: Vec::new(),
            after_gap: false,
            is_told: false,
            free_lines: 0,
        }
    }

    fn is_in_free_text(&self) -> bool {
        self.block.layout.sections[self.section].fields.is_empty() && !self.after_gap
    }

    fn place<'t>(&self, text: &'t str) -> Place<'t> {
        let sections = || self.block.layout.sections.iter().enumerate();
        let title = text.trim_end_matches(':');
        let mut is_earlier = false;
        for (index, section) in sections() {
            for &pattern in section.titles {
                let Some(parts) = captures(pattern, title) else { continue };
                if index >= self.section {
                    return Place::Entry(
                        index,
                        pattern,
                        None,
                        parts.first().copied().unwrap_or_default(),
                    );
                }
                is_earlier = true;
            }
        }
        let Some((label, value)) = label_and_value(text) else { return Place::Other };
        if self.is_in_free_text() || !label.starts_with(|c: char| c.is_ascii_uppercase()) {
            return Place::UnknownLabel;
        }
        for (index, section) in sections() {
            let Some(field) = section.fields.iter().find(|field| field.is_named(label)) else {
                continue;
            };
            let is_single = matches!(field.occurs, Occurs::Once | Occurs::Last);
            if index > self.section
                || (index == self.section && !(is_single && self.seen.contains(&field.name())))
            {
                return Place::Entry(index, field.name(), Some(field), value);
            }
            is_earlier = true;
        }
        if is_earlier { Place::Earlier } else { Place::UnknownLabel }
    }

    fn gap(&mut self) {
        self.after_gap = true;
        if !self.block.gaps.contains(&self.section) {
            self.block.gaps.push(self.section);
        }
    }

    /// Whether a complete block may end here.
    fn may_end(&self) -> bool {
        let last = self.block.entries.last().and_then(|entry| entry.field);
        last.is_some_and(|field| field.occurs == Occurs::Last)
    }

    fn add(
        &mut self,
        line: Line<'_>,
        section: usize,
        name: &'static str,
        field: Option<&'static Field>,
        value: &str,
    ) {
        let entry = Entry { line: line.number, section, name, field, value: value.to_owned() };
        if entry.section != self.section {
            self.section = entry.section;
            self.seen.clear();
            if entry.field.is_some() && (self.after_gap || self.block.entries.is_empty()) {
                self.gap();
            }
        }
        self.after_gap = false;
        if line.too_long || self.block.entries.len() >= MAX_ROWS {
            self.block.beyond.get_or_insert(line.number);
            return self.gap();
        }
        if let Some(field) = entry.field {
            if line.unfinished && field.occurs != Occurs::Last && !is_finished(&entry.value) {
                // A list such as the URLs of a cluster ends a complete block.
                if field.occurs != Occurs::Continued {
                    self.gap();
                }
                return;
            }
            // Other programs print a lag too.
            let is_in_place = name != "Lag" || self.seen.contains(&"Stream Name");
            self.is_told |= field.is_telling && is_in_place && is_proof(entry.name, value);
            if !self.seen.contains(&entry.name) {
                self.seen.push(entry.name);
            }
        }
        self.block.entries.push(entry);
    }

    fn add_free_text(&mut self, line: Line<'_>) {
        self.free_lines += 1;
        let is_metadata = self.block.entries.last().is_some_and(|title| title.name == "Metadata");
        if let Some((name, value)) = line.text.split_once(':').filter(|_| is_metadata) {
            let value = Node::new(line.number, value.trim());
            self.block.metadata.push((name.trim().to_owned(), value));
        }
    }

    /// The entry that a line without a label continues.
    fn continued(&self, text: &str) -> Option<&Entry> {
        let last = self.block.entries.last()?;
        let is_value = text.split_once(' ').is_none_or(|(first, rest)| {
            first.ends_with(',')
                || rest == "untransformed"
                || (rest.starts_with("to ") && rest.split(' ').count() == 2)
        });
        (last.field?.occurs == Occurs::Continued && is_value && !self.after_gap).then_some(last)
    }

    /// Appends a line to the last entry if it is the rest of a replica, and returns whether it is.
    fn unwrap_replica(&mut self, text: &str) -> bool {
        let last = self.block.entries.last_mut().filter(|last| last.name == "Replica");
        let Some(last) = last.filter(|_| !self.after_gap) else { return false };
        cluster::unwrapped(&last.value, text).map(|value| last.value = value).is_some()
    }

    /// Reads lines as long as they belong to the block, and returns the position after the last one that does.
    fn run<'a>(&mut self, mut lines: Lines<'a>) -> Lines<'a> {
        let mut end = lines;
        let (mut count, mut unknown, mut strays) = (0, 0, 0);
        while let Some(line) =
            lines.next().filter(|line| !line.apart || line.number == self.block.line)
        {
            count += 1;
            if unknown > MAX_UNKNOWN
                || (self.block.names.is_empty() && !self.is_told && count > MAX_UNTELLING)
            {
                break;
            }
            let noted = plain(line.text);
            let text = printed(&noted);
            // A note proves that the value before it was not cut off.
            let line = Line { unfinished: line.unfinished && text.len() == noted.len(), ..line };
            match self.place(text) {
                _ if text.is_empty() => unknown += 1,
                _ if heading(text).is_some() => break,
                // A label such as `Name` after the end needs a title to prove that it belongs here.
                Place::Entry(section, _, Some(_), _)
                    if section > self.section && self.may_end() =>
                {
                    break;
                }
                Place::Entry(section, name, field, value) => {
                    if strays > 0 {
                        self.interrupted();
                    }
                    self.add(line, section, name, field, value);
                    (end, unknown, strays) = (lines, 0, 0);
                }
                Place::Earlier => break,
                // After the last line of a block, it stands for other output.
                _ if is_elision(text) && self.may_end() && self.block.has("State") => break,
                _ if is_elision(text) => {
                    self.gap();
                    unknown += 1;
                }
                _ if ends_block(line) => break,
                _ if self.is_in_free_text() && count < MAX_ROWS && text.contains(':') => {
                    self.add_free_text(line);
                    end = lines;
                }
                Place::UnknownLabel => unknown += 1,
                Place::Other if strays == 0 && self.unwrap_replica(text) => end = lines,
                Place::Other => match self.continued(text).filter(|_| strays == 0) {
                    Some(&Entry { section, name, field, .. }) => {
                        self.add(line, section, name, field, text);
                        end = lines;
                    }
                    None if strays < 2 => strays += 1,
                    None => break,
                },
            }
        }
        end
    }

    /// A foreign line stood between two entries. It may be the rest of a long value that a terminal wrapped.
    fn interrupted(&mut self) {
        // Each part of a replica shows by itself whether it is whole.
        self.block.entries.pop_if(|last| {
            last.name != "Replica"
                && last.name.len() + last.value.len() > 50
                && !is_finished(&last.value)
        });
        self.gap();
    }
}

fn ends_block(line: Line<'_>) -> bool {
    line.text.starts_with("```")
        || line.text.starts_with("~~~")
        || line.text.starts_with("$ ")
        || table::is_part(line.text)
        || errors::is_error(line.text)
        || other::is_heading(line.text)
        || Command::parse(line.text).is_some()
}
