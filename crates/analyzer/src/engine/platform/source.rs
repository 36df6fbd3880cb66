//! Kubernetes objects as a source of episodes: the causes of what NATS shows, and the trouble of workloads.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use jiff::Timestamp;
use nats_hindsight_checks::platform::{Brackets, Symptom, explain};
use nats_hindsight_model::platform::Joined;
use nats_hindsight_verdict::internal::{LOG, Relation};
use nats_hindsight_verdict::platform::{Beside, EndKey, Observed};
use serde_json::json;

use super::rows;
use crate::check::Check;
use crate::engine::conclude::{Context, Episodes, Source};
use crate::engine::episode::{Episode, Merging, Span, Target};
use crate::engine::options::Options;
use crate::report::{
    CheckTotals, EpochRow, Evidence, Moment, Severity, Subject, SystemReport, VerdictRun, digest,
    fingerprint,
};
use crate::settings::CheckSettings;
use crate::verdict::UNKNOWN;

pub(in crate::engine) struct Objects<'a> {
    joined: &'a Joined,
    epochs: &'a [EpochRow],
    options: &'a Options,
    totals: Vec<CheckTotals>,
    /// The ends of containers that explain an episode of another source.
    explaining_ends: BTreeSet<EndKey>,
    /// The subjects of these episodes, by workload.
    affected: BTreeMap<String, Vec<Subject>>,
}

impl Source for Objects<'_> {
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode> {
        let mut all: Vec<Episode> =
            known.all().iter().filter_map(|episode| self.cause_of(episode)).collect();
        if let (Some(row), [_, ..]) =
            (self.epochs.get(self.joined.epoch), self.joined.workloads.as_slice())
        {
            let moment = Moment { epoch: row.index, time: row.time.clone(), at: None };
            for check in self.options.selected_for_platform() {
                all.extend(self.judge(check, &moment));
            }
        }
        all
    }

    fn describe(&self, report: &mut SystemReport, context: &Context<'_>) {
        report.checks.extend_from_slice(&self.totals);
        rows::add(report, self.joined, context.names);
    }
}

impl<'a> Objects<'a> {
    pub(in crate::engine) const fn new(
        joined: &'a Joined,
        epochs: &'a [EpochRow],
        options: &'a Options,
    ) -> Self {
        Self {
            joined,
            epochs,
            options,
            totals: Vec::new(),
            explaining_ends: BTreeSet::new(),
            affected: BTreeMap::new(),
        }
    }

    fn cause_of(&mut self, episode: &Episode) -> Option<Episode> {
        let Episode { check, subject, span, claim, .. } = episode;
        let severity = episode.worst_severity();
        let symptom = Symptom {
            trouble: episode.trouble(),
            subject,
            claim,
            opened: &span.opened,
            closed: span.closed.as_ref(),
            is_explained: severity == Severity::Info
                || episode.evidence.iter().any(|fact| fact.endpoint == LOG),
        };
        let found = explain(&symptom, self.joined, self.brackets(episode)?)?;
        self.explaining_ends.extend(found.ends);
        self.affected.entry(found.workload).or_default().push(subject.clone());
        Some(Episode {
            id: episode.id.clone(),
            merging: Merging {
                target: Target::SameId,
                stands_alone: false,
                explains: found.claim.has_cause(),
            },
            details: found.details,
            evidence: self.dated(found.evidence),
            ..Episode::new(check, subject.clone(), span.clone(), severity, found.claim)
        })
    }

    /// There are none for an episode that began after the objects were saved.
    fn brackets(&self, Episode { span, claim, .. }: &Episode) -> Option<Brackets> {
        let (opened, epoch) = (&span.opened, self.joined.epoch);
        if opened.moment.epoch > epoch {
            return None;
        }
        let time = |moment: &Moment| moment.when().parse::<Timestamp>().ok();
        let lasts = span.closed.as_ref().is_none_or(|closed| closed.moment.epoch > epoch);
        if opened.moment.at.is_some() {
            return Some(Brackets { from: None, to: time(&opened.moment)?, lasts });
        }
        // An event may add up what happened in several epochs in a row.
        let to = time(if claim.is_event() { &span.last_seen } else { &opened.moment })?;
        Some(Brackets { from: opened.last_good.as_ref().and_then(time), to, lasts })
    }

    fn dated(&self, evidence: Vec<Evidence>) -> Vec<Evidence> {
        evidence.into_iter().map(|fact| Evidence { epoch: self.joined.epoch, ..fact }).collect()
    }

    fn judge(&mut self, check: &'static Check, moment: &Moment) -> Vec<Episode> {
        let Some(rule) = check.platform_rule() else { return Vec::new() };
        let beside = Beside {
            joined: self.joined,
            told: &self.explaining_ends,
            now: moment.time.parse().ok().max(self.joined.newest).unwrap_or_default(),
            settings: CheckSettings::new(check, &self.options.settings),
        };
        let mut totals = CheckTotals { code: check.code, ..CheckTotals::default() };
        let mut episodes = Vec::new();
        for workload in &self.joined.workloads {
            let observed =
                catch_unwind(AssertUnwindSafe(|| rule(workload, &beside))).ok().flatten();
            totals.subjects += 1;
            match observed.as_deref() {
                None => totals.unknown += 1,
                Some([]) => totals.ok += 1,
                Some(_) => totals.finding += 1,
            }
            for one in observed.into_iter().flatten() {
                episodes.push(self.episode(check, &workload.full_name(), one, moment));
            }
        }
        self.totals.push(totals);
        episodes
    }

    fn episode(
        &self,
        check: &'static Check,
        workload: &str,
        observed: Observed,
        moment: &Moment,
    ) -> Episode {
        let Observed { kind, severity, mut claim, details, evidence } = observed;
        claim.circumstances_mut().kind = kind.into();
        let claim = claim
            .related(Relation::Hosts, self.affected.get(workload).cloned().unwrap_or_default());
        let subject = Subject::Workload { workload: workload.into() };
        let mut span = Span::at(moment.clone());
        span.opened.at_or_before = true;
        let at = moment.epoch;
        let runs =
            [(0..at, UNKNOWN), (at..at + 1, "finding"), (at + 1..self.epochs.len(), UNKNOWN)];
        let runs = runs.into_iter().filter(|(epochs, _)| !epochs.is_empty());
        Episode {
            id: digest(&[&fingerprint(check.code, &subject), kind]),
            details: json!({ "kind": kind, "platform": details }),
            evidence: self.dated(evidence),
            verdicts: runs
                .map(|(epochs, word)| VerdictRun(epochs.start, epochs.end - 1, word))
                .collect(),
            ..Episode::new(check, subject, span, severity, claim)
        }
    }
}
