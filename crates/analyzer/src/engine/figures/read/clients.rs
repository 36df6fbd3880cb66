//! The client connections and the services of an epoch.

use std::collections::BTreeMap;

use nats_hindsight_model::View;
use nats_hindsight_model::census::Census;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::roster::{Roster, Service};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::{closed, open};
use nats_hindsight_model::rows::tables::{self, ClosedConnection, ClosedPage, ConnectionPage};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::{Detail, rtt_ns};
use crate::report::{ConnectionValues, ServiceValues, Subject, rfc3339};

pub(super) const COLUMNS: &[&Declared] = &[
    open::KIND.declared(),
    open::NAME.declared(),
    open::ACCOUNT.declared(),
    open::PENDING.declared(),
    open::RTT.declared(),
    open::SUBSCRIPTIONS.declared(),
    closed::NAME.declared(),
    closed::ACCOUNT.declared(),
    closed::STOP.declared(),
    closed::REASON.declared(),
];

/// Id of the server, and of the connection on it.
pub(crate) type Connection = (SmolStr, u64);

#[derive(Default)]
pub(crate) struct Connections {
    /// All of them with [`Detail::Rows`], else only those with pending bytes.
    pub(crate) open: BTreeMap<Connection, ConnectionValues>,
    /// Only with [`Detail::Rows`].
    pub(crate) closed: BTreeMap<Connection, ConnectionValues>,
}

pub(super) fn connections(view: &View<'_>, detail: Detail) -> Option<Connections> {
    view.replies::<ConnectionPage>().next()?;
    let mut all = Connections::default();
    for page in view.replies::<ConnectionPage>() {
        let server = SmolStr::new(page.server);
        for row in page.row.below::<tables::Connection>() {
            let pending = row.get(open::PENDING).ok();
            let is_wanted = detail == Detail::Rows || pending > Some(0);
            if !is_wanted || row.text(open::KIND).is_some_and(|it| !matches!(&**it, "Client" | ""))
            {
                continue;
            }
            let Ok(cid) = row.get(open::ID) else { continue };
            let account = view.account_of(page.server, &row);
            let account = account.or_else(|| page.scope?.account.clone());
            let values = ConnectionValues {
                cid,
                name: row.get(open::NAME).unwrap_or_default().into(),
                account: account.map(Into::into),
                pending,
                rtt_ns: rtt_ns(row.get(open::RTT).ok()),
                subscriptions: row.get(open::SUBSCRIPTIONS).ok(),
                ..ConnectionValues::default()
            };
            // Several lists may show a connection.
            let known = all.open.entry((server.clone(), cid)).or_insert_with(|| values.clone());
            known.pending = known.pending.max(values.pending);
            known.account = known.account.take().or(values.account);
        }
    }
    for page in view.replies::<ClosedPage>().filter(|_| detail == Detail::Rows) {
        for row in page.row.below::<ClosedConnection>() {
            let Ok(cid) = row.get(closed::ID) else { continue };
            let text =
                |column| row.text(column).filter(|it| !it.is_empty()).map(ToString::to_string);
            let values = ConnectionValues {
                cid,
                name: text(closed::NAME).unwrap_or_default(),
                account: text(closed::ACCOUNT),
                closed_at: row.get(closed::STOP).ok().map(rfc3339),
                closed_reason: text(closed::REASON),
                ..ConnectionValues::default()
            };
            all.closed.insert((page.server.into(), cid), values);
        }
    }
    Some(all)
}

/// The services that have an instance.
pub(super) fn services(
    view: &View<'_>,
    roster: &Roster,
    census: &Census,
    detail: Detail,
) -> Option<Vec<(Subject, ServiceValues)>> {
    let running = roster.services.iter().filter(|(_, service)| !service.instances.is_empty());
    let running = running.map(|((account, name), service)| {
        let (account, account_id, name) = (account.clone(), account.clone(), name.clone());
        (Subject::Service { account, account_id, service: name }, values(service, census, detail))
    });
    let running: Vec<_> = running.collect();
    let were_asked = view.was_read(&Endpoint::SRV_PING) && !roster.accounts.is_empty();
    (were_asked || !running.is_empty()).then_some(running)
}

fn values(service: &Service, census: &Census, detail: Detail) -> ServiceValues {
    let totals = &service.totals;
    let (requests, errors) = totals.served.unzip();
    let instances = Some(totals.versions.values().sum::<usize>() as u64);
    let mut values = ServiceValues { instances, requests, errors, ..ServiceValues::default() };
    if detail == Detail::Rows {
        values.versions = totals.versions.keys().flatten().map(ToString::to_string).collect();
        let name = |id: &SmolStr| census.servers.get(id).map_or(id, |it| &it.name).to_string();
        values.servers = totals.servers.iter().map(name).collect();
        values.servers.order();
    }
    values
}
