//! The fixed words: those of nats-server, of its client libraries and of Kubernetes, which say nothing of a user.

use std::collections::HashSet;
use std::sync::LazyLock;

use foldhash::fast::RandomState;
use nats_hindsight_messages::{Catalogue, Entry};
use nats_hindsight_model::logs::CATALOGUE;
use nats_hindsight_snapshot::Endpoint;

use crate::names::words_of;

/// Tokens that stay wherever they are in a name.
pub(crate) const RESERVED: [&str; 15] = [
    "$G",
    "$JS",
    "$JSC",
    "$KV",
    "$MQTT",
    "$NRG",
    "$O",
    "$SRV",
    "$SYS",
    "$GR",
    "_GR_",
    "_INBOX",
    "_R_",
    "_meta_",
    "localhost",
];

/// Starts of a token that say what it names: buckets, streams of MQTT, Raft groups and digests.
pub(crate) const PREFIXES: [&str; 24] = [
    "KV_", "OBJ_", "$MQTT_", "sha256:", "S-R1F-", "S-R2F-", "S-R3F-", "S-R4F-", "S-R5F-", "S-R1M-",
    "S-R2M-", "S-R3M-", "S-R4M-", "S-R5M-", "C-R1F-", "C-R2F-", "C-R3F-", "C-R4F-", "C-R5F-",
    "C-R1M-", "C-R2M-", "C-R3M-", "C-R4M-", "C-R5M-",
];

/// Tokens that stay in the subjects of the system, of JetStream and of services.
pub(crate) const PROTOCOL: [&str; 44] = [
    "ACCOUNT",
    "ACCOUNTZ",
    "ACK",
    "ADVISORY",
    "API",
    "AUTH",
    "CLIENT",
    "CONNECT",
    "CONNS",
    "CONNZ",
    "CONSUMER",
    "CREATE",
    "DELETE",
    "DIRECT",
    "DISCONNECT",
    "ERR",
    "EVENT",
    "EXPVARZ",
    "FC",
    "GATEWAYZ",
    "GET",
    "HEALTHZ",
    "INFO",
    "IPQUEUESZ",
    "JSZ",
    "LAMEDUCK",
    "LEAFZ",
    "LIST",
    "MSG",
    "NAMES",
    "NEXT",
    "PING",
    "RAFTZ",
    "REQ",
    "ROUTEZ",
    "SERVER",
    "SHUTDOWN",
    "STATS",
    "STATSZ",
    "STATZ",
    "STREAM",
    "SUBSZ",
    "USER",
    "VARZ",
];

const UNITS: [&str; 28] = [
    "", "%", "ns", "us", "µs", "ms", "s", "m", "h", "d", "w", "y", "B", "k", "K", "M", "G", "T",
    "KB", "MB", "GB", "TB", "Ki", "Mi", "Gi", "KiB", "MiB", "GiB",
];

/// The terms of `words.txt`, and the words of the catalogue of log lines.
static TERMS: LazyLock<HashSet<&str, RandomState>> = LazyLock::new(|| {
    let listed = include_str!("words.txt").lines().filter(|line| !line.starts_with('#'));
    let forms = CATALOGUE.iter().flat_map(nats_hindsight_model::logs::Entry::words);
    listed
        .flat_map(str::split_whitespace)
        .chain(forms.flat_map(words_of).map(|(word, _)| word))
        .chain([""])
        .collect()
});

/// Whether a term of a message stays. Only its first letter may differ in case, so `STORE` is a name.
pub(crate) fn is_fixed(term: &str) -> bool {
    let mut rest = term.chars();
    let other = |first: char| {
        let first = if first.is_ascii_uppercase() {
            first.to_ascii_lowercase()
        } else {
            first.to_ascii_uppercase()
        };
        TERMS.contains(format!("{first}{}", &term[first.len_utf8()..]).as_str())
    };
    TERMS.contains(term) || (term.len() > 1 && rest.next().is_some_and(other))
}

/// Whether a word can be in a copy whatever its original has.
pub(crate) fn may_be_written(word: &str) -> bool {
    static PARTS: LazyLock<HashSet<&str, RandomState>> = LazyLock::new(|| {
        let endpoints = Endpoint::KNOWN.iter().map(Endpoint::as_str);
        let lists = RESERVED.into_iter().chain(PREFIXES).chain(PROTOCOL).chain(UNITS);
        TERMS
            .iter()
            .copied()
            .chain(lists)
            .chain(endpoints)
            .flat_map(words_of)
            .map(|(word, _)| word)
            .collect()
    });
    static OF_MESSAGES: LazyLock<HashSet<&str, RandomState>> = LazyLock::new(|| {
        let forms = Catalogue::built_in().entries().iter().flat_map(Entry::forms);
        forms.flat_map(words_of).map(|(word, _)| word).collect()
    });
    PARTS.contains(word) || is_fixed(word) || OF_MESSAGES.contains(word)
}

/// Whether a term is a number, a size or a duration such as `1m30.5s`, with at most so many digits before each point.
pub(crate) fn is_quantity(term: &str, digits: usize) -> bool {
    let is_numeral = |c: char| c.is_ascii_digit() || c == '.' || c == ',';
    let mut rest = term.strip_prefix('-').unwrap_or(term);
    while !rest.is_empty() {
        let (number, behind) = rest.split_at(rest.find(|c| !is_numeral(c)).unwrap_or(rest.len()));
        let (unit, behind) = behind.split_at(behind.find(is_numeral).unwrap_or(behind.len()));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        if !(1..=digits).contains(&whole.len())
            || fraction.contains('.')
            || fraction.len() > 9
            || !UNITS.contains(&unit)
        {
            return false;
        }
        rest = behind;
    }
    !term.is_empty()
}
