//! `JETSTREAM_011`: a stream is at or near `max_consumers`.

use std::collections::BTreeSet;

use nats_hindsight_model::assets::effective::{self, LimitOrigin};
use nats_hindsight_model::assets::{ConsumerRole, StreamRole};
use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, KeptRow, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, ON_JETSTREAM_ACCOUNTS, ON_STREAMS, Open, Outcome, RowCheck, Seen,
    by_filter, idle_ms, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_011",
    slug: "stream-consumer-limit",
    title: "a stream is at or near max_consumers",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: ON_JETSTREAM_ACCOUNTS.enriching,
    thresholds: &[&NEAR],
    scan: scan::<StreamConsumerLimit>().finds(Trouble::ConsumerLimit).marks("limit"),
    page: include_str!("jetstream_011_stream_consumer_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "share of max_consumers at which it is reported");

/// A `max_consumers` up to this may be meant to admit a fixed set of consumers and no other.
const FIXED_SET: i64 = 10;

/// A consumer that has delivered within this time is in use.
const IN_USE_MS: i64 = 600_000;

struct StreamConsumerLimit;

impl RowCheck for StreamConsumerLimit {
    type Table = Stream;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MAX_CONSUMERS.declared(),
        consumer::NAME.declared(),
        consumer::FILTER.declared(),
        jetstream::DEFAULT_MAX_CONSUMERS.declared(),
        jetstream::NOW.declared(),
        consumer::NOW.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::DELIVERED_AT.declared(),
        detail::DECODED.declared(),
        detail::MAX_CONSUMERS.declared(),
        detail::R1_MAX_CONSUMERS.declared(),
        detail::R2_MAX_CONSUMERS.declared(),
        detail::R3_MAX_CONSUMERS.declared(),
        detail::R4_MAX_CONSUMERS.declared(),
        detail::R5_MAX_CONSUMERS.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let row = stream.any_row()?;
        let account = stream.context().account.as_ref().and_then(KeptRow::row);
        let Some(limit) = effective::consumer_limit(&row, account)? else {
            *open = Open::default();
            return Ok(Outcome::NotApplicable);
        };
        // Each server tells only the consumers of which it has a replica.
        let (replicas, missing) = stream.replicas();
        let consumers = replicas.iter().flat_map(|(_, row)| row.below::<Consumer>());
        let names = consumers
            .filter(|row| counts_against(limit.origin, row))
            .map(|row| row.get(consumer::NAME));
        let names: BTreeSet<SmolStr> = names.collect::<Result<_, _>>()?;
        let consumers = (|used| Reading::count("consumers", used), "max_consumers");
        let level = Level::of(names.len() as u64, limit.most);
        if limit.origin == LimitOrigin::AssumedServer && level.is_exceeded() {
            return Err(Reason::FieldUnseen.into());
        }
        let judged =
            level.measured(stream.subject(), consumers, at).judge(&NEAR, open, at, |level| {
                let bad = finding(stream, level, limit.origin).detail("consumers", names.len());
                let is_exact = limit.origin == LimitOrigin::Stream
                    && limit.most <= FIXED_SET
                    && level.percent() == 100;
                if is_exact && are_all_in_use(stream) { bad.milder() } else { bad }
            });
        match (judged, missing) {
            (Ok(Outcome::Ok), Some(hidden)) => Err(hidden),
            (judged, _) => judged,
        }
    }
}

fn counts_against(origin: LimitOrigin, row: &Row<'_, Consumer>) -> bool {
    let is_in_tier = match origin {
        LimitOrigin::Tier(replicas) => effective::consumer_replicas(row) == Some(replicas),
        _ => true,
    };
    is_in_tier && !row.get(consumer::SOURCING).unwrap_or(false)
}

fn are_all_in_use(stream: &Seen<'_, Stream>) -> bool {
    let is_in_use = |row: &Row<'_, Consumer>| {
        let has_client = row.get(consumer::WAITING).is_ok_and(|waiting| waiting > 0)
            || row.get(consumer::PUSH_BOUND).unwrap_or(false)
            || idle_ms(row).is_some_and(|idle| idle < IN_USE_MS);
        has_client && matches!(ConsumerRole::of(row), Ok(ConsumerRole::Durable))
    };
    stream.consumers().is_ok_and(|all| all.iter().all(|(_, row)| is_in_use(row)))
}

fn finding(stream: &Seen<'_, Stream>, level: Level, origin: LimitOrigin) -> Bad {
    let step = match stream.role() {
        Ok(StreamRole::Mqtt) => {
            Phrase::from("count the MQTT subscriptions with QoS 1 or 2: each needs a consumer of ")
                .subject()
        }
        role => {
            let loss = match role {
                Ok(StreamRole::Interest) => "also removes the messages that only they still need",
                _ => "loses their positions in the stream",
            };
            Phrase::from("look for unused consumers of ")
                .subject()
                .text(". Deleting them ")
                .text(loss)
        }
    };
    let is_editable = |server: &SmolStr| {
        stream.attendance().has_reached(server, effective::MAX_CONSUMERS_EDITABLE)
    };
    let raise = match origin {
        LimitOrigin::Stream if stream.context().members.iter().all(is_editable) => {
            "if more are needed, raise max_consumers of the stream"
        }
        LimitOrigin::Stream => {
            "if more are needed, note that servers before 2.12.5 refuse to change max_consumers of a stream"
        }
        LimitOrigin::Account | LimitOrigin::Tier(_) => {
            "if more are needed, raise the consumer limit in the account JWT"
        }
        LimitOrigin::Server | LimitOrigin::AssumedServer => {
            "if more are needed, set max_consumers in the account, which replaces default_max_consumers of the server"
        }
    };
    let what = if level.percent() >= 100 { "at max_consumers" } else { "near max_consumers" };
    let used = level.of_limit("consumers");
    let afterwards =
        Phrase::from("to find the cause, check which applications created consumers on ");
    let mut claim = Claim::new(Verb::BE, what, step)
        .run(Command::new("nats consumer report {stream}"))
        .breakdown(by_filter(stream))
        .then(raise)
        .detail(used.as_str())
        .afterwards(afterwards.subject());
    if origin == LimitOrigin::AssumedServer {
        claim = claim.in_part("default_max_consumers applies unless the account has a limit of its own, which the input does not show");
    }
    let summary = format!(
        "the stream has {used} that max_consumers allows; at the limit, new consumers are rejected"
    );
    Bad::new(Severity::Warning, claim, summary)
}
