//! What each pseudonym stands for.

use std::collections::BTreeMap;
use std::ops::Range;

use aho_corasick::{AhoCorasick, MatchKind};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::key::Key;

/// The version of the file.
const VERSION: u32 = 1;

/// Fewest characters on each side of `…` by which a shortened pseudonym is recognised.
const SHORTEST_END: usize = 3;

/// The originals of the pseudonyms of one key. It is as private as the original recording.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Map {
    #[serde(rename = "hindsight_map")]
    version: u32,
    key_id: String,
    /// By pseudonym.
    names: BTreeMap<String, String>,
}

/// Why a map cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum MapError {
    /// The text is something else. The position says where, and nothing of it is quoted.
    #[error("it is not a map that `hindsight redact` wrote (line {0}, column {1})")]
    Foreign(usize, usize),
    /// A later release wrote it.
    #[error("it is from a newer release of hindsight")]
    Newer,
    /// It has the pseudonyms of another key.
    #[error("it belongs to another key")]
    OtherKey,
    /// It cannot be searched for.
    #[error("it has too many names")]
    TooLarge,
}

impl Map {
    pub(crate) fn new(key: &Key, names: BTreeMap<String, String>) -> Self {
        Self { version: VERSION, key_id: key.id(), names }
    }

    /// Reads what [`Self::to_json`] wrote.
    pub fn from_json(json: &[u8]) -> Result<Self, MapError> {
        let map: Self =
            serde_json::from_slice(json).map_err(|it| MapError::Foreign(it.line(), it.column()))?;
        if map.version > VERSION { Err(MapError::Newer) } else { Ok(map) }
    }

    /// The content of its file.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }

    /// The [id](Key::id) of its key.
    pub fn key_id(&self) -> &str {
        &self.key_id
    }

    /// Adds the names of an earlier run with the same key.
    pub fn add(&mut self, mut earlier: Self) -> Result<(), MapError> {
        if earlier.key_id != self.key_id {
            return Err(MapError::OtherKey);
        }
        earlier.names.append(&mut self.names);
        self.names = earlier.names;
        Ok(())
    }

    /// Prepares to put the real names back. `escape` is applied to each of them.
    pub fn restorer(self, escape: impl Fn(&str) -> String) -> Result<Restorer, MapError> {
        let names = self.names.into_iter().filter(|(pseudonym, _)| !pseudonym.is_empty());
        let (pseudonyms, originals): (Vec<_>, Vec<_>) =
            names.map(|(it, original)| (it, escape(&original))).unzip();
        // People capitalize the first word of a sentence.
        let search = AhoCorasick::builder()
            .match_kind(MatchKind::LeftmostLongest)
            .ascii_case_insensitive(true)
            .build(&pseudonyms);
        Ok(Restorer { search: search.map_err(|_| MapError::TooLarge)?, pseudonyms, originals })
    }
}

/// Puts the real names back.
#[derive(Debug)]
pub struct Restorer {
    search: AhoCorasick,
    /// Sorted.
    pseudonyms: Vec<String>,
    originals: Vec<String>,
}

impl Restorer {
    /// Whether a text has any pseudonym.
    pub fn is_in(&self, text: &str) -> bool {
        self.search.is_match(text)
            || text.match_indices('…').any(|(at, _)| self.shortened(text, at).is_some())
    }

    /// A text with the original of each pseudonym.
    pub fn text(&self, text: &str) -> String {
        let (mut restored, mut done) = (String::new(), 0);
        for (at, _) in text.match_indices('…') {
            if let Some((range, original)) = self.shortened(text, at)
                && range.start >= done
            {
                restored.extend([self.whole_words(&text[done..range.start]), original]);
                done = range.end;
            }
        }
        restored + &self.whole_words(&text[done..])
    }

    /// Reports cut the middle out of long ids. Returns the one around the `…` at a position, and its original.
    fn shortened(&self, text: &str, at: usize) -> Option<(Range<usize>, String)> {
        let (is_sign, after) = (|c: char| !c.is_ascii_alphanumeric(), at + '…'.len_utf8());
        let (head, tail) =
            (text[..at].rsplit(is_sign).next()?, text[after..].split(is_sign).next()?);
        if head.len().min(tail.len()) < SHORTEST_END {
            return None;
        }
        let first = self.pseudonyms.partition_point(|it| it.as_str() < head);
        let mut fitting = (self.pseudonyms[first..].iter().zip(&self.originals[first..]))
            .map_while(|(it, original)| Some((it.strip_prefix(head)?, original)))
            .filter(|(rest, _)| rest.ends_with(tail));
        let (Some((rest, original)), None) = (fitting.next(), fitting.next()) else { return None };
        let shown = if original.is_ascii() && original.len() == head.len() + rest.len() {
            format!("{}…{}", &original[..head.len()], &original[original.len() - tail.len()..])
        } else {
            original.clone()
        };
        Some((at - head.len()..after + tail.len(), shown))
    }

    fn whole_words(&self, text: &str) -> String {
        let mut restored = String::with_capacity(text.len());
        self.search.replace_all_with(text, &mut restored, |found, pseudonym, restored| {
            let is_digit = |c: char| c.is_ascii_digit();
            let is_part = text[..found.start()].ends_with(is_digit)
                || text[found.end()..].starts_with(is_digit);
            let is_other_address = is_part && pseudonym.contains(['.', ':']);
            restored.push_str(if is_other_address {
                pseudonym
            } else {
                &self.originals[found.pattern()]
            });
            true
        });
        restored
    }

    /// The same for all texts and keys of a document.
    pub fn json(&self, value: Value) -> Value {
        match value {
            Value::String(text) => self.text(&text).into(),
            Value::Array(items) => items.into_iter().map(|item| self.json(item)).collect(),
            Value::Object(fields) => {
                fields.into_iter().map(|(key, it)| (self.text(&key), self.json(it))).collect()
            }
            other => other,
        }
    }
}
