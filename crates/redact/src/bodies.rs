//! Writes what the allow-list has of a reply. Its depth is that of the list, whatever the reply is like.

use nats_hindsight_model::rows::{Holds, Type, UNKNOWN_BLOCK};
use nats_hindsight_snapshot::json::Cursor;
use serde_json::value::RawValue;

use crate::fields::Node;
use crate::redactor::{Redactor, count};
use crate::words::is_quantity;

impl Redactor {
    /// `None` if the text is not JSON.
    pub(crate) fn json(&self, text: &str, allowed: &Node) -> Option<Box<RawValue>> {
        let (mut json, out) = (Cursor::new(text), Vec::with_capacity(text.len() / 2));
        let mut writer = Writer { redactor: self, out, dropped: 0 };
        writer.value(&mut json, allowed).filter(|()| json.peek().is_none())?;
        count(&self.dropped.fields, writer.dropped);
        RawValue::from_string(String::from_utf8(writer.out).ok()?).ok()
    }
}

/// Whether a text is a time in RFC 3339, as far as that keeps anything else out.
pub(crate) fn is_time(text: &str) -> bool {
    let is_sign = |byte: &u8| byte.is_ascii_digit() || b"-:.TZ+".contains(byte);
    let bytes = text.as_bytes();
    matches!(bytes, [_, _, _, _, b'-', _, _, b'-', _, _, b'T', _, _, b':', ..])
        && bytes.len() <= 35
        && bytes.iter().all(is_sign)
}

struct Writer<'a> {
    redactor: &'a Redactor,
    out: Vec<u8>,
    dropped: u64,
}

impl Writer<'_> {
    fn value(&mut self, json: &mut Cursor<'_>, node: &Node) -> Option<()> {
        match (json.peek()?, node.value) {
            (b'{', Some((Type::Labels, _))) => self.labels(json),
            (b'{', Some((Type::Names, holds))) => self.object(json, |this, json, key| {
                this.key(&this.redactor.text(holds, key))?;
                // The values are flags, or the times of revocations.
                this.value(json, &Node::default())
            }),
            (b'{', _) => self.object(json, |this, json, key| {
                match (node.field(key), node.keys.zip(node.rows.as_ref())) {
                    (Some(field), _) => this.key(key).and_then(|()| this.value(json, field)),
                    (None, Some((holds, rows))) => {
                        this.key(&this.redactor.text(holds, key))?;
                        this.value(json, rows)
                    }
                    (None, None) => this.drop(json),
                }
            }),
            (b'[', Some((Type::Names, holds))) => {
                self.list(json, |this, json| this.name(json, holds))
            }
            (b'[', _) => self.list(json, |this, json| {
                if let Some(rows) = &node.rows {
                    return this.value(json, rows);
                }
                this.out.extend(b"{}");
                this.drop(json)
            }),
            (b'"', value) => {
                let text = json.text()?;
                match value {
                    Some((Type::Text, holds)) => self.text(&self.redactor.text(holds, &text)),
                    Some((Type::Time, _)) if is_time(&text) => self.text(&text),
                    Some((Type::Duration, _)) if is_quantity(&text, usize::MAX) => self.text(&text),
                    // A text in another place is unreadable, whatever it is.
                    _ => self.text(if text.is_empty() { "" } else { UNKNOWN_BLOCK }),
                }
            }
            (first, value) => {
                let written = json.raw()?;
                let is_count =
                    matches!(value, Some((Type::Unsigned | Type::Signed | Type::Float, _)));
                self.out.extend(
                    if is_count || first.is_ascii_alphabetic() { written } else { "0" }.as_bytes(),
                );
                Some(())
            }
        }
    }

    /// An entry of a list of names: a text, or an object with a `name` or a `subject`.
    fn name(&mut self, json: &mut Cursor<'_>, holds: Holds) -> Option<()> {
        let mut text = Node::default();
        text.value = Some((Type::Text, holds));
        if json.peek()? != b'{' {
            return self.value(json, &text);
        }
        self.object(json, |this, json, key| match key {
            "name" | "subject" => this.key(key).and_then(|()| this.value(json, &text)),
            _ => this.drop(json),
        })
    }

    fn labels(&mut self, json: &mut Cursor<'_>) -> Option<()> {
        self.object(json, |this, json, key| {
            let value = if json.peek()? == b'"' { json.text()? } else { json.raw()?.into() };
            let (key, value) = this.redactor.label(key, &value);
            this.key(&key)?;
            this.text(&value)
        })
    }

    fn object(
        &mut self,
        json: &mut Cursor<'_>,
        mut field: impl FnMut(&mut Self, &mut Cursor<'_>, &str) -> Option<()>,
    ) -> Option<()> {
        self.out.push(b'{');
        json.object(|json, key| field(self, json, key))?;
        self.out.push(b'}');
        Some(())
    }

    fn list(
        &mut self,
        json: &mut Cursor<'_>,
        mut entry: impl FnMut(&mut Self, &mut Cursor<'_>) -> Option<()>,
    ) -> Option<()> {
        self.out.push(b'[');
        json.list(|json| {
            self.separate();
            entry(self, json)
        })?;
        self.out.push(b']');
        Some(())
    }

    fn separate(&mut self) {
        if !matches!(self.out.last(), Some(b'{' | b'[')) {
            self.out.push(b',');
        }
    }

    fn key(&mut self, key: &str) -> Option<()> {
        self.separate();
        self.text(key)?;
        self.out.push(b':');
        Some(())
    }

    fn text(&mut self, text: &str) -> Option<()> {
        serde_json::to_writer(&mut self.out, text).ok()
    }

    fn drop(&mut self, json: &mut Cursor<'_>) -> Option<()> {
        self.dropped += 1;
        json.skip()
    }
}
