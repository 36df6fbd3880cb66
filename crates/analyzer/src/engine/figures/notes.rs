//! Facts that one moment shows and that no finding reports. They are stated, never judged.

use std::cmp::Reverse;

use super::read::Server;
use super::rows::Moment;
use crate::internal::Trouble;
use crate::report::{Sentence, Subject};
use crate::words::{no_less_than, quantity};

/// A server is much younger than its peers if most of them have run this many times as long, and this much longer.
const TIMES_OLDER: u64 = 10;
const OLDER_BY_NS: u64 = 3_600_000_000_000;

/// At most one note of each kind.
pub(super) fn notes(moment: &Moment<'_>) -> Vec<Sentence> {
    [unattended(moment), slow_consumers(moment), young(moment)].into_iter().flatten().collect()
}

/// Ends a note on the first of several subjects.
fn with_others(says: Sentence, all: usize, [one, many]: [&str; 2]) -> Sentence {
    match all.saturating_sub(1) {
        0 => says.text("."),
        others => says.text(&format!("; {}.", quantity(others as u64, one, many))),
    }
}

fn uptime(nanoseconds: u64) -> String {
    no_less_than(i64::try_from(nanoseconds / 1_000_000).unwrap_or(i64::MAX))
}

fn unattended(moment: &Moment<'_>) -> Option<Sentence> {
    let consumers = moment.sample.streams.all.iter().flat_map(|stream| &stream.consumers);
    let all = consumers.filter(|it| it.is_unattended && it.values.unprocessed > Some(0));
    let all: Vec<_> = all.filter(|it| moment.flags.worst(&it.subject).is_none()).collect();
    let first = all.iter().min_by_key(|it| Reverse(it.values.unprocessed))?;
    let Subject::Consumer { stream, consumer, .. } = &first.subject else { return None };
    let backlog =
        quantity(first.values.unprocessed?, "unprocessed message", "unprocessed messages");
    let says = Sentence::default().consumer(stream, consumer);
    let says = says.text(&format!(" has {backlog} and no waiting pulls or push subscriber"));
    Some(with_others(
        says,
        all.len(),
        ["more consumer is in this state", "more consumers are in this state"],
    ))
}

fn slow_consumers(moment: &Moment<'_>) -> Option<Sentence> {
    let all = moment.sample.servers.iter().filter(|it| it.values.slow_consumers > Some(0));
    let all: Vec<_> =
        all.filter(|it| !moment.flags.has(&it.subject, &[Trouble::SlowConsumer])).collect();
    let first = all.iter().min_by_key(|it| Reverse(it.values.slow_consumers))?;
    let count = quantity(first.values.slow_consumers?, "slow consumer", "slow consumers");
    let ago = first.values.uptime_ns.map(|it| format!(" {} ago", uptime(it))).unwrap_or_default();
    let says = Sentence::default().name(first.subject.short_name());
    let says = says.text(&format!(" has counted {count} since it started{ago}"));
    Some(with_others(
        says,
        all.len(),
        ["more server has counted some", "more servers have counted some"],
    ))
}

fn young(moment: &Moment<'_>) -> Option<Sentence> {
    let servers = &moment.sample.servers;
    let untold = servers.iter().filter(|it| {
        !moment
            .flags
            .has(&it.subject, &[Trouble::Restart, Trouble::RestartLoop, Trouble::ServerDown])
    });
    let aged = untold.filter_map(|server| Some((server.values.uptime_ns?, server)));
    let (own, youngest) = aged.min_by_key(|(uptime, _)| *uptime)?;
    let is_peer = |other: &&Server| match (&other.subject, &youngest.subject) {
        (Subject::Server { cluster, .. }, Subject::Server { cluster: own, .. }) => {
            cluster == own && other.id != youngest.id
        }
        _ => false,
    };
    let peers = servers.iter().filter(is_peer).filter_map(|peer| peer.values.uptime_ns);
    let peers: Vec<u64> = peers.collect();
    let least = own.saturating_mul(TIMES_OLDER).max(own.saturating_add(OLDER_BY_NS));
    let older: Vec<u64> = peers.iter().copied().filter(|uptime| *uptime >= least).collect();
    let shortest = older.iter().min().filter(|_| older.len() * 2 >= peers.len())?;
    let others = quantity(older.len() as u64, "other server", "other servers");
    let says = Sentence::default().name(youngest.subject.short_name());
    let (own, shortest) = (uptime(own), uptime(*shortest));
    Some(
        says.text(&format!(
            " has been up for {own}, {others} of its cluster for at least {shortest}."
        )),
    )
}
