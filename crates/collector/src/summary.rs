//! Summarizes one epoch for the user.

use std::collections::BTreeSet;
use std::time::Duration;

use nats_hindsight_snapshot::lines::{EndLine, ExpectsLine};

use crate::coverage::Coverage;
use crate::epoch::Observed;
use crate::retention::Removed;

const INTERRUPTED: &str = "the collector was interrupted before it had asked everything; what is \
                           missing says nothing about servers or services";

/// The outcome of recording one epoch.
#[derive(Clone, Debug)]
pub struct EpochSummary {
    /// Number of the epoch within the run, from 0.
    pub sequence: u64,
    /// Where it was written.
    pub place: String,
    /// Whether every request got its answer, or proof that there is none.
    pub complete: bool,
    /// Whether a signal stopped it.
    pub interrupted: bool,
    /// Replies recorded.
    pub replies: u64,
    /// How long it took.
    pub took: Duration,
    /// Servers that answered at least once.
    pub servers: usize,
    /// Services with at least one instance that answered.
    pub services: usize,
    /// Services known only from the subscriptions of connections.
    pub announced_only: usize,
    /// Accounts with services that no connection could ask.
    pub unasked_accounts: Vec<String>,
    /// Servers that did not answer when asked directly: name and id.
    pub silent: Vec<String>,
    /// How the requests went.
    pub coverage: Coverage,
    /// Old epochs deleted after this one.
    pub removed: Removed,
}

impl EpochSummary {
    /// Whether anything answered.
    pub fn reached(&self) -> bool {
        self.servers + self.services > 0
    }
}

/// How writing the epoch ended.
pub(crate) struct Written {
    pub(crate) sequence: u64,
    pub(crate) took: Duration,
    pub(crate) end: EndLine,
    pub(crate) place: String,
    pub(crate) coverage: Coverage,
}

/// Combines what was observed and what was written.
pub(crate) fn summarize(
    mut written: Written,
    observed: &Observed,
    expects: &ExpectsLine,
    asked_accounts: &BTreeSet<String>,
) -> EpochSummary {
    let answered =
        observed.services.values().filter(|service| !service.answered.is_empty()).count();
    let unasked: BTreeSet<&String> = observed
        .services
        .keys()
        .map(|key| &key.account)
        .filter(|id| !asked_accounts.contains(*id))
        .collect();
    if written.end.interrupted {
        written.coverage.remarks.insert(0, INTERRUPTED.to_owned());
    }
    EpochSummary {
        sequence: written.sequence,
        complete: written.end.complete,
        interrupted: written.end.interrupted,
        replies: written.end.replies,
        took: written.took,
        servers: observed.answered.len(),
        services: answered,
        announced_only: observed.services.len() - answered,
        unasked_accounts: unasked.into_iter().map(|id| account_label(observed, id)).collect(),
        silent: written
            .coverage
            .silent
            .iter()
            .map(|id| server_label(observed, expects, id))
            .collect(),
        place: written.place,
        coverage: written.coverage,
        removed: Removed::default(),
    }
}

fn account_label(observed: &Observed, id: &str) -> String {
    match observed.account_names.get(id) {
        Some(name) if name != id => format!("{name} ({id})"),
        _ => id.to_owned(),
    }
}

fn server_label(observed: &Observed, expects: &ExpectsLine, id: &str) -> String {
    let remembered = expects.servers.iter().find(|server| server.id == id);
    let name = observed
        .named
        .get(id)
        .map(|server| server.name.as_str())
        .or_else(|| remembered.map(|server| server.name.as_str()));
    match name {
        Some(name) if !name.is_empty() && name != id => format!("{name} ({id})"),
        _ => id.to_owned(),
    }
}
