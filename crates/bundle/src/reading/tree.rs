//! A JSON value that remembers the line of each part, and what the text did not show.

use std::fmt::Write as _;

use serde_json::Number;

/// A value, and the line on which it begins.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    /// Line of the text, counted from 1.
    pub line: u32,
    /// Number of the file. Readers leave it at 0; it tells files apart once documents are merged.
    pub file: u32,
    /// The value.
    pub value: Value,
}

/// A value of a document.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// `null`, or a value that the text does not show. Unlike a missing field, it never means zero.
    Unknown,
    /// `true` or `false`.
    Flag(bool),
    /// An exact number.
    Number(Number),
    /// A text.
    Text(String),
    /// A number that was printed rounded, such as `2.0 MiB`.
    Rounded(Rounded),
    /// A time that was printed as an age: so many nanoseconds before the document was made.
    Ago(i64),
    /// A list.
    List {
        /// Its items.
        items: Vec<Node>,
        /// Whether it may have had more items.
        open: bool,
    },
    /// An object.
    Object {
        /// Its fields, each name once.
        fields: Vec<(String, Node)>,
        /// Whether it may have had more fields, so that a missing one does not mean zero.
        open: bool,
    },
}

/// A rounded number, and the least and the greatest number that print the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rounded {
    /// The number as printed.
    pub printed: u64,
    /// The least.
    pub low: u64,
    /// The greatest.
    pub high: u64,
}

impl Node {
    /// A value on a line.
    pub fn new(line: u32, value: impl Into<Value>) -> Self {
        Self { line, file: 0, value: value.into() }
    }

    /// An object without fields.
    pub fn object(line: u32, open: bool) -> Self {
        Self::new(line, Value::Object { fields: Vec::new(), open })
    }

    /// A list.
    pub fn list(line: u32, items: Vec<Self>, open: bool) -> Self {
        Self::new(line, Value::List { items, open })
    }

    /// The fields of an object; none for other values.
    pub fn fields(&self) -> &[(String, Self)] {
        if let Value::Object { fields, .. } = &self.value { fields } else { &[] }
    }

    /// The items of a list; none for other values.
    pub fn items(&self) -> &[Self] {
        if let Value::List { items, .. } = &self.value { items } else { &[] }
    }

    /// Says whether an object or a list may have had more in it.
    pub(crate) fn set_open(&mut self, is_open: bool) {
        if let Value::List { open, .. } | Value::Object { open, .. } = &mut self.value {
            *open = is_open;
        }
    }

    /// Whether it is an object or a list that may have had more in it.
    pub fn is_open(&self) -> bool {
        matches!(self.value, Value::List { open: true, .. } | Value::Object { open: true, .. })
    }

    /// The value at a path of field names, such as `cluster.leader`.
    pub fn get(&self, path: &str) -> Option<&Self> {
        path.split('.').try_fold(self, |node, name| {
            node.fields().iter().find(|(field, _)| field == name).map(|(_, node)| node)
        })
    }

    /// The same, to change it.
    pub fn get_mut(&mut self, path: &str) -> Option<&mut Self> {
        path.split('.').try_fold(self, |node, name| {
            let Value::Object { fields, .. } = &mut node.value else { return None };
            fields.iter_mut().find(|(field, _)| field == name).map(|(_, node)| node)
        })
    }

    /// The text at a path, unless it is empty.
    pub fn text(&self, path: &str) -> Option<&str> {
        let Value::Text(text) = &self.get(path)?.value else { return None };
        Some(text.as_str()).filter(|text| !text.is_empty())
    }

    /// The whole number at a path, as it was printed.
    pub fn count(&self, path: &str) -> Option<u64> {
        match &self.get(path)?.value {
            Value::Number(number) => number.as_u64(),
            Value::Rounded(rounded) => Some(rounded.printed),
            _ => None,
        }
    }

    /// Puts a value at a path, in place of the one that is there. Objects that have to be made on the way are open
    /// if their parent is. Nothing happens if another kind of value is in the way.
    pub fn set(&mut self, path: &str, node: Self) {
        let Value::Object { fields, open } = &mut self.value else { return };
        let (name, rest) = path.split_once('.').map_or((path, None), |(a, b)| (a, Some(b)));
        let at = fields.iter().position(|(field, _)| field == name).unwrap_or_else(|| {
            let object = Self { file: node.file, ..Self::object(node.line, *open) };
            fields.push((name.to_owned(), object));
            fields.len() - 1
        });
        match rest {
            Some(rest) => fields[at].1.set(rest, node),
            None => fields[at].1 = node,
        }
    }

    /// Removes a field of an object and returns it.
    pub fn take(&mut self, name: &str) -> Option<Self> {
        let Value::Object { fields, .. } = &mut self.value else { return None };
        let at = fields.iter().position(|(field, _)| field == name)?;
        Some(fields.remove(at).1)
    }

    /// The value as JSON, with rounded numbers as they were printed, and `null` for ages.
    pub fn to_json(&self) -> String {
        let mut json = String::new();
        self.write(&mut json);
        json
    }

    fn write(&self, json: &mut String) {
        let quoted = |text: &str| serde_json::Value::from(text);
        // Writing to a string cannot fail.
        let _ = match &self.value {
            Value::Unknown | Value::Ago(_) => write!(json, "null"),
            Value::Flag(flag) => write!(json, "{flag}"),
            Value::Number(number) => write!(json, "{number}"),
            Value::Text(text) => write!(json, "{}", quoted(text)),
            Value::Rounded(rounded) => write!(json, "{}", rounded.printed),
            Value::List { items, .. } => {
                json.push('[');
                for (at, item) in items.iter().enumerate() {
                    json.push_str(if at == 0 { "" } else { "," });
                    item.write(json);
                }
                write!(json, "]")
            }
            Value::Object { fields, .. } => {
                json.push('{');
                for (at, (name, node)) in fields.iter().enumerate() {
                    let _ = write!(json, "{}{}:", if at == 0 { "" } else { "," }, quoted(name));
                    node.write(json);
                }
                write!(json, "}}")
            }
        };
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Self {
        Self::Flag(flag)
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Self {
        Self::Number(number.into())
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self::Number(number.into())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl<T: Into<Self>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Unknown, Into::into)
    }
}
