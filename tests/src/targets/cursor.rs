//! Our own reader of JSON, held against `serde_json`.

use nats_hindsight_snapshot::json::{Cursor, Ways, parse_sound, utf8};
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
    // The second time the ways are known, up to the place where the text may be damaged.
    let reader = AlongWays::default();
    for _ in 0..2 {
        let mut json = Cursor::new(text);
        assert_eq!(reader.value(&mut json, 0).filter(|_| json.peek().is_none()), wanted);
    }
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
