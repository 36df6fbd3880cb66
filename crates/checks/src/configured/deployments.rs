//! Tells servers that may run together from other versions of the same server, and from unrelated deployments.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{Form, ServerConfig};
use nats_hindsight_verdict::configured::ConfiguredServer;

use super::links::{dialed, text};
use super::listeners::{LOOPBACK, Listener, normalized};

pub(super) struct Membership<'a> {
    /// The folder or compose file that has the servers which it can reach.
    pub(super) deployment: &'a str,
    /// Whether another file there describes the same server, and nothing shows that this one is in use.
    pub(super) is_alternative: bool,
}

/// What no two servers of one deployment have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Identity<'a> {
    Workload(&'a str),
    Address { host: String, port: u16 },
    Name { name: &'a str, host: Option<String>, port: Option<u16>, file_number: Option<&'a str> },
}

/// A deployment is the widest folder in which no server appears in two subfolders, as it does in `dev` and `prod`.
pub(super) fn memberships<'a>(servers: &'a [ConfiguredServer<'a>]) -> Vec<Membership<'a>> {
    let series = numbered_by_server(servers);
    let identities: Vec<_> = servers.iter().map(|it| identities(it.config, &series)).collect();
    let (mut homes, mut mixed) = (BTreeMap::new(), BTreeSet::new());
    let mut copies: BTreeMap<_, usize> = BTreeMap::new();
    for (server, own) in servers.iter().zip(&identities) {
        let file = server.config.place.file.as_str();
        for identity in own {
            *copies.entry((folder(file), identity)).or_default() += 1;
            for outer in folders(file) {
                if *homes.entry((outer, identity)).or_insert(folder(file)) != folder(file) {
                    mixed.insert(outer);
                }
            }
        }
    }
    let mut all = Vec::new();
    for (server, own) in servers.iter().zip(&identities) {
        let file = server.config.place.file.as_str();
        let widest = folders(file).take_while(|it| !mixed.contains(it)).last();
        all.push(Membership {
            deployment: if server.config.form == Form::Compose {
                file
            } else {
                widest.unwrap_or(folder(file))
            },
            is_alternative: server.processes.is_empty()
                && own.iter().any(|it| copies[&(folder(file), it)] > 1),
        });
    }
    all
}

fn identities<'a>(config: &'a ServerConfig, series: &BTreeSet<[&str; 2]>) -> Vec<Identity<'a>> {
    if config.form == Form::Compose {
        return Vec::new();
    }
    if config.container.is_some() {
        return vec![Identity::Workload(&config.label)];
    }
    let mut all = Vec::new();
    let is_local = dialed(config).iter().any(|it| normalized(&it.url.host) == LOOPBACK);
    for listener in [Listener::Client, Listener::Route] {
        // Servers on several machines may all accept clients on loopback.
        let host = match listener.host(config) {
            Some(host) if host != LOOPBACK => Some(host),
            _ => is_local.then(|| LOOPBACK.to_owned()),
        };
        all.extend(
            host.zip(listener.port(config)).map(|(host, port)| Identity::Address { host, port }),
        );
    }
    all.dedup();
    if let Some(name) = text(config, "server_name") {
        let advertised = Listener::Route.advertised(config).map(|it| normalized(&it.host));
        all.push(Identity::Name {
            name,
            host: advertised
                .or_else(|| Listener::Route.host(config))
                .or_else(|| Listener::Client.host(config)),
            port: Listener::Route.port(config),
            file_number: NumberedPath::of(&config.place.file)
                .filter(|it| series.contains(&it.series))
                .map(|it| it.number),
        });
    }
    all
}

/// A path, split at its last number.
struct NumberedPath<'a> {
    /// What comes before and after the number.
    series: [&'a str; 2],
    number: &'a str,
}

impl<'a> NumberedPath<'a> {
    fn of(path: &'a str) -> Option<Self> {
        let (head, after) = path.split_at(path.rfind(|it: char| it.is_ascii_digit())? + 1);
        let (before, number) =
            head.split_at(head.trim_end_matches(|it: char| it.is_ascii_digit()).len());
        Some(Self { series: [before, after], number })
    }
}

/// The series, such as `n1.conf` to `n3.conf`, that repeat a `server_name` although their numbers count servers
/// and not revisions.
fn numbered_by_server<'a>(servers: &'a [ConfiguredServer<'a>]) -> BTreeSet<[&'a str; 2]> {
    let mut names: BTreeMap<_, BTreeSet<&str>> = BTreeMap::new();
    let (mut of_servers, mut repeating) = (BTreeSet::new(), BTreeSet::new());
    for ConfiguredServer { config, .. } in servers {
        let Some((path, name)) =
            NumberedPath::of(&config.place.file).zip(text(config, "server_name"))
        else {
            continue;
        };
        let known = names.entry(path.series).or_default();
        if !known.insert(name) {
            repeating.insert(path.series);
        }
        if known.len() > 1 || format!("{}{}", path.series[0], path.number).ends_with(name) {
            of_servers.insert(path.series);
        }
    }
    &of_servers & &repeating
}

/// From the innermost to the whole input.
fn folders(file: &str) -> impl Iterator<Item = &str> {
    file.rmatch_indices(['/', '\\']).map(|(at, _)| file.split_at(at).0).chain([""])
}

pub(super) fn folder(file: &str) -> &str {
    folders(file).next().unwrap_or_default()
}
