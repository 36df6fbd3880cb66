//! Judges the epochs of one system as they come, in memory that does not grow with their number.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::take;

use jiff::Timestamp;
use nats_hindsight_model::decode::DecodeCache;
use nats_hindsight_model::intake::EpochIndex;
use rayon::ThreadPool;

use super::by_subject::BySubject;
use super::conclude::conclude;
use super::display::show_name;
use super::episode::{Episode, Period};
use super::epochs::Epochs;
use super::figures::Sampler;
use super::fold::Fold;
use super::intervals::Intervals;
use super::judge::{GENERATION, cache};
use super::moment::verdict_on;
use super::observe::observe;
use super::options::{Checks, Extent, Options, Request};
use super::overview::Caveat;
use super::range::Range;
use super::timeline::{Timeline, Track};
use super::unknowns::Unknowns;
use super::{EngineError, overview, pool};
use crate::pace::Pace;
use crate::report::{
    BlindSpot, EpochRow, Finding, Headline, Problem, Report, SourceCoverage, SystemReport, rfc3339,
};
use crate::verdict::EpochContext;
use nats_hindsight_checks::causes::CHANGES;

/// Steps between epochs from which the usual one is taken.
const STEPS: usize = 100;

/// Judges the epochs of one system one after the other.
///
/// It finds what [`analyze`](super::analyze) finds in the same epochs. Their order is up to the caller:
/// the oldest comes first.
pub struct Follower<'a> {
    options: &'a Options,
    checks: Checks,
    pool: ThreadPool,
    cache: DecodeCache,
    timeline: Timeline<'a>,
    collectors: Vec<Collector>,
    /// How many epochs were judged.
    count: usize,
    /// UUIDs of the epochs in which an open finding began, and of the last epoch.
    uuids: BTreeMap<usize, String>,
    sampler: Sampler,
    /// Reloads, edits and the like that are over, and may still turn out to be causes.
    recent: Vec<Episode>,
}

/// A collector, whose epochs are one track.
struct Collector {
    id: String,
    last: Timestamp,
    /// The last steps between its epochs, in milliseconds.
    steps: VecDeque<i64>,
}

/// What changed with an epoch.
#[derive(Debug)]
pub struct News {
    /// The epoch.
    pub epoch: EpochRow,
    /// Findings that began with it, the worst first.
    pub opened: Vec<Finding>,
    /// Findings that last and look different now, for instance worse.
    pub changed: Vec<Finding>,
    /// Findings that it ended.
    pub closed: Vec<Finding>,
    /// What could not be judged in it.
    pub blind: Vec<BlindSpot>,
    /// What could not be read of it.
    pub problems: Vec<Problem>,
}

impl<'a> Follower<'a> {
    /// Begins with no epoch. `label` is the name of the system.
    ///
    /// # Errors
    /// If the threads cannot be started.
    pub fn new(label: &str, options: &'a Options) -> Result<Self, EngineError> {
        let checks = options.selected();
        Ok(Self {
            options,
            pool: pool(options.threads)?,
            cache: cache(&checks),
            timeline: Timeline::new(
                label.to_owned(),
                &checks,
                options,
                Request::default(),
                Vec::new(),
            ),
            sampler: Sampler::new(&checks, Extent::Findings, None).following_changes(false),
            recent: Vec::new(),
            checks,
            collectors: Vec::new(),
            count: 0,
            uuids: BTreeMap::new(),
        })
    }

    /// Judges the next epoch.
    pub fn add(&mut self, epoch: &EpochIndex) -> News {
        let (track, context) = self.place(epoch);
        if self.count.is_multiple_of(GENERATION) {
            self.cache.next_generation();
        }
        self.uuids.insert(self.count, epoch.uuid.clone());
        self.count += 1;
        let Self { pool, checks, options, cache, timeline, sampler, .. } = self;
        let row = pool.install(|| {
            let observed = observe(
                epoch,
                checks,
                &options.settings,
                (Request::default(), Some(&*sampler)),
                &context,
                cache,
            );
            timeline.judge(observed, track)
        });
        let (findings, blind) = self.now(&row);
        let mut news = News {
            opened: Vec::new(),
            changed: Vec::new(),
            closed: Vec::new(),
            blind,
            problems: take(&mut self.timeline.problems),
            epoch: row,
        };
        for finding in findings {
            let changed = finding.changes.last().map_or(0, |change| change.moment.epoch);
            match &finding.closed {
                Some(_) => news.closed.push(finding),
                None if finding.opened.moment.epoch == context.epoch => news.opened.push(finding),
                None if changed == context.epoch => news.changed.push(finding),
                None => {}
            }
        }
        self.remember(&news.closed, context.time.as_millisecond());
        self.forget(context.epoch);
        news
    }

    /// All findings that last, the worst first.
    pub fn open(&self) -> Vec<Finding> {
        self.findings()
    }

    /// The findings that last as a report, for outputs that show the present.
    pub fn report(&self, last: &EpochRow) -> Report {
        let mut system = SystemReport {
            system: self.timeline.label.clone(),
            sources: vec![SourceCoverage::of_epochs(1)],
            epochs: vec![last.clone()],
            findings: self.findings(),
            checks: self.timeline.fold.totals.clone(),
            ..SystemReport::default()
        };
        let caveat = Caveat::of(&system, &self.timeline.fold.presences, 0).sentences(&[]);
        system.headline = Headline { says: caveat.clone(), caveat, ..Headline::default() };
        super::report_of(self.options, vec![system], Vec::new(), Vec::new())
    }

    /// What the check of a finding says of its subject in the last epoch; `None` if nothing. The
    /// finding may come from another recording.
    pub fn verdict(&self, finding: &Finding) -> Option<&'static str> {
        let check = self.checks.iter().position(|check| check.code == finding.code)?;
        let fold = &self.timeline.fold;
        verdict_on(finding, &fold.intervals[check], &fold.numbers, self.count.checked_sub(1)?)
    }

    /// The track of an epoch, and its place in time.
    fn place(&mut self, epoch: &EpochIndex) -> (usize, EpochContext) {
        let time = epoch.head.start;
        let id = &epoch.head.collector.id;
        let known = self.collectors.iter().position(|collector| collector.id == *id);
        let track = known.unwrap_or(self.collectors.len());
        let mut previous = None;
        if let Some(collector) = self.collectors.get_mut(track) {
            previous = Some(collector.last);
            collector.steps.push_back(time.as_millisecond() - collector.last.as_millisecond());
            if collector.steps.len() > STEPS {
                collector.steps.pop_front();
            }
            collector.last = time;
            let steps = collector.steps.iter().copied().collect();
            self.timeline.set_pace(track, Pace::of(steps));
        } else {
            let (id, steps) = (id.clone(), VecDeque::new());
            self.collectors.push(Collector { id, last: time, steps });
            self.timeline.add_track(Track::new(&self.checks, Pace::default()));
        }
        let epoch = self.count;
        (track, EpochContext { epoch, time, previous, confirm_after_ms: 0, header_lost: false })
    }

    /// The findings that last or ended just now, if any of them has news, and what could not be judged.
    fn now(&self, row: &EpochRow) -> (Vec<Finding>, Vec<BlindSpot>) {
        let fold = &self.timeline.fold;
        let mut intervals = fold.intervals.iter().flat_map(BySubject::iter);
        let news = intervals.any(|(_, of)| of.has_news(row.index));
        let findings = if news { self.findings() } else { Vec::new() };
        let range = Range::of(self.options, std::slice::from_ref(row));
        let mut blind = fold.unknowns.by_cause(&self.checks, &fold.numbers, &range);
        let subjects = blind.iter_mut().flat_map(|one| one.subjects.iter_mut().chain(&mut one.by));
        subjects.for_each(|subject| show_name(subject, &fold.names));
        (findings, blind)
    }

    fn episodes(&self) -> Vec<Episode> {
        let uuid = |at: usize| self.uuids.get(&at).map(String::as_str);
        self.timeline.fold.episodes(&Epochs { count: self.count, uuid: &uuid })
    }

    fn findings(&self) -> Vec<Finding> {
        let end = self
            .collectors
            .iter()
            .map(|collector| collector.last)
            .max()
            .map(rfc3339)
            .unwrap_or_default();
        let (mut episodes, range) = (self.episodes(), Range::default());
        episodes.extend_from_slice(&self.recent);
        let mut findings =
            conclude(episodes, &mut [], &self.timeline.fold.context(&range, self.count, &end))
                .findings;
        let reported: BTreeSet<&String> = self.recent.iter().map(|episode| &episode.id).collect();
        findings.retain(|finding| !reported.contains(&finding.id));
        findings
    }

    /// Keeps the recent past, in which the cause of a later finding may lie.
    fn remember(&mut self, closed: &[Finding], now_ms: i64) {
        if closed.iter().any(|finding| CHANGES.contains(&finding.trouble)) {
            let ended = self
                .episodes()
                .into_iter()
                .filter(|it| it.span.closed.is_some() && CHANGES.contains(&it.trouble()));
            self.recent.extend(ended);
        }
        let oldest = now_ms - Period::MEMORY_MS;
        self.recent.retain(|episode| episode.period().until >= oldest);
        for recorder in self.timeline.fold.recorders.values_mut() {
            recorder.forget(oldest);
        }
    }

    /// Drops what only a report of the whole sequence would need.
    fn forget(&mut self, epoch: usize) {
        self.timeline.fold.forget(epoch);
        let fold = &self.timeline.fold;
        let all = fold.intervals.iter().flat_map(BySubject::iter);
        let open: BTreeSet<usize> = all.filter_map(|(_, of)| of.open_since()).collect();
        self.uuids.retain(|at, _| open.contains(at));
        self.timeline.forget();
    }
}

impl Fold<'_> {
    /// Keeps open findings, and subjects that may come back.
    fn forget(&mut self, epoch: usize) {
        for of_check in &mut self.intervals {
            let is_kept =
                |of: &Intervals| of.is_open() || of.is_judged_in(epoch) || of.may_exist_in(epoch);
            for number in of_check.those(&|_, of| !is_kept(of)) {
                of_check.remove(number);
            }
            for number in of_check.those(&|_, _| true) {
                of_check.step(number, "forget", Intervals::forget);
            }
            of_check.end_epoch();
        }
        let kept = self.intervals.iter().flat_map(BySubject::iter);
        self.numbers.retain(kept.map(|(number, _)| number));
        self.unknowns = Unknowns::default();
        self.exceptions.clear();
        self.unseen.clear();
        self.pauses.clear();
        self.presences.drain(..self.presences.len().saturating_sub(1));
        self.histories = overview::Histories::default();
    }
}
