//! `UPGRADE_001`: another release refuses a setting or a name, or treats it differently.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::Setting;
use nats_hindsight_verdict::configured::{
    ConfigFinding, ConfigVerdict, ConfiguredServer, RunningServer, Setup,
};

use super::affected::{Affected, affected};
use super::members::release_of;
use super::wording::WOULD;
use super::{blocking, finding};
use crate::check::{Check, Scan};
use crate::internal::{Role, Trouble};
use crate::kit::WITHOUT_REPLIES;
use crate::releases::{Behaviour, Release, Releases};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Phrase};

pub(super) static CHECK: Check = Check {
    code: "UPGRADE_001",
    slug: "setting-changes-with-release",
    title: "another release refuses a setting or a name, or treats it differently",
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::Release).role(Role::Advisory),
    page: include_str!("upgrade_001_settings.md"),
    ..WITHOUT_REPLIES
};

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let servers = setup.servers.iter().zip(affected(setup));
    let Some(target) = setup.target else {
        return servers.flat_map(|(server, all)| on_later_releases(setup, server, all)).collect();
    };
    let mut verdicts: Vec<_> =
        servers.flat_map(|(server, all)| on_target(setup, server, all, target)).collect();
    let files: BTreeMap<_, _> = setup
        .servers
        .iter()
        .flat_map(|it| {
            it.processes.iter().map(|process| (&process.server.subject, &it.config.settings))
        })
        .collect();
    for server in setup.running {
        let file = files.get(&server.subject).copied();
        verdicts.extend(refused_names(setup, server, file, target).map(ConfigVerdict::from));
        if file.is_none() {
            verdicts.push(ConfigVerdict::Unknown(server.subject.clone()));
        }
    }
    blocking(verdicts)
}

fn on_target(
    setup: &Setup<'_>,
    server: &ConfiguredServer<'_>,
    all: Vec<Affected<'_>>,
    target: Release,
) -> Vec<ConfigVerdict> {
    let (data, subject) = (setup.settings.releases(), &server.subject);
    let current = release_of(server, data);
    let is_proven = server.processes.iter().any(|it| it.has_same_digest == Some(true));
    let mut is_known = (server.config.is_whole() || is_proven) && data.knows_settings_of(target);
    let mut verdicts = Vec::new();
    for one in all {
        let today = current.and_then(|release| one.rule.affects(release));
        // What ends one of these two begins the other.
        let is_login =
            matches!(one.rule.kind, Behaviour::LeafWithoutLogin | Behaviour::OpenLeafPort);
        match one.rule.affects(target) {
            Some(true) => verdicts.extend(
                severity(&one, today)
                    .map(|severity| one.on(target, setup, subject, severity).into()),
            ),
            Some(false) if today == Some(true) && !one.prevents_start() && !is_login => {
                verdicts.push(one.ended_by(target, setup, subject).into());
            }
            Some(false) => {}
            None => is_known = false,
        }
    }
    if !is_known {
        verdicts.push(ConfigVerdict::Unknown(subject.clone()));
    } else if verdicts.is_empty() {
        verdicts.push(ConfigVerdict::Ok(subject.clone()));
    }
    verdicts
}

/// For a behaviour of the target. `today` says whether the server's own release has it too.
fn severity(one: &Affected<'_>, today: Option<bool>) -> Option<Severity> {
    match (one.rule.kind, today) {
        _ if one.prevents_start() => Some(Severity::Warning),
        (_, Some(true)) | (Behaviour::StoreLimits, None) => None,
        (Behaviour::StoreLimits, _) => Some(Severity::Info),
        _ => Some(Severity::Warning),
    }
}

fn on_later_releases(
    setup: &Setup<'_>,
    server: &ConfiguredServer<'_>,
    all: Vec<Affected<'_>>,
) -> Vec<ConfigVerdict> {
    let data = setup.settings.releases();
    let current = release_of(server, data);
    let mut verdicts = Vec::new();
    for one in all {
        let release = match current {
            Some(current) => first_after(&one, current, data),
            None => worth_knowing(&one, data),
        };
        verdicts
            .extend(release.map(|it| one.on(it, setup, &server.subject, Severity::Info).into()));
    }
    if verdicts.is_empty() {
        verdicts.push(ConfigVerdict::Ok(server.subject.clone()));
    }
    verdicts
}

/// The first later release that has a behaviour which the current one lacks.
fn first_after(one: &Affected<'_>, current: Release, data: &Releases) -> Option<Release> {
    if one.rule.affects(current)? {
        return None;
    }
    let starts = data.lines_after(current).map(|line| Release(line.latest.0, line.latest.1, 0));
    starts
        .chain([one.rule.from])
        .filter(|it| *it > current && one.rule.affects(*it) == Some(true))
        .min()
}

/// Without a known release, a file that merely needs a recent one is healthy.
fn worth_knowing(one: &Affected<'_>, data: &Releases) -> Option<Release> {
    if one.rule.kind == Behaviour::NumberLikeString {
        return data
            .lines
            .iter()
            .map(|line| line.latest)
            .rfind(|it| one.rule.affects(*it) == Some(true));
    }
    (one.rule.from != Release::default() && !one.lacks_leaf_nodes()).then_some(one.rule.from)
}

/// The names in replies and logs, unless the server's file sets them.
fn refused_names(
    setup: &Setup<'_>,
    server: &RunningServer,
    file: Option<&Setting>,
    target: Release,
) -> Option<ConfigFinding> {
    let mut rules = setup.settings.releases().setting_rules().iter();
    let rule =
        rules.find(|it| it.kind == Behaviour::NameWithSpace && it.affects(target) == Some(true))?;
    // Without a version, the name may be that of a log file.
    server.version.as_ref()?;
    let (mut keys, mut names) = (Vec::new(), Vec::new());
    for (key, name) in [
        ("cluster.name", server.cluster.as_deref().unwrap_or_default()),
        ("server_name", &server.name),
    ] {
        if name.contains(' ')
            && !Subject::is_stand_in(name)
            && file.and_then(|it| it.get(key)?.text()).is_none()
        {
            keys.push(key);
            names.push(name);
        }
    }
    if keys.is_empty() {
        return None;
    }
    let what =
        Phrase::from(format!("not start on {target}, which refuses the space in ")).names(&keys);
    let step = Phrase::from("remove the space from ").names(&keys).text(" of ").subject();
    let mut claim = Claim::new(WOULD, what, step).detail(Phrase::default().names(&names));
    if let Some(remedy) = &rule.remedy {
        claim = claim.then(remedy.as_str());
    }
    let found = finding(setup, &server.subject, "name_with_space", Severity::Warning, claim);
    Some(found.key(keys.join(" ")).detail("settings", keys).detail("release", target.to_string()))
}
