//! Merges documents that describe the same server, stream or consumer at the same moment.

use std::collections::BTreeMap;

use nats_hindsight_bundle::pasted::{Node, Value};

/// Lists whose items are matched by their names.
const NAMED: [&str; 4] = ["account_details", "stream_detail", "consumer_detail", "replicas"];

/// Notes which document all values of a tree are from.
pub(super) fn set_file(node: &mut Node, file: u32) {
    node.file = file;
    match &mut node.value {
        Value::List { items, .. } => items.iter_mut().for_each(|item| set_file(item, file)),
        Value::Object { fields, .. } => {
            for (_, field) in fields.iter_mut() {
                set_file(field, file);
            }
        }
        _ => {}
    }
}

/// An open object that is made from another node, and so has its place.
pub(super) fn object_at(place: &Node) -> Node {
    Node { file: place.file, ..Node::object(place.line, true) }
}

/// A value that is made from another node, and so has its place.
pub(super) fn value_at(place: &Node, value: impl Into<Value>) -> Node {
    Node { file: place.file, ..Node::new(place.line, value) }
}

/// Adds what `base` lacks or shows less exactly. Where both have a value, that of `base` stays.
pub(super) fn fill(base: &mut Node, other: Node) {
    fill_field("", base, other);
}

fn fill_field(name: &str, base: &mut Node, other: Node) {
    let (line, file) = (other.line, other.file);
    match (&mut base.value, other.value) {
        (Value::Object { fields, open }, Value::Object { fields: more, open: also }) => {
            let places: BTreeMap<String, usize> =
                fields.iter().map(|(name, _)| name.clone()).zip(0..).collect();
            for (name, node) in more {
                match places.get(&name) {
                    Some(at) => fill_field(&name, &mut fields[*at].1, node),
                    // What a whole object omits is zero, which says more than that it is unknown.
                    None if !*open && node.value == Value::Unknown => {}
                    None => fields.push((name, node)),
                }
            }
            *open &= also;
        }
        (Value::List { items, open }, Value::List { items: more, open: also })
            if NAMED.contains(&name) =>
        {
            let places: BTreeMap<String, usize> = items.iter().map(key).zip(0..).collect();
            for item in more {
                match places.get(&key(&item)) {
                    Some(at) => fill(&mut items[*at], item),
                    // A whole list of replicas has them all, whatever another table calls them.
                    None if name == "replicas" && !*open => {}
                    None => items.push(item),
                }
            }
            *open &= also;
        }
        (Value::Unknown, value) | (Value::Rounded(_), value @ Value::Number(_)) => {
            *base = Node { line, file, value };
        }
        _ => {}
    }
}

fn key(item: &Node) -> String {
    item.text("id").or_else(|| item.text("name")).unwrap_or_default().to_owned()
}

/// Merges trees, of which earlier ones count more.
pub(super) fn all(trees: impl IntoIterator<Item = Node>) -> Option<Node> {
    trees.into_iter().reduce(|mut base, other| {
        fill(&mut base, other);
        base
    })
}

/// Merges documents of one stream. Its consumers are merged first: one at a time would take quadratic time.
pub(super) fn streams(mut trees: Vec<Node>) -> Option<Node> {
    let mut consumers: BTreeMap<String, Vec<Node>> = BTreeMap::new();
    for list in trees.iter_mut().filter_map(|stream| stream.take("consumer_detail")) {
        let Value::List { items, .. } = list.value else { continue };
        for item in items {
            consumers.entry(key(&item)).or_default().push(item);
        }
    }
    let consumers: Vec<Node> = consumers.into_values().filter_map(all).collect();
    let mut stream = all(trees)?;
    if !consumers.is_empty() {
        stream.set(
            "consumer_detail",
            value_at(&stream, Value::List { items: consumers, open: true }),
        );
    }
    Some(stream)
}
