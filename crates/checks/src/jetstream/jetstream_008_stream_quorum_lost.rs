//! `JETSTREAM_008`: a stream has lost quorum or has no leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Entries, Grouped, Judged, Lead, ON_STREAMS, RowCheck, SILENT_AFTER, Seen, lost_quorum, quorum,
    scan,
};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_008",
    slug: "stream-quorum-lost",
    title: "a stream has lost quorum or has no leader",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<StreamQuorumLost>()
        .and_logs(logged::quorum::stream_lost)
        .finds(Trouble::NoLeader)
        .marks("replicas"),
    page: include_str!("jetstream_008_stream_quorum_lost.md"),
    ..ON_STREAMS
};

struct StreamQuorumLost;

impl RowCheck for StreamQuorumLost {
    type Table = Stream;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = <Stream as Grouped>::GROUP;

    fn judge(seen: &Seen<'_, Stream>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        quorum(seen, lead, at)
    }

    fn judge_lost(
        lost: &Subject,
        all: &Entries<Stream>,
        lead: &mut Lead,
        at: &Judging<'_>,
    ) -> Option<Judged> {
        Some(lost_quorum((lost, all), lead, at))
    }
}
