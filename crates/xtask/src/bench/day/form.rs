//! Recorded JSON with holes at JSON pointers. Everything else keeps the server's order and spelling.

use std::collections::BTreeMap;
use std::fmt::{Display, Write as _};

use serde_json::value::RawValue;

use super::system::At;
use crate::bench::Any;

/// Writes a JSON value.
pub(super) type Fill = Box<dyn Fn(At, &mut String) + Sync>;

/// JSON pointers, and what replaces the values there.
pub(super) type Holes = Vec<(String, Fill)>;

/// Makes [`Holes`] from `pointer => fill` pairs, with `prefix` before each pointer.
macro_rules! holes {
    ($prefix:expr; $($pointer:expr => $fill:expr),+ $(,)?) => {
        vec![$((format!("{}{}", $prefix, $pointer), $fill)),+]
    };
}
pub(super) use holes;

/// The text of the value at a JSON pointer.
pub(super) fn part<'a>(json: &'a str, pointer: &str) -> Any<&'a str> {
    pointer.split('/').skip(1).try_fold(json, |json, key| {
        let value = match key.parse::<usize>() {
            Ok(index) => serde_json::from_str::<Vec<&RawValue>>(json)?.get(index).copied(),
            Err(_) => serde_json::from_str::<BTreeMap<String, &RawValue>>(json)?.remove(key),
        };
        Ok(value.ok_or_else(|| format!("`{pointer}` was not recorded"))?.get())
    })
}

/// The text of the first row of a list that is `wanted`.
pub(super) fn row<'a>(json: &'a str, list: &str, wanted: impl Fn(&str) -> bool) -> Any<&'a str> {
    let rows: Vec<&RawValue> = serde_json::from_str(part(json, list)?)?;
    let row = rows.into_iter().map(RawValue::get).find(|row| wanted(row));
    Ok(row.ok_or_else(|| format!("no fitting row of `{list}` was recorded"))?)
}

/// Copies `json` and fills its holes, which must exist and must not overlap.
pub(super) fn form(json: &str, holes: Holes) -> Any<Fill> {
    let mut places = Vec::new();
    for (pointer, fill) in holes {
        let value = part(json, &pointer)?;
        let start = value.as_ptr() as usize - json.as_ptr() as usize;
        places.push((start..start + value.len(), fill));
    }
    places.sort_by_key(|(place, _)| place.start);
    let (mut parts, mut done) = (Vec::new(), 0);
    for (place, fill) in places {
        parts.push((json.get(done..place.start).ok_or("two holes overlap")?.to_owned(), fill));
        done = place.end;
    }
    let tail = json[done..].to_owned();
    Ok(Box::new(move |at, out| {
        for (before, fill) in &parts {
            out.push_str(before);
            fill(at, out);
        }
        out.push_str(&tail);
    }))
}

pub(super) fn number<T: Display>(value: impl Fn(At) -> T + Sync + 'static) -> Fill {
    // Writing to a string cannot fail.
    Box::new(move |at, out| _ = write!(out, "{}", value(at)))
}

/// A string that needs no escapes, such as a name or a time.
pub(super) fn text<T: Display>(value: impl Fn(At) -> T + Sync + 'static) -> Fill {
    Box::new(move |at, out| _ = write!(out, "\"{}\"", value(at)))
}

pub(super) fn either(is_first: fn(At) -> bool, first: Fill, second: Fill) -> Fill {
    Box::new(move |at, out| if is_first(at) { first(at, out) } else { second(at, out) })
}

pub(super) fn list(rows: fn(At) -> Vec<At>, row: Fill) -> Fill {
    joined(['[', ']'], rows, row)
}

pub(super) fn map(rows: fn(At) -> Vec<At>, key: Fill, value: Fill) -> Fill {
    let entry = move |at, out: &mut String| {
        key(at, out);
        out.push(':');
        value(at, out);
    };
    joined(['{', '}'], rows, Box::new(entry))
}

fn joined([open, close]: [char; 2], rows: fn(At) -> Vec<At>, row: Fill) -> Fill {
    Box::new(move |at, out| {
        out.push(open);
        for (index, at) in rows(at).into_iter().enumerate() {
            if index > 0 {
                out.push(',');
            }
            row(at, out);
        }
        out.push(close);
    })
}
