//! `META_006`: the meta group has lost quorum or has no leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::JetStream;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Grouped, Judged, Lead, ON_META_GROUPS, RowCheck, SILENT_AFTER, Seen, quorum, scan,
};
use crate::logged;
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "META_006",
    slug: "meta-quorum-lost",
    title: "the meta group has lost quorum or has no leader",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&SILENT_AFTER],
    scan: scan::<MetaQuorumLost>().and_logs(logged::meta::no_leader).finds(Trouble::NoLeader),
    page: include_str!("meta_006_meta_quorum_lost.md"),
    ..ON_META_GROUPS
};

struct MetaQuorumLost;

impl RowCheck for MetaQuorumLost {
    type Table = JetStream;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = <JetStream as Grouped>::GROUP;

    fn judge(seen: &Seen<'_, JetStream>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        quorum(seen, lead, at)
    }
}
