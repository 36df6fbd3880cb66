//! Heap profiles as a source. They add to the episodes about the memory of their servers, and have none of their own.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nats_hindsight_checks::heap::{self, Process};
use nats_hindsight_model::heap::HeapProfile;
use serde_json::{Value, json};

use super::conclude::{Context, Episodes, Source};
use super::episode::{Episode, Merging, Target, millis};
use super::figures::{Sample, Server};
use super::fold::Fold;
use super::quoted;
use super::range::Range;
use super::report::SystemEvidence;
use crate::report::{
    EpochRow, Evidence, HeapRow, Sentence, SourceCoverage, Subject, SystemReport, rfc3339,
};

/// The label of a system of which there are only profiles.
pub(super) const LABEL: &str = "profiles";

/// A profile and replies that are further apart say nothing about each other.
const NEAR_MS: i64 = 900_000;

/// What stands for the epoch of loose profiles: the time of the last one.
pub(super) fn moment(profiles: &[HeapProfile]) -> Option<EpochRow> {
    let undated = quoted::moment(LABEL);
    Some(match profiles.iter().rfind(|it| it.epoch.is_none())?.time {
        Some(time) => EpochRow { time: rfc3339(time), time_unknown: false, ..undated },
        None => undated,
    })
}

/// A profile with its place in the system.
struct Placed<'a> {
    profile: &'a HeapProfile,
    server: Option<&'a Subject>,
    /// The epoch whose archive holds it.
    epoch: Option<usize>,
    row: HeapRow,
}

/// The profiles of one system in the range of the report, the oldest first.
pub(super) struct Heaps<'a> {
    all: Vec<Placed<'a>>,
    rows: &'a [EpochRow],
}

impl<'a> Heaps<'a> {
    pub(super) fn of(evidence: &'a SystemEvidence<'a>, fold: &'a Fold<'_>) -> Option<Self> {
        evidence.profiles.first()?;
        let (rows, options, sample) = (&evidence.rows, fold.options, fold.figures.sample());
        let range = Range::of(options, rows);
        let shown = rows.get(range.last_epoch()?)?;
        let epochs: BTreeMap<&String, usize> = rows.iter().map(|it| (&it.uuid, it.index)).collect();
        let place = |profile: &'a HeapProfile| {
            let is_late = profile.time.zip(options.to).is_some_and(|(time, to)| time > to);
            let epoch = match &profile.epoch {
                Some(uuid) => Some(*epochs.get(uuid).filter(|at| **at <= shown.index)?),
                None if evidence.takes_leftovers && !is_late => None,
                None => return None,
            };
            let server = sample.and_then(|sample| server_of(profile, sample));
            let is_shown = |server: &&Server| {
                epoch.map_or_else(|| is_near(profile, shown, server), |at| at == shown.index)
            };
            let process = server.filter(is_shown).zip(sample).map(|(server, sample)| Process {
                id: &server.id,
                resident: server.values.memory,
                holders: &sample.holders,
            });
            let name = profile.server.as_deref().or(server.map(|it| it.name.as_str()));
            let row = heap::describe(profile, name, process.as_ref());
            Some(Placed { profile, server: server.map(|it| &it.subject), epoch, row })
        };
        let all: Vec<_> = evidence.profiles.iter().filter_map(place).collect();
        (!all.is_empty()).then_some(Self { all, rows })
    }

    /// An earlier episode with what the last profile from its time shows.
    fn explained(&mut self, known: &Episode) -> Option<Episode> {
        let is_undated = self.rows.get(known.span.last_seen.epoch)?.time_unknown;
        let placed = self
            .all
            .iter_mut()
            .rfind(|it| it.server == Some(&known.subject) && (is_undated || it.is_during(known)))?;
        let claim = heap::explained(&known.claim, &placed.row)?;
        placed.row.findings.push(known.id.clone());
        let fact = Evidence {
            name: "heap".to_owned(),
            value: json!(placed.row.says.to_string()),
            epoch: placed.epoch.unwrap_or(known.span.last_seen.epoch),
            endpoint: "PROFILEZ".to_owned(),
            source: known.subject.short_name().to_owned(),
            path: "inuse_space".to_owned(),
            where_: Some(placed.profile.path.clone()),
        };
        let shares: Value = placed
            .row
            .shares
            .iter()
            .map(|it| json!({"kind": it.kind, "percent": it.percent}))
            .collect();
        let merging = Merging { target: Target::SameId, stands_alone: false, explains: false };
        Some(Episode {
            claim,
            merging,
            details: json!({"heap": shares}),
            evidence: vec![fact],
            ..known.clone()
        })
    }
}

impl Placed<'_> {
    fn is_during(&self, Episode { span, .. }: &Episode) -> bool {
        if let Some(epoch) = self.epoch {
            return (span.opened.moment.epoch..=span.last_seen.epoch).contains(&epoch);
        }
        let from = span.opened_ms() - if span.opened.last_good.is_some() { 0 } else { NEAR_MS };
        let to = span.last_seen_ms() + if span.closed.is_some() { 0 } else { NEAR_MS };
        self.profile.time.is_some_and(|time| (from..=to).contains(&time.as_millisecond()))
    }
}

/// Whether a loose profile is from about the time of an epoch, and from the process that ran then.
fn is_near(profile: &HeapProfile, epoch: &EpochRow, server: &Server) -> bool {
    let uptime_ms = server.values.uptime_ns.and_then(|it| i64::try_from(it / 1_000_000).ok());
    let near = -NEAR_MS..=uptime_ms.unwrap_or(NEAR_MS).min(NEAR_MS);
    epoch.time_unknown
        || profile
            .time
            .is_some_and(|it| near.contains(&(millis(&epoch.time) - it.as_millisecond())))
}

/// The only server that fits. A profile without a name needs one in its path, unless the system is a single server.
fn server_of<'a>(profile: &HeapProfile, sample: &'a Sample) -> Option<&'a Server> {
    let is_in_cluster = |server: &Server| match (&profile.cluster, &server.subject) {
        (Some(own), Subject::Server { cluster, .. }) => own == cluster.as_str(),
        _ => true,
    };
    let fits = |server: &&Server| match &profile.server {
        Some(name) => name == server.name.as_str(),
        None => {
            (sample.servers.len() == 1 && !server.is_clustered)
                || has_word(&profile.path, &server.name)
        }
    };
    let mut fitting: Vec<&Server> = sample.servers.iter().filter(fits).collect();
    if fitting.len() > 1 {
        fitting.retain(|server| is_in_cluster(server));
    }
    fitting.pop().filter(|_| fitting.is_empty())
}

fn has_word(text: &str, word: &str) -> bool {
    !word.is_empty()
        && text.match_indices(word).any(|(at, _)| {
            !text[..at].ends_with(char::is_alphanumeric)
                && !text[at + word.len()..].starts_with(char::is_alphanumeric)
        })
}

impl Source for Heaps<'_> {
    fn episodes(&mut self, known: &Episodes) -> Vec<Episode> {
        let of_memory = known.all().iter().filter(|it| heap::EXPLAINS.contains(&it.trouble()));
        of_memory.filter_map(|it| self.explained(it)).collect()
    }

    fn describe(&self, report: &mut SystemReport, _: &Context<'_>) {
        let mut latest = BTreeMap::new();
        for Placed { profile, server, row, .. } in &self.all {
            let cluster = profile.cluster.as_ref().filter(|_| server.is_none());
            latest.insert((row.server.as_ref().unwrap_or(&row.where_), server, cluster), row);
        }
        report.heaps = latest.into_values().cloned().collect();
        report.heaps.sort_by_key(|row| Reverse(row.sampled_bytes));
        for row in &mut report.heaps {
            row.findings.retain(|id| report.findings.iter().any(|it| it.id == *id));
        }
        let mut coverage = SourceCoverage::of_profiles(self.all.len());
        let nameless = report.heaps.iter().find(|row| row.server.is_none());
        if let Some(row) = nameless.filter(|_| report.sources.iter().any(|it| it.shows_state)) {
            let gap = Sentence::from("which server ").name(&row.where_);
            coverage.gaps.push(gap.text(" is from; put the server name in the file name"));
        }
        report.add_source(coverage);
    }
}
