//! Reads lists of names, and texts by name.

use nats_hindsight_snapshot::json::Cursor;
use nats_hindsight_snapshot::secrets::quotable_metadata;
use smol_str::SmolStr;

use super::cell::Cell;

/// The texts of a list, the `name` or `subject` of each object in it, or the keys of an object; sorted.
pub(super) fn names(json: &mut Cursor<'_>) -> Option<Cell> {
    let mut names = Vec::new();
    match json.peek()? {
        b'[' => json.list(|json| name(json, &mut |name| names.push(name)))?,
        b'{' => json.object(|json, name| {
            names.push(SmolStr::new(name));
            json.skip()
        })?,
        _ => return json.skip().map(|()| Cell::Other),
    }
    names.sort_unstable();
    Some(Cell::Names(names.into()))
}

/// Texts by name, without secrets. Values that are no texts are left out.
pub(super) fn labels(json: &mut Cursor<'_>) -> Option<Cell> {
    if json.peek()? != b'{' {
        return json.skip().map(|()| Cell::Other);
    }
    let mut texts = Vec::new();
    json.object(|json, key| {
        name(json, &mut |text| {
            texts.push((SmolStr::new(key), SmolStr::new(quotable_metadata(key, &text))));
        })
    })?;
    Some(Cell::Labels(texts.into_iter().collect()))
}

/// Passes a value. `found` gets it if it is a text, and the `name` or `subject` of an object.
fn name(json: &mut Cursor<'_>, found: &mut dyn FnMut(SmolStr)) -> Option<()> {
    let mut is_found = false;
    let mut take = |json: &mut Cursor<'_>, is_name: bool| {
        if is_found || !is_name || json.peek()? != b'"' {
            return json.skip();
        }
        is_found = true;
        json.text().map(|text| found(SmolStr::new(text)))
    };
    match json.peek()? {
        b'{' => json.object(|json, key| take(json, matches!(&**key, "name" | "subject"))),
        _ => take(json, true),
    }
}
