//! What a gate waits for, and whether an epoch shows it.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use nats_hindsight::printed::{Outcome, State};
use nats_hindsight_analyzer::inventory;
use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_export::table::{Row, Value};
use nats_hindsight_export::{Options, list, read};
use nats_hindsight_model::intake::Intake;

use crate::error::CliError;

/// Something that a pipeline waits for.
pub(super) enum Condition {
    /// All instances of a service run a version.
    Service { name: String, version: String },
    /// All servers of a cluster run a version.
    Cluster { name: String, version: String },
    /// All is as the inventory has it.
    Inventory,
    /// No finding of this severity is new.
    NoNew(Severity),
}

/// Numbers of instances or servers by version.
type Versions = BTreeMap<String, usize>;

/// What the last epoch of a recording shows.
#[derive(Clone, Debug, Default)]
pub(super) struct Seen {
    complete: bool,
    services: BTreeMap<String, Versions>,
    clusters: BTreeMap<String, Versions>,
    findings: Vec<Finding>,
}

/// Reads `NAME=VERSION`.
pub(super) fn wanted(text: &str) -> Result<(String, String), String> {
    let parts =
        text.rsplit_once('=').filter(|(name, version)| !name.is_empty() && !version.is_empty());
    let (name, version) = parts.ok_or("write NAME=VERSION, such as orders=1.3.0")?;
    Ok((name.to_owned(), version.to_owned()))
}

/// The tables to read, with the columns for name, version, and whether an instance answered.
const TABLES: [(&str, [&str; 3]); 2] = [
    ("services", ["service", "version", "answered"]),
    ("servers", ["told_by_cluster", "told_by_version", "told_by"]),
];

impl Seen {
    pub(super) fn of(intake: &Intake, findings: Vec<Finding>) -> Result<Self, CliError> {
        let Some(last) = intake.epochs.last() else {
            return Ok(Self { findings, ..Self::default() });
        };
        let tables: Vec<_> =
            TABLES.iter().filter_map(|(name, columns)| list::table_with(name, columns)).collect();
        let options = Options::at(last.start());
        let mut seen = Self { findings, ..Self::default() };
        read(intake, &tables, &options, &|_, _| ControlFlow::Continue(()), &mut |part| {
            seen.complete = part.epoch.is_some_and(|epoch| epoch.complete);
            let versions = if part.table == 0 { &mut seen.services } else { &mut seen.clusters };
            part.rows.iter().for_each(|row| add(versions, row));
            Ok(())
        })?;
        Ok(seen)
    }
}

fn add(versions: &mut BTreeMap<String, Versions>, row: &Row) {
    let text = |value: Option<&Value>| value.map(Value::to_string).unwrap_or_default();
    // An instance that only a list of connections shows has no version.
    let version =
        if row.get(2) == Some(&Value::Flag(false)) { String::new() } else { text(row.get(1)) };
    *versions.entry(text(row.first())).or_default().entry(version).or_default() += 1;
}

impl Condition {
    pub(super) fn judge(&self, before: &Seen, now: &Seen) -> Outcome {
        let (state, why) = match self {
            Self::Service { name, version } => {
                all_on(("service", name), version, &before.services, &now.services, now.complete)
            }
            Self::Cluster { name, version } => {
                all_on(("cluster", name), version, &before.clusters, &now.clusters, now.complete)
            }
            Self::Inventory => as_listed(now),
            Self::NoNew(severity) => no_new(*severity, before, now),
        };
        Outcome { state, why }
    }
}

fn all_on(
    (kind, name): (&str, &str),
    wanted: &str,
    before: &BTreeMap<String, Versions>,
    now: &BTreeMap<String, Versions>,
    complete: bool,
) -> (State, String) {
    let count = |versions: Option<&Versions>| versions.map_or(0, |all| all.values().sum::<usize>());
    let (versions, enough) = (now.get(name), count(before.get(name)).max(1));
    let there = count(versions);
    let right = versions.and_then(|all| all.get(wanted)).copied().unwrap_or(0);
    let others = versions.into_iter().flatten().filter(|(version, _)| *version != wanted);
    let others: Vec<String> = others
        .map(|(version, count)| match version.as_str() {
            "" => format!("{count} did not answer"),
            version => format!("{count} on {version}"),
        })
        .collect();
    let silent = versions.is_some_and(|all| all.contains_key(""));
    let state = match () {
        () if versions.into_iter().flatten().any(|(v, _)| v != wanted && !v.is_empty()) => {
            State::Fails
        }
        () if silent || !complete => State::Unknown,
        () if there < enough => State::Fails,
        () => State::Holds,
    };
    let mut why = format!("{kind} {name}: {right} of {} on {wanted}", enough.max(there));
    if !others.is_empty() {
        why = format!("{why}, {}", others.join(", "));
    }
    if state == State::Unknown && !silent {
        why.push_str("; not everybody answered");
    }
    (state, why)
}

fn as_listed(now: &Seen) -> (State, String) {
    let is_of = |one: &&Finding| inventory::is_compared_by(one.code);
    let wrong: Vec<String> =
        now.findings.iter().filter(is_of).map(|one| one.says.to_string()).collect();
    match wrong.first() {
        Some(first) if wrong.len() == 1 => (State::Fails, format!("inventory: {first}")),
        Some(first) => (State::Fails, format!("inventory: {first}, and {} more", wrong.len() - 1)),
        None if now.complete => (State::Holds, "all is as the inventory has it".to_owned()),
        None => (State::Unknown, "inventory: not everybody answered".to_owned()),
    }
}

fn no_new(severity: Severity, before: &Seen, now: &Seen) -> (State, String) {
    let known: BTreeMap<&str, Severity> =
        before.findings.iter().map(|one| (one.fingerprint.as_str(), one.severity)).collect();
    let is_new = |one: &&Finding| {
        let earlier = known.get(one.fingerprint.as_str());
        one.severity >= severity && earlier.is_none_or(|earlier| *earlier < one.severity)
    };
    let new: Vec<String> = now
        .findings
        .iter()
        .filter(is_new)
        .map(|one| format!("{} {}: {}", one.severity.as_str(), one.code, one.says))
        .collect();
    match new.first() {
        Some(first) if new.len() == 1 => (State::Fails, format!("new: {first}")),
        Some(first) => (State::Fails, format!("new: {first}, and {} more", new.len() - 1)),
        None if now.complete => (State::Holds, format!("nothing new is {}", severity.as_str())),
        None => (State::Unknown, "nothing new is seen, but not everybody answered".to_owned()),
    }
}
