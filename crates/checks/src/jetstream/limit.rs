//! Limits of streams. What it means to reach one depends on the configuration.

use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::kit::{Bad, Judged, Level, Open, Outcome, Seen};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Suspicion, Verb};

/// How much of a limit a stream uses.
pub(super) struct Limit {
    pub(super) used: u64,
    /// 0 and -1 mean no limit.
    pub(super) most: i64,
    pub(super) is_full: bool,
    /// What is counted.
    pub(super) unit: &'static str,
}

impl Limit {
    /// Judges the limit. The columns `discard`, `retention`, `sealed` and `mirror` have to be declared.
    pub(super) fn judge(
        &self,
        stream: &Seen<'_, Stream>,
        near: &Threshold,
        open: &mut Open,
        at: &Judging<'_>,
    ) -> Judged {
        self.by_policy(stream, near, open, at).or_else(|hidden| match self.most {
            ..=0 => Ok(Outcome::NotApplicable),
            _ => Err(hidden.suspecting(self.is_full.then(|| self.at_limit()))),
        })
    }

    /// That the stream is full, where a saved document leaves out whether that does harm.
    fn at_limit(&self) -> Suspicion {
        let what = format!("at its limit of {}", self.unit);
        let proof = "the whole output of `nats stream info` shows its retention and discard policy, which decide \
                     whether messages are refused or lost";
        Suspicion::new(Verb::BE, what, proof)
    }

    fn by_policy(
        &self,
        stream: &Seen<'_, Stream>,
        near: &Threshold,
        open: &mut Open,
        at: &Judging<'_>,
    ) -> Judged {
        let refuses = stream.get(stream::DISCARD)? == "new";
        let keeps_newest = !refuses && stream.get(stream::RETENTION)? == "limits";
        let above = u64::try_from(self.most).is_ok_and(|most| most > 0 && self.used > most);
        // Up to the limit, being a mirror changes only the advice.
        let is_mirror = match stream.get(stream::MIRROR) {
            Err(_) if !above => false,
            mirror => !mirror?.is_empty(),
        };
        if stream.get(stream::SEALED)? {
            return Ok(Outcome::NotApplicable);
        }
        // A ring buffer is full all its life. A mirror above its limit is not held by it.
        if self.most > 0 && (keeps_newest || (is_mirror && above)) {
            *open = Open::default();
            return Ok(Outcome::Ok);
        }
        let effect = match (refuses, is_mirror) {
            (true, true) => Effect::Stops,
            (true, false) => Effect::Refuses,
            (false, _) => Effect::Drops,
        };
        Level::of(self.used, self.most).judge(near, open, at, |level| self.bad(&effect, level))
    }

    fn bad(&self, effect: &Effect, level: Level) -> Bad {
        let Self { unit, is_full, .. } = self;
        let (kind, detail, step) = match effect {
            Effect::Refuses => ("refuses", "new messages are refused", RAISE),
            Effect::Stops => ("stops", "it copies nothing more", RENEW),
            Effect::Drops => ("drops", "unread messages are dropped", FIND),
        };
        let step = Phrase::from(step[0]).subject().text(step[1]);
        let (severity, kind, what, detail) = if *is_full {
            (Severity::Critical, kind, "full", detail.to_owned())
        } else {
            let detail = format!("{} % of its {unit}", level.percent());
            (Severity::Warning, "near", "nearly full", detail)
        };
        let claim = Claim::new(Verb::BE, what, step).detail(detail);
        Bad::new(severity, claim, level.in_words(unit)).kind(kind)
    }
}

/// What happens at the limit.
enum Effect {
    Refuses,
    Stops,
    Drops,
}

/// What to do, before and after the name of the stream.
const RAISE: [&str; 2] = ["raise the limit of ", ", or delete from it"];
const RENEW: [&str; 2] = ["raise the limit of ", ", then make it anew"];
const FIND: [&str; 2] = ["find the consumer of ", " that does not keep up"];
