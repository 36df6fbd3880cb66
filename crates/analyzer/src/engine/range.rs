//! The part of a timeline that the report covers.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::episode::{Episode, Period, millis};
use super::options::Options;
use crate::report::{EpochRow, rfc3339, runs};

/// The part of a timeline that `--from`, `--to` or `--at` ask for.
#[derive(Default)]
pub(super) struct Range {
    from: Option<String>,
    to: Option<String>,
    /// In order.
    epochs: Vec<usize>,
}

impl Range {
    pub(super) fn of(options: &Options, epochs: &[EpochRow]) -> Self {
        let epochs: Vec<_> = epochs.iter().map(|row| (row.index, row.time.clone())).collect();
        Self::among(options, &epochs)
    }

    /// The last epoch in the range, of epochs that start at these times.
    pub(super) fn last(options: &Options, times: impl Iterator<Item = Timestamp>) -> Option<usize> {
        let epochs: Vec<_> = times.map(rfc3339).enumerate().collect();
        Self::among(options, &epochs).epochs.last().copied()
    }

    /// `epochs` are indexes and times.
    fn among(options: &Options, epochs: &[(usize, String)]) -> Self {
        let text = |time: Option<Timestamp>| time.map(rfc3339);
        let (mut from, mut to) = (text(options.from), text(options.to));
        if let Some(at) = text(options.at) {
            // The last epoch at or before that time says what was known then.
            let last = epochs.iter().rfind(|(_, time)| *time <= at).map(|(_, time)| time.clone());
            from = Some(last.clone().unwrap_or_else(|| at.clone()));
            to = Some(last.unwrap_or(at));
        }
        let is_inside = |(_, time): &&(usize, String)| {
            from.as_ref().is_none_or(|from| time >= from) && to.as_ref().is_none_or(|to| time <= to)
        };
        let epochs = epochs.iter().filter(is_inside).map(|(index, _)| *index).collect();
        Self { from, to, epochs }
    }

    pub(super) fn last_epoch(&self) -> Option<usize> {
        self.epochs.last().copied()
    }

    fn has_epoch(&self, epoch: usize) -> bool {
        self.epochs.binary_search(&epoch).is_ok()
    }

    /// The epochs that are in the range, in runs.
    pub(super) fn runs(&self, epochs: &BTreeSet<usize>) -> Vec<[usize; 2]> {
        runs(&epochs.iter().copied().filter(|epoch| self.has_epoch(*epoch)).collect())
    }

    /// Whether a trigger can be the cause of something in the range.
    pub(super) fn reaches(&self, period: Period) -> bool {
        self.to.as_deref().is_none_or(|to| period.by <= millis(to))
            && self
                .from
                .as_deref()
                .is_none_or(|from| period.until >= millis(from) - Period::MEMORY_MS)
    }

    /// Whether a finding touches the range. One that began before `--from` and lasts is reported.
    pub(super) fn touches(&self, Episode { span, claim, .. }: &Episode) -> bool {
        let begins = self.to.as_ref().is_none_or(|to| span.opened.moment.when() <= to.as_str());
        let end = span.closed.as_ref().map(|closed| closed.moment.when());
        // An event in a log is over with its last line, even if the log ends there.
        let end = end.or(span.last_seen.at.as_deref().filter(|_| claim.is_event()));
        let lasts = match (&self.from, end) {
            (Some(from), Some(end)) => end >= from.as_str(),
            _ => true,
        };
        begins && lasts
    }
}
