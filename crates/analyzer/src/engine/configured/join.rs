//! Decides which running servers each configuration belongs to.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::{DigestStyle, Form, ServerConfig, Setting};
use nats_hindsight_verdict::configured::{ConfiguredServer, Process, RunningServer};
use smol_str::SmolStr;

use crate::report::Subject;

/// Most files with a variable as `server_name` that are tried for a server, in its cluster and in the whole input.
/// Their digests depend on the name, so they cannot be looked up.
const MAX_TEMPLATES: usize = 64;

/// By digest, else by name, else by a listen address that is unique on both sides.
pub(super) fn join<'a>(
    configs: &'a [ServerConfig],
    running: &'a [RunningServer],
    is_only_system: bool,
) -> Vec<ConfiguredServer<'a>> {
    let mut all: Vec<_> = configs.iter().map(unjoined).collect();
    let index = Index::of(configs);
    let mut listeners: BTreeMap<_, usize> = BTreeMap::new();
    for server in running {
        *listeners.entry(&server.address).or_default() += 1;
    }
    let is_alone = is_only_system && running.len() == 1 && configs.len() == 1;
    for server in running {
        let is_proven = |at: &usize| has_same_digest(&configs[*at], server) == Some(true);
        let address = server.address.clone().filter(|_| listeners[&server.address] == 1);
        // Servers that get their names from a flag may share one file.
        let known = only(index.named(server).filter(is_proven))
            .or_else(|| index.digests.get(server.digest.as_ref()?).copied())
            .or_else(|| index.templates(server).find(is_proven))
            .or_else(|| only(index.named(server)))
            .or_else(|| only(index.fitting(&Key::Address(address?), server)));
        if let Some(at) = known.or_else(|| (is_alone && may_be(&configs[0], server)).then_some(0)) {
            all[at].processes.push(Process {
                server,
                has_same_digest: has_same_digest(&configs[at], server),
                is_assumed: known.is_none(),
            });
        }
    }
    for server in &mut all {
        if let [only] = server.processes[..] {
            server.subject = only.server.subject.clone();
        }
    }
    all
}

/// What a configuration can be found by, besides its digest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Name(SmolStr),
    Workload(SmolStr),
    Address(SmolStr),
    Template,
}

/// The positions of the configurations.
struct Index<'a> {
    configs: &'a [ServerConfig],
    digests: BTreeMap<SmolStr, usize>,
    /// By key and cluster name, which may be empty. The servers of many clusters can have the same names.
    keys: BTreeMap<Key, BTreeMap<&'a str, Vec<usize>>>,
}

impl<'a> Index<'a> {
    fn of(configs: &'a [ServerConfig]) -> Self {
        let mut index = Self { configs, digests: BTreeMap::new(), keys: BTreeMap::new() };
        for (at, config) in configs.iter().enumerate() {
            for digest in digests(config, "") {
                index.digests.entry(digest).or_insert(at);
            }
            let template =
                config.digest.as_ref().filter(|it| it.needs_name()).map(|_| Key::Template);
            let cluster = text(config, "cluster.name").map_or("", SmolStr::as_str);
            for key in [name(config), address(config), template].into_iter().flatten() {
                index.keys.entry(key).or_default().entry(cluster).or_default().push(at);
            }
        }
        index
    }

    /// Those with a key that no name of the server contradicts.
    fn fitting<'s>(
        &'s self,
        key: &Key,
        server: &'s RunningServer,
    ) -> impl Iterator<Item = usize> + use<'s, 'a> {
        let clusters = self.keys.get(key);
        let own = server
            .cluster
            .iter()
            .filter(|it| !it.is_empty())
            .flat_map(|it| [it.as_str(), ""])
            .filter_map(move |it| clusters?.get(it));
        let any =
            clusters.filter(|_| server.cluster.is_none()).into_iter().flat_map(BTreeMap::values);
        own.chain(any).flatten().copied().filter(|at| may_be(&self.configs[*at], server))
    }

    fn named<'s>(&'s self, server: &'s RunningServer) -> impl Iterator<Item = usize> {
        let pod =
            server.name.rsplit_once('-').filter(|(_, ordinal)| ordinal.parse::<u32>().is_ok());
        let workload = pod.map(|(workload, _)| Key::Workload(workload.into()));
        workload
            .into_iter()
            .chain([Key::Name(server.name.clone())])
            .flat_map(|key| self.fitting(&key, server))
    }

    /// A flag may override the cluster name of a file, so those of other clusters are tried too.
    fn templates<'s>(&'s self, server: &'s RunningServer) -> impl Iterator<Item = usize> {
        let all = self.keys.get(&Key::Template).into_iter().flat_map(BTreeMap::values).flatten();
        self.fitting(&Key::Template, server)
            .take(MAX_TEMPLATES)
            .chain(all.copied().take(MAX_TEMPLATES))
    }
}

fn only(mut all: impl Iterator<Item = usize>) -> Option<usize> {
    all.next().filter(|_| all.next().is_none())
}

fn has_same_digest(config: &ServerConfig, server: &RunningServer) -> Option<bool> {
    let reported = server.digest.as_ref()?;
    let own = digests(config, &server.name);
    (!own.is_empty()).then(|| own.contains(reported))
}

fn unjoined(config: &ServerConfig) -> ConfiguredServer<'_> {
    let cluster = text(config, "cluster.name").unwrap_or(&config.label).clone();
    ConfiguredServer {
        config,
        subject: Subject::Server { cluster, server: config.label.clone() },
        processes: Vec::new(),
    }
}

/// Releases differ in whether variables count, and either digest proves the file.
fn digests(config: &ServerConfig, name: &str) -> Vec<SmolStr> {
    if !config.redacted_digests.is_empty() {
        return config.redacted_digests.clone();
    }
    let styles = [DigestStyle::WithVariables, DigestStyle::WithoutVariables];
    config
        .digest
        .iter()
        .flat_map(|source| {
            styles.map(|style| source.digest(name, style).trim_start_matches("sha256:").into())
        })
        .collect()
}

fn text<'a>(config: &'a ServerConfig, key: &str) -> Option<&'a SmolStr> {
    config.settings.get(key)?.text()
}

/// Whether no name contradicts. A log without a banner has neither a version nor the real name of its server.
fn may_be(config: &ServerConfig, server: &RunningServer) -> bool {
    text(config, "cluster.name")
        .zip(server.cluster.as_ref())
        .is_none_or(|(own, other)| own == other)
        && (server.version.is_none()
            || text(config, "server_name").is_none_or(|name| *name == server.name))
}

fn name(config: &ServerConfig) -> Option<Key> {
    let is_workload = matches!(config.form, Form::Kubernetes | Form::HelmValues);
    let own = text(config, "server_name").cloned().map(Key::Name);
    own.or_else(|| is_workload.then(|| Key::Workload(config.label.clone())))
}

/// The default address identifies no server.
fn address(config: &ServerConfig) -> Option<Key> {
    let host = text(config, "host").map_or("0.0.0.0", SmolStr::as_str);
    let port = config.settings.get("port").and_then(Setting::number)?;
    ((host, port) != ("0.0.0.0", 4222)).then(|| Key::Address(format!("{host}:{port}").into()))
}
