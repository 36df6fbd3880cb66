//! Finds the logins and queries of URLs. A URL parser would not do: errors quote the very URLs that are malformed.

use std::ops::Range;

use super::unescaped_quotes;

/// Schemes whose URLs have no path, so that everything before an `@` is a login.
const WITHOUT_PATH: [&str; 5] = ["nats", "tls", "route", "leaf", "leafnode"];

/// A URL in a text.
struct Url<'a> {
    scheme: &'a str,
    /// What follows `://`, and where that is in the text.
    rest: &'a str,
    start: usize,
}

fn urls(text: &str) -> impl Iterator<Item = Url<'_>> {
    let mut start = 0;
    text.split("://").zip(text.split("://").skip(1)).map(move |(before, rest)| {
        start += before.len() + "://".len();
        let outside =
            before.trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "+-".contains(c));
        // Within quotes, a password may have spaces.
        let end = if outside.ends_with('"') && !outside.ends_with("\\\"") {
            unescaped_quotes(rest).next()
        } else {
            rest.find(char::is_whitespace)
        };
        Url { scheme: &before[outside.len()..], rest: &rest[..end.unwrap_or(rest.len())], start }
    })
}

impl Url<'_> {
    /// The length of `user:password` or of a token. Either may contain `@`, `/` or `#`.
    fn login(&self) -> Option<usize> {
        let authority = self.rest.split(['/', '?', '#']).next().unwrap_or_default();
        let has_password = authority.split_once(':').is_some_and(|(host, port)| {
            !host.starts_with('[')
                && host != "sha256"
                && !is_port(port.split([',', ':', ';', ' ']).next().unwrap_or_default())
        });
        let Some((login, host)) = self.rest.rsplit_once('@') else {
            // Go drops everything from `#` on before it complains of the port.
            return has_password.then_some(self.rest.len());
        };
        let is_login = has_password
            || authority.contains('@')
            || WITHOUT_PATH.iter().any(|scheme| self.scheme.ends_with(scheme));
        (is_login && !host.starts_with("sha256:")).then_some(login.len())
    }
}

/// Whether a text is a port or a placeholder for one, with any punctuation around it.
fn is_port(text: &str) -> bool {
    let port = text.trim_matches(|c: char| !c.is_alphanumeric());
    port.is_empty() || port.parse::<u16>().is_ok() || port.to_ascii_lowercase().ends_with("port")
}

pub(super) fn logins(text: &str) -> impl Iterator<Item = Range<usize>> {
    urls(text).filter_map(|url| Some(url.start..url.start + url.login()?))
}

/// Queries and fragments.
pub(super) fn queries(text: &str) -> impl Iterator<Item = Range<usize>> {
    urls(text).filter_map(|url| {
        Some(url.start + url.rest.find(['?', '#'])? + 1..url.start + url.rest.len())
    })
}
