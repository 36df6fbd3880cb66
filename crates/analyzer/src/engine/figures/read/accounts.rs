//! The accounts of an epoch, summed over the servers that report them.

use std::collections::BTreeMap;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::tables::account::{counters, detail};
use nats_hindsight_model::rows::tables::stream::account as usage;
use nats_hindsight_model::rows::tables::{
    Account, AccountCounters, AccountDetail, AccountStatistics, JetStream,
};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use super::{Streams, sum};
use crate::report::{AccountValues, Subject, Usage};

pub(super) const COLUMNS: &[&Declared] = &[
    counters::CLIENTS.declared(),
    counters::SUBSCRIPTIONS.declared(),
    detail::NAME.declared(),
    detail::CLIENTS.declared(),
    detail::DECODED.declared(),
    detail::EXPIRES.declared(),
    detail::MAX_CLIENTS.declared(),
    usage::STORAGE.declared(),
    usage::MAX_STORAGE.declared(),
    usage::MEMORY.declared(),
    usage::MAX_MEMORY.declared(),
];

type Accounts = BTreeMap<SmolStr, AccountValues>;

pub(super) fn read(
    view: &View<'_>,
    streams: &Streams,
    names: &mut BTreeMap<SmolStr, SmolStr>,
) -> Option<Vec<(Subject, AccountValues)>> {
    let mut all = Accounts::new();
    for list in view.accountz() {
        for id in &list.accounts {
            all.entry(id.clone()).or_default().system |= list.system_account.as_ref() == Some(id);
        }
    }
    add_details(view, &mut all, names);
    add_storage(view, &mut all);
    add_statistics(view, &mut all);
    // A document of one stream names an account at best, and says nothing of it.
    if all.is_empty() {
        return None;
    }
    add_streams(streams, &mut all);
    let subject = |id: SmolStr| Subject::Account { account: id.clone(), account_id: id };
    Some(all.into_iter().map(|(id, values)| (subject(id), values)).collect())
}

fn add_details(view: &View<'_>, all: &mut Accounts, names: &mut BTreeMap<SmolStr, SmolStr>) {
    let mut latest = BTreeMap::new();
    for reply in view.replies::<AccountDetail>() {
        if let Some(id) = reply.scope.and_then(|scope| scope.account.as_ref()) {
            latest.insert((id, reply.server), reply.row);
        }
    }
    for ((id, _), row) in latest {
        let account = all.entry(id.clone()).or_default();
        account.connections = sum([account.connections, row.get(detail::CLIENTS).ok()]);
        if row.get(detail::DECODED).is_ok() {
            account.max_connections = row.get(detail::MAX_CLIENTS).ok();
            account.expires = row.get(detail::EXPIRES).ok();
        }
        if let Some(name) = row.text(detail::NAME).filter(|name| !name.is_empty()) {
            names.entry(id.clone()).or_insert_with(|| name.clone());
        }
    }
}

/// Statistics come from one moment of each server, so they replace the counts of the details.
fn add_statistics(view: &View<'_>, all: &mut Accounts) {
    let by_server: BTreeMap<&str, _> =
        view.rows::<AccountStatistics>().map(|(id, _, row)| (id, row)).collect();
    if by_server.is_empty() {
        return;
    }
    // Servers leave out accounts without connections.
    for account in all.values_mut() {
        account.connections = Some(0);
    }
    for row in by_server.values().flat_map(Row::below::<AccountCounters>) {
        let Some(id) = row.text(counters::ID) else { continue };
        let account = all.entry(id.clone()).or_default();
        account.connections = sum([account.connections, row.get(counters::CLIENTS).ok()]);
        account.subscriptions = sum([account.subscriptions, row.get(counters::SUBSCRIPTIONS).ok()]);
    }
}

fn add_storage(view: &View<'_>, all: &mut Accounts) {
    for row in view.replies::<JetStream>().flat_map(|reply| reply.row.below::<Account>()) {
        let id = row.text(usage::ID).or(row.text(usage::NAME));
        let Some(id) = id.filter(|_| row.get(usage::STORAGE).is_ok()) else { continue };
        let account = all.entry(id.clone()).or_default();
        let limits = [
            ("max_file", usage::STORAGE, usage::MAX_STORAGE),
            ("max_mem", usage::MEMORY, usage::MAX_MEMORY),
        ];
        let usages = limits.into_iter().filter_map(|(setting, used, max)| {
            // 0 stands for tiered limits, and the greatest number for no limit.
            let max = row.get(max).ok().filter(|max| (1..1 << 63).contains(max))?;
            Some(Usage { used: row.get(used).ok()?, max, setting: setting.to_owned() })
        });
        account.limit = usages.chain(account.limit.take()).max_by_key(Usage::millionths);
    }
}

fn add_streams(streams: &Streams, all: &mut Accounts) {
    if !streams.listing.is_empty() && !streams.is_partial {
        for it in all.values_mut() {
            [it.streams, it.consumers, it.messages, it.bytes] = [Some(0); 4];
        }
    }
    for (stream, values) in streams.described() {
        let Subject::Stream { account_id, .. } = &stream.subject else { continue };
        let it = all.entry(account_id.clone()).or_default();
        it.streams = sum([it.streams, Some(1)]);
        it.consumers = sum([it.consumers, values.consumers]);
        it.messages = sum([it.messages, values.messages]);
        it.bytes = sum([it.bytes, values.bytes]);
    }
}
