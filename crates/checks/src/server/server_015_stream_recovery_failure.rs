//! `SERVER_015`: a server has streams or consumers that do not work there.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;
use serde_json::{Value, json};

use super::health::{About, FAULTS, Fault, faults};
use crate::check::Check;
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, neighbours, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SERVER_015",
    slug: "stream-recovery-failure",
    title: "a server has streams or consumers that do not work there",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&LASTING, &YOUNG],
    scan: scan::<StreamRecoveryFailure>(),
    page: include_str!("server_015_stream_recovery_failure.md"),
    ..ON_HEALTH
};

static LASTING: Threshold =
    Threshold::seconds("lasting", 600, "streams that catch up for longer are a warning");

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
            let what = "streams that do not work there";
            return bad(server, Severity::Critical, ("broken", what), &broken).into();
        }
        if behind.is_empty() {
            return Ok(Outcome::Ok);
        }
        let lasts_ms = millis_between(*since.get_or_insert(at.context.time), at.context.time);
        let lasts = lasts_ms >= at.settings.millis(&LASTING);
        let severity = if lasts { Severity::Warning } else { Severity::Info };
        bad(server, severity, ("behind", "streams that catch up"), &behind).into()
    }
}

fn bad(
    server: &Seen<'_, Health>,
    severity: Severity,
    (kind, what): (&'static str, &'static str),
    faults: &[Fault],
) -> Bad {
    let first = &faults[0];
    let name = if first.consumer.is_empty() { &first.stream } else { &first.consumer };
    let more =
        if faults.len() > 1 { format!(" and {} more", faults.len() - 1) } else { String::new() };
    let step = Phrase::from("look at the disk and the log of ").subject();
    let claim = Claim::new(Verb::HAVE, what, step).detail(Phrase::default().name(name).text(&more));
    let claim = faults.iter().take(SHOWN).fold(claim, |claim, fault| cause(claim, server, fault));
    let claim = neighbours(server).filter(|other| !other.answered()).fold(claim, |claim, other| {
        claim.explained_by("HINT_001", Subject::clone(other.subject()))
    });
    let claim = if kind == "behind" { server.restart_explains(claim) } else { claim };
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
        return claim.explained_by("JETSTREAM_008", stream);
    }
    let consumer = Subject::Consumer { account, account_id, domain, cluster, stream, consumer };
    claim.explained_by("CONSUMER_003", consumer)
}
