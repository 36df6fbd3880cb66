//! The open connections of each server, and why a list does not show them all.
//!
//! A check on clients declares `open::KIND`, `open::NAME` and `open::ACCOUNT`, and `open::IP` if it groups them by
//! program.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use foldhash::fast::RandomState;
use nats_hindsight_model::View;
use nats_hindsight_model::connection_lists::{ConnectionList, Extent, connection_lists};
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{ClosedConnection, Connection, ConnectionPage};
use nats_hindsight_model::rows::{Column, KeptRow, Row, Table};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::COLLECTOR_NAME;
use smol_str::SmolStr;

use super::{AccountClients, Entity, Hidden, Link, Seen};
use crate::report::Subject;
use crate::subjects::{seat_of, silent_servers, unheard};
use crate::verdict::Reason;

/// The columns that open and closed connections have in common.
pub(crate) trait Connections: Table + Sized {
    const WHAT: Column<Self, SmolStr>;
    const ACCOUNT: Column<Self, SmolStr>;
    const NAME: Column<Self, SmolStr>;
    const IP: Column<Self, SmolStr>;
}

impl Connections for Connection {
    const WHAT: Column<Self, SmolStr> = open::KIND;
    const ACCOUNT: Column<Self, SmolStr> = open::ACCOUNT;
    const NAME: Column<Self, SmolStr> = open::NAME;
    const IP: Column<Self, SmolStr> = open::IP;
}

impl Connections for ClosedConnection {
    const WHAT: Column<Self, SmolStr> = closed::KIND;
    const ACCOUNT: Column<Self, SmolStr> = closed::ACCOUNT;
    const NAME: Column<Self, SmolStr> = closed::NAME;
    const IP: Column<Self, SmolStr> = closed::IP;
}

/// A connection in CONNZ. It has the methods of [`Link`].
pub(crate) struct Client<'a, C = Connection> {
    link: Link<'a, C>,
    /// The seat of its server.
    pub(crate) seat: &'a Subject,
    /// The account that a row without one belongs to, if that is known.
    implied_account: Option<&'static str>,
}

impl<'a, C> Deref for Client<'a, C> {
    type Target = Link<'a, C>;

    fn deref(&self) -> &Link<'a, C> {
        &self.link
    }
}

impl<'a, C: Connections> Client<'a, C> {
    pub(super) fn new(link: Link<'a, C>, seat: &'a Subject) -> Self {
        Self { link, seat, implied_account: None }
    }

    /// Its account as its row tells it; empty if that is unknown.
    pub(super) fn account(&self) -> SmolStr {
        let named = self.row.get(C::ACCOUNT).ok().filter(|account| !account.is_empty());
        named.or(self.implied_account.map(SmolStr::new_static)).unwrap_or_default()
    }
}

impl Client<'_, ClosedConnection> {
    /// Whether it was a client: neither another server nor the collector.
    pub(crate) fn is_client(&self) -> bool {
        is_client(&self.row)
    }

    /// Why it was closed.
    pub(crate) fn reason(&self) -> &str {
        self.row.text(closed::REASON).map_or("", SmolStr::as_str)
    }

    /// Whether it shows anything of a CONNECT, which health checks and port scanners never send. The check declares
    /// `closed::LANG` and `closed::USER`.
    pub(crate) fn sent_connect(&self) -> bool {
        let has = |column| self.row.text(column).is_some_and(|text| !text.is_empty());
        has(closed::LANG) || has(closed::NAME) || has(closed::USER)
    }
}

fn is_client<C: Connections>(row: &Row<'_, C>) -> bool {
    let text = |column| row.text(column).map_or("", SmolStr::as_str);
    matches!(text(C::WHAT), "Client" | "") && text(C::NAME) != COLLECTOR_NAME
}

impl<'a, T: Entity> Seen<'a, T> {
    /// All clients of a server or an account, each once, without the collector. It fails unless the lists are
    /// complete.
    ///
    /// # Panics
    /// If the check does not set `CLIENTS`, or has other subjects. That is a defect of the check.
    pub(crate) fn clients(&self) -> Result<Vec<Client<'a>>, Hidden> {
        match (self.clients, &**self.subject()) {
            (Some(lists), seat @ Subject::Server { .. }) => Ok(lists.of_server(seat)?),
            (Some(lists), Subject::Account { account_id, .. }) => {
                let all = lists.by_account.get_or_init(|| AccountClients::of(lists, |_| Ok(true)));
                all.all_listed().map(|()| all.listed(account_id).collect())
            }
            _ => panic!("a check reads clients and does not declare them"),
        }
    }

    /// The clients that an incomplete list of a server shows, such as the first page of a saved `/connz`.
    pub(crate) fn some_clients(&self) -> Vec<Client<'a>> {
        let Some(list) = self.clients.and_then(|lists| lists.list(self.subject())) else {
            return Vec::new();
        };
        list.partial
            .iter()
            .flat_map(|rows| rows.iter())
            .filter_map(|one| list.client(one))
            .collect()
    }
}

/// The clients of all servers in one epoch.
pub(crate) struct ClientLists {
    /// In the order of their seats.
    pub(super) servers: Arc<[List]>,
    by_account: OnceLock<AccountClients>,
}

/// The clients of one server, or why they are not all known.
pub(super) struct List {
    pub(super) seat: Subject,
    name: SmolStr,
    implied_account: Option<&'static str>,
    pub(super) listed: Result<Arc<[Listed]>, Reason>,
    /// The clients that are listed, if the list is incomplete.
    partial: Option<Arc<[Listed]>>,
}

/// The row of a client.
pub(super) struct Listed {
    row: KeptRow,
    bare: bool,
    /// Its account, if the row names none. An archive has it only in the lists of single accounts.
    owner: Option<SmolStr>,
}

impl ClientLists {
    /// The lists of an epoch. They are joined once for all checks that declare the same endpoints.
    pub(crate) fn of(view: &View<'_>) -> Arc<Self> {
        view.shared(|| Self { servers: lists(view).into(), by_account: OnceLock::new() })
    }

    /// The servers whose clients are not all known, each with the reason.
    pub(crate) fn incomplete(&self) -> impl Iterator<Item = (Subject, Reason)> {
        self.servers
            .iter()
            .filter_map(|list| Some((list.seat.clone(), *list.listed.as_ref().err()?)))
    }

    fn of_server(&self, seat: &Subject) -> Result<Vec<Client<'_>>, Reason> {
        Ok(self.list(seat).ok_or(Reason::ServerSilent)?.clients()?.collect())
    }

    fn list(&self, seat: &Subject) -> Option<&List> {
        self.servers.get(self.servers.binary_search_by(|list| list.seat.cmp(seat)).ok()?)
    }
}

impl List {
    pub(super) fn clients(&self) -> Result<impl Iterator<Item = Client<'_>>, Reason> {
        let listed = self.listed.as_ref().map_err(|reason| *reason)?;
        Ok(listed.iter().filter_map(|one| self.client(one)))
    }

    pub(super) fn client<'a>(&'a self, listed: &'a Listed) -> Option<Client<'a>> {
        let link = Link { row: listed.row.row()?, server: &self.name, bare: listed.bare };
        Some(Client { link, seat: &self.seat, implied_account: self.implied_account })
    }
}

impl Listed {
    /// Its account, if any reply names it.
    pub(super) fn account(&self) -> Option<&SmolStr> {
        self.owner.as_ref().or_else(|| named_account(&self.row.row()?))
    }
}

fn named_account<'a>(row: &Row<'a, Connection>) -> Option<&'a SmolStr> {
    row.text(open::ACCOUNT).filter(|account| !account.is_empty())
}

fn lists(view: &View<'_>) -> Vec<List> {
    let (census, pages) = (view.census(), connection_lists(view.connz()));
    let mut by_server: BTreeMap<&str, Vec<&ConnectionList>> = BTreeMap::new();
    for list in pages.iter().filter(|list| !list.superseded) {
        by_server.entry(&list.server).or_default().push(list);
    }
    let accounts: BTreeMap<&str, &[SmolStr]> =
        view.accountz().iter().map(|told| (told.server.as_str(), &*told.accounts)).collect();
    let connz = view.only(&[Endpoint::CONNZ]);
    let (rows, unheard) =
        (connz.shared(|| ClientRows::of(&connz)), unheard(view, &Endpoint::CONNZ));
    let listed = |id: &str| {
        let lists = by_server.get(id).map_or(&[][..], Vec::as_slice);
        let has_pages =
            || rows.0.contains_key(id) || view.owners().is_some_and(|all| all.contains_key(id));
        match Extent::of(lists, accounts.get(id).copied().unwrap_or_default()) {
            Extent::All => rows.0.get(id).cloned().ok_or(unheard),
            Extent::Selected => Err(Reason::ConnectionsSelected),
            Extent::Incomplete => Err(Reason::ConnectionsIncomplete),
            // Gatherers ask for accounts without subscriptions, the oldest for everything.
            // Such pages make no list, but the server did answer.
            Extent::Nothing if has_pages() => Err(Reason::ConnectionsIncomplete),
            Extent::Nothing => Err(unheard),
        }
    };
    let answered = census.members().map(|(id, server)| {
        let listed = listed(id);
        let is_partial = matches!(listed, Err(Reason::ConnectionsIncomplete));
        List {
            seat: seat_of(id, server),
            name: server.name.clone(),
            implied_account: view.implied_account(id),
            partial: rows.0.get(id).filter(|_| is_partial).cloned(),
            listed,
        }
    });
    let silent = silent_servers(view, &census).into_iter().map(|seat| List {
        seat,
        name: SmolStr::default(),
        implied_account: None,
        listed: Err(Reason::ServerSilent),
        partial: None,
    });
    let mut all: Vec<List> = answered.chain(silent).collect();
    // A seat whose old process is missed may have a new one that answers. That one comes first, and counts.
    all.sort_by(|a, b| a.seat.cmp(&b.seat));
    all.dedup_by(|later, first| later.seat == first.seat);
    all
}

/// The clients on all pages of each server, by its id. All checks on clients share them, whatever else they declare.
struct ClientRows(BTreeMap<SmolStr, Arc<[Listed]>>);

impl ClientRows {
    fn of(view: &View<'_>) -> Self {
        let mut rows: BTreeMap<&str, Vec<(Row<'_, Connection>, bool)>> = BTreeMap::new();
        for page in view.replies::<ConnectionPage>() {
            let clients = page.row.below().filter(is_client).map(|row| (row, page.bare));
            rows.entry(page.server).or_default().extend(clients);
        }
        let listed = |(id, mut rows): (&str, Vec<(Row<'_, Connection>, bool)>)| {
            // Several lists may show a connection, and one that moved to another page stands twice.
            #[expect(clippy::disallowed_types, reason = "it is only searched")]
            let mut seen = std::collections::HashSet::with_capacity_and_hasher(
                rows.len(),
                RandomState::default(),
            );
            rows.retain(|(row, _)| seen.insert(row.get(open::ID).ok()));
            let listed = rows.into_iter().map(|(row, bare)| {
                let owner = named_account(&row).is_none().then(|| view.account_of(id, &row));
                Listed { row: row.keep(), bare, owner: owner.flatten() }
            });
            (id.into(), listed.collect())
        };
        Self(rows.into_iter().map(listed).collect())
    }
}
