//! Searches the written files for the originals. It shares nothing with the code that replaces them but the lists of what stays.

use std::collections::{BTreeMap, HashSet};
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read};
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use aho_corasick::{AhoCorasick, AhoCorasickKind};
use foldhash::fast::RandomState;
use nats_hindsight_model::logs::redacted_stack_line;
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::json::Cursor;
use serde_json::Value;
use smol_str::SmolStr;

use crate::addresses;
use crate::bodies::is_time;
use crate::names::{is_in_word, is_number, words_of};
use crate::numbers::{DIGITS, is_count, is_measure};
use crate::redactor::{KINDS, Redactor};
use crate::sentences::{self, Part};
use crate::words::may_be_written;

/// Fewest bytes of an original that is also searched for inside other values.
const SUBSTRING: usize = 8;

/// Most bytes of an original that is searched for inside other values. The words of a longer one are searched for, too.
const LONGEST: usize = 256;

/// Most values that are remembered as clean while one file is searched.
const REMEMBERED: usize = 100_000;

/// The fields of server settings whose texts are our own. An account may be named like one of these texts.
const OWN_FIELDS: &str = "key written origin form kind value word secret scheme user password release \
    go_memory_limit problem expected nearest instead lost";

/// How a file of a copy is searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Log,
    Json,
    /// JSON whose texts are our own sentences.
    Note,
    /// Server settings, whose keys are values in JSON.
    Settings,
}

/// An original in a file.
#[derive(Debug)]
pub(crate) struct Hit {
    pub(crate) original: String,
    /// The field or the line that has it.
    pub(crate) place: String,
}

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
        let learned = redactor.learned();
        let all = all.filter(|original| !learned.keeps_peer(original));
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

    /// An original in a message, apart from its sizes and sequences. These may by chance equal a number in a name.
    fn in_message(&self, text: &str) -> Option<String> {
        self.in_value(text)?;
        self.in_value(&without_measures(text))
    }

    fn in_sentence(&self, sentence: &str) -> Option<String> {
        sentences::parts(sentence).into_iter().find_map(|part| match part {
            Part::Fixed(_) => None,
            Part::Name(text) | Part::Names(text) | Part::Error(text) => self.in_message(text),
        })
    }

    /// An original in a file: in a text of its JSON, or in a line of a log.
    pub(crate) fn in_file(&self, path: &Path, format: Format) -> io::Result<Option<Hit>> {
        let file = File::open(path)?;
        let is_packed = format == Format::Json && path.extension().is_some_and(|it| it == "zst");
        let text: Box<dyn Read> =
            if is_packed { Box::new(zstd::Decoder::new(file)?) } else { Box::new(file) };
        let (mut text, mut line) = (BufReader::with_capacity(1 << 17, text), String::new());
        let mut clean: HashSet<SmolStr, RandomState> = HashSet::default();
        while text.read_line(&mut line)? > 0 {
            let mut check = |value: &str| {
                if is_time(value) || clean.contains(value) {
                    return None;
                }
                let found = self.in_message(value);
                if found.is_none() && clean.len() < REMEMBERED {
                    clean.insert(value.into());
                }
                found
            };
            let found = match format {
                Format::Log => self.in_log_line(line.trim_end(), &mut check),
                Format::Settings => in_settings("", &serde_json::from_str(&line)?, &mut check),
                Format::Json => in_json(&line, &mut check),
                Format::Note => in_json(&line, &mut |text| self.in_sentence(text)),
            };
            if found.is_some() {
                return Ok(found);
            }
            line.clear();
        }
        Ok(None)
    }

    fn in_log_line(&self, line: &str, check: &mut Check<'_>) -> Option<Hit> {
        let mut search = |text: &str| {
            self.in_value(text).or_else(|| text.split([' ', '"', '\'']).find_map(&mut *check))
        };
        // Nearly every line passes as it is.
        search(line)?;
        let original = search(&without_measures(without_code(line)))?;
        Some(Hit { original, place: format!("the line `{line}`") })
    }
}

/// Returns the original that a value has.
type Check<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// A line without the part of a stack that it ends with, which has only words of Go and of the server's code.
fn without_code(line: &str) -> &str {
    let mut starts = [0].into_iter().chain(line.match_indices(' ').map(|(at, _)| at + 1));
    let is_code =
        |at: &usize| redacted_stack_line(&line[*at..]).is_some_and(|it| it == line[*at..]);
    &line[..starts.find(is_code).unwrap_or(line.len())]
}

/// A text without its sizes, its sequences and the id of its connection.
fn without_measures(text: &str) -> String {
    let (mut kept, mut start) = (String::new(), 0);
    for (word, sign) in words_of(text) {
        let (before, after) = (&text[..start], &text[start + word.len()..]);
        let is_id = is_number(word)
            && [" - cid:", " - rid:", " - gid:", " - lid:"].iter().any(|it| before.ends_with(it));
        let is_counter =
            is_id || (is_number(word) && sign != "." && is_measure(before, word, after));
        kept.extend([if is_counter { "0" } else { word }, sign]);
        start += word.len() + sign.len();
    }
    kept
}

/// The first text in a line of JSON that is no key and fails the check.
fn in_json(mut line: &str, check: &mut Check<'_>) -> Option<Hit> {
    let (mut field, mut endpoint) = (None, None);
    while let Some(start) = memchr::memchr(b'"', line.as_bytes()) {
        let mut json = Cursor::new(&line[start..]);
        let text;
        (text, line) = match json.text() {
            Some(text) => (text, &line[start + json.position()..]),
            None => (line[start..].into(), ""),
        };
        if line.starts_with(':') {
            field = Some(text);
        } else if let Some(original) = check(&text) {
            let place = match (field, endpoint) {
                (Some(field), Some(endpoint)) => format!("the field `{field}` of {endpoint}"),
                (Some(field), None) => format!("the field `{field}`"),
                (None, _) => format!("the text `{text}`"),
            };
            return Some(Hit { original, place });
        } else if endpoint.is_none() && field.as_deref() == Some("endpoint") {
            endpoint = Some(text);
        }
    }
    None
}

/// The first text in server settings that is not our own and fails the check.
fn in_settings(field: &str, json: &Value, check: &mut Check<'_>) -> Option<Hit> {
    match json {
        Value::String(text) if !OWN_FIELDS.split(' ').any(|own| own == field) => {
            Some(Hit { original: check(text)?, place: format!("the field `{field}`") })
        }
        Value::Array(items) => items.iter().find_map(|it| in_settings(field, it, check)),
        Value::Object(fields) => {
            let is_named_by_key = fields.get("key").is_some_and(|key| key != "accounts.*");
            let mut others =
                fields.iter().filter(|(field, _)| !is_named_by_key || *field != "name");
            others.find_map(|(field, it)| in_settings(field, it, check))
        }
        _ => None,
    }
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
        Ok(address) => addresses::stays(address) || pseudonyms.contains_key(text),
        Err(_) => is_time(text) || words_of(text).all(|(word, _)| is_free(word)),
    }
}
