//! `META_008`: many requests to create or change streams and consumers wait.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "META_008",
    slug: "meta-pending-high",
    title: "many requests to create or change streams and consumers wait",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PENDING],
    scan: scan::<MetaPendingHigh>(),
    page: include_str!("meta_008_meta_pending_high.md"),
    ..ON_META_GROUPS
};

static PENDING: Threshold = Threshold::count("pending", 500, "so many requests that wait are many");

struct MetaPendingHigh;

impl RowCheck for MetaPendingHigh {
    type Table = JetStream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::META_LEADER.declared(),
        jetstream::META_PENDING.declared(),
        jetstream::META_PENDING_CHANGES.declared(),
        server::JS_META_PENDING.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let (late, most) = (row.get(jetstream::META_PENDING)?, at.settings.count(&PENDING));
        if late < most {
            return Ok(Outcome::Ok);
        }
        // One sample may be a burst of milliseconds, so VARZ, which is asked earlier, has to agree.
        let leader = row.get(jetstream::META_LEADER)?;
        let leader = seen.context().told.iter().find(|member| *member.name() == leader);
        let leader = leader.ok_or(Reason::ServerSilent)?;
        let early = leader.varz().ok_or(Reason::ServerSilent)?.get(server::JS_META_PENDING)?;
        if early < most {
            return Ok(Outcome::Ok);
        }
        let changes = row.get(jetstream::META_PENDING_CHANGES).ok();
        let kind = match changes {
            Some(changes) if changes.saturating_mul(2) >= late => "changes",
            Some(_) => "questions",
            None => "requests",
        };
        let step = "find the client that creates or asks for streams and consumers all the time";
        let claim =
            Claim::new(Verb::HAVE, "many waiting requests", step).detail(format!("{late} {kind}"));
        let summary = format!("{late} {kind} wait at the leader, and {early} did moments before");
        Bad::new(Severity::Warning, claim, summary)
            .kind(kind)
            .facts(leader.facts(&[], &[server::JS_META_PENDING.declared()]))
            .explained_by(Some(seen.quorum_lost()))
            .into()
    }
}
