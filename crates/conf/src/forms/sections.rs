//! Cuts a text into the parts that describe servers: configuration, YAML and JSON documents, and command lines.

use std::collections::BTreeSet;
use std::ops::Range;

use super::launch::Launch;
use super::lines::{self, indentation, is_blank_or_comment};
use super::outline::{self, IDENTITY, Outline};
use super::yaml::{self, Yaml};
use super::{MAX_TEXT_BYTES, chart_keys, command, compose, kubernetes, paths, repair};
use crate::Place;

/// How many lines above a pasted file its name is looked for.
const HEADING_LINES: usize = 4;

pub(super) enum Section {
    /// The whole text is one configuration file.
    Whole,
    Pasted(Pasted),
    Document {
        kind: DocumentKind,
        root: Yaml,
        lines: Range<usize>,
        is_elided: bool,
    },
    Command(Box<Launch>),
}

pub(super) struct Pasted {
    pub(super) text: String,
    /// Counted from 0.
    pub(super) lines: Range<usize>,
    pub(super) name: Option<String>,
    /// Whether its keys show NATS. Otherwise it counts only if something refers to its name.
    pub(super) is_recognised: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DocumentKind {
    Compose,
    Kubernetes,
    Values,
    OtherChart,
}

/// A quick test that rules out most logs, replies and other texts.
pub fn may_hold_configuration(text: &str) -> bool {
    if text.len() > MAX_TEXT_BYTES {
        return false;
    }
    let has = |signs: &[&str]| signs.iter().any(|sign| text.contains(sign));
    if text.trim_start().starts_with('{') && text.trim_end().ends_with('}') {
        let head = &text[..text.floor_char_boundary(512)];
        let is_reply =
            ["\"server_id\"", "\"ver\"", "\"io.nats."].iter().any(|it| head.contains(it));
        return !is_reply
            && has(&[
                "nats",
                "222",
                "jetstream",
                "server_name",
                "listen",
                "accounts",
                "authorization",
                "leafnodes",
            ]);
    }
    has(&[
        "nats-server -",
        "nats-server \\",
        "nats-server.exe",
        "docker run",
        "podman run",
        "ConfigMap",
    ]) || text.lines().any(|line| {
        let (word, rest) =
            lines::first_word(line.trim_start_matches([' ', '\t', '>', '"', '{', '-', '\u{a0}']));
        // Settings ignore letter case, but without a block a capitalized word is usually prose.
        let opens_block = rest.trim_start_matches([' ', '\t', ':', '=']).starts_with('{');
        if opens_block && outline::is_sign(&word.to_ascii_lowercase()) {
            return true;
        }
        word.starts_with(char::is_lowercase)
            && (outline::is_sign(word)
                || matches!(word, "config" | "natsBox" | "services")
                || (word == "image" && rest.contains("nats")))
    })
}

/// The text with its lines of configuration emptied, so that no other reader quotes them. `None` if it has none.
pub fn without_configuration(name: &str, text: &str) -> Option<String> {
    if !may_hold_configuration(text) {
        return None;
    }
    let mut hidden = Vec::new();
    for section in split(name, text) {
        match section {
            Section::Whole => return Some(String::new()),
            Section::Pasted(part) if part.is_recognised => hidden.push(part.lines),
            Section::Document { kind, lines, .. } if kind != DocumentKind::Kubernetes => {
                hidden.push(lines);
            }
            _ => {}
        }
    }
    if hidden.is_empty() {
        return None;
    }
    hidden.dedup();
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    for range in hidden {
        lines.get_mut(range).unwrap_or_default().fill("\n");
    }
    Some(lines.concat())
}

pub(super) fn split(name: &str, text: &str) -> Vec<Section> {
    let plain = repair::plain_characters(text);
    let lines: Vec<&str> = plain.lines().map(lines::unquoted).collect();
    let mut splitter = Splitter { name, lines: &lines, sections: Vec::new() };
    let is_document =
        text.trim_start().starts_with(['{', '[']) || paths::has_extension(name, &["yaml", "yml"]);
    if is_document && splitter.add_documents(text, 0..lines.len()) && !splitter.sections.is_empty()
    {
        return splitter.sections;
    }
    if is_one_file(name, text) {
        let outline = Outline::of(text);
        if !has_several_servers(name, text, &outline) {
            if outline.is_of_nats(name) {
                return vec![Section::Whole];
            }
            if paths::is_conf(name) && !text.contains("nats-server") {
                return Vec::new();
            }
        }
    }
    splitter.scan();
    splitter.sections
}

fn is_one_file(name: &str, text: &str) -> bool {
    let is_conf = paths::is_conf(name);
    let is_ticket = |line: &str| {
        let is_heading = || lines::tokens(line).first().is_some_and(|it| paths::is_conf(it.text));
        line.starts_with('>')
            || lines::is_boundary(line)
            || (!is_conf && (lines::is_prose(line) || is_heading()))
    };
    !text.lines().any(is_ticket)
}

/// A key that a real file repeats is a fault to report, so it takes more to split that file.
fn has_several_servers(name: &str, text: &str, outline: &Outline<'_>) -> bool {
    let repeated = IDENTITY.iter().filter(|key| outline.count(key) > 1).count();
    let headings =
        || text.lines().filter(|it| is_blank_or_comment(it)).filter_map(lines::named_file).count();
    repeated > 1 || (repeated == 1 && (!paths::is_conf(name) || headings() > 1))
}

pub(super) fn place(name: &str, index: usize) -> Place {
    Place { file: name.into(), line: u32::try_from(index + 1).unwrap_or(u32::MAX) }
}

struct Splitter<'a> {
    name: &'a str,
    lines: &'a [&'a str],
    sections: Vec<Section>,
}

impl Splitter<'_> {
    fn scan(&mut self) {
        let (mut at, mut tried_as_yaml) = (0, 0);
        while let Some(line) = self.lines.get(at) {
            if at >= tried_as_yaml && is_yaml_key(line) {
                tried_as_yaml = self.end_of_yaml(at);
                if self.add_yaml(at..tried_as_yaml) {
                    at = tried_as_yaml;
                    continue;
                }
            }
            if lines::is_statement(line) && !lines::is_boundary(line) {
                let end = self.end_of_statements(at);
                self.add_statements(at..end);
                at = end;
                continue;
            }
            let continued =
                self.lines[at..].iter().take_while(|it| it.trim_end().ends_with('\\')).count();
            let end = self.lines.len().min(at + continued + 1);
            let launch = command::launch(&self.lines[at..end], self.name, at);
            self.sections.extend(launch.map(|it| Section::Command(Box::new(it))));
            at = end;
        }
    }

    fn end_of_yaml(&self, start: usize) -> usize {
        let margin = indentation(self.lines[start]);
        let belongs = |line: &&&str| {
            let is_entry = indentation(line) == margin
                && (is_yaml_key(line) || line.trim_start().starts_with("- "));
            let is_inner = indentation(line) > margin && !lines::is_fence(line);
            is_entry || is_inner || is_blank_or_comment(line) || lines::is_elision(line)
        };
        start + self.lines[start..].iter().take_while(belongs).count()
    }

    /// Says whether the lines are nested YAML, of whichever program.
    fn add_yaml(&mut self, range: Range<usize>) -> bool {
        let lines = &self.lines[range.clone()];
        let entries: Vec<&str> =
            lines.iter().copied().filter(|it| !is_blank_or_comment(it)).collect();
        if !entries.windows(2).any(|pair| lines::opens_yaml_block(pair[0], pair[1])) {
            return false;
        }
        let margin = indentation(lines[0]);
        let unindented = lines.iter().map(|line| {
            let line = &line[margin.min(indentation(line))..];
            if lines::is_elision(line) {
                format!("{}# ...\n", &line[..indentation(line)])
            } else {
                format!("{line}\n")
            }
        });
        self.add_documents(&unindented.collect::<String>(), range)
    }

    /// Says whether the text is valid YAML or JSON.
    fn add_documents(&mut self, text: &str, lines: Range<usize>) -> bool {
        let Some(documents) = yaml::parse(text, &place(self.name, lines.start)) else {
            return false;
        };
        let is_elided = text.lines().any(|line| line.trim() == "# ...");
        for root in documents {
            let kind = if chart_keys::values_in(&root).is_some() {
                DocumentKind::Values
            } else if !kubernetes::objects(&root).is_empty() {
                DocumentKind::Kubernetes
            } else if compose::has_server(&root) {
                DocumentKind::Compose
            } else if chart_keys::is_of_other_chart(&root) {
                DocumentKind::OtherChart
            } else {
                continue;
            };
            self.sections.push(Section::Document { kind, root, lines: lines.clone(), is_elided });
        }
        true
    }

    fn end_of_statements(&self, start: usize) -> usize {
        let (mut depth, mut end) = (0_usize, start + 1);
        let margin = indentation(self.lines[start]);
        for (at, line) in self.lines.iter().enumerate().skip(start) {
            if lines::is_elision(line) || repair::directive(line).is_some() {
                end = at + 1;
                continue;
            }
            if is_blank_or_comment(line) {
                if depth == 0
                    && line.split_whitespace().count() <= 4
                    && lines::named_file(line).is_some()
                {
                    break;
                }
                continue;
            }
            let is_over = if depth == 0 {
                !lines::is_statement(line)
            } else {
                indentation(line) <= margin && lines::is_prose(line)
            };
            if is_over || lines::is_boundary(line) {
                break;
            }
            depth = depth
                .saturating_add_signed(lines::tokens(line).iter().map(lines::Token::nesting).sum());
            end = at + 1;
            if depth == 0 && self.lines[start].trim_start().starts_with('{') {
                break;
            }
        }
        end
    }

    fn add_statements(&mut self, range: Range<usize>) {
        let text = self.lines[range.clone()].join("\n");
        let is_object = text.trim_start().starts_with('{') && text.contains("\"apiVersion\"");
        // Quoted keys without their braces are usually cut from a monitoring reply.
        if text.trim_start().starts_with('"')
            || (is_object && self.add_documents(&text, range.clone()))
        {
            return;
        }
        let outline = Outline::of(&text);
        let (mut start, mut seen) = (range.start, BTreeSet::new());
        if IDENTITY.iter().any(|key| outline.count(key) > 1) {
            for key in &outline.keys {
                let at = range.start + key.line;
                if !seen.insert(&key.name) && at > start {
                    self.add_pasted(start..at);
                    (start, seen) = (at, BTreeSet::from([&key.name]));
                }
            }
        }
        self.add_pasted(start..range.end);
    }

    fn add_pasted(&mut self, mut range: Range<usize>) {
        let mut name = None;
        for line in self.lines[..range.start].iter().rev().take(HEADING_LINES) {
            name = lines::named_file(line);
            if name.is_some() || !(is_blank_or_comment(line) || lines::is_fence(line)) {
                break;
            }
        }
        // The comments next to it are a part of it, and may hold passwords.
        let is_attached = |line: &&&str| {
            lines::is_elision(line) || (is_blank_or_comment(line) && !line.trim().is_empty())
        };
        range.start -= self.lines[..range.start].iter().rev().take_while(is_attached).count();
        range.end += self.lines[range.end..].iter().take_while(is_attached).count();
        let text = self.lines[range.clone()].join("\n") + "\n";
        let is_recognised = Outline::of(&text).is_of_nats(name.unwrap_or(self.name));
        if is_recognised || name.is_some() {
            self.sections.push(Section::Pasted(Pasted {
                text,
                lines: range,
                name: name.map(str::to_owned),
                is_recognised,
            }));
        }
    }
}

fn is_yaml_key(line: &str) -> bool {
    let (key, rest) = lines::first_word(line);
    key.starts_with(char::is_lowercase)
        && (rest == ":" || rest.starts_with(": "))
        && !lines::is_prose(line)
}
