//! Checks what outputs rely on. The engine makes only such reports, but a file may hold anything.
//!
//! Names and sentences need no check, because every output escapes them.

use std::collections::BTreeSet;

use crate::plain;
use crate::report::{
    Event, Finding, Input, Moment, Report, Series, SystemReport, Table, TableRow, Tables,
};

/// Most systems, and most checks and thresholds.
const SYSTEMS: usize = 10_000;
const CHECKS: usize = 10_000;
/// Most findings of all systems.
const FINDINGS: usize = 250_000;
/// Most rows times epochs of all systems. The timeline of each row has a mark for each epoch.
const MARKS: usize = 1_000_000_000;
/// Most bytes of the label of a system or of a threshold, which outputs repeat for each finding.
const REPEATED: usize = 4_096;
/// The largest count. Sums of counts then cannot overflow.
const COUNT: usize = u32::MAX as usize;
/// Digits of an id.
const ID: usize = 16;

type Checked = Result<(), String>;

fn require(holds: bool, otherwise: &str) -> Checked {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

fn limit(number: usize, most: usize, what: &str) -> Checked {
    if number <= most { Ok(()) } else { Err(format!("it exceeds the limit of {most} {what}")) }
}

pub(super) fn report(report: &Report) -> Checked {
    let systems = || report.systems.iter();
    require(report.report == "nats-hindsight", "it is a report of another tool")?;
    limit(report.systems.len(), SYSTEMS, "systems")?;
    limit(report.parameters.len(), CHECKS, "thresholds")?;
    limit(systems().map(|system| system.findings.len()).sum(), FINDINGS, "findings")?;
    let marks = |system: &SystemReport| {
        let rows = system.findings.len() + system.servers.len() + system.services.len();
        rows.saturating_mul(system.epochs.len())
    };
    limit(systems().map(marks).fold(0, usize::saturating_add), MARKS, "rows times epochs")?;
    let thresholds = report.parameters.iter().flat_map(|(key, value)| [key, value]);
    let digests = report.inputs.iter().flat_map(Input::files).map(|file| &file.digest);
    let mut own = thresholds.clone().chain(digests).chain([&report.rules]);
    require(
        !own.any(|text| text.contains(plain::deceives)),
        "a digest or threshold contains a control character",
    )?;
    for text in systems().map(|system| &system.system).chain(thresholds) {
        limit(text.len(), REPEATED, "bytes in a label or threshold")?;
    }
    let labels: BTreeSet<&str> = systems().map(|system| system.system.as_str()).collect();
    require(labels.len() == report.systems.len(), "two systems have the same label")?;
    systems().try_for_each(|system| {
        Epochs(system.epochs.len())
            .system(system)
            .map_err(|why| format!("system {}: {why}", system.system))
    })
}

fn id(text: &str) -> Checked {
    let is_id = text.len() == ID && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    require(is_id, "an id is not 16 hexadecimal digits")
}

fn counts(counts: impl IntoIterator<Item = usize>) -> Checked {
    counts.into_iter().try_for_each(|count| limit(count, COUNT, "in a count"))
}

/// The number of epochs of a system.
#[derive(Clone, Copy)]
struct Epochs(usize);

impl Epochs {
    fn epoch(self, epoch: usize) -> Checked {
        if epoch < self.0 { Ok(()) } else { Err(format!("there is no epoch {epoch}")) }
    }

    fn moments<'a>(self, moments: impl IntoIterator<Item = &'a Moment>) -> Checked {
        moments.into_iter().try_for_each(|at| self.epoch(at.epoch))
    }

    fn runs(self, runs: impl IntoIterator<Item = [usize; 2]>) -> Checked {
        runs.into_iter().try_for_each(|[from, to]| {
            require(from <= to, "a run of epochs ends before it begins")?;
            self.epoch(to)
        })
    }

    /// Runs that follow each other, so that they cover each epoch at most once.
    fn in_order(self, runs: impl Iterator<Item = [usize; 2]> + Clone) -> Checked {
        let mut pairs = runs.clone().zip(runs.clone().skip(1));
        require(pairs.all(|([_, to], [from, _])| to < from), "runs of epochs overlap")?;
        self.runs(runs)
    }

    fn system(self, system: &SystemReport) -> Checked {
        let mut epochs = system.epochs.iter().enumerate();
        require(
            epochs.all(|(at, epoch)| epoch.index == at),
            "the epochs are not numbered in order",
        )?;
        self.in_order(system.range.iter().flatten().copied())?;
        system.findings.iter().try_for_each(|finding| self.finding(finding))?;
        // A finding is in one row at most, so rows cannot multiply the output.
        let mut free: BTreeSet<&str> = system.findings.iter().map(|one| one.id.as_str()).collect();
        require(free.len() == system.findings.len(), "two findings have the same id")?;
        system.events.iter().try_for_each(|event| self.event(event, &mut free))?;
        system.story.steps.iter().filter_map(|step| step.finding.as_deref()).try_for_each(id)?;
        self.coverage(system)?;
        self.histories(system)?;
        system.overview.epoch.iter().try_for_each(|epoch| self.epoch(*epoch))?;
        counts(system.topology.iter().map(|topology| topology.more_leaf_nodes))?;
        system.tables.iter().chain(&system.worst_moment).try_for_each(|tables| self.tables(tables))
    }

    fn finding(self, finding: &Finding) -> Checked {
        let Finding { opened, closed, last_seen, .. } = finding;
        let others =
            finding.explained_by.iter().chain(&finding.told_by).chain(&finding.also_explained_by);
        others.chain([&finding.id, &finding.fingerprint]).try_for_each(|text| id(text))?;
        self.moments([&opened.moment, last_seen])?;
        self.runs([[opened.moment.epoch, last_seen.epoch]])?;
        self.moments(opened.last_ok.iter().chain(&opened.last_good))?;
        self.moments(closed.iter().flat_map(|end| end.last_bad.iter().chain([&end.moment])))?;
        self.moments(finding.changes.iter().map(|change| &change.moment))?;
        let changes = finding.changes.iter().map(|change| change.moment.epoch);
        require(changes.is_sorted(), "the changes of a finding are not in order")?;
        self.in_order(finding.verdicts.iter().map(|run| [run.0, run.1]))?;
        self.runs(finding.gaps.iter().map(|gap| [gap.from, gap.to]))?;
        finding.evidence.iter().try_for_each(|fact| self.epoch(fact.epoch))?;
        finding.measure.iter().try_for_each(|measure| self.series(&measure.series))?;
        let mut steps = finding.measure.iter().flat_map(|measure| &measure.limit_steps);
        steps.try_for_each(|step| self.epoch(step.epoch))?;
        counts([finding.flaps, finding.omitted])
    }

    fn event(self, event: &Event, free: &mut BTreeSet<&str>) -> Checked {
        id(&event.root)?;
        let is_whole = !event.rows.is_empty() && event.rows.len() == event.lines.len();
        require(is_whole && event.causes <= event.rows.len(), "an event lacks rows or lines")?;
        for row in &event.rows {
            let is_own = !row.is_empty() && row.iter().all(|id| free.remove(id.as_str()));
            require(is_own, "a row of an event has a finding that is missing or in another row")?;
        }
        event.lines.iter().try_for_each(|line| {
            let known = [&line.last_seen, &line.last_good, &line.until].into_iter().flatten();
            self.moments(known.chain([&line.since]))?;
            self.in_order(line.marks.iter().map(|mark| [mark.0, mark.1]))?;
            counts([line.times])
        })
    }

    fn coverage(self, system: &SystemReport) -> Checked {
        limit(system.checks.len(), CHECKS, "checks")?;
        for one in &system.checks {
            counts([one.subjects, one.ok, one.finding, one.unknown, one.not_applicable])?;
        }
        for one in &system.unproven {
            self.epoch(one.epoch)?;
            counts([one.count])?;
        }
        counts(system.unknowns.iter().map(|one| one.count))?;
        counts(system.unseen.iter().map(|one| one.count))?;
        counts(system.blind.iter().flat_map(|one| [one.count, one.judgements]))?;
        let requests = system.coverage.iter().flat_map(|row| &row.gaps).map(|one| &one.epochs);
        let mut all = requests
            .chain(system.unknowns.iter().map(|one| &one.epochs))
            .chain(system.blind.iter().map(|one| &one.epochs))
            .chain(system.unseen.iter().map(|one| &one.epochs))
            .chain(system.exceptions.iter().map(|one| &one.epochs));
        all.try_for_each(|runs| self.in_order(runs.iter().copied()))
    }

    fn histories(self, system: &SystemReport) -> Checked {
        for run in system.servers.iter().flat_map(|server| &server.runs) {
            self.runs([[run.from, run.to]])?;
            counts([run.process])?;
        }
        for run in system.services.iter().flat_map(|service| &service.runs) {
            self.runs([[run.from, run.to]])?;
            counts(run.instances.values().copied())?;
        }
        self.runs(system.pauses.iter().map(|pause| [pause.after, pause.before]))
    }

    fn series(self, series: &Series) -> Checked {
        series.runs.iter().flatten().try_for_each(|(epoch, _)| self.epoch(*epoch))?;
        self.runs(series.unseen.iter().copied())
    }

    fn tables(self, tables: &Tables) -> Checked {
        self.epoch(tables.epoch)?;
        self.table(tables.servers.as_ref())?;
        self.table(tables.streams.as_ref())?;
        self.table(tables.consumers.as_ref())?;
        self.table(tables.accounts.as_ref())?;
        self.table(tables.connections.as_ref())?;
        self.table(tables.services.as_ref())?;
        let streams = tables.streams.iter().flat_map(|table| &table.rows);
        streams.flat_map(|row| &row.values.top_consumers).try_for_each(|row| self.row(row))
    }

    fn table<V>(self, table: Option<&Table<V>>) -> Checked {
        let Some(Table { total, rows, rest, .. }) = table else { return Ok(()) };
        require(rows.len().max(rest.count) <= *total, "a table has more rows than its total")?;
        counts([*total])?;
        rows.iter().try_for_each(|row| self.row(row))
    }

    fn row<V>(self, row: &TableRow<V>) -> Checked {
        let mut flags = row.finding.iter().chain(row.findings_by_field.values());
        flags.try_for_each(|flag| id(&flag.id))?;
        row.series.values().try_for_each(|series| self.series(series))
    }
}
