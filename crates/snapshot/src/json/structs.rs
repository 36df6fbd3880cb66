//! Lets serde fill structs from a [`Cursor`].

use std::borrow::Cow;
use std::fmt::Display;
use std::mem::take;

use serde::de::{DeserializeSeed, Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, forward_to_deserialize_any};

use super::cursor::{Cursor, Single};

/// How deep values may stand that are read. `serde_json` has the same limit.
const MAX_DEPTH: u8 = 127;

impl<'a> Cursor<'a> {
    /// Reads the next value as a `T`. It reads neither enums nor raw values.
    pub fn parse<T: Deserialize<'a>>(&mut self) -> Option<T> {
        T::deserialize(Next { json: self, depth: 0 }).ok()
    }
}

#[derive(Debug, thiserror::Error)]
#[error("not the JSON that was expected")]
struct Unread;

impl Error for Unread {
    fn custom<T: Display>(_: T) -> Self {
        Self
    }
}

/// The next value.
struct Next<'c, 'a> {
    json: &'c mut Cursor<'a>,
    depth: u8,
}

/// The fields of an object, or the entries of a list.
struct Parts<'c, 'a> {
    json: &'c mut Cursor<'a>,
    depth: u8,
    is_first: bool,
}

impl<'a> Next<'_, 'a> {
    fn within<T>(
        self,
        [open, close]: [u8; 2],
        read: impl FnOnce(Parts<'_, 'a>) -> Result<T, Unread>,
    ) -> Result<T, Unread> {
        self.json.pass(open).filter(|()| self.depth < MAX_DEPTH).ok_or(Unread)?;
        let value = read(Parts { json: self.json, depth: self.depth + 1, is_first: true })?;
        self.json.pass(close).ok_or(Unread)?;
        Ok(value)
    }
}

#[inline]
fn visit_text<'a, V: Visitor<'a>>(text: Cow<'a, str>, visitor: V) -> Result<V::Value, Unread> {
    match text {
        Cow::Borrowed(text) => visitor.visit_borrowed_str(text),
        Cow::Owned(text) => visitor.visit_string(text),
    }
}

impl<'a> Deserializer<'a> for Next<'_, 'a> {
    type Error = Unread;

    fn deserialize_any<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Unread> {
        match self.json.peek() {
            Some(b'{') => self.within(*b"{}", |fields| visitor.visit_map(fields)),
            Some(b'[') => self.within(*b"[]", |entries| visitor.visit_seq(entries)),
            _ => match self.json.single().ok_or(Unread)? {
                Single::Null => visitor.visit_unit(),
                Single::Flag(flag) => visitor.visit_bool(flag),
                Single::Unsigned(number) => visitor.visit_u64(number),
                Single::Signed(number) => visitor.visit_i64(number),
                Single::Float(number) => visitor.visit_f64(number),
                Single::Text(text) => visit_text(text, visitor),
            },
        }
    }

    fn deserialize_struct<V: Visitor<'a>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Unread> {
        self.within(*b"{}", |fields| visitor.visit_map(fields))
    }

    #[inline]
    fn deserialize_str<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Unread> {
        visit_text(self.json.text().ok_or(Unread)?, visitor)
    }

    #[inline]
    fn deserialize_identifier<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Unread> {
        visitor.visit_str(&self.json.text().ok_or(Unread)?)
    }

    fn deserialize_option<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Unread> {
        if self.json.peek() != Some(b'n') {
            return visitor.visit_some(self);
        }
        self.json.raw().ok_or(Unread)?;
        visitor.visit_none()
    }

    #[inline]
    fn deserialize_ignored_any<V: Visitor<'a>>(self, visitor: V) -> Result<V::Value, Unread> {
        self.json.skip().ok_or(Unread)?;
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        <V: Visitor<'a>>
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char string bytes byte_buf unit unit_struct
        newtype_struct seq tuple tuple_struct map enum
    }
}

impl<'a> Parts<'_, 'a> {
    #[inline]
    fn read<S: DeserializeSeed<'a>>(&mut self, seed: S) -> Result<S::Value, Unread> {
        seed.deserialize(Next { json: self.json, depth: self.depth })
    }
}

impl<'a> MapAccess<'a> for Parts<'_, 'a> {
    type Error = Unread;

    #[inline]
    fn next_key_seed<S: DeserializeSeed<'a>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Unread> {
        if !self.json.has_next(b'}', take(&mut self.is_first)).ok_or(Unread)? {
            return Ok(None);
        }
        self.json.peek().filter(|byte| *byte == b'"').ok_or(Unread)?;
        let name = self.read(seed)?;
        self.json.pass(b':').ok_or(Unread)?;
        Ok(Some(name))
    }

    #[inline]
    fn next_value_seed<S: DeserializeSeed<'a>>(&mut self, seed: S) -> Result<S::Value, Unread> {
        self.read(seed)
    }
}

impl<'a> SeqAccess<'a> for Parts<'_, 'a> {
    type Error = Unread;

    #[inline]
    fn next_element_seed<S: DeserializeSeed<'a>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Unread> {
        let has_next = self.json.has_next(b']', take(&mut self.is_first)).ok_or(Unread)?;
        has_next.then(|| self.read(seed)).transpose()
    }
}
