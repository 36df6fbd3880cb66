//! Times, durations, epochs and counts in words.

mod units;

use jiff::Timestamp;
use nats_hindsight_model::logs::NO_YEAR;

use crate::report::{Closed, Moment, Opened, Severity};
#[doc(hidden)]
pub use units::in_unit;

/// A duration in the two largest units that are not zero.
pub fn duration_ms(millis: i64) -> String {
    let sign = if millis < 0 { "-" } else { "" };
    let millis = millis.unsigned_abs();
    if millis < 1_000 {
        return format!("{sign}{millis} ms");
    }
    let seconds = (millis + 500) / 1_000;
    let units = [
        (seconds / 86_400, if seconds / 86_400 == 1 { "day" } else { "days" }),
        (seconds % 86_400 / 3_600, "h"),
        (seconds % 3_600 / 60, "min"),
        (seconds % 60, "s"),
    ];
    let first = units.iter().position(|(count, _)| *count > 0).unwrap_or(3);
    let words: Vec<String> = units[first..units.len().min(first + 2)]
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, unit)| format!("{count} {unit}"))
        .collect();
    format!("{sign}{}", words.join(" "))
}

/// A number of bytes in the largest unit that fits, with a decimal below ten.
pub fn bytes(bytes: u64) -> String {
    let units = [(40, "TiB"), (30, "GiB"), (20, "MiB"), (10, "KiB")];
    let Some((shift, unit)) = units.into_iter().find(|(shift, _)| bytes >> shift > 0) else {
        return format!("{bytes} bytes");
    };
    let (whole, rest) = (bytes >> shift, bytes & ((1 << shift) - 1));
    match (rest * 10) >> shift {
        tenth @ 1.. if whole < 10 => format!("{whole}.{tenth} {unit}"),
        _ => format!("{whole} {unit}"),
    }
}

/// A whole number with its thousands separated, as the `nats` tool prints it: `6,000`.
pub fn number(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// A measured number and its noun: `1 message`, `6,000 messages`.
pub fn quantity(amount: u64, one: &str, many: &str) -> String {
    format!("{} {}", number(amount), if amount == 1 { one } else { many })
}

/// The smallest unit in which a duration is shown, in milliseconds.
fn grain(millis: i64) -> i64 {
    match millis {
        ..1_000 => 1,
        1_000..3_600_000 => 1_000,
        3_600_000..86_400_000 => 60_000,
        _ => 3_600_000,
    }
}

/// A duration as a lower bound: rounded down to the units shown.
pub fn no_less_than(millis: i64) -> String {
    duration_ms(millis - millis.rem_euclid(grain(millis)))
}

/// A duration as an upper bound: rounded up to the units shown.
pub fn no_more_than(millis: i64) -> String {
    let grain = grain(millis);
    duration_ms(millis.saturating_add((grain - millis.rem_euclid(grain)) % grain))
}

/// A lower bound in words.
pub fn at_least(millis: i64) -> String {
    format!("at least {}", no_less_than(millis))
}

/// An upper bound in words.
pub fn at_most(millis: i64) -> String {
    format!("at most {}", no_more_than(millis))
}

/// Milliseconds between two times of a report.
pub fn between(from: &str, to: &str) -> Option<i64> {
    let from: Timestamp = from.parse().ok()?;
    let to: Timestamp = to.parse().ok()?;
    Some(to.as_millisecond() - from.as_millisecond())
}

/// Stands for a time that the input does not have.
const AT_UNKNOWN: &str = "an unknown time";

/// Whether a time of a report is the placeholder of an epoch at an unknown time.
pub fn is_unknown(time: &str) -> bool {
    time == "1970-01-01T00:00:00.000Z"
}

/// A time of a report, unless it is the placeholder.
pub fn known(time: &str) -> Option<&str> {
    (!is_unknown(time)).then_some(time)
}

/// Date and time, without the zone, because all times are UTC.
pub fn clock(time: &str) -> String {
    if is_unknown(time) {
        return AT_UNKNOWN.to_owned();
    }
    match time.split_once('T') {
        Some((date, rest)) => {
            format!("{} {}", &date[if lacks_year(date) { 5 } else { 0 }..], seconds(rest))
        }
        None => time.to_owned(),
    }
}

/// Whether a time is from a log that has no year, and holds the placeholder for one.
fn lacks_year(time: &str) -> bool {
    time.split_once('-')
        .and_then(|(year, _)| year.parse().ok())
        .is_some_and(|year: i16| (NO_YEAR..=NO_YEAR + 1).contains(&year))
}

fn seconds(rest: &str) -> &str {
    let rest = rest.trim_end_matches('Z');
    rest.strip_suffix(".000").unwrap_or(rest)
}

/// A time without its milliseconds.
pub fn second(clock: &str) -> &str {
    clock.split_once('.').map_or(clock, |(second, _)| second)
}

/// A time to the second as people say it: `14:02:11`, `20 Nov 14:02:11` if `beside` is on another day,
/// and with the year if that is another one, too.
pub fn second_beside(time: &str, beside: &str) -> String {
    spoken(time, beside, "%H:%M:%S")
}

/// The same to the minute if it was on another day, because there is less room for the seconds.
pub fn minute_beside(time: &str, beside: &str) -> String {
    let clock = if day(time) == day(beside) { "%H:%M:%S" } else { "%H:%M" };
    spoken(time, beside, clock)
}

/// Refers to the last epoch of a report, which is not the end of the recording if later ones were skipped.
#[doc(hidden)]
pub const fn at_the_end(ends_early: bool) -> &'static str {
    if ends_early { "in the last epoch read" } else { "at the end" }
}

/// From when to when: `21 Nov 2026, 12:20:55 to 12:22:31 UTC`.
pub fn time_range(from: &str, to: &str) -> String {
    time_range_in(from, to, "UTC")
}

/// The same on another clock: `zone` stands in place of `UTC`.
pub fn time_range_in(from: &str, to: &str, zone: &str) -> String {
    if is_unknown(from) {
        return "time unknown".to_owned();
    }
    let start = spoken(from, "", "%H:%M:%S");
    if from == to {
        return format!("{start} {zone}");
    }
    format!("{start} to {} {zone}", second_beside(to, from))
}

fn day(time: &str) -> &str {
    time.split_once('T').map_or(time, |(day, _)| day)
}

fn spoken(time: &str, beside: &str, clock: &str) -> String {
    if is_unknown(time) {
        return AT_UNKNOWN.to_owned();
    }
    let Ok(moment) = time.parse::<Timestamp>() else { return time.to_owned() };
    let date = match (day(time) == day(beside), time.get(..5) == beside.get(..5)) {
        (true, _) => "",
        (_, true) => "%-d %b ",
        _ if lacks_year(time) => "%-d %b, ",
        _ => "%-d %b %Y, ",
    };
    moment.strftime(&format!("{date}{clock}")).to_string()
}

/// Time of day, with the date if `beside` is on another day.
pub fn clock_beside(time: &str, beside: &str) -> String {
    match (time.split_once('T'), beside.split_once('T')) {
        (Some((date, rest)), Some((other, _))) if date == other && !is_unknown(time) => {
            seconds(rest).to_owned()
        }
        _ => clock(time),
    }
}

/// When a finding began.
pub fn began(opened: &Opened) -> String {
    let first = &opened.moment;
    if let Some(at) = &first.at {
        return format!("at {}", clock(at));
    }
    if is_unknown(&first.time) {
        return format!("at an unknown time, first seen in epoch {}", first.epoch);
    }
    if let Some(ok) = &opened.last_ok {
        let (from, to) = (clock(&ok.time), clock_beside(&first.time, &ok.time));
        return format!("between {from} and {to} (epochs {} and {})", ok.epoch, first.epoch);
    }
    let seen = format!("at or before {} (epoch {})", clock(&first.time), first.epoch);
    let Some(good) = &opened.last_good else { return seen };
    let time = clock_beside(&good.time, &first.time);
    format!("{seen}, last good {time} (epoch {})", good.epoch)
}

/// When and how a finding ended, to stand behind the label "ended".
pub fn ended(closed: &Closed, last_seen: &Moment) -> String {
    let how = if closed.how == "ended" { String::new() } else { format!("{} ", closed.how) };
    let mut text = match &closed.last_bad {
        _ if let Some(at) = &closed.moment.at => format!("{how}at {}", clock(at)),
        _ if is_unknown(&closed.moment.time) => {
            format!("{how}at an unknown time, before epoch {}", closed.moment.epoch)
        }
        Some(bad) => format!(
            "{how}between {} and {} (epochs {} and {})",
            clock(&bad.time),
            clock_beside(&closed.moment.time, &bad.time),
            bad.epoch,
            closed.moment.epoch
        ),
        None => format!(
            "{how}at or before {} (epoch {}), last seen {} (epoch {})",
            clock(&closed.moment.time),
            closed.moment.epoch,
            clock(last_seen.when()),
            last_seen.epoch
        ),
    };
    if !closed.because.is_empty() {
        text.push_str(": ");
        text.push_str(&closed.because);
    }
    text
}

/// Runs of epochs, such as `epochs 2-4, 7`.
pub fn epochs(runs: &[[usize; 2]]) -> String {
    let one = matches!(runs, [[from, to]] if from == to);
    let runs: Vec<String> = runs
        .iter()
        .map(|[from, to]| if from == to { from.to_string() } else { format!("{from}-{to}") })
        .collect();
    format!("{} {}", if one { "epoch" } else { "epochs" }, first_of(&runs, 12))
}

/// The first few of a list, and how many more there are.
pub fn first_of(list: &[String], most: usize) -> String {
    let text = list.iter().take(most).cloned().collect::<Vec<_>>().join(", ");
    if list.len() > most { format!("{text} and {} more", list.len() - most) } else { text }
}

/// A count and its noun.
pub fn count(number: usize, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}

/// A name with `*` for its numbers and ids, so that the names that one program made are equal: `nightly-*`.
#[doc(hidden)]
pub fn family(name: &str) -> String {
    let mut family = String::new();
    for part in name.split_inclusive(|c: char| !c.is_alphanumeric()) {
        let word = part.trim_end_matches(|c: char| !c.is_alphanumeric());
        // The short parts of a UUID follow a long one.
        let is_whole = nats_hindsight_model::names::is_id(word)
            || (family.ends_with("*-") && word.bytes().all(|it| it.is_ascii_hexdigit()));
        for (at, c) in part.char_indices() {
            if !(c.is_ascii_digit() || (is_whole && at < word.len())) {
                family.push(c);
            } else if let Some(before) =
                ["*-", "*_", "*"].iter().find_map(|end| family.strip_suffix(end))
            {
                // A date or a UUID is one number.
                family.truncate(before.len() + 1);
            } else {
                family.push('*');
            }
        }
    }
    family
}

/// Text with a capital first letter.
pub fn capital(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

/// How many there are of each severity: `2 warnings, 1 info`.
pub fn severities(all: &[Severity]) -> String {
    let counts = Severity::ALL.iter().rev().filter_map(|severity| {
        let number = all.iter().filter(|one| *one == severity).count();
        (number > 0).then(|| format!("{number} {}", severity_word(*severity, number)))
    });
    counts.collect::<Vec<_>>().join(", ")
}

/// The word for so many findings of one severity.
#[doc(hidden)]
pub fn severity_word(severity: Severity, number: usize) -> &'static str {
    match severity {
        Severity::Warning if number != 1 => "warnings",
        Severity::Info if number != 1 => "infos",
        _ => severity.as_str(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_name_two_units() {
        for (seconds, words) in [
            (0, "0 ms"),
            (59, "59 s"),
            (60, "1 min"),
            (12_000, "3 h 20 min"),
            (86_400, "1 day"),
            (41 * 86_400 + 3_600, "41 days 1 h"),
            (90_000, "1 day 1 h"),
        ] {
            assert_eq!(duration_ms(seconds * 1_000), words);
        }
        assert_eq!(duration_ms(1_499), "1 s");
        assert_eq!(duration_ms(999), "999 ms");
        assert_eq!(duration_ms(-60_000), "-1 min");
    }

    #[test]
    fn bytes_are_in_the_largest_unit_that_fits() {
        let sizes =
            [(0, "0 bytes"), (1023, "1023 bytes"), (1_000_780, "977 KiB"), (1 << 20, "1 MiB")];
        let large = [(3 << 29, "1.5 GiB"), (90 << 40, "90 TiB"), (u64::MAX, "16777215 TiB")];
        for (size, text) in sizes.into_iter().chain(large) {
            assert_eq!(bytes(size), text);
        }
    }

    #[test]
    fn bounds_are_rounded_outwards() {
        for (millis, least, most) in [
            (999, "999 ms", "999 ms"),
            (1_501, "1 s", "2 s"),
            (2_000, "2 s", "2 s"),
            (59_900, "59 s", "1 min"),
            (3_599_001, "59 min 59 s", "1 h"),
            (3_600_001, "1 h", "1 h 1 min"),
            (86_399_999, "23 h 59 min", "1 day"),
            (90_000_001, "1 day 1 h", "1 day 2 h"),
        ] {
            assert_eq!((no_less_than(millis), no_more_than(millis)), (least.into(), most.into()));
        }
        assert_eq!(no_more_than(i64::MAX).split(' ').count(), 4, "no number is too large");
    }

    #[test]
    fn a_date_is_named_only_if_it_is_another_one() {
        let time = "2026-11-21T02:13:04.250Z";
        for (beside, second, minute) in [
            ("2026-11-21T17:00:00.000Z", "02:13:04", "02:13:04"),
            ("2026-11-22T17:00:00.000Z", "21 Nov 02:13:04", "21 Nov 02:13"),
            ("2027-01-01T00:00:00.000Z", "21 Nov 2026, 02:13:04", "21 Nov 2026, 02:13"),
        ] {
            assert_eq!(second_beside(time, beside), second);
            assert_eq!(minute_beside(time, beside), minute);
        }
        let range = time_range(time, "2026-11-22T17:00:00.000Z");
        assert_eq!(range, "21 Nov 2026, 02:13:04 to 22 Nov 17:00:00 UTC");
    }

    #[test]
    fn numbers_and_ids_make_no_family() {
        let names = [
            "nightly-2026-12-01",
            "run17",
            "w_9f86d081-884c-4d65-9a2f-0015a3bf4f1b",
            "QxRtbZkL",
            "OrderEvents",
        ];
        assert_eq!(names.map(family), ["nightly-*", "run*", "w_*", "*", "OrderEvents"]);
    }

    #[test]
    fn brackets_name_the_day_once() {
        let at = |epoch, time: &str| Moment { epoch, time: time.to_owned(), at: None };
        let mut opened = Opened {
            moment: at(2, "2026-11-21T02:21:07.000Z"),
            last_ok: Some(at(1, "2026-11-21T02:13:04.250Z")),
            last_good: Some(at(1, "2026-11-21T02:13:04.250Z")),
            at_or_before: false,
        };
        assert_eq!(began(&opened), "between 2026-11-21 02:13:04.250 and 02:21:07 (epochs 1 and 2)");
        opened.last_ok = None;
        let seen = "at or before 2026-11-21 02:21:07 (epoch 2), last good 02:13:04.250 (epoch 1)";
        assert_eq!(began(&opened), seen);
        opened.last_good = None;
        assert_eq!(began(&opened), "at or before 2026-11-21 02:21:07 (epoch 2)");
    }

    #[test]
    fn runs_of_epochs_are_short() {
        assert_eq!(epochs(&[[2, 2]]), "epoch 2");
        assert_eq!(epochs(&[[2, 4], [7, 7]]), "epochs 2-4, 7");
    }
}
