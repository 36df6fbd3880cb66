//! Turns the times on the command line into a range of a recording.

use jiff::Timestamp;
use nats_hindsight_analyzer::report::rfc3339;
use nats_hindsight_analyzer::words::{clock, second};

use crate::time::{Span, Time};

/// The times of a command, as they were typed.
pub struct Bounds<'a> {
    from: Option<&'a Time>,
    to: Option<&'a Time>,
    /// The argument that holds both, if they did not come from options of their own.
    argument: Option<String>,
}

/// Both ends are included.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Range {
    pub from: Option<Timestamp>,
    pub to: Option<Timestamp>,
}

impl Range {
    pub fn contains(self, time: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= time) && self.to.is_none_or(|to| time <= to)
    }
}

/// Times that select no epoch. The text says which times the recording has.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct EmptyRange(String);

impl<'a> Bounds<'a> {
    /// The options `--from` and `--to`.
    pub fn options(from: Option<&'a Time>, to: Option<&'a Time>) -> Self {
        Self { from, to, argument: None }
    }

    /// Times in another argument, which errors quote.
    pub fn argument(argument: String, from: Option<&'a Time>, to: Option<&'a Time>) -> Self {
        Self { from, to, argument: Some(argument) }
    }

    /// The range in a recording whose epochs start at these times. A range without an epoch is an
    /// error, because a report on it would be an all-clear about nothing.
    pub fn select(&self, epochs: &[Timestamp]) -> Result<Range, EmptyRange> {
        let (Some(&first), Some(&last)) = (epochs.iter().min(), epochs.iter().max()) else {
            // The caller has a better message for a recording without any epoch.
            return Ok(Range::default());
        };
        let recorded = format!("the recording runs from {} to {} UTC", shown(first), shown(last));
        let Some(range) = self.resolve(epochs, (first, last)) else {
            return Err(EmptyRange(format!("{} selects no epoch: {recorded}", self.named())));
        };
        if epochs.iter().any(|epoch| range.contains(*epoch)) {
            return Ok(range);
        }
        let before = epochs.iter().filter(|epoch| range.from.is_some_and(|from| **epoch < from));
        let after = epochs.iter().filter(|epoch| range.to.is_some_and(|to| **epoch > to));
        let text = match (self.swapped(range), before.max(), after.min()) {
            (Some(swapped), ..) => format!("{swapped}; swap the two ({recorded})"),
            (None, Some(before), Some(after)) => format!(
                "{} selects no epoch: {recorded}, and the nearest epochs are at {} and {}",
                self.named(),
                shown(*before),
                shown(*after)
            ),
            (None, ..) => format!("{} selects no epoch: {recorded}", self.named()),
        };
        Err(EmptyRange(text))
    }

    /// A time without a date means its latest occurrence within the recording, or else the nearest
    /// one. If both ends are given, they stay as close together as they can.
    fn resolve(
        &self,
        epochs: &[Timestamp],
        (first, last): (Timestamp, Timestamp),
    ) -> Option<Range> {
        let spans = |time: Option<&Time>| time.map(|time| time.spans_in(epochs));
        let (from, to) = (spans(self.from), spans(self.to));
        let distance = |span: &&Span| {
            let (early, late) = (first.duration_since(span.last), span.first.duration_since(last));
            early.max(late).max(jiff::SignedDuration::ZERO)
        };
        let best = |spans: &[Span]| spans.iter().rev().min_by_key(distance).copied();
        let end = to.iter().flatten().map(|span| span.last).max();
        let from = match from {
            Some(spans) => {
                let early = spans.partition_point(|span| end.is_none_or(|end| span.first <= end));
                Some(best(&spans[..early]).or_else(|| best(&spans))?.first)
            }
            None => None,
        };
        let to = match to {
            Some(spans) => {
                let next = from.and_then(|from| spans.iter().find(|span| span.last >= from));
                Some(next.copied().or_else(|| best(&spans))?.last)
            }
            None => None,
        };
        Some(Range { from, to })
    }

    fn swapped(&self, range: Range) -> Option<String> {
        let (from, to) = self.from.zip(self.to).filter(|_| range.from > range.to)?;
        Some(match &self.argument {
            Some(argument) => format!("{argument}: {from} is after {to}"),
            None => format!("--from {from} is after --to {to}"),
        })
    }

    fn named(&self) -> String {
        let options = [("--from", self.from), ("--to", self.to)].into_iter();
        let options = options.filter_map(|(option, time)| Some(format!("{option} {}", time?)));
        self.argument.clone().unwrap_or_else(|| options.collect::<Vec<_>>().join(" "))
    }
}

fn shown(time: Timestamp) -> String {
    second(&clock(&rfc3339(time))).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// From the evening of 30 December to noon of 1 January, every hour.
    fn select(from: &str, to: &str) -> Result<[String; 2], String> {
        let start: Timestamp = "2026-12-30T20:00:00.5Z".parse().unwrap();
        let epochs: Vec<_> =
            (0..=40).map(|hours| start + jiff::SignedDuration::from_hours(hours)).collect();
        let [from, to] = [from, to].map(|text| text.parse::<Time>().ok());
        let range = Bounds::options(from.as_ref(), to.as_ref()).select(&epochs);
        let range = range.map_err(|error| error.to_string())?;
        Ok([range.from, range.to].map(|time| time.map(shown).unwrap_or_default()))
    }

    #[test]
    fn the_recording_supplies_a_missing_date() {
        for (from, to, wanted) in [
            ("09:00", "", ["2027-01-01 09:00:00", ""]),
            ("", "21:00:00", ["", "2026-12-31 21:00:00"]),
            ("09:00", "13:00", ["2027-01-01 09:00:00", "2027-01-01 13:00:59"]),
            ("23:00", "01:00", ["2026-12-31 23:00:00", "2027-01-01 01:00:59"]),
            ("2026-12-30 21:00", "22:00", ["2026-12-30 21:00:00", "2026-12-30 22:00:59"]),
            ("09:00", "2026-12-31 10:00", ["2026-12-31 09:00:00", "2026-12-31 10:00:59"]),
            ("31 Dec", "1 Jan 02:00:00", ["2026-12-31 00:00:00", "2027-01-01 02:00:00"]),
            ("10:00+01:00", "", ["2027-01-01 09:00:00", ""]),
        ] {
            assert_eq!(select(from, to), Ok(wanted.map(str::to_owned)), "{from} to {to}");
        }
    }

    #[test]
    fn a_range_between_two_epochs_names_them() {
        let error = select("09:10", "09:20").unwrap_err();
        assert!(error.starts_with("--from 09:10 --to 09:20 selects no epoch"), "{error}");
        assert!(error.ends_with("at 2027-01-01 09:00:00 and 2027-01-01 10:00:00"), "{error}");
        assert!(select("29 Feb", "").unwrap_err().contains("selects no epoch"));
    }
}
