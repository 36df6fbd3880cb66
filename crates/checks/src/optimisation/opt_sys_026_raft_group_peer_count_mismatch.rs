//! `OPT_SYS_026`: a Raft group has more peers than its stream or consumer has replicas.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Always, Bad, Hidden, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_026",
    slug: "raft-group-peer-count-mismatch",
    title: "a Raft group has more peers than its stream or consumer has replicas",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&MOVING],
    scan: scan::<RaftGroupPeerCountMismatch>().finds(Trouble::ReplicaCount).role(Role::Advice),
    page: include_str!("opt_sys_026_raft_group_peer_count_mismatch.md"),
    ..ON_RAFT_GROUPS
};

static MOVING: Threshold = Threshold::seconds("moving", 600, "time that a move may take");

struct RaftGroupPeerCountMismatch;

impl RowCheck for RaftGroupPeerCountMismatch {
    type Table = RaftGroup;
    type Past = Always;
    const COLUMNS: &'static [&'static Declared] = &[
        group::SIZE.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, always: &mut Always, at: &Judging<'_>) -> Judged {
        let Some(replicas) = seen.context().replicas else { return Ok(Outcome::NotApplicable) };
        let worst = seen.worst(replicas.saturating_add(1), |row| Ok(row.get(group::SIZE)?))?;
        let since = always.look(worst.is_some(), (at.settings.millis(&MOVING), 2), at)?;
        let Some((((told, row), size), since)) = worst.zip(since) else { return Ok(Outcome::Ok) };
        let step = Phrase::from("check whether a move of ")
            .subject()
            .text(" waits for a peer that is offline or cannot catch up");
        let lost = seen.if_all_tell(()).err();
        let claim = Claim::new(Verb::HAVE, "more Raft peers than replicas", step)
            .run(seen.report())
            .detail(format!("{size} peers for {}", quantity(replicas, "replica", "replicas")))
            .related(Relation::MissingPeer, lost.iter().flat_map(Hidden::by).cloned());
        Bad::of(Severity::Warning, claim)
            .columns(Vec::new())
            .facts(told.facts(&row, &Self::COLUMNS[..1]))
            .detail("server", told.server().as_str())
            .since(since)
            .into()
    }
}
