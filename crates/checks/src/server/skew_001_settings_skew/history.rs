//! What led to a difference: which servers changed a setting, and who left.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::settings::{ComparableSetting, SettingValue, SettingValues, Settings};
use serde_json::Value;
use smol_str::SmolStr;

use super::skew::Skew;
use crate::disagreement::{Disagreement, Lasting, Side, Stage};
use crate::verdict::{EpochContext, millis_between};

/// Changes count from the last epoch in which all agreed, so that last week's rollout does not
/// explain this week's difference.
#[derive(Default)]
pub(super) struct History {
    group: Disagreement<Values>,
    seats: BTreeMap<SmolStr, SeatHistory>,
}

type Values = BTreeMap<ComparableSetting, Value>;

/// The settings of one seat, and when it loaded those that changed since all last agreed.
#[derive(Default)]
struct SeatHistory {
    /// What it stated last. `values` also has those that cannot be read any more.
    stated: Arc<SettingValues>,
    values: Values,
    changed: BTreeMap<ComparableSetting, Timestamp>,
}

impl History {
    /// Takes the settings of the servers that answered.
    pub(super) fn observe(&mut self, skew: &Skew<'_>, context: &EpochContext) {
        let cluster = skew.cluster;
        self.group.observe(cluster, context);
        let held: BTreeSet<&SmolStr> = cluster.seats.values().collect();
        self.seats.retain(|seat, _| {
            let known = cluster.silent.contains_key(seat) || cluster.departed.contains_key(seat);
            (held.contains(seat) || known) && !cluster.shared_seats.contains(seat)
        });
        for id in &cluster.answered {
            let (Some(seat), Some(settings)) = (skew.seat(id), skew.settings(id)) else { continue };
            // Epochs are timed by the collector's clock, so the time of loading is converted to it.
            let age = SignedDuration::from_millis(settings.age_ms().unwrap_or(0));
            let loaded = context.time.checked_sub(age).unwrap_or(context.time);
            self.seats.entry(seat.clone()).or_default().update(settings, loaded);
        }
    }

    /// Whether a change is being rolled out.
    pub(super) fn stage(&self, skew: &Skew<'_>, recent_ms: i64, context: &EpochContext) -> Stage {
        let differing = || skew.differences.iter();
        let changes = self.seats.values().flat_map(|seat| {
            let changed = differing().filter_map(|difference| seat.changed.get(difference.setting));
            changed.map(|loaded| Some(millis_between(*loaded, context.time) <= recent_ms))
        });
        let young = || {
            let groups = differing().flat_map(|difference| &difference.groups);
            let mut ids = groups.flat_map(|(_, ids)| ids);
            ids.any(|id| {
                let age_ms = skew.settings(id).and_then(Settings::age_ms);
                age_ms.is_none_or(|age| age <= recent_ms)
            })
        };
        self.group.stage(changes, young, context)
    }

    /// How long settings have differed.
    pub(super) fn lasting(&mut self, skew: &Skew<'_>, context: &EpochContext) -> Lasting {
        let age = |id: &&str| {
            let age_ms = skew.settings(id)?.age_ms()?;
            let server = skew.census.servers.get(id);
            Some((
                Some(age_ms),
                server.and_then(|server| server.time_from_age(context.time, age_ms)),
            ))
        };
        let sides = skew.differences.iter().map(|difference| {
            let groups = difference.groups.iter();
            groups.map(|(_, ids)| Side::of(ids.iter().filter_map(age))).collect()
        });
        let sides: Vec<Vec<Side>> = sides.collect();
        self.group.differ(differing_values(skew));
        self.group.lasting(&sides, context)
    }

    /// Why a difference is over although no remaining server changed what differed.
    pub(super) fn over_because(&self, skew: &Skew<'_>) -> Option<String> {
        let held: BTreeSet<&SmolStr> = skew.cluster.seats.values().collect();
        let left = self.group.leavers(|seat, values| {
            let known = self.seats.get(seat).filter(|_| held.contains(seat))?;
            let same = |(setting, value)| known.values.get(setting).is_none_or(|now| now == value);
            Some(values.iter().all(same))
        })?;
        if left.is_empty() {
            let because = "the setting is no longer compared, because a server runs another \
                           version or has the feature disabled";
            return Some(because.to_owned());
        }
        Some(self.group.how_they_left(&left))
    }

    /// All servers agree: changes count from here on.
    pub(super) fn agree(&mut self, context: &EpochContext) {
        self.group.agree(context);
        for seat in self.seats.values_mut() {
            seat.changed.clear();
        }
    }
}

impl SeatHistory {
    fn update(&mut self, settings: &Settings, loaded: Timestamp) {
        if self.stated == settings.values {
            return;
        }
        self.stated = Arc::clone(&settings.values);
        for (setting, stated) in &*settings.values {
            let SettingValue::Known(value) = stated else { continue };
            let before = self.values.insert(setting.clone(), value.clone());
            if before.is_some_and(|before| before != *value) {
                self.changed.insert(setting.clone(), loaded);
            }
        }
        self.values.retain(|setting, _| settings.values.contains_key(setting));
        self.changed.retain(|setting, _| settings.values.contains_key(setting));
    }
}

/// The values of the settings that differ, by seat.
fn differing_values(skew: &Skew<'_>) -> BTreeMap<SmolStr, Values> {
    let mut by_seat: BTreeMap<SmolStr, Values> = BTreeMap::new();
    for difference in &skew.differences {
        for (value, ids) in &difference.groups {
            for seat in ids.iter().filter_map(|id| skew.cluster.seats.get(*id)) {
                let values = by_seat.entry(seat.clone()).or_default();
                values.insert(difference.setting.clone(), (*value).clone());
            }
        }
    }
    by_seat
}
