//! `CONF_006`: servers differ in what has to be alike, or share what has to be their own.

mod clashes;
mod settings;
mod size;
mod users;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_verdict::configured::{ConfigVerdict, ConfiguredServer, Setup};

use super::links::Topology;
use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use crate::report::Severity;

pub(super) static CHECK: Check = Check {
    code: "CONF_006",
    slug: "servers-differ-or-clash",
    title: "the configurations of a cluster differ or clash",
    severity: Severity::Critical,
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::Configuration).or_by_kind(&[
        ("server_name", Trouble::RouteSetting),
        ("password", Trouble::LoginSetting),
        ("user_missing", Trouble::LoginSetting),
    ]),
    page: include_str!("page.md"),
    ..WITHOUT_REPLIES
};

const ONE_CLUSTER: &str = "routes put these configurations into one cluster";

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let topology = Topology::of(setup.servers);
    let clusters = topology.clusters();
    let mut findings = clashes::stores(&topology);
    for members in &clusters {
        findings.extend(clashes::names(members));
        findings.extend(size::too_small(members));
        if members.len() > 1 {
            findings.extend(users::differences(members));
            findings.extend(settings::differences(members));
        }
    }
    let blamed: BTreeSet<_> = findings.iter().map(|it| &it.subject).collect();
    let mut verdicts = Vec::new();
    for members in &clusters {
        let is_known = members.len() > 1
            && members.iter().all(|it| it.config.is_whole() && it.config.holes.is_empty())
            && users::are_comparable(members);
        for server in members.iter().filter(|it| {
            !blamed.contains(&it.subject) && it.config.settings.get("cluster").is_some()
        }) {
            let subject = server.subject.clone();
            verdicts.push(if is_known || (members.len() == 1 && replicas(server) > 1) {
                ConfigVerdict::Ok(subject)
            } else {
                ConfigVerdict::Unknown(subject)
            });
        }
    }
    verdicts.extend(findings.into_iter().map(ConfigVerdict::from));
    verdicts
}

fn replicas(server: &ConfiguredServer<'_>) -> u32 {
    server.config.container.as_ref().and_then(|it| it.replicas).unwrap_or(1)
}

/// An item whose value is not the most common one.
struct Outlier<'a, T> {
    odd: &'a T,
    /// The first item with the most common value.
    usual: &'a T,
    /// Whether its own value is just as common.
    is_tie: bool,
}

/// Items without a value are not compared.
fn outliers<'a, T, V: Ord>(
    items: &'a [T],
    value: impl Fn(&'a T) -> Option<V>,
) -> Vec<Outlier<'a, T>> {
    let mut groups: BTreeMap<V, Vec<usize>> = BTreeMap::new();
    for (at, item) in items.iter().enumerate() {
        if let Some(value) = value(item) {
            groups.entry(value).or_default().push(at);
        }
    }
    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|group| (Reverse(group.len()), group[0]));
    let Some((usual, others)) = groups.split_first() else { return Vec::new() };
    let mut all = Vec::new();
    for group in others {
        all.extend(group.iter().map(|at| Outlier {
            odd: &items[*at],
            usual: &items[usual[0]],
            is_tie: group.len() == usual.len(),
        }));
    }
    all
}
