//! The services of one epoch: which instances answered, which connections list them, and how the
//! requests to them went.

mod last;
mod replies;
mod requests;
mod totals;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use jiff::Timestamp;
use nats_hindsight_snapshot::lines::Status;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::{SmolStr, format_smolstr};

use crate::by_id::ById;
use crate::connection_lists::{ConnectionList, connection_lists};
use crate::epoch::{ConnectionRecord, Owners, ServedEndpoint, Tables};
use crate::expected::Expected;
use crate::order::Order as _;
pub use last::LastInstance;
pub use requests::Request;
pub use totals::Totals;

// Public under this path before 0.1.0.
#[doc(hidden)]
pub use crate::connection_lists::InstanceConnection;
#[doc(hidden)]
pub use crate::renamed::roster::*;

/// Account id and service name.
pub type ServiceKey = (SmolStr, SmolStr);

/// Everything one epoch says about services.
#[derive(Clone, Debug, Default)]
pub struct Roster {
    /// Services that answered, were listed or were asked.
    pub services: BTreeMap<ServiceKey, Service>,
    /// Names of accounts, by id, as far as they are known.
    pub account_names: BTreeMap<SmolStr, SmolStr>,
    /// How the broadcast to an account's services went.
    pub accounts: BTreeMap<SmolStr, Status>,
    /// Accounts whose services the collector meant to ask, but whose requests the recording lost.
    pub requests_lost: BTreeSet<SmolStr>,
    /// Whether the collector asked for connections and was not refused.
    pub connections_requested: bool,
    /// Whether the collector could not connect to some account, and so asked nothing in it.
    pub account_unreachable: bool,
    /// Leaf connections that list a service, as (server, leaf name).
    pub behind_leafs: BTreeMap<ServiceKey, BTreeSet<(SmolStr, SmolStr)>>,
    /// Instances that leaf connections list, as (leaf name, instance id) by service. The id is
    /// empty where a row lists only the service.
    pub leaf_instances: BTreeMap<ServiceKey, BTreeSet<(SmolStr, SmolStr)>>,
    /// Open leaf connections, as (server, leaf name, account).
    pub leafs: BTreeSet<(SmolStr, SmolStr, Option<SmolStr>)>,
    /// Servers that answered LEAFZ.
    pub answered_leafz: BTreeSet<SmolStr>,
    /// Lists of connections, by server.
    pub connection_lists: Vec<ConnectionList>,
    /// Service names on rows whose account is unknown.
    pub unattributed: BTreeSet<SmolStr>,
    /// Services whose instances all belong to another account. An import makes them visible here.
    pub imported: BTreeSet<ServiceKey>,
    /// Connections that ended, by instance id.
    pub closed_connections: BTreeMap<SmolStr, Vec<ClosedConnection>>,
    /// What the collector expected.
    pub expected: Arc<Expected>,
}

/// One service of one account.
#[derive(Clone, Debug, Default)]
pub struct Service {
    /// Instances by id.
    pub instances: ById<Instance>,
    /// All of them together.
    pub totals: Totals,
    /// Requests to it by name, in order.
    pub requests: Vec<Request>,
    /// Whether it could not be asked by name, because its name cannot be part of a subject.
    pub unaskable: bool,
    /// Instances that did not answer a request by id.
    pub silent_instances: BTreeSet<SmolStr>,
    /// What a tracker remembers of the instances if it knew none before. The trackers of all checks share it.
    pub(crate) first_seen: OnceLock<Arc<ById<LastInstance>>>,
}

/// One instance.
#[derive(Clone, Debug, Default)]
pub struct Instance {
    /// Whether it answered any verb.
    pub answered: bool,
    /// Version of the application.
    pub version: Option<SmolStr>,
    /// Endpoint whose reply holds the version.
    pub version_endpoint: Option<Endpoint>,
    /// Metadata.
    pub metadata: Arc<BTreeMap<String, String>>,
    /// Endpoints in its reply to INFO, without numbers; `None` without a readable reply.
    pub announces: Option<Arc<[ServedEndpoint]>>,
    /// Metadata in its reply to INFO; `None` without a readable reply.
    pub announced_metadata: Option<Arc<BTreeMap<String, String>>>,
    /// Requests and errors since its start, over all endpoints.
    pub served: Option<(u64, u64)>,
    /// Its start, from STATS.
    pub started: Option<Timestamp>,
    /// Its connection, if a Client row lists it.
    pub connection: Option<Box<InstanceConnection>>,
}

/// A connection of an instance that ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClosedConnection {
    /// When it ended.
    pub at: Option<Timestamp>,
    /// Server that held it.
    pub server: SmolStr,
    /// Connection id on that server.
    pub cid: u64,
    /// Whether its list came without an envelope, as replies over HTTP do.
    pub bare: bool,
    /// The reason that the server gives.
    pub reason: SmolStr,
    /// Name of the connection.
    pub name: Option<SmolStr>,
}

impl Roster {
    /// The endpoints that it is made of.
    pub(crate) const ENDPOINTS: Endpoints = Endpoints::of(Endpoint::VERBS).or(Endpoints::of(&[
        Endpoint::CONNZ,
        Endpoint::CONNZ_CLOSED,
        Endpoint::LEAFZ,
    ]));

    /// Joins what the tables of an epoch say about services.
    pub fn of(tables: &Tables<'_>) -> Self {
        let mut roster =
            Self { connection_lists: connection_lists(tables.connz()), ..Self::default() };
        for connection in &tables.header().connections {
            roster.account_unreachable |=
                connection.kind == "account" && connection.state != "connected";
            if let (Some(id), Some(name)) = (&connection.account, &connection.account_name) {
                roster.account_names.insert(id.into(), name.into());
            }
        }
        for expected in &tables.header().expects.services {
            if let Some(name) = &expected.account_name {
                roster
                    .account_names
                    .entry(expected.account.clone())
                    .or_insert_with(|| name.clone());
            }
        }
        roster.add_replies(tables);
        roster.add_connections(tables.owners());
        roster.remove_imported();
        roster.add_requests(tables);
        roster.add_leafs(tables);
        roster.add_closed_connections(tables);
        for service in roster.services.values_mut() {
            service.totals = Totals::of(&service.instances.0);
        }
        roster.expected = Arc::clone(&tables.header().expects);
        roster
    }

    /// The lists of connections of one server.
    pub fn connection_lists_of(&self, server: &str) -> &[ConnectionList] {
        let from = self.connection_lists.partition_point(|list| list.server.as_str() < server);
        let to = self.connection_lists.partition_point(|list| list.server.as_str() <= server);
        &self.connection_lists[from..to]
    }

    fn service_mut(&mut self, account: &str, name: &str) -> &mut Service {
        self.services.entry((account.into(), name.into())).or_default()
    }

    /// Adds the rows of the newest complete list of each server, or of all its lists if none is
    /// complete.
    fn add_connections(&mut self, owners: Option<&Owners>) {
        let mut connection_lists = std::mem::take(&mut self.connection_lists);
        let nothing = Instance::default();
        for list in &mut connection_lists {
            for row in list.rows().filter(|_| !list.superseded) {
                self.add_row(list, row, owners, &nothing);
            }
            // From here on only the coverage of a list matters. Its rows would take memory until
            // the epoch is judged.
            list.pages = Vec::new();
        }
        if !connection_lists.is_empty() {
            self.services.values_mut().for_each(Service::merge_instances);
        }
        self.connection_lists = connection_lists;
    }

    /// Adds the instances of a row behind those that are known. `nothing` is an instance of which nothing is.
    fn add_row(
        &mut self,
        list: &ConnectionList,
        row: &ConnectionRecord,
        owners: Option<&Owners>,
        nothing: &Instance,
    ) {
        let account = list.account_of(row, owners);
        if let (Some(id), Some(name)) = (&account, &row.account_name) {
            self.account_names.entry(id.clone()).or_insert_with(|| name.clone());
        }
        let names = row.announces.iter().map(|(name, _)| name);
        let Some(account) = account else {
            self.unattributed.extend(names.cloned());
            return;
        };
        if row.kind == "Leafnode" {
            let leaf = row.name.clone().unwrap_or_default();
            for (name, id) in instances(row) {
                let key = (account.clone(), name.clone());
                self.leaf_instances.entry(key).or_default().insert((leaf.clone(), id.clone()));
            }
            for name in names {
                self.behind_leafs
                    .entry((account.clone(), name.clone()))
                    .or_default()
                    .insert((list.server.clone(), leaf.clone()));
            }
        } else if row.kind == "Client" {
            for (name, id) in instances(row) {
                let id = if id.is_empty() {
                    format_smolstr!("connection {} of {}", row.cid, list.server)
                } else {
                    id.clone()
                };
                let connection = Some(Box::new(list.connection(row)));
                let service = self.services.entry((account.clone(), name.clone())).or_default();
                service.instances.0.push((id, Instance { connection, ..nothing.clone() }));
            }
        }
    }

    /// Removes instances from accounts that only import them. Such an id answers in two accounts,
    /// and belongs to the one whose Client row lists it.
    fn remove_imported(&mut self) {
        // An instance that a row lists in its own account is not imported, so few ids need a look.
        // Without any rows, nothing shows which account an id belongs to.
        let listed = self.services.values().any(Service::listed);
        let mut unlisted: BTreeSet<(&SmolStr, &SmolStr)> = BTreeSet::new();
        for ((_, name), service) in self.services.iter().filter(|_| listed) {
            let without = service.instances.iter().filter(|(_, i)| i.connection.is_none());
            unlisted.extend(without.map(|(id, _)| (name, id)));
        }
        let mut owners: BTreeMap<(SmolStr, SmolStr), BTreeSet<SmolStr>> = BTreeMap::new();
        for ((account, name), service) in self.services.iter().filter(|_| !unlisted.is_empty()) {
            let listed = service.instances.iter().filter(|(_, i)| i.connection.is_some());
            for (id, _) in listed.filter(|(id, _)| unlisted.contains(&(name, *id))) {
                owners.entry((name.clone(), id.clone())).or_default().insert(account.clone());
            }
        }
        let services = self.services.iter_mut().filter(|_| !owners.is_empty());
        for ((account, name), service) in services {
            service.instances.0.retain(|(id, instance)| {
                instance.connection.is_some()
                    || owners
                        .get(&(name.clone(), id.clone()))
                        .is_none_or(|accounts| accounts.contains(account))
            });
        }
        let imported = &mut self.imported;
        self.services.retain(|key, service| {
            let has_instances = !service.instances.is_empty();
            if !has_instances {
                imported.insert(key.clone());
            }
            has_instances
        });
    }

    fn add_leafs(&mut self, tables: &Tables<'_>) {
        for record in tables.leafz() {
            self.answered_leafz.insert(record.server.clone());
            for (name, account) in &record.leafs {
                self.leafs.insert((record.server.clone(), name.clone(), account.clone()));
            }
        }
        for ((account, _), rows) in &self.behind_leafs {
            for (server, leaf) in rows {
                self.leafs.insert((server.clone(), leaf.clone(), Some(account.clone())));
            }
        }
    }

    fn add_closed_connections(&mut self, tables: &Tables<'_>) {
        for page in tables.closed() {
            for row in page.connections.iter().filter(|row| row.kind == "Client") {
                for (_, id) in row.announces.iter().filter(|(_, id)| !id.is_empty()) {
                    let closed = ClosedConnection {
                        at: row.stop,
                        server: page.server.clone(),
                        cid: row.cid,
                        bare: page.bare,
                        reason: row.reason.clone().unwrap_or_default(),
                        name: row.name.clone(),
                    };
                    self.closed_connections.entry(id.clone()).or_default().push(closed);
                }
            }
        }
        for closed in self.closed_connections.values_mut() {
            closed.order();
            closed.dedup();
        }
    }
}

/// The instances that a row announces, as (name, id). The id is empty where the row announces the
/// service without any id.
fn instances(row: &ConnectionRecord) -> impl Iterator<Item = &(SmolStr, SmolStr)> {
    row.announces.iter().filter(|(name, id)| {
        !id.is_empty() || !row.announces.iter().any(|(n, id)| n == name && !id.is_empty())
    })
}

impl Service {
    /// Makes one instance of all with the same id: the first one, with the newest connection.
    fn merge_instances(&mut self) {
        let arrival =
            |of: &Instance| of.connection.as_ref().map(|connection| connection.arrival_us);
        self.instances.0.order_by(|(one, _), (other, _)| one.cmp(other));
        self.instances.0.dedup_by(|(id, later), (first_id, first)| {
            if id == first_id && arrival(later) >= arrival(first) {
                first.connection = later.connection.take();
            }
            id == first_id
        });
    }

    /// Whether any instance answered.
    pub fn answers(&self) -> bool {
        self.instances.values().any(|instance| instance.answered)
    }

    /// Whether a Client row lists it.
    pub fn listed(&self) -> bool {
        self.instances.values().any(|instance| instance.connection.is_some())
    }
}
