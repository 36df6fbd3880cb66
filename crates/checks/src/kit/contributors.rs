//! Which streams and clients make up a total. They only add to a finding, so missing data leaves the list empty and
//! never changes a verdict.

use std::collections::BTreeMap;

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{
    Account, Consumer, Server, Stream, consumer, server, stream,
};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use super::{Client, Entity, Seen, Storage, client_named};
use crate::report::{Breakdown, Contribution, Sentence, Subject, Unit};

/// Streams and clients are named as users of a process's memory if they hold at least one part in this many.
const MEMORY_EXPLAINED: u64 = 10;

/// What [`Seen::memory_users`] reads.
pub(crate) const MEMORY_USERS: &[&Declared] = &[
    stream::account::ID.declared(),
    stream::account::NAME.declared(),
    stream::NAME.declared(),
    stream::STORAGE.declared(),
    stream::BYTES.declared(),
    open::KIND.declared(),
    open::ACCOUNT.declared(),
    open::NAME.declared(),
    open::IP.declared(),
    open::PENDING.declared(),
    server::JETSTREAM.declared(),
];

/// What [`Seen::most_subscriptions`] reads.
pub(crate) const SUBSCRIBERS: &[&Declared] = &[
    open::KIND.declared(),
    open::ACCOUNT.declared(),
    open::NAME.declared(),
    open::IP.declared(),
    open::SUBSCRIPTIONS.declared(),
];

/// A check's own columns followed by those of a breakdown. `N` is their number.
pub(crate) const fn with_columns<const N: usize>(
    own: &[&'static Declared],
    more: &[&'static Declared],
) -> [&'static Declared; N] {
    assert!(N == own.len() + more.len());
    let mut all = [own[0]; N];
    let (first, second) = all.split_at_mut(own.len());
    first.copy_from_slice(own);
    second.copy_from_slice(more);
    all
}

/// The sizes of a server's file streams when they were first seen.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct FirstSizes(Option<BTreeMap<Subject, u64>>);

impl FirstSizes {
    pub(crate) fn note(&mut self, server: &Seen<'_, Server>) {
        if self.0.is_none() && server.replicas().into_iter().flatten().next().is_some() {
            let sizes = server.stream_sizes(Storage::File).into_iter();
            self.0 = Some(sizes.filter_map(|it| Some((it.subject?, it.value))).collect());
        }
    }

    /// The streams that filled the storage. These are the largest ones, unless a smaller one has grown by a tenth of it.
    pub(crate) fn fillers(&self, server: &Seen<'_, Server>) -> Breakdown {
        let largest = server.largest_streams(Storage::File);
        let Some(first) = &self.0 else { return largest };
        let mut sizes = server.stream_sizes(Storage::File);
        for size in &mut sizes {
            let before = size.subject.as_ref().and_then(|it| first.get(it));
            size.value = size.value.saturating_sub(before.copied().unwrap_or(0));
        }
        let grown = Breakdown::new("Streams that grew the most", sizes).of_sum(Unit::Bytes);
        let least = server.get(server::JS_STORAGE).unwrap_or(0) / 10;
        match (grown.largest.first(), largest.largest.first()) {
            (Some(grew), Some(large)) if grew.subject != large.subject && grew.value >= least => {
                grown
            }
            _ => largest,
        }
    }
}

/// A check that names streams declares JSZ, `server::JETSTREAM`, the name of accounts, and the stream columns read.
impl Seen<'_, Server> {
    pub(crate) fn largest_streams(&self, storage: Storage) -> Breakdown {
        let used = match storage {
            Storage::File => server::JS_STORAGE,
            Storage::Memory => server::JS_MEMORY,
        };
        Breakdown::new("Largest streams", self.stream_sizes(storage))
            .of_total(Unit::Bytes, self.get(used).unwrap_or(0))
    }

    pub(crate) fn largest_reservations(&self) -> Breakdown {
        let reserved = self.per_stream(|row| {
            let max_bytes = u64::try_from(row.get(stream::MAX_BYTES).ok()?).ok()?;
            is_in(row, Storage::File).then_some(max_bytes)
        });
        Breakdown::new("Streams that reserve the most", reserved)
            .of_total(Unit::Bytes, self.get(server::JS_RESERVED_STORAGE).unwrap_or(0))
    }

    /// Memory streams and pending bytes are the only uses of memory that a server reports.
    pub(crate) fn memory_users(&self) -> Breakdown {
        let total = self.get(server::MEMORY).unwrap_or(0);
        let mut all = self.stream_sizes(Storage::Memory);
        all.extend(self.per_application(|client| client.row.get(open::PENDING).ok()));
        if all.iter().map(|part| part.value).fold(0, u64::saturating_add) < total / MEMORY_EXPLAINED
        {
            all.clear();
        }
        Breakdown::new("Largest memory streams and client buffers", all)
            .of_total(Unit::Bytes, total)
    }

    fn stream_sizes(&self, storage: Storage) -> Vec<Contribution> {
        let are_all_in = storage == Storage::File && self.has_only_files();
        self.per_stream(|row| {
            row.get(stream::BYTES).ok().filter(|_| are_all_in || is_in(row, storage))
        })
    }

    /// Whether no stream shows its storage type, but their sizes add up to the file storage in use, within a tenth.
    fn has_only_files(&self) -> bool {
        let total = self.replicas().into_iter().flatten().try_fold(0_u64, |sum, (_, row)| {
            let bytes =
                row.get(stream::BYTES).ok().filter(|_| effective::storage(&row).is_err())?;
            Some(sum.saturating_add(bytes))
        });
        total.is_some_and(|total| {
            self.get(server::JS_STORAGE).is_ok_and(|used| total.abs_diff(used) <= used / 10)
        })
    }

    /// A value of each replica on the server. Streams of the same name are told apart by their account.
    pub(crate) fn per_stream(
        &self,
        value: impl Fn(&Row<'_, Stream>) -> Option<u64>,
    ) -> Vec<Contribution> {
        let mut by_name: BTreeMap<&SmolStr, BTreeMap<&SmolStr, Row<'_, Stream>>> = BTreeMap::new();
        for (_, row) in self.replicas().into_iter().flatten() {
            let account = [stream::account::ID, stream::account::NAME]
                .into_iter()
                .find_map(|column| row.above::<Account>().text(column));
            if let (Some(name), Some(account)) = (row.text(stream::NAME), account) {
                by_name.entry(name).or_default().insert(account, row);
            }
        }
        let mut all = Vec::new();
        for (name, namesakes) in by_name {
            for (&id, row) in &namesakes {
                let Some(value) = value(row) else { continue };
                let account = row
                    .above::<Account>()
                    .text(stream::account::NAME)
                    .filter(|it| !it.is_empty())
                    .unwrap_or(id);
                let mut says = Sentence::default().name(name);
                if namesakes.len() > 1 {
                    says = says.text(" in account ").name(account);
                }
                let subject = Subject::Stream {
                    account: account.clone(),
                    account_id: id.clone(),
                    domain: self.context().domain.clone(),
                    cluster: self.context().cluster.clone(),
                    stream: name.clone(),
                };
                all.push(Contribution { says, subject: Some(subject), value });
            }
        }
        all
    }
}

/// A check that names the clients of a server or an account declares `CLIENTS`, and the columns that `clients` asks for.
impl<T: Entity> Seen<'_, T> {
    pub(crate) fn most_connections(&self, total: u64) -> Breakdown {
        Breakdown::new("Clients with the most connections", self.per_application(|_| Some(1)))
            .of_total(Unit::Count, total)
    }

    pub(crate) fn most_subscriptions(&self, total: u64) -> Breakdown {
        let all = self.per_application(|client| client.row.get(open::SUBSCRIPTIONS).ok());
        Breakdown::new("Clients with the most subscriptions", all).of_total(Unit::Count, total)
    }

    /// Sums a value over the connections of each name. Those without a name are grouped by address.
    pub(crate) fn per_application(
        &self,
        mut value: impl FnMut(&Client<'_>) -> Option<u64>,
    ) -> Vec<Contribution> {
        let mut sums: BTreeMap<Sentence, u64> = BTreeMap::new();
        for client in self.clients().unwrap_or_default() {
            let name = client.row.get(open::NAME).unwrap_or_default();
            let says = match client.row.text(open::IP) {
                Some(ip) if name.is_empty() => Sentence::from("unnamed clients at ").name(ip),
                _ => client_named(&name),
            };
            let sum = sums.entry(says).or_default();
            *sum = sum.saturating_add(value(&client).unwrap_or(0));
        }
        sums.into_iter().map(Contribution::from).collect()
    }
}

fn is_in(row: &Row<'_, Stream>, storage: Storage) -> bool {
    let name = if storage == Storage::File { "file" } else { "memory" };
    effective::storage(row).is_ok_and(|own| own == name)
}

/// The consumers of a stream by their filter subject, which tells the application when their names are generated. A
/// check that asks for this declares `consumer::NAME` and `consumer::FILTER`.
pub(crate) fn by_filter(stream: &Seen<'_, Stream>) -> Breakdown {
    let (replicas, _) = stream.replicas();
    let rows = replicas.iter().flat_map(|(_, row)| row.below::<Consumer>());
    let filters: BTreeMap<_, _> =
        rows.map(|row| (row.text(consumer::NAME), row.text(consumer::FILTER))).collect();
    let mut counts: BTreeMap<&SmolStr, u64> = BTreeMap::new();
    for filter in filters.values().flatten().filter(|it| !it.is_empty()) {
        *counts.entry(filter).or_default() += 1;
    }
    counts.retain(|_, count| *count > 1);
    let all = counts.into_iter().map(|(filter, count)| (Sentence::default().name(filter), count));
    Breakdown::new("Filters with the most consumers", all)
        .of_total(Unit::Count, filters.len() as u64)
}
