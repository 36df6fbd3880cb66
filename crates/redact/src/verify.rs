//! Searches the written files for the originals. It shares nothing with the code that replaces them but the fixed words.

use std::collections::{BTreeMap, HashSet};
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use foldhash::fast::RandomState;
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::json::Cursor;
use smol_str::SmolStr;

use crate::bodies::is_time;
use crate::names::{is_in_word, words_of};
use crate::redactor::{KINDS, Redactor};
use crate::texts::{DIGITS, is_count};
use crate::words::may_be_written;

/// Fewest bytes of an original that is also searched for inside other values.
const SUBSTRING: usize = 8;

/// Most bytes of an original that is searched for inside other values. The words of a longer one are searched for, too.
const LONGEST: usize = 256;

/// Most values that are remembered as clean while one file is searched.
const REMEMBERED: usize = 100_000;

/// The originals of a copy.
pub(crate) struct Originals<'a> {
    whole: HashSet<SmolStr, RandomState>,
    inside: AhoCorasick,
    /// By pseudonym.
    words: &'a BTreeMap<String, String>,
    /// What was written as the key of an object, where the search of a file does not look.
    written: Vec<SmolStr>,
}

impl<'a> Originals<'a> {
    pub(crate) fn of(redactor: &Redactor, words: &'a BTreeMap<String, String>) -> io::Result<Self> {
        let kinds = (0..KINDS.len()).filter(|at| KINDS[*at].0 != Holds::Jwt);
        let (values, written): (Vec<_>, Vec<_>) =
            kinds.flat_map(|at| redactor.replaced(at)).unzip();
        let all = values.into_iter().chain(words.values().map(SmolStr::from));
        let whole: HashSet<_, _> = all.filter(|original| !is_exempt(original, words)).collect();
        let is_long = |text: &str| (SUBSTRING..=LONGEST).contains(&text.len());
        // The search for a word also finds the originals that have it, and a smaller automaton is built much faster.
        let is_covered = |text: &str| {
            words_of(text).any(|(word, _)| word != text && is_long(word) && whole.contains(word))
        };
        let long = whole.iter().filter(|it| is_long(it) && !is_covered(it));
        let inside = AhoCorasick::builder()
            .kind(Some(AhoCorasickKind::ContiguousNFA))
            .build(long.map(SmolStr::as_str));
        Ok(Self { inside: inside.map_err(io::Error::other)?, whole, words, written })
    }

    pub(crate) fn count(&self) -> usize {
        self.whole.len()
    }

    /// An original in any pseudonym.
    pub(crate) fn in_pseudonyms(&self) -> Option<String> {
        self.written.iter().find_map(|value| self.in_value(value))
    }

    /// An original that a value is, or contains.
    pub(crate) fn in_value(&self, value: &str) -> Option<String> {
        if self.whole.contains(value) {
            return Some(value.to_owned());
        }
        // Originals have no ports, and an address such as 8.8.8.8 is too short to be searched for inside a value.
        let host = value.parse::<SocketAddr>().map(|socket| socket.ip().to_string());
        if let Some(host) = host.ok().filter(|host| self.whole.contains(host.as_str())) {
            return Some(host);
        }
        let is_leak = |found: &aho_corasick::Match| {
            // By chance, a part of a pseudonym or of a fixed word may be an original.
            let start = value[..found.start()].trim_end_matches(is_in_word).len();
            let end = value.len() - value[found.end()..].trim_start_matches(is_in_word).len();
            let is_digits = |text: &str| text.bytes().all(|it| it.is_ascii_digit() || it == b'.');
            let is_part = (start..end) != found.range();
            !(is_part
                && (is_exempt(&value[start..end], self.words) || is_digits(&value[start..end])))
        };
        self.inside
            .find_overlapping_iter(value)
            .find(is_leak)
            .map(|found| value[found.range()].to_owned())
    }

    /// An original in a file: in a text of its JSON, or in a line of a log.
    pub(crate) fn in_file(&self, path: &Path, is_log: bool) -> io::Result<Option<String>> {
        let file = File::open(path)?;
        let is_packed = !is_log && path.extension().is_some_and(|it| it == "zst");
        let text: Box<dyn Read> =
            if is_packed { Box::new(zstd::Decoder::new(file)?) } else { Box::new(file) };
        let (mut text, mut line) = (BufReader::with_capacity(1 << 17, text), String::new());
        let mut clean: HashSet<SmolStr, RandomState> = HashSet::default();
        while text.read_line(&mut line)? > 0 {
            let mut check = |value: &str| {
                if is_time(value) || clean.contains(value) {
                    return None;
                }
                clean.extend((clean.len() < REMEMBERED).then(|| value.into()));
                self.in_value(value)
            };
            let found = if is_log {
                around_id(&line).into_iter().find_map(|part| {
                    let mut terms = part.split([' ', '"', '\'', '\n']);
                    self.in_value(part).or_else(|| terms.find_map(&mut check))
                })
            } else {
                texts(&line, &mut check)
            };
            if found.is_some() {
                return Ok(found);
            }
            line.clear();
        }
        Ok(None)
    }
}

/// A line of a log without the id of its connection. That is a counter, and may by chance equal a number in a name.
fn around_id(line: &str) -> [&str; 2] {
    let is_link =
        |start: &str| [" - c", " - r", " - g", " - l"].iter().any(|it| start.ends_with(it));
    match line.split_once("id:") {
        Some((start, rest)) if is_link(start) => {
            [start, rest.trim_start_matches(|c: char| c.is_ascii_digit())]
        }
        _ => [line, ""],
    }
}

/// The first result of `check` on a text in a line of JSON that is no key.
fn texts(mut line: &str, check: &mut dyn FnMut(&str) -> Option<String>) -> Option<String> {
    while let Some(start) = memchr::memchr(b'"', line.as_bytes()) {
        let mut json = Cursor::new(&line[start..]);
        let Some(text) = json.text() else { return check(&line[start..]) };
        line = &line[start + json.position()..];
        if let Some(found) = (!line.starts_with(':')).then(|| check(&text)).flatten() {
            return Some(found);
        }
    }
    None
}

/// Whether a copy may have this text whatever its original is: it consists of fixed words, counts and pseudonyms.
fn is_exempt(text: &str, pseudonyms: &BTreeMap<String, String>) -> bool {
    let is_free = |word: &str| {
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_known = |word: &str| may_be_written(word) || pseudonyms.contains_key(word);
        let digits = &word[stem.len()..];
        is_known(word)
            || (is_known(stem) && (digits.len() <= DIGITS || is_known(digits)))
            || is_count(word)
    };
    match text.parse::<IpAddr>() {
        Ok(_) => pseudonyms.contains_key(text),
        Err(_) => is_time(text) || words_of(text).all(|(word, _)| is_free(word)),
    }
}
