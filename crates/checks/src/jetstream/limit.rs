//! Limits of streams. What it means to reach one depends on the configuration.

use nats_hindsight_model::assets::{StreamRole, effective};
use nats_hindsight_model::rows::tables::{Stream, stream};

use super::at_limit::{Behaviour, Look, Sequences};
use crate::internal::Relation;
use crate::kit::{Bad, Hidden, Judged, Level, Open, Outcome, Seen, how_to_shrink};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb};

/// How much of a limit a stream uses.
pub(super) struct Limit {
    pub(super) used: u64,
    /// 0 and -1 mean no limit.
    pub(super) most: i64,
    pub(super) is_full: bool,
    /// What is counted.
    pub(super) unit: &'static str,
    /// The name of the limit in the configuration of the stream.
    pub(super) setting: &'static str,
    /// Makes a reading of what is used.
    pub(super) reading: fn(u64) -> Reading,
}

/// What is remembered of a stream with a limit.
#[derive(Default, PartialEq, Eq)]
pub(super) struct Past {
    open: Open,
    sequences: Sequences,
}

impl Limit {
    /// Judges the limit. The columns `discard`, `retention`, `sealed` and `mirror` have to be declared.
    pub(super) fn judge(
        &self,
        stream: &Seen<'_, Stream>,
        near: &Threshold,
        past: &mut Past,
        at: &Judging<'_>,
    ) -> Judged {
        if self.most > 0
            && stream.get(stream::DISCARD).is_err()
            && !stream.attendance().is_pasted(stream.subject())
        {
            return self.by_sequences(stream, near, past, at);
        }
        self.by_policy(stream, near, &mut past.open, at).or_else(|hidden| match self.most {
            ..=0 => Ok(Outcome::NotApplicable),
            _ => Err(hidden.suspecting(self.is_full.then(|| self.at_limit()))),
        })
    }

    /// That the stream is full, where a saved document leaves out whether that does harm.
    fn at_limit(&self) -> Suspicion {
        let what = format!("at its {} limit", self.setting);
        let proof = "the full output of `nats stream info` shows the retention and discard policies, which decide \
                     whether messages are rejected or lost";
        Suspicion::new(Verb::BE, what, proof)
    }

    fn by_sequences(
        &self,
        stream: &Seen<'_, Stream>,
        near: &Threshold,
        past: &mut Past,
        at: &Judging<'_>,
    ) -> Judged {
        let (first, last) = (stream.get(stream::FIRST_SEQ)?, stream.get(stream::LAST_SEQ)?);
        let level = Level::of(self.used, self.most).measured(
            stream.subject(),
            (self.reading, self.setting),
            at,
        );
        let is_near = level.is_reached(at.settings.count(near), &mut past.open) == Some(true);
        match past.sequences.look(Look {
            first,
            last,
            is_full: self.is_full,
            time: at.context.time,
        }) {
            Behaviour::Refuses => {
                let drained = past.sequences.was_drained.then(|| Subject::clone(stream.subject()));
                self.bad(&Effect::SeemsToRefuse, level).related(Relation::DrainedBy, drained).into()
            }
            Behaviour::NotShown if is_near => {
                // A full stream that has lost its first messages is most likely a ring buffer.
                let is_suspect = self.is_full
                    && (first <= 1
                        || (past.sequences.was_drained && stream.get(stream::CONSUMERS)? > 0));
                Err(Hidden::from(Reason::FieldUnseen)
                    .suspecting(is_suspect.then(|| self.at_limit())))
            }
            Behaviour::RollsOver | Behaviour::NotShown => Ok(Outcome::Ok),
        }
    }

    fn by_policy(
        &self,
        stream: &Seen<'_, Stream>,
        near: &Threshold,
        open: &mut Open,
        at: &Judging<'_>,
    ) -> Judged {
        let refuses = stream.get(stream::DISCARD)? == "new";
        let keeps_newest = !refuses && !effective::removes_acknowledged(&stream.row()?)?;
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
            (true, false) => Effect::Refuses(stream.role()?),
            (false, _) => Effect::Drops,
        };
        let is_queue = effective::removes_acknowledged(&stream.row()?).unwrap_or(false);
        let drained = || is_queue.then(|| Subject::clone(stream.subject()));
        Level::of(self.used, self.most)
            .measured(stream.subject(), (self.reading, self.setting), at)
            .judge(near, open, at, |level| {
                self.bad(&effect, level).related(Relation::DrainedBy, drained())
            })
    }

    fn bad(&self, effect: &Effect, level: Level) -> Bad {
        let Self { unit, is_full, setting, .. } = *self;
        let (kind, now, at_limit) = match effect {
            Effect::Refuses(_) | Effect::SeemsToRefuse => {
                ("refuses", "rejecting new messages", "rejects new messages")
            }
            Effect::Stops => ("stops", "no longer mirroring", "stops mirroring"),
            Effect::Drops => (
                "drops",
                "discarding unconsumed messages",
                "discards messages that were not consumed",
            ),
        };
        let (used, percent) = (level.of_limit(unit), level.percent());
        let (severity, kind, what, detail) = if is_full {
            (Severity::Critical, kind, "full", format!("{setting} reached ({used}), {now}"))
        } else {
            (Severity::Warning, "near", "nearly full", format!("{percent} % of {setting} ({used})"))
        };
        let (step, command) = effect.first_step(setting);
        let raise = format!(
            "preview a {setting} twice as high. If the servers have room for it, apply it without --dry-run"
        );
        let preview = Command::new("nats stream edit {stream} --dry-run").flag(
            &format!("--{}", setting.replace('_', "-")),
            &self.most.saturating_mul(2).to_string(),
        );
        let claim = Claim::new(Verb::BE, what, step)
            .run(Command::new(command))
            .then(raise)
            .run(preview)
            .detail(detail)
            .afterwards(
                Phrase::from("to find the cause, compare the publish and consume rates of ")
                    .subject(),
            );
        let claim = match effect {
            Effect::Refuses(role) => claim.then(format!("to make room: {}", how_to_shrink(*role))),
            Effect::SeemsToRefuse => claim.concluded(
                "the stream grew steadily up to its limit, and has stored nothing since",
            ),
            Effect::Stops | Effect::Drops => claim,
        };
        let summary = format!(
            "the stream is at {percent} % of {setting} ({used}); at the limit it {at_limit}"
        );
        Bad::new(severity, claim, summary).kind(kind)
    }
}

/// What happens at the limit.
enum Effect {
    Refuses(StreamRole),
    /// Only its sequences show that it refuses.
    SeemsToRefuse,
    Stops,
    Drops,
}

impl Effect {
    /// What to do first, and the command that helps with it.
    fn first_step(&self, setting: &str) -> (Phrase, &'static str) {
        const INFO: &str = "nats stream info {stream}";
        let raise = || Phrase::from(format!("raise {setting} of ")).subject();
        match self {
            Self::Refuses(_) | Self::SeemsToRefuse => (raise(), INFO),
            Self::Stops => (raise().text(", and recreate the mirror if it does not resume. That loses the messages that its origin no longer has"), INFO),
            Self::Drops => (
                Phrase::from("find the consumer of ")
                    .subject()
                    .text(" with the most unprocessed messages"),
                "nats consumer report {stream}",
            ),
        }
    }
}
