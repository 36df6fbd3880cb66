//! Keeps the numbers that checks measure, so that a finding can show its curve from before it began.

use foldhash::fast::RandomState;
use jiff::Timestamp;

use super::episode::Episode;
use super::numbers::Number;
use super::thinned::{CURVE, Thinned};
use crate::report::{Amount, Contributor, Limit, LimitStep, Measure, Pause};
use crate::verdict::{EpochContext, Reading, millis_between};

/// Columns that all subjects without a finding share. Any of them may get one, and most never do.
const COLUMNS: usize = 400_000;
/// Fewest columns of a subject.
const LEAST: usize = 8;
/// Epochs after which a subject without a finding is forgotten if it is not measured any more.
const REMEMBERED: usize = 128;
/// Most steps of a limit.
const LIMIT_STEPS: usize = 32;

/// What was measured, by check, subject and name of the number.
#[derive(Default)]
pub(super) struct Measures {
    /// Most lists have one number. They are in the order of the names.
    #[expect(clippy::disallowed_types, reason = "it is only searched")]
    by_subject: std::collections::HashMap<(usize, Number), Vec<Measured>, RandomState>,
    count: usize,
}

struct Measured {
    values: Thinned,
    last: (Reading, Timestamp),
    per_second: Option<f64>,
    /// The last epoch in which it was measured for a finding.
    found: Option<usize>,
    /// Empty until the limit changes.
    limit_steps: Vec<LimitStep>,
}

impl Measured {
    /// Notes that the last reading has another limit than the one before it, and keeps at most so many steps.
    fn change_limit(&mut self, before: &Reading, epoch: usize, most: usize) {
        if self.limit_steps.is_empty()
            && let Some((first, _)) = self.values.first()
        {
            self.limit_steps.push(LimitStep { epoch: first, limit: limit_of(before) });
        }
        if self.limit_steps.len() >= most {
            self.limit_steps.remove(0);
        }
        self.limit_steps.push(LimitStep { epoch, limit: limit_of(&self.last.0) });
    }
}

fn limit_of(reading: &Reading) -> Option<Limit> {
    let (setting, value) = reading.limit?;
    Some(Limit { setting: setting.to_owned(), value: Amount(value) })
}

impl Measures {
    /// `is_found` says whether the verdict that rests on it is a finding.
    pub(super) fn add(
        &mut self,
        (check, subject): (usize, Number),
        reading: Reading,
        context: &EpochContext,
        is_found: bool,
    ) {
        let quiet = (COLUMNS / self.count.max(1)).clamp(LEAST, CURVE);
        let last = (reading, context.time);
        let new = || Measured {
            values: Thinned::default(),
            last,
            per_second: None,
            found: None,
            limit_steps: Vec::new(),
        };
        let all = self.by_subject.entry((check, subject)).or_insert_with(|| Vec::with_capacity(1));
        let at =
            all.binary_search_by_key(&reading.name, |one| one.last.0.name).unwrap_or_else(|at| {
                all.insert(at, new());
                self.count += 1;
                at
            });
        let one = &mut all[at];
        let (before, at) = std::mem::replace(&mut one.last, last);
        let millis = millis_between(at, context.time);
        one.per_second = (millis > 0).then(|| (reading.value - before.value) * 1e3 / millis as f64);
        if is_found {
            one.found = Some(context.epoch);
        }
        let most = if one.found.is_some() { CURVE } else { quiet };
        if before.limit != reading.limit {
            one.change_limit(&before, context.epoch, most.min(LIMIT_STEPS));
        }
        one.values.push(context.epoch, reading.value, most);
    }

    pub(super) fn end_epoch(&mut self, epoch: usize) {
        if epoch.is_multiple_of(REMEMBERED) {
            let is_recent = |(last, _): (usize, f64)| last + REMEMBERED > epoch;
            self.by_subject.retain(|_, all| {
                all.retain(|one| one.found.is_some() || one.values.last().is_some_and(is_recent));
                !all.is_empty()
            });
            self.count = self.by_subject.values().map(Vec::len).sum();
        }
    }

    /// The number that was last measured for a finding of this check and subject.
    pub(super) fn of(
        &self,
        (check, subject): (usize, Number),
        finding: &Episode,
        (epochs, pauses): (usize, &[Pause]),
    ) -> Option<Measure> {
        let own = self.by_subject.get(&(check, subject))?.iter();
        let one = own.filter(|one| one.found.is_some()).max_by_key(|one| one.found)?;
        let (reading, _) = one.last;
        let breakdown =
            finding.claim.largest().filter(|it| it.unit.is_none_or(|unit| unit == reading.unit));
        let contributors = breakdown.iter().flat_map(|it| &it.largest).map(|part| Contributor {
            says: part.says.clone(),
            subject: part.subject.clone(),
            value: Amount(part.value as f64),
        });
        Some(Measure {
            name: reading.name.to_owned(),
            unit: reading.unit,
            last: Amount(reading.value),
            per_second: one.per_second.map(|rate| Amount((rate * 1e3).round() / 1e3)),
            limit: limit_of(&reading),
            limit_steps: one.limit_steps.clone(),
            series: one.values.series(epochs, pauses),
            contributors_title: breakdown.map_or("", |it| it.title).to_owned(),
            contributors: contributors.collect(),
        })
    }
}
