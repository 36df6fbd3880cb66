//! One wording of a message: fixed words with typed fields between them.

use std::ops::Range;

/// Most bytes of a value between two fixed parts.
const MAX_VALUE: usize = 400;

/// Most bytes of a form, and fewest of its longest fixed part.
const MAX_FORM: usize = 400;
const MIN_WORDS: usize = 3;

/// Fewest words of a part that identifies its message.
const MIN_EXCERPT: usize = 5;

/// What a field holds. That decides whether it may be quoted, and how a redacted copy replaces it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    Account,
    Stream,
    Consumer,
    Subject,
    /// Another server or cluster.
    Peer,
    /// A user, a client, an option or anything else with a name.
    Name,
    Address,
    Path,
    Number,
    Duration,
    /// Another error, which may be the cause.
    Error,
    /// Anything, so it is never quoted.
    Hidden,
}

impl Field {
    pub const NAMED: [(&str, Self); 12] = [
        ("account", Self::Account),
        ("stream", Self::Stream),
        ("consumer", Self::Consumer),
        ("subject", Self::Subject),
        ("peer", Self::Peer),
        ("name", Self::Name),
        ("address", Self::Address),
        ("path", Self::Path),
        ("number", Self::Number),
        ("duration", Self::Duration),
        ("error", Self::Error),
        ("_", Self::Hidden),
    ];

    pub(crate) fn named(name: &str) -> Result<Self, String> {
        let known = Self::NAMED.iter().find(|(known, _)| *known == name);
        known.map(|(_, field)| *field).ok_or_else(|| {
            format!(
                "there is no field {{{name}}}; the fields are {}",
                Self::NAMED.map(|(name, _)| name).join(", ")
            )
        })
    }

    const fn is_text(self) -> bool {
        matches!(self, Self::Error | Self::Hidden)
    }

    fn accepts(self, value: &str) -> bool {
        match self {
            Self::Number => {
                !value.is_empty()
                    && value.bytes().all(|it| it.is_ascii_digit() || b",.-".contains(&it))
            }
            Self::Stream | Self::Consumer | Self::Subject | Self::Duration => !value.contains(' '),
            _ => true,
        }
    }
}

/// Where a text has the value of a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value {
    pub field: Field,
    pub range: Range<usize>,
}

#[derive(Debug)]
pub(crate) struct Form {
    /// In lower case. There is one more than there are fields, and only the first and the last may be empty.
    words: Vec<String>,
    fields: Vec<Field>,
    /// The position of the longest fixed part, by which it is searched.
    key: usize,
}

/// Where a text has a form.
pub(crate) struct Occurrence {
    pub(crate) range: Range<usize>,
    pub(crate) values: Vec<Value>,
}

fn ends_value(character: char) -> bool {
    character.is_whitespace() || "\"'`\\,;(){}".contains(character)
}

impl Form {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        if text.len() > MAX_FORM {
            return Err(format!("a form has at most {MAX_FORM} bytes"));
        }
        let mut parts = text.trim_start().split('{');
        let mut words = vec![parts.next().unwrap_or_default().to_ascii_lowercase()];
        let mut fields = Vec::new();
        for part in parts {
            let (name, rest) = part.split_once('}').ok_or("a `{` is not closed")?;
            if !fields.is_empty() && words.last().is_some_and(String::is_empty) {
                return Err("two fields need words between them".to_owned());
            }
            fields.push(Field::named(name)?);
            words.push(rest.to_ascii_lowercase());
        }
        let key = (0..words.len()).max_by_key(|at| words[*at].len()).unwrap_or(0);
        if words[key].trim().len() < MIN_WORDS {
            return Err(format!("a form needs at least {MIN_WORDS} fixed characters in a row"));
        }
        Ok(Self { words, fields, key })
    }

    pub(crate) fn key(&self) -> &str {
        &self.words[self.key]
    }

    /// Its longest fixed part alone, if that is a sentence by itself.
    pub(crate) fn excerpt(&self) -> Option<Self> {
        let words = self.key().trim_matches(|it: char| !it.is_alphanumeric());
        let is_sentence = !self.fields.is_empty() && words.split(' ').count() >= MIN_EXCERPT;
        is_sentence.then(|| Self { words: vec![words.to_owned()], fields: Vec::new(), key: 0 })
    }

    pub(crate) fn fixed_length(&self) -> usize {
        self.words.iter().map(String::len).sum()
    }

    pub(crate) fn mentions(&self, term: &str) -> bool {
        self.words.iter().any(|words| words.contains(term))
    }

    /// Matches the rest of the form around its key, which a text in lower case has at `at`. If the text is one whole
    /// message, an error or a hidden field at either end takes all that is left, and otherwise nothing.
    pub(crate) fn around(&self, text: &str, at: usize, is_whole: bool) -> Option<Occurrence> {
        let (mut start, mut end) = (at, at + self.key().len());
        let mut values = Vec::new();
        for (&field, words) in self.fields[..self.key].iter().zip(&self.words).rev() {
            let from = text.ceil_char_boundary(start.saturating_sub(MAX_VALUE + words.len()));
            let begin = match (words.is_empty(), field.is_text()) {
                (false, _) => from + text[from..start].rfind(words.as_str())? + words.len(),
                (true, true) if is_whole => 0,
                (true, true) => start,
                (true, false) => {
                    from + text[from..start].trim_end_matches(|it| !ends_value(it)).len()
                }
            };
            values.insert(0, Value { field, range: begin..start });
            start = begin - words.len();
        }
        for (&field, words) in self.fields[self.key..].iter().zip(&self.words[self.key + 1..]) {
            let rest = &text[end..text.floor_char_boundary(end + MAX_VALUE + words.len())];
            let length = match (words.is_empty(), field.is_text()) {
                (false, _) => rest.find(words.as_str())?,
                (true, true) if is_whole => text.len() - end,
                (true, true) => 0,
                (true, false) => rest.split(ends_value).next()?.trim_end_matches(['.', ':']).len(),
            };
            values.push(Value { field, range: end..end + length });
            end += length + words.len();
        }
        let splits_word = |at: usize| {
            text[..at].ends_with(char::is_alphanumeric)
                && text[at..].starts_with(char::is_alphanumeric)
        };
        let is_typed = values.iter().all(|value| value.field.accepts(&text[value.range.clone()]));
        (is_typed && !splits_word(start) && !splits_word(end))
            .then_some(Occurrence { range: start..end, values })
    }
}
