//! `CONSUMER_012`: a consumer has no pinned client although its metadata requires one.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, PriorityGroup, consumer, priority};
use smol_str::SmolStr;

use super::limits::CLIENT_LOGS;
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Bad, Judged, ON_CONSUMERS, Outcome, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_012",
    slug: "consumer-pinned",
    title: "a consumer has no pinned client although its metadata requires one",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<Watched<ConsumerPinned>>().finds(Trouble::NoClient),
    page: include_str!("consumer_012_consumer_pinned.md"),
    ..ON_CONSUMERS
};

/// The policy under which one client gets all messages of its group.
const PINNED_CLIENT: &str = "pinned_client";

struct ConsumerPinned;

impl Watch for ConsumerPinned {
    type Of = Consumer;
    type Past = ();
    const KEY: &'static Key = &monitor::PINNED;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::LEADER.declared(),
        consumer::PRIORITY.declared(),
        consumer::METADATA.declared(),
        priority::NAME.declared(),
        priority::PINNED.declared(),
        consumer::WAITING.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, _: u64, (): &mut (), _: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let policy = row.get(consumer::PRIORITY)?;
        if policy != PINNED_CLIENT {
            if !seen.attendance().has_reached(&row.get(consumer::LEADER)?, (2, 11, 0)) {
                return Ok(Outcome::NotApplicable);
            }
            let step = Phrase::from("recreate ")
                .subject()
                .text(" with priority_policy pinned_client, which loses its position in the stream, or remove io.nats.monitor.pinned");
            let claim = Claim::new(Verb::DO_NOT, "use priority_policy pinned_client", step)
                .run(Command::new("nats consumer info {stream} {consumer} --json"))
                .detail("required by io.nats.monitor.pinned")
                .afterwards(
                    Phrase::from("to find the cause, check who created or edited ").subject(),
                );
            let summary = "io.nats.monitor.pinned is true, but the priority_policy of the consumer is not pinned_client";
            return Bad::new(Severity::Critical, claim, summary).kind("policy").into();
        }
        let mut groups = Vec::new();
        for group in row.below::<PriorityGroup>() {
            if group.get(priority::PINNED)?.is_empty() {
                groups.push(group.get(priority::NAME)?);
            }
        }
        if groups.is_empty() {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check that the clients of ")
            .subject()
            .text(" are running and pull from each priority group");
        let of = if groups.len() == 1 { "priority group " } else { "priority groups " };
        let claim = Claim::new(Verb::HAVE, "no pinned client", step)
            .run(Command::new("nats consumer info {stream} {consumer}"))
            .detail(Phrase::from(of).names(&groups).text(" (io.nats.monitor.pinned is true)"))
            .afterwards(Phrase::from(CLIENT_LOGS).subject());
        let summary = format!(
            "io.nats.monitor.pinned is true, but no client is pinned in {of}{}",
            groups.join(", ")
        );
        // The server pins a waiting client with the next delivery. It does not report pulls by group.
        let is_about_to_pin =
            row.below::<PriorityGroup>().count() == 1 && row.get(consumer::WAITING)? > 0;
        Bad::new(if is_about_to_pin { Severity::Info } else { Severity::Critical }, claim, summary)
            .kind("client")
            .detail("groups", groups.iter().map(SmolStr::as_str).collect::<Vec<_>>())
            .into()
    }
}
