//! Servers with their lists of connections, and why a list does not show them all.

use std::collections::BTreeMap;

use foldhash::fast::RandomState;
use nats_hindsight_model::View;
use nats_hindsight_model::connection_lists::{ConnectionList, Extent, connection_lists};
use nats_hindsight_model::epoch::ToldReply;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{
    ClosedConnection, ClosedPage, Connection, ConnectionPage,
};
use nats_hindsight_model::rows::{KeptRow, Missing, Row, Table};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::programs::{Connections, Told};
use super::reasons::ending;
use crate::report::Subject;
use crate::subjects::{seat_of, silent_servers, unheard};
use crate::verdict::Reason;

/// The name of the collector's own connections.
const COLLECTOR: &str = "hindsight collect";

/// A server, and what a check takes from its list of connections, or why that is not known.
#[derive(Debug)]
pub(crate) struct Server<T> {
    /// Id; empty if it did not answer.
    pub(crate) id: SmolStr,
    pub(crate) subject: Subject,
    pub(crate) told: Result<T, Reason>,
}

/// Takes something from the open connections of each server that listed them all.
pub(crate) fn open_connections<T>(
    view: &View<'_>,
    take: impl Fn(Vec<Told<'_, Connection>>) -> Result<T, Missing>,
) -> Vec<Server<T>> {
    let lists = connection_lists(view.connz());
    let mut by_server: BTreeMap<&str, Vec<&ConnectionList>> = BTreeMap::new();
    for list in lists.iter().filter(|list| !list.superseded) {
        by_server.entry(&list.server).or_default().push(list);
    }
    let accounts: BTreeMap<&str, &[SmolStr]> =
        view.accountz().iter().map(|told| (told.server.as_str(), &*told.accounts)).into_map();
    let connz = view.only(&[Endpoint::CONNZ]);
    let clients = connz.shared(|| OpenClients::of(&connz));
    servers(view, &Endpoint::CONNZ, |id, name| {
        let lists = by_server.get(id).map_or(&[][..], Vec::as_slice);
        match Extent::of(lists, accounts.get(id).copied().unwrap_or_default()) {
            Extent::All => {}
            Extent::Selected => return Some(Err(Reason::ConnectionsSelected)),
            Extent::Incomplete => return Some(Err(Reason::ConnectionsIncomplete)),
            // Gatherers ask for accounts without subscriptions, the oldest for everything.
            // Such pages make no list, but the server did answer.
            Extent::Nothing
                if clients.0.contains_key(id)
                    || view.owners().is_some_and(|all| all.contains_key(id)) =>
            {
                return Some(Err(Reason::ConnectionsIncomplete));
            }
            Extent::Nothing => return None,
        }
        let (clients, implied_account) = (clients.0.get(id)?.iter(), view.implied_account(id));
        let clients = clients
            .filter_map(|(row, bare)| {
                Some(Told {
                    row: row.row()?,
                    server: name,
                    server_id: id,
                    bare: *bare,
                    implied_account,
                })
            })
            .collect();
        Some(take(clients).map_err(|_| Reason::FieldUnseen))
    })
}

/// The clients of each server by its id, and whether their rows came without an envelope.
struct OpenClients(BTreeMap<SmolStr, Vec<(KeptRow, bool)>>);

impl OpenClients {
    fn of(view: &View<'_>) -> Self {
        let all = pages::<ConnectionPage>(view).into_iter().map(|(id, pages)| {
            let clients = each_once(clients(&pages, id));
            (id.into(), clients.iter().map(|told| (told.row.keep(), told.bare)).collect())
        });
        Self(all.into_map())
    }
}

/// Several lists may show a connection, and one that moved to another page stands twice. The first one counts.
fn each_once(mut clients: Vec<Told<'_, Connection>>) -> Vec<Told<'_, Connection>> {
    #[expect(clippy::disallowed_types, reason = "it is only searched")]
    let mut seen =
        std::collections::HashSet::with_capacity_and_hasher(clients.len(), RandomState::default());
    clients.retain(|told| seen.insert(told.row.get(open::ID).ok()));
    clients
}

/// Takes something from the last connections that ended on each server, if they are not only those of
/// services.
pub(crate) fn closed_connections<T>(
    view: &View<'_>,
    take: impl Fn(&Row<'_, ClosedPage>, Vec<Told<'_, ClosedConnection>>) -> Result<T, Reason>,
) -> Vec<Server<T>> {
    let pages = pages::<ClosedPage>(view);
    servers(view, &Endpoint::CONNZ_CLOSED, |id, name| {
        let pages = pages.get(id)?;
        let whole = |page: &&ToldReply<'_, ClosedPage>| {
            page.scope.is_none_or(|scope| scope.account.is_none() && scope.subject.is_none())
        };
        let page = pages.iter().find(whole);
        let told = |page: &ToldReply<'_, ClosedPage>| {
            let mut ended = clients(std::slice::from_ref(page), name);
            ended.extend(refused_leafs(page, name));
            take(&page.row, ended)
        };
        Some(page.map_or(Err(Reason::ConnectionsSelected), told))
    })
}

/// The leaf connections that the server refused. Those that it lost are `HINT_013`.
fn refused_leafs<'a>(
    page: &ToldReply<'a, ClosedPage>,
    server: &'a str,
) -> impl Iterator<Item = Told<'a, ClosedConnection>> + use<'a> {
    let is_refused = |row: &Row<'_, ClosedConnection>| {
        let ending = row.text(closed::REASON).and_then(|reason| ending(reason));
        row.text(closed::KIND).is_some_and(|kind| kind == "Leafnode")
            && ending.is_some_and(|ending| ending.is_of_leafs)
    };
    let (server_id, bare) = (page.server, page.bare);
    page.row.below().filter(is_refused).map(move |row| Told {
        row,
        server,
        server_id,
        bare,
        implied_account: None,
    })
}

/// The clients on some pages. The collector is none.
fn clients<'a, P: Table, C: Connections>(
    pages: &[ToldReply<'a, P>],
    server: &'a str,
) -> Vec<Told<'a, C>> {
    let rows = pages.iter().flat_map(|page| page.row.below::<C>().map(move |row| (row, page)));
    let is_client = |row: &Row<'_, C>| {
        let text = |column| row.text(column).map_or("", SmolStr::as_str);
        matches!(text(C::WHAT), "Client" | "") && text(C::NAME) != COLLECTOR
    };
    let told = |(row, page): (_, &ToldReply<'a, P>)| Told {
        row,
        server,
        server_id: page.server,
        bare: page.bare,
        implied_account: None,
    };
    rows.filter(|(row, _)| is_client(row)).map(told).collect()
}

/// The pages of each server, by its id.
fn pages<'a, P: Table>(view: &View<'a>) -> BTreeMap<&'a str, Vec<ToldReply<'a, P>>> {
    let mut pages: BTreeMap<&str, Vec<ToldReply<'_, P>>> = BTreeMap::new();
    for page in view.replies::<P>() {
        pages.entry(page.server).or_default().push(page);
    }
    pages
}

/// All servers. `told` has nothing to say of one that did not list its connections.
fn servers<T>(
    view: &View<'_>,
    endpoint: &Endpoint,
    told: impl Fn(&str, &str) -> Option<Result<T, Reason>>,
) -> Vec<Server<T>> {
    let census = view.census();
    let unheard = unheard(view, endpoint);
    let answered = census.members().map(|(id, server)| Server {
        id: id.clone(),
        subject: seat_of(id, server),
        told: told(id, &server.name).unwrap_or(Err(unheard)),
    });
    let silent = silent_servers(view, &census).into_iter().map(|subject| Server {
        id: SmolStr::default(),
        subject,
        told: Err(Reason::ServerSilent),
    });
    let mut all: Vec<Server<T>> = answered.chain(silent).collect();
    // A seat whose old process is missed may have a new one that answers. That one counts.
    all.order_by(|a, b| (&a.subject, a.id.is_empty()).cmp(&(&b.subject, b.id.is_empty())));
    all.dedup_by(|later, first| later.subject == first.subject);
    all
}
