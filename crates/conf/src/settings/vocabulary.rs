//! What the table of keys allows, for code that does not read configuration text.

use super::table::{ROOT, Scalar, TABLE, is_key};
use crate::Value;

/// All declared keys, such as `accounts.*.users.*.password`.
pub fn keys() -> impl Iterator<Item = &'static str> {
    let mut waiting: Vec<_> = ROOT.children.iter().collect();
    std::iter::from_fn(move || {
        let key = waiting.pop()?;
        waiting.extend(&key.children);
        Some(key.path.as_str())
    })
}

/// Whether a word is a key, an alias or a flag.
pub(crate) fn is_spelling(word: &str) -> bool {
    is_key(word)
        || TABLE
            .flags
            .keys()
            .flat_map(|it| it.split(' '))
            .any(|flag| flag == word.trim_start_matches('-'))
}

/// Whether the key is declared, and the reader could have let this value out for it.
pub(crate) fn is_allowed(key: &str, value: &Value) -> bool {
    let Some(key) = ROOT.get(key) else { return false };
    match value {
        Value::Word(word) => key.scalars.iter().any(|scalar| match scalar {
            Scalar::Word(words) | Scalar::Only(words) => {
                words.split_whitespace().any(|it| it.eq_ignore_ascii_case(word))
            }
            _ => false,
        }),
        Value::Name(_) => key.takes(Scalar::Name),
        Value::Host(_) => key.takes(Scalar::Host),
        Value::Path(_) => key.takes(Scalar::Path),
        Value::Subject(_) => key.takes(Scalar::Subject),
        Value::Url(_) => key.takes(Scalar::Url) || key.takes(Scalar::Address),
        _ => true,
    }
}
