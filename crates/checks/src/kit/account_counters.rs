//! Statistics of accounts, by the counters of all servers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::rows::tables::account::counters;
use nats_hindsight_model::rows::tables::{AccountCounters, AccountStatistics, Server, Stream};
use nats_hindsight_model::rows::{Column, Declared, KeptRow, Row};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::account::system_accounts;
use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow};
use super::hidden::Hidden;
use crate::check::Check;
use crate::report::Subject;
use crate::subjects::{account, seat_of, servers_without, unheard};
use crate::verdict::{Fact, Reason};

/// What checks on the traffic of accounts declare.
pub(crate) const ON_ACCOUNT_TRAFFIC: Check =
    Check { required: &[&[Endpoint::ACCOUNT_STATZ]], ..super::ON_ACCOUNTS };

/// What each server counts of an account.
#[derive(Default)]
pub(crate) struct Counts {
    /// One for each server that has the account.
    pub(crate) servers: Vec<Counted>,
    /// The servers that do not tell their statistics.
    silent: Option<Hidden>,
    /// One row of each of its streams if JSZ is declared, or why some may be missing.
    streams: Option<Result<Vec<KeptRow>, Reason>>,
}

/// The counters of an account on one server.
pub(crate) struct Counted {
    pub(crate) told: ToldRow,
    /// When the server started.
    pub(crate) start: Option<Timestamp>,
    /// The server as the subject of other checks.
    pub(crate) seat: Option<Arc<Subject>>,
    /// Its VARZ.
    pub(crate) varz: Option<KeptRow>,
}

impl Entity for AccountCounters {
    type Context = Counts;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let census = view.census();
        let mut accounts = BTreeMap::<SmolStr, Vec<_>>::new();
        let mut told = BTreeSet::new();
        let varz: BTreeMap<&str, KeptRow> =
            view.rows::<Server>().map(|(id, _, row)| (id, row.keep())).collect();
        for (id, bare, statistics) in view.rows::<AccountStatistics>() {
            let server = census.servers.get(id);
            let start = server.and_then(|server| Some(server.start.as_ref()?.value));
            let seat = server.map(|server| Arc::new(seat_of(&id.into(), server)));
            let server = server.map_or_else(|| id.into(), |server| server.name.clone());
            told.insert(id);
            for row in statistics.below::<Self>() {
                let Ok(account) = row.get(counters::ID) else { continue };
                let told = ToldRow { row: row.keep(), server: server.clone(), bare };
                accounts.entry(account).or_default().push(Counted {
                    told,
                    start,
                    seat: seat.clone(),
                    varz: varz.get(id).cloned(),
                });
            }
        }
        // The servers use an account of their own, which nobody has to mend.
        let system = system_accounts(view);
        accounts.retain(|id, _| !system.as_ref().is_ok_and(|system| system.contains(id)));
        let by = servers_without(view, &Endpoint::ACCOUNT_STATZ, &told).into_iter();
        let by: Vec<Subject> = by.map(|(server, _)| server).collect();
        let silent = (!by.is_empty()).then_some(Hidden::behind_all(Reason::ServerSilent, by));
        let mut streams = streams(view);
        let entry = |(id, servers): (SmolStr, Vec<Counted>)| {
            let (row, context) = match &system {
                Ok(_) => {
                    let first = servers.first().map(|first| first.told.clone());
                    let own = streams.as_mut().map(|all| all.remove(&id).unwrap_or_default());
                    let streams = Some(own.map_err(|why| *why));
                    (
                        first.ok_or(Reason::ServerSilent),
                        Counts { servers, silent: silent.clone(), streams },
                    )
                }
                Err(why) => {
                    (Err(*why), Counts { silent: Some((*why).into()), ..Counts::default() })
                }
            };
            Entry { subject: Arc::new(account(&id)), row: row.map_err(Hidden::from), context }
        };
        accounts.into_iter().map(entry).collect()
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let told = view.rows::<AccountStatistics>().map(|(id, ..)| id).collect();
        let silent = servers_without(view, &Endpoint::ACCOUNT_STATZ, &told);
        silent.into_iter().map(Entry::of_silent).collect()
    }
}

fn streams(view: &View<'_>) -> Result<BTreeMap<SmolStr, Vec<KeptRow>>, Reason> {
    if !view.was_read(&Endpoint::JSZ) || !super::stream::silent(view).is_empty() {
        return Err(unheard(view, &Endpoint::JSZ));
    }
    let mut all: BTreeMap<SmolStr, Vec<KeptRow>> = BTreeMap::new();
    for (key, stream) in &view.streams().streams {
        let leader = stream.replicas.iter().find(|replica| replica.leads == Some(true));
        all.entry(key.account.clone())
            .or_default()
            .extend(leader.or(stream.replicas.first()).map(|it| it.row.clone()));
    }
    Ok(all)
}

impl Counted {
    pub(crate) fn get(&self, column: Column<AccountCounters, u64>) -> Result<u64, Hidden> {
        Ok(self.told.read::<AccountCounters>()?.get(column)?)
    }

    /// The cluster of the server, or its own name.
    pub(crate) fn cluster(&self) -> &str {
        self.seat.as_ref().and_then(|seat| seat.named("cluster")).unwrap_or_default()
    }
}

impl<'a> Seen<'a, AccountCounters> {
    /// The counters on all servers that have the account. It fails if one may be missing.
    pub(crate) fn servers(&self) -> Result<&'a [Counted], Hidden> {
        self.if_all_tell(&self.context().servers[..])
    }

    /// The sum of a column over these.
    pub(crate) fn sum(&self, column: Column<AccountCounters, u64>) -> Result<u64, Hidden> {
        self.servers()?
            .iter()
            .try_fold(0_u64, |sum, server| Ok(sum.saturating_add(server.get(column)?)))
    }

    /// What every server tells in some columns.
    pub(crate) fn facts_of_all(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        let rows = self
            .context()
            .servers
            .iter()
            .filter_map(|it| Some((&it.told, it.told.read::<AccountCounters>().ok()?)));
        rows.flat_map(|(told, row)| told.facts(&row, columns)).collect()
    }

    /// One row of each of its streams.
    pub(crate) fn streams(
        &self,
    ) -> Result<impl Iterator<Item = Row<'a, Stream>> + use<'a>, Hidden> {
        let all = self.context().streams.as_ref().ok_or(Reason::NotAsked)?;
        Ok(all.as_ref().map_err(|why| *why)?.iter().filter_map(KeptRow::row))
    }

    /// The same value, if all servers told their statistics.
    pub(crate) fn if_all_tell<V>(&self, value: V) -> Result<V, Hidden> {
        self.context().silent.clone().map_or(Ok(value), Err)
    }
}
