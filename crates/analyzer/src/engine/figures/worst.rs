//! The rows that an incident affected, as they were at its worst. The tables of the last epoch no longer show it.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::history::{History, Known};
use super::rank::{self, Ranked};
use super::read::Sample;
use super::rows::Moment;
use crate::engine::display::{by_ids, show_name};
use crate::engine::roll::Presence;
use crate::report::{
    Event, Finding, Line, Mark, Severity, Subject, SystemReport, Table, TableRow, Tables,
};

/// Most rows of a table.
const ROWS: usize = 8;

/// An event that was worse earlier than it is at the end.
pub(super) struct PastIncident {
    pub(super) worst_epoch: usize,
    /// What it affected. Accounts are known by id.
    subjects: BTreeSet<Subject>,
}

/// How bad an epoch was. The fields are in the order of their weight.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
struct Score {
    critical: usize,
    warnings: usize,
    /// How far the measures were from their first values, up or down. Each adds at most 1.
    deviation: f64,
}

impl PastIncident {
    /// The first event of a report in which a problem has ended, unless it is at its worst in the `last` epoch.
    pub(super) fn of(report: &SystemReport, last: usize) -> Option<Self> {
        let is_over = |line: &Line| !line.open && !line.momentary && line.severity > Severity::Info;
        let event = report.events.iter().find(|event| event.lines.iter().any(is_over))?;
        let ids: BTreeSet<&String> = event.rows.iter().flatten().collect();
        let findings: Vec<&Finding> =
            report.findings.iter().filter(|finding| ids.contains(&finding.id)).collect();
        let is_covered = |epoch: usize| {
            let contains = |[from, to]: &[usize; 2]| (*from..=*to).contains(&epoch);
            report.range.as_ref().is_none_or(|runs| runs.iter().any(contains))
        };
        // Backlogs grow while an incident lasts, so the latest of equal epochs shows the most.
        let (worst_epoch, _) = scores(event, &findings, last)
            .into_iter()
            .enumerate()
            .filter(|(epoch, score)| score.critical + score.warnings > 0 && is_covered(*epoch))
            .reduce(|worst, next| if next.1 >= worst.1 { next } else { worst })?;
        (worst_epoch < last).then(|| Self { worst_epoch, subjects: subjects(report, &findings) })
    }

    /// The affected streams and consumers that a sample lacks because all of their servers are missing.
    pub(super) fn absent<'a>(
        &'a self,
        sample: &Sample,
        presence: &Presence,
        history: &'a History,
    ) -> Vec<(&'a Subject, &'a Known)> {
        let streams = sample.streams.described().map(|(stream, _)| &stream.subject);
        let consumers = sample.streams.all.iter().flat_map(|stream| &stream.consumers);
        let reported: BTreeSet<&Subject> = streams.chain(consumers.map(|it| &it.subject)).collect();
        let is_missing = |server: &SmolStr| presence.absent.iter().any(|it| it.seat == *server);
        self.subjects
            .iter()
            .filter(|subject| !reported.contains(subject))
            .filter_map(|subject| Some((subject, history.get(subject)?)))
            .filter(|(_, known)| known.holders.iter().all(is_missing))
            .collect()
    }

    /// The affected rows, if there are any. Connections are left out, because their last table has their peaks.
    pub(super) fn tables(
        &self,
        moment: &Moment<'_>,
        names: &BTreeMap<SmolStr, SmolStr>,
    ) -> Option<Tables> {
        let mut streams = moment.streams();
        for stream in &mut streams {
            stream.values.top_consumers.clear();
        }
        let tables = Tables {
            epoch: moment.epoch,
            servers: self.table(moment.servers(), names),
            streams: self.table(streams, names),
            consumers: self.table(moment.consumers(), names),
            accounts: moment.accounts().and_then(|rows| self.table(rows, names)),
            connections: None,
            services: moment.services().and_then(|rows| self.table(rows, names)),
        };
        let empty = Tables { epoch: moment.epoch, ..Tables::default() };
        (tables != empty).then_some(tables)
    }

    fn table<V: Ranked>(
        &self,
        mut rows: Vec<TableRow<V>>,
        names: &BTreeMap<SmolStr, SmolStr>,
    ) -> Option<Table<V>> {
        rows.retain(|row| self.subjects.contains(&row.subject));
        let mut table = rank::table(rows, false, true);
        table.rows.truncate(ROWS);
        table.rest.count = table.total - table.rows.len();
        for row in &mut table.rows {
            show_name(&mut row.subject, names);
        }
        (table.total > 0).then_some(table)
    }
}

/// The score of each epoch up to the last.
fn scores(event: &Event, findings: &[&Finding], last: usize) -> Vec<Score> {
    let mut scores = vec![Score::default(); last + 1];
    for row in event.each_row().filter(|row| !row.line.momentary) {
        for &Mark(from, to, severity) in &row.line.marks {
            for score in scores.iter_mut().take(to + 1).skip(from) {
                match severity {
                    "critical" => score.critical += row.ids.len(),
                    "warning" => score.warnings += row.ids.len(),
                    _ => {}
                }
            }
        }
    }
    for measure in findings.iter().filter_map(|finding| finding.measure.as_ref()) {
        let points = || measure.series.runs.iter().flatten();
        let Some((_, first)) = points().next() else { continue };
        let distance = |value: f64| (value - first.0).abs();
        let most = points().map(|(_, value)| distance(value.0)).fold(f64::MIN_POSITIVE, f64::max);
        for (epoch, value) in points() {
            if let Some(score) = scores.get_mut(*epoch) {
                score.deviation += distance(value.0) / most;
            }
        }
    }
    scores
}

/// The subjects of findings, of their roots, and of the triggers that are linked to either.
fn subjects(report: &SystemReport, findings: &[&Finding]) -> BTreeSet<Subject> {
    let roots = || findings.iter().filter_map(|finding| finding.root_cause.as_ref());
    let ids: BTreeSet<&String> =
        findings.iter().map(|finding| &finding.id).chain(roots().map(|root| &root.id)).collect();
    let links = report.diagnosis.links.iter().map(|link| [&link.cause, &link.effect]);
    let near: BTreeSet<&String> =
        links.filter(|ends| ends.iter().any(|id| ids.contains(id))).flatten().collect();
    let triggers = report.diagnosis.triggers.iter().map(|trigger| &trigger.what);
    let related = triggers.filter(|it| near.contains(&it.id)).chain(roots());
    let own = findings.iter().map(|finding| &finding.subject);
    own.chain(related.flat_map(|it| &it.subjects)).map(by_ids).collect()
}
