//! Connections that ended since the epoch before, and why.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{ClosedConnection, ClosedPage, Server};
use nats_hindsight_model::rows::{Row, Scope};
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::{Client, Hidden, Link, Seen};
use crate::verdict::{Judging, Reason};

/// Most groups in the details of a finding.
const SHOWN: usize = 50;

/// Connections that ended for one reason, by who they were.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ended {
    /// Account, name, address and reason of each group, most connections first.
    groups: Vec<([SmolStr; 4], Group)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    number: u64,
    /// Most bytes that waited for one of them.
    pending: u64,
}

/// For each server that lists closed connections, by its id: the place of its first page that was not restricted
/// to an account or a subject.
pub(super) fn unrestricted<'a>(view: &View<'a>) -> BTreeMap<&'a str, Result<usize, Reason>> {
    let is_whole = |scope: &Scope| scope.account.is_none() && scope.subject.is_none();
    let mut pages: BTreeMap<&str, Vec<bool>> = BTreeMap::new();
    for page in view.replies::<ClosedPage>() {
        pages.entry(page.server).or_default().push(page.scope.is_none_or(is_whole));
    }
    let first =
        |whole: Vec<bool>| whole.iter().position(|is| *is).ok_or(Reason::ConnectionsSelected);
    pages.into_iter().map(|(id, whole)| (id, first(whole))).collect()
}

/// The last connections of any kind that a server closed.
pub(crate) type Closed<'a> = Vec<Client<'a, ClosedConnection>>;

impl<'a> Seen<'a, Server> {
    /// The list of the last connections that it closed, and its rows. A list of only some connections, such as
    /// those of services, does not count.
    pub(crate) fn closed(&self) -> Result<(Row<'a, ClosedPage>, Closed<'a>), Hidden> {
        let process = self.context();
        let at = process.all_closed.unwrap_or(Err(Reason::ServerSilent))?;
        let told = process.closed.get(at).ok_or(Reason::ServerSilent)?;
        let page = told.read::<ClosedPage>()?;
        let client = |row| Client::new(Link::new(told, row), self.subject());
        Ok((page, page.below().map(client).collect()))
    }

    /// The connections that ended since the epoch before for a reason that begins like this. In the
    /// first epoch these are all that the server still lists.
    pub(crate) fn ended(&self, reason: &str, at: &Judging<'_>) -> Ended {
        Ended::of(std::slice::from_ref(self), reason, at)
    }
}

impl Ended {
    /// The connections of some servers that ended since the epoch before for any reason.
    pub(crate) fn of_all(servers: &[Seen<'_, Server>], at: &Judging<'_>) -> Self {
        Self::of(servers, "", at)
    }

    fn of(servers: &[Seen<'_, Server>], reason: &str, at: &Judging<'_>) -> Self {
        let mut groups: BTreeMap<[SmolStr; 4], Group> = BTreeMap::new();
        // Lists of one account and of all may hold the same connection.
        let mut counted: BTreeSet<(&SmolStr, u64)> = BTreeSet::new();
        let pages = servers.iter().flat_map(|server| {
            let pages = server.context().closed.iter();
            let pages = pages.filter_map(move |told| told.read::<ClosedPage>().ok());
            pages.map(move |page| (server.name(), page))
        });
        let rows = pages.flat_map(|(server, page)| {
            page.below::<ClosedConnection>().map(move |row| (server, row))
        });
        for (server, row) in rows {
            let why = row.get(closed::REASON).unwrap_or_default();
            let stop = row.get(closed::STOP).ok();
            let is_old =
                at.context.previous.is_some_and(|before| stop.is_some_and(|at| at < before));
            let id = row.get(closed::ID).unwrap_or_default();
            if is_old || !why.starts_with(reason) || !counted.insert((server, id)) {
                continue;
            }
            let text = |column| row.get(column).unwrap_or_default();
            let who = [text(closed::ACCOUNT), text(closed::NAME), text(closed::IP), why];
            let group = groups.entry(who).or_default();
            group.number += 1;
            group.pending = group.pending.max(row.get(closed::PENDING).unwrap_or_default());
        }
        let mut groups: Vec<_> = groups.into_iter().collect();
        groups.order_by_key(|(_, group)| Reverse(*group));
        Self { groups }
    }

    /// How many had a name that begins like this.
    pub(crate) fn named(&self, name: &str) -> u64 {
        let named = self.groups.iter().filter(|([_, own, ..], _)| own.starts_with(name));
        named.map(|(_, group)| group.number).sum()
    }

    /// How many there were.
    pub(crate) fn number(&self) -> u64 {
        self.groups.iter().map(|(_, group)| group.number).sum()
    }

    /// Their names, most connections first. Clients need not have one.
    pub(crate) fn names(&self) -> Vec<SmolStr> {
        let mut names: Vec<SmolStr> = Vec::new();
        for ([_, name, ..], _) in &self.groups {
            if !name.is_empty() && !names.contains(name) {
                names.push(name.clone());
            }
        }
        names
    }

    /// The groups for the details of a finding.
    pub(crate) fn details(&self) -> Value {
        let row = |([account, name, ip, reason], group): &([SmolStr; 4], Group)| {
            json!({
                "account": account, "name": name, "ip": ip, "reason": reason,
                "number": group.number, "pending_bytes": group.pending,
            })
        };
        self.groups.iter().take(SHOWN).map(row).collect()
    }
}
