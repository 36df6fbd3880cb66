//! `CONSUMER_002`: a consumer replica lags behind its leader.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, ConsumerPeer, Peer, consumer};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Lead, ON_CONSUMERS, Outcome, RowCheck, SILENT_AFTER, Seen, YOUNG, explained, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_002",
    slug: "consumer-replica-lag",
    title: "a consumer replica lags behind its leader",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&LAG, &SILENT_AFTER, &YOUNG],
    scan: scan::<ConsumerReplicaLag>().finds(Trouble::ReplicaLag).marks("replicas"),
    page: include_str!("consumer_002_consumer_replica_lag.md"),
    ..ON_CONSUMERS
};

static LAG: Threshold =
    Threshold::count("lag", 1000, "highest lag in operations that is not reported");

struct ConsumerReplicaLag;

impl RowCheck for ConsumerReplicaLag {
    type Table = Consumer;
    type Past = Lead;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::LEADER.declared(),
        consumer::LEADER_SINCE.declared(),
        ConsumerPeer::NAME.declared(),
        ConsumerPeer::CURRENT.declared(),
        ConsumerPeer::OFFLINE.declared(),
        ConsumerPeer::ACTIVE.declared(),
        ConsumerPeer::LAG.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, lead: &mut Lead, at: &Judging<'_>) -> Judged {
        let group = lead.group(seen, at)?;
        if group.size < 2 {
            return Ok(Outcome::NotApplicable);
        }
        let (mut behind, mut facts) = (Vec::new(), Vec::new());
        let (most, mut highest) = (at.settings.count(&LAG), 0);
        for row in seen.row()?.below::<ConsumerPeer>() {
            // Members that a saved document leaves out come last, and do not hide those that it shows.
            if !behind.is_empty() && row.get(ConsumerPeer::NAME).is_err() {
                break;
            }
            let (name, lag) =
                (seen.name_of(&row.get(ConsumerPeer::NAME)?), row.get(ConsumerPeer::LAG)?);
            // CONSUMER_001 tells of those that are silent.
            let is_silent = group.silent.iter().any(|silent| silent.name == name);
            if is_silent {
                continue;
            }
            highest = highest.max(lag);
            if lag > most {
                facts.extend(seen.facts(&row, &[ConsumerPeer::LAG.declared()]));
                behind.push((name, lag));
            }
        }
        let reading = Reading::count("replica lag in operations", highest);
        at.measure(seen.subject(), reading.limit("threshold", most));
        let Some((worst, lag)) = behind.iter().max_by_key(|(_, lag)| *lag) else {
            return Ok(Outcome::Ok);
        };
        let names: Vec<_> = behind.iter().map(|(name, _)| name.clone()).collect();
        let passing = names.iter().all(|name| seen.is_excused(name, at));
        let severity = if passing { Severity::Info } else { Severity::Warning };
        let step = Phrase::from("check the CPU load and the disk of ").names(&names);
        let (what, up_to) = if names.len() == 1 {
            ("a lagging replica on ", "")
        } else {
            ("lagging replicas on ", "up to ")
        };
        let by = format!(
            "{} behind (threshold {})",
            quantity(*lag, "operation", "operations"),
            number(most)
        );
        let claim = Claim::new(Verb::HAVE, Phrase::from(what).names(&names), step)
            .run(Command::new("nats server report cpu"))
            .detail(format!("{up_to}{by}"))
            .afterwards(
                Phrase::from("to find the cause, check the CPU load and the disk latency of ")
                    .names(&names),
            );
        let summary =
            format!("the replica on {worst} is {by}; an operation is a delivery or an ack");
        Bad::new(severity, explained(claim, seen, &names), summary)
            .columns(Vec::new())
            .detail("behind", names.iter().map(SmolStr::as_str).collect::<Vec<_>>())
            .detail("lag", *lag)
            .facts(facts)
            .into()
    }
}
