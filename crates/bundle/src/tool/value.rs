//! Parsers of the values that the tool prints. Each returns `None` for a text that it does not fully understand.

use serde_json::Number;

use super::lines::is_elision;
use crate::reading::{Node, Rounded, Value};

pub(super) type Parser = fn(&str) -> Option<Value>;

/// `1,234` or `1234`.
pub(super) fn whole(text: &str) -> Option<u64> {
    let mut groups = text.split(',');
    let first = groups.next()?;
    let grouped = first.len() == text.len() || (first.len() <= 3 && groups.all(|g| g.len() == 3));
    if first.is_empty() || !grouped {
        return None;
    }
    text.chars()
        .filter(|&c| c != ',')
        .try_fold(0_u64, |sum, c| sum.checked_mul(10)?.checked_add(c.to_digit(10)?.into()))
}

pub(super) fn count(text: &str) -> Option<Value> {
    whole(text).map(Value::from)
}

/// A count with an explanation after it: `400 / 57%`, `5 (c: 2 r: 3)`.
pub(super) fn leading_count(text: &str) -> Option<Value> {
    count(text.split_once(" /").or_else(|| text.split_once(" (")).map_or(text, |(count, _)| count))
}

pub(super) fn decimal(text: &str) -> Option<Value> {
    Number::from_f64(text.parse().ok()?).map(Value::Number)
}

pub(super) fn is_unlimited(text: &str) -> bool {
    // Some releases print -1 as an unsigned size.
    text.eq_ignore_ascii_case("unlimited") || matches!(text, "-1" | "16 EiB" | "18 EB")
}

pub(super) fn count_limit(text: &str) -> Option<Value> {
    if is_unlimited(text) { Some((-1_i64).into()) } else { count(text) }
}

pub(super) fn size_limit(text: &str) -> Option<Value> {
    if is_unlimited(text) { Some((-1_i64).into()) } else { size(text) }
}

pub(super) fn age_limit(text: &str) -> Option<Value> {
    if is_unlimited(text) { Some(0_u64.into()) } else { duration(text) }
}

/// `12.34` as 1234 and 100.
fn fraction(text: &str) -> Option<(u128, u128)> {
    let (units, decimals) = text.split_once('.').unwrap_or((text, ""));
    if decimals.len() > 9 || text.contains(',') {
        return None;
    }
    let scale = 10_u128.pow(u32::try_from(decimals.len()).ok()?);
    let decimals = if decimals.is_empty() { 0 } else { whole(decimals)? };
    Some((u128::from(whole(units)?) * scale + u128::from(decimals), scale))
}

/// `2.0 MiB` or `1.5 GB`, with the range of sizes that go-humanize prints the same; or an exact number of bytes.
pub(super) fn size(text: &str) -> Option<Value> {
    let Some((number, unit)) = text.split_once(' ') else { return count(text) };
    if unit == "B" {
        return count(number);
    }
    let (base, prefix) = match unit.strip_suffix("iB") {
        Some(prefix) => (1024_u128, prefix),
        None => (1000, unit.strip_suffix('B')?),
    };
    let power =
        (1..).zip(["k", "M", "G", "T", "P", "E"]).find(|(_, p)| p.eq_ignore_ascii_case(prefix))?;
    let unit = base.pow(power.0);
    let (digits, scale) = fraction(number)?;
    if digits < scale || digits > base * scale {
        return None;
    }
    // From 10 on, the size is rounded to tenths first, and then to the nearest even unit.
    let (least, most, steps) = match (scale, digits) {
        (1, 10) => (100, 105, 10),
        (1, 11..) => (digits * 10 - 5 + digits % 2, digits * 10 + 5 - digits % 2, 10),
        _ => (digits, digits, scale),
    };
    let low = ((2 * least - 1) * unit).div_ceil(2 * steps).max(unit);
    let high = ((2 * most + 1) * unit).div_ceil(2 * steps).min(unit * base) - 1;
    let high = u64::try_from(high).unwrap_or(u64::MAX);
    let printed = u64::try_from(digits * unit / scale).unwrap_or(u64::MAX).min(high);
    Some(Value::Rounded(Rounded { printed, low: u64::try_from(low).ok()?, high }))
}

/// `µs`, also as another code page shows it: `?s`, `Âµs`, `æs`.
fn is_microseconds(unit: &str) -> bool {
    let is_micro = |sign: &str| {
        (1..=3).contains(&sign.chars().count()) && sign.chars().all(|c| c == '?' || !c.is_ascii())
    };
    unit == "us" || unit.strip_suffix('s').is_some_and(is_micro)
}

/// `703ms`, `27.70s`, `7d0h0m0s` or `1y2d`.
pub(super) fn nanoseconds(text: &str) -> Option<i64> {
    const SECOND: u128 = 1_000_000_000;
    let is_number = |c: char| c.is_ascii_digit() || c == '.';
    let (mut rest, mut sum, mut previous) = (text, 0, u128::MAX);
    loop {
        let (number, after) = rest.split_at(rest.find(|c| !is_number(c))?);
        let (unit, after) = after.split_at(after.find(is_number).unwrap_or(after.len()));
        let unit = match unit {
            "ns" => 1,
            _ if is_microseconds(unit) => 1_000,
            "ms" => 1_000_000,
            "s" => SECOND,
            "m" => 60 * SECOND,
            "h" => 3_600 * SECOND,
            "d" => 86_400 * SECOND,
            "y" => 365 * 86_400 * SECOND,
            _ => return None,
        };
        if unit >= previous {
            return None;
        }
        let (digits, scale) = fraction(number)?;
        sum = (digits.checked_mul(unit)? / scale).checked_add(sum)?;
        if after.is_empty() {
            return i64::try_from(sum).ok();
        }
        (rest, previous) = (after, unit);
    }
}

pub(super) fn duration(text: &str) -> Option<Value> {
    if text == "never" { Some(i64::MAX.into()) } else { nanoseconds(text).map(Value::from) }
}

/// An age that stands for a time. It is negative if the clocks of the tool and the server differ.
pub(super) fn ago(text: &str) -> Option<Value> {
    match text.strip_prefix('-') {
        Some(ahead) => nanoseconds(ahead).map(|_| Value::Unknown),
        None if text == "never" => Some(Value::Unknown),
        None => nanoseconds(text).map(Value::Ago),
    }
}

/// How long ago a mirror or source heard from its origin. Servers send -1 for never, which tables round to `0s`.
pub(super) fn last_seen(text: &str) -> Option<Value> {
    match text {
        "never" | "0s" | "-1ns" | "-0.00s" => Some((-1_i64).into()),
        "0.00s" => Some(Value::Unknown),
        _ => duration(text),
    }
}

/// The time of a message. Only `2022-04-10T06:00:01 UTC` is in UTC: later releases print local time, some of them
/// with `UTC` after it.
#[expect(clippy::unnecessary_wraps, reason = "it is a `Parser`")]
pub(super) fn utc_time(text: &str) -> Option<Value> {
    let time = text.strip_suffix(" UTC").filter(|time| time.contains('T'));
    let time = time.map(|time| format!("{time}Z"));
    Some(time.filter(|time| time.parse::<jiff::Timestamp>().is_ok()).as_deref().into())
}

fn truth(text: &str) -> Option<bool> {
    match text {
        "true" | "yes" => Some(true),
        "false" | "no" => Some(false),
        _ => None,
    }
}

pub(super) fn flag(text: &str) -> Option<Value> {
    truth(text).map(Value::from)
}

pub(super) fn negated(text: &str) -> Option<Value> {
    truth(text).map(|flag| (!flag).into())
}

pub(super) fn text(text: &str) -> Option<Value> {
    (!is_elision(text)).then(|| text.into())
}

/// A name or a subject: one word.
pub(super) fn word(word: &str) -> Option<Value> {
    text(word).filter(|_| !word.is_empty() && !word.contains(' '))
}

pub(super) fn version(text: &str) -> Option<Value> {
    let is_version = text.starts_with(|c: char| c.is_ascii_digit()) && text.split('.').count() >= 3;
    word(text).filter(|_| is_version && !text.ends_with('.'))
}

/// `a, b`, as a list on one line.
pub(super) fn words(text: &str, line: u32) -> Option<Node> {
    let items = text.split(", ").map(|item| Some(Node::new(line, word(item)?)));
    Some(Node::list(line, items.collect::<Option<_>>()?, false))
}

/// The name that the API has for a printed one, if it is one of `names`: `WorkQueue` is `workqueue`.
pub(super) fn keyword(text: &str, names: &[&str]) -> Option<Value> {
    let letters = |text: &str| text.replace([' ', '_'], "").to_ascii_lowercase();
    let text = letters(text);
    names.iter().find(|name| letters(name) == text).map(|&name| name.into())
}

pub(super) fn storage(text: &str) -> Option<Value> {
    keyword(text, &["file", "memory"])
}

pub(super) fn ack_policy(text: &str) -> Option<Value> {
    keyword(text, &["none", "all", "explicit", "flow_control"])
}
