//! Shortens replies of servers to what somebody reads.
//!
//! A server sends the same hundred fields again and again. A few values moved since its last reply, and fewer are of
//! interest. So its last outline is held beside the new reply: whatever stands between the values has to be the same, and
//! each value that moved has to be a value. The parser then reads a fifth of the text.
//!
//! This changes only how long parsing takes. A reply of another form is parsed whole, and so is one that
//! cannot be read, because the message should name the place in the whole reply.

use std::sync::{Arc, OnceLock};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::json::ascii_text;

use super::cache::ByteCache;

/// Bytes of replies whose outlines are kept. Only when there are more, those of senders that fell silent are
/// forgotten.
const MAX_BYTES: usize = 16 << 20;

/// Longer replies are lists, whose form changes all the time.
const MAX_LENGTH: usize = 16 << 10;

/// Bytes by which the values that moved are seldom longer.
const GROWTH: usize = 32;

/// How deep the values of a reply may stand.
const MAX_DEPTH: usize = 16;

/// Endpoints whose replies are shortened: VARZ and STATSZ.
const ENDPOINTS: usize = 2;

/// The outlines of replies so far.
#[derive(Default)]
pub(super) struct Outlines {
    /// The first one of each endpoint. Servers that are set up alike need no other, and it stays in the cache of
    /// the processor.
    shared: [OnceLock<(Endpoint, Arc<Outline>)>; ENDPOINTS],
    /// The last outline of each other sender.
    own: ByteCache<Arc<Outline>, MAX_BYTES, 0>,
}

/// A reply, and where its values are.
struct Outline {
    reply: Box<[u8]>,
    values: Vec<Value>,
    /// The reply without the fields that nobody reads.
    short: Vec<u8>,
}

/// A text, a number or a flag.
struct Value {
    start: u16,
    end: u16,
    /// Its place in the short reply, if somebody reads it.
    place: Option<u16>,
}

impl Outlines {
    /// A shorter reply that reads the same, if one of the same form came before.
    pub(super) fn shorten(&self, sender: (&Endpoint, &str), reply: &[u8]) -> Option<Vec<u8>> {
        if let Some(own) = self.own.newest(sender) {
            return own.shorten(reply);
        }
        let mut shared = self.shared.iter().filter_map(OnceLock::get);
        shared.find(|(of, _)| of == sender.0)?.1.shorten(reply)
    }

    /// Remembers the form of a reply that could be parsed. `is_read` says of each field whether somebody reads it, and
    /// also gets the field of the envelope that it stands in.
    pub(super) fn learn(
        &self,
        sender: (&Endpoint, &str),
        reply: &[u8],
        is_read: &dyn Fn(&[u8], &[u8]) -> bool,
    ) {
        let mut scan = Scan { reply, at: 0, values: Vec::new(), short: Vec::new(), is_read };
        if reply.len() > MAX_LENGTH || scan.value(true, 0, b"").is_none() || scan.at < reply.len() {
            return;
        }
        let Scan { values, short, .. } = scan;
        let outline = Arc::new(Outline { reply: reply.into(), values, short });
        for shared in &self.shared {
            if shared.get_or_init(|| (sender.0.clone(), Arc::clone(&outline))).0 == *sender.0 {
                break;
            }
        }
        if let Some(key) = self.own.key(sender, reply) {
            self.own.insert(key, outline);
        }
    }
}

impl Outline {
    /// The wanted part of a reply; `None` if it has another form.
    fn shorten(&self, reply: &[u8]) -> Option<Vec<u8>> {
        let mut short = Vec::with_capacity(self.short.len() + GROWTH);
        let (mut values, mut copied) = (self.values.iter(), 0);
        // Up to here both are compared.
        let (mut old, mut new) = (0, 0);
        loop {
            let same = old + alike(self.reply.get(old..)?, reply.get(new..)?);
            // A number ends only where something else begins.
            let Some(moved) = values.find(|value| same <= usize::from(value.end)) else {
                short.extend_from_slice(self.short.get(copied..)?);
                return (same == self.reply.len() && new + (same - old) == reply.len())
                    .then_some(short);
            };
            let (start, end) = (usize::from(moved.start), usize::from(moved.end));
            if same < start {
                return None;
            }
            new += start - old;
            let value = reply.get(new..)?;
            let value = value.get(..plain_value(value)?)?;
            if let Some(place) = moved.place.map(usize::from) {
                short.extend_from_slice(self.short.get(copied..place)?);
                short.extend_from_slice(value);
                copied = place + (end - start);
            }
            (old, new) = (end, new + value.len());
        }
    }
}

/// How many bytes are the same at the beginning of both.
fn alike(one: &[u8], other: &[u8]) -> usize {
    let (pairs, _) = one.as_chunks::<16>();
    let (others, _) = other.as_chunks::<16>();
    let differ = |(one, other): (&[u8; 16], &[u8; 16])| {
        u128::from_le_bytes(*one) ^ u128::from_le_bytes(*other)
    };
    for (at, differ) in pairs.iter().zip(others).map(differ).enumerate() {
        if differ != 0 {
            return at * 16 + differ.trailing_zeros() as usize / 8;
        }
    }
    let done = pairs.len().min(others.len()) * 16;
    done + one[done..].iter().zip(&other[done..]).take_while(|(one, other)| one == other).count()
}

/// The length of a value that needs no parser to be checked: an ASCII text without escapes, a decimal number, a
/// flag. Other texts may not be UTF-8, and then the whole reply cannot be read.
fn plain_value(json: &[u8]) -> Option<usize> {
    match json {
        [b'"', text @ ..] => Some(ascii_text(text)? + 2),
        [b'-', number @ ..] if number.first().is_some_and(u8::is_ascii_digit) => {
            Some(plain_value(number)? + 1)
        }
        [b'0'..=b'9', ..] => {
            let digits =
                |from: usize| json[from..].iter().take_while(|byte| byte.is_ascii_digit()).count();
            let whole = digits(0);
            if json[0] == b'0' && whole > 1 {
                return None;
            }
            let fraction = if json.get(whole) == Some(&b'.') { digits(whole + 1) + 1 } else { 0 };
            (fraction != 1 && !matches!(json.get(whole + fraction), Some(b'e' | b'E')))
                .then_some(whole + fraction)
        }
        _ => [&b"true"[..], b"false", b"null"]
            .into_iter()
            .find(|word| json.starts_with(word))
            .map(<[u8]>::len),
    }
}

/// Goes through a reply once, to make its outline.
struct Scan<'a> {
    reply: &'a [u8],
    at: usize,
    values: Vec<Value>,
    short: Vec<u8>,
    is_read: &'a dyn Fn(&[u8], &[u8]) -> bool,
}

impl<'a> Scan<'a> {
    fn next(&self) -> Option<u8> {
        self.reply.get(self.at).copied()
    }

    /// Goes through a value. `part` is the field of the envelope that it stands in. There is no outline of a
    /// reply with white space, nor of one with numbers that are not plain.
    fn value(&mut self, is_read: bool, depth: usize, part: &'a [u8]) -> Option<()> {
        let rest = self.reply.get(self.at..)?;
        let length = match self.next()? {
            b'{' | b'[' => return self.parts(is_read, depth, part),
            b'"' => text(rest)?,
            _ => plain_value(rest)?,
        };
        let place = is_read.then(|| u16::try_from(self.short.len())).transpose().ok()?;
        let start = u16::try_from(self.at).ok()?;
        self.write(is_read, rest.get(..length)?);
        self.at += length;
        self.values.push(Value { start, end: u16::try_from(self.at).ok()?, place });
        Some(())
    }

    /// Goes through an object or a list.
    fn parts(&mut self, is_read: bool, depth: usize, part: &'a [u8]) -> Option<()> {
        let open = self.next().filter(|_| depth < MAX_DEPTH)?;
        let close = if open == b'{' { b'}' } else { b']' };
        self.write(is_read, &[open]);
        let (mut byte, mut is_first) = (open, true);
        while byte != close {
            self.at += 1;
            if byte == open && self.next()? == close {
                break;
            }
            let name = if open == b'{' { Some(self.name()?) } else { None };
            let is_part = depth == 1 && !part.is_empty();
            let is_read =
                is_read && (!is_part || name.is_none_or(|name| (self.is_read)(part, name)));
            if is_read {
                self.write(!is_first, b",");
                is_first = false;
            }
            if let Some(name) = name {
                for text in [b"\"", name, b"\":"] {
                    self.write(is_read, text);
                }
            }
            self.value(is_read, depth + 1, name.filter(|_| depth == 0).unwrap_or(part))?;
            byte = self.next().filter(|byte| [b',', close].contains(byte))?;
        }
        self.at += 1;
        self.write(is_read, &[close]);
        Some(())
    }

    /// Goes through the name of a field and the colon behind it.
    fn name(&mut self) -> Option<&'a [u8]> {
        let rest = self.reply.get(self.at..).filter(|rest| rest.starts_with(b"\""))?;
        let length = text(rest)?;
        self.at += length + 1;
        (*rest.get(length)? == b':').then_some(())?;
        rest.get(1..length - 1)
    }

    fn write(&mut self, is_read: bool, text: &[u8]) {
        if is_read {
            self.short.extend_from_slice(text);
        }
    }
}

/// The length of a text with its quotes.
fn text(json: &[u8]) -> Option<usize> {
    let mut at = 1;
    loop {
        match json.get(at)? {
            b'"' => return Some(at + 1),
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use nats_hindsight_snapshot::Endpoint;
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use super::Outlines;

    /// The second reply, shortened with the outline of the first one. Fields whose names begin with `x` are unread.
    fn shortened(first: &str, second: &str) -> Option<String> {
        let outlines = Outlines::default();
        let sender = (&Endpoint::VARZ, "N1");
        outlines.learn(sender, first.as_bytes(), &|_, field| !field.starts_with(b"x"));
        let short = outlines.shorten(sender, second.as_bytes())?;
        Some(String::from_utf8(short).unwrap())
    }

    #[test]
    fn only_what_is_read_stays() {
        let reply = |mem: &str, now: &str, peers: &str| {
            format!(
                r#"{{"server":{{"xa":"\"","id":"N1"}},"data":{{"xmem":{mem},"now":{now},"xl":[{{}},[1]],"l":{{"xb":{peers}}}}}}}"#
            )
        };
        let first = reply("1", "\"a\"", "[]");
        for (mem, now) in [
            ("1", "\"a\""),
            ("12345", "\"a\""),
            ("1.5", "\"abc\""),
            ("true", "-7"),
            ("\"\"", "null"),
        ] {
            let wanted =
                format!(r#"{{"server":{{"id":"N1"}},"data":{{"now":{now},"l":{{"xb":[]}}}}}}"#);
            assert_eq!(shortened(&first, &reply(mem, now, "[]")), Some(wanted));
        }
        for (mem, now, peers) in [
            ("01", "1", "[]"),
            ("1.", "1", "[]"),
            ("1e5", "1", "[]"),
            ("\"\\u12\"", "1", "[]"),
            ("\"a", "1", "[]"),
            ("\"é\"", "1", "[]"),
            ("{}", "1", "[]"),
            ("1", "1", "[1]"),
            ("1,\"more\":2", "1", "[]"),
            ("1 ", "1", "[]"),
        ] {
            assert_eq!(shortened(&first, &reply(mem, now, peers)), None, "{mem}");
        }
        assert_eq!(shortened(&first, &(first.clone() + "}")), None);
        assert_eq!(shortened(&first, &first[..first.len() - 1]), None);
    }

    #[test]
    fn servers_share_the_first_form_of_an_endpoint_and_keep_their_own() {
        let outlines = Outlines::default();
        let shorten = |sender, reply: &str| outlines.shorten(sender, reply.as_bytes());
        outlines.learn((&Endpoint::VARZ, "N1"), br#"{"a":1}"#, &|_, _| true);
        outlines.learn((&Endpoint::VARZ, "N2"), br#"{"b":1}"#, &|_, _| true);
        assert_eq!(shorten((&Endpoint::VARZ, "N2"), r#"{"b":2}"#), Some(r#"{"b":2}"#.into()));
        assert_eq!(shorten((&Endpoint::VARZ, "N3"), r#"{"a":3}"#), Some(r#"{"a":3}"#.into()));
        assert_eq!(shorten((&Endpoint::STATSZ, "N3"), r#"{"a":3}"#), None);
    }

    fn value() -> impl Strategy<Value = Value> {
        let single = prop_oneof![
            Just(Value::Null),
            any::<bool>().prop_map(Value::from),
            (-20..200_i64).prop_map(Value::from),
            (0..9_u8).prop_map(|number| Value::from(f64::from(number) / 4.0)),
            "[a\"\\\\é]{0,3}".prop_map(Value::from),
        ];
        single.prop_recursive(4, 24, 4, |inner| {
            prop_oneof![
                prop::collection::vec(inner.clone(), 0..4).prop_map(Value::from),
                prop::collection::btree_map("x?[ab]", inner, 0..4).prop_map(|all| json!(all)),
            ]
        })
    }

    /// The same value with other texts and numbers.
    fn moved(value: &Value, by: &mut dyn FnMut() -> Option<Value>) -> Value {
        match value {
            Value::Array(all) => all.iter().map(|value| moved(value, by)).collect(),
            Value::Object(all) => Value::Object(
                all.iter().map(|(name, value)| (name.clone(), moved(value, by))).collect(),
            ),
            single => by().unwrap_or_else(|| single.clone()),
        }
    }

    proptest! {
        #[test]
        fn what_is_read_is_the_same(
            first in value(),
            others in prop::collection::vec(prop::option::of(value()), 1..6),
        ) {
            let mut others = others.iter().cycle().cloned();
            let second = moved(&first, &mut || others.next().flatten());
            let second_text = second.to_string();
            if let Some(short) = shortened(&first.to_string(), &second_text) {
                let mut wanted = second;
                for part in wanted.as_object_mut().into_iter().flat_map(|all| all.values_mut()) {
                    if let Value::Object(part) = part {
                        part.retain(|name, _| !name.starts_with('x'));
                    }
                }
                prop_assert_eq!(serde_json::from_str::<Value>(&short).unwrap(), wanted);
            }
            // Damage is never hidden.
            for end in 0..second_text.len() {
                if let Some(cut) = second_text.get(..end)
                    && serde_json::from_str::<Value>(cut).is_err()
                {
                    prop_assert_eq!(shortened(&first.to_string(), cut), None);
                }
            }
        }
    }
}
