//! Makes the report of one system from everything that the checks said.

use std::collections::BTreeSet;

use nats_hindsight_model::heap::HeapProfile;
use nats_hindsight_model::intake::{EpochIndex, TextErrors};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::platform::Joined;

use super::conclude::{Context, Source, conclude};
use super::configured::{Configurations, Files};
use super::display::{show_name, show_names};
use super::epochs::Epochs;
use super::fold::Fold;
use super::heaps::Heaps;
use super::intervals::Intervals;
use super::logs::Logs;
use super::options::Extent;
use super::overview::{self, Caveat, Passed, Unread};
use super::places;
use super::platform::Objects;
use super::quoted::Errors;
use super::range::Range;
use super::sampled;
use super::unknowns::MAX_SUBJECTS;
use crate::report::{
    CheckTotals, CoverageRow, EpochRow, Exception, Severity, Subject, SystemReport, Unseen,
};
use crate::verdict::UNKNOWN;

/// All evidence about one system.
pub(super) struct SystemEvidence<'a> {
    pub(super) label: &'a str,
    /// Its epochs, or what stands for them if none was recorded.
    pub(super) rows: Vec<EpochRow>,
    pub(super) recorded: Vec<&'a EpochIndex>,
    pub(super) logs: Option<&'a SystemLogs>,
    pub(super) workloads: Option<&'a Joined>,
    pub(super) errors: Vec<TextErrors<'a>>,
    /// Those of all systems.
    pub(super) profiles: &'a [HeapProfile],
    pub(super) configurations: &'a Configurations<'a>,
    /// Whether loose profiles, and configurations that belong to no running server, are judged with it.
    pub(super) takes_leftovers: bool,
    pub(super) unread: &'a Unread,
}

impl Fold<'_> {
    pub(super) fn report(
        &self,
        evidence: &SystemEvidence<'_>,
        coverage: Vec<CoverageRow>,
    ) -> SystemReport {
        let epochs = &evidence.rows;
        let range = Range::of(self.options, epochs);
        let end = epochs.last().map_or("", |epoch| &epoch.time);
        let logs = evidence.logs.map(|logs| Logs::new(logs, epochs, self));
        let skipped = overview::skipped_around(&evidence.recorded);
        let mut context = Context {
            scene: logs.as_ref().and_then(Logs::aligned_scene),
            ..self.context(&range, epochs.len(), end)
        };
        // What the first epoch of an excerpt shows need not have been there all along.
        context.start_ms.take_if(|_| skipped.as_ref().is_some_and(|it| it.earlier > 0));
        let uuid = |at: usize| epochs.get(at).map(|row| row.uuid.as_str());
        let mut episodes = self.episodes(&Epochs { count: epochs.len(), uuid: &uuid });
        places::complete(&mut episodes, &evidence.recorded);
        let mut sources = self.sources(evidence, logs);
        let conclusion = conclude(episodes, &mut sources, &context);

        let mut report = SystemReport {
            findings: conclusion.findings,
            diagnosis: conclusion.diagnosis,
            coverage,
            skipped,
            ..self.describe(evidence, &range)
        };
        report.exceptions.extend(conclusion.exceptions);
        report.exceptions.order();
        report.exceptions.dedup();
        self.figures.complete(&mut report, (&self.presences, &self.names), self.extent);
        for source in &sources {
            source.describe(&mut report, &context);
        }
        report.checks.order_by_key(|totals| totals.code);
        show_names(&mut report, &self.names);
        let last = range.last_epoch();
        let caveat =
            last.map(|last| Caveat::of(&report, &self.presences, last)).unwrap_or_default();
        let pasted = overview::Pasted::of(evidence.recorded.last().copied(), self.figures.sample());
        let caveat = caveat.about(pasted);
        let assets = self.judged_without_servers(epochs.len().saturating_sub(1));
        overview::complete(
            &mut report,
            &caveat.with(evidence.unread, assets),
            &self.passed(last.unwrap_or(0)),
        );
        if self.extent == Extent::Figures {
            report.worst_moment = self.figures.worst_moment(
                &report,
                &evidence.recorded,
                &self.presences,
                &self.names,
            );
        }
        report
    }

    /// The evidence besides epochs. Each source knows the episodes of those before it.
    fn sources<'a>(
        &'a self,
        evidence: &'a SystemEvidence<'a>,
        logs: Option<Logs<'a>>,
    ) -> Vec<Box<dyn Source + 'a>> {
        let mut sources: Vec<Box<dyn Source>> = Vec::new();
        if let Some(logs) = logs {
            sources.push(Box::new(logs));
        }
        if let Some(workloads) = evidence.workloads {
            sources.push(Box::new(Objects::new(workloads, &evidence.rows, self.options)));
        }
        if let Some(files) = Files::of(evidence, self.options) {
            sources.push(Box::new(files));
        }
        if let Some(last) = evidence.rows.last()
            && !evidence.errors.is_empty()
        {
            sources.push(Box::new(Errors::new(&evidence.errors, last, self)));
        }
        if let Some(heaps) = Heaps::of(evidence, self) {
            sources.push(Box::new(heaps));
        }
        sources
    }

    pub(super) fn context<'a>(
        &'a self,
        range: &'a Range,
        epochs: usize,
        end: &'a str,
    ) -> Context<'a> {
        Context {
            options: self.options,
            extent: self.extent,
            range,
            names: &self.names,
            end,
            start_ms: if epochs > 2 { self.start_ms } else { None },
            recorders: &self.recorders,
            scene: None,
        }
    }

    /// What the epochs cover, and what could not be judged in them.
    fn describe(&self, evidence: &SystemEvidence<'_>, range: &Range) -> SystemReport {
        let epochs = evidence.rows.len();
        let covered = range.runs(&(0..epochs).collect());
        let is_whole = epochs == 0 || covered == [[0, epochs - 1]];
        let totals = self.totals.iter().zip(&self.intervals);
        SystemReport {
            system: evidence.label.to_owned(),
            sources: sampled::coverage(&evidence.recorded),
            epochs: evidence.rows.clone(),
            unproven: self.suspicions.report(
                &self.checks,
                |epoch| covered.iter().any(|[from, to]| (*from..=*to).contains(&epoch)),
                |subject| show_name(subject, &self.names),
            ),
            range: (!is_whole).then_some(covered),
            unknowns: self.unknowns.by_check(&self.checks, &self.numbers, range),
            blind: self.unknowns.by_cause(&self.checks, &self.numbers, range),
            exceptions: self.exceptions(range),
            unseen: self.unseen(range),
            checks: totals
                .map(|(totals, of)| CheckTotals { subjects: of.iter().count(), ..*totals })
                .collect(),
            servers: self.histories.servers(),
            services: self.histories.services(&self.names),
            pauses: self.pauses.clone(),
            ..SystemReport::default()
        }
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
            totals.finding > 0 && check.profile().role.advises(Severity::Info)
        });
        let is_ok = |_, of: &Intervals| of.verdict_in(epoch) == Some("ok");
        advising
            .map(|((intervals, check), _)| {
                let numbers = intervals.those(&is_ok).into_iter();
                (check.code, numbers.map(|number| self.numbers.subject(number).clone()).collect())
            })
            .collect()
    }

    fn exceptions(&self, range: &Range) -> Vec<Exception> {
        self.exceptions
            .iter()
            .map(|((check, (kind, subject, reason)), epochs)| Exception {
                kind,
                code: self.checks[*check].code,
                subject: subject.clone(),
                reason: reason.clone(),
                epochs: range.runs(epochs),
            })
            .filter(|exception| !exception.epochs.is_empty())
            .collect()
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
