//! Lets checks judge the configurations of one system.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_checks::readiness::readiness;
use nats_hindsight_checks::{SettingLines, state_effects};
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::rows::Layout;
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;
use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, ConfiguredServer, Setup};

use super::{gaps, join, running};
use crate::check::Check;
use crate::engine::Options;
use crate::engine::conclude::{Context, Episodes, Source};
use crate::engine::episode::{Episode, Merging, Target, Undated};
use crate::engine::report::SystemEvidence;
use crate::internal::Timing;
use crate::releases::Releases;
use crate::report::{
    BlindSpot, CheckTotals, EpochRow, Evidence, Overview, Sentence, SourceCoverage, Subject,
    SystemReport,
};
use crate::settings::CheckSettings;
use crate::verdict::Reason;

/// Most servers that the overview names.
const NAMED: usize = 5;

pub(in crate::engine) struct Files<'a> {
    evidence: &'a SystemEvidence<'a>,
    options: &'a Options,
    last: &'a EpochRow,
    totals: Vec<CheckTotals>,
    /// The subjects on which each check came to a verdict.
    decided: BTreeMap<&'static str, BTreeSet<Subject>>,
    names: Vec<String>,
    /// Its configurations among those of the input.
    positions: Vec<usize>,
    /// Whether digests prove all configurations.
    is_proven: bool,
    gaps: Vec<Sentence>,
}

impl<'a> Files<'a> {
    /// There are none without a configuration or a target release.
    pub(in crate::engine) fn of(
        evidence: &'a SystemEvidence<'a>,
        options: &'a Options,
    ) -> Option<Self> {
        if evidence.configurations.all.is_empty() && evidence.configurations.target.is_none() {
            return None;
        }
        Some(Self {
            evidence,
            options,
            last: evidence.rows.last()?,
            totals: Vec::new(),
            decided: BTreeMap::new(),
            names: Vec::new(),
            positions: Vec::new(),
            is_proven: false,
            gaps: Vec::new(),
        })
    }

    fn last_epoch(&self, checks: &[&'static Check]) -> Option<Epoch> {
        let columns = checks.iter().flat_map(|it| it.columns()).chain(running::COLUMNS).copied();
        let cache = DecodeCache::default()
            .with_settings(true)
            .without_copies()
            .with_layout(Layout::new(columns));
        let wanted =
            checks.iter().fold(Endpoints::of(SERVER_ENDPOINTS), |all, it| all.or(it.endpoints()));
        Some(load(self.evidence.recorded.last()?, &|it| wanted.contains(it), &cache).0)
    }

    /// The findings of one check, except those about the servers of other systems.
    fn judge(&mut self, setup: &Setup<'_>, foreign: &BTreeSet<&Subject>) -> Vec<ConfigFinding> {
        let check = setup.settings.check();
        let Some(rule) = check.config_rule() else { return Vec::new() };
        let verdicts = catch_unwind(AssertUnwindSafe(|| rule(setup))).unwrap_or_else(|_| {
            setup.servers.iter().map(|it| ConfigVerdict::Unknown(it.subject.clone())).collect()
        });
        let mut totals = CheckTotals { code: check.code, ..CheckTotals::default() };
        let (mut subjects, mut findings) = (BTreeSet::new(), Vec::new());
        for verdict in verdicts {
            let (subject, total) = match &verdict {
                ConfigVerdict::Ok(subject) => (subject, &mut totals.ok),
                ConfigVerdict::Unknown(subject) => (subject, &mut totals.unknown),
                ConfigVerdict::Finding(found) => (&found.subject, &mut totals.finding),
            };
            if !foreign.contains(subject) {
                *total += 1;
                if !matches!(verdict, ConfigVerdict::Unknown(_)) {
                    self.decided.entry(check.code).or_default().insert(subject.clone());
                }
                subjects.insert(subject.clone());
                if let ConfigVerdict::Finding(found) = verdict {
                    findings.push(*found);
                }
            }
        }
        if !subjects.is_empty() {
            self.totals.push(CheckTotals { subjects: subjects.len(), ..totals });
        }
        state_effects(check, &mut findings, setup.servers);
        findings
    }

    fn episode(&self, check: &'static Check, found: ConfigFinding, known: &Episodes) -> Episode {
        let ConfigFinding { subject, kind, key, severity, mut claim, mut details, evidence } =
            found;
        claim.circumstances_mut().kind = kind.into();
        let undated = Undated { timing: Timing::Standing, last: self.last };
        details.insert("kind".to_owned(), kind.into());
        let episode =
            Episode::timeless(check, subject, severity, claim, &format!("{kind} {key}"), undated);
        let episode =
            Episode { details: details.into(), evidence: self.dated(evidence), ..episode };
        // A file knows the line behind what the same check found in other evidence.
        match known.open(check, &episode.subject, kind) {
            Some(same) => Episode {
                id: same.id.clone(),
                merging: Merging { target: Target::SameId, stands_alone: true, explains: true },
                ..episode
            },
            None => episode,
        }
    }

    /// Whether the files answer a question that no recording can.
    fn settles(&self, blind: &BlindSpot) -> bool {
        let is_decided = |code| {
            self.decided
                .get(code)
                .is_some_and(|all| blind.subjects.iter().all(|it| all.contains(it)))
        };
        blind.reason == Reason::LoginUnproven.name()
            && blind.count == blind.subjects.len()
            && blind.checks.iter().all(is_decided)
    }

    fn summarize(&mut self, own: &[&ConfiguredServer<'_>]) {
        self.names = own.iter().map(|it| it.subject.short_name().to_owned()).collect();
        self.names.sort_unstable();
        self.names.dedup();
        self.is_proven = own.iter().all(|it| {
            !it.processes.is_empty()
                && it.processes.iter().all(|it| it.has_same_digest == Some(true))
        });
        self.gaps = gaps::gaps(own);
    }

    fn dated(&self, evidence: Vec<Evidence>) -> Vec<Evidence> {
        evidence.into_iter().map(|fact| Evidence { epoch: self.last.index, ..fact }).collect()
    }

    /// An earlier episode with the lines of the settings that its steps name.
    fn located(&self, known: &Episode, lines: &SettingLines<'_>) -> Option<Episode> {
        let (claim, evidence) = lines.added_to(&known.subject, &known.claim)?;
        let merging = Merging { target: Target::SameId, stands_alone: false, explains: false };
        Some(Episode { claim, merging, evidence: self.dated(evidence), ..known.clone() })
    }
}

impl Source for Files<'_> {
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode> {
        let SystemEvidence { configurations, takes_leftovers, logs, workloads, .. } =
            *self.evidence;
        let checks = self.options.selected_for_configuration();
        let (epoch, joins) = (self.last_epoch(&checks), JoinCache::with_threads(1));
        let view =
            |endpoints| Some(View::new(epoch.as_ref()?, endpoints, &joins).with_settings(true));
        let running = running::servers(view(Endpoints::of(SERVER_ENDPOINTS)).as_ref(), logs);
        let servers = join::join(configurations.all, &running, takes_leftovers);
        let mut own = Vec::new();
        for (at, server) in servers.iter().enumerate() {
            let runs_here = !server.processes.is_empty();
            if runs_here || (takes_leftovers && configurations.is_leftover(at)) {
                configurations.take(at);
                own.push(server);
                self.positions.push(at);
            }
        }
        let mut foreign: BTreeSet<&Subject> = servers.iter().map(|it| &it.subject).collect();
        for subject in own.iter().map(|it| &it.subject).chain(running.iter().map(|it| &it.subject))
        {
            foreign.remove(subject);
        }
        self.summarize(&own);

        let mut found: BTreeMap<String, Episode> = BTreeMap::new();
        let (lines, release_matches) = (SettingLines::of(&own), OnceCell::new());
        for check in checks {
            let setup = Setup {
                servers: &servers,
                running: &running,
                view: view(check.endpoints()),
                time: if self.last.time_unknown { None } else { self.last.time.parse().ok() },
                target: configurations.target,
                settings: CheckSettings::new(check, &self.options.settings)
                    .with_workloads(workloads),
                release_matches: &release_matches,
            };
            for finding in self.judge(&setup, &foreign) {
                let mut episode = self.episode(check, finding, known);
                if let Some(first) = found.get_mut(&episode.id) {
                    episode.evidence.retain(|fact| !first.evidence.contains(fact));
                    first.evidence.append(&mut episode.evidence);
                } else {
                    found.insert(episode.id.clone(), episode);
                }
            }
        }
        known
            .all()
            .iter()
            .filter_map(|it| self.located(it, &lines))
            .chain(found.into_values())
            .collect()
    }

    fn describe(&self, report: &mut SystemReport, _: &Context<'_>) {
        report.blind.retain(|blind| !self.settles(blind));
        for totals in &self.totals {
            match report.checks.iter_mut().find(|it| it.code == totals.code) {
                Some(known) => {
                    known.subjects = known.subjects.max(totals.subjects);
                    known.ok += totals.ok;
                    known.finding += totals.finding;
                    known.unknown += totals.unknown;
                }
                None => report.checks.push(CheckTotals { ..*totals }),
            }
        }
        if let Some(target) = self.evidence.configurations.target {
            let own = self.options.settings.inventory.releases.as_deref();
            let data = own.unwrap_or_else(|| Releases::built_in());
            let checks = self.options.selected_for_configuration();
            report.diagnosis.upgrade = Some(readiness(report, target, data, &checks));
        }
        if self.names.is_empty() {
            return;
        }
        let mut part = Sentence::from("configuration of ").names(&self.names, NAMED);
        if self.is_proven {
            part = part.text(" (loaded, by config_digest)");
        }
        // Manifests have no pods to count.
        if report.lacks_nats() && report.platform.as_ref().is_some_and(|it| it.pods.is_empty()) {
            report.overview = Overview::default();
        }
        let overview = &mut report.overview;
        overview.says = if overview.says.is_empty() {
            part.capitalized()
        } else {
            overview.says.clone().text(", ").then(&part)
        };
        overview.parts.push(part);
        report
            .sources
            .push(SourceCoverage::of_configurations(self.positions.clone(), self.gaps.clone()));
    }
}
