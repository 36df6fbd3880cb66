//! Makes the rows of each table from the epoch shown, and from what earlier epochs had.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::flags::{self, Flags};
use super::history::{History, Known};
use super::rank;
use super::read::{Sample, Server};
use crate::engine::roll::Presence;
use crate::report::{
    AccountValues, ConnectionValues, ConsumerValues, Replica, ServerValues, ServiceValues,
    StreamValues, Subject, TableRow,
};

/// All that is known of the epoch shown. Accounts are known by id.
pub(super) struct Moment<'a> {
    pub(super) epoch: usize,
    pub(super) sample: &'a Sample,
    pub(super) presence: &'a Presence,
    pub(super) history: &'a History,
    /// What earlier epochs had and this one does not.
    pub(super) absent: Vec<(&'a Subject, &'a Known)>,
    pub(super) flags: Flags<'a>,
}

impl Moment<'_> {
    /// Whether a known server is missing.
    pub(super) fn is_partial(&self) -> bool {
        self.missing_servers() > 0 || !self.presence.clusters.is_empty()
    }

    pub(super) fn missing_servers(&self) -> usize {
        self.presence.absent.len() + self.presence.unnamed + self.presence.ports.len()
    }

    pub(super) fn servers(&self) -> Vec<TableRow<ServerValues>> {
        let responding = self.sample.servers.iter();
        let responding = responding.map(|it| self.flags.row(it.subject.clone(), it.values.clone()));
        let missing = self.presence.absent.iter().map(|it| {
            let subject = Subject::Server { cluster: it.cluster.clone(), server: it.seat.clone() };
            TableRow { offline: true, ..self.flags.row(subject, ServerValues::default()) }
        });
        responding.chain(missing).collect()
    }

    /// The row of a stream or consumer that nothing reports any more.
    fn absent_row<V>(
        &self,
        (subject, known): (&Subject, &Known),
        values: impl FnOnce(Vec<Replica>) -> V,
    ) -> TableRow<V> {
        let replica = |server: &SmolStr| Replica {
            server: server.to_string(),
            offline: self.is_offline(server),
            ..Replica::default()
        };
        let replicas: Vec<Replica> = known.holders.iter().map(replica).collect();
        let offline = replicas.iter().all(|replica| replica.offline);
        TableRow { offline, ..self.flags.row(subject.clone(), values(replicas)) }
    }

    /// Whether there is evidence that a server is down. One that nobody asked may be fine.
    fn is_offline(&self, server: &str) -> bool {
        self.presence.absent.iter().any(|it| it.seat == server && it.absence.is_outage())
    }

    /// Marks as offline the replicas of which no leader says so.
    fn with_offline(&self, mut replicas: Vec<Replica>) -> Vec<Replica> {
        for replica in replicas.iter_mut().filter(|it| it.current.is_none()) {
            replica.offline |= self.is_offline(&replica.server);
            replica.leader &= !replica.offline;
        }
        replicas
    }

    pub(super) fn consumers(&self) -> Vec<TableRow<ConsumerValues>> {
        let reported = self.sample.streams.all.iter().flat_map(|stream| &stream.consumers);
        let reported = reported.map(|it| {
            let mut values = it.values.clone();
            values.replicas = self.with_offline(values.replicas);
            self.flags.row(it.subject.clone(), values)
        });
        let absent = self.absent.iter().filter(|(it, _)| matches!(it, Subject::Consumer { .. }));
        let absent = absent.map(|it| {
            self.absent_row(*it, |replicas| ConsumerValues {
                replicas,
                ..ConsumerValues::default()
            })
        });
        reported.chain(absent).collect()
    }

    /// The streams, each with all of its consumers in the order of their rank.
    pub(super) fn streams(&self) -> Vec<TableRow<StreamValues>> {
        let reported = self.sample.streams.described().map(|(stream, values)| {
            let first = self.history.get(&stream.subject).and_then(|known| known.first_bytes);
            let change = first.filter(|(epoch, _)| *epoch < self.epoch).zip(values.bytes);
            let mut values = values.clone();
            values.bytes_change =
                change.and_then(|((_, first), now)| now.checked_signed_diff(first));
            values.replicas = self.with_offline(values.replicas);
            self.flags.row(stream.subject.clone(), values)
        });
        let absent = self.absent.iter().filter(|(it, _)| matches!(it, Subject::Stream { .. }));
        let absent = absent.map(|it| {
            self.absent_row(*it, |replicas| StreamValues { replicas, ..StreamValues::default() })
        });
        let mut rows: Vec<_> = reported.chain(absent).collect();
        let mut by_stream: BTreeMap<Subject, Vec<_>> = BTreeMap::new();
        for row in self.consumers() {
            if let Subject::Consumer { account, account_id, domain, cluster, stream, .. } =
                row.subject.clone()
            {
                let stream = Subject::Stream { account, account_id, domain, cluster, stream };
                by_stream.entry(stream).or_default().push(row);
            }
        }
        for row in &mut rows {
            row.values.top_consumers = by_stream.remove(&row.subject).unwrap_or_default();
            rank::sort(&mut row.values.top_consumers);
        }
        rows
    }

    /// The accounts that are in use or have a finding.
    pub(super) fn accounts(&self) -> Option<Vec<TableRow<AccountValues>>> {
        let all = self.sample.accounts.as_ref()?.iter();
        let rows = all.map(|(subject, values)| self.flags.row(subject.clone(), values.clone()));
        Some(rows.filter(|row| is_in_use(&row.values) || row.finding.is_some()).collect())
    }

    /// The open connections, and those that are gone but are cited by a finding.
    pub(super) fn connections(&self) -> Option<impl Iterator<Item = TableRow<ConnectionValues>>> {
        let connections = self.sample.connections.as_ref()?;
        Some(self.sample.servers.iter().flat_map(|Server { id, subject, max_pending, .. }| {
            let mut rows = Vec::new();
            // A server numbers its connections anew with each start.
            let since = self.history.get(subject).and_then(|it| it.process.as_ref());
            let cited = self.flags.connections(subject, since.map_or(0, |(_, since)| *since));
            let open = connections.open.range((id.clone(), 0)..=(id.clone(), u64::MAX));
            let cids: BTreeSet<u64> =
                open.map(|(key, _)| key.1).chain(cited.keys().copied()).collect();
            for cid in cids {
                let key = (id.clone(), cid);
                let (open, peak) = (connections.open.get(&key), self.history.peaks.get(&key));
                let Some(values) = open.or(connections.closed.get(&key)).or(peak) else { continue };
                let mut values = values.clone();
                values.peak_pending = values.pending.max(peak.and_then(|peak| peak.pending));
                values.max_pending = *max_pending;
                if open.is_none() {
                    (values.pending, values.rtt_ns, values.subscriptions) = (None, None, None);
                }
                let findings = cited.get(&cid).map_or(&[][..], Vec::as_slice);
                let row = flags::row(subject.clone(), values, findings);
                rows.push(TableRow { offline: open.is_none(), ..row });
            }
            rows
        }))
    }

    /// The services that have an instance, and those without one that have a finding.
    pub(super) fn services(&self) -> Option<Vec<TableRow<ServiceValues>>> {
        let running = self.sample.services.iter().flatten();
        let mut rows: Vec<_> =
            running.map(|(subject, it)| self.flags.row(subject.clone(), it.clone())).collect();
        let running: BTreeSet<&Subject> =
            self.sample.services.iter().flatten().map(|it| &it.0).collect();
        let flagged = self.flags.subjects().filter(|it| matches!(it, Subject::Service { .. }));
        rows.extend(flagged.filter(|it| !running.contains(it)).map(|subject| {
            let mut row = self.flags.row(subject.clone(), ServiceValues::default());
            let is_down = row.findings_by_field.get("instances").is_some_and(|flag| flag.open);
            row.values.instances = is_down.then_some(0);
            TableRow { offline: true, ..row }
        }));
        (self.sample.services.is_some() || !rows.is_empty()).then_some(rows)
    }
}

/// Whether an account has connections or streams, as far as that is known.
pub(super) fn is_in_use(account: &AccountValues) -> bool {
    account.connections != Some(0) || account.streams > Some(0)
}
