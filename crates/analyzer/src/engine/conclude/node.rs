//! What linking needs of an episode or a trigger: its place in the system, and in time.

use nats_hindsight_checks::causes::{Observed, setting_explains};

use crate::engine::episode::{Episode, Period, millis};
use crate::engine::triggers::Trigger;
use crate::internal::{Relation, Timing, Trouble};
use crate::report::{Severity, Subject};
use crate::verdict::Claim;

/// How far apart two logs, or a log and an epoch, may tell the same moment.
const LOGGED_APART_MS: i64 = 5_000;

/// The longest time until the routes to a hung server close, with the default pings. Peers log a hang only then.
const STALE_MS: i64 = 120_000;

pub(super) struct Node<'a> {
    pub(super) id: String,
    pub(super) trouble: Trouble,
    pub(super) subjects: &'a [Subject],
    pub(super) claim: &'a Claim,
    pub(super) period: Period,
    /// `None` for a trigger.
    pub(super) episode: Option<&'a Episode>,
    /// Whether it was there from the first epoch to the last, and did not get worse.
    pub(super) is_chronic: bool,
    pub(super) backlog: Option<u64>,
}

impl<'a> Node<'a> {
    pub(super) fn of_episode(episode: &'a Episode, is_chronic: bool) -> Self {
        Self {
            id: episode.id.clone(),
            trouble: episode.trouble(),
            subjects: std::slice::from_ref(&episode.subject),
            claim: &episode.claim,
            period: episode.period(),
            episode: Some(episode),
            is_chronic,
            backlog: None,
        }
    }

    pub(super) fn of_trigger(trigger: &'a Trigger) -> Self {
        let Trigger { trouble, subjects, claim, period, backlog, .. } = trigger;
        Self {
            id: trigger.id(),
            trouble: *trouble,
            subjects,
            claim,
            period: *period,
            episode: None,
            is_chronic: false,
            backlog: *backlog,
        }
    }

    pub(super) fn is_found_by(&self, code: &str) -> bool {
        self.episode.is_some_and(|episode| episode.check.code == code)
    }

    pub(super) fn is_serious(&self) -> bool {
        self.episode.is_some_and(|episode| episode.worst_severity() > Severity::Info)
    }

    /// The subjects from which effects can reach it.
    pub(super) fn keys_as_cause(&self) -> Vec<(Relation, Subject)> {
        let affected = self.claim.circumstances().related_by(Relation::Affects);
        let mut keys: Vec<_> =
            affected.map(|subject| (Relation::Affects, subject.clone())).collect();
        for subject in self.subjects {
            keys.push((Relation::Same, subject.clone()));
            match subject {
                Subject::Server { .. } => {
                    keys.extend(subject.cluster().map(|cluster| (Relation::Peer, cluster)));
                    keys.push((Relation::Peer, Subject::MetaGroup { domain: "".into() }));
                }
                Subject::Stream { .. } => {
                    keys.extend(subject.account().map(|account| (Relation::PublishesTo, account)));
                }
                _ => keys.extend(subject.stream().map(|stream| (Relation::DrainedBy, stream))),
            }
        }
        keys
    }

    /// Where its causes in one relation are filed. Some relations follow from the subject, and checks state the others.
    pub(super) fn keys_as_effect(&self, via: Relation) -> Vec<(Relation, Subject)> {
        let own = &self.subjects[0];
        let subjects: Vec<Subject> = match via {
            Relation::Same => vec![own.clone()],
            Relation::Stream => own.stream().into_iter().collect(),
            Relation::Account => own.account().into_iter().collect(),
            Relation::Cluster => own.cluster().into_iter().collect(),
            Relation::Peer => vec![own.cluster().unwrap_or_else(|| own.clone())],
            Relation::Affects => {
                [Some(own.clone()), own.stream(), own.cluster()].into_iter().flatten().collect()
            }
            stated => self.claim.circumstances().related_by(stated).cloned().collect(),
        };
        let is_filed_apart = matches!(
            via,
            Relation::Affects | Relation::Peer | Relation::PublishesTo | Relation::DrainedBy
        );
        subjects
            .into_iter()
            .map(|subject| (if is_filed_apart { via } else { Relation::Same }, subject))
            .collect()
    }

    /// Whether it happened to the servers of another cluster than that of `other`.
    pub(super) fn is_in_another_cluster(&self, other: &Self) -> bool {
        let own = &self.subjects[0];
        matches!(own, Subject::Server { .. } | Subject::Cluster { .. })
            && !matches!(other.subjects[0], Subject::Gateway { .. } | Subject::LeafNode { .. })
            && other.subjects[0].cluster().is_some_and(|cluster| Some(cluster) != own.cluster())
    }

    pub(super) fn clock(&self) -> Option<&String> {
        self.episode?.span.clock.as_ref()
    }

    fn is_logged(&self) -> bool {
        self.episode.is_some_and(|episode| episode.span.is_exact())
    }

    fn exact_ms(&self) -> Option<i64> {
        self.episode?.span.opened.moment.at.as_deref().map(millis)
    }

    pub(super) fn overlaps(&self, other: &Self) -> bool {
        if other.timing() == Timing::Reported {
            return self.is_serious();
        }
        let slack = if self.is_logged() || other.is_logged() { LOGGED_APART_MS } else { 0 };
        let longer =
            |period: Period| Period { until: period.until.saturating_add(slack), ..period };
        self.clock() == other.clock() && longer(self.period).overlaps(longer(other.period))
    }

    /// Whether it had not begun when another one had. A log may tell it up to `delay_ms` late.
    pub(super) fn is_later_than(&self, other: &Self, delay_ms: i64) -> bool {
        match self.exact_ms() {
            Some(exact) if self.is_logged() || other.exact_ms().is_some() => {
                exact - other.period.by > delay_ms
            }
            _ => self.period.after >= other.period.by,
        }
    }

    const fn timing(&self) -> Timing {
        self.claim.circumstances().timing
    }

    pub(super) fn holds_throughout(&self) -> bool {
        self.is_chronic || self.timing() == Timing::Standing
    }

    /// Whether an effect is of the kind that this standing condition brings about.
    fn predicts(&self, effect: &Episode) -> bool {
        let observed = Observed {
            trouble: effect.trouble(),
            kind: &effect.circumstances().kind,
            logins: effect.circumstances().logins.as_ref(),
            evidence: &effect.evidence,
            is_cured: effect.span.closed.is_some() && !effect.claim.is_event(),
            was_good: effect.span.opened.last_good.is_some() && !effect.span.is_exact(),
        };
        setting_explains(self.trouble, self.claim.circumstances(), &observed)
    }

    /// Whether the times allow it to be the cause. With `within_ms`, the effect has to begin that soon after it.
    pub(super) fn may_cause(&self, effect: &Self, within_ms: Option<i64>) -> bool {
        match (self.timing(), effect.timing()) {
            (_, Timing::Standing) => false,
            (Timing::Standing, _) => {
                self.is_serious() && effect.episode.is_some_and(|it| self.predicts(it))
            }
            (_, Timing::Reported) => self.is_serious(),
            (_, Timing::Dated) => self.precedes(effect, within_ms),
        }
    }

    fn precedes(&self, effect: &Self, within_ms: Option<i64>) -> bool {
        let is_advice = |node: &Self| node.episode.is_some_and(Episode::is_advice);
        if let Some(within) = within_ms {
            return self.clock() == effect.clock()
                && !effect.is_chronic
                && !self.is_chronic
                && !is_advice(effect)
                && !self.is_later_than(effect, LOGGED_APART_MS / 2)
                && effect.period.began() <= self.period.by.saturating_add(within);
        }
        // Advice goes with what would be acted on first, whichever was seen first.
        if is_advice(effect) {
            return self.episode.is_some() && self.overlaps(effect);
        }
        let delay = if effect.is_chronic { 0 } else { STALE_MS };
        self.overlaps(effect) && !self.is_later_than(effect, delay)
    }
}
