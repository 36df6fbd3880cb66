//! Completes the evidence that comes from saved documents or metrics: where each value stands, and no invented time.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::intake::{EpochIndex, UNKNOWN_TIME};
use serde_json::Value;

use super::episode::Episode;
use crate::report::Evidence;

/// No age in a text is longer. Servers write the year 1 for "never", which stays.
const LONGEST_AGE: SignedDuration = SignedDuration::from_hours(100 * 365 * 24);

/// `epochs` are those of the report, in its order.
pub(super) fn complete(episodes: &mut [Episode], epochs: &[&EpochIndex]) {
    if !epochs.iter().any(|epoch| epoch.is_saved() || epoch.is_from_metrics()) {
        return;
    }
    let is_time_unknown = |epoch: usize| epochs.get(epoch).is_some_and(|it| it.is_time_unknown());
    let mut by_epoch: BTreeMap<usize, Vec<&mut Evidence>> = BTreeMap::new();
    for episode in episodes {
        if is_time_unknown(episode.span.last_seen.epoch) {
            forget_times(&mut episode.details);
        }
        for fact in &mut episode.evidence {
            by_epoch.entry(fact.epoch).or_default().push(fact);
        }
    }
    for (epoch, facts) in by_epoch {
        let Some(index) = epochs.get(epoch) else { continue };
        let (locator, citations) = (index.locator(), index.citations());
        for fact in facts {
            fact.where_ = match (&locator, &citations) {
                (Some(lines), _) => lines.find(&fact.endpoint, &fact.source, &fact.path),
                (_, Some(series)) => series.find(&fact.endpoint, &fact.source, &fact.path),
                _ => break,
            };
            if is_time_unknown(epoch) {
                forget_times(&mut fact.value);
            }
        }
    }
}

/// Removes the times that were counted back from the placeholder.
fn forget_times(value: &mut Value) {
    let is_invented =
        |time: Timestamp| time <= UNKNOWN_TIME && UNKNOWN_TIME.duration_since(time) < LONGEST_AGE;
    match value {
        Value::String(text) if text.parse().is_ok_and(is_invented) => *value = Value::Null,
        Value::Array(items) => items.iter_mut().for_each(forget_times),
        Value::Object(fields) => fields.values_mut().for_each(forget_times),
        _ => {}
    }
}
