//! A finding as one row, for the formats that list findings one by one.

use std::collections::{BTreeMap, BTreeSet};

use super::file_line::FileLine;
use super::subject;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Finding, Invocation, Line, Moment, Report, Subject, SystemReport,
};
use nats_hindsight_analyzer::words::{is_unknown, known};

/// The names of the fields of a row, in order.
pub(super) const FIELDS: [&str; 18] = [
    "system",
    "event",
    "id",
    "check",
    "name",
    "severity",
    "worst_severity",
    "subject",
    "says",
    "open",
    "good_until",
    "first_seen",
    "last_seen",
    "ended",
    "sure",
    "do",
    "command",
    "run_in",
];

/// A finding of a system.
pub(super) struct Row<'a> {
    pub(super) system: &'a str,
    /// Id of the finding at the root of its event.
    pub(super) event: &'a str,
    pub(super) finding: &'a Finding,
}

/// All findings, in the order of the report.
pub(super) fn rows(report: &Report) -> impl Iterator<Item = Row<'_>> {
    report.systems.iter().flat_map(rows_of)
}

pub(super) fn rows_of(system: &SystemReport) -> impl Iterator<Item = Row<'_>> {
    let mut events: BTreeMap<&str, &str> = BTreeMap::new();
    for event in &system.events {
        events.extend(event.rows.iter().flatten().map(|id| (id.as_str(), event.root.as_str())));
    }
    system.findings.iter().map(move |finding| {
        let id = finding.told_by.as_ref().unwrap_or(&finding.id);
        let event = events.get(id.as_str()).copied().unwrap_or(id);
        Row { system: &system.system, event, finding }
    })
}

/// When findings began and ended, in words that are the same in every format.
fn times(good: Option<&str>, began: &Moment, (state, time): (&str, &str)) -> String {
    let first = began.when();
    match good {
        _ if is_unknown(first) => format!("{state} an unknown time"),
        _ if began.at.is_some() => format!("began at {first}, {state} {time}"),
        Some(good) => format!("began between {good} and {first}, {state} {time}"),
        None => format!("began at or before {first}, {state} {time}"),
    }
}

/// When an event happened. It is neither open nor over.
fn happened(good: Option<&str>, began: &Moment, last: &str) -> String {
    match good {
        _ if let Some(at) = began.at.as_deref().and_then(known) => format!("happened at {at}"),
        _ if is_unknown(last) => "happened at an unknown time".to_owned(),
        Some(good) => format!("happened between {good} and {last}"),
        None => format!("happened at or before {last}"),
    }
}

/// What is known of the end. Only what the last epoch has is open.
fn ending<'a>(ended: Option<&'a str>, is_current: bool, last_seen: &'a str) -> (&'a str, &'a str) {
    match ended {
        Some(end) => ("over by", end),
        None if is_current => ("open at", last_seen),
        None => ("last seen at", last_seen),
    }
}

/// Findings that read alike, for outputs in which one event is one entry.
pub(super) struct Entry<'a> {
    pub(super) system: &'a str,
    pub(super) line: &'a Line,
    /// Id of the first finding.
    pub(super) id: &'a str,
    /// Number of findings.
    pub(super) count: usize,
    /// The first subject, and how many more there are.
    pub(super) subjects: String,
    /// When they began and ended.
    pub(super) times: String,
    /// The lines of configuration files that they are about.
    pub(super) places: BTreeSet<FileLine>,
}

/// The rows of all events of a system, the worst first.
pub(super) fn entries(system: &SystemReport) -> impl Iterator<Item = Entry<'_>> {
    let findings: BTreeMap<&str, &Finding> =
        system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
    let end = system.end();
    system.events.iter().flat_map(Event::each_row).map(move |EventRow { ids, line, .. }| {
        let of_row = ids.iter().filter_map(|id| findings.get(id.as_str()));
        let places = of_row.clone().filter_map(|finding| FileLine::of(finding)).collect();
        let latest = of_row.clone().map(|finding| &finding.last_seen.time).max();
        let subjects: BTreeSet<&Subject> = of_row.map(|finding| &finding.subject).collect();
        let first = subjects.first().map_or_else(String::new, |first| subject::name(first));
        let more = subjects.len().saturating_sub(1);
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        let time = |moment: &Option<Moment>| moment.as_ref().map(|moment| moment.when().to_owned());
        let (good, until) = (time(&line.last_good), time(&line.until));
        let seen = line.last_seen.as_ref().map_or(end, Moment::when);
        Entry {
            system: &system.system,
            line,
            id: ids.first().map_or("", String::as_str),
            count: ids.len(),
            places,
            subjects: plain::shown(&(first + &more)),
            times: if line.momentary {
                happened(good.as_deref(), &line.since, latest.unwrap_or(&line.since.time))
            } else {
                let end = ending(until.as_deref(), line.is_current(), seen);
                times(good.as_deref(), &line.since, end)
            },
        }
    })
}

impl Row<'_> {
    /// The subject in words, safe to show.
    pub(super) fn subject(&self) -> String {
        plain::shown(&subject::name(&self.finding.subject))
    }

    /// The subject as programs know it, safe to show.
    pub(super) fn subject_key(&self) -> String {
        plain::shown(&subject::key(&self.finding.subject))
    }

    /// The last time at which it was good, if the recording shows one.
    pub(super) fn good_until(&self) -> Option<&str> {
        self.finding.opened.last_good.as_ref().and_then(|moment| known(&moment.time))
    }

    /// When it was first seen, if the input has a time.
    pub(super) fn first_seen(&self) -> Option<&str> {
        known(self.finding.opened.moment.when())
    }

    /// When it was last seen, if the input has a time.
    pub(super) fn last_seen(&self) -> Option<&str> {
        known(self.finding.last_seen.when())
    }

    /// When it was over.
    pub(super) fn ended(&self) -> Option<&str> {
        self.finding.closed.as_ref().and_then(|closed| known(closed.moment.when()))
    }

    /// When it began and ended.
    pub(super) fn times(&self) -> String {
        if self.finding.momentary {
            return happened(
                self.good_until(),
                &self.finding.opened.moment,
                &self.finding.last_seen.time,
            );
        }
        let opened = &self.finding.opened.moment;
        let ended = self.finding.closed.as_ref().map(|closed| closed.moment.when());
        times(
            self.good_until(),
            opened,
            ending(ended, self.finding.is_current(), self.finding.last_seen.when()),
        )
    }

    /// The values of [`FIELDS`], safe to show.
    pub(super) fn values(&self) -> [String; FIELDS.len()] {
        let finding = self.finding;
        let run = finding.commands.first();
        let steps: Vec<String> = finding.steps.iter().map(ToString::to_string).collect();
        [
            self.system,
            self.event,
            &finding.id,
            finding.code,
            finding.slug,
            finding.severity.as_str(),
            finding.worst_severity.as_str(),
            &self.subject_key(),
            &finding.says.to_string(),
            if finding.closed.is_none() { "true" } else { "false" },
            self.good_until().unwrap_or_default(),
            self.first_seen().unwrap_or_default(),
            self.last_seen().unwrap_or_default(),
            self.ended().unwrap_or_default(),
            finding.sure.level,
            &steps.join("; "),
            &run.map(Invocation::line).unwrap_or_default(),
            &run.and_then(Invocation::run_in).unwrap_or_default(),
        ]
        .map(plain::shown)
    }
}
