//! Consumers that fall behind, and since when their ack floors are held. Checks confirm both much later.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::consumer;

use super::{Trigger, keep_newest};
use crate::changes::{Facts, State, Thing};
use crate::engine::episode::{Episode, Period};
use crate::internal::{Relation, Trouble};
use crate::report::Subject;
use crate::verdict::{Claim, Command, Phrase, Verb};

/// Messages by which a backlog has to grow, besides doubling.
const GROWTH: u64 = 20;

#[derive(Default)]
pub(super) struct Backlogs {
    consumers: BTreeMap<Thing, Consumer>,
    /// Earlier times in which an ack floor did not move although messages were waiting.
    held: Vec<(Subject, Period)>,
}

/// What the leader of a consumer reports.
#[derive(Clone, Copy)]
struct Position {
    floor: u64,
    last_ack: Option<Timestamp>,
    outstanding: u64,
    /// Unprocessed messages and outstanding acks.
    backlog: u64,
    has_client: bool,
    /// Whether a push subscriber would show.
    shows_subscriber: bool,
}

struct Consumer {
    subject: Subject,
    position: Position,
    seen_ms: i64,
    /// Whether it was ever seen with a client or acknowledging.
    has_worked: bool,
    /// Whether a client was ever visible, so that its absence would be.
    had_client: bool,
    held: Option<Period>,
    rise: Option<Box<Rise>>,
}

/// A time in which the backlog is above its earlier level.
struct Rise {
    period: Period,
    base: Position,
    peak: u64,
    /// Why it grew when it was at its peak.
    trouble: Trouble,
    hosts: Vec<Subject>,
}

impl Position {
    fn of(facts: &Facts) -> Option<Self> {
        let outstanding = facts.get(consumer::ACK_PENDING)?;
        facts.is_authoritative.then_some(Self {
            floor: facts.get(consumer::ACKED_SEQ)?,
            last_ack: facts.get(consumer::ACKED_AT),
            outstanding,
            backlog: facts.get(consumer::PENDING)?.saturating_add(outstanding),
            has_client: facts.get(consumer::WAITING)? > 0
                || facts.get(consumer::PUSH_BOUND) == Some(true),
            shows_subscriber: facts.get(consumer::PUSH_BOUND).is_some(),
        })
    }
}

impl Backlogs {
    pub(super) fn add(&mut self, state: &State, interval: Period, ended: &mut Vec<Trigger>) {
        for (thing, facts) in state.of_kind("consumer") {
            let Some(now) = Position::of(facts) else { continue };
            let lasting = Period { until: i64::MAX, ..interval };
            if let Some(known) = self.consumers.get_mut(thing) {
                let lasting = Period { after: known.seen_ms, ..lasting };
                if now.floor != known.position.floor || now.backlog == 0 {
                    let held = known.held.take().filter(|held| held.by < known.seen_ms);
                    self.held.extend(held.map(|held| {
                        (known.subject.clone(), Period { until: interval.by, ..held })
                    }));
                }
                if now.backlog > 0 {
                    known.held.get_or_insert(lasting);
                }
                ended.extend(known.follow(now, facts, lasting));
            } else if let Some(subject) = facts.subject(thing) {
                let held = (now.backlog > 0).then_some(lasting);
                self.consumers.insert(
                    thing.clone(),
                    Consumer {
                        subject,
                        position: now,
                        seen_ms: interval.by,
                        has_worked: now.has_client,
                        had_client: now.has_client,
                        held,
                        rise: None,
                    },
                );
            }
        }
        self.consumers.retain(|thing, known| {
            let may_exist = known.seen_ms == interval.by
                || (interval.by - known.seen_ms < Period::MEMORY_MS
                    && (!state.is_complete
                        || state.things.contains_key(thing)
                        || !state.has_stream_of(thing)));
            if !may_exist {
                ended.extend(known.trigger(interval.by));
            }
            may_exist
        });
        keep_newest(&mut self.held);
    }

    pub(super) fn lasting(&self) -> impl Iterator<Item = Trigger> {
        self.consumers.values().filter_map(|consumer| consumer.trigger(i64::MAX))
    }

    pub(super) fn forget(&mut self, before_ms: i64) {
        self.held.retain(|(_, held)| held.until >= before_ms);
    }

    /// Trouble with acks began when the ack floor stopped.
    pub(super) fn date(&self, episodes: &mut [Episode]) {
        let lasting = self.consumers.values().filter_map(|it| Some((&it.subject, it.held?)));
        let mut by_subject: BTreeMap<&Subject, Vec<Period>> = BTreeMap::new();
        for (subject, held) in
            self.held.iter().map(|(subject, held)| (subject, *held)).chain(lasting)
        {
            by_subject.entry(subject).or_default().push(held);
        }
        for episode in episodes {
            if matches!(
                episode.trouble(),
                Trouble::ConsumerStalled
                    | Trouble::Redelivery
                    | Trouble::AckFloorStuck
                    | Trouble::NoClient
            ) {
                let opened = episode.span.opened_ms();
                let mut held = by_subject.get(&episode.subject).into_iter().flatten();
                episode.onset =
                    episode.onset.or(held.find(|it| it.by < opened && opened < it.until).copied());
            }
        }
    }
}

impl Consumer {
    /// Takes the next position, and returns a rise that ends with it.
    fn follow(&mut self, now: Position, facts: &Facts, period: Period) -> Option<Trigger> {
        let before = std::mem::replace(&mut self.position, now);
        self.seen_ms = period.by;
        self.had_client |= now.has_client;
        // A time that was computed from an age wavers, so an ack from before the last look is not new.
        let is_recent = now.last_ack.is_some_and(|time| time.as_millisecond() > period.after);
        let has_acked = now.floor > before.floor
            || (now.last_ack > before.last_ack && (now.shows_subscriber || is_recent));
        if self.rise.is_none() && self.has_worked && now.backlog > before.backlog.saturating_add(1)
        {
            self.rise = Some(Box::new(Rise {
                period,
                base: before,
                peak: 0,
                trouble: Trouble::ConsumerBacklog,
                hosts: facts.host_subjects(),
            }));
        }
        self.has_worked |= has_acked || now.has_client;
        let rise = self.rise.as_mut()?;
        if now.backlog >= rise.peak {
            rise.peak = now.backlog;
            let is_at_limit = facts.get(consumer::MAX_ACK_PENDING).is_some_and(|most| {
                u64::try_from(most).is_ok_and(|most| most > 0 && now.outstanding >= most)
            });
            rise.trouble = if has_acked || facts.get(consumer::PAUSED) == Some(true) {
                Trouble::ConsumerBacklog
            } else if is_at_limit || now.outstanding > rise.base.outstanding.saturating_add(GROWTH)
            {
                Trouble::ConsumerStalled
            } else if now.has_client || !(now.shows_subscriber || self.had_client) {
                Trouble::ConsumerBacklog
            } else {
                Trouble::NoClient
            };
        }
        let is_over = if rise.is_large() {
            now.backlog < rise.base.backlog.saturating_add(GROWTH / 2)
        } else {
            has_acked && now.backlog <= before.backlog
        };
        if !is_over {
            return None;
        }
        let trigger = self.trigger(period.by);
        self.rise = None;
        trigger
    }

    fn trigger(&self, until: i64) -> Option<Trigger> {
        let rise = self.rise.as_ref().filter(|rise| rise.is_large())?;
        let application = |before: &str, after| {
            Phrase::from(before).text(" the application that reads from ").subject().text(after)
        };
        let claim = match rise.trouble {
            Trouble::NoClient => Claim::new(
                Verb::BE,
                "no longer read",
                application("check", ": it stopped pulling or subscribing"),
            ),
            Trouble::ConsumerStalled => Claim::new(
                Verb::event("stopped"),
                "getting acks",
                application("find out why", " does not ack"),
            ),
            _ => Claim::new(
                Verb::event("fell"),
                "behind",
                application("find out why", " does not keep up"),
            ),
        };
        let claim = claim
            .run(Command::new("nats consumer info {stream} {consumer}"))
            .related(Relation::RunsOn, rise.hosts.iter().cloned());
        let trigger = Trigger::new(
            rise.trouble,
            self.subject.clone(),
            claim,
            Period { until, ..rise.period },
        );
        Some(Trigger { backlog: Some(rise.peak), ..trigger })
    }
}

impl Rise {
    const fn is_large(&self) -> bool {
        self.peak >= self.base.backlog.saturating_mul(2).saturating_add(GROWTH)
    }
}
