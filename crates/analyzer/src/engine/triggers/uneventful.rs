//! Step-downs and deployments. Nothing announces them, so they are recognized by the absence of trouble.

use nats_hindsight_checks::causes::{UNEVENTFUL, Uneventful};

use super::Trigger;
use crate::engine::episode::{Episode, Period};
use crate::internal::Trouble;
use crate::report::{Severity, Subject};

/// Trouble that begins within this time of a change may have to do with it.
const NEAR_MS: i64 = 120_000;

/// Turns the changes that went without trouble into planned work.
pub(super) fn mark_as_planned(triggers: &mut [Trigger], episodes: &[Episode]) {
    for rule in UNEVENTFUL {
        let troubles: Vec<&Episode> =
            episodes.iter().filter(|it| rule.unless.contains(&it.trouble())).collect();
        for trigger in triggers.iter_mut().filter(|it| it.trouble == rule.change) {
            if !troubles.iter().any(|it| goes_with(it, trigger)) {
                mark(trigger, rule, episodes);
            }
        }
    }
}

fn goes_with(episode: &Episode, change: &Trigger) -> bool {
    let own = &change.subjects[0];
    let around = Period {
        after: change.period.after,
        by: change.period.by,
        until: change.period.until.saturating_add(NEAR_MS),
    };
    let is_in_scope = episode.subject == *own
        || (matches!(own, Subject::Server { .. })
            && episode.subject.cluster().is_none_or(|it| Some(it) == own.cluster()));
    is_in_scope && episode.period().overlaps(around)
}

fn mark(trigger: &mut Trigger, rule: &Uneventful, episodes: &[Episode]) {
    let Some(claim) = trigger.if_planned.take() else { return };
    let is_mixed = |it: &&Episode| {
        it.trouble() == Trouble::MixedVersions
            && it.subject == trigger.subjects[0]
            && it.period().overlaps(trigger.period)
    };
    if let Some(mixed) = episodes.iter().find(is_mixed) {
        // A rollout that stalls or is under way has not gone well yet.
        if mixed.span.closed.is_none() || mixed.worst_severity() > Severity::Info {
            return;
        }
        trigger.period.until = mixed.period().until;
    }
    trigger.trouble = rule.work;
    trigger.claim = *claim;
}
