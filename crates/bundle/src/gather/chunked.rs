//! Reads the manifest chunk by chunk. Held as a whole, it would take most of the memory that
//! opening an archive needs.

use std::borrow::Cow;

use nats_hindsight_snapshot::json::{Cursor, Ways, utf8};

use super::manifest::{OnEntry, Tags};
use super::texts::TextTable;

/// Reads the members of the manifest's only object as they arrive.
#[derive(Default)]
pub(super) struct ChunkedManifest {
    /// Whether the object has begun.
    begun: bool,
    /// Whether a member was read, so that a comma has to precede the next.
    has_members: bool,
    /// Whether the object has ended.
    ended: bool,
    /// The ways through tags.
    ways: Box<Ways>,
}

impl ChunkedManifest {
    /// Passes every complete member to `each` and returns how many bytes were used. `None` if this
    /// is not a manifest or `each` fails.
    pub(super) fn take(
        &mut self,
        chunk: &[u8],
        last: bool,
        texts: &mut TextTable,
        each: OnEntry<'_>,
    ) -> Option<usize> {
        // A chunk may end within a character.
        let text = utf8(chunk).or_else(|| Some(chunk.utf8_chunks().next()?.valid()))?;
        let mut json = Cursor::new(text);
        self.begun = self.begun || json.pass(b'{').is_some();
        let mut done = json.position();
        while self.begun && !self.ended {
            if json.pass(b'}').is_some() {
                self.ended = true;
            } else {
                // If it is not just cut off, it is still there after the last chunk.
                let Some((path, tags)) = self.member(&mut json, texts) else { break };
                each(&path, tags, texts).ok()?;
                self.has_members = true;
            }
            done = json.position();
        }
        if self.ended && json.peek().is_none() {
            done = json.position();
        }
        (!last || (self.ended && done == chunk.len())).then_some(done)
    }

    /// Reads one member: the name of an entry and its tags.
    fn member<'a>(
        &self,
        json: &mut Cursor<'a>,
        texts: &mut TextTable,
    ) -> Option<(Cow<'a, str>, Tags)> {
        if self.has_members {
            json.pass(b',')?;
        }
        let path = json.text()?;
        json.pass(b':')?;
        let mut tags = Tags::default();
        match json.peek()? {
            b'n' => json.skip()?,
            _ => json.list(|json| self.tag(json, &mut tags, texts))?,
        }
        Some((path, tags))
    }

    fn tag(&self, json: &mut Cursor<'_>, tags: &mut Tags, texts: &mut TextTable) -> Option<()> {
        let number =
            |name: &str| ["Name", "Value"].iter().take_while(|field| **field != name).count();
        let mut fields = [None, None];
        self.ways.object(json, &number, |json, number| match fields.get_mut(number) {
            Some(field) => field.replace(json.text()?).is_none().then_some(()),
            None => json.skip(),
        })?;
        let [Some(name), value] = &fields else { return None };
        if let Some(value) = value {
            tags.add(name, value, texts);
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::manifest;
    use super::super::texts::TextTable;
    use super::ChunkedManifest;

    /// What a manifest yields in chunks of a given length, if it is valid.
    fn in_chunks(json: &[u8], length: usize) -> Option<Vec<String>> {
        let (mut manifest, mut texts, mut all) =
            (ChunkedManifest::default(), TextTable::default(), Vec::new());
        let (mut from, mut to) = (0, 0);
        while to < json.len() || json.is_empty() {
            to = (to + length).min(json.len());
            let mut each = |path: &str, tags: manifest::Tags, _: &TextTable| {
                all.push(format!("{path} {tags:?}"));
                Ok(())
            };
            from += manifest.take(&json[from..to], to == json.len(), &mut texts, &mut each)?;
            if json.is_empty() {
                break;
            }
        }
        (from == json.len()).then_some(all)
    }

    fn at_once(json: &[u8]) -> Option<Vec<String>> {
        let (mut texts, mut all) = (TextTable::default(), Vec::new());
        let mut each = |path: &str, tags: manifest::Tags, _: &TextTable| {
            all.push(format!("{path} {tags:?}"));
            Ok(())
        };
        manifest::read(json, &mut texts, &mut each).ok().map(|()| all)
    }

    #[test]
    fn chunks_yield_what_the_whole_yields() {
        let one = r#""a/\"b\\":[{"Name":"server","Value":"s, ]}"},{"Name":"cluster"}]"#;
        let manifests = [
            "{}".to_owned(),
            format!("{{{one}}}"),
            format!(" {{ {one} ,\n\"c\" : null ,\"d\":[] }} \n"),
            format!("{{{one},}}"),
            format!("{{{one}}}x"),
            format!("{{{one}"),
            format!("{{{one}{one}}}"),
            format!("{{,{one}}}"),
            "{\"a\":1}".to_owned(),
            "{\"a\":nul}".to_owned(),
            "{\"a\" []}".to_owned(),
            "[]".to_owned(),
            String::new(),
            "{\"a\":[{\"Name\":\"server\",\"Value\":\"\u{e4}\"}]}".to_owned(),
        ];
        for json in manifests {
            let whole = at_once(json.as_bytes());
            for length in 1..=json.len() + 1 {
                assert_eq!(in_chunks(json.as_bytes(), length), whole, "{json} by {length}");
            }
        }
    }
}
