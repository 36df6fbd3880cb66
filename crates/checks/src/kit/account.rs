//! Accounts, by what all servers that have them tell together.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::epoch::ToldReply;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::{AccountDetail, ClosedPage, Server};
use nats_hindsight_model::rows::{Column, Declared, Row, Table};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow};
use super::hidden::Hidden;
use super::{Judged, Outcome};
use crate::check::{Check, Scan};
use crate::report::{Severity, Subject};
use crate::subjects::{account, seat_of, servers_without, silent_servers, unheard};
use crate::verdict::{Fact, Judging, Reason};

/// What all checks on accounts declare.
pub(crate) const ON_ACCOUNTS: Check = Check {
    code: "",
    slug: "",
    title: "",
    severity: Severity::Warning,
    category: "",
    subject: "account, server",
    required: &[&[Endpoint::ACCOUNTZ_DETAIL]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[],
    scan: Scan::Epoch(|_, _| ()),
    page: "",
};

/// What is known of an account besides one row of it.
#[derive(Default)]
pub(crate) struct Told {
    /// The rows of all servers that have it.
    servers: Vec<ToldRow>,
    /// The servers that have it, or may have it, and do not tell of it.
    silent: Option<Hidden>,
    /// Whether it is the account of the servers themselves.
    pub(crate) is_system: bool,
    /// The last connections that ended on each server.
    pub(crate) closed: Arc<[ToldRow]>,
    /// Why a server that has it tells of no connections that ended.
    closed_untold: Option<Hidden>,
    /// The servers themselves.
    pub(crate) varz: Arc<[ToldRow]>,
}

impl Entity for AccountDetail {
    type Context = Told;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let census = view.census();
        let lists: BTreeMap<&str, BTreeSet<&SmolStr>> = view
            .accountz()
            .iter()
            .map(|list| (&*list.server, list.accounts.iter().collect()))
            .into_map();
        let system = system_accounts(view);
        let unreachable = silent_servers(view, &census);
        let why = unheard(view, &Endpoint::ACCOUNTZ_DETAIL);
        let (closed, varz) = (replies::<ClosedPage>(view), replies::<Server>(view));
        let entry = |(id, told): (SmolStr, BTreeMap<&str, ToldRow>)| {
            // A server that does not list the account does not have it.
            let quiet = census.members().filter(|(server, _)| {
                let has = lists.get(server.as_str()).is_none_or(|all| all.contains(&id));
                has && !told.contains_key(server.as_str())
            });
            let mut by: Vec<Subject> = quiet.map(|(id, server)| seat_of(id, server)).collect();
            by.extend(unreachable.iter().cloned());
            // Nobody hides what nobody was asked.
            let silent = match why {
                Reason::NotAsked => Some(why.into()),
                _ => (!by.is_empty()).then_some(Hidden::behind_all(why, by)),
            };
            let servers: Vec<ToldRow> = told.into_values().collect();
            let row = servers.first().cloned();
            Entry {
                subject: Arc::new(account(&id)),
                row: match (&system, row) {
                    (Err(why), _) => Err((*why).into()),
                    (Ok(_), Some(row)) => Ok(row),
                    (Ok(_), None) => Err(silent.clone().unwrap_or_else(|| why.into())),
                },
                context: Told {
                    is_system: system.as_ref().is_ok_and(|all| all.contains(&id)),
                    closed_untold: untold(&servers, &closed),
                    servers,
                    silent,
                    closed: Arc::clone(&closed),
                    varz: Arc::clone(&varz),
                },
            }
        };
        accounts(view).into_iter().map(entry).collect()
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let told = view.accountz().iter().map(|list| list.server.as_str()).collect();
        let silent = servers_without(view, &Endpoint::ACCOUNTZ, &told);
        silent.into_iter().map(Entry::of_silent).collect()
    }

    fn report_names(account: &Seen<'_, Self>, out: &mut Judging<'_>) {
        out.name_account(account.id(), &account.shown_name());
    }
}

/// Why some of these servers have no such reply, if others do.
fn untold(servers: &[ToldRow], replies: &[ToldRow]) -> Option<Hidden> {
    let told = |server: &ToldRow| replies.iter().any(|reply| reply.server() == server.server());
    let is_missing = !replies.is_empty() && !servers.iter().all(told);
    is_missing.then(|| Reason::ServerSilent.into())
}

/// The accounts that servers list, once for each server.
fn listed<'a>(view: &View<'a>) -> impl Iterator<Item = &'a SmolStr> {
    view.accountz().iter().flat_map(|list| &list.accounts)
}

/// The accounts that any server lists, each with the replies about it by server.
fn accounts<'a>(view: &View<'a>) -> BTreeMap<SmolStr, BTreeMap<&'a str, ToldRow>> {
    let mut all: BTreeMap<SmolStr, BTreeMap<&str, ToldRow>> =
        listed(view).map(|id| (id.clone(), BTreeMap::new())).into_small_map();
    let census = view.census();
    for reply in view.replies::<AccountDetail>() {
        let Some(id) = reply.scope.and_then(|scope| scope.account.clone()) else { continue };
        let told = told(&census, reply.server, reply.bare, &reply.row);
        all.entry(id).or_default().insert(reply.server, told);
    }
    all
}

/// The replies of whole servers to an endpoint.
fn replies<T: Table>(view: &View<'_>) -> Arc<[ToldRow]> {
    let census = view.census();
    view.rows::<T>().map(|(id, bare, row)| told(&census, id, bare, &row)).collect()
}

pub(super) fn told<T: Table>(census: &Census, id: &str, bare: bool, row: &Row<'_, T>) -> ToldRow {
    let server = census.servers.get(id).map_or_else(|| id.into(), |s| s.name.clone());
    ToldRow { row: row.keep(), server, bare }
}

/// All accounts but that of the servers themselves, each with one reply about it.
pub(crate) fn details<'a>(
    view: &View<'a>,
) -> BTreeMap<SmolStr, Result<ToldReply<'a, AccountDetail>, Reason>> {
    let why = unheard(view, &Endpoint::ACCOUNTZ_DETAIL);
    let told = view.replies::<AccountDetail>();
    let told = told.filter_map(|reply| Some((reply.scope?.account.clone()?, Ok(reply))));
    let mut all = listed(view).map(|id| (id.clone(), Err(why))).chain(told).into_small_map();
    match system_accounts(view) {
        Ok(system) => all.retain(|id, _| !system.contains(id)),
        Err(why) => all.values_mut().for_each(|told| *told = Err(why)),
    }
    all
}

/// The accounts of the servers themselves, which nobody has to mend, or why nobody tells which they are.
pub(super) fn system_accounts<'a>(view: &View<'a>) -> Result<BTreeSet<&'a SmolStr>, Reason> {
    let system = view.accountz().iter().filter_map(|list| list.system_account.as_ref());
    let system: BTreeSet<&SmolStr> = system.collect();
    // Every server has one.
    if system.is_empty() { Err(unheard(view, &Endpoint::ACCOUNTZ)) } else { Ok(system) }
}

/// Names of accounts, by id.
pub(crate) fn names(view: &View<'_>) -> BTreeMap<SmolStr, SmolStr> {
    let name = |(id, told): (SmolStr, Result<ToldReply<'_, AccountDetail>, Reason>)| {
        Some((id, told.ok()?.row.get(detail::NAME).ok().filter(|name| !name.is_empty())?))
    };
    details(view).into_iter().filter_map(name).into_map()
}

impl<'a> Seen<'a, AccountDetail> {
    /// The rows of all servers that tell of the account.
    pub(crate) fn rows(
        &self,
    ) -> impl Iterator<Item = (&'a ToldRow, Row<'a, AccountDetail>)> + use<'a, '_> {
        let told = self.context().servers.iter();
        told.filter_map(|told| Some((told, told.read().ok()?)))
    }

    /// The sum of a column over all servers. It may be larger if a server is silent.
    pub(crate) fn sum(&self, column: Column<AccountDetail, u64>) -> Result<u64, Hidden> {
        self.rows().try_fold(0_u64, |sum, (_, row)| Ok(sum.saturating_add(row.get(column)?)))
    }

    /// What every server tells in some columns.
    pub(crate) fn facts_of_all(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        self.rows().flat_map(|(told, row)| told.facts(&row, columns)).collect()
    }

    /// The same value, if every server that has the account was heard. What nobody tells of may be bad.
    pub(crate) fn if_all_tell<V>(&self, value: V) -> Result<V, Hidden> {
        self.context().silent.clone().map_or(Ok(value), Err)
    }

    /// Does not apply, unless a server that has the account does not tell which connections ended, and others
    /// do.
    pub(crate) fn if_ends_are_told(&self) -> Judged {
        self.context().closed_untold.clone().map_or(Ok(Outcome::NotApplicable), Err)
    }

    /// The other accounts.
    pub(crate) fn others(&self) -> impl Iterator<Item = Self> {
        self.beside(|subject| matches!(subject, Subject::Account { .. }))
    }

    /// The id of the account; its name outside of operator mode.
    pub(crate) fn id(&self) -> &'a str {
        match &**self.subject() {
            Subject::Account { account_id, .. } => account_id,
            _ => "",
        }
    }

    /// The name of the account, or its id if none is known.
    pub(crate) fn shown_name(&self) -> SmolStr {
        let name = self.get(detail::NAME).ok().filter(|name| !name.is_empty());
        name.unwrap_or_else(|| self.id().into())
    }

    /// The name of another account, or its id if none is known.
    pub(crate) fn name_of_account(&self, id: &str) -> SmolStr {
        let other = self.others().find(|other| other.id() == id);
        other.map_or_else(|| id.into(), |other| other.shown_name())
    }
}
