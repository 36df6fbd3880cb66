//! Makes the report of one system from everything that the checks said.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::order::Order as _;
use rayon::ThreadPool;

use super::display::{show_name, show_names};
use super::findings::{Epochs, findings, why_it_matters};
use super::fold::Fold;
use super::intervals::Intervals;
use super::logs::Witness;
use super::options::Extent;
use super::overview::{self, Caveat, Passed, Unread};
use super::platform;
use super::range::Range;
use super::unknowns::MAX_SUBJECTS;
use crate::report::{
    CoverageRow, EpochRow, Exception, Finding, Headline, Overview, Severity, Story, Subject,
    SystemReport, Unseen,
};
use crate::verdict::UNKNOWN;

impl Fold<'_> {
    pub(super) fn into_report(
        mut self,
        system: String,
        epochs: Vec<EpochRow>,
        coverage: Vec<CoverageRow>,
        (unread, logs): (&Unread, Option<&SystemLogs>),
        pool: &ThreadPool,
    ) -> SystemReport {
        for (totals, intervals) in self.totals.iter_mut().zip(&self.intervals) {
            totals.subjects = intervals.iter().count();
        }
        let range = Range::of(self.options, &epochs);
        let covered = range.runs(&(0..epochs.len()).collect());
        let is_whole = covered == [[0, epochs.len().saturating_sub(1)]];
        let assets = self.judged_without_servers(epochs.len().saturating_sub(1));
        let passed = self.passed(covered.last().map_or(0, |[_, last]| *last));
        let witness = logs.map(|logs| Witness::of(logs, &epochs, &self));
        let mut report = SystemReport {
            system,
            range: (!is_whole && !epochs.is_empty()).then(|| covered.clone()),
            findings: self.findings(&epochs, &range),
            unproven: self.suspicions.report(
                &self.checks,
                |epoch| covered.iter().any(|[from, to]| (*from..=*to).contains(&epoch)),
                |subject| show_name(subject, &self.names),
            ),
            unknowns: self.unknowns.by_check(&self.checks, &self.numbers, &range),
            blind: self.unknowns.by_cause(&self.checks, &self.numbers, &range),
            exceptions: self.exceptions(&range),
            unseen: self.unseen(&range),
            checks: self.totals,
            servers: self.histories.servers(),
            services: self.histories.services(&self.names),
            pauses: std::mem::take(&mut self.pauses),
            headline: Headline::default(),
            story: Story::default(),
            events: Vec::new(),
            coverage,
            epochs,
            logs: Vec::new(),
            unknown_lines: Vec::new(),
            clock: None,
            platform: None,
            overview: Overview::default(),
            topology: None,
            tables: None,
        };
        self.figures.complete(&mut report, (&self.presences, &self.names), self.extent);
        if let Some(witness) = witness {
            witness.add_to(&mut report, self.options, (&range, self.extent == Extent::Figures));
        }
        let extent = (&range, self.extent == Extent::Figures);
        platform::add_to(&mut report, self.options, &self.names, extent);
        // Freeing these takes a while.
        let rest = (self.numbers, self.intervals, self.unknowns, self.figures);
        pool.spawn(move || drop(rest));
        show_names(&mut report, &self.names);
        let caveat = covered.last().map(|[_, last]| Caveat::of(&report, &self.presences, *last));
        overview::complete(&mut report, &caveat.unwrap_or_default().with(unread, assets), &passed);
        report
    }

    /// The streams and consumers that an epoch without any server could judge.
    fn judged_without_servers(&self, epoch: usize) -> Vec<Subject> {
        if self.presences.last().is_none_or(|presence| presence.checked > 0) {
            return Vec::new();
        }
        let is_judged = |_, of: &Intervals| of.verdict_in(epoch).is_some_and(|it| it != UNKNOWN);
        let judged = self.intervals.iter().flat_map(|intervals| intervals.those(&is_judged));
        let assets = judged.map(|number| self.numbers.subject(number));
        let assets =
            assets.filter(|it| matches!(it, Subject::Stream { .. } | Subject::Consumer { .. }));
        assets.collect::<BTreeSet<_>>().into_iter().cloned().collect()
    }

    /// The subjects that are `ok` in an epoch, for the checks that have advice for others.
    fn passed(&self, epoch: usize) -> Passed {
        let checks = self.intervals.iter().zip(&*self.checks).zip(&self.totals);
        let advising = checks.filter(|((_, check), totals)| {
            totals.finding > 0 && overview::advises(check.code, Severity::Info)
        });
        let is_ok = |_, of: &Intervals| of.verdict_in(epoch) == Some("ok");
        advising
            .map(|((intervals, check), _)| {
                let numbers = intervals.those(&is_ok).into_iter();
                (check.code, numbers.map(|number| self.numbers.subject(number).clone()).collect())
            })
            .collect()
    }

    fn findings(&mut self, epochs: &[EpochRow], range: &Range) -> Vec<Finding> {
        let uuid = |at: usize| epochs.get(at).map(|row| row.uuid.as_str());
        let epochs = Epochs { count: epochs.len(), uuid: &uuid };
        let mut all: Vec<Finding> = Vec::new();
        for (at, (intervals, check)) in self.intervals.iter_mut().zip(&*self.checks).enumerate() {
            for number in intervals.with_findings(&Intervals::has_any) {
                let subject = self.numbers.subject(number);
                let mut findings = findings(intervals.remove(number), check, subject, &epochs);
                findings.retain(|finding| range.touches(finding));
                for finding in findings.iter_mut().filter(|_| self.extent == Extent::Figures) {
                    finding.why = why_it_matters(check.page);
                    finding.measure =
                        self.measures.of((at, number), finding, (epochs.count, &self.pauses));
                }
                all.extend(findings);
            }
        }
        all.order_by(|a, b| order(a).cmp(&order(b)));
        all
    }

    fn exceptions(&self, range: &Range) -> Vec<Exception> {
        let mut all: Vec<Exception> = self
            .exceptions
            .iter()
            .map(|((check, (kind, subject, reason)), epochs)| Exception {
                kind,
                code: self.checks[*check].code,
                subject: subject.clone(),
                reason: reason.clone(),
                epochs: range.runs(epochs),
            })
            .filter(|exception| !exception.epochs.is_empty())
            .collect();
        all.order();
        all
    }

    fn unseen(&self, range: &Range) -> Vec<Unseen> {
        self.unseen
            .iter()
            .map(|((check, facet), (epochs, subjects))| Unseen {
                code: self.checks[*check].code,
                facet,
                epochs: range.runs(epochs),
                count: subjects.len(),
                subjects: subjects.iter().take(MAX_SUBJECTS).cloned().collect(),
            })
            .filter(|unseen| !unseen.epochs.is_empty())
            .collect()
    }
}

/// Worst first; among equals open before closed, newer before older, then by code and subject.
pub(super) fn order(finding: &Finding) -> impl Ord + '_ {
    (
        Reverse(finding.worst_severity),
        finding.closed.is_some(),
        Reverse((finding.opened.moment.epoch, &finding.opened.moment.at)),
        finding.code,
        &finding.subject,
    )
}
