//! `OPT_SYS_010`: the internal queues of a Raft group are backed up.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};
use nats_hindsight_model::rows::{Column, Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_010",
    slug: "raft-ipq-backpressure",
    title: "the internal queues of a Raft group are backed up",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&QUEUED],
    scan: scan::<RaftIpqBackpressure>().finds(Trouble::RaftBacklog).role(Role::Advice),
    page: include_str!("opt_sys_010_raft_ipq_backpressure.md"),
    ..ON_RAFT_GROUPS
};

static QUEUED: Threshold =
    Threshold::count("queued", 10_000, "entries in one queue at which it is reported");

struct RaftIpqBackpressure;

impl RowCheck for RaftIpqBackpressure {
    type Table = RaftGroup;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        group::QUEUED_PROPOSALS.declared(),
        group::QUEUED_ENTRIES.declared(),
        group::QUEUED_RESPONSES.declared(),
        group::QUEUED_APPLIES.declared(),
        group::OVERRUNS.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let overruns = seen
            .members()?
            .map(|(told, row)| (told.server().clone(), row.get(group::OVERRUNS).unwrap_or(0)));
        let overruns: BTreeMap<SmolStr, u64> = overruns.filter(|(_, count)| *count > 0).collect();
        let is_new = |(name, count): &(&SmolStr, &u64)| {
            past.overruns.as_ref().is_some_and(|before| before.get(*name).unwrap_or(&0) < count)
        };
        let overrun = overruns.iter().find(is_new).map(|(name, _)| name.clone());
        let may_be_new = past.overruns.is_none() && !overruns.is_empty();
        past.overruns = seen.if_all_tell(overruns).ok();
        let ((told, row), why) = if let Some(member) =
            seen.members()?.find(|(told, _)| Some(told.server()) == overrun.as_ref())
        {
            (member, ", which reports that it was overrun".to_owned())
        } else {
            let longest = |row: &Row<'_, RaftGroup>| {
                QUEUES.iter().try_fold(0, |most, queue| Ok(row.get(*queue)?.max(most)))
            };
            let worst = seen.worst(at.settings.count(&QUEUED), longest)?;
            let is_lasting = past.always.twice(worst.is_some(), at)?;
            let Some((member, queued)) = worst.filter(|_| is_lasting) else {
                return if may_be_new { Err(Reason::FirstEpoch.into()) } else { Ok(Outcome::Ok) };
            };
            (member, format!(", with {} in one queue", quantity(queued, "entry", "entries")))
        };
        let step = Phrase::from("check the disk and the CPU of ")
            .name(told.server())
            .text(", and whether publishers wait for their acks");
        let claim = Claim::new(Verb::HAVE, "Raft backpressure", step)
            .run(seen.report())
            .detail(Phrase::from("on ").name(told.server()).text(&why));
        Bad::of(Severity::Warning, claim)
            .columns(Vec::new())
            .facts(told.facts(&row, &Self::COLUMNS[..5]))
            .detail("server", told.server().as_str())
            .into()
    }
}

const QUEUES: [Column<RaftGroup, u64>; 4] = [
    group::QUEUED_PROPOSALS,
    group::QUEUED_ENTRIES,
    group::QUEUED_RESPONSES,
    group::QUEUED_APPLIES,
];

#[derive(Default, PartialEq)]
struct Past {
    always: Always,
    /// How often each member had been overrun, if all were heard.
    overruns: Option<BTreeMap<SmolStr, u64>>,
}
