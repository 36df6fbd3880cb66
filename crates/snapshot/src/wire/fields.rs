//! An object whose fields are read one by one, so that one bad field does not affect the others.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::fmt;

use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// The fields of an object, each as it was sent. Of several with one name the last one counts.
#[derive(Clone, Debug, Default)]
pub struct Fields<'a>(Vec<Named<'a>>);

#[derive(Clone, Debug)]
struct Named<'a> {
    name: Cow<'a, str>,
    raw: &'a RawValue,
    /// Its own fields, once a path led through it; `None` if it is no object.
    inner: OnceCell<Option<Fields<'a>>>,
}

/// The name of a field, borrowed if it has no escapes.
#[derive(Deserialize)]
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
        let Some(Named { raw, inner, .. }) = self.0.iter().rfind(|field| field.name == name) else {
            return Field::Missing;
        };
        if rest.is_empty() {
            return Field::Sent(raw);
        }
        match inner.get_or_init(|| serde_json::from_str(raw.get()).ok()) {
            Some(inner) => inner.get(rest),
            None if raw.get() == "null" => Field::Missing,
            None => Field::Unreadable,
        }
    }

    /// The fields by name.
    pub fn by_name(&self) -> BTreeMap<&str, &'a RawValue> {
        let mut all = BTreeMap::new();
        all.extend(self.0.iter().map(|field| (field.name.as_ref(), field.raw)));
        all
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Fields<'a> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(Self::default())
    }
}

impl<'de: 'a, 'a> Visitor<'de> for Fields<'a> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a map")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut from: A) -> Result<Self, A::Error> {
        while let Some((Name(name), raw)) = from.next_entry()? {
            self.0.push(Named { name, raw, inner: OnceCell::new() });
        }
        Ok(self)
    }
}

#[cfg(test)]
mod tests {
    use super::{Field, Fields};

    #[test]
    fn an_unexpected_value_affects_only_its_field() {
        let text =
            r#"{"a": 0, "a": 1, "b": {"c": true, "d": null}, "e": "x", "f": null, "g\u0041": 2}"#;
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
        let names: Vec<&str> = fields.by_name().into_keys().collect();
        assert_eq!(names, ["a", "b", "e", "f", "gA"]);
    }
}
