//! Why a query failed, and what may help.

use std::io::ErrorKind;
use std::time::Duration;

use async_nats::rustls;
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;

use super::selector;

/// What kind of failure it is, which decides what is tried next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// Only a shorter slice can succeed.
    TooLarge,
    /// It timed out or broke off. A shorter slice or another attempt may succeed.
    Unfinished,
    /// Another attempt may succeed.
    Transient,
    /// The API is not there: the URL is wrong, or the store is restarting if it has answered before.
    NoApi,
    /// Every other query would fail in the same way.
    Fatal,
}

/// Stores disagree on status codes, so their words come first. The first row that matches counts.
const WORDS: [(&[&str], Kind); 3] = [
    (&["parse error", "error parsing regexp"], Kind::Fatal),
    (&["timed out", "timeout", "deadline"], Kind::Unfinished),
    (&["too many samples", "exceed", "limit", "too large", "larger than"], Kind::TooLarge),
];

const CHECK_URL: &str = "check the URL: it ends before /api/v1/query, with /prometheus for Mimir";

#[derive(Debug)]
pub(super) struct Failure {
    pub(super) kind: Kind,
    /// In our words, so that it can be recorded.
    pub(super) note: String,
    /// In the server's words, which may repeat a credential.
    pub(super) message: String,
    pub(super) advice: &'static str,
    /// What `Retry-After` asks for.
    pub(super) wait: Option<Duration>,
}

impl Failure {
    pub(super) fn new(kind: Kind, note: impl Into<String>, advice: &'static str) -> Self {
        Self { kind, note: note.into(), message: String::new(), advice, wait: None }
    }

    pub(super) fn not_the_api() -> Self {
        Self::new(Kind::NoApi, "the reply is not that of a Prometheus query API", CHECK_URL)
    }

    pub(super) fn broke_off() -> Self {
        Self::new(Kind::Unfinished, "the reply broke off", "")
    }

    /// An error that the server sent.
    pub(super) fn refused(status: u16, message: &str) -> Self {
        // Some stores repeat the query, which would bury the reason.
        let message = message.replace(&selector::names(), "…");
        let lower = message.to_lowercase();
        let said = WORDS.iter().find(|(words, _)| words.iter().any(|word| lower.contains(word)));
        let (kind, advice) = match (status, said) {
            (300..=399, _) => (
                Kind::Fatal,
                "redirects are not followed, so give the final URL, or a login if it leads to one",
            ),
            (401 | 403, _) => (
                Kind::Fatal,
                "check the credentials: the login in the URL, --token-file or --header",
            ),
            (404 | 405, _) => (Kind::NoApi, CHECK_URL),
            (_, Some((_, Kind::Fatal))) => (Kind::Fatal, "check --match"),
            (429, _) | (200 | 500..=503, None) => (Kind::Transient, ""),
            (_, Some((_, kind))) => (*kind, ""),
            (413 | 422, None) => (Kind::TooLarge, ""),
            (408 | 499.., None) => (Kind::Unfinished, ""),
            _ => (Kind::Fatal, ""),
        };
        Self { message, ..Self::new(kind, format!("HTTP {status}"), advice) }
    }

    fn tls(error: &rustls::Error) -> Self {
        let advice = match error {
            rustls::Error::InvalidMessage(_) => "check that this port uses HTTPS",
            rustls::Error::AlertReceived(_) => {
                "the server may want a client certificate that it trusts (--tls-cert and --tls-key)"
            }
            _ => {
                "give the server's CA with --tls-ca, and use a host name that is in its certificate"
            }
        };
        Self { message: error.to_string(), ..Self::new(Kind::Fatal, "TLS failed", advice) }
    }
}

impl From<ureq::Error> for Failure {
    fn from(error: ureq::Error) -> Self {
        use ureq::{Error, Timeout};
        let unreachable = |why: String| Self {
            message: why,
            ..Self::new(Kind::NoApi, "cannot connect", "check the host and the port of the URL")
        };
        match error {
            Error::Timeout(Timeout::Connect | Timeout::Resolve)
            | Error::HostNotFound
            | Error::ConnectionFailed => unreachable(error.to_string()),
            Error::Timeout(_) => Self::new(Kind::Unfinished, "no answer within --timeout", ""),
            Error::Rustls(error) => Self::tls(&error),
            Error::Io(error) => {
                match (error.get_ref().and_then(|it| it.downcast_ref()), error.kind()) {
                    (Some(error), _) => Self::tls(error),
                    (
                        None,
                        ErrorKind::UnexpectedEof
                        | ErrorKind::ConnectionReset
                        | ErrorKind::ConnectionAborted
                        | ErrorKind::BrokenPipe
                        | ErrorKind::Interrupted
                        | ErrorKind::InvalidInput,
                    ) => Self::broke_off(),
                    (None, _) => unreachable(error.to_string()),
                }
            }
            _ => Self::not_the_api(),
        }
    }
}

/// The value of `Retry-After`: seconds, or a date.
pub(super) fn retry_after(text: &str, now: Timestamp) -> Option<Duration> {
    text.parse().ok().map(Duration::from_secs).or_else(|| {
        DateTimeParser::new().parse_timestamp(text).ok()?.duration_since(now).try_into().ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_decides_where_the_status_is_ambiguous() {
        for (status, message, kind) in [
            (503, "query timed out in expression evaluation", Kind::Unfinished),
            (503, "Service Unavailable", Kind::Transient),
            (500, "context deadline exceeded", Kind::Unfinished),
            (500, "received message larger than max", Kind::TooLarge),
            (500, selector::names().as_str(), Kind::Transient),
            (400, "the query time range exceeds the limit", Kind::TooLarge),
            (400, "1:2: parse error: `limit(`", Kind::Fatal),
            (429, "rate limit exceeded", Kind::Transient),
            (504, "", Kind::Unfinished),
        ] {
            assert_eq!(Failure::refused(status, message).kind, kind, "{message}");
        }
    }

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        for (text, seconds) in
            [("7", Some(7)), ("Thu, 01 Jan 1970 00:00:30 GMT", Some(30)), ("-1", None)]
        {
            assert_eq!(retry_after(text, Timestamp::UNIX_EPOCH), seconds.map(Duration::from_secs));
        }
    }
}
