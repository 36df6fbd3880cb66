//! Server logs as a source of episodes.
//!
//! | module | does |
//! |---|---|
//! | `axis` | places exact times among the epochs, and makes slices where there is no epoch |
//! | `rule` | lets one check judge the logs, and places what it finds on the axis |
//! | `verdicts` | keeps the verdicts of that check by subject and epoch, and counts them |
//! | `rows` | lists the logs, and the lines that no finding is about |
//! | `alone` | describes a system of which there are only logs |

mod alone;
mod axis;
mod rows;
mod rule;
mod verdicts;

use std::collections::BTreeMap;

pub(super) use axis::slices;
use nats_hindsight_model::logs::{Clock, Scene, SystemLogs};

use super::conclude::{Context, Episodes, Source};
use super::episode::Episode;
use super::figures::tables_of_logs;
use super::fold::Fold;
use super::options::Extent;
use crate::internal::Trouble;
use crate::report::{EpochRow, Severity, SourceCoverage, Subject, SystemReport};
use axis::Axis;
use rows::ReportedLines;
use verdicts::Verdicts;

pub(super) struct Logs<'a> {
    input: &'a SystemLogs,
    /// What the checks said of the epochs.
    fold: &'a Fold<'a>,
    axis: Axis,
    /// By the code of the check.
    verdicts: BTreeMap<&'static str, Verdicts>,
    reported: ReportedLines,
    fallbacks: Vec<rule::Fallback>,
}

impl<'a> Logs<'a> {
    pub(super) fn aligned_scene(&self) -> Option<&'a Scene> {
        self.input.scenes.iter().find(|scene| self.axis.has(scene))
    }

    pub(super) fn new(logs: &'a SystemLogs, epochs: &[EpochRow], fold: &'a Fold<'a>) -> Self {
        Self {
            input: logs,
            fold,
            axis: Axis::of(epochs, logs),
            verdicts: BTreeMap::new(),
            reported: ReportedLines::default(),
            fallbacks: Vec::new(),
        }
    }
}

impl Source for Logs<'_> {
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode> {
        let checks = self.fold.options.selected_for_logs();
        let mut all: Vec<Episode> =
            checks.into_iter().flat_map(|check| self.judge(check, known)).collect();
        let is_answer = |it: &Episode| {
            it.worst_severity() > Severity::Info && !it.check.profile().role.is_risk()
        };
        // Beside a recording, a few lines are ordinary noise. Somebody who sends little else has chosen them.
        let is_main_evidence = self.axis.is_sliced || self.axis.last() == 0;
        if is_main_evidence && !all.iter().chain(known.all()).any(is_answer) {
            all.extend(self.most_serious_fallback());
        }
        all
    }

    fn complete(&mut self, own: Vec<Episode>) -> Vec<Episode> {
        let mut groups: BTreeMap<_, Vec<Episode>> = BTreeMap::new();
        for episode in own {
            groups.entry((episode.check.code, episode.subject.clone())).or_default().push(episode);
        }
        let mut all = Vec::new();
        for ((code, subject), mut episodes) in groups {
            // Logs whose clocks cannot be compared are judged apart, and each shows the release of the cluster.
            episodes.dedup_by(|next, kept| {
                next.trouble() == Trouble::Release
                    && matches!(subject, Subject::Cluster { .. })
                    && next.summary == kept.summary
            });
            if let Some(verdicts) = self.verdicts.get_mut(code) {
                all.extend(verdicts.add_findings(&subject, episodes));
            }
        }
        all
    }

    fn describe(&self, report: &mut SystemReport, context: &Context<'_>) {
        for (code, verdicts) in &self.verdicts {
            verdicts.count(code, &mut report.checks);
        }
        (report.logs, report.unknown_lines) = rows::of(self.input, &self.axis, &self.reported);
        report.sources.push(SourceCoverage::of_logs(report.logs.len()));
        if self.axis.is_sliced {
            alone::describe(report, self.input, &self.axis);
            if let Clock::Of(server) = &self.input.scenes[0].clock {
                report.clock = Some(server.to_string());
            }
            if let (Extent::AllRows, Some(epoch)) = (context.extent, context.range.last_epoch()) {
                // Logs on other clocks count for the last slice.
                let until =
                    if epoch == self.axis.last() { i64::MAX } else { self.axis.time(epoch) + 999 };
                report.tables = Some(tables_of_logs(self.input, &report.findings, epoch, until));
            }
        }
        report.overview.notes.extend(rows::notes(&report.logs));
    }
}
