//! Servers, by their rows of VARZ.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::epoch::{AccountzRecord, ToldReply};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::{
    Account, ClosedPage, ConnectionPage, Gateways, Health, JetStream, Leaf, LeafList, Route,
    Routing, Server, Stream, server,
};
use nats_hindsight_model::rows::{Cell, Column, Declared, Row, Table};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::counter::Counter;
use super::entries::{Entity, Entry, Seen, ToldRow, cite};
use super::hidden::Hidden;
use crate::check::{Check, Scan};
use crate::internal::Relation;
use crate::report::{Severity, Subject};
use crate::subjects::{PRESENCE, seat_of, silent_servers, unheard};
use crate::verdict::{Claim, Fact, Judging, Reading, Reason};

/// What all checks on servers declare.
pub(crate) const ON_SERVERS: Check = Check {
    code: "",
    slug: "",
    title: "",
    severity: Severity::Warning,
    category: "",
    subject: "server",
    required: &[&[Endpoint::VARZ]],
    enriching: PRESENCE,
    thresholds: &[],
    scan: Scan::Epoch(|_, _| ()),
    page: "",
};

/// What the checks on servers declare that judge other evidence, such as logs or configuration.
pub(crate) const WITHOUT_REPLIES: Check =
    Check { category: "Consistency", required: &[], enriching: &[], ..ON_SERVERS };

/// What checks declare that only need what a server uses and counts: STATSZ has that, too.
pub(crate) const ON_SERVER_LOAD: Check =
    Check { required: &[&[Endpoint::VARZ, Endpoint::STATSZ]], ..ON_SERVERS };

/// What checks on the streams that a server keeps declare. Their columns include `server::JETSTREAM`.
pub(crate) const ON_SERVER_STREAMS: Check =
    Check { required: &[&[Endpoint::VARZ], &[Endpoint::JSZ]], ..ON_SERVERS };

/// What all checks on the health of servers declare.
pub(crate) const ON_HEALTH: Check = Check { required: &[&[Endpoint::HEALTHZ]], ..ON_SERVERS };

/// What all checks on the clients of a server declare.
pub(crate) const ON_CLIENTS: Check =
    Check { required: &[&[Endpoint::CONNZ]], enriching: SERVER_ENDPOINTS, ..ON_SERVERS };

/// What is known of a server besides its row.
#[derive(Default)]
pub(crate) struct Process {
    /// Id of the process.
    pub(crate) id: SmolStr,
    /// Version.
    pub(crate) version: Option<SmolStr>,
    /// Its age in milliseconds.
    pub(crate) age_ms: Option<i64>,
    /// Its cluster; empty if it is in none.
    pub(crate) cluster: SmolStr,
    /// Its JetStream domain; empty if it has none.
    pub(crate) domain: SmolStr,
    /// The same row from STATSZ. It has no settings.
    statsz: Option<ToldRow>,
    /// The pages of its open connections.
    pub(crate) open: Vec<ToldRow>,
    /// The pages of the connections that ended.
    pub(crate) closed: Vec<ToldRow>,
    /// Which of them was not restricted to an account or a subject, or why there is none. `None` if the server
    /// is silent.
    pub(super) all_closed: Option<Result<usize, Reason>>,
    /// Its links to other clusters.
    pub(crate) gateways: Option<ToldRow>,
    /// The accounts that it knows.
    pub(crate) accounts: Option<Arc<AccountzRecord>>,
    /// Whether any server listed its accounts.
    pub(crate) accounts_asked: bool,
    /// The pages of what it tells of JetStream.
    jetstream: Vec<ToldRow>,
    /// Why these may lack streams.
    unlisted: Option<Reason>,
    /// Its routes, or why it does not tell them.
    routes: Option<Result<ToldRow, Reason>>,
    /// The same for its leafnode connections.
    leafs: Option<Result<ToldRow, Reason>>,
}

impl<'a, T: Entity<Context = Process>> Seen<'a, T> {
    /// Whether the server answered anything.
    pub(crate) fn answered(&self) -> bool {
        !self.context().id.is_empty()
    }

    /// Name of the server, or what stands for it.
    pub(crate) fn name(&self) -> &'a SmolStr {
        static NONE: SmolStr = SmolStr::new_static("");
        if let Subject::Server { server, .. } = &**self.subject() { server } else { &NONE }
    }

    /// Names what explains a state that passes: a restart or an upgrade of the server.
    pub(crate) fn restart_explains(&self, claim: Claim) -> Claim {
        let cluster = Subject::Cluster { cluster: self.context().cluster.clone() };
        claim
            .related(Relation::Implicated, [Subject::clone(self.subject())])
            .related(Relation::Implicated, [cluster])
    }

    /// Cites what its row has in some columns.
    pub(crate) fn told_facts(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        self.cite(columns).into_iter().map(|(_, fact)| fact).collect()
    }
}

impl<'a> Seen<'a, Server> {
    /// What servers count since 2.12; `None` of an older one.
    pub(crate) fn since_2_12(&self, column: Column<Server, u64>) -> Result<Option<u64>, Hidden> {
        match self.row()?.get(column) {
            Ok(count) => Ok(Some(count)),
            Err(_) if self.context().version.is_none() => Err(Reason::VersionUnseen.into()),
            Err(missing) if self.attendance().has_reached(self.name(), (2, 12, 0)) => {
                Err(missing.into())
            }
            Err(_) => Ok(None),
        }
    }

    /// Measures how much a counter has grown. `before` is its state before this epoch is counted.
    pub(crate) fn measure_growth(
        &self,
        (name, count): (&'static str, u64),
        mut before: Counter,
        threshold: u64,
        at: &Judging<'_>,
    ) {
        if let Ok(new) = self.get(server::START).and_then(|start| before.growth(count, start)) {
            at.measure(self.subject(), Reading::count(name, new).limit("threshold", threshold));
        }
    }

    /// What the same server tells of its JetStream.
    pub(crate) fn jetstream(&self) -> Result<Row<'a, JetStream>, Hidden> {
        let told = self.context().jetstream.last();
        told.map_or(Err(Reason::ServerSilent.into()), ToldRow::read)
    }

    /// Cites what it tells of its JetStream.
    pub(crate) fn facts_of_jetstream(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        let row = self.jetstream().ok().zip(self.context().jetstream.last());
        let facts = row.map(|(row, told)| cite(&row, (told, Endpoint::JSZ), columns));
        facts.into_iter().flatten().map(|(_, fact)| fact).collect()
    }

    /// Whether it runs JetStream. The check has to declare the column `jetstream`.
    pub(crate) fn has_jetstream(&self) -> Result<bool, Hidden> {
        Ok(*self.row()?.cell(server::JETSTREAM.declared()) != Cell::Absent)
    }

    /// The replicas of streams that it keeps, each with its reply. It fails if there may be others.
    pub(crate) fn replicas(
        &self,
    ) -> Result<impl Iterator<Item = (&'a ToldRow, Row<'a, Stream>)> + use<'a>, Hidden> {
        let accounts = self.jetstream_accounts()?;
        Ok(accounts.flat_map(|(told, account)| account.below().map(move |row| (told, row))))
    }

    /// The accounts of these replicas.
    pub(crate) fn jetstream_accounts(
        &self,
    ) -> Result<impl Iterator<Item = (&'a ToldRow, Row<'a, Account>)> + use<'a>, Hidden> {
        let process = self.context();
        if let (true, Some(reason)) = (self.has_jetstream()?, process.unlisted) {
            return Err(reason.into());
        }
        let pages = process
            .jetstream
            .iter()
            .filter_map(|told| Some((told, told.read::<JetStream>().ok()?)));
        Ok(pages.flat_map(|(told, page)| page.below().map(move |row| (told, row))))
    }

    /// Its routes, and the reply that lists them.
    pub(crate) fn routes(
        &self,
    ) -> Result<(&'a ToldRow, impl Iterator<Item = Row<'a, Route>> + use<'a>), Hidden> {
        let told = reply(self.context().routes.as_ref())?;
        Ok((told, told.read::<Routing>()?.below()))
    }

    /// Its leafnode connections.
    pub(crate) fn leafs(&self) -> Result<impl Iterator<Item = Row<'a, Leaf>> + use<'a>, Hidden> {
        Ok(reply(self.context().leafs.as_ref())?.read::<LeafList>()?.below())
    }

    /// The same row from STATSZ.
    pub(crate) fn statsz(&self) -> Option<Row<'a, Server>> {
        self.context().statsz.as_ref()?.read().ok()
    }

    /// Cites what STATSZ has in some columns.
    pub(crate) fn facts_of_statsz(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        let row = self.statsz().zip(self.context().statsz.as_ref());
        let facts = row.map(|(row, told)| cite(&row, (told, Endpoint::STATSZ), columns));
        facts.into_iter().flatten().map(|(_, fact)| fact).collect()
    }

    /// The sum of some columns.
    pub(crate) fn sum(&self, columns: &[Column<Server, u64>]) -> Result<u64, Hidden> {
        let row = self.row()?;
        columns.iter().try_fold(0_u64, |sum, column| Ok(sum.saturating_add(row.get(*column)?)))
    }
}

impl Entity for Server {
    type Context = Process;
    const OF_SERVERS: bool = true;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        of_servers(view)
    }

    fn second_best(process: &Process) -> Option<&ToldRow> {
        process.statsz.as_ref()
    }
}

impl Entity for Health {
    type Context = Process;
    const OF_SERVERS: bool = true;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        of_servers(view)
    }
}

/// All servers, each with its row in one table.
fn of_servers<T: Entity<Context = Process>>(view: &View<'_>) -> Vec<Entry<T>> {
    let census = view.census();
    let mut rows = told(&census, view.replies::<T>());
    let mut statsz = told(&census, view.statsz_rows());
    let mut open = told(&census, view.replies::<ConnectionPage>());
    let mut closed = told(&census, view.replies::<ClosedPage>());
    let unrestricted = super::ended::unrestricted(view);
    let closed_unheard = Err(unheard(view, &Endpoint::CONNZ_CLOSED));
    let mut gateways = told(&census, view.replies::<Gateways>());
    let mut jetstream = told(&census, view.replies::<JetStream>());
    let (mut routes, mut leafs) =
        (told(&census, view.replies::<Routing>()), told(&census, view.replies::<LeafList>()));
    let (unlisted, no_jsz) = (super::stream::unlisted(view), unheard(view, &Endpoint::JSZ));
    let domains: BTreeMap<&SmolStr, &SmolStr> = view
        .sightings()
        .filter_map(|sighting| Some((&sighting.server.id, sighting.server.domain.as_ref()?)))
        .into_map();
    let accounts: BTreeMap<&SmolStr, &Arc<AccountzRecord>> =
        view.accountz().iter().map(|list| (&list.server, list)).into_map();
    let answered = census.members().map(|(id, process)| Entry {
        subject: Arc::new(seat_of(id, process)),
        row: last(rows.remove(id.as_str()))
            .ok_or_else(|| unheard(view, &T::KIND.endpoint()).into()),
        context: Process {
            id: id.clone(),
            version: process.version.as_ref().map(|version| version.value.clone()),
            age_ms: process.age_ms,
            cluster: process.cluster.clone().unwrap_or_default(),
            domain: domains.get(id).copied().cloned().unwrap_or_default(),
            statsz: last(statsz.remove(id.as_str())),
            open: open.remove(id.as_str()).unwrap_or_default(),
            closed: closed.remove(id.as_str()).unwrap_or_default(),
            all_closed: Some(unrestricted.get(id.as_str()).copied().unwrap_or(closed_unheard)),
            gateways: last(gateways.remove(id.as_str())),
            accounts: accounts.get(id).copied().cloned(),
            accounts_asked: !accounts.is_empty(),
            unlisted: unlisted
                .get(id)
                .copied()
                .or((!jetstream.contains_key(id.as_str())).then_some(no_jsz)),
            jetstream: jetstream.remove(id.as_str()).unwrap_or_default(),
            routes: Some(
                last(routes.remove(id.as_str())).ok_or_else(|| unheard(view, &Endpoint::ROUTEZ)),
            ),
            leafs: Some(
                last(leafs.remove(id.as_str())).ok_or_else(|| unheard(view, &Endpoint::LEAFZ)),
            ),
        },
    });
    let answered: Vec<Entry<T>> = answered.collect();
    let silent = silent_servers(view, &census).into_iter().map(|subject: Subject| Entry {
        subject: Arc::new(subject),
        row: Err(Reason::ServerSilent.into()),
        context: Process::default(),
    });
    // The rows of a subject that answers come first, and the first one counts.
    answered.into_iter().chain(silent).collect()
}

fn reply(told: Option<&Result<ToldRow, Reason>>) -> Result<&ToldRow, Reason> {
    told.ok_or(Reason::ServerSilent)?.as_ref().map_err(|reason| *reason)
}

fn last(rows: Option<Vec<ToldRow>>) -> Option<ToldRow> {
    rows?.pop()
}

/// The replies of each server, by its id.
fn told<'a, T: Table>(
    census: &Census,
    replies: impl Iterator<Item = ToldReply<'a, T>>,
) -> BTreeMap<&'a str, Vec<ToldRow>> {
    let mut all: BTreeMap<&str, Vec<ToldRow>> = BTreeMap::new();
    for ToldReply { server: id, bare, row, .. } in replies {
        let server = census.servers.get(id).map_or_else(|| id.into(), |s| s.name.clone());
        all.entry(id).or_default().push(ToldRow { row: row.keep(), server, bare });
    }
    all
}
