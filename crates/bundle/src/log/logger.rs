//! The text formats of logrus, zap, zerolog and slog, through which an embedded server logs.

use std::borrow::Cow;

use super::header::Level;
use super::stamp::{Stamp, dated};

/// Most `key=value` pairs of a line that are read.
const MAX_FIELDS: usize = 64;

/// What a logger wrote.
pub(super) struct Logged<'a> {
    pub(super) stamp: Option<Stamp>,
    pub(super) level: Level,
    pub(super) message: Cow<'a, str>,
}

pub(super) fn level(name: &str) -> Option<Level> {
    let names: [(Level, &[&str]); 6] = [
        (Level::Info, &["info", "inf", "notice"]),
        (Level::Warning, &["warn", "warning", "wrn"]),
        (Level::Error, &["error", "erro", "err"]),
        (Level::Debug, &["debug", "debu", "dbg"]),
        (Level::Trace, &["trace", "trac", "trc"]),
        (Level::Fatal, &["fatal", "fata", "ftl"]),
    ];
    // slog writes a level between two others as `INFO+2`.
    let name = name.split(['+', '-']).next()?;
    let found = names.iter().find(|(_, all)| all.iter().any(|it| it.eq_ignore_ascii_case(name)));
    found.map(|(level, _)| *level)
}

/// `has_time` says that a time stood before this text.
pub(super) fn parse(text: &[u8], has_time: bool) -> Option<Logged<'_>> {
    let text = str::from_utf8(text).ok()?.trim_ascii();
    logfmt(text).or_else(|| console(text, has_time))
}

/// Takes `key=value` or `key="a value"` from the start of a text. The value keeps its quotes.
fn take_field<'a>(text: &mut &'a str) -> Option<(&'a str, &'a str)> {
    let length =
        text.bytes().position(|it| !it.is_ascii_alphanumeric() && !b"_.-@".contains(&it))?;
    let (key, rest) = (&text[..length], text[length..].strip_prefix('=')?);
    let end = if rest.starts_with('"') {
        let mut is_escaped = true;
        let quote = rest.bytes().position(|byte| {
            let closes = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            closes
        });
        quote.map(|at| at + 1)
    } else {
        rest.find([' ', '\t'])
    };
    let (value, rest) = rest.split_at(end.unwrap_or(rest.len()));
    *text = rest.trim_ascii_start();
    (!key.is_empty()).then_some((key, value))
}

fn unquoted(value: &str) -> Cow<'_, str> {
    let Some(inside) = value.strip_prefix('"') else { return value.into() };
    let inside = inside.strip_suffix('"').unwrap_or(inside);
    if !inside.contains('\\') {
        return inside.into();
    }
    // Go has a few escapes that JSON lacks.
    let text: String = serde_json::from_str(value).unwrap_or_else(|_| inside.replace("\\\"", "\""));
    text.lines().next().unwrap_or_default().to_owned().into()
}

fn stamp(text: &str) -> Option<Stamp> {
    Stamp::parse(text.as_bytes()).map(|(stamp, _)| stamp)
}

fn logfmt(mut text: &str) -> Option<Logged<'_>> {
    let (mut time, mut severity, mut message) = (None, None, None);
    for (key, value) in std::iter::from_fn(|| take_field(&mut text)).take(MAX_FIELDS) {
        match key {
            "time" | "ts" | "t" | "timestamp" => time = time.or(stamp(&unquoted(value))),
            "level" | "lvl" => severity = severity.or(level(&unquoted(value))),
            "msg" | "message" => message = message.or(Some(value)),
            _ => {}
        }
    }
    Some(Logged { stamp: time, level: severity?, message: unquoted(message?) })
}

/// `TIME LEVEL [logger] [caller] message [fields]`, or `LEVEL[TIME] message [fields]` of logrus.
fn console(mut text: &str, mut has_time: bool) -> Option<Logged<'_>> {
    let mut time = None;
    if let Some((local, rest)) = dated(text.as_bytes(), b'/') {
        time = Some(Stamp { local, offset: None, has_year: true });
        (text, has_time) = (text.get(text.len() - rest.len()..)?, true);
    } else if let Some((clock, rest)) = text.split_once(' ')
        && clock.contains(':')
        && clock.bytes().all(|it| it.is_ascii_digit() || b":.APM".contains(&it))
    {
        // `3:04PM` of zerolog has no date, so it gives no time.
        (text, has_time) = (rest, true);
    }
    let text = text.trim_ascii_start();
    let (name, mut rest) = text.split_at(text.find([' ', '\t', '['])?);
    let level = level(name)?;
    if let Some(bracketed) = rest.strip_prefix('[') {
        (time, rest) = (stamp(bracketed), bracketed.split_once(']')?.1);
    } else if !has_time {
        return None;
    }
    let message = without_source(without_source(without_fields(rest))).trim_ascii_start();
    Some(Logged { stamp: time, level, message: message.into() })
}

/// Removes the name of a logger or the place of the call. A paste may have spaces where zap wrote a tab.
fn without_source(text: &str) -> &str {
    let text = text.trim_ascii_start();
    let (first, rest) = text.split_at(text.find([' ', '\t']).unwrap_or(0));
    let is_column = (rest.starts_with('\t') || rest.starts_with("  ")) && !first.ends_with(':');
    if is_column || first.contains(".go:") { rest.strip_prefix(" >").unwrap_or(rest) } else { text }
}

fn without_fields(text: &str) -> &str {
    let are_fields = |mut rest: &str| {
        let count = std::iter::from_fn(|| take_field(&mut rest)).take(MAX_FIELDS).count();
        (count > 0 && rest.is_empty()) || (rest.starts_with("{\"") && rest.ends_with('}'))
    };
    let gaps = text.match_indices([' ', '\t']).map(|(at, _)| at);
    let end = gaps.take(4 * MAX_FIELDS).find(|at| are_fields(&text[at + 1..]));
    text[..end.unwrap_or(text.len())].trim_ascii_end()
}
