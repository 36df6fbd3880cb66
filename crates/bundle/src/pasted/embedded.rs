//! Reads output of the `nats` tool inside a JSON string, such as the `body` of an exported ticket.

use super::found::Found;
use super::{missed, unwrap};
use crate::reading::{Body, Node, Value};

/// Fewest bytes of an output. Unwrapping each of many shorter strings would be slow.
const MIN_OUTPUT: usize = 32;

/// Reads the text of a string, all of which lies on one line of the file. Returns whether it gave anything.
pub(super) fn read(text: &str, line: u32, found: &mut Found) -> bool {
    if text.len() < MIN_OUTPUT || !text.contains('\n') {
        return false;
    }
    let (text, mut inner) = (unwrap::clean(text.into()), found.sibling());
    crate::tool::read(&text, &mut inner.reading);
    missed::find(&[(1, &text)], &mut inner);
    let gave_something = !inner.is_empty();
    for mut document in inner.reading.documents {
        document.line = line;
        if let Body::Tree(tree) = &mut document.body {
            move_to(tree, line);
        }
        found.document(document);
    }
    for remark in inner.reading.remarks {
        found.remark(remark.kind, line, remark.text);
    }
    gave_something
}

fn move_to(node: &mut Node, line: u32) {
    node.line = line;
    match &mut node.value {
        Value::List { items, .. } => items.iter_mut().for_each(|item| move_to(item, line)),
        Value::Object { fields, .. } => fields.iter_mut().for_each(|(_, it)| move_to(it, line)),
        _ => {}
    }
}
