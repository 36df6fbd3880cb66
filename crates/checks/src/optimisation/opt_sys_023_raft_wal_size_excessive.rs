//! `OPT_SYS_023`: the write-ahead log of a Raft group is very large.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_023",
    slug: "raft-wal-size-excessive",
    title: "the write-ahead log of a Raft group is very large",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SIZE],
    scan: scan::<RaftWalSizeExcessive>().finds(Trouble::RaftBacklog).role(Role::Advice),
    page: include_str!("opt_sys_023_raft_wal_size_excessive.md"),
    ..ON_RAFT_GROUPS
};

static SIZE: Threshold =
    Threshold::bytes("size", 128 << 20, "size of the log at which it is reported");

struct RaftWalSizeExcessive;

impl RowCheck for RaftWalSizeExcessive {
    type Table = RaftGroup;
    type Past = Always;
    const COLUMNS: &'static [&'static Declared] = &[
        group::WAL_BYTES.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, always: &mut Always, at: &Judging<'_>) -> Judged {
        let worst = seen.worst(at.settings.count(&SIZE), |row| Ok(row.get(group::WAL_BYTES)?))?;
        let is_lasting = always.twice(worst.is_some(), at)?;
        let Some(((told, row), size)) = worst.filter(|_| is_lasting) else {
            return Ok(Outcome::Ok);
        };
        let step = Phrase::from("search the log of ")
            .name(told.server())
            .text(" for \"Failed to install snapshot\"");
        let claim = Claim::new(Verb::HAVE, "a very large Raft log", step)
            .run(seen.report())
            .detail(Phrase::from("on ").name(told.server()).text(&format!(", {}", bytes(size))));
        Bad::of(Severity::Warning, claim)
            .columns(Vec::new())
            .facts(told.facts(&row, &Self::COLUMNS[..1]))
            .detail("server", told.server().as_str())
            .into()
    }
}
