//! The declared keys and flags, from `data/keys.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde::Deserialize;
use smol_str::{SmolStr, format_smolstr};

#[derive(Deserialize)]
pub(super) struct Table {
    blocks: BTreeMap<String, BTreeMap<String, String>>,
    words: BTreeMap<String, String>,
    pub(super) flags: BTreeMap<String, String>,
}

#[expect(clippy::expect_used, reason = "the file is our own, and tests load it")]
pub(super) static TABLE: LazyLock<Table> = LazyLock::new(|| {
    toml::from_str(include_str!("../../data/keys.toml")).expect("keys.toml is valid")
});

pub(super) static ROOT: LazyLock<Key> = LazyLock::new(|| Key::new("", "", "block:server"));

static SPELLINGS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    TABLE.blocks.values().flat_map(BTreeMap::keys).flat_map(|it| it.split(' ')).collect()
});

#[derive(Default)]
pub(super) struct Key {
    pub(super) name: &'static str,
    pub(super) path: SmolStr,
    /// Its name and aliases. A derived key has none.
    pub(super) spellings: Vec<&'static str>,
    pub(super) scalars: Vec<Scalar>,
    pub(super) shape: Shape,
    /// The keys of a block, or the single `*` of a list or map.
    pub(super) children: Vec<Key>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Shape {
    #[default]
    Scalar,
    Block {
        name: &'static str,
        shorthand: &'static str,
        is_lenient: bool,
    },
    List,
    Many,
    Map,
    Accounts,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scalar {
    Switch,
    /// `enabled` or `disabled`.
    Enabled,
    Number,
    Bytes,
    /// A string such as `"1G"`.
    Size,
    /// A string such as `"2m"`.
    Duration,
    Seconds,
    /// Seconds with a decimal point.
    Fraction,
    /// Any string, which is withheld unless it is one of these words.
    Word(&'static str),
    /// One of these words.
    Only(&'static str),
    Name,
    Host,
    Path,
    Subject,
    Url,
    /// A host with an optional port.
    Address,
    /// A port with an optional host.
    Listen,
    Secret,
    /// A string that is withheld.
    Text,
    /// A string that is withheld, and in which `$NAME` is no mistake.
    Opaque,
    /// At least one release ignores a value of any other type.
    Any,
}

impl Scalar {
    fn named(name: &str, words: &str) -> Self {
        match name {
            "switch" => Self::Switch,
            "enabled" => Self::Enabled,
            "number" => Self::Number,
            "bytes" => Self::Bytes,
            "size" => Self::Size,
            "duration" => Self::Duration,
            "seconds" => Self::Seconds,
            "fraction" => Self::Fraction,
            "word" => Self::Word(&TABLE.words[words]),
            "only" => Self::Only(&TABLE.words[words]),
            "name" => Self::Name,
            "host" => Self::Host,
            "path" => Self::Path,
            "subject" => Self::Subject,
            "url" => Self::Url,
            "address" => Self::Address,
            "listen" => Self::Listen,
            "secret" => Self::Secret,
            "text" => Self::Text,
            "opaque" => Self::Opaque,
            "any" => Self::Any,
            _ => unreachable!("keys.toml has no type {name}"),
        }
    }
}

impl Key {
    fn new(parent: &str, spellings: &'static str, types: &'static str) -> Self {
        let spellings: Vec<_> = spellings.split(' ').collect();
        let name = spellings[0];
        let path = if parent.is_empty() { name.into() } else { format_smolstr!("{parent}.{name}") };
        let mut key = Self { name, path, spellings, ..Self::default() };
        for one in types.split(' ') {
            let (outer, inner) = one.split_once(':').unwrap_or((one, ""));
            match outer {
                "derived" => key.spellings.clear(),
                "block" | "lenient" => {
                    let (name, shorthand) = inner.split_once('.').unwrap_or((inner, ""));
                    key.shape = Shape::Block { name, shorthand, is_lenient: outer == "lenient" };
                    key.children = TABLE.blocks[name]
                        .iter()
                        .map(|(names, types)| Self::new(&key.path, names, types))
                        .collect();
                }
                "list" => key.hold(Shape::List, inner),
                "many" => key.hold(Shape::Many, inner),
                "map" => key.hold(Shape::Map, inner),
                "accounts" => key.hold(Shape::Accounts, inner),
                _ => key.scalars.push(Scalar::named(outer, inner)),
            }
        }
        key
    }

    fn hold(&mut self, shape: Shape, item: &'static str) {
        self.shape = shape;
        self.children = vec![Self::new(&self.path, "*", item)];
    }

    pub(super) fn get(&self, path: &str) -> Option<&Self> {
        path.split('.').try_fold(self, |key, name| key.children.iter().find(|it| it.name == name))
    }

    pub(super) fn spelled(&self, word: &str) -> Option<&Self> {
        self.children
            .iter()
            .find(|key| key.spellings.iter().any(|it| it.eq_ignore_ascii_case(word)))
    }

    pub(super) fn takes(&self, scalar: Scalar) -> bool {
        self.scalars.contains(&scalar)
    }

    /// What the server accepts, in the words of a report.
    pub(super) fn expected(&self) -> &'static str {
        match (self.shape, self.scalars.first()) {
            (Shape::List, _) => "a list",
            (Shape::Scalar, _) if self.takes(Scalar::Duration) => {
                "a duration in quotes, such as \"30s\""
            }
            (Shape::Scalar, Some(Scalar::Switch)) => "true or false, without quotes",
            (Shape::Scalar, Some(Scalar::Number)) => "a whole number without quotes",
            (Shape::Scalar, Some(Scalar::Bytes)) => "a whole size without quotes, such as 8MB",
            (Shape::Scalar, Some(Scalar::Listen)) => "a port, or host:port",
            (Shape::Scalar, _) => "a string",
            (_, Some(Scalar::Switch)) => "a block, true or false",
            _ => "a block",
        }
    }
}

/// Whether the table has a key such as `accounts.*.users.*.password`.
pub fn is_declared(key: &str) -> bool {
    ROOT.get(key).is_some()
}

pub(crate) fn is_top_level_key(word: &str) -> bool {
    ROOT.spelled(word).is_some()
}

pub(crate) fn is_key(word: &str) -> bool {
    SPELLINGS.contains(word.to_ascii_lowercase().as_str())
}

/// The known word of which this one is probably a misspelling.
pub(super) fn nearest(
    word: &str,
    known: impl Iterator<Item = &'static str>,
) -> Option<&'static str> {
    let word = word.to_ascii_lowercase();
    let allowed = (word.len() / 4).min(3);
    known
        .filter(|it| it.len().abs_diff(word.len()) <= allowed)
        .map(|it| (strsim::osa_distance(it, &word), it))
        .filter(|(distance, _)| *distance <= allowed)
        .min()
        .map(|(_, it)| it)
}
