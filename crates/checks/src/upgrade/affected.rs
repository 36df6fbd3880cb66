//! Finds the settings of a server that a rule of the release data is about.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{FlawKind, Origin, Secret, ServerConfig, Setting, Value};
use nats_hindsight_verdict::configured::{ReleaseMatch, Setup, evidence, shown};

use super::leaf_login;
use crate::configured::links::{Dialed, Topology};
use crate::configured::listeners::Listener;
use crate::releases::{Behaviour, SettingRule};
use crate::report::Evidence;

const DEFAULT_POOL_SIZE: i64 = 3;
/// Most lines that a finding cites.
const CITED: usize = 50;

/// The lines of one configuration that a rule is about. There is at least one.
pub(super) struct Affected<'a> {
    pub(super) rule: &'a SettingRule,
    pub(super) lines: &'a [Evidence],
}

/// One list for each of `Setup::servers`.
pub(super) fn affected<'a>(setup: &Setup<'a>) -> Vec<Vec<Affected<'a>>> {
    let rules = setup.settings.releases().setting_rules();
    let with_rule = |it: &'a ReleaseMatch| Affected { rule: &rules[it.rule], lines: &it.lines };
    let all = setup.release_matches.get_or_init(|| matches(setup, rules));
    all.iter().map(|of_server| of_server.iter().map(with_rule).collect()).collect()
}

fn matches(setup: &Setup<'_>, rules: &[SettingRule]) -> Vec<Vec<ReleaseMatch>> {
    let peers = Peers::of(Topology::of(setup.servers));
    let of_server = |at: usize| {
        let rows = setup.servers[at].config.settings.rows();
        (0..rules.len())
            .map(|rule| ReleaseMatch { rule, lines: lines(&peers, at, &rows, &rules[rule]) })
            .filter(|it| !it.lines.is_empty())
            .collect()
    };
    (0..setup.servers.len()).map(of_server).collect()
}

/// What rules need to know of the other servers.
struct Peers<'a> {
    topology: Topology<'a>,
    /// By cluster.
    pool_sizes: BTreeMap<usize, BTreeSet<i64>>,
    /// For each server, the URLs of the leafnode remotes that lead to it.
    remotes: Vec<Vec<Dialed<'a>>>,
}

impl<'a> Peers<'a> {
    fn of(topology: Topology<'a>) -> Self {
        let mut pool_sizes: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for (server, cluster) in topology.servers.iter().zip(&topology.cluster_of) {
            pool_sizes.entry(*cluster).or_default().extend(pool_size(server.config));
        }
        let mut remotes = vec![Vec::new(); topology.servers.len()];
        for link in &topology.links {
            if link.dialed.kind == Listener::Leaf && link.has_right_port() {
                remotes[link.to].push(link.dialed);
            }
        }
        Self { topology, pool_sizes, remotes }
    }

    fn different_pool_size(&self, at: usize) -> Option<&'a Setting> {
        let config = self.topology.servers[at].config;
        let differs =
            pool_size(config).is_some() && self.pool_sizes[&self.topology.cluster_of[at]].len() > 1;
        config.settings.get("cluster.pool_size").filter(|_| differs)
    }
}

fn lines(peers: &Peers<'_>, at: usize, rows: &[&Setting], rule: &SettingRule) -> Vec<Evidence> {
    let (config, rows) = (peers.topology.servers[at].config, rows.iter().copied());
    let listed = rows.clone().filter(|it| rule.lists(&it.key));
    let has_listed_value =
        |it: &&Setting| matches!(&it.value, Value::Word(word) if rule.lists(word));
    // A server accepts any key that is used as a variable.
    let is_variable = |it: &Setting| {
        config.flaws.iter().any(|flaw| flaw.kind == FlawKind::UsedAsVariable && flaw.key == it.key)
    };
    let settings: Vec<&Setting> = match rule.kind {
        Behaviour::UnknownKey => listed.filter(|it| !is_variable(it)).collect(),
        Behaviour::UnknownValue => rows.filter(has_listed_value).collect(),
        Behaviour::InsecureCipher => {
            let strict = rows.filter(|tls| {
                tls.get("allow_insecure_cipher_suites")
                    .is_none_or(|it| it.value == Value::Switch(false))
            });
            strict.flat_map(|tls| tls.list("cipher_suites")).filter(has_listed_value).collect()
        }
        Behaviour::NameWithSpace => {
            listed.filter(|it| it.text().is_some_and(|name| name.contains(' '))).collect()
        }
        Behaviour::DuplicateRemote => duplicate_remotes(config),
        Behaviour::NumberLikeString => {
            return flaws(config, &FlawKind::NumberLikeString, "not quoted");
        }
        Behaviour::DroppedVariable => {
            return flaws(config, &FlawKind::UsedAsVariable, "used as a variable");
        }
        Behaviour::LeafWithoutLogin => leaf_login::lines(config, &peers.remotes[at]),
        Behaviour::OpenLeafPort => leaf_login::port_without_login(config).into_iter().collect(),
        Behaviour::PoolSize => peers.different_pool_size(at).into_iter().collect(),
        Behaviour::JetstreamFlag => jetstream_flag(config).into_iter().collect(),
        Behaviour::StoreLimits => listed.collect(),
    };
    settings
        .iter()
        .take(CITED)
        .map(|it| evidence(&it.key, shown(&it.value).into(), &it.place))
        .collect()
}

fn flaws(config: &ServerConfig, kind: &FlawKind, value: &str) -> Vec<Evidence> {
    let flaws = config.flaws.iter().filter(|it| it.kind == *kind).take(CITED);
    flaws
        .map(|it| {
            evidence(
                if it.key.is_empty() { "a variable" } else { &it.key },
                value.into(),
                &it.place,
            )
        })
        .collect()
}

fn duplicate_remotes(config: &ServerConfig) -> Vec<&Setting> {
    let is_comparable = |value: &&Value| match value {
        Value::Url(url) => ![url.user, url.password].contains(&Some(Secret::Unknown)),
        other => {
            !matches!(other, Value::Unknown | Value::Withheld | Value::Secret(Secret::Unknown))
        }
    };
    let global = Value::Name("$G".into());
    let (mut known, mut duplicates) = (BTreeSet::new(), Vec::new());
    for remote in config.settings.list("leafnodes.remotes") {
        // The server identifies a remote by its URLs in their order, its account and its credentials.
        let urls = remote.list("urls");
        let parts = urls.iter().chain(remote.get("credentials")).chain(remote.get("nkey"));
        let account = remote.get("account").map_or(&global, |it| &it.value);
        let identity: Vec<&Value> = parts.map(|it| &it.value).chain([account]).collect();
        if !urls.is_empty() && identity.iter().all(is_comparable) && !known.insert(identity) {
            duplicates.push(remote);
        }
    }
    duplicates
}

/// A negative size turns pooling off, which every peer accepts, so it counts like an unknown one.
fn pool_size(config: &ServerConfig) -> Option<i64> {
    let Some(setting) = config.settings.get("cluster.pool_size") else {
        return config.is_whole().then_some(DEFAULT_POOL_SIZE);
    };
    match setting.number()? {
        ..0 => None,
        0 => Some(DEFAULT_POOL_SIZE),
        size => Some(size),
    }
}

/// A server without a file cannot reload, and a `jetstream` block in the file keeps JetStream on.
fn jetstream_flag(config: &ServerConfig) -> Option<&Setting> {
    let jetstream = config.settings.get("jetstream")?;
    let has_file = |block: &Setting| {
        block.rows().iter().any(|it| it.origin == Origin::File && it.children.is_empty())
    };
    let is_flag = jetstream.origin == Origin::Flag && jetstream.value == Value::Switch(true);
    (is_flag && config.is_whole() && has_file(&config.settings) && !has_file(jetstream))
        .then_some(jetstream)
}
