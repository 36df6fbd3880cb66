//! Links episodes to their causes by the table of causes, and to those that say the same.

use std::collections::BTreeMap;

use nats_hindsight_checks::causes::LINKS;
use nats_hindsight_verdict::internal::Relation;

use crate::engine::episode::{Episode, millis};
use crate::report::Subject;

/// How long after the end of one episode a log may tell the beginning of another that belongs to it.
const LOGGED_APART_MS: i64 = 5_000;

/// The longest time until the routes to a hung server close, with the default pings.
const STALE_MS: i64 = 120_000;

/// The positions of the episodes that one episode is linked to.
pub(super) struct Links {
    /// Those that share the blame for it.
    pub(super) causes: Vec<usize>,
    /// The one of another check that stands for it.
    pub(super) told_by: Option<usize>,
}

struct Index<'a> {
    episodes: &'a [Episode],
    by_subject: BTreeMap<&'a Subject, Vec<usize>>,
}

/// The links of each episode.
pub(super) fn all(episodes: &[Episode]) -> Vec<Links> {
    let mut index = Index { episodes, by_subject: BTreeMap::new() };
    for (at, episode) in episodes.iter().enumerate() {
        index.by_subject.entry(&episode.subject).or_default().push(at);
    }
    let told_by: Vec<Option<usize>> =
        episodes.iter().map(|episode| index.told_by(episode)).collect();
    // A finding that another one stands for is in no event, so links lead to that other one.
    let shown = |at: usize| {
        let chain = std::iter::successors(Some(at), |at| told_by[*at]);
        chain.take(episodes.len()).last().unwrap_or(at)
    };
    let links = |(at, episode): (usize, &Episode)| {
        let mut causes = Vec::new();
        for cause in index.causes(episode).into_iter().map(shown) {
            if cause != at && !causes.contains(&cause) {
                causes.push(cause);
            }
        }
        Links { causes, told_by: told_by[at].map(shown) }
    };
    episodes.iter().enumerate().map(links).collect()
}

impl Index<'_> {
    /// The last episode about a subject that lasted at the same time as another one.
    fn beside(
        &self,
        episode: &Episode,
        subject: &Subject,
        is_wanted: &dyn Fn(&Episode) -> bool,
    ) -> Option<usize> {
        let candidates = self.by_subject.get(subject)?.iter().copied().filter(|at| {
            let other = &self.episodes[*at];
            is_wanted(other) && other.id != episode.id && overlap(episode, other)
        });
        candidates.max_by_key(|at| {
            let opened = &self.episodes[*at].span.opened.moment;
            (opened.epoch, &opened.at)
        })
    }

    fn told_by(&self, episode: &Episode) -> Option<usize> {
        let of_check = |code: &&str| {
            self.beside(episode, &episode.subject, &|other| other.check.code == *code)
        };
        // The milder finding may outlast the severe one, and then it has to be seen.
        let outlasts = |at: &usize| {
            self.episodes[*at].span.last_seen.epoch >= episode.span.last_seen.epoch
                || (episode.claim.is_event() && episode.span.is_exact())
        };
        let always = episode.check.told_by().iter().find_map(of_check);
        always.or_else(|| episode.claim.told_by().iter().filter_map(of_check).find(outlasts))
    }

    fn causes(&self, effect: &Episode) -> Vec<usize> {
        let find = |via: Relation, is_cause: &dyn Fn(&Episode) -> bool| -> Vec<usize> {
            // Advice goes with what would be acted on first, whichever was seen first.
            let is_wanted = |other: &Episode| {
                is_cause(other) && (effect.is_advice() || !is_later(other, effect))
            };
            related(effect, via)
                .iter()
                .filter_map(|subject| self.beside(effect, subject, &is_wanted))
                .collect()
        };
        let named = effect.circumstances().related.iter().filter_map(|(via, _)| match via {
            Relation::FoundBy(code) => Some(find(*via, &|other| other.check.code == *code)),
            _ => None,
        });
        let links = LINKS.iter().filter(|link| link.leads_to(effect.trouble()));
        let listed = links.flat_map(|link| {
            link.causes.iter().map(|class| find(link.via, &|other| other.trouble() == *class))
        });
        named.chain(listed).find(|causes| !causes.is_empty()).unwrap_or_default()
    }
}

/// The subjects in one relation to that of an episode. Some follow from the subject, and checks state the others.
fn related(episode: &Episode, relation: Relation) -> Vec<Subject> {
    match relation {
        Relation::Same => vec![episode.subject.clone()],
        Relation::Stream => episode.subject.stream().into_iter().collect(),
        Relation::Account => episode.subject.account().into_iter().collect(),
        stated => episode.circumstances().related_by(stated).cloned().collect(),
    }
}

/// Whether a supposed cause was still good when its effect had begun.
fn is_later(cause: &Episode, effect: &Episode) -> bool {
    let (cause, effect) = (&cause.span.opened, &effect.span.opened.moment);
    if let (Some(cause), Some(effect)) = (&cause.moment.at, &effect.at) {
        // Peers log a hang only when their routes go stale.
        return millis(cause) - millis(effect) > STALE_MS;
    }
    cause.last_good.as_ref().is_some_and(|good| good.epoch >= effect.epoch)
}

fn overlap(a: &Episode, b: &Episode) -> bool {
    if a.span.is_exact() || b.span.is_exact() {
        return a.span.clock == b.span.clock
            && earliest_ms(a) <= latest_ms(b)
            && earliest_ms(b) <= latest_ms(a);
    }
    let first = |it: &Episode| it.span.opened.last_good.as_ref().map_or(0, |good| good.epoch);
    let last = |it: &Episode| it.span.closed.as_ref().map_or(usize::MAX, |end| end.moment.epoch);
    first(a) <= last(b) && first(b) <= last(a)
}

fn earliest_ms(Episode { span, .. }: &Episode) -> i64 {
    span.opened.moment.at.as_deref().map(millis).or(span.last_good_ms()).unwrap_or(i64::MIN)
}

fn latest_ms(Episode { span, claim, .. }: &Episode) -> i64 {
    match span.closed_ms() {
        Some(end) => end + LOGGED_APART_MS,
        None if claim.is_event() && span.is_exact() => span.last_seen_ms() + LOGGED_APART_MS,
        None => i64::MAX,
    }
}
