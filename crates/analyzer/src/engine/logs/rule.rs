//! Lets one check judge the logs of a system, and places what it finds among the epochs.

use std::panic::{AssertUnwindSafe, catch_unwind};

use nats_hindsight_model::logs::{Clock, Scene};
use nats_hindsight_verdict::internal::LOG;
use serde_json::Value;

use super::Logs;
use super::verdicts::{FINDING, Verdicts};
use crate::check::Check;
use crate::engine::conclude::Episodes;
use crate::engine::episode::{Episode, Merging, Span, Target};
use crate::report::{Closed, Evidence, Moment, Severity, VerdictRun, digest, fingerprint};
use crate::settings::CheckSettings;
use crate::verdict::{Closing, Episode as Logged, Hearing, Quote, UNKNOWN};

/// An episode that is reported only if nothing else is wrong.
pub(super) struct Fallback {
    logged: Logged,
    episode: Episode,
}

impl Logs<'_> {
    /// Of the fallbacks whose lines no finding quotes, the most serious one, as info.
    pub(super) fn most_serious_fallback(&mut self) -> Option<Episode> {
        let mut all = std::mem::take(&mut self.fallbacks);
        all.retain(|it| !it.logged.quotes.iter().any(|quote| self.reported.has(quote.kind)));
        let rank = |it: &Fallback| {
            (
                it.logged.severity,
                it.episode.circumstances().meaning.as_ref().map(|it| it.specificity),
                it.logged.quotes.len(),
            )
        };
        let Fallback { logged, mut episode } = all.into_iter().max_by_key(rank)?;
        self.reported.add(&logged);
        episode.set_severity(Severity::Info);
        Some(episode)
    }

    pub(super) fn judge(&mut self, check: &'static Check, known: &Episodes) -> Vec<Episode> {
        let Some(rule) = check.log_rule() else { return Vec::new() };
        let mut verdicts = Verdicts::new(self.axis.last() + 1);
        let mut found = Vec::new();
        for scene in &self.input.scenes {
            let mut hearing = Hearing::new(CheckSettings::new(check, &self.fold.options.settings));
            if catch_unwind(AssertUnwindSafe(|| rule(scene, &mut hearing))).is_err() {
                verdicts.has_failed = true;
                continue;
            }
            let mut heard = hearing.finish();
            if self.axis.is_sliced || check.reads_only_logs() {
                for (subject, from, to) in heard.watched {
                    verdicts.watch(subject, self.epoch(scene, from)..=self.epoch(scene, to));
                }
            }
            verdicts.adopt_subjects(check, &mut heard.episodes, self.fold);
            found.extend(heard.episodes.into_iter().map(|logged| (logged, scene)));
        }
        found.sort_by_key(|(logged, _)| logged.from);
        let mut episodes = Vec::new();
        for (logged, scene) in found {
            let episode = self.episode(check, &logged, scene, &verdicts);
            if logged.is_fallback {
                self.fallbacks.push(Fallback { logged, episode });
            } else if episode.merging.stands_alone || !known.targets(&episode).is_empty() {
                self.reported.add(&logged);
                episodes.push(episode);
            }
        }
        self.verdicts.insert(check.code, verdicts);
        episodes
    }

    /// A time on another clock has no place among the epochs, and counts for the last one.
    fn epoch(&self, scene: &Scene, time: i64) -> usize {
        if self.axis.has(scene) { self.axis.epoch(time) } else { self.axis.last() }
    }

    fn moment(&self, scene: &Scene, time: i64) -> Moment {
        let exact = if scene.clock == Clock::Missing { 0 } else { time };
        self.axis.moment(self.epoch(scene, time), Some(exact))
    }

    fn span(&self, logged: &Logged, scene: &Scene, verdicts: &Verdicts) -> Span {
        let (mut seen, mut end) = (logged.seen, logged.until.map(|time| self.moment(scene, time)));
        if end.is_none() && self.axis.has(scene) {
            // A good epoch after the last line ends what no line ends.
            let last_line = logged.quotes.iter().map(|quote| quote.time).max();
            let last_line = last_line.unwrap_or(logged.from).clamp(logged.from, logged.seen);
            let is_good = |epoch: &usize| {
                self.axis.time(*epoch) > last_line
                    && verdicts.is_good_epoch(&logged.subject, *epoch)
            };
            if let Some(good) = (self.axis.epoch(last_line)..=self.axis.last()).find(is_good) {
                (seen, end) = (last_line, Some(self.axis.moment(good, None)));
            }
        }
        let Closing { how, because } = Closing::cured();
        Span {
            last_seen: self.moment(scene, seen),
            closed: end.map(|moment| Closed { moment, how, last_bad: None, because }),
            clock: match &scene.clock {
                Clock::Of(server) if !self.axis.has(scene) => Some(server.to_string()),
                _ => None,
            },
            ..Span::at(self.moment(scene, logged.from))
        }
    }

    fn episode(
        &self,
        check: &'static Check,
        logged: &Logged,
        scene: &Scene,
        verdicts: &Verdicts,
    ) -> Episode {
        let span = self.span(logged, scene, verdicts);
        let last = span.last_seen.epoch;
        // A log may end before the epoch that its last line counts for.
        let (target, reaches_epoch) = if self.axis.has(scene) {
            let target = if logged.is_vague { Target::AnySubject } else { Target::SameSubject };
            (target, self.axis.is_sliced || logged.seen >= self.axis.time(last))
        } else {
            (Target::None, self.axis.is_sliced && logged.seen >= scene.span().1)
        };
        let is_judged = reaches_epoch || logged.claim.is_event() || span.closed.is_some();
        let (mut claim, mut details) = (logged.claim.clone(), logged.details.clone());
        claim.circumstances_mut().kind = logged.kind.into();
        details.insert("kind".to_owned(), logged.kind.into());
        Episode {
            id: digest(&[
                &fingerprint(check.code, &logged.subject),
                logged.kind,
                &logged.from.to_string(),
            ]),
            merging: Merging {
                target,
                stands_alone: !logged.only_confirms,
                explains: logged.explains,
            },
            details: Value::Object(details),
            evidence: logged
                .quotes
                .iter()
                .map(|quote| evidence(quote, self.epoch(scene, quote.time)))
                .collect(),
            verdicts: vec![VerdictRun(last, last, if is_judged { FINDING } else { UNKNOWN })],
            ..Episode::new(check, logged.subject.clone(), span, logged.severity, claim)
        }
    }
}

fn evidence(quote: &Quote, epoch: usize) -> Evidence {
    Evidence {
        name: quote.name.to_owned(),
        value: quote.text.as_str().into(),
        epoch,
        endpoint: LOG.to_owned(),
        source: quote.server.to_string(),
        path: quote.place.clone(),
        where_: Some(quote.place.clone()),
    }
}
