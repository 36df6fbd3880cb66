//! Whether a number in a message counts something or names somebody, by the words around it.

use crate::names::is_number;
use crate::words::is_quantity;

/// Most digits of a number that stays although nothing says what it is. A longer one may identify somebody.
pub(crate) const DIGITS: usize = 7;

/// What nats-server and the Go runtime write before a size, a sequence or an index.
const BEFORE_MEASURES: &[&str] = &[
    "MaxPending of ",
    "chunks of ",
    "payload exceeded: ",
    " vs ",
    "commit ",
    "applied ",
    "pindex ",
    "sequence ",
    "sequence: ",
    "sequence of ",
    " seq ",
    "ack floor ",
    " len ",
    "dlen ",
    " index ",
    " rl ",
    "lbuf ",
    "mb.first ",
    "mb.last ",
    "out of range ",
    "with length ",
    "with capacity ",
];

/// The units that follow one.
const AFTER_MEASURES: &[&str] = &[" bytes", " total bytes", " chunks", " msgs", " messages"];

/// The words that come before a name or a secret, in any case.
const BEFORE_NAMES: &[&str] = &[
    "stream", "consumer", "durable", "account", "user", "bucket", "key", "object", "subject",
    "service", "server", "peer", "cluster", "gateway", "domain", "context", "name", "named",
    "password", "pass", "token", "old", "new",
];

/// Whether a term is a quantity that identifies nobody: a short one, or a round limit such as 67108864.
pub(crate) fn is_count(term: &str) -> bool {
    let is_round = |number: u64| number.is_multiple_of(1 << 20) || number.is_multiple_of(1_000_000);
    is_quantity(term, DIGITS) || (is_number(term) && term.parse().is_ok_and(is_round))
}

/// Whether a term is a number that is common in errors of clients: a small one, one with a unit, or a JetStream code.
pub(crate) fn is_small_or_code(term: &str) -> bool {
    is_quantity(term, 3) || term.parse().is_ok_and(|code: u16| (10_002..10_400).contains(&code))
}

/// Whether a term between these texts is a size, a sequence or an index, of any length.
pub(crate) fn is_measure(before: &str, term: &str, after: &str) -> bool {
    // A panic has `[5]` or `[:5]`.
    let number = term.trim_matches(['[', ':', ']']);
    is_quantity(number, usize::MAX)
        && !announces_name(before)
        && (BEFORE_MEASURES
            .iter()
            .any(|words| before.trim_end_matches(['[', ':']).ends_with(words))
            || AFTER_MEASURES.iter().any(|unit| after.starts_with(unit)))
}

/// Whether a name follows this text, as in `Stream 42` and `old=42`.
pub(crate) fn announces_name(before: &str) -> bool {
    let words = before.trim_end_matches([' ', '=', '`', '"', '\'', '\\']);
    let last = words.rsplit(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default();
    BEFORE_NAMES.iter().any(|word| word.eq_ignore_ascii_case(last))
}
