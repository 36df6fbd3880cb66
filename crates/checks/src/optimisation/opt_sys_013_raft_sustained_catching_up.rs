//! `OPT_SYS_013`: a member of a Raft group has been catching up for long.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{RaftGroup, consumer, raft, raft::group, stream};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Always, Bad, Judged, ON_RAFT_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb, millis_between};
use crate::words::{no_less_than, quantity};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_013",
    slug: "raft-sustained-catching-up",
    title: "a member of a Raft group has been catching up for long",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&LASTING],
    scan: scan::<RaftSustainedCatchingUp>().finds(Trouble::RaftBacklog).role(Role::Advice),
    page: include_str!("opt_sys_013_raft_sustained_catching_up.md"),
    ..ON_RAFT_GROUPS
};

static LASTING: Threshold =
    Threshold::seconds("lasting", 300, "time for which a member has to be catching up");

struct RaftSustainedCatchingUp;

#[derive(Default, PartialEq)]
struct Past {
    always: Always,
    /// How many entries the member was behind in the previous epoch.
    behind: Option<u64>,
}

impl RowCheck for RaftSustainedCatchingUp {
    type Table = RaftGroup;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        group::CATCHING_UP.declared(),
        group::LAST_ENTRY.declared(),
        group::GROUP.declared(),
        raft::account::ACCOUNT.declared(),
        raft::peer::MEMBER.declared(),
        stream::GROUP.declared(),
        stream::RAFT_GROUP.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(seen: &Seen<'_, RaftGroup>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let worst = seen.worst(1, |row| Ok(row.get(group::CATCHING_UP)?.into()))?;
        let since = past.always.look(worst.is_some(), (at.settings.millis(&LASTING), 2), at);
        let before = past.behind.take();
        let Some(((told, row), _)) = worst else { return since.map(|_| Outcome::Ok) };
        let newest = seen
            .members()?
            .filter_map(|(_, row)| row.get(group::LAST_ENTRY).ok())
            .max()
            .unwrap_or(0);
        let behind = newest.saturating_sub(row.get(group::LAST_ENTRY)?);
        past.behind = Some(behind);
        let Some(since) = since? else { return Ok(Outcome::Ok) };
        let is_gaining = before.is_some_and(|before| behind < before);
        let step = Phrase::from("check the disk and the routes of ")
            .name(told.server())
            .text(", and whether its lag shrinks");
        let detail = format!(
            ", for {} and still {} behind",
            no_less_than(millis_between(since, at.context.time)),
            quantity(behind, "entry", "entries")
        );
        let claim = Claim::new(Verb::HAVE, "a replica that is catching up", step)
            .run(seen.report())
            .detail(Phrase::from("on ").name(told.server()).text(&detail))
            .related(Relation::RunsOn, [seen.attendance().seat(told.server())]);
        Bad::of(if is_gaining { Severity::Info } else { Severity::Warning }, claim)
            .columns(Vec::new())
            .facts(told.facts(&row, &Self::COLUMNS[..2]))
            .detail("server", told.server().as_str())
            .detail("behind", behind)
            .since(since)
            .into()
    }
}
