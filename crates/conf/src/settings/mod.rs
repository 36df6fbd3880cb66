//! Turns a tree and a command line into the settings that `data/keys.toml` declares.
//!
//! The ways to write one thing all give the same settings:
//!
//! | written | setting |
//! |---|---|
//! | `listen` | `host` and `port` |
//! | `http`, `https` | `http_host`, and `http_port` or `https_port` |
//! | `url` of a remote or gateway | `urls.0` |
//! | one value where a list is allowed | a list with one entry |
//! | a subject or list for `publish` or `subscribe` | `allow.*` below it |
//! | a subject for a mapping, `latency` or `msg_trace` | the block with that subject |
//! | `jetstream` in any form, also with `enabled` | a [`Value::Switch`] with children |
//! | `store_dir` at the top level | `jetstream.store_dir`, which does not enable JetStream |
//! | `advertise`, or a URL with an unusual scheme | a [`Value::Url`] with an empty scheme |
//! | an empty string | none |
//! | aliases with different values | [`Value::Unknown`], because the server picks one at random |
//! | a flag | the key that it overrides; `--cluster` sets `host`, `port` and `authorization` |
//!
//! An account whose name may not leave has its position as name and [`Value::Unknown`] as value.

mod arguments;
mod blocks;
mod flags;
mod losses;
mod samples;
mod table;
#[cfg(test)]
mod tests;
mod text;
mod values;
mod vocabulary;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::rc::Rc;

pub(crate) use arguments::{Argument, config_path, starts_server};
pub use samples::{KeySample, key_samples};
use smol_str::SmolStr;
pub use table::is_declared;
use table::{Key, ROOT};
pub(crate) use table::{is_key, is_top_level_key};
pub(crate) use values::Secrets;
pub use vocabulary::keys;
pub(crate) use vocabulary::{is_allowed, is_spelling};

use crate::syntax::{Data, Node, Parsed};
use crate::{DigestSource, Flaw, FlawKind, Hole, HoleKind, Place, ServerConfig, Setting, Value};

/// Each key and each value takes a step, and another for every [`BYTES_PER_STEP`] of its text.
const MAX_STEPS: usize = 400_000;
const BYTES_PER_STEP: usize = 128;
/// Also the limit for the holes that are found here.
const MAX_FLAWS: usize = 200;

struct Reader<'a> {
    secrets: &'a mut Secrets,
    steps: usize,
    holes: Vec<Hole>,
    flaws: Vec<Flaw>,
    /// Unknown keys that could be variables for text that the input lacks, or part of an excerpt of a block.
    possible_variables: Vec<Flaw>,
    /// The key on each line where the parser found a flaw in a value.
    parser_flaws: BTreeMap<Place, SmolStr>,
    /// Where an include is missing or the parser stopped.
    unread: BTreeSet<Place>,
    /// Lines on which a URL may have ended in the middle of its password.
    broken_lines: BTreeSet<Place>,
    cut_urls: HashSet<Rc<str>>,
    /// Whether the parser stopped early, so that any key may still be used as a variable.
    is_cut_short: bool,
    may_lack_text: bool,
    /// Whether the current value is replaced by a later one, so that the server never checks it.
    is_replaced: bool,
}

/// Fills `settings`, `holes`, `flaws` and `digest`.
pub(crate) fn read(parsed: &Parsed, arguments: &[Argument], secrets: &mut Secrets) -> ServerConfig {
    let mut reader = Reader::new(parsed, arguments, secrets);
    let mut settings =
        Setting { children: reader.block(&ROOT, &parsed.entries), ..Setting::default() };
    reader.move_store_dir(&mut settings);
    // The parser may notice a broken URL only on a later line.
    if reader.is_cut_short {
        reader.broken_lines.extend(parsed.entries.last().map(|it| last_place(&it.value).clone()));
    }
    withhold_urls(&mut settings, &reader.broken_lines);
    let digest = if reader.holes.is_empty() { DigestSource::of(parsed) } else { None };
    let has_placeholder =
        !reader.holes.is_empty() || parsed.holes.iter().any(|it| it.kind == HoleKind::Placeholder);
    if !reader.may_lack_text && !has_placeholder {
        for flaw in std::mem::take(&mut reader.possible_variables) {
            reader.flaw(flaw.kind, &flaw.key, &flaw.place);
        }
    }
    // Flags override the file even if it has used up the limit.
    reader.steps = 0;
    reader.apply(&mut settings, arguments::CommandLine::of(arguments));

    let mut flaws = parsed.flaws.clone();
    for flaw in flaws.iter_mut().filter(|it| is_about_value(it)) {
        flaw.key = reader.parser_flaws.get(&flaw.place).cloned().unwrap_or_default();
    }
    flaws.append(&mut reader.flaws);
    let holes = parsed.holes.iter().cloned().chain(reader.holes).collect();
    ServerConfig { settings, holes, flaws, digest, ..ServerConfig::default() }
}

impl<'a> Reader<'a> {
    fn new(parsed: &Parsed, arguments: &[Argument], secrets: &'a mut Secrets) -> Self {
        let errors = parsed.flaws.iter().filter(|it| matches!(it.kind, FlawKind::Syntax { .. }));
        let broken_lines: BTreeSet<_> = errors.map(|it| it.place.clone()).collect();
        let gaps = parsed
            .holes
            .iter()
            .filter(|it| !matches!(it.kind, HoleKind::Variable | HoleKind::Placeholder));
        let unread: BTreeSet<_> = gaps.map(|it| &it.place).chain(&broken_lines).cloned().collect();
        let is_main_file = if arguments.is_empty() {
            parsed.entries.iter().any(|entry| {
                ["port", "listen", "server_name"]
                    .iter()
                    .any(|it| it.eq_ignore_ascii_case(&entry.key))
            })
        } else {
            !parsed.entries.is_empty() || config_path(arguments).is_none()
        };
        Self {
            secrets,
            steps: 0,
            holes: Vec::new(),
            flaws: Vec::new(),
            possible_variables: Vec::new(),
            parser_flaws: parsed
                .flaws
                .iter()
                .filter(|it| is_about_value(it))
                .map(|it| (it.place.clone(), it.key.clone()))
                .collect(),
            is_cut_short: !broken_lines.is_empty()
                || parsed.holes.iter().any(|it| it.kind == HoleKind::Limit),
            may_lack_text: !is_main_file || !unread.is_empty(),
            is_replaced: false,
            cut_urls: parsed.cut_urls.clone(),
            unread,
            broken_lines,
        }
    }

    /// Counts a key or value, and tells whether it is within the limit.
    fn spend(&mut self, bytes: usize, place: &Place) -> bool {
        if !self.is_exhausted() {
            self.steps += 1 + bytes / BYTES_PER_STEP;
            if self.is_exhausted() {
                self.holes.push(Hole { kind: HoleKind::Limit, place: place.clone() });
                self.may_lack_text = true;
            }
        }
        !self.is_exhausted()
    }

    const fn is_exhausted(&self) -> bool {
        self.steps > MAX_STEPS
    }

    fn flaw(&mut self, kind: FlawKind, key: &str, place: &Place) {
        let flaw = Flaw { kind, key: key.into(), place: place.clone() };
        if !self.is_replaced && self.flaws.len() < MAX_FLAWS && !self.flaws.contains(&flaw) {
            self.flaws.push(flaw);
        }
    }

    fn wrong_type(&mut self, expected: &'static str, key: &str, place: &Place) {
        if !self.broken_lines.contains(place) {
            self.flaw(FlawKind::WrongType { expected: expected.into() }, key, place);
        }
    }

    fn hole(&mut self, kind: HoleKind, place: &Place) {
        let hole = Hole { kind, place: place.clone() };
        if !self.is_replaced && self.holes.len() < MAX_FLAWS && !self.holes.contains(&hole) {
            self.holes.push(hole);
        }
    }

    fn claim_parser_flaw(&mut self, key: &Key, node: &Node) {
        let Some(claimed) = self.parser_flaws.get_mut(&node.place) else { return };
        let fits = match &node.data {
            Data::Unknown => true,
            Data::Text(text) => {
                text.starts_with(|it: char| it.is_ascii_digit())
                    && text.contains(char::is_alphabetic)
            }
            _ => false,
        };
        if fits && claimed.is_empty() {
            claimed.clone_from(&key.path);
        }
    }

    fn move_store_dir(&mut self, root: &mut Setting) {
        const KEY: &str = "jetstream.store_dir";
        let Some(store) = take(root, "store_dir") else { return };
        let is_variable =
            self.flaws.iter().any(|it| it.kind == FlawKind::UsedAsVariable && it.key == store.key);
        if root.get(KEY).is_none() {
            self.put(root, Setting { key: KEY.into(), ..store });
        } else if is_variable {
            // The releases that drop the variable lose nothing.
            self.flaws.retain(|it| it.key != store.key);
        } else {
            self.wrong_type(
                "one directory, set either at the top level or in the jetstream block",
                KEY,
                &store.place,
            );
        }
    }
}

const fn is_about_value(flaw: &Flaw) -> bool {
    matches!(flaw.kind, FlawKind::DroppedValue | FlawKind::NumberLikeString)
}

fn row(key: &Key, value: Value, place: &Place) -> Setting {
    let written = if key.name == "*" { "" } else { key.name };
    Setting {
        name: key.name.into(),
        key: key.path.clone(),
        written: written.into(),
        value,
        place: place.clone(),
        ..Setting::default()
    }
}

/// Removes the setting at a path.
fn take(block: &mut Setting, path: &str) -> Option<Setting> {
    if let Some((name, rest)) = path.split_once('.') {
        return take(block.children.iter_mut().find(|it| it.name == name)?, rest);
    }
    let position = block.children.iter().position(|it| it.name == path)?;
    Some(block.children.remove(position))
}

fn last_place(node: &Node) -> &Place {
    let last = match &node.data {
        Data::Map(entries) => entries.last().map(|it| &it.value),
        Data::List(items) => items.last(),
        _ => None,
    };
    last.map_or(&node.place, last_place)
}

fn withhold_urls(setting: &mut Setting, lines: &BTreeSet<Place>) {
    if matches!(setting.value, Value::Url(_)) && lines.contains(&setting.place) {
        setting.value = Value::Withheld;
    }
    for child in &mut setting.children {
        withhold_urls(child, lines);
    }
}
