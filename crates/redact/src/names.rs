//! Names and subjects are replaced word by word, and the signs between the words stay.
//!
//! A word has the same pseudonym in every kind of name. So a bucket still matches its stream, a server its pod and a
//! filter its subjects, and `worker-1` and `worker-2` are still one family.

use jiff::Timestamp;
use nats_hindsight_model::names::{DEFAULT_STORE, UNKNOWN_PEER, is_default_store, is_id};
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::wire::COLLECTOR_NAME;

use crate::redactor::Redactor;
use crate::words::{PREFIXES, PROTOCOL, RESERVED};

/// Without `a` to `f`, so that no pseudonym passes for a hexadecimal id.
pub(crate) const LETTERS: &[u8] = b"ghijkmnopqrstuvwxyz";
const BASE32: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
pub(crate) const HEX: &[u8] = b"0123456789abcdef";

/// Most digits of a number that may be an ordinal. Longer ones may identify somebody.
const ORDINAL: usize = 3;

/// Digits of a digest that reports show.
const SHOWN: usize = 12;

/// How the names begin that the readers of saved replies make up. Each ends with `)`.
const STAND_INS: [&str; 3] = ["(id of ", "(unnamed, group ", "(started "];

pub(crate) fn is_in_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || !(c.is_ascii() || c.is_whitespace())
}

pub(crate) fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|it| it.is_ascii_digit())
}

/// Each word of a text, which may be empty, and the sign behind it.
pub(crate) fn words_of(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let parts = text.split_inclusive(|c| !is_in_word(c));
    parts.map(|part| part.split_at(part.trim_end_matches(|c| !is_in_word(c)).len()))
}

impl Redactor {
    pub(crate) fn replace_name(&self, text: &str) -> String {
        if text == COLLECTOR_NAME {
            return text.to_owned();
        }
        // A check looks for the default directory, which contains the name of a user on some systems.
        if is_default_store(text) {
            return DEFAULT_STORE.to_owned();
        }
        if let Some(stand_in) = self.stand_in(text) {
            return stand_in;
        }
        let first = text.split('.').next().unwrap_or_default();
        // Behind these tokens come the words of an API, and behind others only those of users.
        let of_protocol = match first {
            "$JS" | "$SYS" | "*" => usize::MAX,
            "$SRV" => 1,
            _ => 0,
        };
        let token = |(at, token): (usize, &str)| {
            let is_reference =
                token.strip_prefix('$').is_some_and(|it| it.len() == 1 && is_number(it));
            if RESERVED.contains(&token)
                || is_reference
                || (at <= of_protocol && at > 0 && PROTOCOL.contains(&token))
            {
                token.to_owned()
            } else {
                self.token(token)
            }
        };
        text.split('.').enumerate().map(token).collect::<Vec<_>>().join(".")
    }

    fn stand_in(&self, text: &str) -> Option<String> {
        let inside = text.strip_suffix(')')?;
        if let Some(id) = inside.strip_prefix(UNKNOWN_PEER[0]) {
            return Some([UNKNOWN_PEER[0], &self.text(Holds::Peer, id), UNKNOWN_PEER[1]].concat());
        }
        let uncounted = inside.trim_end_matches(|c: char| c.is_ascii_digit()).trim_end();
        if ["(unknown", "(unnamed", "(unnamed, line"].contains(&uncounted) {
            return Some(text.to_owned());
        }
        let (start, name) = STAND_INS.iter().find_map(|it| Some((it, inside.strip_prefix(it)?)))?;
        let is_time = name.parse::<Timestamp>().is_ok();
        Some(if is_time { text.to_owned() } else { format!("{start}{})", self.name(name)) })
    }

    /// A part of a name between two dots.
    pub(crate) fn token(&self, token: &str) -> String {
        let prefix =
            PREFIXES.iter().find(|it| token.starts_with(**it)).copied().unwrap_or_default();
        let words: Vec<_> = words_of(&token[prefix.len()..]).collect();
        let (mut replaced, mut follows_id) = (prefix.to_owned(), false);
        // Three numbers in a row may be an address or a date, and one without a word before it a customer.
        for (at, run) in words.chunk_by(|a, b| is_number(a.0) && is_number(b.0)).enumerate() {
            for (word, sign) in run {
                let is_hex = !word.is_empty() && word.bytes().all(|it| it.is_ascii_hexdigit());
                let is_generated = is_id(word) || (follows_id && is_hex && word.len() > ORDINAL);
                if is_number(word) && at > 0 && run.len() < 3 && word.len() <= ORDINAL {
                    replaced += word;
                } else {
                    replaced += &self.word(word, is_generated);
                }
                replaced += sign;
                follows_id = *sign == "-" && (is_generated || (follows_id && is_hex));
            }
        }
        replaced
    }

    /// The pseudonym of a word has its shape, as far as rules read that.
    pub(crate) fn word(&self, word: &str, is_generated: bool) -> String {
        let spell = |alphabet, length| self.key.spell(word, alphabet, length);
        let is_of = |alphabet: &[u8]| word.bytes().all(|it| alphabet.contains(&it));
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let pseudonym = match word.len() {
            0 => return String::new(),
            // The first letter of a public key says whose it is.
            56 if is_of(BASE32) && word.starts_with(['N', 'A', 'U', 'O', 'C']) => {
                word[..1].to_owned() + &spell(BASE32, 55)
            }
            64 if is_of(HEX) => {
                let digest = spell(HEX, 64);
                self.noted(digest[..SHOWN].to_owned(), &word[..SHOWN]);
                digest
            }
            _ if stem.is_empty() => "9".to_owned() + &spell(b"0123456789", 14),
            _ if is_generated || stem.contains(|c: char| c.is_ascii_digit()) => {
                "x0".to_owned() + &spell(LETTERS, 14)
            }
            _ if stem.len() < word.len() => {
                let digits = &word[stem.len()..];
                let digits = if digits.len() <= ORDINAL {
                    digits.to_owned()
                } else {
                    self.word(digits, false)
                };
                return self.word(stem, false) + &digits;
            }
            _ if word.contains(char::is_lowercase) => spell(LETTERS, 10),
            _ => spell(LETTERS, 10).to_ascii_uppercase(),
        };
        self.noted(pseudonym, word)
    }
}
