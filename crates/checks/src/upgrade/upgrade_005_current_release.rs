//! `UPGRADE_005`: the release of a server or of its image does not support its configuration.

use nats_hindsight_verdict::configured::{ConfigVerdict, ConfiguredServer, Setup};

use super::affected::{Affected, affected};
use super::members::release_of;
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::releases::Behaviour;
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "UPGRADE_005",
    slug: "setting-unsupported-by-release",
    title: "the release of a server or of its image does not support its configuration",
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::Configuration).role(Role::Advisory),
    page: include_str!("upgrade_005_current_release.md"),
    ..WITHOUT_REPLIES
};

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let mut verdicts = Vec::new();
    for (server, affected) in setup.servers.iter().zip(affected(setup)) {
        let Some(current) = release_of(server, setup.settings.releases()) else { continue };
        let before = verdicts.len();
        for one in affected {
            let Some(severity) = severity(setup, server, &one) else { continue };
            match one.rule.affects(current) {
                Some(true) => {
                    verdicts.push(one.on(current, setup, &server.subject, severity).into());
                }
                Some(false) => {}
                None => verdicts.push(ConfigVerdict::Unknown(server.subject.clone())),
            }
        }
        if verdicts.len() == before {
            verdicts.push(ConfigVerdict::Ok(server.subject.clone()));
        }
    }
    verdicts
}

fn severity(
    setup: &Setup<'_>,
    server: &ConfiguredServer<'_>,
    one: &Affected<'_>,
) -> Option<Severity> {
    if !one.prevents_start() {
        return match one.rule.kind {
            Behaviour::DroppedVariable | Behaviour::PoolSize => Some(Severity::Warning),
            Behaviour::JetstreamFlag => Some(Severity::Info),
            _ => None,
        };
    }
    if server.processes.iter().any(|it| it.has_same_digest == Some(true)) {
        return None;
    }
    match setup.target {
        // UPGRADE_001 reports it.
        Some(target) if one.rule.affects(target) == Some(true) => None,
        // The file was probably prepared for the move.
        Some(_) => Some(Severity::Info),
        None if server.processes.is_empty() => Some(Severity::Critical),
        None => Some(Severity::Warning),
    }
}
