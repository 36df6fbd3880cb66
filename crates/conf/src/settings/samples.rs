//! Minimal configurations, with which tests compare the table of keys with real servers.

use super::table::{Key, ROOT, Scalar, Shape};

/// A configuration that sets one key. The value has the right type, but need not make sense.
#[derive(Clone, Debug)]
pub struct KeySample {
    pub key: &'static str,
    pub text: String,
}

/// One sample for each spelling of each key. A block that occurs in several places is entered once.
pub fn key_samples() -> Vec<KeySample> {
    let mut samples = Vec::new();
    collect(&ROOT, "%", &mut Vec::new(), &mut samples);
    samples
}

fn collect(key: &'static Key, frame: &str, entered: &mut Vec<Shape>, samples: &mut Vec<KeySample>) {
    if matches!(key.shape, Shape::Block { .. }) && entered.contains(&key.shape) {
        return;
    }
    entered.push(key.shape);
    for child in &key.children {
        for spelling in &child.spellings {
            let frame = nest(frame, key, spelling);
            samples.push(KeySample { key: &child.path, text: frame.replace('%', &value(child)) });
            if *spelling == child.name {
                collect(child, &frame, entered, samples);
            }
        }
    }
}

/// Replaces the `%` in a frame with a value of `parent`, in which `%` stands for the value of one child.
pub(super) fn nest(frame: &str, parent: &Key, child: &str) -> String {
    match parent.shape {
        _ if parent.path.is_empty() => format!("{child}: %\n"),
        Shape::List | Shape::Many => frame.replace('%', "[ % ]"),
        Shape::Map | Shape::Accounts => frame.replace('%', "{ A: % }"),
        _ => frame.replace('%', &format!("{{ {child}: % }}")),
    }
}

fn value(key: &Key) -> String {
    match (key.shape, key.scalars.first()) {
        (Shape::List | Shape::Many, _) => "[]".into(),
        (Shape::Scalar, Some(scalar)) => match scalar {
            Scalar::Switch => "false".into(),
            Scalar::Number | Scalar::Bytes | Scalar::Seconds | Scalar::Listen => "50".into(),
            Scalar::Duration => "'30s'".into(),
            Scalar::Url => "'nats://127.0.0.1:1'".into(),
            Scalar::Host | Scalar::Address => "'127.0.0.1'".into(),
            Scalar::Word(words) => {
                format!("'{}'", words.split_whitespace().next().unwrap_or_default())
            }
            _ => "'a'".into(),
        },
        _ => "{}".into(),
    }
}
