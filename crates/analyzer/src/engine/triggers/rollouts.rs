//! New versions of services, and whether their instances fail more than the old ones.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::Trigger;
use crate::changes::{Served, State};
use crate::engine::episode::Period;
use crate::internal::{Relation, Trouble};
use crate::report::Subject;
use crate::verdict::{Claim, Command, Phrase, Verb};
use crate::words::number;

/// Fewest requests by which a version is judged.
const REQUESTS: u64 = 10;

/// Percentage points by which its share of errors has to exceed that of the old version.
const WORSE: u64 = 25;

#[derive(Default)]
pub(super) struct Rollouts {
    services: BTreeMap<Subject, Service>,
}

struct Service {
    /// The versions that ran when it was last seen.
    versions: BTreeMap<SmolStr, Served>,
    seen_ms: i64,
    /// The last one, until its new instances have served enough requests.
    rollout: Option<Rollout>,
}

struct Rollout {
    old: SmolStr,
    new: SmolStr,
    served_by_old: Served,
    served_by_new: Served,
    period: Period,
}

impl Rollouts {
    pub(super) fn add(&mut self, state: &State, interval: Period, ended: &mut Vec<Trigger>) {
        for (thing, facts) in state.of_kind("service") {
            let Some(subject) = facts.subject(thing) else { continue };
            let mut now =
                Service { versions: facts.served.clone(), seen_ms: interval.by, rollout: None };
            if let Some(before) = self.services.remove(&subject) {
                now.rollout = before.rollout;
                let new =
                    now.versions.keys().find(|version| !before.versions.contains_key(*version));
                if let Some((new, (old, served))) = new.zip(before.versions.last_key_value()) {
                    let period = Period { after: before.seen_ms, ..interval };
                    let next = Rollout {
                        old: old.clone(),
                        new: new.clone(),
                        served_by_old: *served,
                        served_by_new: Served::default(),
                        period,
                    };
                    ended
                        .extend(now.rollout.replace(next).map(|earlier| earlier.trigger(&subject)));
                }
            }
            if let Some(rollout) = &mut now.rollout
                && let Some(served) = now.versions.get(&rollout.new)
            {
                rollout.served_by_new = *served;
            }
            ended.extend(
                now.rollout
                    .take_if(|it| it.served_by_new.requests >= REQUESTS)
                    .map(|it| it.trigger(&subject)),
            );
            self.services.insert(subject, now);
        }
        self.services.retain(|_, service| interval.by - service.seen_ms < Period::MEMORY_MS);
    }

    pub(super) fn lasting(&self) -> impl Iterator<Item = Trigger> {
        self.services
            .iter()
            .filter_map(|(subject, service)| Some(service.rollout.as_ref()?.trigger(subject)))
    }
}

impl Rollout {
    fn trigger(&self, service: &Subject) -> Trigger {
        let what = Phrase::from("rolled out from ").name(&self.old).text(" to ").name(&self.new);
        let step = Phrase::from("consider rolling ")
            .subject()
            .text(" back to ")
            .name(&self.old)
            .text(", and read the logs of its instances on ")
            .name(&self.new);
        let planned =
            Claim::new(Verb::WAS, what.clone(), "check that its clients work with the new version");
        let mut if_planned = Some(Box::new(planned));
        let mut claim =
            Claim::new(Verb::WAS, what, step).run(Command::new("nats service stats {service}"));
        let percent = |served: Served| served.errors.saturating_mul(100) / served.requests.max(1);
        if percent(self.served_by_new) >= percent(self.served_by_old).saturating_add(WORSE) {
            let failed = |served: Served| {
                format!(" failed {} of {}", number(served.errors), number(served.requests))
            };
            let contrast = Phrase::default()
                .name(&self.new)
                .text(&failed(self.served_by_new))
                .text(" requests, and ")
                .name(&self.old)
                .text(&failed(self.served_by_old));
            claim = claim.detail(contrast).related(Relation::Affects, [service.clone()]);
            if_planned = None;
        }
        Trigger {
            if_planned,
            ..Trigger::new(Trouble::Rollout, service.clone(), claim, self.period)
        }
    }
}
