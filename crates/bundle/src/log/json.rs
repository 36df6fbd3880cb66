//! Exports as JSON: the files of Docker, `journalctl -o json`, `logcli -o jsonl`, the API of Loki and downloads from
//! Grafana. Any object with a text under a known key is a line, however the objects are laid out.

use std::cell::Cell;
use std::fmt;
use std::io::{self, BufRead, BufReader, Read};

use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

use super::logger;
use super::record::{Key, Record};
use super::stream::MAX_LINE;

/// Most bytes of a document between two of its lines. A string is held as a whole while it is read.
const MAX_BETWEEN: usize = 16 << 20;

/// Gets what an export says of a line, its text, and the line of the file.
pub(super) type Sink<'a> = dyn FnMut(Record, &[u8], u64) + 'a;

/// Reads one line that is an object. `record` has the labels of its wrapper. A comma may follow, as in a list.
pub(super) fn object(line: &[u8], record: Record, number: u64, sink: &mut Sink<'_>) {
    let place = Place { line: Cell::new(number), since: Cell::new(0) };
    let mut walk = Walk { sink, place: &place };
    let seed =
        Seed { walk: &mut walk, open: &mut Open { record, ..Open::default() }, at: At::Item };
    // A line that gives nothing to the sink is read as text.
    let _ = seed.deserialize(&mut serde_json::Deserializer::from_slice(line));
}

/// Reads the labels in a cell of a table.
pub(super) fn labels(cell: &[u8], record: &mut Record) {
    let (place, mut open) = (Place::default(), Open { record: record.clone(), ..Open::default() });
    let mut walk = Walk { sink: &mut |_, _, _| {}, place: &place };
    let seed = Seed { walk: &mut walk, open: &mut open, at: At::Key(Key::Other) };
    if seed.deserialize(&mut serde_json::Deserializer::from_slice(cell)).is_ok() {
        *record = open.record;
    }
}

/// Whether a text begins with a document that spans several lines or holds several objects.
pub(super) fn is_document(head: &[u8]) -> bool {
    let head = head.trim_ascii_start();
    let first = &head[..memchr::memchr(b'\n', head).unwrap_or(head.len())];
    let is_cut = || serde_json::from_slice::<IgnoredAny>(first).is_err_and(|error| error.is_eof());
    match head {
        [b'[', rest @ ..] => rest.trim_ascii_start().starts_with(b"{"),
        [b'{', ..] => is_cut() || first.len() > MAX_LINE,
        _ => false,
    }
}

/// Reads documents up to the end of a source, or up to the first mistake.
pub(super) fn documents(source: &mut dyn Read, sink: &mut Sink<'_>) -> io::Result<()> {
    let place = Place { line: Cell::new(1), since: Cell::new(0) };
    let counted = Counted { source: BufReader::new(source), place: &place };
    let mut reader = serde_json::Deserializer::from_reader(counted);
    let mut walk = Walk { sink, place: &place };
    // `end` only looks at the next byte, so it tells whether another document follows.
    while reader.end().is_err() {
        let seed = Seed { walk: &mut walk, open: &mut Open::default(), at: At::Item };
        seed.deserialize(&mut reader)?;
    }
    Ok(())
}

/// How far a source is read.
#[derive(Default)]
struct Place {
    line: Cell<u64>,
    /// Bytes since the last line of a log.
    since: Cell<usize>,
}

/// Counts the lines of a source. `serde_json` reads one byte at a time, so the count is exact.
struct Counted<'a> {
    source: BufReader<&'a mut dyn Read>,
    place: &'a Place,
}

impl Read for Counted<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let (Some(byte), Some(first)) = (self.source.fill_buf()?.first(), into.first_mut()) else {
            return Ok(0);
        };
        *first = *byte;
        self.source.consume(1);
        self.place.line.update(|line| line + u64::from(*first == b'\n'));
        self.place.since.update(|since| since + 1);
        if self.place.since.get() > MAX_BETWEEN {
            return Err(io::Error::other(format!("{MAX_BETWEEN} bytes of JSON hold no line")));
        }
        Ok(1)
    }
}

struct Walk<'a, 's> {
    sink: &'a mut Sink<'s>,
    place: &'a Place,
}

/// An object that is being read, with the objects inside it.
#[derive(Default)]
struct Open {
    record: Record,
    text: Option<(Vec<u8>, u64)>,
    /// What stands under `msg`. It is the text of an object that has a level and no other text.
    msg: Option<(Vec<u8>, u64)>,
    /// Docker has a text under `stream`, where Loki has labels.
    is_docker: bool,
}

/// What a value is, by where it stands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum At {
    /// In a list, or at the top.
    Item,
    Key(Key),
    Stream,
    Msg,
    Level,
    /// The `values` of Loki, and one `[time, line]` of them.
    Values,
    Pair,
}

struct Seed<'a, 'w, 's> {
    walk: &'a mut Walk<'w, 's>,
    open: &'a mut Open,
    at: At,
}

impl<'w, 's> Seed<'_, 'w, 's> {
    fn at(&mut self, at: At) -> Seed<'_, 'w, 's> {
        Seed { walk: self.walk, open: self.open, at }
    }

    fn set_text(self, text: &[u8]) {
        let place = if self.at == At::Msg { &mut self.open.msg } else { &mut self.open.text };
        *place = Some((text[..text.len().min(MAX_LINE)].to_vec(), self.walk.place.line.get()));
    }

    /// Reads a line with the labels that are known so far, and hands it on.
    fn line<E>(self, read: impl FnOnce(&mut Seed<'_, 'w, 's>) -> Result<(), E>) -> Result<(), E> {
        let record = Record { stamp: None, ..self.open.record.clone() };
        let mut open = Open { record, ..Open::default() };
        read(&mut Seed { walk: self.walk, open: &mut open, at: At::Key(Key::Other) })?;
        open.record.has_msg = open.text.is_none() && open.record.logger_level.is_some();
        if open.record.has_msg {
            open.text = open.msg;
        }
        if let Some((text, number)) = open.text {
            open.record.is_partial =
                open.is_docker && text.len() >= 16 << 10 && !text.ends_with(b"\n");
            self.walk.place.since.set(0);
            (self.walk.sink)(open.record, &text, number);
        }
        Ok(())
    }

    fn fields<'de, M: MapAccess<'de>>(&mut self, mut map: M) -> Result<(), M::Error> {
        while let Some(at) = map.next_key_seed(Name(self.at))? {
            map.next_value_seed(self.at(at))?;
        }
        Ok(())
    }
}

impl<'de> DeserializeSeed<'de> for Seed<'_, '_, '_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        from.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Seed<'_, '_, '_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_map<M: MapAccess<'de>>(mut self, map: M) -> Result<(), M::Error> {
        if self.at == At::Item { self.line(|seed| seed.fields(map)) } else { self.fields(map) }
    }

    fn visit_seq<S: SeqAccess<'de>>(mut self, mut list: S) -> Result<(), S::Error> {
        if self.at == At::Pair {
            return self.line(|seed| {
                let mut keys =
                    [Key::Time, Key::Text].into_iter().chain(std::iter::repeat(Key::Other));
                while list
                    .next_element_seed(seed.at(keys.next().map_or(At::Item, At::Key)))?
                    .is_some()
                {}
                Ok(())
            });
        }
        if self.at == At::Key(Key::Text) {
            // The journal writes a message with colours as a list of bytes.
            let mut text = Vec::new();
            while let Some(value) = list.next_element::<serde_json::Value>()? {
                let byte = value.as_u64().and_then(|byte| u8::try_from(byte).ok());
                text.extend(byte.filter(|_| text.len() < MAX_LINE));
            }
            self.set_text(&text);
            return Ok(());
        }
        let at = if self.at == At::Values { At::Pair } else { At::Item };
        while list.next_element_seed(self.at(at))?.is_some() {}
        Ok(())
    }

    fn visit_str<E>(self, text: &str) -> Result<(), E> {
        match self.at {
            At::Key(Key::Text) | At::Msg => self.set_text(text.as_bytes()),
            At::Level => self.open.record.logger_level = logger::level(text),
            At::Key(key) => self.open.record.set(key, text.as_bytes()),
            At::Stream => self.open.is_docker = true,
            At::Item | At::Values | At::Pair => {}
        }
        Ok(())
    }

    fn visit_u64<E>(self, number: u64) -> Result<(), E> {
        if let At::Key(key @ (Key::Time | Key::Pid | Key::Priority)) = self.at {
            self.open.record.set(key, number.to_string().as_bytes());
        }
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, seconds: f64) -> Result<(), E> {
        if self.at == At::Key(Key::Time) {
            self.open.record.set(Key::Time, format!("{seconds:.6}").as_bytes());
        }
        Ok(())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
}

/// A key of an object that stands at this place.
struct Name(At);

impl<'de> DeserializeSeed<'de> for Name {
    type Value = At;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<At, D::Error> {
        from.deserialize_str(self)
    }
}

impl Visitor<'_> for Name {
    type Value = At;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a key")
    }

    fn visit_str<E>(self, name: &str) -> Result<At, E> {
        Ok(match (name, self.0) {
            ("values", _) => At::Values,
            ("msg", _) => At::Msg,
            ("level" | "severity", _) => At::Level,
            ("stream", _) => At::Stream,
            ("name", At::Key(Key::Pod | Key::Container | Key::Host)) => self.0,
            _ => At::Key(Key::named(name)),
        })
    }
}
