//! `OPT_SYS_021`: a stream has one replica in a cluster that could hold three.

use nats_hindsight_model::assets::{StreamRole, effective};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, Stream, jetstream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Gain, Grouped, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_021",
    slug: "r1-in-multi-node-cluster",
    title: "a stream has one replica in a cluster that could hold three",
    severity: Severity::Info,
    category: "Health",

    scan: scan::<R1InMultiNodeCluster>().finds(Trouble::StreamDesign).role(Role::Advice),
    page: include_str!("opt_sys_021_r1_in_multi_node_cluster.md"),
    ..ON_STREAMS
};

struct R1InMultiNodeCluster;

impl RowCheck for R1InMultiNodeCluster {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::REPLICAS.declared(),
        stream::STORAGE.declared(),
        stream::MAX_AGE.declared(),
        stream::BYTES.declared(),
        stream::MIRROR.declared(),
        stream::SEALED.declared(),
        jetstream::META_SIZE.declared(),
        stream::PERSIST_MODE.declared(),
        stream::SOURCES.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        if row.get(stream::REPLICAS)? > 1 {
            return Ok(Outcome::Ok);
        }
        let is_cache = row.get(stream::STORAGE)? == "memory"
            && (1..=HOUR_NS).contains(&row.get(stream::MAX_AGE)?);
        let cluster = stream.subject().named("cluster").unwrap_or_default();
        let servers = || {
            stream
                .attendance()
                .seats()
                .filter(|seat| seat.named("cluster") == Some(cluster))
                .take(3)
                .count()
        };
        let peers = row.above::<JetStream>().get(jetstream::META_SIZE).unwrap_or(0);
        if is_cache
            || stream.role()? == StreamRole::Mqtt
            || !effective::can_be_replicated(&row)
            || row.get(stream::SEALED)?
            || !row.get(stream::MIRROR)?.is_empty()
            || peers < 3
        {
            return Ok(Outcome::NotApplicable);
        }
        if servers() < 3 {
            // Only the header names a server that its peers have dropped.
            return if at.context.header_lost {
                Err(Reason::MembershipUnknown.into())
            } else {
                Ok(Outcome::NotApplicable)
            };
        }
        let step = Phrase::from("give ")
            .subject()
            .text(" 3 replicas if it must survive the loss of its server");
        let claim = Claim::new(Verb::HAVE, "a single replica", step)
            .run(Command::new("nats stream edit {stream} --replicas=3 --dry-run"));
        // Memory storage is a choice against durability, and sourced messages exist elsewhere.
        let is_replaceable = row.get(stream::STORAGE)? == "memory"
            || row.get(stream::SOURCES).is_ok_and(|sources| !sources.is_empty());
        let bad = if !is_replaceable && is_the_only_one(stream) {
            Bad::of(
                Severity::Warning,
                claim.detail("all other streams of its account are replicated"),
            )
            .kind("only_one")
        } else {
            Bad::of(Severity::Info, claim)
        };
        bad.columns(Self::COLUMNS[..CITED].to_vec())
            .gain(row.get(stream::BYTES)?, Gain::AtRisk)
            .into()
    }
}

/// Number of the columns that are evidence.
const CITED: usize = 6;

const HOUR_NS: u64 = 3_600_000_000_000;

/// Replicated streams that make a habit.
const HABIT: usize = 5;

/// Whether the account has a habit of replicating its streams, and this is the only exception.
fn is_the_only_one(stream: &Seen<'_, Stream>) -> bool {
    let account = stream.subject().named("account_id");
    // The server chooses the replicas of its MQTT streams, so they show no habit.
    let mut others = stream
        .beside(|other| other.named("account_id") == account)
        .filter(|other| !matches!(other.role(), Ok(StreamRole::Mqtt)));
    let replicated =
        others.try_fold(0, |count, other| (Stream::configured(&other) > 1).then_some(count + 1));
    stream.all_told() && replicated.is_some_and(|count| count >= HABIT)
}
