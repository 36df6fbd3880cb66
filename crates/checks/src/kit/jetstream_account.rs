//! Accounts with JetStream, by their rows in the JSZ of all servers.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::tables::{Account, AccountDetail, JetStream, jetstream, stream};
use nats_hindsight_model::rows::{KeptRow, Row};
use nats_hindsight_model::streams::Replica;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::account::told;
use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow};
use super::hidden::Hidden;
use super::stream::{ON_STREAMS, silent};
use crate::check::Check;
use crate::report::Subject;
use crate::subjects::{account, unheard};
use crate::verdict::{Judging, Reason};

/// What all checks on the JetStream of accounts declare.
pub(crate) const ON_JETSTREAM_ACCOUNTS: Check = Check {
    subject: "account, server",
    enriching: &[
        Endpoint::VARZ,
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::EVENTS,
        Endpoint::ACCOUNTZ_DETAIL,
    ],
    ..ON_STREAMS
};

/// An account in one JetStream domain. Each domain counts its usage and applies its limits by itself.
#[derive(Default)]
pub(crate) struct Domain {
    /// The rows of the account, one for each reply.
    pub(crate) servers: Vec<ToldRow>,
    /// One row of each of its streams: that of the leader, if it answered.
    pub(crate) streams: Vec<KeptRow>,
}

/// What is known of an account besides one row of it.
#[derive(Default)]
pub(crate) struct Usage {
    /// By name; that of servers without a domain is empty.
    pub(crate) domains: BTreeMap<SmolStr, Domain>,
    /// A reply with its JWT, or why there is none.
    detail: Option<Result<ToldRow, Reason>>,
}

impl Entity for Account {
    type Context = Usage;
    const CAN_BE_DELETED: bool = true;

    fn entries(view: &View<'_>, _: &Attendance) -> Vec<Entry<Self>> {
        let mut all = usage(view);
        for (key, stream) in &view.streams().streams {
            let domains = all.get_mut(&key.account).map(|usage| &mut usage.domains);
            let domain = domains.and_then(|all| all.get_mut(key.domain.as_deref().unwrap_or("")));
            let leader = stream.replicas.iter().find(|replica| replica.leads == Some(true));
            let row = leader.or(stream.replicas.first()).map(|Replica { row, .. }| row.clone());
            if let Some(domain) = domain {
                domain.streams.extend(row);
            }
        }
        let census = view.census();
        for reply in view.replies::<AccountDetail>() {
            let usage = reply.scope.and_then(|scope| all.get_mut(scope.account.as_ref()?));
            if let Some(usage) = usage {
                usage.detail = Some(Ok(told(&census, reply.server, reply.bare, &reply.row)));
            }
        }
        let why = unheard(view, &Endpoint::ACCOUNTZ_DETAIL);
        let entry = |(id, mut usage): (SmolStr, Usage)| {
            usage.detail.get_or_insert(Err(why));
            let row = usage.domains.values().find_map(|domain| domain.servers.first()).cloned();
            let row = row.ok_or(Reason::FieldUnseen.into());
            Entry { subject: Arc::new(account(&id)), row, context: usage }
        };
        all.into_iter().map(entry).collect()
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let entry = |server| Entry::of_silent((server, Reason::ServerSilent));
        silent(view).into_iter().map(entry).collect()
    }

    fn report_names(account: &Seen<'_, Self>, out: &mut Judging<'_>) {
        if let (Subject::Account { account_id, .. }, Ok(name)) =
            (&**account.subject(), account.get(stream::account::NAME))
        {
            out.name_account(account_id, &name);
        }
    }
}

/// The rows of each account by its id, without their streams.
fn usage(view: &View<'_>) -> BTreeMap<SmolStr, Usage> {
    let census = view.census();
    let mut all: BTreeMap<SmolStr, Usage> = BTreeMap::new();
    for reply in view.replies::<JetStream>() {
        let domain = reply.row.get(jetstream::DOMAIN).unwrap_or_default();
        for row in reply.row.below::<Account>() {
            let id = row.text(stream::account::ID).or(row.text(stream::account::NAME));
            let Some(id) = id else { continue };
            let domains = &mut all.entry(id.clone()).or_default().domains;
            let servers = &mut domains.entry(domain.clone()).or_default().servers;
            servers.push(told(&census, reply.server, reply.bare, &row));
        }
    }
    all
}

impl<'a> Seen<'a, Account> {
    /// The reply that has the JWT of the account, and its row.
    pub(crate) fn detail(&self) -> Result<(&'a ToldRow, Row<'a, AccountDetail>), Hidden> {
        let detail = self.context().detail.as_ref().ok_or(Reason::NotAsked)?;
        let told = detail.as_ref().map_err(|why| *why)?;
        Ok((told, told.read()?))
    }
}
