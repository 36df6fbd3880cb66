//! The users of one epoch that log in with a JWT, and whether all of their connections are listed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use smol_str::SmolStr;

use crate::View;
use crate::clusters::TrackedCensus;
use crate::connection_lists::{ConnectionList, connection_lists};
use crate::epoch::{ConnectionRecord, Owners};

// Public under this path before 0.1.0.
#[doc(hidden)]
pub use crate::epoch::Expiry;
#[doc(hidden)]
pub use crate::renamed::users::*;

/// Account id and public key of a user.
pub type UserKey = (SmolStr, SmolStr);

/// Everything one epoch says about users.
#[derive(Clone, Debug)]
pub struct UserFacts {
    /// The servers.
    pub census: Arc<TrackedCensus>,
    /// Users by account and key.
    pub users: BTreeMap<UserKey, User>,
    /// Servers that answered, by id.
    pub servers: BTreeMap<SmolStr, Listing>,
    /// Whether the collector asked for connections at all.
    pub asked: bool,
    /// Names of accounts, by id, as far as they are known.
    pub account_names: BTreeMap<SmolStr, SmolStr>,
}

/// One user.
#[derive(Clone, Debug, Default)]
pub struct User {
    /// Name in its JWT.
    pub name: Option<SmolStr>,
    /// Its connections, by server id and connection id.
    pub connections: BTreeMap<(SmolStr, u64), UserConnection>,
}

/// One connection of a user.
#[derive(Clone, Debug)]
pub struct UserConnection {
    /// When its credential expires.
    pub expires: Expiry,
    /// Public key that signed the credential.
    pub issuer: Option<SmolStr>,
    /// `Client`, `Leafnode`, …
    pub kind: SmolStr,
    /// Name of the connection.
    pub name: Option<SmolStr>,
    /// Services that it announces.
    pub services: BTreeSet<SmolStr>,
    /// Whether the list with it came without an envelope, as replies over HTTP do.
    pub bare: bool,
}

/// What the lists of connections of one server cover.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// Whether its VARZ names an operator; `None` without VARZ.
    pub operator: Option<bool>,
    /// Rows in its lists.
    pub rows: u64,
    /// Rows that carry a JWT.
    pub jwts: u64,
    /// Rows that carry a JWT and whose user or account is unknown.
    pub without_user: u64,
    /// Whether every list that the collector asked for is complete.
    pub complete: bool,
    /// Whether some list has all connections, and not only those of services.
    pub unrestricted: bool,
    /// Whether some list has all accounts.
    pub all_accounts: bool,
    /// Accounts with a list of their own.
    pub accounts: BTreeSet<SmolStr>,
}

impl Listing {
    /// Whether the connections of an account are among those listed.
    pub fn covers(&self, account: &str) -> bool {
        self.all_accounts || self.accounts.contains(account)
    }
}

impl UserFacts {
    /// The facts of an epoch.
    pub fn of(view: &View<'_>) -> Self {
        let connection_lists = connection_lists(view.connz());
        let captures: Vec<&CaptureLine> =
            view.captures().filter(|capture| capture.endpoint == Endpoint::CONNZ).collect();
        let mut facts = Self {
            census: view.census(),
            users: BTreeMap::new(),
            servers: BTreeMap::new(),
            asked: !captures.is_empty() || !connection_lists.is_empty(),
            account_names: BTreeMap::new(),
        };
        for connection in &view.header().connections {
            if let (Some(id), Some(name)) = (&connection.account, &connection.account_name) {
                facts.account_names.insert(id.into(), name.into());
            }
        }
        for id in facts.census.servers.keys() {
            facts.servers.insert(id.clone(), Listing::default());
        }
        for varz in view.varz() {
            facts.servers.entry(varz.server.clone()).or_default().operator =
                Some(varz.operator_mode);
        }
        facts.add_connections(&connection_lists, view.owners(), &captures);
        facts
    }

    fn add_connections(
        &mut self,
        connection_lists: &[ConnectionList],
        owners: Option<&Owners>,
        captures: &[&CaptureLine],
    ) {
        let mut by_server: BTreeMap<&str, Vec<&ConnectionList>> = BTreeMap::new();
        for list in connection_lists.iter().filter(|list| !list.superseded) {
            by_server.entry(&list.server).or_default().push(list);
            let listing = self.servers.entry(list.server.clone()).or_default();
            listing.rows += list.count;
            listing.all_accounts |= list.account.is_none();
            listing.accounts.extend(list.account.clone());
            for row in list.rows() {
                self.add_row(list, row, owners);
            }
        }
        let failed = captures.iter().filter(|capture| capture.status != Status::Ok);
        let failed: BTreeSet<&str> =
            failed.filter_map(|capture| capture.target.as_deref()).collect();
        for (id, listing) in &mut self.servers {
            let Some(own) = by_server.get(id.as_str()) else { continue };
            let url = self.census.servers.get(id).and_then(|server| server.url.as_deref());
            let has_failed =
                failed.contains(id.as_str()) || url.is_some_and(|url| failed.contains(url));
            listing.complete = !has_failed && own.iter().all(|list| list.complete);
            listing.unrestricted =
                own.iter().any(|list| list.account.is_none() && list.subject.is_none());
        }
    }

    fn add_row(&mut self, list: &ConnectionList, row: &ConnectionRecord, owners: Option<&Owners>) {
        let Some(credential) = &row.credential else { return };
        let listing = self.servers.entry(list.server.clone()).or_default();
        listing.jwts += 1;
        let account = list.account_of(row, owners);
        let (Some(account), Some(key)) = (account, credential.user.clone()) else {
            listing.without_user += 1;
            return;
        };
        if let Some(name) = &row.account_name {
            self.account_names.entry(account.clone()).or_insert_with(|| name.clone());
        }
        let user = self.users.entry((account, key)).or_default();
        user.name = user.name.take().or_else(|| credential.name.clone());
        user.connections.insert(
            (list.server.clone(), row.cid),
            UserConnection {
                expires: credential.expires,
                issuer: credential.issuer.clone(),
                kind: row.kind.clone(),
                name: row.name.clone(),
                services: row.announces.iter().map(|(name, _)| name.clone()).collect(),
                bare: list.bare,
            },
        );
    }
}
