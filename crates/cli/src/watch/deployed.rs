//! The servers and service instances of an epoch, by version.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use nats_hindsight_export::table::{Row, Value};
use nats_hindsight_export::{Options, list, read};
use nats_hindsight_model::intake::Intake;

use crate::error::CliError;

/// The servers of one cluster, or the instances of one service.
#[derive(Clone, Debug, Default)]
pub(crate) struct Members {
    /// How many run each version.
    pub(crate) versions: BTreeMap<String, usize>,
    /// How many did not tell their version, such as instances that only a list of connections shows.
    pub(crate) untold: usize,
    /// Ids of the accounts of those instances.
    pub(crate) accounts: BTreeSet<String>,
}

impl Members {
    pub(crate) fn count(&self) -> usize {
        self.versions.values().sum::<usize>() + self.untold
    }
}

/// What the last epoch of a recording shows. Servers without a cluster have the empty name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deployed {
    pub(crate) complete: bool,
    pub(crate) services: BTreeMap<String, Members>,
    pub(crate) clusters: BTreeMap<String, Members>,
}

/// The tables to read, with the columns for name and version, whether an instance answered, and its account.
const TABLES: [(&str, &[&str]); 2] = [
    ("services", &["service", "version", "answered", "account"]),
    ("servers", &["told_by_cluster", "told_by_version"]),
];

impl Deployed {
    pub(crate) fn of(intake: &Intake) -> Result<Self, CliError> {
        let mut all = Self::default();
        let Some(last) = intake.epochs.last() else { return Ok(all) };
        let tables: Vec<_> =
            TABLES.iter().filter_map(|(name, columns)| list::table_with(name, columns)).collect();
        let options = Options::at(last.start());
        read(intake, &tables, &options, &|_, _| ControlFlow::Continue(()), &mut |part| {
            all.complete = part.epoch.is_some_and(|epoch| epoch.complete);
            let members = if part.table == 0 { &mut all.services } else { &mut all.clusters };
            part.rows.iter().for_each(|row| add(members, row));
            Ok(())
        })?;
        Ok(all)
    }
}

fn add(all: &mut BTreeMap<String, Members>, row: &Row) {
    let text = |at: usize| row.get(at).map(Value::to_string).unwrap_or_default();
    let (members, version) = (all.entry(text(0)).or_default(), text(1));
    if version.is_empty() || row.get(2) == Some(&Value::Flag(false)) {
        members.untold += 1;
        members.accounts.extend(row.get(3).map(Value::to_string));
    } else {
        *members.versions.entry(version).or_default() += 1;
    }
}
