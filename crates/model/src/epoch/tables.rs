//! The part of an epoch that a check declared.

use std::collections::BTreeSet;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::lines::CaptureLine;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

use super::{
    AccountzRecord, ConnzPage, Epoch, EventRecord, JszRecord, LeafzRecord, Owners, RoutezRecord,
    ServiceRecord, SettingsRecord, Sighting, StatszRecord, VarzRecord,
};
use crate::expected::Header;
use crate::rows::tables::connection::open;
use crate::rows::tables::{Connection, JetStream, Server, jetstream};
use crate::rows::{AnyTable, Row, Scope, Table, TableKind};

/// A reply as a row, and who sent it.
#[derive(Clone, Copy)]
pub struct ToldReply<'a, T> {
    /// Id of the server.
    pub server: &'a str,
    /// Whether it came without an envelope, as over HTTP.
    pub bare: bool,
    /// What the request was restricted to, if it was.
    pub scope: Option<&'a Scope>,
    /// The row.
    pub row: Row<'a, T>,
}

/// The tables of the endpoints that a check declared. All others are empty for it.
#[derive(Clone, Copy)]
pub struct Tables<'a> {
    epoch: &'a Epoch,
    declares: Endpoints,
    settings: bool,
}

impl<'a> Tables<'a> {
    /// The tables of an epoch that `declares` admits, without the settings of servers.
    pub fn new(epoch: &'a Epoch, declares: Endpoints) -> Self {
        Self { epoch, declares, settings: false }
    }

    /// The same, with the settings of servers or without. An epoch may hold them for another check.
    #[must_use]
    pub fn with_settings(self, settings: bool) -> Self {
        Self { settings, ..self }
    }

    /// The part of them that is of some endpoints.
    pub(crate) fn only(self, endpoints: Endpoints) -> Self {
        Self { declares: self.declares.and(endpoints), ..self }
    }

    /// The endpoints that the epoch has and that `declares` admits. Checks with the same ones see the same
    /// tables.
    pub(crate) fn visible(&self) -> Endpoints {
        self.declares.and(self.epoch.read)
    }

    fn table<T>(&self, endpoint: &Endpoint, rows: &'a [T]) -> &'a [T] {
        if self.declares.contains(endpoint) { rows } else { &[] }
    }

    /// Header of the epoch.
    pub fn header(&self) -> &'a Header {
        &self.epoch.header
    }

    /// Start of the epoch.
    pub fn time(&self) -> Timestamp {
        self.epoch.time()
    }

    /// Whether the recording of the epoch is whole.
    pub fn whole(&self) -> bool {
        self.epoch.whole
    }

    /// How the requests to the declared endpoints went.
    pub fn captures(&self) -> impl Iterator<Item = &'a CaptureLine> + use<'a> {
        let declares = self.declares;
        self.epoch.captures.iter().filter(move |capture| declares.contains(&capture.endpoint))
    }

    /// Which server answered a declared endpoint.
    pub fn sightings(&self) -> impl Iterator<Item = &'a Sighting> + use<'a> {
        let declares = self.declares;
        self.epoch.sightings.iter().filter(move |sighting| declares.contains(&sighting.endpoint))
    }

    /// VARZ, if declared.
    pub fn varz(&self) -> &'a [Arc<VarzRecord>] {
        self.table(&Endpoint::VARZ, &self.epoch.varz)
    }

    /// Settings of servers, if they and VARZ are declared.
    pub fn settings(&self) -> &'a [Arc<SettingsRecord>] {
        if self.settings { self.table(&Endpoint::VARZ, &self.epoch.settings) } else { &[] }
    }

    /// STATSZ, if declared.
    pub fn statsz(&self) -> &'a [Arc<StatszRecord>] {
        self.table(&Endpoint::STATSZ, &self.epoch.statsz)
    }

    /// ROUTEZ, if declared.
    pub fn routez(&self) -> &'a [Arc<RoutezRecord>] {
        self.table(&Endpoint::ROUTEZ, &self.epoch.routez)
    }

    /// ACCOUNTZ, if declared.
    pub fn accountz(&self) -> &'a [Arc<AccountzRecord>] {
        self.table(&Endpoint::ACCOUNTZ, &self.epoch.accountz)
    }

    /// LEAFZ, if declared.
    pub fn leafz(&self) -> &'a [Arc<LeafzRecord>] {
        self.table(&Endpoint::LEAFZ, &self.epoch.leafz)
    }

    /// The streams in JSZ, if declared.
    pub fn jsz(&self) -> &'a [Arc<JszRecord>] {
        self.table(&Endpoint::JSZ, &self.epoch.jsz)
    }

    /// Ids of the servers whose JSZ does not list their streams, as `/jsz` does not without `streams=true`.
    pub fn servers_without_streams(&self) -> BTreeSet<&'a str> {
        let listing = self.jsz().iter().filter(|record| record.streams > 0 && !record.from_api);
        let listing: BTreeSet<&str> = listing.map(|record| record.server.id.as_str()).collect();
        let has_none = |row: &Row<'_, JetStream>| {
            row.get(jetstream::STREAMS).is_ok_and(|count| count == 0)
                || row.get(jetstream::DISABLED).is_ok_and(|off| off)
        };
        let others = self.rows().filter(|(id, _, row)| !listing.contains(id) && !has_none(row));
        others.map(|(id, _, _)| id).collect()
    }

    /// How many streams servers report, if they are too many and JSZ is declared.
    pub fn streams_beyond(&self) -> u64 {
        if self.declares.contains(&Endpoint::JSZ) { self.epoch.streams_beyond } else { 0 }
    }

    /// CONNZ of open connections, if declared.
    pub fn connz(&self) -> &'a [ConnzPage] {
        self.table(&Endpoint::CONNZ, &self.epoch.connz)
    }

    /// Accounts of connections, by server and connection id, if CONNZ is declared.
    pub fn owners(&self) -> Option<&'a Owners> {
        self.declares.contains(&Endpoint::CONNZ).then_some(&self.epoch.owners)
    }

    /// The account of an open connection of a server, if a reply names it. An archive does so only in its lists of
    /// single accounts.
    pub fn account_of(&self, server: &str, row: &Row<'_, Connection>) -> Option<SmolStr> {
        let listed = || self.owners()?.get(server)?.get(&row.get(open::ID).ok()?);
        let named = row.text(open::ACCOUNT).filter(|account| !account.is_empty()).or_else(listed);
        named.cloned().or_else(|| self.implied_account(server).map(SmolStr::new_static))
    }

    /// The account of the open connections of a server whose rows name none: the global one, if the
    /// server was asked for accounts.
    pub fn implied_account(&self, server: &str) -> Option<&'static str> {
        self.epoch.with_auth.contains(server).then_some(super::GLOBAL_ACCOUNT)
    }

    /// CONNZ of closed connections, if declared.
    pub fn closed(&self) -> &'a [ConnzPage] {
        self.table(&Endpoint::CONNZ_CLOSED, &self.epoch.closed)
    }

    /// Events that servers published, if declared.
    pub fn events(&self) -> &'a [EventRecord] {
        self.table(&Endpoint::EVENTS, &self.epoch.events)
    }

    /// Whether a declared endpoint is in the recording of the epoch.
    pub fn was_read(&self, endpoint: &Endpoint) -> bool {
        self.visible().contains(endpoint)
    }

    /// The rows of whole servers in a table, each with the id of its server and whether the reply came
    /// without an envelope; none if its endpoint is not declared.
    pub fn rows<T: Table>(&self) -> impl Iterator<Item = (&'a str, bool, Row<'a, T>)> + use<'a, T> {
        let whole = self.replies().filter(|reply| reply.scope.is_none());
        whole.map(|reply| (reply.server, reply.bare, reply.row))
    }

    /// The replies of an endpoint as rows, also those about one account or one page of a list; none if
    /// the endpoint is not declared.
    pub fn replies<T: Table>(&self) -> impl Iterator<Item = ToldReply<'a, T>> + use<'a, T> {
        self.replies_to(T::KIND.endpoint())
    }

    /// All rows of a table, whichever rows they stand in, by the reply that tells them.
    pub fn all_rows(&self, table: TableKind) -> Vec<ToldReply<'a, AnyTable>> {
        let endpoint = table.endpoint();
        let replies = self.epoch.rows.iter().filter(|reply| reply.endpoint == endpoint);
        let replies = replies.filter(|_| self.declares.contains(&endpoint));
        let rows = replies.flat_map(|reply| {
            let whole = Row::of_reply(reply.table, &reply.data);
            let told = move |row| ToldReply {
                server: reply.server.as_str(),
                bare: reply.bare,
                scope: reply.scope.as_deref(),
                row,
            };
            whole.all_of(table).into_iter().map(told)
        });
        rows.collect()
    }

    /// What STATSZ repeats of the rows of servers: what they use and count, and no settings.
    pub fn statsz_rows(&self) -> impl Iterator<Item = ToldReply<'a, Server>> + use<'a> {
        self.replies_to(Endpoint::STATSZ)
    }

    fn replies_to<T: Table>(
        &self,
        endpoint: Endpoint,
    ) -> impl Iterator<Item = ToldReply<'a, T>> + use<'a, T> {
        let epoch = self.epoch;
        let is_declared = self.declares.contains(&endpoint);
        let replies =
            epoch.rows.iter().filter(move |reply| is_declared && reply.endpoint == endpoint);
        replies.filter_map(|reply| {
            Some(ToldReply {
                server: &reply.server,
                bare: reply.bare,
                scope: reply.scope.as_deref(),
                row: Row::whole(reply.table, &reply.data)?,
            })
        })
    }

    /// The work of the endpoints of an instance, if `$SRV.STATS` is declared and has it.
    pub fn work_of(&self, instance: &str) -> &'a [super::EndpointWork] {
        let work =
            self.epoch.work.get(instance).filter(|_| self.declares.contains(&Endpoint::SRV_STATS));
        work.map_or(&[], Vec::as_slice)
    }

    /// Replies of service instances to the declared verbs.
    pub fn services(&self) -> impl Iterator<Item = &'a ServiceRecord> + use<'a> {
        let declares = self.declares;
        self.epoch.services.iter().filter(move |record| declares.contains(&record.endpoint))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, OnceLock};

    use nats_hindsight_snapshot::lines::EpochLine;
    use nats_hindsight_snapshot::{Endpoint, Endpoints};

    use super::Tables;
    use crate::epoch::{Epoch, SettingsRecord};

    #[test]
    fn settings_are_visible_only_to_checks_that_declare_them() {
        let header = r#"{"format":{"name":"n","version":"1.0"},"uuid":"u","system":"s","collector":{"id":"c"},"start":"2026-11-21T09:00:00Z"}"#;
        let header: EpochLine = serde_json::from_str(header).unwrap();
        let mut epoch = Epoch::empty(header.with_expects(Arc::default()));
        epoch.settings.push(Arc::new(SettingsRecord {
            server: "N1".into(),
            bare: false,
            body: Arc::from(b"{}".as_slice()),
            parsed: OnceLock::new(),
        }));
        let (varz, nothing) = (Endpoints::of(&[Endpoint::VARZ]), Endpoints::default());
        assert_eq!(Tables::new(&epoch, varz).settings().len(), 0);
        assert_eq!(Tables::new(&epoch, varz).with_settings(true).settings().len(), 1);
        assert_eq!(Tables::new(&epoch, nothing).with_settings(true).settings().len(), 0);
    }
}
