//! `META_008`: many JetStream API requests are pending on the meta leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::api_accounts::AccountGrowth;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "META_008",
    slug: "meta-pending-high",
    title: "many JetStream API requests are pending on the meta leader",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PENDING],
    scan: scan::<MetaPendingHigh>().finds(Trouble::ApiBacklog),
    page: include_str!("meta_008_meta_pending_high.md"),
    ..ON_META_GROUPS
};

static PENDING: Threshold =
    Threshold::count("pending", 500, "number of pending requests at which it is reported");

struct MetaPendingHigh;

impl RowCheck for MetaPendingHigh {
    type Table = JetStream;
    type Past = AccountGrowth;
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::META_LEADER.declared(),
        jetstream::META_PENDING.declared(),
        jetstream::META_PENDING_CHANGES.declared(),
        server::JS_META_PENDING.declared(),
        stream::account::NAME.declared(),
        stream::account::API_TOTAL.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, accounts: &mut AccountGrowth, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let (late, most) = (row.get(jetstream::META_PENDING)?, at.settings.count(&PENDING));
        let reading = Reading::count("pending JetStream API requests", late);
        at.measure(seen.subject(), reading.limit("threshold", most));
        accounts.look_at_rows(row.below(), stream::account::API_TOTAL);
        if late < most {
            accounts.reset();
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
        let (kind, mostly) = match changes {
            Some(changes) if changes.saturating_mul(2) >= late => ("changes", ", mostly changes"),
            Some(_) => ("questions", ", mostly info requests"),
            None => ("requests", ""),
        };
        let step = "reduce the JetStream API requests of the busiest account (api.total)";
        let (late, most) = (number(late), number(most));
        let claim = Claim::new(Verb::HAVE, "a backlog of JetStream API requests", step)
            .breakdown(accounts.largest("Accounts with the most requests"))
            .run(Command::new("nats server request jetstream --accounts"))
            .then(
                Phrase::from("check the disk latency and the CPU load of the meta leader, ")
                    .name(leader.name()),
            )
            .detail(format!("{late} pending{mostly} (threshold {most})"))
            .afterwards(
                Phrase::from("to find the cause, search the log of ")
                    .name(leader.name())
                    .text(" for \"limit reached, dropping\" and \"took too long\""),
            );
        let summary = format!(
            "{late} requests are pending on the meta leader{mostly}, and {} were moments earlier (threshold {most})",
            number(early)
        );
        Bad::new(Severity::Warning, claim, summary)
            .kind(kind)
            .facts(leader.facts(&[], &[server::JS_META_PENDING.declared()]))
            .into()
    }
}
