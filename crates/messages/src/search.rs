//! Finds the forms of the catalogue in a text, in one pass for all of them.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use aho_corasick::{AhoCorasick, AhoCorasickKind, BuildError};

use crate::catalogue::Catalogue;
use crate::entry::Entry;
use crate::form::{Field, Form, Value};

/// Most bytes of a text that are searched.
pub const MAX_TEXT: usize = 16 << 10;

/// Most places in one text at which a form is tried.
const MAX_CANDIDATES: usize = 512;

/// Outside of a server's log, the form of a log line counts with this many fixed characters, or with the smaller
/// number if it has one of these terms.
const DISTINCTIVE: usize = 36;
const DISTINCTIVE_WITH_TERM: usize = 20;
const TERMS: [&str; 8] =
    ["jetstream", "leafnode", "raft", "nats", "metalayer", "metafile", "catchup", " > "];

const PARTS: [&str; 8] =
    ["stream", "consumer", "subject", "subscription", "bucket", "responders", "account", "leaf"];

/// Where a text comes from. That decides which forms count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    /// One whole message of a server, without the connection, Raft group or store before it.
    ServerLog,
    /// Text that NATS wrote, such as what follows `nats:`. Other text may follow it.
    Nats,
    /// Prose, or a line of another program.
    Anywhere,
}

#[derive(Debug)]
pub(crate) struct Pattern {
    entry: usize,
    form: Form,
    is_log: bool,
    is_distinctive: bool,
    is_excerpt: bool,
}

impl Pattern {
    /// The patterns of the entry at a position of the catalogue.
    pub(crate) fn all(entry: &Entry, at: usize) -> Result<Vec<Self>, String> {
        let mut all = Vec::new();
        for (number, text) in entry.forms().enumerate() {
            let form = Form::parse(text).map_err(|why| format!("{text:?}: {why}"))?;
            let is_log = number < entry.log.len();
            let is_distinctive = if is_log {
                is_distinctive(&form)
            } else {
                number < entry.log.len() + entry.error.len()
            };
            all.push(Self { entry: at, form, is_log, is_distinctive, is_excerpt: false });
        }
        Ok(all)
    }
}

fn is_distinctive(form: &Form) -> bool {
    let has_term = TERMS.iter().any(|term| form.mentions(term));
    form.fixed_length() >= if has_term { DISTINCTIVE_WITH_TERM } else { DISTINCTIVE }
}

/// Whether a text ends with the connection, Raft group or store that the server puts before a message.
fn ends_with_scope(before: &str) -> bool {
    if let Some(scope) = before.strip_suffix("] ") {
        return scope
            .rsplit_once(" [")
            .is_some_and(|(name, _)| name.ends_with("filestore") || name.ends_with("raft"));
    }
    let id = before
        .strip_suffix(" - ")
        .unwrap_or_default()
        .trim_end_matches(|it: char| it.is_ascii_digit());
    [" - cid:", " - rid:", " - gid:", " - lid:", " - wid:", " - mid:"]
        .iter()
        .any(|kind| id.ends_with(kind))
}

/// Whether a writer has put a message about a part of NATS into backticks by itself.
fn is_set_off(form: &Form, before: &str, after: &str) -> bool {
    before.ends_with('`')
        && after.starts_with('`')
        && form.key().split(' ').count() > 2
        && PARTS.iter().any(|part| form.mentions(part))
}

/// People often quote a message without its values. Its longest part then counts, if no other entry has these words.
fn excerpts(patterns: &[Pattern]) -> Vec<Pattern> {
    let mut entries: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    for pattern in patterns {
        entries
            .entry(pattern.form.key().trim_matches(|it: char| !it.is_alphanumeric()))
            .or_default()
            .insert(pattern.entry);
    }
    let excerpt = |pattern: &Pattern| {
        let form = pattern
            .form
            .excerpt()
            .filter(|form| is_distinctive(form) && entries[form.key()].len() == 1)?;
        Some(Pattern { form, is_excerpt: true, ..*pattern })
    };
    patterns.iter().filter(|it| it.is_distinctive).filter_map(excerpt).collect()
}

#[derive(Debug)]
pub(crate) struct Index {
    keys: AhoCorasick,
    patterns: Vec<Pattern>,
}

impl Index {
    pub(crate) fn of(mut patterns: Vec<Pattern>) -> Result<Self, BuildError> {
        patterns.extend(excerpts(&patterns));
        let keys = patterns.iter().map(|pattern| pattern.form.key());
        let keys = AhoCorasick::builder().kind(Some(AhoCorasickKind::ContiguousNFA)).build(keys)?;
        Ok(Self { keys, patterns })
    }
}

/// A message of the catalogue in a text.
#[derive(Clone, Debug)]
pub struct Match<'c> {
    pub entry: &'c Entry,
    pub range: Range<usize>,
    /// In the order of the text. Between them are the fixed words.
    pub values: Vec<Value>,
    /// Whether it has the form of a line of the server.
    pub is_log: bool,
}

impl Match<'_> {
    /// Whether its words or its typed values take up a part of the text, so that another form cannot have it.
    fn claims(&self, part: &Range<usize>) -> bool {
        let is_inner = |value: &Value| {
            value.field == Field::Error
                && value.range.start <= part.start
                && part.end <= value.range.end
        };
        self.range.start < part.end
            && part.start < self.range.end
            && !self.values.iter().any(is_inner)
    }
}

impl Catalogue {
    /// The messages in one line, from left to right. Of two forms at one place, that with more fixed words counts.
    pub fn search(&self, text: &str, setting: Setting) -> Vec<Match<'_>> {
        let text = text[..text.floor_char_boundary(MAX_TEXT)].to_ascii_lowercase();
        let is_logged = setting == Setting::ServerLog;
        let mut candidates = Vec::new();
        for key in self.index.keys.find_overlapping_iter(&text).take(MAX_CANDIDATES) {
            let pattern = &self.index.patterns[key.pattern().as_usize()];
            if is_logged && pattern.is_excerpt {
                continue;
            }
            let Some(found) = pattern.form.around(&text, key.start(), is_logged) else { continue };
            let begins = found.range.start == 0;
            let (before, after) = (&text[..found.range.start], &text[found.range.end..]);
            let counts = pattern.is_distinctive
                || (setting != Setting::Anywhere && (begins || !pattern.is_log))
                || (!is_logged
                    && (ends_with_scope(before) || is_set_off(&pattern.form, before, after)));
            if !counts {
                continue;
            }
            let fixed_length = pattern.form.fixed_length();
            // The start of a log line says which parts of it are names, so it comes first.
            let rank = (
                is_logged && begins,
                fixed_length,
                pattern.is_log == (is_logged && begins),
                pattern.entry,
            );
            let entry = &self.entries()[pattern.entry];
            candidates.push((
                rank,
                Match { entry, range: found.range, values: found.values, is_log: pattern.is_log },
            ));
        }
        candidates.sort_by_key(|(rank, _)| Reverse(*rank));
        let mut all: Vec<Match<'_>> = Vec::new();
        for (_, next) in candidates {
            if !all.iter().any(|known| known.claims(&next.range) && next.claims(&known.range)) {
                all.push(next);
            }
        }
        all.sort_by_key(|found| found.range.start);
        if is_logged {
            drop_quoted(&mut all, &text);
        }
        all
    }
}

/// The server puts what clients choose in quotes. Words in there count only where a form expects an error.
fn drop_quoted(all: &mut Vec<Match<'_>>, text: &str) {
    let errors = all.iter().flat_map(|found| &found.values).filter(|it| it.field == Field::Error);
    let errors: Vec<Range<usize>> = errors.map(|it| it.range.clone()).collect();
    all.retain(|found| {
        let start = found.range.start;
        let from =
            errors.iter().rfind(|error| error.contains(&start)).map_or(0, |error| error.start);
        let before = &text[from..start];
        let before = if from > 0 { before.trim_start_matches('"') } else { before };
        (before.matches('"').count() - before.matches("\\\"").count()).is_multiple_of(2)
    });
}
