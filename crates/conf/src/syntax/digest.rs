//! The `config_digest` of a server: the hash of its parsed file, written as Go writes JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::sync::Arc;

use sha2::{Digest, Sha256};

use super::{Data, Entry, Parsed};
use crate::{FlawKind, HoleKind};

/// Stands for an unknown `server_name`. JSON has this character only as an escape.
const NAME_MARK: char = '\0';

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DigestStyle {
    /// From 2.12.6 on.
    WithVariables,
    /// From 2.11.0 to 2.12.5, which first remove the keys that were used as variables.
    WithoutVariables,
}

/// What is needed to compute the digest of a file. It can hold secrets, and gives out only digests.
#[derive(Clone, PartialEq, Eq)]
pub struct DigestSource {
    with_variables: Prepared,
    without_variables: Prepared,
}

#[derive(Clone, PartialEq, Eq)]
enum Prepared {
    Digest(String),
    JsonWithoutName(Arc<str>),
}

impl fmt::Debug for DigestSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DigestSource").finish_non_exhaustive()
    }
}

impl DigestSource {
    /// There is none unless the server's tree is known exactly, apart from `server_name`.
    pub(crate) fn of(parsed: &Parsed) -> Option<Self> {
        if parsed.holes.iter().any(|it| it.kind != HoleKind::Variable)
            || parsed.flaws.iter().any(|it| it.kind != FlawKind::NumberLikeString)
        {
            return None;
        }
        let mut pruning = Writer::default();
        pruning.prune(&parsed.entries);
        Some(Self {
            with_variables: Writer::default().prepare(&parsed.entries)?,
            without_variables: pruning.prepare(&parsed.entries)?,
        })
    }

    /// The digest as VARZ shows it. `server_name` is used only if the file's own is unknown.
    pub fn digest(&self, server_name: &str, style: DigestStyle) -> String {
        let prepared = match style {
            DigestStyle::WithVariables => &self.with_variables,
            DigestStyle::WithoutVariables => &self.without_variables,
        };
        match prepared {
            Prepared::Digest(digest) => digest.clone(),
            Prepared::JsonWithoutName(json) => {
                hash(&json.replacen(NAME_MARK, &string(server_name), 1))
            }
        }
    }

    /// Whether `server_name` is a variable that the input lacks.
    pub fn needs_name(&self) -> bool {
        matches!(self.with_variables, Prepared::JsonWithoutName(_))
    }
}

#[derive(Default)]
struct Writer {
    json: String,
    /// The blocks that lose their variables. They are known by address, because a block that is used twice is one
    /// object in the server, and then loses them inside a list, too.
    pruned: BTreeSet<*const Entry>,
}

impl Writer {
    fn prune(&mut self, block: &[Entry]) {
        self.pruned.insert(block.as_ptr());
        for entry in self.remaining(block) {
            if let Data::Map(inner) = &entry.value.data {
                self.prune(inner);
            }
        }
    }

    /// The last entry of each key, sorted by key.
    fn remaining<'a>(&self, block: &'a [Entry]) -> Vec<&'a Entry> {
        let mut latest = BTreeMap::new();
        latest.extend(block.iter().map(|it| (&it.key, it)));
        let is_pruned = self.pruned.contains(&block.as_ptr());
        latest.into_values().filter(|it| !(is_pruned && it.is_used_as_variable)).collect()
    }

    fn prepare(mut self, entries: &[Entry]) -> Option<Prepared> {
        self.block(entries, true)?;
        self.json.push('\n');
        // The digest depends on the bytes that were not UTF-8, and they are lost.
        if self.json.contains(char::REPLACEMENT_CHARACTER) {
            return None;
        }
        match self.json.matches(NAME_MARK).count() {
            0 => Some(Prepared::Digest(hash(&self.json))),
            1 => Some(Prepared::JsonWithoutName(self.json.into())),
            _ => None,
        }
    }

    fn block(&mut self, entries: &[Entry], is_top_level: bool) -> Option<()> {
        self.json.push('{');
        for (position, entry) in self.remaining(entries).into_iter().enumerate() {
            if position > 0 {
                self.json.push(',');
            }
            self.json.push_str(&string(&entry.key));
            self.json.push(':');
            let is_name = is_top_level && entry.key.eq_ignore_ascii_case("server_name");
            match &entry.value.data {
                Data::Unknown if is_name => self.json.push(NAME_MARK),
                data => self.value(data)?,
            }
        }
        self.json.push('}');
        Some(())
    }

    fn value(&mut self, data: &Data) -> Option<()> {
        match data {
            Data::Map(entries) => self.block(entries, false)?,
            Data::List(items) => {
                self.json.push('[');
                for (position, item) in items.iter().enumerate() {
                    if position > 0 {
                        self.json.push(',');
                    }
                    self.value(&item.data)?;
                }
                self.json.push(']');
            }
            Data::Text(text) | Data::Time(text) => self.json.push_str(&string(text)),
            Data::Integer { value, .. } => self.json.push_str(&value.to_string()),
            Data::Float(value) => self.json.push_str(&float(*value)),
            Data::Bool(value) => self.json.push_str(&value.to_string()),
            Data::Unknown => return None,
        }
        Some(())
    }
}

fn hash(json: &str) -> String {
    format!("sha256:{:x}", Sha256::digest(json))
}

fn float(value: f64) -> String {
    if value.abs() >= 1e21 {
        format!("{value:e}").replace('e', "e+")
    } else if value != 0.0 && value.abs() < 1e-6 {
        format!("{value:e}")
    } else {
        value.to_string()
    }
}

fn string(text: &str) -> String {
    let mut json = String::from('"');
    for next in text.chars() {
        match next {
            '"' | '\\' => json.extend(['\\', next]),
            '\n' => json.push_str("\\n"),
            '\r' => json.push_str("\\r"),
            '\t' => json.push_str("\\t"),
            '\u{8}' => json.push_str("\\b"),
            '\u{c}' => json.push_str("\\f"),
            '\0'..='\u{1f}' | '<' | '>' | '&' | '\u{2028}' | '\u{2029}' => {
                let _ = write!(json, "\\u{:04x}", u32::from(next));
            }
            _ => json.push(next),
        }
    }
    json + "\""
}
