//! `SERVER_015`: a server reports unhealthy streams or consumers.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;
use serde_json::{Value, json};

use super::health::{About, FAULTS, Fault, faults};
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, per_cluster, scan};
use crate::logged;
use crate::report::{Sentence, Severity, Subject};
use crate::server::steps::find_in_log;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SERVER_015",
    slug: "stream-recovery-failure",
    title: "a server reports unhealthy streams or consumers",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&LASTING, &YOUNG],
    scan: scan::<StreamRecoveryFailure>()
        .and_logs(logged::health::replicas)
        .finds(Trouble::AssetsUnhealthy),
    page: include_str!("server_015_stream_recovery_failure.md"),
    ..ON_HEALTH
};

pub(crate) static LASTING: Threshold = Threshold::seconds(
    "lasting",
    600,
    "time after which a replica that is not current is a warning",
);

/// Most entries in the details of a finding.
const SHOWN: usize = 50;

struct StreamRecoveryFailure;

/// What the server says of an asset that is broken. Everything else is behind, and catches up.
const BROKEN: [&str; 4] =
    ["could not be recovered", "write error", "node skew", "assignment error"];

/// What the server says of an asset that does not run there: it, its Raft node or its assignment is missing, or
/// nothing applies its log. That is normal while a server starts, and does not catch up by itself afterwards.
const NOT_RUNNING: [&str; 5] = [
    "not found",
    "node missing",
    "stream missing",
    "assignment or group missing",
    "monitor goroutine not running",
];

impl RowCheck for StreamRecoveryFailure {
    type Table = Health;
    /// The first epoch in which something was behind.
    type Past = Option<Timestamp>;
    const COLUMNS: &'static [&'static Declared] = &FAULTS;

    fn judge(server: &Seen<'_, Health>, since: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let faults = faults(server, About::Asset)?;
        let young = at.settings.millis(&YOUNG);
        let is_young = server.context().age_ms.is_some_and(|age| age < young);
        let is_broken = |fault: &Fault| {
            let says = |part: &&str| fault.text.contains(part);
            BROKEN.iter().any(says) || (!is_young && NOT_RUNNING.iter().any(says))
        };
        let (broken, behind): (Vec<Fault>, Vec<Fault>) = faults.into_iter().partition(is_broken);
        if behind.is_empty() {
            *since = None;
        }
        if !broken.is_empty() {
            return bad(broken_claim(&broken), Severity::Critical, "broken", &broken).into();
        }
        if behind.is_empty() {
            return Ok(Outcome::Ok);
        }
        let lasts_ms = millis_between(*since.get_or_insert(at.context.time), at.context.time);
        let lasts = lasts_ms >= at.settings.millis(&LASTING);
        let severity = if lasts { Severity::Warning } else { Severity::Info };
        bad(behind_claim(server, &behind), severity, "behind", &behind).into()
    }
}

/// `stream ORDERS`, or `stream ORDERS and 2 more`. Some errors name nothing.
fn assets(faults: &[Fault]) -> Sentence {
    let named: Vec<&Fault> = faults.iter().filter(|fault| !fault.stream.is_empty()).collect();
    if named.is_empty() {
        return "a stream or consumer".into();
    }
    Sentence::default().list(&named, 1, |all, fault| match fault.consumer.as_str() {
        "" => all.text("stream ").name(&fault.stream),
        consumer => all.text("consumer ").consumer(&fault.stream, consumer),
    })
}

fn broken_claim(faults: &[Fault]) -> Claim {
    let (verb, what) = if faults.iter().all(|fault| fault.text.contains(BROKEN[0])) {
        (Verb::state("could not", "could not", "could not"), "recover ")
    } else {
        (Verb::state("cannot", "cannot", "could not"), "run ")
    };
    let step = Phrase::from("read the health check errors of ")
        .subject()
        .text(", and check store_dir for free space and I/O errors");
    Claim::new(verb, Phrase::from(what).sentence(&assets(faults)), step)
        .run(Command::new("nats server report health --host={server}"))
        .then(
            "fix the cause and restart the server, which empties its R1 memory streams; if the \
             only replica is damaged, restore a backup, which lacks the newer messages",
        )
        .together(format!("{what}streams or consumers"))
        .afterwards(
            Phrase::from("to find the cause, read what ")
                .subject()
                .text(" logged about ")
                .sentence(&assets(faults)),
        )
}

/// A replica cannot catch up while storage is full or its group lacks quorum, and has to after a restart.
fn behind_claim(server: &Seen<'_, Health>, faults: &[Fault]) -> Claim {
    let step = Phrase::from("check whether the replicas on ").subject().text(" are catching up");
    let claim = Claim::new(Verb::BE, Phrase::from("behind on ").sentence(&assets(faults)), step)
        .run(Command::new("nats server report health --host={server}"))
        .together("behind on streams or consumers")
        .afterwards(find_in_log("Catchup for stream"))
        .related(Relation::LimitedBy, [Subject::clone(server.subject())]);
    let claim = faults.iter().take(SHOWN).fold(claim, |claim, fault| cause(claim, server, fault));
    let lost: Vec<Subject> = per_cluster(server, (), |all, ()| {
        all.iter().filter(|one| !one.answered()).map(|one| Subject::clone(one.subject())).collect()
    });
    let lost = lost.into_iter().filter(|other| *other != **server.subject());
    server.restart_explains(claim.related(Relation::MissingPeer, lost))
}

fn bad(claim: Claim, severity: Severity, kind: &'static str, faults: &[Fault]) -> Bad {
    let first = &faults[0];
    let row = |fault: &Fault| {
        json!({
            "account": fault.account, "stream": fault.stream, "consumer": fault.consumer,
            "error": fault.text,
        })
    };
    let rows: Vec<Value> = faults.iter().take(SHOWN).map(row).collect();
    Bad::new(severity, claim, first.text.as_str())
        .kind(kind)
        .columns(Vec::new())
        .detail("number", faults.len())
        .detail("assets", rows)
        .facts(faults.iter().take(SHOWN).flat_map(|fault| fault.facts.clone()))
}

/// A stream or consumer without quorum is the outage itself, and this is one of its signs.
fn cause(claim: Claim, server: &Seen<'_, Health>, fault: &Fault) -> Claim {
    let (account, account_id) = (fault.account.clone(), fault.account.clone());
    let domain = server.context().domain.clone();
    let cluster = server.context().cluster.clone();
    let (stream, consumer) = (fault.stream.clone(), fault.consumer.clone());
    if consumer.is_empty() {
        let stream = Subject::Stream { account, account_id, domain, cluster, stream };
        return claim.related(Relation::Hosts, [stream]);
    }
    let consumer = Subject::Consumer { account, account_id, domain, cluster, stream, consumer };
    claim.related(Relation::Hosts, [consumer])
}
