//! The errors that texts quote as a source of episodes. They have no time, and count for the last epoch.

use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_model::intake::{TextErrors, UNKNOWN_TIME};
use nats_hindsight_verdict::quoted::{ErrorFinding, OtherFinding, State};

use super::conclude::{Context, Episodes, Source};
use super::episode::{Episode, Undated};
use super::fold::Fold;
use crate::check::Check;
use crate::internal::Timing;
use crate::report::{
    CheckTotals, EpochRow, Evidence, Severity, SourceCoverage, SystemReport, digest, rfc3339,
};

/// The label under which errors are reported unless the input has exactly one system.
pub(super) const LABEL: &str = "errors";

/// What stands for the epoch of evidence without any time.
pub(super) fn moment(label: &str) -> EpochRow {
    EpochRow {
        index: 0,
        uuid: digest(&[label]),
        time: rfc3339(UNKNOWN_TIME),
        time_unknown: true,
        from: Some(label.to_owned()),
        collector: String::new(),
        complete: false,
        digest: String::new(),
    }
}

pub(super) struct Errors<'a> {
    texts: &'a [TextErrors<'a>],
    checks: Vec<&'static Check>,
    state: State,
    last: &'a EpochRow,
    totals: Vec<CheckTotals>,
}

impl<'a> Errors<'a> {
    pub(super) fn new(texts: &'a [TextErrors<'a>], last: &'a EpochRow, fold: &Fold<'_>) -> Self {
        Self {
            texts,
            checks: fold.options.selected_for_errors(),
            state: fold.figures.state(),
            last,
            totals: Vec::new(),
        }
    }

    fn episode(&self, check: &'static Check, found: ErrorFinding) -> Episode {
        let ErrorFinding { key, subject, severity, claim, details, evidence } = found;
        let epoch = self.last.index;
        let undated = Undated { timing: Timing::Reported, last: self.last };
        Episode {
            details,
            evidence: evidence.into_iter().map(|fact| Evidence { epoch, ..fact }).collect(),
            ..Episode::timeless(check, subject, severity, claim, &key, undated)
        }
    }
}

impl Source for Errors<'_> {
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode> {
        let serious = known.all().iter().filter(|it| it.worst_severity() > Severity::Info);
        let others: Vec<_> = serious
            .map(|it| OtherFinding {
                code: it.check.code,
                subject: &it.subject,
                trouble: it.trouble(),
                kind: &it.circumstances().kind,
            })
            .collect();
        let mut episodes = Vec::new();
        for check in &self.checks {
            let Some(rule) = check.error_rule() else { continue };
            let found = catch_unwind(AssertUnwindSafe(|| rule(self.texts, &self.state, &others)));
            let unknown = usize::from(found.is_err());
            let found = found.unwrap_or_default();
            self.totals.push(CheckTotals {
                code: check.code,
                subjects: found.len() + unknown,
                finding: found.len(),
                unknown,
                ..CheckTotals::default()
            });
            episodes.extend(found.into_iter().map(|it| self.episode(check, it)));
        }
        episodes
    }

    fn describe(&self, report: &mut SystemReport, _: &Context<'_>) {
        report.checks.extend_from_slice(&self.totals);
        let coverage = SourceCoverage::of_errors(self.texts.iter().map(|it| it.errors.len()).sum());
        report.add_source(coverage);
    }
}
