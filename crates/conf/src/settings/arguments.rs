//! Splits a command line into flags, as Go's `flag` package does.

use smol_str::{SmolStr, format_smolstr};

use super::table::{self, ROOT, Scalar, TABLE};
use super::{MAX_FLAWS, text};
use crate::{Flaw, FlawKind, Hole, HoleKind, Place};

/// A word of a command line, after the name of the program.
#[derive(Clone)]
pub(crate) struct Argument {
    /// There is none if it is unknown.
    pub(crate) text: Option<String>,
    pub(crate) place: Place,
}

pub(super) struct Flag {
    pub(super) written: SmolStr,
    /// The keys that it sets, separated by spaces.
    pub(super) keys: &'static str,
    pub(super) value: Argument,
}

#[derive(Default)]
pub(super) struct CommandLine {
    /// The last occurrence of each flag.
    pub(super) flags: Vec<Flag>,
    pub(super) flaws: Vec<Flaw>,
    pub(super) holes: Vec<Hole>,
    exits: bool,
}

pub(crate) fn config_path(arguments: &[Argument]) -> Option<Argument> {
    let flag = CommandLine::of(arguments).flags.into_iter().find(|it| it.keys == "config");
    flag.map(|it| it.value).filter(|it| it.text.as_deref() != Some(""))
}

pub(crate) fn starts_server(arguments: &[Argument]) -> bool {
    !CommandLine::of(arguments).exits
}

impl CommandLine {
    pub(super) fn of(arguments: &[Argument]) -> Self {
        let mut line = Self::default();
        let mut arguments = arguments.iter();
        // After a word that was not understood, the next ones may be its value.
        let mut may_be_value = false;
        while let Some(Argument { text, place }) = arguments.next() {
            let Some(text) = text else {
                line.holes.push(Hole { kind: HoleKind::Variable, place: place.clone() });
                may_be_value = true;
                continue;
            };
            if text == "--" {
                break;
            }
            // A space in a password ends a URL early, and its beginning can then pass for a host.
            if text.contains('@')
                && !text.contains("://")
                && !text.starts_with("--")
                && let Some(flag) = line
                    .flags
                    .last_mut()
                    .filter(|it| matches!(it.keys, "cluster.routes" | "cluster.listen"))
            {
                flag.value.text = None;
            }
            let Some(flag) = text.strip_prefix("--").or_else(|| text.strip_prefix('-')) else {
                if !may_be_value {
                    line.add_stray_word(text, place);
                }
                may_be_value = true;
                continue;
            };
            let (name, value) =
                flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
            let Some((_, keys)) =
                TABLE.flags.iter().find(|(names, _)| names.split(' ').any(|it| it == name))
            else {
                line.add_unknown_flag(name, place);
                may_be_value = true;
                continue;
            };
            let value = if value.is_some() || is_switch(keys) {
                Argument { text: Some(value.unwrap_or("true").into()), place: place.clone() }
            } else {
                // A pasted line may have been cut off, so a missing value is unknown.
                arguments
                    .next()
                    .cloned()
                    .unwrap_or_else(|| Argument { text: None, place: place.clone() })
            };
            may_be_value = value.text.as_ref().is_none_or(|it| it.contains(['<', '{']));
            line.exits |=
                keys.starts_with("exit") && value.text.as_deref().and_then(switch) != Some(false);
            line.flags.retain(|it| it.keys != keys);
            line.flags.push(Flag { written: dashed(name), keys, value });
        }
        line
    }

    fn add_stray_word(&mut self, word: &str, place: &Place) {
        if word.eq_ignore_ascii_case("help") || word.eq_ignore_ascii_case("version") {
            self.exits = true;
        } else {
            self.add_unknown_flag(word, place);
        }
    }

    fn add_unknown_flag(&mut self, name: &str, place: &Place) {
        if text::is_placeholder(name) || name.starts_with(['$', '{', '<', '[']) {
            self.holes.push(Hole { kind: HoleKind::Placeholder, place: place.clone() });
        } else if self.flaws.len() < MAX_FLAWS {
            let first_word = name.split(' ').next().unwrap_or(name);
            let nearest =
                table::nearest(first_word, TABLE.flags.keys().flat_map(|it| it.split(' ')))
                    .map(dashed);
            let key = ROOT.spelled(name).map(|it| it.path.clone()).unwrap_or_default();
            self.flaws.push(Flaw {
                kind: FlawKind::UnknownFlag { nearest },
                key,
                place: place.clone(),
            });
        }
    }
}

fn is_switch(keys: &str) -> bool {
    matches!(keys, "exit" | "tls")
        || keys.split(' ').filter_map(|it| ROOT.get(it)).any(|it| it.takes(Scalar::Switch))
}

fn dashed(name: &str) -> SmolStr {
    if name.len() <= 2 || name == "DVV" {
        format_smolstr!("-{name}")
    } else {
        format_smolstr!("--{name}")
    }
}

pub(super) fn switch(text: &str) -> Option<bool> {
    match text {
        "1" | "t" | "T" | "true" | "True" | "TRUE" => Some(true),
        "0" | "f" | "F" | "false" | "False" | "FALSE" => Some(false),
        _ => None,
    }
}

pub(super) fn integer(text: &str) -> Option<i64> {
    let digits = text.replace('_', "").to_ascii_lowercase();
    for (prefix, radix) in [("0x", 16), ("0b", 2), ("0o", 8), ("0", 8)] {
        if let Some(rest) = digits.strip_prefix(prefix).filter(|it| !it.is_empty()) {
            return i64::from_str_radix(rest, radix).ok();
        }
    }
    digits.parse().ok()
}
