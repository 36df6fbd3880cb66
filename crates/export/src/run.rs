//! Takes the rows of all epochs, in order.

use std::collections::BTreeSet;
use std::io;
use std::ops::ControlFlow;

use jiff::Timestamp;
use nats_hindsight_analyzer::engine::{self, EngineError, Progress};
use nats_hindsight_analyzer::report::{Problem, SystemReport};
use nats_hindsight_model::JoinCache;
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::intake::{EpochIndex, Intake};
use nats_hindsight_model::logs::SystemLogs;
use nats_hindsight_model::rows::{Layout, TableKind};
use nats_hindsight_model::systems::System;
use nats_hindsight_snapshot::Endpoint;
use rayon::ThreadPool;
use rayon::prelude::*;

use crate::judged::Judged;
use crate::list::{Exported, Origin};
use crate::output::{Files, day};
use crate::recorded::{Reader, Recorded};
use crate::table::Row;

/// Why nothing was written, or not all.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The recording could not be judged.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// A file could not be written.
    #[error(transparent)]
    Write(#[from] io::Error),
}

/// What is exported, and under which name.
#[derive(Default)]
pub struct Options {
    /// How the tables of the report are made.
    pub judging: engine::Options,
    /// Name of the system, in place of the label in the recording. If there are several systems, their
    /// labels follow it.
    pub name: Option<String>,
}

impl Options {
    /// Only the epochs that began at this moment.
    pub fn at(moment: Timestamp) -> Self {
        let judging =
            engine::Options { from: Some(moment), to: Some(moment), ..engine::Options::default() };
        Self { judging, name: None }
    }

    fn name_of(&self, label: &str, systems: usize) -> String {
        match &self.name {
            None => label.to_owned(),
            Some(name) if systems == 1 => name.clone(),
            Some(name) => format!("{name}-{label}"),
        }
    }
}

/// Some rows of one table, all of one system.
pub struct Part<'a> {
    /// Place of the table among those that were asked for.
    pub table: usize,
    /// Name of the system; `all` for what belongs to no single one.
    pub system: &'a str,
    /// Day of the epochs, such as `2026-12-24`.
    pub day: &'a str,
    /// The epoch, if all rows are of one.
    pub epoch: Option<&'a EpochRead>,
    /// The rows.
    pub rows: Vec<Row>,
}

/// An epoch whose rows were read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EpochRead {
    /// Its start.
    pub time: Timestamp,
    /// Id of the collector.
    pub collector: String,
    /// Whether it is whole, and every request got all answers.
    pub complete: bool,
}

/// What was read, and what was not seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// Systems.
    pub systems: usize,
    /// Epochs.
    pub epochs: usize,
    /// Epochs that lack an answer or a part.
    pub incomplete: usize,
    /// Rows of all tables.
    pub rows: usize,
}

impl Summary {
    /// What the rows cannot tell, as the end of a sentence; empty if nothing is missing.
    pub fn missing(&self, unreadable: usize) -> String {
        let missing = [
            (self.incomplete, "epochs are incomplete: see the table `answers`"),
            (unreadable, "parts could not be read: see the table `problems`"),
        ];
        let missing = missing.into_iter().filter(|(count, _)| *count > 0);
        missing.fold(String::new(), |text, (count, what)| format!("{text}; {count} {what}"))
    }
}

/// The rows of one epoch, by table.
struct EpochRows {
    epoch: EpochRead,
    tables: Vec<(usize, Vec<Row>)>,
}

/// Writes the tables of a recording.
///
/// # Errors
/// If a file cannot be written, the threads cannot be started, or `progress` asks for no more.
pub fn export(
    intake: &Intake,
    tables: &[Exported],
    options: &Options,
    mut files: Files,
    progress: &Progress<'_>,
) -> Result<Summary, ExportError> {
    let run = Run::new(intake, tables, options, progress)?;
    for system in &run.systems {
        let epochs = system.epochs.iter().map(|(at, _)| &intake.epochs[*at]);
        let days: BTreeSet<String> =
            epochs.filter(|epoch| run.wants(epoch)).map(|epoch| day(epoch.start())).collect();
        days.iter().try_for_each(|day| files.claim(&system.label, day))?;
    }
    run.logs.iter().try_for_each(|logs| files.claim(&run.name_of(&logs.label), &last_day(logs)))?;
    let summary =
        run.read(&mut |part| files.add(part.table, (part.system, part.day), part.rows))?;
    files.finish()?;
    Ok(summary)
}

/// The day under which the rows of logs are filed.
fn last_day(logs: &SystemLogs) -> String {
    engine::slice_times(logs).last().copied().map(day).unwrap_or_default()
}

/// Reads the rows of tables. `each` gets them in an order that is always the same.
///
/// # Errors
/// Those of `each`; if the threads cannot be started, or `progress` asks for no more.
pub fn read(
    intake: &Intake,
    tables: &[Exported],
    options: &Options,
    progress: &Progress<'_>,
    each: &mut dyn FnMut(Part<'_>) -> io::Result<()>,
) -> Result<Summary, ExportError> {
    Run::new(intake, tables, options, progress)?.read(each)
}

/// A recording, and what is wanted of it.
struct Run<'a> {
    intake: &'a Intake,
    tables: &'a [Exported],
    options: &'a Options,
    progress: &'a Progress<'a>,
    pool: ThreadPool,
    systems: Vec<System>,
    logs: Vec<SystemLogs>,
    /// The logs of systems without epochs, by their places among these.
    alone: Vec<usize>,
}

impl<'a> Run<'a> {
    fn new(
        intake: &'a Intake,
        tables: &'a [Exported],
        options: &'a Options,
        progress: &'a Progress<'a>,
    ) -> Result<Self, EngineError> {
        let (pool, mut systems) = engine::systems(intake, options.judging.threads)?;
        let logs = engine::logs(intake, options.judging.threads)?;
        let alone = (0..logs.len())
            .filter(|at| systems.iter().all(|system| system.label != logs[*at].label));
        let alone: Vec<usize> = alone.collect();
        let count = systems.len() + alone.len();
        for system in &mut systems {
            system.label = options.name_of(&system.label, count);
        }
        Ok(Self { intake, tables, options, progress, pool, systems, logs, alone })
    }

    fn name_of(&self, label: &str) -> String {
        self.options.name_of(label, self.systems.len() + self.alone.len())
    }

    /// The tables of logs. Returns how many slices stand for epochs.
    fn read_logs(&self, each: &mut dyn FnMut(Part<'_>) -> io::Result<()>) -> io::Result<usize> {
        let range = (self.options.judging.from, self.options.judging.to);
        for (logs, (table, exported)) in self
            .logs
            .iter()
            .flat_map(|logs| self.tables.iter().enumerate().map(move |it| (logs, it)))
        {
            let Origin::Logged(logged) = exported.origin else { continue };
            let system = self.name_of(&logs.label);
            let rows =
                logged.rows((&system, logs), range).into_iter().map(|row| exported.pick(row));
            each(Part {
                table,
                system: &system,
                day: &last_day(logs),
                epoch: None,
                rows: rows.collect(),
            })?;
        }
        Ok(self.alone.iter().map(|at| engine::slice_times(&self.logs[*at]).len()).sum())
    }

    fn read(
        &self,
        each: &mut dyn FnMut(Part<'_>) -> io::Result<()>,
    ) -> Result<Summary, ExportError> {
        let mut summary =
            Summary { systems: self.systems.len() + self.alone.len(), ..Summary::default() };
        let mut counted = |part: Part<'_>| {
            summary.rows += part.rows.len();
            each(part)
        };
        let (epochs, incomplete) = self.read_epochs(&mut counted)?;
        let epochs = epochs + self.read_logs(&mut counted)?;
        self.read_reports(&mut counted)?;
        Ok(Summary { epochs, incomplete, ..summary })
    }

    /// Whether an epoch is in the time that is wanted.
    fn wants(&self, epoch: &EpochIndex) -> bool {
        let (judging, start) = (&self.options.judging, epoch.start());
        judging.from.is_none_or(|from| start >= from) && judging.to.is_none_or(|to| start <= to)
    }

    /// The tables of replies. Returns how many epochs there are, and how many of them are incomplete.
    fn read_epochs(
        &self,
        each: &mut dyn FnMut(Part<'_>) -> io::Result<()>,
    ) -> Result<(usize, usize), ExportError> {
        let (mut count, mut incomplete) = (0, 0);
        let source = Source::new(self.tables);
        for system in &self.systems {
            let epochs = system.epochs.iter().map(|(at, _)| &self.intake.epochs[*at]);
            let epochs: Vec<&EpochIndex> = epochs.filter(|epoch| self.wants(epoch)).collect();
            let mut chunks = epochs.chunks(self.pool.current_num_threads().max(1));
            let read = |some: &[&EpochIndex]| {
                let read = some.par_iter().map(|epoch| source.read(epoch, &system.label));
                let read: Vec<EpochRows> = read.collect();
                source.cache.next_generation();
                read
            };
            let mut ready = chunks.next().map(|some| self.pool.install(|| read(some)));
            while let Some(some) = ready.take() {
                let following = chunks.next();
                // The next epochs are read while the rows of these are used.
                let used = self.pool.in_place_scope(|scope| {
                    let ready = &mut ready;
                    scope.spawn(move |_| *ready = following.map(read));
                    some.into_iter().try_for_each(|rows| {
                        count += 1;
                        incomplete += usize::from(!rows.epoch.complete);
                        self.use_rows(rows, &system.label, count, each)
                    })
                });
                used?;
            }
        }
        Ok((count, incomplete))
    }

    /// Hands on the rows of an epoch, and tells that so many are done.
    fn use_rows(
        &self,
        EpochRows { epoch, tables }: EpochRows,
        system: &str,
        count: usize,
        each: &mut dyn FnMut(Part<'_>) -> io::Result<()>,
    ) -> Result<(), ExportError> {
        let day = day(epoch.time);
        for (table, rows) in tables {
            each(Part { table, system, day: &day, epoch: Some(&epoch), rows })?;
        }
        if (self.progress)(count, self.intake.epochs.len()).is_break() {
            return Err(EngineError::Stopped.into());
        }
        Ok(())
    }

    /// Judges the recording for the tables of the report, if any are wanted.
    fn read_reports(
        &self,
        each: &mut dyn FnMut(Part<'_>) -> io::Result<()>,
    ) -> Result<(), ExportError> {
        let judged = self.tables.iter().enumerate().filter_map(|(at, table)| match table.origin {
            Origin::Judged(judged) => Some((at, table, judged)),
            Origin::Recorded(_) | Origin::Logged(_) => None,
        });
        let judged: Vec<(usize, &Exported, Judged)> = judged.collect();
        if judged.is_empty() {
            return Ok(());
        }
        let options = self.options;
        let name_of = |label: &str| self.name_of(label);
        let (mut problems, mut last, mut written) = (Vec::new(), String::new(), Ok(()));
        let of_system = &mut |mut system: SystemReport, of_system: Vec<Problem>| {
            system.system = name_of(&system.system);
            problems.extend(of_system);
            let in_range = system.range.iter().flatten().last();
            let epoch = in_range.map_or(system.epochs.last(), |[_, to]| system.epochs.get(*to));
            let day = epoch.and_then(|epoch| epoch.time.get(..10)).unwrap_or_default().to_owned();
            written = judged.iter().try_for_each(|(table, exported, judged)| {
                let rows = judged.rows(&system, self.intake.configurations());
                let rows = rows.into_iter().map(|row| exported.pick(row));
                each(Part {
                    table: *table,
                    system: &system.system,
                    day: &day,
                    epoch: None,
                    rows: rows.collect(),
                })
            });
            last = last.clone().max(day);
            if written.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        };
        let others = engine::each_system(self.intake, &options.judging, self.progress, of_system);
        written?;
        problems.extend(others?);
        for problem in &mut problems {
            let label = problem.system.as_deref().map(name_of);
            problem.system = label.or_else(|| options.name.clone());
        }
        problems.sort();
        problems.dedup();
        for (table, exported, judged) in &judged {
            let rows = judged.rows_of_all(&problems).into_iter().map(|row| exported.pick(row));
            let rows: Vec<Row> = rows.collect();
            if !rows.is_empty() {
                each(Part { table: *table, system: "all", day: &last, epoch: None, rows })?;
            }
        }
        Ok(())
    }
}

/// What is read of each epoch.
struct Source<'a> {
    tables: Vec<(usize, &'a Exported, Recorded)>,
    cache: DecodeCache,
}

impl<'a> Source<'a> {
    fn new(tables: &'a [Exported]) -> Self {
        let tables = tables.iter().enumerate().filter_map(|(at, table)| match table.origin {
            Origin::Recorded(recorded) => Some((at, table, recorded)),
            Origin::Judged(_) | Origin::Logged(_) => None,
        });
        let tables: Vec<_> = tables.collect();
        let columns = tables.iter().flat_map(|(_, table, recorded)| recorded.read(&table.picked));
        let layout = Layout::new(columns);
        let rows_only = tables.iter().all(|(_, _, table)| matches!(table, Recorded::Rows(_)));
        let cache = DecodeCache::default().with_layout(layout).with_rows_only(rows_only);
        let cache = cache.without_expected();
        Self { tables, cache }
    }

    /// Whether any of the tables needs the replies of an endpoint.
    fn reads(&self, endpoint: &Endpoint) -> bool {
        let of_rows = |kind: TableKind| kind.endpoint() == *endpoint;
        // Every reply names its server. Not all that came over HTTP do: these tell whose id it is.
        let names = [Endpoint::VARZ, Endpoint::STATSZ];
        let services = Endpoint::VERBS.contains(endpoint) || *endpoint == Endpoint::CONNZ;
        self.tables.iter().any(|(_, _, table)| match table {
            Recorded::Answers => true,
            Recorded::Services => services,
            Recorded::Rows(kind) => {
                let named = names.contains(&kind.endpoint());
                of_rows(*kind) || (!named && names.contains(endpoint))
            }
        })
    }

    fn read(&self, index: &EpochIndex, system: &str) -> EpochRows {
        let (epoch, _) = load(index, &|endpoint| self.reads(endpoint), &self.cache);
        let joins = JoinCache::default();
        let reader = Reader::new(&epoch, &joins, system);
        let rows = self.tables.iter().map(|(at, table, of)| (*at, reader.rows(*of, &table.picked)));
        let tables = rows.collect();
        let epoch = EpochRead {
            time: epoch.time(),
            collector: epoch.header.collector.id.clone(),
            complete: epoch.complete(),
        };
        EpochRows { epoch, tables }
    }
}
