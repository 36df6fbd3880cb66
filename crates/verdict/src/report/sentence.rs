//! Sentences in which names stand apart from words, so that each output can escape and mark them.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::capital;

/// A part of a sentence.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Piece {
    /// Words.
    Text(String),
    /// A name from the recording. It may hold any character.
    Name(String),
}

/// A sentence, or a part of one, as words and names.
#[derive(
    Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
pub struct Sentence(Vec<Piece>);

impl Sentence {
    /// Adds words.
    #[must_use]
    pub fn text(mut self, words: &str) -> Self {
        match self.0.last_mut() {
            _ if words.is_empty() => {}
            Some(Piece::Text(text)) => text.push_str(words),
            _ => self.0.push(Piece::Text(words.to_owned())),
        }
        self
    }

    /// Adds a name.
    #[must_use]
    pub fn name(mut self, name: &str) -> Self {
        self.0.push(Piece::Name(name.to_owned()));
        self
    }

    /// Adds names as a list, and counts those beyond the first few: `a, b and 2 more`.
    #[must_use]
    pub fn names<T: AsRef<str>>(self, names: &[T], most: usize) -> Self {
        self.list(names, most, |all, name| all.name(name.as_ref()))
    }

    /// The same for anything that `add` can put into words.
    #[must_use]
    pub fn list<T>(mut self, items: &[T], most: usize, add: impl Fn(Self, &T) -> Self) -> Self {
        let shown = if items.len() > most + 1 { most } else { items.len() };
        let more = items.len() - shown;
        for (at, item) in items.iter().take(shown).enumerate() {
            let before = match at {
                0 => "",
                _ if at + 1 == items.len() => " and ",
                _ => ", ",
            };
            self = add(self.text(before), item);
        }
        if more > 0 { self.text(&format!(" and {more} more")) } else { self }
    }

    /// Adds a consumer as the `nats` tool writes it: `ORDERS > billing`.
    #[must_use]
    pub fn consumer(self, stream: &str, consumer: &str) -> Self {
        self.name(stream).text(" > ").name(consumer)
    }

    /// The same words, said of one subject or of several.
    pub(super) fn of(mut self, several: bool) -> Self {
        for piece in self.0.iter_mut().filter(|_| several) {
            if let Piece::Text(text) = piece {
                let words = text.split_inclusive(' ');
                *text = words.map(|word| if word == "its " { "their " } else { word }).collect();
            }
        }
        self
    }

    /// Adds another sentence.
    #[must_use]
    pub fn then(self, other: &Self) -> Self {
        self.with_pieces(&other.0)
    }

    /// Adds parts of another sentence.
    fn with_pieces(mut self, pieces: &[Piece]) -> Self {
        for piece in pieces {
            self = match piece {
                Piece::Text(text) => self.text(text),
                Piece::Name(name) => self.name(name),
            };
        }
        self
    }

    /// The same with a capital first letter, unless it begins with a name or a setting such as `max_payload`.
    #[must_use]
    pub fn capitalized(&self) -> Self {
        match self.0.as_slice() {
            [Piece::Text(text), ..]
                if text.split(' ').next().is_some_and(|word| word.contains('_')) =>
            {
                self.clone()
            }
            [Piece::Text(text), rest @ ..] => Self::from(capital(text)).with_pieces(rest),
            _ => self.clone(),
        }
    }

    /// Its words and names.
    pub fn pieces(&self) -> &[Piece] {
        &self.0
    }

    /// Whether it says nothing.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<&str> for Sentence {
    fn from(words: &str) -> Self {
        Self::default().text(words)
    }
}

impl From<String> for Sentence {
    fn from(words: String) -> Self {
        Self::from(words.as_str())
    }
}

/// The plain text, with names as they were recorded.
impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|piece| match piece {
            Piece::Text(text) | Piece::Name(text) => f.write_str(text),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Sentence;

    #[test]
    fn long_lists_are_counted() {
        let names = |all: &[&str]| Sentence::default().names(all, 2).to_string();
        assert_eq!(names(&["a"]), "a");
        assert_eq!(names(&["a", "b"]), "a and b");
        assert_eq!(names(&["a", "b", "c"]), "a, b and c", "one more would not be shorter");
        assert_eq!(names(&["a", "b", "c", "d"]), "a, b and 2 more");
    }

    #[test]
    fn names_keep_their_first_letter() {
        assert_eq!(Sentence::from("bring ").name("a3").capitalized().to_string(), "Bring a3");
        assert_eq!(
            Sentence::default().name("a3").text(" left").capitalized().to_string(),
            "a3 left"
        );
    }
}
