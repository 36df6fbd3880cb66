//! Codes, titles and fixed words. The report holds them as `&'static str`, so each one that is read is kept for the
//! rest of the process, once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::plain;

/// Under this name, serde does not try to borrow it from the input.
pub(crate) type Word = &'static str;

/// Most bytes of a word or title.
const LONGEST: usize = 1_024;
/// Most different words and titles. The built-in checks have about a thousand.
const MOST: usize = 16_384;

static KEPT: Mutex<BTreeSet<Word>> = Mutex::new(BTreeSet::new());

fn keep(kept: &mut BTreeSet<Word>, text: String) -> Result<Word, String> {
    if let Some(known) = kept.get(text.as_str()) {
        return Ok(known);
    }
    if text.len() > LONGEST {
        return Err(format!("a code or title exceeds the limit of {LONGEST} bytes"));
    }
    if kept.len() >= MOST {
        return Err(format!("it exceeds the limit of {MOST} different codes and titles"));
    }
    let word: Word = Box::leak(text.into_boxed_str());
    kept.insert(word);
    Ok(word)
}

fn kept<E: Error>(text: String) -> Result<Word, E> {
    keep(&mut KEPT.lock().unwrap_or_else(PoisonError::into_inner), text).map_err(E::custom)
}

/// Outputs write codes without escaping them, so they may hold nothing that is markup anywhere.
fn code<E: Error>(text: String) -> Result<Word, E> {
    match text.chars().find(|c| !c.is_ascii_alphanumeric() && !" _-.:+".contains(*c)) {
        Some(c) => Err(E::custom(format!("a code or keyword contains {c:?}"))),
        None => kept(text),
    }
}

pub(in crate::report) fn one<'de, D: Deserializer<'de>>(from: D) -> Result<Word, D::Error> {
    code(String::deserialize(from)?)
}

pub(in crate::report) fn list<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Word>, D::Error> {
    Vec::deserialize(from)?.into_iter().map(code).collect()
}

/// Free text, as an own check may have it.
pub(in crate::report) fn title<'de, D: Deserializer<'de>>(from: D) -> Result<Word, D::Error> {
    kept(plain::shown(&String::deserialize(from)?))
}

/// Fields whose names are free text.
pub(in crate::report) fn fields<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<BTreeMap<Word, Value>, D::Error> {
    let fields = BTreeMap::<String, Value>::deserialize(from)?.into_iter();
    fields.map(|(name, value)| Ok((kept(plain::shown(&name))?, value))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_kept_once_and_their_number_and_length_are_bounded() {
        let mut kept = BTreeSet::new();
        let first = keep(&mut kept, "0".to_owned()).unwrap();
        assert!(keep(&mut kept, "x".repeat(LONGEST + 1)).is_err());
        assert!((0..MOST).all(|number| keep(&mut kept, number.to_string()).is_ok()));
        assert!(keep(&mut kept, "one more".to_owned()).is_err());
        assert!(std::ptr::eq(first, keep(&mut kept, "0".to_owned()).unwrap()));
    }
}
