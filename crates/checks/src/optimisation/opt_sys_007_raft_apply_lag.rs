//! `OPT_SYS_007`: a member of a Raft group is slow to apply committed entries.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, YOUNG, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb, millis_between};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_007",
    slug: "raft-apply-lag",
    title: "a member of a Raft group is slow to apply committed entries",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&ENTRIES, &BEHIND, &YOUNG],
    scan: scan::<RaftApplyLag>().finds(Trouble::RaftSlow).role(Role::Advice),
    page: include_str!("opt_sys_007_raft_apply_lag.md"),
    ..ON_RAFT_GROUPS
};

static ENTRIES: Threshold = Threshold::count(
    "entries",
    1000,
    "committed entries that are not applied at which a member is judged",
);

static BEHIND: Threshold =
    Threshold::seconds("behind", 10, "time that the member needs for them at which it is reported");

struct RaftApplyLag;

impl RowCheck for RaftApplyLag {
    type Table = RaftGroup;
    /// The process of the member that was furthest behind, what it had applied, and when.
    type Past = Option<(Option<SmolStr>, u64, Timestamp)>;
    const COLUMNS: &'static [&'static Declared] = &[
        group::COMMITTED.declared(),
        group::APPLIED.declared(),
        group::STATE.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let lag = |row: &Row<'_, RaftGroup>| {
            Ok(row.get(group::COMMITTED)?.saturating_sub(row.get(group::APPLIED)?))
        };
        let before = past.take();
        let Some(((told, row), entries)) = seen.worst(at.settings.count(&ENTRIES), lag)? else {
            return Ok(Outcome::Ok);
        };
        let (applied, process) =
            (row.get(group::APPLIED)?, seen.attendance().process(told.server()).cloned());
        *past = Some((process.clone(), applied, at.context.time));
        let Some((_, earlier, then)) = before.filter(|(was, ..)| *was == process) else {
            return Err(Reason::HistoryShort.into());
        };
        let (done, millis) =
            (applied.saturating_sub(earlier), millis_between(then, at.context.time).unsigned_abs());
        if u128::from(entries) * u128::from(millis)
            < u128::from(done) * u128::from(at.settings.count(&BEHIND))
        {
            return seen.if_all_tell(Outcome::Ok);
        }
        let step = Phrase::from("check the disk latency and the CPU of ").name(told.server());
        let role = row.get(group::STATE)?.to_lowercase();
        let rate = format!(
            ", a {role} with {} to apply at {} per second",
            quantity(entries, "entry", "entries"),
            number(done.saturating_mul(1000) / millis.max(1))
        );
        let claim = Claim::new(Verb::HAVE, "Raft apply lag", step)
            .run(seen.report())
            .detail(Phrase::from("on ").name(told.server()).text(&rate));
        let is_young = |server: &str| seen.attendance().is_young(server, at);
        let has_rejoined =
            is_young(told.server()) && seen.members()?.any(|(other, _)| !is_young(other.server()));
        let is_replaying = has_rejoined && done > 0;
        Bad::of(if is_replaying { Severity::Info } else { Severity::Warning }, claim)
            .columns(Vec::new())
            .facts(told.facts(&row, &Self::COLUMNS[..3]))
            .detail("server", told.server().as_str())
            .detail("lag", entries)
            .into()
    }
}
