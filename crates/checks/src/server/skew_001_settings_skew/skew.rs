//! The settings that differ between the servers of a cluster, and the servers that are odd.

use std::collections::BTreeMap;

use nats_hindsight_model::census::Census;
use nats_hindsight_model::clusters::Cluster;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::settings::{ComparableSetting, SettingValue, Settings};
use serde_json::Value;
use smol_str::SmolStr;

use super::{Facts, VarzSettings};
use crate::disagreement::majority;
use crate::subjects::own_seat;

/// Most settings named in a problem; the rest is counted.
const MAX_NAMED: usize = 5;

/// A cluster and the settings of its servers.
pub(super) struct Skew<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) varz: &'a BTreeMap<SmolStr, VarzSettings>,
    pub(super) census: &'a Census,
    /// Settings with more than one value, in the order in which they are documented.
    pub(super) differences: Vec<Difference<'a>>,
    /// Ids of servers that answered without all their settings, with the settings that cannot be
    /// read. The list is empty if the server gave no VARZ.
    pub(super) unseen: BTreeMap<&'a str, Vec<&'a str>>,
}

/// One setting with more than one value.
pub(super) struct Difference<'a> {
    pub(super) setting: &'a ComparableSetting,
    /// Values with the ids of their servers, the most frequent first.
    pub(super) groups: Vec<(&'a Value, Vec<&'a str>)>,
}

impl<'a> Skew<'a> {
    pub(super) fn new(cluster: &'a Cluster, facts: &'a Facts) -> Self {
        let mut skew = Self {
            cluster,
            varz: &facts.varz,
            census: &facts.census,
            differences: Vec::new(),
            unseen: BTreeMap::new(),
        };
        if skew.all_agree() {
            return skew;
        }
        let mut by_setting: BTreeMap<&ComparableSetting, Vec<(&Value, &str)>> = BTreeMap::new();
        for id in &cluster.answered {
            let Some(settings) = skew.settings(id) else {
                skew.unseen.insert(id, Vec::new());
                continue;
            };
            for (setting, stated) in &*settings.values {
                match stated {
                    SettingValue::Known(value) => {
                        by_setting.entry(setting).or_default().push((value, id));
                    }
                    SettingValue::Unreadable => {
                        skew.unseen.entry(id).or_default().push(&setting.path);
                    }
                }
            }
        }
        for (setting, stated) in by_setting {
            let groups = skew.groups(stated);
            if groups.len() > 1 {
                skew.differences.push(Difference { setting, groups });
            }
        }
        skew
    }

    /// Whether all servers state the same, and all of it can be read. Nearly always they do.
    fn all_agree(&self) -> bool {
        let mut all = self.cluster.answered.iter().map(|id| Some(&self.settings(id)?.values));
        let Some(first) = all.next().flatten() else { return false };
        first.values().all(|value| *value != SettingValue::Unreadable)
            && all.all(|other| other == Some(first))
    }

    /// Servers by value, the most frequent value first. Equally frequent values are sorted by the
    /// names of their servers.
    fn groups(&self, mut stated: Vec<(&'a Value, &'a str)>) -> Vec<(&'a Value, Vec<&'a str>)> {
        stated.order_by_key(|(_, id)| (self.name(id), *id));
        let mut groups: Vec<(&Value, Vec<&str>)> = Vec::new();
        for (value, id) in stated {
            match groups.iter_mut().find(|(known, _)| *known == value) {
                Some((_, ids)) => ids.push(id),
                None => groups.push((value, vec![id])),
            }
        }
        groups.order_by_key(|(_, ids)| std::cmp::Reverse(ids.len()));
        groups
    }

    /// A sentence for each server whose VARZ holds settings that cannot be read.
    pub(super) fn unreadable(&self) -> impl Iterator<Item = String> {
        let odd = self.unseen.iter().filter(|(_, paths)| !paths.is_empty());
        odd.map(|(id, paths)| {
            let some: Vec<&str> = paths.iter().copied().take(MAX_NAMED).collect();
            let more = match paths.len().saturating_sub(MAX_NAMED) {
                0 => String::new(),
                more => format!(" and {more} more"),
            };
            format!(
                "these settings in the VARZ of {} cannot be read: {}{more}",
                self.name(id),
                some.join(", ")
            )
        })
    }

    pub(super) fn settings(&self, id: &str) -> Option<&'a Settings> {
        self.varz.get(id).map(|varz| &varz.settings)
    }

    pub(super) fn name(&self, id: &'a str) -> &'a str {
        self.census.servers.get(id).map_or(id, |server| server.name.as_str())
    }

    /// Seat of a server, unless another server holds it at the same time.
    pub(super) fn seat(&self, id: &str) -> Option<&'a SmolStr> {
        own_seat(self.cluster, self.census, id)
    }

    /// Servers that do not have the majority value of a setting, with name, id, setting and value;
    /// sorted by name.
    pub(super) fn outliers(&self) -> Vec<(&'a str, &'a str, &'a ComparableSetting, &'a Value)> {
        let mut all = Vec::new();
        for difference in self.differences.iter().filter(|d| d.majority().is_some()) {
            for (value, ids) in difference.groups.iter().skip(1) {
                all.extend(ids.iter().map(|id| (self.name(id), *id, difference.setting, *value)));
            }
        }
        all.order_by_key(|(name, id, setting, _)| (*name, *id, *setting));
        all
    }
}

impl<'a> Difference<'a> {
    /// The value of more than half of the servers that state one.
    pub(super) fn majority(&self) -> Option<&'a Value> {
        majority(self.groups.iter().map(|(value, ids)| (*value, ids.len())))
    }
}
