//! One way to look into valid JSON and into trees, so that recognising a reply needs no tree.

use std::borrow::Cow;

use nats_hindsight_snapshot::json::Cursor;

use crate::pasted::text::breaks;
use crate::reading::{Body, Node, Value};

/// Most fields of an object that are looked at.
const MAX_FIELDS: usize = 1 << 18;

/// A value.
#[derive(Clone, Copy)]
pub(in crate::pasted) enum View<'a> {
    /// Valid JSON, and the line on which it begins.
    Json(&'a str, u32),
    Tree(&'a Node),
}

/// The fields of an object, in the order of the text.
#[derive(Default)]
pub(in crate::pasted) struct Fields<'a>(pub(in crate::pasted) Vec<(Cow<'a, str>, View<'a>)>);

/// Passes the values of a text, and keeps count of its lines.
struct Places<'a> {
    json: &'a str,
    counted: usize,
    line: u32,
}

impl<'a> Places<'a> {
    fn next(&mut self, cursor: &mut Cursor<'a>) -> Option<View<'a>> {
        let raw = cursor.raw()?;
        let start = cursor.position() - raw.len();
        self.line = self.line.saturating_add(breaks(&self.json[self.counted..start]));
        self.counted = start;
        Some(View::Json(raw, self.line))
    }
}

impl<'a> View<'a> {
    pub(in crate::pasted) fn line(self) -> u32 {
        match self {
            Self::Json(_, line) => line,
            Self::Tree(node) => node.line,
        }
    }

    pub(in crate::pasted) fn is_object(self) -> bool {
        match self {
            Self::Json(json, _) => json.starts_with('{'),
            Self::Tree(node) => matches!(node.value, Value::Object { .. }),
        }
    }

    pub(in crate::pasted) fn is_list(self) -> bool {
        match self {
            Self::Json(json, _) => json.starts_with('['),
            Self::Tree(node) => matches!(node.value, Value::List { .. }),
        }
    }

    pub(in crate::pasted) fn is_open(self) -> bool {
        matches!(self, Self::Tree(node) if node.is_open())
    }

    pub(in crate::pasted) fn text(self) -> Option<Cow<'a, str>> {
        match self {
            Self::Json(json, _) => Cursor::new(json).text(),
            Self::Tree(Node { value: Value::Text(text), .. }) => Some(text.into()),
            Self::Tree(_) => None,
        }
    }

    pub(in crate::pasted) fn count(self) -> Option<u64> {
        match self {
            Self::Json(json, _) => json.parse().ok(),
            Self::Tree(Node { value: Value::Number(number), .. }) => number.as_u64(),
            Self::Tree(_) => None,
        }
    }

    /// The fields of an object; none for other values.
    pub(in crate::pasted) fn fields(self) -> Fields<'a> {
        match self {
            Self::Json(json, line) => {
                Fields::read(json, line, &mut Cursor::new(json)).unwrap_or_default()
            }
            Self::Tree(node) => Fields(
                node.fields().iter().map(|(key, node)| (key.into(), Self::Tree(node))).collect(),
            ),
        }
    }

    /// Visits the items of a list for as long as `visit` returns `true`, and says whether it always did.
    pub(in crate::pasted) fn all_items(self, mut visit: impl FnMut(Self) -> bool) -> bool {
        match self {
            Self::Json(json, line) => {
                let mut places = Places { json, counted: 0, line };
                Cursor::new(json).list(|cursor| visit(places.next(cursor)?).then_some(())).is_some()
            }
            Self::Tree(node) => node.items().iter().all(|item| visit(Self::Tree(item))),
        }
    }

    pub(in crate::pasted) fn first_item(self) -> Option<Self> {
        let mut first = None;
        self.all_items(|item| {
            first = Some(item);
            false
        });
        first
    }

    pub(in crate::pasted) fn body(self) -> Body {
        match self {
            Self::Json(json, _) => Body::Json(json.into()),
            Self::Tree(node) => Body::Tree(node.clone()),
        }
    }

    /// `None` if it exceeds a limit of trees or repeats a key.
    pub(in crate::pasted) fn tree(self) -> Option<Node> {
        match self {
            Self::Json(json, line) => super::parse(json, line),
            Self::Tree(node) => Some(node.clone()),
        }
    }
}

impl<'a> Fields<'a> {
    /// Checks the object at the start of a text, with a new cursor on that text, and collects its fields.
    pub(super) fn read(json: &'a str, line: u32, cursor: &mut Cursor<'a>) -> Option<Self> {
        let (mut fields, mut places) = (Vec::new(), Places { json, counted: 0, line });
        cursor.object(|cursor, key| {
            let value = places.next(cursor)?;
            if fields.len() < MAX_FIELDS {
                fields.push((key.clone(), value));
            }
            Some(())
        })?;
        Some(Self(fields))
    }

    pub(in crate::pasted) fn get(&self, key: &str) -> Option<View<'a>> {
        self.0.iter().find(|(name, _)| name == key).map(|(_, value)| *value)
    }

    pub(in crate::pasted) fn text(&self, key: &str) -> Option<Cow<'a, str>> {
        self.get(key)?.text()
    }

    /// The fields of the object under a key.
    pub(in crate::pasted) fn inner(&self, key: &str) -> Self {
        self.get(key).map(View::fields).unwrap_or_default()
    }

    /// The fields of the first item of the list under a key.
    pub(in crate::pasted) fn first_of(&self, key: &str) -> Self {
        self.get(key).and_then(View::first_item).map(View::fields).unwrap_or_default()
    }

    /// How many of these keys it has.
    pub(in crate::pasted) fn count(&self, keys: &[&str]) -> usize {
        keys.iter().filter(|key| self.get(key).is_some()).count()
    }

    pub(in crate::pasted) fn has(&self, keys: &[&str]) -> bool {
        keys.iter().all(|key| self.get(key).is_some())
    }

    pub(in crate::pasted) fn has_any(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.get(key).is_some())
    }

    pub(in crate::pasted) fn has_only(&self, keys: &[&str]) -> bool {
        self.0.iter().all(|(name, _)| keys.contains(&&**name))
    }

    pub(in crate::pasted) fn repeats_key(&self) -> bool {
        super::repeats(self.0.iter().map(|(key, _)| &**key))
    }
}
