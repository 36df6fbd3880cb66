//! Lets the checks judge the epochs of one system in order, while the next epochs are observed.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::OnceLock;

use jiff::Timestamp;
use nats_hindsight_model::decode::DecodeCache;
use nats_hindsight_model::intake::{Intake, REPORTED_TROUBLE, TextErrors};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::platform::{Joined, Platform};
use nats_hindsight_model::rows::Layout;
use nats_hindsight_model::systems::System;
use rayon::ThreadPool;

use super::configured::{self, Configurations};
use super::figures::{Sampler, shared_columns};
use super::logs::slices;
use super::observe::observe;
use super::options::{Checks, Options, Request};
use super::overview::Unread;
use super::prefetch::Prefetch;
use super::range::Range;
use super::report::SystemEvidence;
use super::timeline::{Judged, Timeline, Track};
use super::{Progress, Stage, Stopped, heaps, platform, quoted};
use crate::check::Check;
use crate::pace::Pace;
use crate::report::EpochRow;
use crate::verdict::EpochContext;

/// Epochs after which the cache drops decoded bodies that did not occur again.
pub(super) const GENERATION: usize = 4;

/// An archive with more pages than this keeps all threads busy.
const MANY_PAGES: usize = 2000;

/// What all systems of a recording have in common.
pub(super) struct Job<'a> {
    pub(super) intake: &'a Intake,
    pub(super) options: &'a Options,
    pub(super) request: Request,
    pub(super) checks: &'a Checks,
    pub(super) pool: &'a ThreadPool,
    pub(super) progress: &'a Progress<'a>,
    /// Made once the first system is judged: the list of inputs waits for their digests.
    pub(super) unread: &'a OnceLock<Unread>,
    pub(super) configurations: OnceLock<Configurations<'a>>,
    /// The logs of all systems. They travel with the inputs, so they wait too.
    pub(super) logs: &'a (dyn Fn() -> &'a [SystemLogs] + Sync),
    /// Whether the input has exactly one system, so that quoted errors can only be about that.
    pub(super) has_one_system: &'a (dyn Fn() -> bool + Sync),
}

impl<'a> Job<'a> {
    /// Judges the first `count` epochs of one system. `done` counts the epochs of all systems.
    pub(super) fn judge(
        &self,
        system: &System,
        count: usize,
        done: &mut usize,
    ) -> Result<Judged, Stopped> {
        let workloads = platform::join(self.intake, system, self.pool);
        let tracks = (0..system.tracks.len()).map(|track| self.track(system, track)).collect();
        let mut timeline =
            Timeline::new(system.label.clone(), self.checks, self.options, self.request, tracks);
        timeline.workloads = workloads.as_ref();
        let evidence = SystemEvidence {
            label: &system.label,
            rows: self.replay(system, count, &mut timeline, done)?,
            recorded: system
                .epochs
                .iter()
                .take(count)
                .map(|(at, _)| &self.intake.epochs[*at])
                .collect(),
            logs: (self.logs)().iter().find(|logs| logs.label == system.label),
            workloads: workloads.as_ref(),
            errors: self.errors(),
            profiles: self.intake.profiles(),
            configurations: self.configurations(),
            takes_leftovers: (self.has_one_system)(),
            unread: self.unread.get_or_init(|| Unread::of(self.intake)),
        };
        // The threads of the pool have the memory that the epochs left free.
        let finish = || self.pool.install(|| timeline.finish(&evidence));
        Ok(self.request.stopwatch.time(Stage::Shared("report"), finish))
    }

    fn replay(
        &self,
        system: &System,
        count: usize,
        timeline: &mut Timeline<'_>,
        done: &mut usize,
    ) -> Result<Vec<EpochRow>, Stopped> {
        let options = self.options;
        let mut contexts = contexts(system, self.intake);
        contexts.truncate(count);
        let shown = Range::last(options, contexts.iter().map(|context| context.time));
        let mut sampler = Sampler::new(self.checks, self.request.extent, shown);
        if contexts.len() > 1 {
            sampler = sampler.following_changes(self.request.lists_changes);
        }
        let wanted = (self.request, Some(&sampler));
        let prefetch = Prefetch::of(self.window(system));
        let at_a_time = system.epochs.len().clamp(1, prefetch.window());
        let cache = cache(self.checks).for_epochs(system.epochs.len());
        let cache = cache.with_threads(self.pool.current_num_threads() / at_a_time);
        let mut epochs = Vec::with_capacity(system.epochs.len());
        let judged = self.pool.install(|| {
            rayon::scope_fifo(|scope| {
                let start_observing = |epoch: usize| {
                    let next = system.epochs.get(epoch).zip(contexts.get(epoch));
                    let Some(((at, _), context)) = next else { return };
                    if epoch.is_multiple_of(GENERATION) {
                        cache.next_generation();
                    }
                    let (index, cache, prefetch) = (&self.intake.epochs[*at], &cache, &prefetch);
                    scope.spawn_fifo(move |_| {
                        prefetch.fill(epoch, || {
                            observe(index, self.checks, &options.settings, wanted, context, cache)
                        });
                    });
                };
                (0..prefetch.window()).for_each(start_observing);
                for (epoch, (_, track)) in system.epochs.iter().take(count).enumerate() {
                    epochs.push(timeline.judge(prefetch.take(epoch), *track));
                    start_observing(epoch + prefetch.window());
                    *done += 1;
                    if let ControlFlow::Break(()) = (self.progress)(*done, self.intake.epochs.len())
                    {
                        return Err(Stopped);
                    }
                }
                Ok(())
            })
        });
        // The report can then use their memory.
        let states = timeline.take_states();
        self.pool.join(|| drop(cache), || drop(states));
        judged.map(|()| epochs)
    }

    /// Judges a system of which there are only logs. `is_first` says that the input has no system before it.
    pub(super) fn judge_logs(&self, logs: &SystemLogs, is_first: bool) -> Judged {
        let joined = self.intake.platform().map(|view| platform::join_logs(view, logs, is_first));
        self.without_epochs((&logs.label, slices(logs)), Some(logs), joined.as_ref())
    }

    /// Judges an input that has nothing but Kubernetes objects.
    pub(super) fn judge_platform(&self, view: &Platform) -> Judged {
        self.without_epochs(
            (platform::LABEL, vec![platform::moment(view)]),
            None,
            Some(&view.alone(0)),
        )
    }

    /// Judges the configurations, quoted errors and profiles that belong to no system, if there are any.
    pub(super) fn judge_leftovers(&self) -> Option<Judged> {
        // Trouble that the tool states needs a headline too, even if the input has nothing else.
        let is_only_trouble = self.intake.epochs.is_empty()
            && !self.intake.has_logs()
            && self.intake.problems.iter().any(|problem| problem.kind == REPORTED_TROUBLE);
        let has_files = self.configurations().has_leftovers();
        if (self.has_one_system)() {
            return None;
        }
        if self.intake.quoted_errors().is_empty() && !is_only_trouble && !has_files {
            let moment = heaps::moment(self.intake.profiles())?;
            return Some(self.without_epochs((heaps::LABEL, vec![moment]), None, None));
        }
        let label = if has_files { configured::LABEL } else { quoted::LABEL };
        Some(self.without_epochs((label, vec![quoted::moment(label)]), None, None))
    }

    fn configurations(&self) -> &Configurations<'a> {
        self.configurations
            .get_or_init(|| Configurations::new(self.intake.configurations(), self.request.target))
    }

    fn errors(&self) -> Vec<TextErrors<'_>> {
        if (self.has_one_system)() { self.intake.quoted_errors() } else { Vec::new() }
    }

    fn without_epochs(
        &self,
        (label, rows): (&str, Vec<EpochRow>),
        logs: Option<&SystemLogs>,
        workloads: Option<&Joined>,
    ) -> Judged {
        let unread = self.unread.get_or_init(|| Unread::of(self.intake));
        let timeline =
            Timeline::new(label.to_owned(), self.checks, self.options, self.request, Vec::new());
        let takes_leftovers = (self.has_one_system)() || (logs.is_none() && workloads.is_none());
        timeline.finish(&SystemEvidence {
            label,
            rows,
            recorded: Vec::new(),
            logs,
            workloads,
            errors: if takes_leftovers { self.intake.quoted_errors() } else { Vec::new() },
            profiles: self.intake.profiles(),
            configurations: self.configurations(),
            takes_leftovers,
            unread,
        })
    }

    /// How many epochs are observed ahead: for each thread one in the making and one that waits. More
    /// would take more memory and gain nothing. A large archive keeps all threads busy by itself, so
    /// only one such epoch is held.
    fn window(&self, system: &System) -> usize {
        let mut epochs = system.epochs.iter().map(|(at, _)| &self.intake.epochs[*at]);
        if epochs.any(|epoch| epoch.is_archive() && epoch.extent().0 > MANY_PAGES) {
            return 1;
        }
        self.pool.current_num_threads().max(1) * 2
    }

    fn track(&self, system: &System, track: usize) -> Track {
        let times: Vec<i64> = system
            .epochs
            .iter()
            .filter(|(_, of)| *of == track)
            .map(|(at, _)| self.intake.epochs[*at].head.start.as_millisecond())
            .collect();
        let steps = times.windows(2).map(|pair| pair[1] - pair[0]).collect();
        Track::new(self.checks, Pace::of(steps))
    }
}

/// A cache that keeps what these checks read, and what the figures read of the same rows.
pub(super) fn cache(checks: &[&'static Check]) -> DecodeCache {
    let reads_settings = checks.iter().any(|check| check.reads_settings());
    let columns = checks.iter().flat_map(|check| check.columns()).copied();
    let cache = DecodeCache::default().with_settings(reads_settings).without_copies();
    cache.with_layout(Layout::new(columns.chain(shared_columns(checks))))
}

/// The place of each epoch of a system in time and in its track.
fn contexts(system: &System, intake: &Intake) -> Vec<EpochContext> {
    let mut last: BTreeMap<usize, Timestamp> = BTreeMap::new();
    system
        .epochs
        .iter()
        .enumerate()
        .map(|(epoch, (at, track))| {
            let time = intake.epochs[*at].head.start;
            let previous = last.insert(*track, time);
            EpochContext { epoch, time, previous, confirm_after_ms: 0, header_lost: false }
        })
        .collect()
}
