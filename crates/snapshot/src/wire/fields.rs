//! An object whose fields are read one by one, so that one bad field does not affect the others.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::value::RawValue;

/// The fields of an object by name, each as it was sent.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(transparent)]
pub struct Fields<'a>(#[serde(borrow)] BTreeMap<Name<'a>, &'a RawValue>);

/// The name of a field, borrowed if it has no escapes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(transparent)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

/// The value at a path of an object.
#[derive(Clone, Copy, Debug)]
pub enum Field<'a> {
    /// The field or an object on its path does not exist.
    Missing,
    /// A value on its path is not an object.
    Unreadable,
    /// The field, `null` included.
    Sent(&'a RawValue),
}

impl<'a> Fields<'a> {
    /// A field by its path, such as `cluster.tls_required`. Field names never contain a dot.
    pub fn get(&self, path: &str) -> Field<'a> {
        let (name, rest) = path.split_once('.').unwrap_or((path, ""));
        match self.0.get(&Name(name.into())).copied() {
            None => Field::Missing,
            Some(raw) if rest.is_empty() => Field::Sent(raw),
            Some(raw) if raw.get() == "null" => Field::Missing,
            Some(raw) => match serde_json::from_str::<Fields<'a>>(raw.get()) {
                Ok(inner) => inner.get(rest),
                Err(_) => Field::Unreadable,
            },
        }
    }

    /// Names and fields, sorted by name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &'a RawValue)> {
        self.0.iter().map(|(name, raw)| (name.0.as_ref(), *raw))
    }
}

#[cfg(test)]
mod tests {
    use super::{Field, Fields};

    #[test]
    fn an_unexpected_value_affects_only_its_field() {
        let text = r#"{"a": 1, "b": {"c": true, "d": null}, "e": "x", "f": null, "g\u0041": 2}"#;
        let fields: Fields<'_> = serde_json::from_str(text).unwrap();
        let sent = |path| match fields.get(path) {
            Field::Sent(raw) => raw.get(),
            Field::Missing => "missing",
            Field::Unreadable => "unreadable",
        };
        assert_eq!([sent("a"), sent("b.c"), sent("b.d"), sent("gA")], ["1", "true", "null", "2"]);
        assert_eq!(
            [sent("f"), sent("f.x"), sent("z"), sent("z.x")],
            ["null", "missing", "missing", "missing"]
        );
        assert_eq!([sent("e.x"), sent("a.x"), sent("b.c.x")], ["unreadable"; 3]);
        let names: Vec<&str> = fields.iter().map(|(name, _)| name).collect();
        assert_eq!(names, ["a", "b", "e", "f", "gA"]);
    }
}
