//! Rows of an event: findings that say the same of their subjects.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_model::order::Order as _;

use super::advice;
use super::names::{Names, rank};
use super::says::together;
use crate::report::{Finding, Line, Mark, Severity, Statement, Subject, VerdictRun};

/// The findings of one check about one subject, in the order in which they began.
pub(super) struct Series<'a>(pub(super) Vec<&'a Finding>);

/// What series have in common that read alike: check, words, severity, times and verdicts.
pub(super) type Alike<'a> =
    (&'a str, Statement<'a>, Severity, Vec<(usize, Option<usize>)>, &'a [VerdictRun]);

pub(super) fn series(findings: &[Finding]) -> Vec<Series<'_>> {
    let mut all: BTreeMap<_, Vec<&Finding>> = BTreeMap::new();
    for finding in findings.iter().filter(|finding| finding.told_by.is_none()) {
        // A log may show a crash and later a clean restart of one server, and the last must not stand for both.
        let has_kinds =
            finding.last_seen.at.is_some() || matches!(finding.subject, Subject::Workload { .. });
        let kind = has_kinds.then(|| (&finding.claim.circumstances().kind, finding.worst_severity));
        all.entry((finding.code, &finding.subject, kind)).or_default().push(finding);
    }
    let in_order = |mut findings: Vec<_>| {
        findings.order_by_key(|finding: &&Finding| {
            (finding.opened.moment.epoch, finding.opened.moment.at.clone())
        });
        Series(findings)
    };
    all.into_values().map(in_order).collect()
}

impl<'a> Series<'a> {
    pub(super) fn last(&self) -> &'a Finding {
        // A series has at least one finding.
        self.0[self.0.len() - 1]
    }

    fn severity(&self) -> Severity {
        self.0.iter().map(|finding| finding.weight()).max().unwrap_or(Severity::Info)
    }

    /// Whether it only ever said what could be better.
    pub(super) fn is_advice(&self) -> bool {
        self.0.iter().all(|finding| finding.role.advises(finding.worst_severity))
    }

    /// What the last finding says of any subject, without its detail.
    pub(super) fn words(&self) -> (&'static str, Statement<'a>) {
        (self.last().subject.kind(), self.last().claim.statement())
    }

    pub(super) fn alike(&self) -> Alike<'a> {
        let last = self.last();
        let end = |finding: &Finding| finding.closed.as_ref().map(|closed| closed.moment.epoch);
        let times = self.0.iter().map(|finding| (finding.opened.moment.epoch, end(finding)));
        (
            last.code,
            last.claim.detailed_statement(),
            self.severity(),
            times.collect(),
            &last.verdicts,
        )
    }

    /// What is known of each epoch. While a finding lasts, another collector may call the subject
    /// good, because it does not see all members.
    fn marks(&self) -> Vec<Mark> {
        let mut marks: Vec<Mark> = Vec::new();
        for VerdictRun(from, to, verdict) in &self.last().verdicts {
            for epoch in *from..=*to {
                let mark = match (*verdict, self.severity_at(epoch)) {
                    ("unknown" | "omitted", _) => "unknown",
                    (_, Some(severity)) => severity.as_str(),
                    _ => "ok",
                };
                add(&mut marks, Mark(epoch, epoch, mark));
            }
        }
        marks
    }

    fn severity_at(&self, epoch: usize) -> Option<Severity> {
        let before = self.0.partition_point(|finding| finding.opened.moment.epoch <= epoch);
        let finding = before.checked_sub(1).map(|at| self.0[at])?;
        (epoch <= finding.last_seen.epoch).then(|| finding.severity_at(epoch))
    }
}

/// Series that say the same of their subjects.
#[derive(Default)]
pub(super) struct Row<'a> {
    series: Vec<&'a Series<'a>>,
    /// One series of each history among them.
    histories: Vec<&'a Series<'a>>,
}

impl<'a> Row<'a> {
    /// Adds a series with the same history as the others.
    pub(super) fn add(&mut self, series: &'a Series<'a>) {
        self.series.push(series);
        if self.histories.is_empty() {
            self.histories.push(series);
        }
    }

    /// One row of series with any histories, in this order.
    pub(super) fn of(series: Vec<&'a Series<'a>>) -> Self {
        Self { histories: series.clone(), series }
    }

    /// Makes one row of those that differ only in their times and details, if there are more than `apart`.
    pub(super) fn fold(rows: Vec<Self>, apart: usize) -> Vec<Self> {
        let mut groups: BTreeMap<_, Vec<Self>> = BTreeMap::new();
        for row in rows {
            let (first, last) = (row.histories[0], row.last());
            let key = (
                last.code,
                first.words(),
                first.severity(),
                last.closed.is_some(),
                last.is_current(),
            );
            groups.entry(key).or_default().push(row);
        }
        let fold = |rows: Vec<Self>| {
            if rows.len() <= apart {
                return rows;
            }
            let mut all = Self::default();
            for row in rows {
                all.series.extend(row.series);
                all.histories.extend(row.histories);
            }
            all.series.order_by_key(|series| &series.last().subject);
            vec![all]
        };
        groups.into_values().flat_map(fold).collect()
    }

    /// The last finding about its first subject.
    pub(super) fn last(&self) -> &'a Finding {
        // A row has at least one series.
        self.series[0].last()
    }

    /// The worst first; among equals what is open, then what is about the greater whole, then what began last.
    pub(super) fn order(&self) -> impl Ord + use<'a> {
        let (first, last) = (self.histories[0], self.last());
        let newest = Reverse(last.opened.moment.epoch);
        (
            Reverse(first.severity()),
            last.closed.is_some(),
            rank(&last.subject),
            newest,
            last.code,
            first.words(),
        )
    }

    pub(super) fn ids(&self) -> Vec<String> {
        let newest_first = self.series.iter().flat_map(|series| series.0.iter().rev());
        newest_first.map(|finding| finding.id.clone()).collect()
    }

    pub(super) fn line(&self, names: &Names) -> Line {
        let findings: Vec<&Finding> = self.series.iter().map(|series| series.last()).collect();
        let last = || self.histories.iter().map(|series| series.last());
        let first =
            last().min_by_key(|finding| (finding.opened.moment.epoch, &finding.opened.moment.at));
        let since = &first.unwrap_or_else(|| self.last()).opened;
        let until = last().filter_map(|finding| finding.closed.as_ref()).map(|end| &end.moment);
        let last_seen = last().map(|finding| &finding.last_seen).max_by_key(|moment| moment.epoch);
        let times = self.series[0].0.len();
        let marks = self.histories.iter().map(|series| series.marks());
        Line {
            says: together(&findings, names),
            code: self.last().code,
            severity: self.histories[0].severity(),
            open: self.last().closed.is_none(),
            momentary: self.last().momentary,
            last_seen: last_seen
                .filter(|_| self.last().closed.is_none() && !self.last().is_current())
                .cloned(),
            times: if self.histories.iter().all(|one| one.0.len() == times) { times } else { 1 },
            since: since.moment.clone(),
            last_good: since.last_good.clone(),
            until: until.max_by_key(|moment| (moment.epoch, &moment.at)).cloned(),
            marks: marks.reduce(|a, b| worst(&a, &b)).unwrap_or_default(),
            advice: self
                .series
                .iter()
                .all(|series| series.is_advice())
                .then(|| advice::of(&findings)),
        }
    }
}

fn add(marks: &mut Vec<Mark>, mark: Mark) {
    match marks.last_mut() {
        Some(last) if last.2 == mark.2 => last.1 = mark.1,
        _ => marks.push(mark),
    }
}

/// The worse mark of each epoch. What is not known of one subject is not good for all.
fn worst(a: &[Mark], b: &[Mark]) -> Vec<Mark> {
    let rank = |word: &str| {
        ["ok", "unknown", "info", "warning", "critical"].iter().position(|known| *known == word)
    };
    let mut marks = Vec::new();
    let (mut a, mut b) = (a.iter().peekable(), b.iter().peekable());
    let mut from = 0;
    while let (Some(one), Some(other)) = (a.peek(), b.peek()) {
        let to = one.1.min(other.1);
        let word = if rank(one.2) < rank(other.2) { other.2 } else { one.2 };
        add(&mut marks, Mark(from, to, word));
        from = to + 1;
        a.next_if(|mark| mark.1 == to);
        b.next_if(|mark| mark.1 == to);
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::worst;
    use crate::report::Mark;

    #[test]
    fn what_is_not_known_of_one_is_not_good_for_all() {
        let one = [Mark(0, 2, "ok"), Mark(3, 5, "critical")];
        let other = [Mark(0, 0, "ok"), Mark(1, 3, "unknown"), Mark(4, 4, "ok"), Mark(5, 5, "info")];
        let both = [Mark(0, 0, "ok"), Mark(1, 2, "unknown"), Mark(3, 5, "critical")];
        assert_eq!(worst(&one, &other), both);
    }
}
