//! `SERVER_014`: JetStream is unhealthy on a server.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;

use super::health::{About, FAULTS, faults};
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, per_cluster, scan};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::server::steps::{find_in_log, search_log};
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_014",
    slug: "jetstream-subsystem-unhealthy",
    title: "JetStream is unhealthy on a server",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&YOUNG],
    scan: scan::<JetstreamSubsystemUnhealthy>()
        .and_logs(logged::health::jetstream)
        .finds(Trouble::JetstreamUnhealthy)
        .or_by_kind(&[("no_leader", Trouble::NoMetaLeader), ("behind", Trouble::NoMetaLeader)]),
    page: include_str!("server_014_jetstream_subsystem_unhealthy.md"),
    ..ON_HEALTH
};

struct JetstreamSubsystemUnhealthy;

/// What an error of the health check means.
struct Kind {
    /// A part of its text.
    part: &'static str,
    name: &'static str,
    says: (Verb, &'static str),
    /// Whether an election or a start explains it.
    may_pass: bool,
}

const CANNOT: Verb = Verb::state("cannot", "cannot", "could not");

/// The first one that fits counts.
const KINDS: [Kind; 7] = [
    Kind {
        part: "write error",
        name: "write_error",
        says: (CANNOT, "write to its JetStream store"),
        may_pass: false,
    },
    Kind {
        part: "apply error",
        name: "apply_error",
        says: (CANNOT, "apply the JetStream meta log"),
        may_pass: false,
    },
    Kind {
        part: "not enabled",
        name: "off",
        says: (Verb::HAVE, "JetStream disabled"),
        may_pass: false,
    },
    Kind {
        part: "recovering",
        name: "recovering",
        says: (Verb::BE, "still recovering JetStream"),
        may_pass: true,
    },
    Kind {
        part: "not established",
        name: "no_leader",
        says: (Verb::state("sees", "see", "saw"), "no meta leader"),
        may_pass: true,
    },
    Kind {
        part: "not current",
        name: "behind",
        says: (Verb::BE, "not current with the meta leader"),
        may_pass: true,
    },
    Kind {
        part: "",
        name: "other",
        says: (Verb::state("fails", "fail", "failed"), "the JetStream health check"),
        may_pass: false,
    },
];

impl RowCheck for JetstreamSubsystemUnhealthy {
    type Table = Health;
    /// The last epoch in which JetStream was healthy.
    type Past = Option<Timestamp>;
    const COLUMNS: &'static [&'static Declared] = &FAULTS;

    fn judge(server: &Seen<'_, Health>, healthy: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let faults = faults(server, About::JetStream)?;
        let Some(fault) = faults.first() else {
            *healthy = Some(at.context.time);
            return Ok(Outcome::Ok);
        };
        let Some(kind) = KINDS.iter().find(|kind| fault.text.contains(kind.part)) else {
            return Ok(Outcome::Ok);
        };
        let claim = if kind.may_pass {
            of_meta_group(server, kind)
        } else {
            of_server(server, kind, &fault.text)
        };
        let youngest_ms = per_cluster(server, (), |all, ()| {
            all.iter().filter_map(|one| one.context().age_ms).min()
        });
        let passes =
            kind.may_pass && youngest_ms.is_some_and(|age| age < at.settings.millis(&YOUNG));
        let claim = if passes { server.restart_explains(claim) } else { claim };
        let bad = Bad::new(Severity::Critical, claim, fault.text.as_str())
            .kind(kind.name)
            .columns(Vec::new())
            .detail("error", fault.text.as_str())
            .facts(fault.facts.clone());
        // One failed health check among healthy peers may have met a change that was just being applied.
        let is_first = kind.name == "behind"
            && healthy.is_some()
            && *healthy == at.context.previous
            && has_healthy_peers(server);
        if passes || is_first { bad.milder().into() } else { bad.into() }
    }
}

/// Whether a server with a fault is the only one of its cluster that is not healthy.
fn has_healthy_peers(server: &Seen<'_, Health>) -> bool {
    per_cluster(server, (), |all, ()| {
        let healthy =
            all.iter().filter(|one| faults(one, About::JetStream).is_ok_and(|it| it.is_empty()));
        all.len() > 1 && healthy.count() == all.len() - 1
    })
}

/// The server works, but waits for the meta group.
fn of_meta_group(server: &Seen<'_, Health>, kind: &Kind) -> Claim {
    let step = Phrase::from("check that the meta group has a leader, and that it lists ")
        .subject()
        .text(" as current");
    let group = Subject::MetaGroup { domain: server.context().domain.clone() };
    Claim::new(kind.says.0, kind.says.1, step)
        .run(Command::new("nats server report jetstream"))
        .afterwards(find_in_log("metadata leader"))
        .related(Relation::MetaGroup, [group.clone()])
}

/// JetStream failed on this server. Full storage disables it and makes writes fail.
fn of_server(server: &Seen<'_, Health>, kind: &Kind, error: &str) -> Claim {
    let step = Phrase::from("check the disk and store_dir of ")
        .subject()
        .text(" for free space and I/O errors");
    let logged = if kind.name == "off" { "will be DISABLED" } else { "[ERR]" };
    let may_be_full = matches!(kind.name, "off" | "write_error");
    Claim::new(kind.says.0, kind.says.1, step)
        .run(Command::new("nats server report health --host={server}"))
        .then(search_log(logged))
        .at_that_time()
        .detail(Phrase::default().name(error))
        .afterwards(find_in_log(logged))
        .related(Relation::LimitedBy, may_be_full.then(|| Subject::clone(server.subject())))
}
