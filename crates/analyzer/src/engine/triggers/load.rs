//! Steps in the rate of messages, connections and JetStream API requests.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::tables::{server, stream};

use super::Trigger;
use crate::changes::{Facts, State, Thing};
use crate::engine::episode::Period;
use crate::internal::{Relation, Trouble};
use crate::report::Subject;
use crate::verdict::{Claim, Command, Phrase, Verb};
use crate::words::number;

/// A rate is a surge from this multiple of the usual one on, and until it falls below half of that.
const FACTOR: f64 = 6.0;

/// Intervals that have to be seen before a rate counts as usual.
const SETTLED: u32 = 2;

/// A counter whose rate is followed.
struct Counter {
    /// The kind of thing that has it.
    of: &'static str,
    read: fn(&Facts) -> Option<u64>,
    trouble: Trouble,
    unit: &'static str,
    /// Below this many per second, no step matters.
    least: f64,
    step: &'static str,
    command: &'static str,
}

const PUBLISHERS: &str = "nats server report connections --sort=in-msgs --account={account_id}";

static COUNTERS: [Counter; 4] = [
    Counter {
        of: "stream",
        read: |it| it.get(stream::LAST_SEQ),
        trouble: Trouble::MessageSurge,
        unit: "messages",
        least: 30.0,
        step: "find and throttle the publisher of the surge on ",
        command: PUBLISHERS,
    },
    Counter {
        of: "account",
        read: |it| it.published,
        trouble: Trouble::MessageSurge,
        unit: "messages",
        least: 300.0,
        step: "find and throttle the publisher of the surge in ",
        command: PUBLISHERS,
    },
    Counter {
        of: "server",
        read: |it| it.get(server::TOTAL_CONNECTIONS),
        trouble: Trouble::ConnectionSurge,
        unit: "new connections",
        least: 4.0,
        step: "find the application that opens so many connections to ",
        command: "nats server report connections",
    },
    Counter {
        of: "server",
        read: |it| it.get(server::JS_API_TOTAL),
        trouble: Trouble::ApiSurge,
        unit: "JetStream API requests",
        least: 20.0,
        step: "find the application that sends so many API requests to ",
        command: "nats events --js-advisory",
    },
];

#[derive(Default)]
pub(super) struct Load {
    /// For each counter.
    rates: [BTreeMap<Thing, Rate>; 4],
}

struct Rate {
    count: u64,
    counted_ms: i64,
    /// A moving average, per second.
    usual: f64,
    intervals: u32,
    surge: Option<Box<Trigger>>,
}

impl Load {
    pub(super) fn add(&mut self, state: &State, interval: Period, ended: &mut Vec<Trigger>) {
        for (counter, rates) in COUNTERS.iter().zip(&mut self.rates) {
            let usual_total: f64 = rates.values().map(|rate| rate.usual).sum();
            for (thing, facts) in state.of_kind(counter.of) {
                let Some(count) = (counter.read)(facts) else { continue };
                let Some(rate) = rates.get_mut(thing) else {
                    rates.insert(
                        thing.clone(),
                        Rate {
                            count,
                            counted_ms: interval.by,
                            usual: 0.0,
                            intervals: 0,
                            surge: None,
                        },
                    );
                    continue;
                };
                let period = Period { after: rate.counted_ms, by: interval.by, until: i64::MAX };
                let Some(per_second) = rate.advance(count, interval.by) else { continue };
                let threshold = (rate.usual * FACTOR).max(counter.least);
                if rate.surge.is_some() && per_second >= threshold / 2.0 {
                    continue;
                }
                ended.extend(rate.end_surge(interval.by));
                if rate.intervals < SETTLED || per_second < threshold {
                    rate.intervals = rate.intervals.saturating_add(1);
                    rate.usual += (per_second - rate.usual) / f64::from(rate.intervals.min(10));
                } else if let Some(subject) = facts.subject(thing) {
                    let mut claim = counter.claim(per_second, rate.usual);
                    // Only a surge that is most of the load can be blamed for what others on these servers suffer.
                    if per_second > usual_total {
                        claim = claim.related(
                            Relation::Affects,
                            facts
                                .host_subjects()
                                .first()
                                .and_then(Subject::cluster)
                                .into_iter()
                                .chain(subject.account()),
                        );
                    }
                    rate.surge =
                        Some(Box::new(Trigger::new(counter.trouble, subject, claim, period)));
                }
            }
            rates.retain(|_, rate| {
                let is_recent = interval.by - rate.counted_ms < Period::MEMORY_MS;
                if !is_recent {
                    ended.extend(rate.end_surge(rate.counted_ms));
                }
                is_recent
            });
        }
    }

    pub(super) fn lasting(&self) -> impl Iterator<Item = Trigger> {
        self.rates
            .iter()
            .flat_map(BTreeMap::values)
            .filter_map(|rate| rate.surge.as_deref().cloned())
    }
}

/// The surge of an account says nothing new beside that of one of its streams.
pub(super) fn drop_repeated(all: &mut Vec<Trigger>) {
    let mut of_streams: BTreeMap<Subject, Vec<Period>> = BTreeMap::new();
    for surge in all.iter().filter(|it| it.trouble == Trouble::MessageSurge) {
        if let Some(account) = surge
            .claim
            .circumstances()
            .related_by(Relation::Affects)
            .find(|it| matches!(it, Subject::Account { .. }))
        {
            of_streams.entry(account.clone()).or_default().push(surge.period);
        }
    }
    all.retain(|it| {
        of_streams
            .get(&it.subjects[0])
            .is_none_or(|surges| !surges.iter().any(|surge| surge.overlaps(it.period)))
    });
}

impl Rate {
    /// The growth per second since the last count. A counter that fell belongs to a new process or a lagging
    /// replica, and its way back up is no surge.
    fn advance(&mut self, count: u64, time_ms: i64) -> Option<f64> {
        let grown = count.checked_sub(std::mem::replace(&mut self.count, count));
        let millis = time_ms - std::mem::replace(&mut self.counted_ms, time_ms);
        if grown.is_none() {
            self.intervals = 0;
        }
        (millis > 0).then_some(grown? as f64 * 1000.0 / millis as f64)
    }

    fn end_surge(&mut self, time_ms: i64) -> Option<Trigger> {
        let mut surge = *self.surge.take()?;
        surge.period.until = time_ms;
        Some(surge)
    }
}

impl Counter {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the cast saturates"
    )]
    fn claim(&self, per_second: f64, usual: f64) -> Claim {
        let [now, before] = [per_second, usual].map(|rate| number(rate.round() as u64));
        Claim::new(
            Verb::event("got"),
            format!("a surge of {}", self.unit),
            Phrase::from(self.step).subject(),
        )
        .run(Command::new(self.command))
        .detail(format!("{now} per second, up from {before}"))
    }
}
