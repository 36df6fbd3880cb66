//! Times as people type them and as reports print them.
//!
//! A typed time stands for a span: a date for its day, `12:20:55` for its second. A lower bound uses
//! the start of the span and an upper bound its end, so a printed time always selects its epoch.

use std::fmt;
use std::str::FromStr;

use jiff::civil::{self, Date};
use jiff::fmt::temporal::{Pieces, TimeZoneAnnotation, TimeZoneAnnotationKind};
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

use crate::value;

/// Most bytes of a time.
const LONGEST: usize = 100;

/// Stands in for a missing year. It is a leap year, so that `29 Feb` parses.
const SOME_YEAR: &str = "2000";

/// The first and the last instant of a typed time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct Span {
    /// What it means as a lower bound.
    pub first: Timestamp,
    /// What it means as an upper bound.
    pub last: Timestamp,
}

/// A typed time. Its year or its whole date may be missing, and then a recording supplies it. A
/// duration such as `10m` counts back from the last epoch of the recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Time {
    text: String,
    date: Date,
    missing: Missing,
    clock: civil::Time,
    offset: Offset,
    /// The smallest unit that was typed.
    unit: SignedDuration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Missing {
    Nothing,
    Year,
    Date,
    /// It is a duration before the last epoch.
    AllBut(SignedDuration),
}

impl Time {
    /// The span, if the time has its full date.
    pub fn span(&self) -> Option<Span> {
        self.on(self.date).filter(|_| self.missing == Missing::Nothing)
    }

    /// The spans that this can mean in a recording whose epochs start at these times, in order.
    pub fn spans_in(&self, epochs: &[Timestamp]) -> Vec<Span> {
        if let Missing::AllBut(back) = self.missing {
            return Vec::from_iter(epochs.iter().max().and_then(|end| before(*end, back)));
        }
        let date_beside = |epoch: &Timestamp| {
            let day = self.offset.to_datetime(*epoch).date();
            match self.missing {
                Missing::Nothing => Some(self.date),
                Missing::Year => self.date.with().year(day.year()).build().ok(),
                Missing::Date | Missing::AllBut(_) => Some(day),
            }
        };
        let mut dates: Vec<Date> = epochs.iter().filter_map(date_beside).collect();
        dates.sort_unstable();
        dates.dedup();
        dates.into_iter().filter_map(|date| self.on(date)).collect()
    }

    fn on(&self, date: Date) -> Option<Span> {
        let first = self.offset.to_timestamp(date.to_datetime(self.clock)).ok()?;
        let last = first.checked_add(self.unit - SignedDuration::from_nanos(1));
        Some(Span { first, last: last.unwrap_or(Timestamp::MAX) })
    }
}

/// The millisecond that lies a duration before the start of the last epoch.
fn before(end: Timestamp, back: SignedDuration) -> Option<Span> {
    let moment = end.checked_sub(back).unwrap_or(Timestamp::MIN);
    let first = Timestamp::from_millisecond(moment.as_millisecond()).ok()?;
    let last = first.checked_add(SignedDuration::from_nanos(999_999));
    Some(Span { first, last: last.unwrap_or(Timestamp::MAX) })
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl FromStr for Time {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.len() > LONGEST {
            return Err(format!("a time has at most {LONGEST} characters"));
        }
        let text = text.trim();
        if let Ok(millis) = value::duration_ms(text.strip_prefix('-').unwrap_or(text)) {
            return Ok(Self {
                text: text.to_owned(),
                date: Date::default(),
                missing: Missing::AllBut(SignedDuration::from_millis(millis)),
                clock: civil::Time::default(),
                offset: Offset::UTC,
                unit: SignedDuration::from_millis(1),
            });
        }
        let refused = || {
            format!(
                "`{text}` is not a time; write it as `2026-11-21T09:00:00Z`, `2026-11-21` or \
                 `09:00:00`, in UTC or with an offset such as `+01:00`, or as a duration before the \
                 end of the recording, such as `10m`"
            )
        };
        let (iso, missing, says_utc) = as_iso(text).ok_or_else(refused)?;
        let pieces = Pieces::parse(&iso).map_err(|_| refused())?;
        let offset = offset(&pieces, says_utc).map_err(|why| format!("`{text}` {why}"))?;
        let (date, clock) = (pieces.date(), pieces.time().unwrap_or_default());
        let time = Self { text: text.to_owned(), date, missing, clock, offset, unit: unit(&iso) };
        time.on(date).map(|_| time.clone()).ok_or_else(refused)
    }
}

/// Rewrites the forms that reports print as ISO 8601, so that one parser reads them all. Also says
/// what was filled in, and whether the text ended in `UTC`.
fn as_iso(text: &str) -> Option<(String, Missing, bool)> {
    // Reports mark "at or before" with this sign.
    let mut words: Vec<&str> = text.trim_start_matches('≤').split_whitespace().collect();
    let is_utc = |word: &&str| ["UTC", "GMT", "Z"].iter().any(|utc| word.eq_ignore_ascii_case(utc));
    let says_utc = words.pop_if(|word| is_utc(word)).is_some();
    let is_clock = |word: &str| word.find(':').is_some_and(|colon| colon <= 2);
    let is_month = |word: &str| word.starts_with(|c: char| c.is_ascii_alphabetic());
    let (date, missing, clock) = match words[..] {
        [clock, ..] if is_clock(clock) => (format!("{SOME_YEAR}-01-01"), Missing::Date, &words[..]),
        [day, month, year, ref clock @ ..] if is_month(month) && !is_clock(year) => {
            (spoken(day, month, year)?, Missing::Nothing, clock)
        }
        [day, month, ref clock @ ..] if is_month(month) => {
            (spoken(day, month, SOME_YEAR)?, Missing::Year, clock)
        }
        [date, ref clock @ ..] => (date.to_owned(), Missing::Nothing, clock),
        [] => return None,
    };
    let iso = match clock {
        [] => date,
        [offset] if offset.starts_with(['+', '-']) => date + offset,
        [clock] => format!("{date}T{}", padded(clock)),
        [clock, offset] if offset.starts_with(['+', '-']) => {
            format!("{date}T{}{offset}", padded(clock))
        }
        _ => return None,
    };
    Some((iso, missing, says_utc))
}

fn spoken(day: &str, month: &str, year: &str) -> Option<String> {
    let (month, year) = (month.trim_end_matches(','), year.trim_end_matches(','));
    let text = format!("{day} {month} {year}");
    let date = Date::strptime("%d %b %Y", &text).or_else(|_| Date::strptime("%d %B %Y", &text));
    Some(date.ok().filter(|_| year.len() == 4)?.to_string())
}

/// `9:05` as `09:05`.
fn padded(clock: &str) -> String {
    if clock.find(':') == Some(1) { format!("0{clock}") } else { clock.to_owned() }
}

/// A zone is used or refused, never dropped. Names of zones are refused because their meaning would
/// depend on the zone database of the machine.
fn offset(pieces: &Pieces<'_>, says_utc: bool) -> Result<Offset, String> {
    let annotated = pieces.time_zone_annotation().map(TimeZoneAnnotation::kind);
    match (pieces.to_numeric_offset(), annotated) {
        (Some(offset), _) if says_utc && offset != Offset::UTC => {
            Err("has both an offset and `UTC`; give one of them".to_owned())
        }
        (Some(offset), _) => Ok(offset),
        (None, Some(TimeZoneAnnotationKind::Offset(offset))) => Ok(*offset),
        (None, Some(TimeZoneAnnotationKind::Named(name)))
            if ["UTC", "Etc/UTC"].contains(&name.as_str()) =>
        {
            Ok(Offset::UTC)
        }
        (None, Some(_)) => Err("names a time zone; give its offset, such as `+01:00`".to_owned()),
        (None, None) => Ok(Offset::UTC),
    }
}

/// The smallest unit of a valid ISO 8601 time.
fn unit(iso: &str) -> SignedDuration {
    let without_zone = iso.split('[').next().unwrap_or(iso);
    let Some((_, clock)) = without_zone.split_once(['T', 't']) else {
        return SignedDuration::from_hours(24);
    };
    let clock = clock.split(['Z', 'z', '+', '-']).next().unwrap_or(clock);
    let (whole, fraction) = clock.split_once(['.', ',']).unwrap_or((clock, ""));
    match (whole.bytes().filter(u8::is_ascii_digit).count(), fraction.len()) {
        (..=4, _) => SignedDuration::from_mins(1),
        (_, 0) => SignedDuration::from_secs(1),
        (_, 1..=3) => SignedDuration::from_millis(1),
        (_, 4..=6) => SignedDuration::from_micros(1),
        _ => SignedDuration::from_nanos(1),
    }
}

#[cfg(test)]
mod tests {
    use nats_hindsight_analyzer::report::rfc3339;
    use nats_hindsight_analyzer::words;
    use proptest::prelude::*;

    use super::*;
    use crate::tests::seeded;

    fn span(text: &str) -> Result<[String; 2], String> {
        let span = text.parse::<Time>()?.span().ok_or("no date")?;
        Ok([span.first, span.last].map(rfc3339))
    }

    #[test]
    fn a_time_spans_the_smallest_unit_that_was_typed() {
        for (text, first, last) in [
            ("2026-11-21", "00:00:00.000", "23:59:59.999"),
            ("21 November 2026", "00:00:00.000", "23:59:59.999"),
            ("2026-11-21T09:05Z", "09:05:00.000", "09:05:59.999"),
            ("2026-11-21 9:05:07 utc", "09:05:07.000", "09:05:07.999"),
            ("20261121T090507Z", "09:05:07.000", "09:05:07.999"),
            ("2026-11-21T09:05:07.25", "09:05:07.250", "09:05:07.250"),
            ("2026-11-21 10:05:07 +0100", "09:05:07.000", "09:05:07.999"),
            ("2026-11-21T08:05:07 -01:00", "09:05:07.000", "09:05:07.999"),
            ("2026-11-21 09:05:07 +0000 UTC", "09:05:07.000", "09:05:07.999"),
            ("2026-11-21T10:05+01:00[Europe/Berlin]", "09:05:00.000", "09:05:59.999"),
        ] {
            assert_eq!(
                span(text),
                Ok([first, last].map(|at| format!("2026-11-21T{at}Z"))),
                "{text}"
            );
        }
    }

    #[test]
    fn a_duration_counts_back_from_the_last_epoch() {
        let epochs =
            ["2026-11-21T09:30:00.5Z", "2026-11-21T08:00:00Z"].map(|at| at.parse().unwrap());
        for (text, first) in [("10m", "09:20"), ("-1h 5min", "08:25"), ("0s", "09:30")] {
            let time: Time = text.parse().unwrap();
            assert_eq!(
                rfc3339(time.spans_in(&epochs)[0].first),
                format!("2026-11-21T{first}:00.500Z")
            );
            assert_eq!(time.span(), None, "it needs a recording");
        }
    }

    #[test]
    fn a_zone_that_cannot_be_used_is_refused() {
        for (text, why) in [
            ("2026-11-21T09:00[Europe/Berlin]", "names a time zone"),
            ("2026-11-21[Europe/Berlin]", "names a time zone"),
            ("2026-11-21 09:00 CET", "with an offset"),
            ("09:00 pm", "with an offset"),
            ("2026-11-21 09:00 +01:00 UTC", "both an offset and `UTC`"),
            ("21 Nov 26", "is not a time"),
        ] {
            let error = text.parse::<Time>().unwrap_err();
            assert!(error.contains(why), "{text}: {error}");
        }
    }

    proptest! {
        #![proptest_config(seeded())]

        #[test]
        fn every_printed_time_contains_its_instant(micros in 0..4_000_000_000_000_000_i64) {
            let instant = Timestamp::from_microsecond(micros).unwrap();
            let time = rfc3339(instant);
            // These years stand for those that traditional syslog leaves out, and are not printed.
            prop_assume!(!time.starts_with("1972") && !time.starts_with("1973"));
            let other_day = format!("{}-13-01T", &time[..4]);
            let mut printed = vec![words::clock(&time), words::time_range(&time, &time)];
            for beside in [time.as_str(), &other_day, ""] {
                printed.push(words::second_beside(&time, beside));
                printed.push(words::minute_beside(&time, beside));
                printed.push(words::clock_beside(&time, beside));
            }
            printed.extend([time, instant.to_string()]);
            for text in printed {
                let spans = text.parse::<Time>().unwrap().spans_in(&[instant]);
                let contains = |span: &Span| span.first <= instant && instant <= span.last;
                prop_assert!(spans.len() == 1 && contains(&spans[0]), "{text}: {spans:?}");
            }
        }

        #[test]
        fn no_text_panics(text in "([0-9]{1,4}|Nov|UTC|d|min|≤|[-+:.,TZ \\[\\]]|\\PC){0,16}") {
            if let Ok(time) = text.parse::<Time>() {
                let spans = time.spans_in(&[Timestamp::MIN, Timestamp::MAX]);
                prop_assert!(spans.iter().all(|span| span.first <= span.last));
            }
        }
    }
}
