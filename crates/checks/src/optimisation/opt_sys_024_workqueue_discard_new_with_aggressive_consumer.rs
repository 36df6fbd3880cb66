//! `OPT_SYS_024`: a work queue that refuses new messages has a consumer that gives up on messages.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, consumer, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_024",
    slug: "workqueue-discard-new-with-aggressive-consumer",
    title: "a work queue that refuses new messages has a consumer that gives up on messages",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&SHORT],
    scan: scan::<WorkqueueDiscardNewWithAggressiveConsumer>()
        .finds(Trouble::AckFloorStuck)
        .role(Role::Advice),
    page: include_str!("opt_sys_024_workqueue_discard_new_with_aggressive_consumer.md"),
    ..ON_STREAMS
};

static SHORT: Threshold =
    Threshold::millis("short", 1000, "ack_wait below which a consumer counts as aggressive");

struct WorkqueueDiscardNewWithAggressiveConsumer;

impl RowCheck for WorkqueueDiscardNewWithAggressiveConsumer {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::RETENTION.declared(),
        stream::DISCARD.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        stream::CONSUMERS.declared(),
        consumer::MAX_DELIVER.declared(),
        consumer::ACK_WAIT.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        let is_limited =
            || Ok::<_, Hidden>(row.get(stream::MAX_MSGS)? > 0 || row.get(stream::MAX_BYTES)? > 0);
        if row.get(stream::RETENTION)? != "workqueue"
            || row.get(stream::DISCARD)? != "new"
            || !is_limited()?
        {
            return Ok(Outcome::NotApplicable);
        }
        let short = at.settings.count(&SHORT).saturating_mul(1_000_000);
        let (mut names, mut facts) = (Vec::new(), Vec::new());
        for (told, one) in stream.consumers()? {
            if one.get(consumer::MAX_DELIVER)? > 0
                || (1..short).contains(&one.get(consumer::ACK_WAIT)?)
            {
                names.push(one.get(consumer::NAME)?);
                facts.extend(told.facts(
                    &one,
                    &[consumer::MAX_DELIVER.declared(), consumer::ACK_WAIT.declared()],
                ));
            }
        }
        if names.is_empty() {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("move the messages that reach max_deliver from ").subject().text(
            " to a dead-letter stream. Deleting them, or letting them expire, loses that work",
        );
        let claim = Claim::new(
            Verb::state("can", "can", "could"),
            "fill up with messages that are given up",
            step,
        )
        .run(Command::new("nats consumer report {stream}"))
        .detail(Phrase::from("max_deliver or a short ack_wait on ").names(&names));
        Bad::of(Severity::Info, claim).facts(facts).into()
    }
}
