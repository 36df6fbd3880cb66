//! `CONSUMER_003`: a consumer has lost quorum or has no leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Consumer;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Entries, Grouped, Judged, Lead, ON_CONSUMERS, Outcome, RowCheck, SILENT_AFTER, Seen,
    lost_quorum, quorum, scan,
};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_003",
    slug: "consumer-quorum-lost",
    title: "a consumer has lost quorum or has no leader",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<ConsumerQuorumLost>()
        .and_logs(logged::quorum::consumer_lost)
        .finds(Trouble::NoLeader)
        .marks("replicas"),
    page: include_str!("consumer_003_consumer_quorum_lost.md"),
    ..ON_CONSUMERS
};

struct ConsumerQuorumLost;

impl RowCheck for ConsumerQuorumLost {
    type Table = Consumer;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = <Consumer as Grouped>::GROUP;

    fn judge(seen: &Seen<'_, Consumer>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        // Clients make consumers with one replica anew as soon as their server is gone.
        if Consumer::configured(seen) < 2 {
            return Ok(Outcome::NotApplicable);
        }
        quorum(seen, lead, at)
    }

    fn judge_lost(
        lost: &Subject,
        all: &Entries<Consumer>,
        lead: &mut Lead,
        at: &Judging<'_>,
    ) -> Option<Judged> {
        Some(lost_quorum((lost, all), lead, at))
    }
}
