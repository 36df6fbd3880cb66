//! Statistics of accounts, by the counters of all servers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::rows::tables::account::counters;
use nats_hindsight_model::rows::tables::{AccountCounters, AccountStatistics};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::account::system_accounts;
use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow};
use super::hidden::Hidden;
use crate::report::Subject;
use crate::subjects::{account, seat_of, servers_without};
use crate::verdict::Reason;

/// What each server counts of an account.
#[derive(Default)]
pub(crate) struct Counts {
    /// One for each server that has the account.
    pub(crate) servers: Vec<Counted>,
    /// The servers that do not tell their statistics.
    silent: Option<Hidden>,
}

/// The counters of an account on one server.
pub(crate) struct Counted {
    pub(crate) told: ToldRow,
    /// When the server started.
    pub(crate) start: Option<Timestamp>,
    /// The server as the subject of other checks.
    pub(crate) seat: Option<Arc<Subject>>,
}

impl Entity for AccountCounters {
    type Context = Counts;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let census = view.census();
        let mut accounts = BTreeMap::<SmolStr, Vec<_>>::new();
        let mut told = BTreeSet::new();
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
                });
            }
        }
        // The servers use an account of their own, which nobody has to mend.
        let system = system_accounts(view);
        accounts.retain(|id, _| !system.as_ref().is_ok_and(|system| system.contains(id)));
        let by = servers_without(view, &Endpoint::ACCOUNT_STATZ, &told).into_iter();
        let by: Vec<Subject> = by.map(|(server, _)| server).collect();
        let silent = (!by.is_empty()).then_some(Hidden::behind_all(Reason::ServerSilent, by));
        let entry = |(id, servers): (SmolStr, Vec<Counted>)| {
            let (row, context) = match &system {
                Ok(_) => {
                    let first = servers.first().map(|first| first.told.clone());
                    (first.ok_or(Reason::ServerSilent), Counts { servers, silent: silent.clone() })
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

impl Seen<'_, AccountCounters> {
    /// The same value, if all servers told their statistics.
    pub(crate) fn if_all_tell<V>(&self, value: V) -> Result<V, Hidden> {
        self.context().silent.clone().map_or(Ok(value), Err)
    }
}
