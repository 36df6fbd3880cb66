//! The timeline of one system, to which epochs are added one after the other.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use nats_hindsight_model::clocks::Clocks;
use nats_hindsight_model::clusters::ClusterTracker;
use nats_hindsight_model::intake;
use nats_hindsight_model::platform::Joined;
use rayon::prelude::*;

use super::coverage::Coverage;
use super::fold::{Fold, VerdictRow};
use super::moment::Verdicts;
use super::observe::{CheckOutput, EpochSummary, Observed};
use super::options::{Checks, Extent, Options, Request};
use super::report::SystemEvidence;
use super::roll::RollCall;
use super::rounding;
use super::stopwatch::{Stage, Stopwatch};
use super::triggers::{Contacts, Step};
use crate::changes::{DatedChange, State, Tracker};
use crate::check::{Check, Opaque, Scan};
use crate::pace::Pace;
use crate::report::{EpochRow, Problem, SystemReport};
use crate::settings::CheckSettings;
use crate::verdict::{EpochContext, Judgement, Judging, Reason};

/// The result for one system.
pub(super) struct Judged {
    pub(super) report: SystemReport,
    pub(super) problems: Vec<Problem>,
    /// Every single verdict, if the options ask for them.
    pub(super) verdicts: Vec<VerdictRow>,
    pub(super) last_verdicts: Verdicts,
    /// Everything that changed, if that was requested.
    pub(super) changes: Vec<DatedChange>,
}

/// The timeline of one system, up to the last epoch that was judged.
pub(super) struct Timeline<'a> {
    options: &'a Options,
    checks: Checks,
    /// Label of the system.
    pub(super) label: String,
    tracks: Vec<Track>,
    pub(super) fold: Fold<'a>,
    coverage: Coverage,
    tracker: Tracker,
    stopwatch: Stopwatch,
    /// `None` unless all changes are listed.
    changes: Option<Vec<DatedChange>>,
    pub(super) workloads: Option<&'a Joined>,
    pub(super) problems: Vec<Problem>,
}

/// One track while it is judged.
pub(super) struct Track {
    /// The state of each check that follows the sequence.
    states: Vec<Option<Opaque>>,
    /// The same for the two bounds of rounded numbers, once an epoch has had any.
    bounds: Option<[Vec<Option<Opaque>>; 2]>,
    clocks: Clocks,
    /// Remembers the servers of earlier epochs, for the roll call.
    tracker: ClusterTracker,
    /// Index of its last epoch.
    last: Option<usize>,
    pace: Pace,
}

fn first_states(checks: &[&'static Check]) -> Vec<Option<Opaque>> {
    let state = |check: &&Check| match &check.scan {
        Scan::Follow(follow) => Some((follow.start)()),
        Scan::Epoch(_) => None,
    };
    checks.iter().map(state).collect()
}

impl Track {
    pub(super) fn new(checks: &[&'static Check], pace: Pace) -> Self {
        Self {
            states: first_states(checks),
            bounds: None,
            clocks: Clocks::default(),
            tracker: ClusterTracker::default(),
            last: None,
            pace,
        }
    }

    /// Compares the servers' clocks with those of the previous epoch, and returns whether they
    /// advanced. Two epochs in the wrong order would show changes that never happened. A single clock
    /// that was set back does not prove a wrong order.
    fn advance(&mut self, clocks: Clocks) -> bool {
        let moved = clocks.moved_since(&self.clocks);
        let in_order = moved.forward >= moved.back;
        if in_order {
            self.clocks = clocks;
        }
        in_order
    }
}

impl<'a> Timeline<'a> {
    pub(super) fn new(
        label: String,
        checks: &Checks,
        options: &'a Options,
        request: Request,
        tracks: Vec<Track>,
    ) -> Self {
        Self {
            options,
            checks: Arc::clone(checks),
            label,
            tracks,
            fold: Fold::new(checks, options, request.extent),
            tracker: Tracker::default(),
            changes: request.lists_changes.then(Vec::new),
            stopwatch: request.stopwatch,
            workloads: None,
            coverage: Coverage::default(),
            problems: Vec::new(),
        }
    }

    pub(super) fn add_track(&mut self, track: Track) {
        self.tracks.push(track);
    }

    pub(super) fn set_pace(&mut self, track: usize, pace: Pace) {
        self.tracks[track].pace = pace;
    }

    /// Drops what only a report would need.
    pub(super) fn forget(&mut self) {
        self.coverage = Coverage::default();
        drop(self.fold.take_log());
    }

    /// The states of the checks, which are not needed for the report.
    pub(super) fn take_states(&mut self) -> impl Send + use<> {
        self.tracks.drain(..).map(|track| track.states).collect::<Vec<_>>()
    }

    /// Lets all checks judge the next epoch.
    pub(super) fn judge(&mut self, observed: Observed, track: usize) -> EpochRow {
        let Observed { mut epoch, outputs, joins, gaps, .. } = observed;
        let context = epoch.context;
        self.add_problems(&observed.problems, &epoch);
        self.coverage.add(context.epoch, &observed.requests);
        let track_state = &mut self.tracks[track];
        if let Some(last) = track_state.last.replace(context.epoch)
            && track_state.pace.is_gap(context.since_previous_ms())
        {
            self.fold.not_recorded(last, context.epoch, context.since_previous_ms());
        }
        let in_order = track_state.advance(std::mem::take(&mut epoch.clocks));
        let census = joins.census.as_deref();
        let clusters = census.map(|census| track_state.tracker.next_epoch(census, context.time));
        let servers = census.map(|census| &**census).zip(clusters.as_deref());
        let roll = RollCall::of(observed.replies, servers, context.time);
        self.fold.figures.add(observed.sample, clusters.as_deref(), &context, self.fold.extent);
        let (extent, stopwatch) = (self.fold.extent, self.stopwatch);
        // Checks do not depend on each other, so they judge in parallel.
        let mut judgements: Vec<Option<Judgement>> = outputs
            .into_par_iter()
            .zip(&mut track_state.states)
            .zip(&*self.checks)
            .with_max_len(1)
            .map(|((output, state), check)| {
                let state = state.as_mut().filter(|_| in_order);
                let settings = CheckSettings::new(check, &self.options.settings)
                    .with_workloads(self.workloads);
                let judge = || judgement(settings, extent, output, state, context);
                let mut judgement = stopwatch.time(Stage::Judge(check.code), judge)?;
                gaps.correct(&mut judgement, check.endpoints(), check.required);
                Some(judgement)
            })
            .collect();
        if in_order {
            stopwatch.time(Stage::Shared("changes"), || {
                self.follow_changes(track, observed.state, &observed.contacts, &context);
            });
        }
        if let Some(bounds) = observed.bounds {
            self.keep_decided(&mut judgements, bounds, track, context);
        }
        if epoch.is_saved || epoch.is_from_metrics {
            drop_unreadable_settings(&mut judgements);
        }
        if !epoch.is_saved {
            self.fold.suspicions.clear();
        }
        for (check, judgement) in judgements.into_iter().enumerate() {
            match judgement {
                Some(judgement) => self.add((check, track), &context, &roll, judgement),
                None if in_order => self.fold.not_judged(check, context.epoch, Reason::CheckFailed),
                None => self.fold.not_judged(check, context.epoch, Reason::OutOfOrder),
            }
        }
        self.fold.end_epoch(track, &joins, &context, roll.into_presence());
        epoch.into_row()
    }

    fn follow_changes(
        &mut self,
        track: usize,
        state: Option<State>,
        contacts: &Contacts,
        context: &EpochContext,
    ) {
        let changes =
            state.as_ref().map(|state| self.tracker.compare(track, state)).unwrap_or_default();
        let step = Step {
            time_ms: context.time.as_millisecond(),
            contacts,
            state: state.as_ref(),
            before: self.tracker.known(track),
            changes: &changes,
        };
        self.fold.recorders.entry(track).or_default().add(&step);
        if let Some(state) = state {
            self.tracker.advance(track, state);
        }
        if let Some(all) = &mut self.changes {
            all.extend(changes);
        }
    }

    /// Judges the bounds of an epoch with rounded numbers, and keeps the verdicts on which they agree.
    fn keep_decided(
        &mut self,
        judgements: &mut [Option<Judgement>],
        [least, most]: [Vec<CheckOutput>; 2],
        track: usize,
        context: EpochContext,
    ) {
        let (checks, options) = (&*self.checks, self.options);
        let states = self.tracks[track].bounds.get_or_insert_with(|| [checks; 2].map(first_states));
        for (at, outputs) in least.into_iter().zip(most).enumerate() {
            let mut judge = |bound: usize, output| {
                judgement(
                    CheckSettings::new(checks[at], &options.settings)
                        .with_workloads(self.workloads),
                    Extent::Findings,
                    output,
                    states[bound][at].as_mut(),
                    context,
                )
            };
            if let (Some(printed), Some(least), Some(most)) =
                (&mut judgements[at], judge(0, outputs.0), judge(1, outputs.1))
            {
                rounding::keep_decided(printed, [least, most]);
            }
        }
    }

    fn add(
        &mut self,
        (check, track): (usize, usize),
        context: &EpochContext,
        roll: &RollCall,
        judgement: Judgement,
    ) {
        let label = Some(self.label.as_str());
        let problems = judgement.problems.iter();
        self.problems.extend(problems.map(|(kind, text)| Problem::new(kind, text.clone(), label)));
        let stage = Stage::Fold(self.checks[check].code);
        self.stopwatch.time(stage, || self.fold.add((check, track), context, roll, judgement));
    }

    fn add_problems(&mut self, problems: &[intake::Problem], epoch: &EpochSummary) {
        let label = Some(self.label.as_str());
        self.problems.extend(problems.iter().map(|problem| Problem::of_input(problem, label)));
        self.problems.extend(epoch.unreadable.iter().map(|(kind, text)| Problem {
            epoch: Some(epoch.uuid.clone()),
            ..Problem::new(kind, text.clone(), label)
        }));
    }

    /// The report on these epochs, which are all that were judged.
    pub(super) fn finish(mut self, evidence: &SystemEvidence<'_>) -> Judged {
        let mut verdicts = self.fold.take_log();
        for row in &mut verdicts {
            row.system.clone_from(&self.label);
        }
        let report = self.fold.report(evidence, self.coverage.rows());
        let Fold { checks, numbers, intervals, .. } = self.fold;
        Judged {
            report,
            problems: self.problems,
            verdicts,
            last_verdicts: Verdicts { checks, numbers, intervals },
            changes: self.changes.unwrap_or_default(),
        }
    }
}

/// Makes a judgement from the output of a check. There is none if the check failed, or if it
/// follows the sequence and has no state to compare with.
fn judgement(
    settings: CheckSettings<'_>,
    extent: Extent,
    output: CheckOutput,
    state: Option<&mut Opaque>,
    context: EpochContext,
) -> Option<Judgement> {
    match (&settings.check().scan, output) {
        (_, CheckOutput::Verdicts(judgement)) => Some(judgement),
        (Scan::Follow(follow), CheckOutput::Facts(facts)) => {
            let state: &mut (dyn Any + Send) = &mut **state?;
            let mut judging = Judging::new(settings, context).measuring(extent == Extent::Figures);
            let judged = catch_unwind(AssertUnwindSafe(|| {
                (follow.judge)(state, facts.as_ref(), &mut judging);
            }));
            judged.is_ok().then(|| judging.finish())
        }
        _ => None,
    }
}

/// An excerpt lacks most settings, and the entry of its file already says what it is.
fn drop_unreadable_settings(judgements: &mut [Option<Judgement>]) {
    for judgement in judgements.iter_mut().flatten() {
        judgement.problems.retain(|(kind, _)| *kind != "unreadable_setting");
    }
}
