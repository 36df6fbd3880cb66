//! Our own reader of JSON, held against `serde_json`.

use nats_hindsight_snapshot::json::{Cursor, Ways, parse_sound, utf8};
use nats_hindsight_snapshot::wire::{Connz, Envelope, SoundConnz};
use serde::de::IgnoredAny;
use serde_json::{Map, Value};

/// Any bytes. The cursor accepts what `serde_json` accepts, and reads the same values, also along known ways.
///
/// # Panics
/// If they differ.
pub fn json(bytes: &[u8]) {
    assert_eq!(utf8(bytes), std::str::from_utf8(bytes).ok());
    let wanted: Option<Value> = serde_json::from_slice(bytes).ok();
    assert_eq!(parse_sound::<Value>(bytes), wanted);
    let Some(text) = utf8(bytes) else { return };
    let is_json = serde_json::from_str::<IgnoredAny>(text).is_ok();
    assert_eq!(parse_sound::<IgnoredAny>(bytes).is_some(), is_json);
    connections(text);
    // The second time the ways are known, up to the place where the text may be damaged.
    let reader = AlongWays::default();
    for _ in 0..2 {
        let mut json = Cursor::new(text);
        assert_eq!(reader.value(&mut json, 0).filter(|_| json.peek().is_none()), wanted);
    }
}

/// A sound page of connections is what the structs read, and loses nothing but details when it is shortened.
fn connections(text: &str) {
    let Some(read) = SoundConnz::read(text) else { return };
    let wanted = serde_json::from_str::<Envelope<'_, Connz<'_>>>(text).ok();
    let wanted = wanted.and_then(|reply| Some((reply.server, reply.data?)));
    assert_eq!(format!("{:?}", Some((&read.server, &read.page))), format!("{wanted:?}"));
    let Ok(mut short) = serde_json::from_str::<Value>(text) else { return };
    let rows = short.pointer_mut("/data/connections").and_then(Value::as_array_mut);
    let rows = rows.into_iter().flatten();
    for details in rows.filter_map(|row| row.get_mut("subscriptions_list_detail")) {
        *details = Value::Array(Vec::new());
    }
    assert_eq!(serde_json::from_str(&read.without_details()).ok(), Some(short));
}

/// Reads all objects along the same ways.
#[derive(Default)]
struct AlongWays {
    ways: Ways,
    names: std::cell::RefCell<Vec<String>>,
}

impl AlongWays {
    fn value(&self, json: &mut Cursor<'_>, depth: usize) -> Option<Value> {
        let number = |name: &str| {
            self.names.borrow_mut().push(name.to_owned());
            self.names.borrow().len() - 1
        };
        let (mut fields, mut entries) = (Map::new(), Vec::new());
        match json.peek()? {
            b'{' | b'[' if depth == 127 => None,
            b'{' => {
                self.ways.object(json, &number, |json, number| {
                    let value = self.value(json, depth + 1)?;
                    fields.insert(self.names.borrow()[number].clone(), value);
                    Some(())
                })?;
                Some(fields.into())
            }
            b'[' => {
                json.list(|json| self.value(json, depth + 1).map(|entry| entries.push(entry)))?;
                Some(entries.into())
            }
            _ => json.parse(),
        }
    }
}
