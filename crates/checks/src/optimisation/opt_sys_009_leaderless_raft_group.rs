//! `OPT_SYS_009`: no member of a Raft group knows a leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_009",
    slug: "leaderless-raft-group",
    title: "no member of a Raft group knows a leader",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&ELECTING],
    scan: scan::<LeaderlessRaftGroup>().finds(Trouble::LeaderUnknown).role(Role::Advice),
    page: include_str!("opt_sys_009_leaderless_raft_group.md"),
    ..ON_RAFT_GROUPS
};

static ELECTING: Threshold = Threshold::seconds("electing", 15, "time that an election may take");

struct LeaderlessRaftGroup;

impl RowCheck for LeaderlessRaftGroup {
    type Table = RaftGroup;
    type Past = Always;
    const COLUMNS: &'static [&'static Declared] = &[
        group::STATE.declared(),
        group::LEADER.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, always: &mut Always, at: &Judging<'_>) -> Judged {
        let is_led = seen
            .members()?
            .any(|(_, row)| row.text(group::LEADER).is_some_and(|leader| !leader.is_empty()));
        // A member that does not tell its groups may be the leader.
        let is_sure = seen.if_all_tell(()).or_else(|hidden| {
            let is_up = |server: &Subject| seen.attendance().answered(server.short_name());
            if is_led || !(hidden.by().is_empty() || hidden.by().iter().any(is_up)) {
                Ok(())
            } else {
                Err(hidden)
            }
        });
        is_sure?;
        let since = always.look(!is_led, (at.settings.millis(&ELECTING), 2), at)?;
        let Some(since) = since else {
            return if is_led { Ok(Outcome::Ok) } else { Err(Reason::Electing.into()) };
        };
        let claim = Claim::new(
            Verb::HAVE,
            "no Raft leader",
            "check that a majority of its peers is online and connected by routes",
        )
        .run(Command::new("nats server report jetstream"));
        let claim =
            ["JETSTREAM_008", "CONSUMER_003", "META_006"].into_iter().fold(claim, Claim::same_as);
        let facts = seen.members()?.flat_map(|(told, row)| told.facts(&row, &Self::COLUMNS[..2]));
        let bad = Bad::of(Severity::Critical, claim).columns(Vec::new()).facts(facts).since(since);
        // Such a group has an entry only if all servers listed their streams and consumers.
        let is_left_over =
            seen.context().replicas.is_none() && matches!(**seen.subject(), Subject::Stream { .. });
        if is_left_over { bad.milder().kind("left_over").into() } else { bad.into() }
    }
}
