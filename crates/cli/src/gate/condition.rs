//! What a gate waits for, and whether an epoch shows it.

use std::collections::BTreeMap;

use nats_hindsight::printed::{Outcome, State};
use nats_hindsight_analyzer::inventory;
use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_analyzer::words::first_of;

use crate::watch::deployed::{Deployed, Members};

/// Most clusters or services that a message lists.
const LISTED: usize = 8;

const INCOMPLETE: &str = "some requests went unanswered";

const ADD_ACCOUNT: &str = "add --account-context, --account-server or --account-creds";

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

/// What the last epoch of a recording shows.
#[derive(Clone, Debug)]
pub(super) struct Seen {
    pub(super) deployed: Deployed,
    pub(super) findings: Vec<Finding>,
    /// Accounts with services that no connection could ask, as `ID` or `NAME (ID)`.
    pub(super) unasked: Vec<String>,
}

/// Reads `NAME=VERSION`.
pub(super) fn wanted(text: &str) -> Result<(String, String), String> {
    let parts =
        text.rsplit_once('=').filter(|(name, version)| !name.is_empty() && !version.is_empty());
    let (name, version) = parts.ok_or("write NAME=VERSION, such as orders=1.3.0")?;
    Ok((name.to_owned(), version.to_owned()))
}

impl Condition {
    pub(super) fn judge(&self, before: &Seen, now: &Seen) -> Outcome {
        let (was, is) = (&before.deployed, &now.deployed);
        let (state, why) = match self {
            Self::Service { name, version } => {
                let wanted = Wanted { kind: "service", member: "instance", name, version };
                wanted.judge(&was.services, &is.services, now)
            }
            Self::Cluster { name, version } => {
                let wanted = Wanted { kind: "cluster", member: "server", name, version };
                wanted.judge(&was.clusters, &is.clusters, now)
            }
            Self::Inventory => as_listed(now),
            Self::NoNew(severity) => no_new(*severity, before, now),
        };
        Outcome { state, why }
    }

    /// Whether only a connection to another account could decide it.
    pub(super) fn needs_account(&self, now: &Seen) -> bool {
        let Self::Service { name, .. } = self else { return false };
        now.deployed.services.get(name).is_some_and(|members| now.unasked_of(members).is_some())
    }
}

impl Seen {
    /// An account with instances of a service that nobody could ask.
    fn unasked_of(&self, members: &Members) -> Option<&String> {
        let is_of = |label: &str, id: &String| label == id || label.ends_with(&format!("({id})"));
        self.unasked.iter().find(|label| members.accounts.iter().any(|id| is_of(label, id)))
    }
}

/// The version that all members of a cluster or service should run.
struct Wanted<'a> {
    kind: &'static str,
    member: &'static str,
    name: &'a str,
    version: &'a str,
}

impl Wanted<'_> {
    fn judge(
        &self,
        before: &BTreeMap<String, Members>,
        all: &BTreeMap<String, Members>,
        now: &Seen,
    ) -> (State, String) {
        let nobody = Members::default();
        let (members, earlier) = (all.get(self.name).unwrap_or(&nobody), before.get(self.name));
        let expected = earlier.map_or(0, Members::count).max(members.count());
        let is_complete = now.deployed.complete;
        let state = match () {
            () if members.versions.keys().any(|version| version != self.version) => State::Fails,
            () if members.untold > 0 || !is_complete => State::Unknown,
            () if members.count() < expected.max(1) => State::Fails,
            () => State::Holds,
        };
        let Self { kind, member, name, .. } = self;
        let mut why = match (expected, now.unasked_of(members)) {
            (0, _) => self.missing(all),
            (_, Some(account)) => format!(
                "{kind} {name}: only a user of account {account} can ask its {member}s for their \
                 version; {ADD_ACCOUNT}"
            ),
            (_, None) => self.counted(members, expected),
        };
        if state == State::Unknown && members.untold == 0 {
            why = format!("{why}; {INCOMPLETE}");
        }
        (state, why)
    }

    /// A name may be misspelt, but a first deployment also begins like this. So the gate goes on waiting.
    fn missing(&self, all: &BTreeMap<String, Members>) -> String {
        let Self { kind, name, .. } = self;
        let others: Vec<String> = all.keys().filter(|name| !name.is_empty()).cloned().collect();
        match others.as_slice() {
            [] => format!("no such {kind}: {name}; no {kind} was found at all"),
            [one] => format!("no such {kind}: {name}; there is {one}"),
            _ => format!("no such {kind}: {name}; there are {}", first_of(&others, LISTED)),
        }
    }

    fn counted(&self, members: &Members, expected: usize) -> String {
        let Self { kind, member, name, version } = self;
        let right = members.versions.get(*version).copied().unwrap_or(0);
        let plural = if expected == 1 { "" } else { "s" };
        let mut parts = vec![format!("{right} of {expected} {member}{plural} on {version}")];
        let others = members.versions.iter().filter(|(other, _)| other != version);
        parts.extend(others.map(|(other, count)| format!("{count} on {other}")));
        let rest = [(members.untold, "did not respond"), (expected - members.count(), "missing")];
        let rest = rest.iter().filter(|(count, _)| *count > 0);
        parts.extend(rest.map(|(count, what)| format!("{count} {what}")));
        format!("{kind} {name}: {}", parts.join(", "))
    }
}

fn as_listed(now: &Seen) -> (State, String) {
    let is_of = |one: &&Finding| inventory::is_compared_by(one.code);
    let wrong: Vec<String> =
        now.findings.iter().filter(is_of).map(|one| one.says.to_string()).collect();
    match wrong.first() {
        Some(first) if wrong.len() == 1 => (State::Fails, format!("inventory: {first}")),
        Some(first) => (State::Fails, format!("inventory: {first}, and {} more", wrong.len() - 1)),
        None if now.deployed.complete => {
            (State::Holds, "servers and services match the inventory".to_owned())
        }
        None => (State::Unknown, format!("inventory: no difference was found, but {INCOMPLETE}")),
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
    let none = format!("no new finding of severity {} or higher", severity.as_str());
    match new.first() {
        Some(first) if new.len() == 1 => (State::Fails, format!("new: {first}")),
        Some(first) => (State::Fails, format!("new: {first}, and {} more", new.len() - 1)),
        None if now.deployed.complete => (State::Holds, none),
        None => (State::Unknown, format!("{none}, but {INCOMPLETE}")),
    }
}
