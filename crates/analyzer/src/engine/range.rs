//! The part of a timeline that the report covers.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::options::Options;
use crate::report::{EpochRow, Finding, rfc3339, runs};

/// The part of a timeline that `--from`, `--to` or `--at` ask for.
pub(super) struct Range {
    from: Option<String>,
    to: Option<String>,
    /// In order.
    epochs: Vec<usize>,
}

impl Range {
    pub(super) fn of(options: &Options, epochs: &[EpochRow]) -> Self {
        let text = |time: Option<Timestamp>| time.map(rfc3339);
        let (mut from, mut to) = (text(options.from), text(options.to));
        if let Some(at) = text(options.at) {
            // The last epoch at or before that time says what was known then.
            let last = epochs.iter().rfind(|row| row.time <= at).map(|row| row.time.clone());
            from = Some(last.clone().unwrap_or_else(|| at.clone()));
            to = Some(last.unwrap_or(at));
        }
        let is_inside = |row: &&EpochRow| {
            from.as_ref().is_none_or(|from| row.time >= *from)
                && to.as_ref().is_none_or(|to| row.time <= *to)
        };
        let epochs = epochs.iter().filter(is_inside).map(|row| row.index).collect();
        Self { from, to, epochs }
    }

    fn has_epoch(&self, epoch: usize) -> bool {
        self.epochs.binary_search(&epoch).is_ok()
    }

    /// The epochs that are in the range, in runs.
    pub(super) fn runs(&self, epochs: &BTreeSet<usize>) -> Vec<[usize; 2]> {
        runs(&epochs.iter().copied().filter(|epoch| self.has_epoch(*epoch)).collect())
    }

    /// Whether a finding touches the range. One that began before `--from` and lasts is reported.
    pub(super) fn touches(&self, finding: &Finding) -> bool {
        let begins = self.to.as_ref().is_none_or(|to| finding.opened.moment.time <= *to);
        let end = finding.closed.as_ref().map(|closed| &closed.moment.time);
        let lasts = match (&self.from, end) {
            (Some(from), Some(end)) => end >= from,
            _ => true,
        };
        begins && lasts
    }
}
