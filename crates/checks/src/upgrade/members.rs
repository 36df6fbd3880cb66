//! The servers that a move concerns, and the releases that they run today.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::Value;
use nats_hindsight_model::platform::Workload;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_verdict::configured::{ConfigFinding, ConfiguredServer, Setup};

use super::evidence;
use crate::kit::{Entries, Seen};
use crate::releases::{Release, Releases};
use crate::report::Subject;

/// A running server, or the configuration or workload of one.
pub(super) struct Member<'a> {
    pub(super) subject: Subject,
    pub(super) release: Option<Release>,
    /// Its replies in the last epoch.
    pub(super) seen: Option<Seen<'a, Server>>,
    pub(super) may_have_jetstream: bool,
}

impl Member<'_> {
    /// Adds the release that it runs to a finding.
    pub(super) fn cited_in(&self, mut found: ConfigFinding) -> ConfigFinding {
        let facts = self.seen.iter().flat_map(|it| it.told_facts(&[server::VERSION.declared()]));
        found.evidence.extend(facts.map(evidence));
        found.detail("from", self.release.map(|it| it.to_string()))
    }
}

pub(super) fn replies(setup: &Setup<'_>) -> Option<Entries<Server>> {
    setup.view.as_ref().map(Entries::of)
}

/// The check has to declare the columns `version` and `jetstream` of servers.
pub(super) fn members<'a>(
    setup: &Setup<'_>,
    replies: Option<&'a Entries<Server>>,
) -> Vec<Member<'a>> {
    let data = setup.settings.releases();
    let mut replies: BTreeMap<&Subject, _> =
        replies.into_iter().flat_map(Entries::iter).map(|it| (&**it.subject(), it)).collect();
    let unseen =
        |subject, release| Member { subject, release, seen: None, may_have_jetstream: true };
    let mut of_files = BTreeMap::new();
    for server in setup.servers {
        let release = release_of(server, data);
        of_files.extend(server.processes.iter().map(|it| (&it.server.subject, release)));
    }
    let mut all = Vec::new();
    for server in setup.running {
        let seen = replies.remove(&server.subject);
        all.push(Member {
            subject: server.subject.clone(),
            release: match &server.version {
                Some(version) => Release::of(version),
                None => of_files.get(&server.subject).copied().flatten(),
            },
            may_have_jetstream: seen.as_ref().is_none_or(|it| it.has_jetstream().unwrap_or(true)),
            seen,
        });
    }
    // The rest are servers that only their peers name.
    all.extend(replies.into_keys().map(|subject| unseen(subject.clone(), None)));
    for server in setup.servers {
        let release = release_of(server, data);
        if server.processes.is_empty() && (release.is_some() || setup.running.is_empty()) {
            let config = server.config;
            let is_off =
                config.settings.get("jetstream").is_none_or(|it| it.value == Value::Switch(false));
            let may_have_jetstream = !(is_off && config.is_whole() && config.has_command_line);
            all.push(Member { may_have_jetstream, ..unseen(server.subject.clone(), release) });
        }
    }
    if all.iter().all(|it| it.release.is_none()) {
        let workloads = setup.settings.workloads().into_iter().flat_map(|it| &it.workloads);
        for workload in workloads.filter(|it| it.services.is_empty() || !it.servers.is_empty()) {
            all.push(unseen(
                Subject::Workload { workload: workload.full_name().into() },
                oldest_image(workload, data),
            ));
        }
    }
    all
}

/// The oldest release that runs a configuration, or else that of its image.
pub(super) fn release_of(server: &ConfiguredServer<'_>, data: &Releases) -> Option<Release> {
    let running = server.processes.iter().filter_map(|it| Release::of(it.server.version.as_ref()?));
    running.min().or_else(|| release_in_tag(server.version()?, data))
}

fn oldest_image(workload: &Workload, data: &Releases) -> Option<Release> {
    let containers = workload.pods.iter().filter_map(|pod| workload.main(pod));
    containers
        .filter_map(|it| release_in_tag(it.image.split('@').next()?.rsplit_once(':')?.1, data))
        .min()
}

/// `2.12-alpine` stands for the newest patch of its line. `latest` may have been pulled at any time.
fn release_in_tag(tag: &str, data: &Releases) -> Option<Release> {
    match tag.split('-').next()? {
        "latest" => None,
        version => Release::of(version).or_else(|| data.resolve(version).ok()),
    }
}
