//! What happened in a system without being a fault by itself: edits, rollouts, steps in load, a cut link, planned
//! work. These triggers have a time and a scope, but no severity, and are candidates for the cause of findings.
//!
//! | module | finds |
//! |---|---|
//! | `edits` | edited and deleted assets, and bursts of elections |
//! | `rollouts` | new versions of services |
//! | `load` | steps in the rate of messages, connections and API requests |
//! | `backlog` | consumers that fall behind, and why |
//! | `contacts`, `absences` | who hears whom in one epoch, and who was away over several |
//! | `connectivity` | whether a server was hung or isolated, or one link was cut |
//! | `majority` | what only seems lost, from an isolated server or across a cut gateway |
//! | `operations` | planned work, and the effects that it absorbs |
//! | `uneventful` | step-downs and deployments |
//! | `by_subject` | the episodes and periods of one subject |

mod absences;
mod backlog;
mod by_subject;
mod connectivity;
mod contacts;
mod edits;
mod load;
mod majority;
mod operations;
mod rollouts;
mod uneventful;

use std::collections::BTreeMap;

pub(super) use contacts::Contacts;
use nats_hindsight_model::logs::Scene;

use super::episode::{Episode, Period};
use crate::changes::{DatedChange, State};
use crate::internal::Trouble;
use crate::report::{Subject, digest, fingerprint};
use crate::verdict::Claim;

/// Most triggers that one track keeps. The oldest go first.
const MAX_TRIGGERS: usize = 20_000;

#[derive(Clone)]
pub(super) struct Trigger {
    pub(super) trouble: Trouble,
    /// At least one.
    pub(super) subjects: Vec<Subject>,
    /// What happened, and what to do if it is the cause.
    pub(super) claim: Claim,
    pub(super) period: Period,
    /// The most messages that a consumer was behind.
    pub(super) backlog: Option<u64>,
    /// What to say instead if no trouble goes with it. Without this, it is never taken for planned work.
    if_planned: Option<Box<Claim>>,
}

impl Trigger {
    fn new(trouble: Trouble, subject: Subject, claim: Claim, period: Period) -> Self {
        Self { trouble, subjects: vec![subject], claim, period, backlog: None, if_planned: None }
    }

    pub(super) fn id(&self) -> String {
        let mut parts: Vec<String> =
            self.subjects.iter().map(|it| fingerprint(self.trouble.name(), it)).collect();
        parts.push(self.period.by.to_string());
        digest(&parts.iter().map(String::as_str).collect::<Vec<_>>())
    }
}

/// Follows the epochs of one track.
#[derive(Default)]
pub(super) struct Recorder {
    /// The start of the last epoch.
    last_ms: Option<i64>,
    absences: absences::Absences,
    backlogs: backlog::Backlogs,
    load: load::Load,
    rollouts: rollouts::Rollouts,
    /// The triggers that are over.
    ended: Vec<Trigger>,
}

/// One epoch, and how it differs from the one before.
pub(super) struct Step<'a> {
    pub(super) time_ms: i64,
    pub(super) contacts: &'a Contacts,
    pub(super) state: Option<&'a State>,
    pub(super) before: Option<&'a State>,
    pub(super) changes: &'a [DatedChange],
}

impl Recorder {
    pub(super) fn add(&mut self, step: &Step<'_>) {
        let after = self.last_ms.replace(step.time_ms).unwrap_or(i64::MIN);
        let interval = Period { after, by: step.time_ms, until: step.time_ms };
        self.absences.add(step.contacts, interval);
        let Some(state) = step.state else { return };
        self.backlogs.add(state, interval, &mut self.ended);
        self.load.add(state, interval, &mut self.ended);
        self.rollouts.add(state, interval, &mut self.ended);
        if let Some(before) = step.before {
            self.ended.extend(edits::all(step, before, state, interval));
        }
        keep_newest(&mut self.ended);
    }

    /// Drops what was over before a time.
    pub(super) fn forget(&mut self, before_ms: i64) {
        self.ended.retain(|trigger| trigger.period.until >= before_ms);
        self.absences.forget(before_ms);
        self.backlogs.forget(before_ms);
    }
}

fn keep_newest<T>(all: &mut Vec<T>) {
    if all.len() > MAX_TRIGGERS {
        all.drain(..all.len() - MAX_TRIGGERS / 2);
    }
}

/// All triggers of a system. What they show also dates episodes, overrules a single server's view, and absorbs the
/// expected effects of planned work. `scene` has the logs on the clock of the epochs.
pub(super) fn conclude(
    recorders: &BTreeMap<usize, Recorder>,
    scene: Option<&Scene>,
    episodes: &mut Vec<Episode>,
) -> Vec<Trigger> {
    let mut all = Vec::new();
    for recorder in recorders.values() {
        recorder.backlogs.date(episodes);
        all.extend_from_slice(&recorder.ended);
        all.extend(recorder.backlogs.lasting());
        all.extend(recorder.load.lasting());
        all.extend(recorder.rollouts.lasting());
        all.extend(operations::of_servers(&recorder.absences, scene, episodes));
    }
    let absences: Vec<_> = recorders.values().map(|recorder| &recorder.absences).collect();
    all.extend(connectivity::decide(&absences, &all, scene, episodes));
    all.sort_by(|a, b| {
        (a.trouble, &a.subjects, a.period.by).cmp(&(b.trouble, &b.subjects, b.period.by))
    });
    // Several collectors and sources see the same.
    all.dedup_by(|later, first| {
        let is_same = later.trouble == first.trouble
            && later.subjects == first.subjects
            && later.period.after < first.period.until;
        if is_same {
            first.period = first.period.joined(later.period);
        }
        is_same
    });
    load::drop_repeated(&mut all);
    uneventful::mark_as_planned(&mut all, episodes);
    operations::absorb(&all, episodes);
    all
}
