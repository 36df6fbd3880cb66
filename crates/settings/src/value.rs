//! Parses durations, numbers and times in options and in the configuration.

use jiff::Timestamp;
use nats_hindsight_analyzer::settings::Setting;

use crate::size;
use crate::time::{Span, Time};

/// Most bytes of a duration.
const LONGEST: usize = 100;

const NANOS_PER_MS: i128 = 1_000_000;

/// Parses the value of a threshold. The default value determines the type.
pub(crate) fn threshold(text: &str, default: Setting) -> Result<Setting, String> {
    let text = text.trim();
    let whole = |number: &str| number.trim_end().parse::<u64>();
    match default {
        Setting::Duration(_) => duration_ms(text).map(Setting::Duration),
        Setting::Count(_) => whole(text)
            .map(Setting::Count)
            .map_err(|_| format!("`{text}` is not a count; write a whole number such as `100`")),
        Setting::Percent(_) => whole(text.strip_suffix('%').unwrap_or(text))
            .map(Setting::Percent)
            .map_err(|_| format!("`{text}` is no share; write it in percent, such as `90%`")),
        Setting::PerSecond(_) => whole(text.strip_suffix("/s").unwrap_or(text))
            .map(Setting::PerSecond)
            .map_err(|_| format!("`{text}` is no rate; write it per second, such as `100/s`")),
        Setting::Bytes(_) => whole(text)
            .or_else(|_| size::parse(text))
            .map(Setting::Bytes)
            .map_err(|_| format!("`{text}` is not a size; write it as `1048576` or `100MiB`")),
    }
}

/// Parses a duration such as `3s`, `1h30m`, `1.5 s` or `41 days 1 h` into milliseconds. A fraction of
/// a millisecond is rounded up, so that only zero is zero.
pub fn duration_ms(text: &str) -> Result<i64, String> {
    if text.len() > LONGEST {
        return Err(format!("a duration has at most {LONGEST} characters"));
    }
    let millis = duration_ns(text.trim()).map(|nanos| (nanos + NANOS_PER_MS - 1) / NANOS_PER_MS);
    millis.and_then(|millis| i64::try_from(millis).ok()).ok_or_else(|| {
        format!("`{text}` is not a duration; write it as `3s`, `5min`, `1h30m` or `24h`")
    })
}

fn duration_ns(text: &str) -> Option<i128> {
    let mut rest = text.strip_prefix('+').unwrap_or(text);
    let mut nanos = 0;
    loop {
        let (number, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit() && c != '.')?);
        let after = after.trim_start();
        let (unit, after) =
            after.split_at(after.find(|c: char| !c.is_alphabetic()).unwrap_or(after.len()));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
        let scale = 10_i128.pow(u32::try_from(fraction.len()).ok().filter(|digits| *digits <= 9)?);
        let (whole, fraction) = (whole.parse::<u64>().ok()?, fraction.parse::<u64>().ok()?);
        let unit = unit_ns(unit)?;
        nanos += i128::from(whole) * unit + i128::from(fraction) * unit / scale;
        rest = after.trim_start();
        if rest.is_empty() {
            return Some(nanos);
        }
    }
}

fn unit_ns(unit: &str) -> Option<i128> {
    let millis = match unit {
        "ns" => return Some(1),
        "us" | "µs" | "μs" => return Some(1_000),
        "ms" => 1,
        "s" | "sec" | "second" | "seconds" => 1_000,
        "m" | "min" | "minute" | "minutes" => 60_000,
        "h" | "hour" | "hours" => 3_600_000,
        "d" | "day" | "days" => 86_400_000,
        _ => return None,
    };
    Some(millis * NANOS_PER_MS)
}

/// Parses a time that has its full date, and returns its first instant. Without a zone it is UTC.
/// [`Time`] also reads times whose date comes from a recording, and gives upper bounds.
pub fn time(text: &str) -> Result<Timestamp, String> {
    dated(text).map(|span| span.first)
}

pub(crate) fn dated(text: &str) -> Result<Span, String> {
    let time: Time = text.parse()?;
    time.span().ok_or_else(|| {
        format!(
            "`{time}` lacks its date or year; write it as `2026-11-21T09:00:00Z` or `2026-11-21`"
        )
    })
}

#[cfg(test)]
mod tests {
    use nats_hindsight_analyzer::words;
    use proptest::prelude::*;

    use super::*;
    use crate::tests::seeded;

    proptest! {
        #![proptest_config(seeded())]

        #[test]
        fn every_printed_duration_is_accepted(millis in 0..1_i64 << 40, shift in 0..40) {
            let millis = millis >> shift;
            let printed = words::duration_ms(millis);
            prop_assert_eq!(duration_ms(&printed).map(words::duration_ms), Ok(printed));
            prop_assert_eq!(duration_ms(&Setting::Duration(millis).to_string()), Ok(millis));
        }

        #[test]
        fn no_duration_panics_or_is_negative(text in "([0-9]{1,21}|days|µs|[-+. smhd]|\\PC){0,12}") {
            prop_assert!(duration_ms(&text).map_or(true, |millis| millis >= 0));
        }
    }

    #[test]
    fn durations_are_numbers_with_units() {
        for (text, millis) in [
            ("3s", 3_000),
            ("5min", 300_000),
            ("5m", 300_000),
            ("1h30m", 5_400_000),
            ("1h 30min", 5_400_000),
            ("24h", 86_400_000),
            ("7d", 604_800_000),
            ("250ms", 250),
            ("0s", 0),
            ("30 s", 30_000),
            ("7 d", 604_800_000),
            ("1 day 2 h", 93_600_000),
            ("0.3 s", 300),
            ("1.5h", 5_400_000),
            ("250 µs", 1),
        ] {
            assert_eq!(duration_ms(text), Ok(millis), "{text}");
        }
        for text in [
            "",
            "3",
            "s",
            "-3s",
            "1.5.1h",
            "1 30s",
            "3 weeks",
            "99999999999999999d",
            "9223372036854775807s",
            "3s,",
        ] {
            assert!(duration_ms(text).is_err(), "{text}");
        }
    }

    #[test]
    fn numbers_may_have_the_unit_of_their_threshold() {
        let parsed = |text, default| threshold(text, default).map(Setting::number);
        for (text, default, number) in [
            ("80%", Setting::Percent(0), 80),
            ("80", Setting::Percent(0), 80),
            ("100/s", Setting::PerSecond(0), 100),
            ("100MiB", Setting::Bytes(0), 100 << 20),
            (" 4096 ", Setting::Bytes(0), 4096),
            ("7", Setting::Count(0), 7),
        ] {
            assert_eq!(parsed(text, default), Ok(number), "{text}");
        }
        for (text, default) in [
            ("80%", Setting::Count(0)),
            ("0.8", Setting::Percent(0)),
            ("100/min", Setting::PerSecond(0)),
            ("100 apples", Setting::Bytes(0)),
        ] {
            assert!(parsed(text, default).is_err(), "{text}");
        }
    }

    #[test]
    fn times_without_a_zone_are_utc() {
        let wanted: Timestamp = "2026-11-21T09:00:00Z".parse().unwrap();
        for text in [
            "2026-11-21T09:00:00Z",
            "2026-11-21T10:00:00+01:00",
            "2026-11-21T09:00",
            "2026-11-21 09:00:00",
        ] {
            assert_eq!(time(text), Ok(wanted), "{text}");
        }
        assert_eq!(time("2026-11-21"), Ok("2026-11-21T00:00:00Z".parse().unwrap()));
        for text in ["", "yesterday", "09:00", "2026-13-01"] {
            assert!(time(text).is_err(), "{text}");
        }
    }
}
