//! Reads the manifest, which describes every entry of the archive.

use std::borrow::Cow;
use std::fmt;

use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, Visitor};

use super::texts::{TextId, TextTable};

/// The tags of one entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Tags {
    pub(super) kind: TextId,
    pub(super) cluster: TextId,
    pub(super) server: TextId,
    pub(super) account: TextId,
    pub(super) stream: TextId,
    pub(super) profile_name: TextId,
    pub(super) special: TextId,
}

/// Called for every entry of the manifest.
pub(super) type OnEntry<'a> = &'a mut dyn FnMut(&str, Tags, &TextTable) -> Result<(), &'static str>;

/// Reads a manifest and passes every entry to `each`, in order. Nothing of it is kept.
///
/// Fails if it is not JSON of that form. Entries passed before the error are valid.
pub(super) fn read(
    bytes: &[u8],
    texts: &mut TextTable,
    each: OnEntry<'_>,
) -> Result<(), serde_json::Error> {
    let mut json = serde_json::Deserializer::from_slice(bytes);
    Manifest { texts, each }.deserialize(&mut json)?;
    json.end()
}

struct Manifest<'a> {
    texts: &'a mut TextTable,
    each: OnEntry<'a>,
}

impl<'de> DeserializeSeed<'de> for Manifest<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_map(self)
    }
}

/// One tag of an entry.
#[derive(Deserialize)]
struct Tag<'a> {
    #[serde(borrow, rename = "Name")]
    name: Text<'a>,
    #[serde(borrow, rename = "Value", default)]
    value: Option<Text<'a>>,
}

/// A string, borrowed if it has no escapes.
#[derive(Deserialize)]
#[serde(transparent)]
struct Text<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'de> Visitor<'de> for Manifest<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object of entries and their tags")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        while let Some(Text(path)) = map.next_key::<Text<'de>>()? {
            let mut tags = Tags::default();
            for tag in map.next_value::<Option<Vec<Tag<'de>>>>()?.unwrap_or_default() {
                if let Some(Text(value)) = tag.value {
                    tags.add(&tag.name.0, &value, self.texts);
                }
            }
            (self.each)(&path, tags, self.texts).map_err(A::Error::custom)?;
        }
        Ok(())
    }
}

impl Tags {
    pub(super) fn add(&mut self, name: &str, value: &str, texts: &mut TextTable) {
        let field = match name {
            "cluster" => return self.cluster = texts.cluster(value),
            "artifact_type" => &mut self.kind,
            "server" => &mut self.server,
            "account" => &mut self.account,
            "stream" => &mut self.stream,
            "profile_name" => &mut self.profile_name,
            "special" => &mut self.special,
            // Later releases may add tags.
            _ => return,
        };
        *field = texts.id(value);
    }
}
