//! `HINT_005`: a stream replica is offline or unresponsive.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Grouped, Judged, Lead, ON_STREAMS, RowCheck, SILENT_AFTER, Seen, YOUNG, scan, silent_member,
};
use crate::logged;
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "HINT_005",
    slug: "stream-replica-offline",
    title: "a stream replica is offline or unresponsive",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SILENT_AFTER, &YOUNG],
    scan: scan::<StreamReplicaOffline>()
        .and_logs(logged::quorum::stream_replica)
        .finds(Trouble::ReplicaOffline)
        .marks("replicas"),
    page: include_str!("hint_005_stream_replica_offline.md"),
    ..ON_STREAMS
};

struct StreamReplicaOffline;

impl RowCheck for StreamReplicaOffline {
    type Table = Stream;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = <Stream as Grouped>::GROUP;
    const TOLD_BY: &'static [&'static str] = &["JETSTREAM_008"];

    fn judge(seen: &Seen<'_, Stream>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        silent_member(seen, lead, at).map(|outcome| outcome.same_as("JETSTREAM_023"))
    }
}
