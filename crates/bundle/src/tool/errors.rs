//! Error messages of the tool and of the JetStream API, and what they mean.

use std::sync::LazyLock;

use memchr::memmem::Finder;
use nats_hindsight_snapshot::secrets::{TOOL_OPENINGS, nats_error};

use super::lines::Line;
use super::output::{Output, quoted};
use crate::reading::RemarkKind;

const REPORT: &str = "`nats server report jetstream`";
const ACCOUNT: &str = "`nats account info`";

/// Codes of the JetStream API: what each means, and which command shows more.
const CODES: &[(u16, &str, &str)] = &[
    (10002, "The account has reached a JetStream limit on storage or memory", ACCOUNT),
    (
        10005,
        "Too few servers are online, have the placement tags or have room for the replicas",
        REPORT,
    ),
    (
        10008,
        "JetStream has no meta leader, or the stream or consumer has no leader, usually for lack of a quorum",
        REPORT,
    ),
    (
        10014,
        "The stream has no such consumer; an ephemeral one is removed when it is inactive",
        "`nats consumer report`",
    ),
    (
        10023,
        "No server has the storage or memory left for the request, or too few servers are online",
        REPORT,
    ),
    (
        10026,
        "The stream or the account has reached its `max_consumers`",
        "`nats stream info` or `nats account info`",
    ),
    (10027, "The account has reached its `max_streams`", ACCOUNT),
    (
        10028,
        "The memory that streams use or reserve would exceed the limit of the server or the account",
        BOTH,
    ),
    (10039, "JetStream is not enabled for the account of this user", ACCOUNT),
    (
        10047,
        "The storage that streams use or reserve would exceed the limit of the server or the account",
        BOTH,
    ),
    (10059, "The account has no such stream in this JetStream domain", "`nats stream report`"),
    (
        10076,
        "JetStream is not enabled on the server, or it was disabled after a storage error",
        "`nats server list`",
    ),
    (
        10077,
        "The stream refused the message, usually because it is at a limit and discards new ones",
        "`nats stream info`",
    ),
    (10118, "The stream is offline: none of the servers that hold it is available", REPORT),
];

const BOTH: &str = "`nats server info` or `nats account info`";

const NO_ANSWER: &str = "No reply came in time, as when a stream or the meta group has no leader, a server is \
                         overloaded, or permissions deny the request";

/// Parts of messages without a code, in lower case.
const PHRASES: &[(&str, &str, &str)] = &[
    (
        "system privileges",
        "The command needs a user of the system account",
        "`nats account info`, which names the account,",
    ),
    (
        "no responders",
        "Nothing subscribes to the subject: the service is down, or JetStream is not available to the account",
        ACCOUNT,
    ),
    (
        "cannot pick a",
        "The name was left out or does not exist, or JetStream could not list the names",
        "`nats stream report`",
    ),
    ("deadline exceeded", NO_ANSWER, REPORT),
    ("no response from jetstream", NO_ANSWER, REPORT),
    ("nats: timeout", NO_ANSWER, REPORT),
    (
        "no servers available",
        "The tool could not connect to any server",
        "`/healthz` on the monitoring port",
    ),
    ("authorization violation", "The server rejected the credentials", "The log of the server"),
];

/// One of these tells an error with a code from a sentence that ends in a number.
const ERROR_WORDS: [&str; 13] = [
    "exception",
    "error",
    "fail",
    "could not",
    "unavailable",
    "insufficient",
    "exceed",
    "reached",
    "not found",
    "not enabled",
    "offline",
    "no suitable",
    "already in use",
];

const LOG_LEVELS: [&str; 6] = ["[INF]", "[WRN]", "[ERR]", "[DBG]", "[TRC]", "[FTL]"];

static ERROR: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(" error: "));
static ERR_CODE: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("err_code="));

fn parse_code(digits: &str) -> Option<u16> {
    digits.parse().ok().filter(|code| (10_002..10_400).contains(code))
}

/// The JetStream code that ends a message, between these brackets.
fn final_code(text: &str, open: char, close: char) -> Option<u16> {
    let rest = text.trim_end_matches('.').strip_suffix(close)?;
    parse_code(rest.get(rest.len().checked_sub(6)?..)?.strip_prefix(open)?)
}

/// The JetStream code as clients print it: `err_code=10008` in Go and Python, `[10008]` in Java.
fn client_code(text: &str) -> Option<u16> {
    let of_java = final_code(text, '[', ']').filter(|_| text.contains("Exception"));
    of_java.or_else(|| parse_code(text.get(ERR_CODE.find(text.as_bytes())? + 9..)?.get(..5)?))
}

/// The JetStream code in an error message.
fn code(message: &str) -> Option<u16> {
    let of_tool =
        || message.rsplit('(').find_map(|rest| parse_code(rest.get(..6)?.strip_suffix(')')?));
    client_code(message).or_else(of_tool)
}

/// The line, if it has an error of the tool or of a client library.
fn message(text: &str) -> Option<&str> {
    let names = ["nats:", "nats.exe:", "nats: API"];
    let is_marked = ERROR
        .find_iter(text.as_bytes())
        .any(|at| names.iter().any(|name| text[..at].ends_with(name)));
    // The tool logs some errors after the time of day.
    let after_time = text.get(9..).filter(|_| text.as_bytes()[2] == b':').unwrap_or(text);
    let has_code = || final_code(text, '(', ')').or_else(|| client_code(text)).is_some();
    let has_error_word = || {
        let lower = text.to_ascii_lowercase();
        ERROR_WORDS.iter().any(|word| lower.contains(word))
    };
    let message = if TOOL_OPENINGS.iter().any(|opening| after_time.starts_with(opening)) {
        after_time
    } else if is_marked || (has_code() && has_error_word()) {
        text
    } else {
        return None;
    };
    (!LOG_LEVELS.iter().any(|level| text.contains(level))).then_some(message)
}

pub(super) fn is_error(text: &str) -> bool {
    message(text).is_some()
}

/// Adds a remark if a line is an error, and returns whether it is one.
pub(super) fn read(line: Line<'_>, out: &mut Output) -> bool {
    let Some(message) = message(line.text) else { return false };
    let message = message.trim_end_matches(['`', '.']);
    let lower = message.to_ascii_lowercase();
    let code = code(message);
    let by_code = CODES.iter().find(|known| Some(known.0) == code).map(|known| (known.1, known.2));
    let by_phrase =
        || PHRASES.iter().find(|known| lower.contains(known.0)).map(|known| (known.1, known.2));
    let quote = quoted(nats_error(message));
    let text = match (by_code.or_else(by_phrase), code) {
        (Some((meaning, more)), Some(code)) if quote.ends_with('…') => {
            format!("\"{quote}\" ({code}). {meaning}. {more} shows more.")
        }
        (Some((meaning, more)), _) => format!("\"{quote}\". {meaning}. {more} shows more."),
        (None, Some(code)) => {
            format!("\"{quote}\". `nats errors lookup {code}` explains the code.")
        }
        (None, None) => format!("The command failed with \"{quote}\"."),
    };
    out.remark(RemarkKind::Trouble, line.number, text);
    true
}

/// What a remark may say after the error that it quotes.
pub fn error_explanations() -> impl Iterator<Item = String> {
    let known = CODES.iter().map(|it| (it.1, it.2)).chain(PHRASES.iter().map(|it| (it.1, it.2)));
    known.map(|(meaning, more)| format!("{meaning}. {more} shows more."))
}
