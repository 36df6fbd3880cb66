//! Which episodes were there from the first epoch to the last, and did not get worse.

use std::collections::BTreeSet;

use crate::engine::episode::{Episode, Span};
use crate::internal::{Role, Timing, Trouble};

/// A server's counters show a chronic problem again within this time after a restart.
const RESUMES_MS: i64 = 120_000;

/// `start_ms` is the time of the first epoch.
pub(super) fn ids(episodes: &[Episode], start_ms: i64) -> BTreeSet<&str> {
    let restarts: Vec<&Episode> =
        episodes.iter().filter(|it| it.trouble() == Trouble::Restart).collect();
    let mut ids = BTreeSet::new();
    for first in episodes.iter().filter(|it| was_there(it, start_ms)) {
        let is_interrupted = restarts
            .iter()
            .any(|it| it.subject == first.subject && it.period().overlaps(first.period()));
        if goes_on(first) {
            ids.insert(first.id.as_str());
        } else if is_interrupted && let Some(next) = episodes.iter().find(|it| resumes(it, first)) {
            ids.extend([first.id.as_str(), next.id.as_str()]);
        }
    }
    ids
}

fn was_there(episode: &Episode, start_ms: i64) -> bool {
    let Span { opened, clock, .. } = &episode.span;
    // Many checks need two epochs to judge. But data that is gone in the second was there in the first.
    let is_loss = episode.check.profile().role == Role::DataLoss;
    let is_early = opened.moment.epoch == 0 || (opened.moment.epoch == 1 && !is_loss);
    let is_first_look = opened.last_good.is_none() && is_early && opened.moment.at.is_none();
    // Events reach their threshold some time after they began.
    let always_repeats = episode
        .circumstances()
        .counted_since
        .is_some_and(|since| since.as_millisecond() <= start_ms)
        && episode.changes.iter().all(|change| change.face == episode.changes[0].face)
        && !episode.span.is_exact();
    let has_risen = !always_repeats
        && episode.onset.is_none()
        && episode.changes.first().is_some_and(|first| first.severity < episode.worst_severity());
    let was_there = is_first_look || always_repeats || episode.period().by <= start_ms;
    was_there && !has_risen && clock.is_none() && episode.circumstances().timing == Timing::Dated
}

fn goes_on(episode: &Episode) -> bool {
    episode.span.closed.is_none() && (!episode.claim.is_event() || episode.span.last_seen.epoch > 2)
}

fn resumes(next: &Episode, first: &Episode) -> bool {
    next.check.code == first.check.code
        && next.subject == first.subject
        && next.trouble() != Trouble::Restart
        && next.circumstances().kind == first.circumstances().kind
        && next.worst_severity() <= first.worst_severity()
        && first
            .span
            .closed_ms()
            .is_some_and(|end| (0..RESUMES_MS).contains(&(next.span.opened_ms() - end)))
        && goes_on(next)
}
