//! `SERVER_014`: the JetStream of a server does not work.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;

use super::health::{About, FAULTS, faults};
use crate::check::Check;
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, neighbours, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_014",
    slug: "jetstream-subsystem-unhealthy",
    title: "the JetStream of a server does not work",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&YOUNG],
    scan: scan::<JetstreamSubsystemUnhealthy>(),
    page: include_str!("server_014_jetstream_subsystem_unhealthy.md"),
    ..ON_HEALTH
};

struct JetstreamSubsystemUnhealthy;

/// What a text of the server means: a part of it, a word for it, what to say of the server, and whether an
/// election or a start explains it. The first one that fits counts.
const KINDS: [(&str, &str, &str, bool); 7] = [
    ("write error", "write_error", "a disk that JetStream cannot write to", false),
    ("apply error", "apply_error", "JetStream with a damaged state", false),
    ("not enabled", "off", "JetStream switched off", false),
    ("recovering", "recovering", "JetStream that still starts", true),
    ("not established", "no_leader", "JetStream without a meta leader", true),
    ("not current", "behind", "JetStream behind its meta leader", true),
    ("", "other", "JetStream that does not work", false),
];

impl RowCheck for JetstreamSubsystemUnhealthy {
    type Table = Health;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &FAULTS;

    fn judge(server: &Seen<'_, Health>, (): &mut (), at: &Judging<'_>) -> Judged {
        let faults = faults(server, About::JetStream)?;
        let Some(fault) = faults.first() else { return Ok(Outcome::Ok) };
        let fits = |(part, ..): &&(&str, _, _, _)| fault.text.contains(part);
        let Some(&(_, kind, what, may_pass)) = KINDS.iter().find(fits) else {
            return Ok(Outcome::Ok);
        };
        let step = Phrase::from("look in the log of ").subject().text(" for errors of JetStream");
        let group = Subject::MetaGroup { domain: server.context().domain.clone() };
        let claim = Claim::new(Verb::HAVE, what, step)
            .explained_by("META_006", group.clone())
            .explained_by("META_002", group);
        let is_young = |one: &Seen<'_, Health>| {
            one.context().age_ms.is_some_and(|age| age < at.settings.millis(&YOUNG))
        };
        let passes = may_pass && (is_young(server) || neighbours(server).any(|one| is_young(&one)));
        let claim = if passes { server.restart_explains(claim) } else { claim };
        let bad = Bad::new(Severity::Critical, claim, fault.text.as_str())
            .kind(kind)
            .columns(Vec::new())
            .detail("error", fault.text.as_str())
            .facts(fault.facts.clone());
        if passes { bad.milder().into() } else { bad.into() }
    }
}
