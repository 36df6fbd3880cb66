//! The subjects whose trouble a finding in a configuration can explain.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer};

use super::links::dialed;
use super::listeners::Listener;
use super::reported::is_stale;
use crate::causes::SETTINGS;
use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::report::Subject;

/// States what the findings of a check affect, unless they do so themselves. A file that its server does not run
/// affects nothing, and neither does a comparison with such a file.
pub fn state_effects(
    check: &Check,
    findings: &mut [ConfigFinding],
    servers: &[ConfiguredServer<'_>],
) {
    let mut by_subject: BTreeMap<&Subject, Vec<&ConfiguredServer<'_>>> = BTreeMap::new();
    for server in servers {
        by_subject.entry(&server.subject).or_default().push(server);
    }
    for finding in findings {
        let known = finding.claim.circumstances_mut();
        let trouble = known.trouble.unwrap_or_else(|| check.profile().trouble_of(finding.kind));
        let Some(own) = by_subject.get(&finding.subject) else { continue };
        if !SETTINGS.contains(&trouble) {
            continue;
        }
        let compared =
            known.related_by(Relation::Implicated).filter_map(|it| by_subject.get(it)?.first());
        let is_not_run = compared
            .chain(own.first())
            .any(|server| server.processes.iter().any(|it| is_stale(server.config, it)));
        // Of several files for one server, the finding may be in the one that is not in use.
        let is_ambiguous = own.len() > 1
            && !known.related_by(Relation::Implicated).any(|it| *it == finding.subject);
        if is_not_run || is_ambiguous {
            known.related.retain(|(relation, _)| *relation != Relation::Affects);
        } else if known.related_by(Relation::Affects).next().is_none() {
            known
                .related
                .extend(affected(own[0], trouble).into_iter().map(|it| (Relation::Affects, it)));
        }
    }
}

/// The subjects under which logs and recordings show this trouble of a server.
pub(super) fn affected(server: &ConfiguredServer<'_>, trouble: Trouble) -> Vec<Subject> {
    let mut all = processes(server);
    let has_one = |kind| {
        dialed(server.config)
            .iter()
            .filter(|it| it.kind == kind)
            .map(|it| &it.block.name)
            .collect::<BTreeSet<_>>()
            .len()
            == 1
    };
    match trouble {
        Trouble::RouteSetting => all.extend(all.first().and_then(Subject::cluster)),
        Trouble::GatewaySetting if has_one(Listener::Gateway) => {
            all.extend(all.first().and_then(Subject::cluster));
        }
        Trouble::LeafSetting => all.extend(
            processes(server).iter().map(|it| Subject::LeafNode { leaf: it.short_name().into() }),
        ),
        _ => (),
    }
    all
}

/// A server that never joined its cluster is in no recording, and has only the subject of its file.
pub(super) fn processes(server: &ConfiguredServer<'_>) -> Vec<Subject> {
    if server.processes.is_empty() {
        return vec![server.subject.clone()];
    }
    server.processes.iter().map(|it| it.server.subject.clone()).collect()
}
