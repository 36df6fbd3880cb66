//! Reads objects and lists of them from JSON or YAML, item by item.

use std::fmt;
use std::io::{BufRead, BufReader, Read};
use std::sync::Arc;

use memchr::memmem;
use serde::de::{self, Deserialize, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};
use serde_saphyr::budget::BudgetBreach;

use super::fields::{self, Kept, OBJECT};
use super::objects::{Kind, Objects};
use super::sections::WithoutLogs;

/// Most objects that are kept of one input. A cluster of Kubernetes has at most 150,000 pods.
pub const MAX_OBJECTS: usize = 300_000;

/// Most levels of YAML, and most anchors and aliases in a document. `kubectl` writes neither.
const MAX_DEPTH: usize = 64;
const MAX_ALIASES: usize = 100;

/// Most levels that `serde_json` reads.
const MAX_JSON_DEPTH: usize = 127;

/// What a text holds.
#[derive(Debug, Default)]
pub struct Reading {
    pub objects: Objects,
    /// Whether anything in it is an object or a list of Kubernetes, even an empty one or a manifest.
    pub is_kubernetes: bool,
    pub failure: Option<Failure>,
}

/// Why the rest was not read. It never quotes the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    Syntax { line: u64, column: u64 },
    TooDeep { line: u64, levels: usize },
    TooManyAliases { line: u64 },
    AliasesTooLarge { line: u64 },
    TooMany,
}

impl Failure {
    /// The same in a text that has so many lines before the document.
    pub(super) const fn after(mut self, lines: u64) -> Self {
        match &mut self {
            Self::Syntax { line, .. }
            | Self::TooDeep { line, .. }
            | Self::TooManyAliases { line }
            | Self::AliasesTooLarge { line } => *line += lines,
            Self::TooMany => {}
        }
        self
    }

    fn of_json(error: &serde_json::Error) -> Self {
        let line = error.line() as u64;
        // Only its message tells this error from one of syntax.
        if error.to_string().starts_with("recursion limit") {
            return Self::TooDeep { line, levels: MAX_JSON_DEPTH };
        }
        Self::Syntax { line, column: error.column() as u64 }
    }

    fn of_yaml(error: &serde_saphyr::Error) -> Self {
        use serde_saphyr::Error;
        let (line, column) = error.location().map_or((1, 1), |at| (at.line(), at.column()));
        match error.original_error() {
            Error::Budget { breach: BudgetBreach::Depth { .. }, .. } => {
                Self::TooDeep { line, levels: MAX_DEPTH }
            }
            Error::Budget {
                breach:
                    BudgetBreach::Aliases { .. }
                    | BudgetBreach::Anchors { .. }
                    | BudgetBreach::AliasAnchorRatio { .. },
                ..
            } => Self::TooManyAliases { line },
            Error::Budget {
                breach:
                    BudgetBreach::RecordedAnchorEvents { .. } | BudgetBreach::RecordedAnchorBytes { .. },
                ..
            }
            | Error::AliasReplayLimitExceeded { .. }
            | Error::AliasExpansionLimitExceeded { .. }
            | Error::AliasReplayStackDepthExceeded { .. } => Self::AliasesTooLarge { line },
            // The scanner reads ahead in brackets, and reaches a limit of its own first.
            other if other.to_string().contains("recursion limit") => {
                Self::TooDeep { line, levels: MAX_DEPTH }
            }
            _ => Self::Syntax { line, column },
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Syntax { line, column } => {
                write!(f, "it is cut off or damaged at line {line}, column {column}")
            }
            Self::TooDeep { line, levels } => {
                write!(f, "it exceeds the limit of {levels} levels of nesting at line {line}")
            }
            Self::TooManyAliases { line } => write!(
                f,
                "it reaches the limit of {MAX_ALIASES} YAML anchors or aliases at line {line}"
            ),
            Self::AliasesTooLarge { line } => {
                write!(f, "it exceeds the limit on what YAML aliases may expand to at line {line}")
            }
            Self::TooMany => write!(f, "it has more than {MAX_OBJECTS} objects"),
        }
    }
}

/// Whether the start of a text has the keys of an object.
pub fn may_hold_objects(head: &[u8]) -> bool {
    let has = |sign: &str| memmem::find(head, sign.as_bytes()).is_some();
    has("metadata") && (has("apiVersion") || (has("\"uid\"") && has("\"creationTimestamp\"")))
}

/// Reads documents in UTF-8 up to the first mistake. `file` is what their evidence names.
pub fn read(source: &mut dyn Read, file: &Arc<str>) -> Reading {
    let mut source = BufReader::new(WithoutLogs::new(source));
    let first = source.fill_buf().ok().and_then(|head| head.trim_ascii_start().first().copied());
    let mut reading = Reading::default();
    let failure = if matches!(first, Some(b'{' | b'[')) {
        json(source, &mut reading)
    } else {
        yaml(source, &mut reading)
    };
    reading.failure =
        failure.map(
            |failure| {
                if reading.objects.kept() >= MAX_OBJECTS { Failure::TooMany } else { failure }
            },
        );
    let Objects { pods, controllers, events, nodes, .. } = &mut reading.objects;
    let metas =
        pods.iter_mut().map(|it| &mut it.meta).chain(controllers.iter_mut().map(|it| &mut it.meta));
    for meta in metas
        .chain(events.iter_mut().map(|it| &mut it.meta))
        .chain(nodes.iter_mut().map(|it| &mut it.meta))
    {
        meta.file = Arc::clone(file);
    }
    reading
}

fn json(source: impl Read, reading: &mut Reading) -> Option<Failure> {
    let mut source = serde_json::Deserializer::from_reader(source);
    // `end` fails while there is more than white space, and takes nothing else.
    while source.end().is_err() {
        if let Err(error) = Document(reading).deserialize(&mut source) {
            return Some(Failure::of_json(&error));
        }
    }
    None
}

fn yaml(mut source: impl Read, reading: &mut Reading) -> Option<Failure> {
    let options = serde_saphyr::options! {
        strict_booleans: true,
        with_snippet: false,
        // Only aliases make more work than the length of the text does.
        budget: serde_saphyr::budget! {
            max_aliases: MAX_ALIASES,
            max_anchors: MAX_ALIASES,
            max_depth: MAX_DEPTH,
            max_reader_input_bytes: None,
            max_documents: usize::MAX,
            max_events: usize::MAX,
            max_nodes: usize::MAX,
            max_total_scalar_bytes: usize::MAX,
        },
    };
    for document in serde_saphyr::read_with_options::<_, Reading>(&mut source, options) {
        match document {
            Ok(_) if reading.objects.kept() >= MAX_OBJECTS => return Some(Failure::TooMany),
            Ok(next) => {
                reading.is_kubernetes |= next.is_kubernetes;
                reading.objects.append(next.objects);
            }
            Err(error) => {
                return Some(Failure::of_yaml(&error));
            }
        }
    }
    None
}

impl<'de> Deserialize<'de> for Reading {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        let mut reading = Self::default();
        Document(&mut reading).deserialize(source).map(|()| reading)
    }
}

/// An object, a list with `items`, or the items alone.
struct Document<'a>(&'a mut Reading);

impl Document<'_> {
    fn add<E: de::Error>(&mut self, object: &Value) -> Result<(), E> {
        if self.0.objects.kept() >= MAX_OBJECTS {
            return Err(E::custom("too many objects"));
        }
        self.0.objects.add(object);
        self.0.is_kubernetes |= self.0.objects.count > 0
            || (object["apiVersion"].is_string() && object["kind"].is_string());
        let listed = object["kind"].as_str().and_then(|kind| kind.strip_suffix("List"));
        self.0.objects.kinds.extend(listed.and_then(Kind::named));
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for Document<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, source: D) -> Result<(), D::Error> {
        source.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Document<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object or a list")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_none<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<(), A::Error> {
        while let Some(item) = items.next_element_seed(Kept::Fields(OBJECT))? {
            self.add(&item)?;
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        let mut own = Map::new();
        while let Some(key) = map.next_key_seed(Kept::Scalar)? {
            match key.as_str().unwrap_or_default() {
                "items" => map.next_value_seed(Document(self.0))?,
                key => fields::take(OBJECT, key, &mut map, &mut own)?,
            }
        }
        self.add(&own.into())
    }
}
