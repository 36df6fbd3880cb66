//! `HINT_027`: the consumers of a stream keep multiplying.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, stream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, by_filter, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "HINT_027",
    slug: "consumers-pile-up",
    title: "the consumers of a stream keep multiplying",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&LEAST, &SETTLED],
    scan: scan::<ConsumersPileUp>().finds(Trouble::HighCount),
    page: include_str!("hint_027_consumers_pile_up.md"),
    ..ON_STREAMS
};

static LEAST: Threshold =
    Threshold::count("least", 200, "consumers of a stream from which their growth is reported");

static SETTLED: Threshold =
    Threshold::seconds("settled", 600, "time without growth after which it is over");

/// Up to this many new consumers for each new connection are a fleet that starts, and not a leak.
const PER_CLIENT: u64 = 3;

struct ConsumersPileUp;

impl RowCheck for ConsumersPileUp {
    type Table = Stream;
    type Past = Option<Growth>;
    const COLUMNS: &'static [&'static Declared] =
        &[stream::CONSUMERS.declared(), consumer::NAME.declared(), consumer::FILTER.declared()];

    fn judge(stream: &Seen<'_, Stream>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        // The server creates these consumers as devices subscribe.
        if matches!(stream.role(), Ok(StreamRole::Mqtt)) {
            return Ok(Outcome::NotApplicable);
        }
        let (replicas, missing) = stream.replicas();
        if let Some(hidden) = missing {
            return Err(hidden);
        }
        // Each server counts only the consumers of which it has a replica.
        let listed = replicas.iter().flat_map(|(_, row)| row.below::<Consumer>());
        let names: BTreeSet<&SmolStr> = listed.filter_map(|row| row.text(consumer::NAME)).collect();
        let count = stream.get(stream::CONSUMERS)?.max(names.len() as u64);
        let (least, now) = (at.settings.count(&LEAST), at.context.time);
        at.measure(stream.subject(), Reading::count("consumers", count).limit("threshold", least));
        let is_first = past.is_none();
        let is_growing = |it: &Growth| {
            count >= it.last - it.last / 10
                && millis_between(it.grew, now)
                    < at.settings.millis(&SETTLED).max(at.context.since_previous_ms() + 1)
        };
        let mut growth = past.filter(is_growing).unwrap_or(Growth {
            from: count,
            last: count,
            rises: 0,
            connections: stream.attendance().connections,
            grew: now,
            seen: now,
            has_gap: false,
        });
        if count > growth.last {
            growth =
                Growth { last: count, rises: growth.rises.saturating_add(1), grew: now, ..growth };
        }
        growth.has_gap |= past.map(|before| before.seen) != at.context.previous;
        growth.seen = now;
        *past = Some(growth);
        if count < least {
            return Ok(Outcome::Ok);
        }
        if growth.rises < 2 || count / 2 < growth.from {
            if growth.has_gap && growth.rises > 0 {
                return Err(Reason::HistoryShort.into());
            }
            return if is_first { Err(Reason::FirstEpoch.into()) } else { Ok(Outcome::Ok) };
        }
        finding(growth, count, stream.attendance().connections).breakdown(by_filter(stream)).into()
    }
}

fn finding(growth: Growth, count: u64, connections: u64) -> Bad {
    let new_clients = connections.saturating_sub(growth.connections);
    let is_fleet = new_clients.saturating_mul(PER_CLIENT) >= count.saturating_sub(growth.from);
    let step = if is_fleet {
        Phrase::from(format!("check that the {} new client connections are expected: they account for the new consumers of ", number(new_clients))).subject()
    } else {
        Phrase::from("find the client that creates consumers or watchers on ")
            .subject()
            .text(" and never stops them")
    };
    let claim = Claim::new(Verb::state("keeps", "keep", "kept"), "gaining consumers", step)
        .run(Command::new("nats consumer report {stream}"))
        .detail(format!("from {} to {}", number(growth.from), number(count)));
    let severity = if is_fleet { Severity::Info } else { Severity::Warning };
    Bad::of(severity, claim).detail("from", growth.from).detail("consumers", count)
}

/// The consumers of a stream since their number last fell or settled.
#[derive(Clone, Copy, PartialEq)]
struct Growth {
    from: u64,
    last: u64,
    rises: u32,
    /// The client connections of the system when it began.
    connections: u64,
    grew: Timestamp,
    /// The last epoch with a count.
    seen: Timestamp,
    /// Whether an epoch without a count may hide a part of it.
    has_gap: bool,
}
