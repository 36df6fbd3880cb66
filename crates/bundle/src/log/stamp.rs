//! Times as logs write them. A time without a zone is counted as if its clock showed UTC.

use jiff::civil::DateTime;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

/// Stands for the year that traditional syslog does not write. It is a leap year, so every date exists in it.
pub const NO_YEAR: i16 = 1972;

const SECOND: i64 = 1_000_000;
const MONTHS: [&[u8]; 12] = [
    b"Jan", b"Feb", b"Mar", b"Apr", b"May", b"Jun", b"Jul", b"Aug", b"Sep", b"Oct", b"Nov", b"Dec",
];
const DAYS: [&[u8]; 7] = [b"Mon ", b"Tue ", b"Wed ", b"Thu ", b"Fri ", b"Sat ", b"Sun "];

/// The time that a wrapper gives to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    /// What the clock showed, in microseconds since 1970.
    pub local: i64,
    /// Microseconds by which that clock is ahead of UTC, if the wrapper says so.
    pub offset: Option<i64>,
    /// If this is false, the year is [`NO_YEAR`].
    pub has_year: bool,
}

/// The number that these digits spell.
pub(super) fn number(digits: &[u8]) -> Option<i64> {
    if digits.is_empty() || digits.len() > 19 {
        return None;
    }
    digits.iter().try_fold(0_i64, |sum, byte| {
        let digit = byte.is_ascii_digit().then(|| i64::from(byte - b'0'))?;
        sum.checked_mul(10)?.checked_add(digit)
    })
}

/// The digits at the start of a text, and the rest.
pub(super) fn digits(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| byte.is_ascii_digit()).count())
}

fn two(text: &[u8], at: usize) -> Option<i8> {
    number(text.get(at..at + 2)?)?.try_into().ok()
}

/// Microseconds of `.123456`, which may be absent, and the rest.
fn fraction(text: &[u8]) -> (i64, &[u8]) {
    let [b'.' | b',', b'0'..=b'9', ..] = text else { return (0, text) };
    let (all, rest) = digits(&text[1..]);
    let kept = &all[..all.len().min(6)];
    let scale = [0, 100_000, 10_000, 1000, 100, 10, 1][kept.len()];
    (number(kept).unwrap_or(0) * scale, rest)
}

/// `03:04:05.678` on a day.
fn on_day((year, month, day): (i16, i8, i8), text: &[u8]) -> Option<(i64, &[u8])> {
    let [_, _, b':', _, _, b':', _, _, rest @ ..] = text else { return None };
    let time = DateTime::new(year, month, day, two(text, 0)?, two(text, 3)?, two(text, 6)?, 0);
    let seconds = Offset::UTC.to_timestamp(time.ok()?).ok()?.as_second();
    let (micros, rest) = fraction(rest);
    Some((seconds * SECOND + micros, rest))
}

/// `2026/01/02 03:04:05.678901` with this sign between the parts of the date, and the rest.
pub(super) fn dated(text: &[u8], sign: u8) -> Option<(i64, &[u8])> {
    if text.len() < 19 || text[4] != sign || text[7] != sign || !b" T".contains(&text[10]) {
        return None;
    }
    // The limits keep every sum of a time and an offset within what a timestamp can hold.
    let year = number(&text[..4]).filter(|year| (1980..9000).contains(year))?;
    on_day((year.try_into().ok()?, two(text, 5)?, two(text, 8)?), &text[11..])
}

/// `Z`, `+01:00`, ` +0100` or ` UTC`, and the rest.
fn zone(text: &[u8]) -> Option<(i64, &[u8])> {
    let spaced = text.strip_prefix(b" ").unwrap_or(text);
    let utc = [&b"UTC"[..], b"GMT"].iter().find_map(|name| spaced.strip_prefix(*name));
    if let Some(rest) = text.strip_prefix(b"Z").or(utc) {
        return Some((0, rest));
    }
    let [sign @ (b'+' | b'-'), _, _, rest @ ..] = spaced else { return None };
    let rest = rest.strip_prefix(b":").unwrap_or(rest);
    let hours = two(spaced, 1).filter(|hours| *hours <= 14)?;
    let offset = (i64::from(hours) * 60 + i64::from(two(rest, 0)?)) * 60 * SECOND;
    let rest = rest[2..].strip_prefix(b" UTC").unwrap_or(&rest[2..]);
    Some((if *sign == b'-' { -offset } else { offset }, rest))
}

impl Stamp {
    /// The time at the start of a text, and the rest.
    pub(super) fn parse(text: &[u8]) -> Option<(Self, &[u8])> {
        let dayless = DAYS.iter().find_map(|day| text.strip_prefix(*day));
        let text = dayless.unwrap_or(text);
        let Some((local, rest)) = dated(text, b'-') else {
            return Self::traditional(text).or_else(|| Self::unix(text));
        };
        // `journalctl -o short-full` abbreviates the zone, and abbreviations are ambiguous.
        let abbreviated = dayless.and_then(|_| {
            let word = rest.strip_prefix(b" ")?;
            let length = word.iter().take_while(|byte| byte.is_ascii_uppercase()).count();
            (3..=5).contains(&length).then(|| &word[length..])
        });
        let (offset, rest) = zone(rest)
            .map_or((None, abbreviated.unwrap_or(rest)), |(offset, rest)| (Some(offset), rest));
        Some((Self { local, offset, has_year: true }, rest))
    }

    /// `Jan  2 03:04:05`.
    fn traditional(text: &[u8]) -> Option<(Self, &[u8])> {
        let month = MONTHS.iter().position(|month| text.starts_with(month))? + 1;
        let (day, rest) = digits(text[3..].strip_prefix(b" ")?.trim_ascii_start());
        let date = (NO_YEAR, month.try_into().ok()?, number(day)?.try_into().ok()?);
        let (local, rest) = on_day(date, rest.strip_prefix(b" ")?)?;
        Some((Self { local, offset: None, has_year: false }, rest))
    }

    /// Seconds, milliseconds, microseconds or nanoseconds since 1970, which the number of digits tells apart.
    fn unix(text: &[u8]) -> Option<(Self, &[u8])> {
        let (all, rest) = digits(text);
        let (count, (micros, rest)) = (number(all)?, fraction(rest));
        let local = match all.len() {
            10 => count * SECOND + micros,
            13 => count * 1000,
            16 => count,
            19 => count / 1000,
            _ => return None,
        };
        Some((Self { local, offset: Some(0), has_year: true }, rest))
    }
}

/// A time whose year is not known, in the year that brings it nearest to another one.
pub fn with_year_near(time: i64, near: i64) -> i64 {
    let civil = |time| Some(Offset::UTC.to_datetime(Timestamp::from_microsecond(time).ok()?));
    let Some((own, other)) = civil(time).zip(civil(near)) else { return time };
    let years = (other.year() - 1..=other.year() + 1).filter_map(|year| {
        let moved = own.with().year(year).build().ok()?;
        let shift: SignedDuration = moved.duration_since(own);
        time.checked_add(shift.as_secs().checked_mul(SECOND)?)
    });
    years.min_by_key(|moved| moved.abs_diff(near)).unwrap_or(time)
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::{Stamp, with_year_near};

    fn micros(time: &str) -> i64 {
        time.parse::<Timestamp>().unwrap().as_microsecond()
    }

    #[test]
    fn wrappers_spell_one_moment_in_many_ways() {
        for text in [
            "2026-12-26T02:50:49.5Z x",
            "2026-12-26T03:50:49.500000417+01:00 x",
            "2026-12-26T08:20:49,500+0530 x",
            "2026-12-25 21:50:49.500 -0500 x",
            "Sat 2026-12-26 02:50:49.5 UTC x",
            "1798253449.500000 x",
            "1798253449500 x",
            "1798253449500000417 x",
        ] {
            let (stamp, rest) = Stamp::parse(text.as_bytes()).unwrap();
            let utc = stamp.local - stamp.offset.unwrap();
            assert_eq!((utc, rest), (micros("2026-12-26T02:50:49.5Z"), &b" x"[..]), "{text}");
        }
    }

    #[test]
    fn no_zone_is_guessed() {
        for text in ["2026-12-26 02:50:49 x", "Sat 2026-12-26 02:50:49 IST x", "Dec  6 02:50:49 x"]
        {
            let (stamp, rest) = Stamp::parse(text.as_bytes()).unwrap();
            assert_eq!((stamp.offset, rest), (None, &b" x"[..]), "{text}");
        }
    }

    #[test]
    fn december_comes_before_the_january_beside_it() {
        let moved = with_year_near(micros("1972-12-31T23:59:00Z"), micros("2027-01-01T00:01:00Z"));
        assert_eq!(moved, micros("2026-12-31T23:59:00Z"));
    }
}
