//! `CONSUMER_001`: a consumer replica is offline or unresponsive.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Consumer;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Grouped, Judged, Lead, ON_CONSUMERS, RowCheck, SILENT_AFTER, Seen, YOUNG, scan, silent_member,
};
use crate::logged;
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_001",
    slug: "consumer-replica-offline",
    title: "a consumer replica is offline or unresponsive",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SILENT_AFTER, &YOUNG],
    scan: scan::<ConsumerReplicaOffline>()
        .and_logs(logged::quorum::consumer_replica)
        .finds(Trouble::ReplicaOffline)
        .marks("replicas"),
    page: include_str!("consumer_001_consumer_replica_offline.md"),
    ..ON_CONSUMERS
};

struct ConsumerReplicaOffline;

impl RowCheck for ConsumerReplicaOffline {
    type Table = Consumer;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = <Consumer as Grouped>::GROUP;
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_003"];

    fn judge(seen: &Seen<'_, Consumer>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        silent_member(seen, lead, at)
    }
}
