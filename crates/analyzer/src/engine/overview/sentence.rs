//! An event in one sentence: its root, and its worst effect.

use nats_hindsight_checks::causes::{DELIBERATE, SYMPTOMS};

use super::says::subjects;
use super::timeless::is_restated_by;
use super::told::{Clause, Told};
use crate::internal::Trouble;
use crate::plain::width;
use crate::report::{Precedent, Sentence, Subject};
use crate::words::duration_ms;

/// Columns up to which the sentence of an event gains a further clause or a detail.
const COLUMNS: usize = 110;

impl<'a> Told<'a> {
    /// Its sentence. If its root is only a symptom, a change just before it follows.
    pub(super) fn sentence_after_change(&self) -> Sentence {
        let is_symptom = self.root().is_some_and(|root| SYMPTOMS.contains(&root.kind));
        // A change with effects of its own is another event.
        let is_suspect = |it: &&Precedent| {
            it.ms <= JUST_BEFORE_MS
                && DELIBERATE.contains(&it.change.kind)
                && (it.change.kind == Trouble::Deployment
                    || self.chains.diagnosis.links.iter().all(|link| link.cause != it.change.id))
        };
        match self.precedents().into_iter().find(is_suspect) {
            Some(precedent) if is_symptom => {
                self.without_details().text(". It began ").then(&after(precedent))
            }
            _ => self.sentence(),
        }
    }

    /// Cause and effects in one sentence without its full stop: `a3 is down, so service billing is down`.
    pub(super) fn sentence(&self) -> Sentence {
        if let ([only], []) = (self.causes.as_slice(), self.effects.as_slice())
            && self.trigger.is_none()
            && only.has_detail()
            && fits(&only.long())
        {
            return only.long();
        }
        if let ([only], [], None) = (self.causes.as_slice(), self.effects.as_slice(), self.trigger)
            && let [finding] = only.findings.as_slice()
            && let Some(cause) =
                finding.claim.circumstances().meaning.as_ref().and_then(|it| it.cause.as_ref())
        {
            return only.short().text(": ").then(cause);
        }
        // The reason that Kubernetes gives stands for the detail that did not fit.
        match self.findings().find_map(|finding| finding.claim.circumstances().reason.as_ref()) {
            Some(reason) => self.without_details().text(" (").name(reason).text(")"),
            None => self.without_details(),
        }
    }

    /// The subjects of the clause before the worst effect, if there is one such clause.
    fn named_before(&self) -> Vec<&'a Subject> {
        match (self.first_effect(), self.trigger, self.causes.as_slice()) {
            (Some(clause), ..) | (None, None, [clause]) => subjects(&clause.findings),
            (None, Some(trigger), _) => trigger.what.subjects.iter().collect(),
            _ => Vec::new(),
        }
    }

    fn without_details(&self) -> Sentence {
        let causes: Vec<Sentence> = self
            .offline_clause()
            .into_iter()
            .chain(self.causes.iter().map(Clause::short))
            .collect();
        let mut cause = match (self.trigger, self.causes.as_slice()) {
            (Some(trigger), _) => trigger.what.says.clone(),
            // What an edit changed, and why JetStream stopped, is the point of it.
            (_, [only])
                if matches!(
                    only.first().trouble,
                    Trouble::StreamEdit | Trouble::JetstreamUnhealthy
                ) && fits(&only.long()) =>
            {
                only.long()
            }
            _ => Sentence::default().list(&causes, 2, Sentence::then),
        };
        if let Some(first) = self.first_effect() {
            cause = cause.text(", so ").then(&first.short());
        }
        let Some((first, rest)) = self.effects.split_first() else {
            return cause;
        };
        if let [only] = self.causes.as_slice()
            && is_restated_by(only.first(), first.first())
        {
            return cause;
        }
        let one = cause.text(", so ").then(&first.short_after(&self.named_before()));
        let second = rest.first().filter(|second| second.severity == first.severity);
        let two = second.map(|second| one.clone().text(", and ").then(&second.short()));
        two.filter(fits).unwrap_or(one)
    }
}

/// A change that is no longer ago than this at the onset belongs into the headline.
const JUST_BEFORE_MS: i64 = 20_000;

/// `4 s after stream JOBS was reconfigured`.
pub(super) fn after(precedent: &Precedent) -> Sentence {
    let when = if precedent.ms < 1000 {
        "at about the time when ".to_owned()
    } else {
        format!("{} after ", duration_ms((precedent.ms + 500) / 1000 * 1000))
    };
    Sentence::from(when).then(&precedent.change.says)
}

fn fits(sentence: &Sentence) -> bool {
    width(&sentence.to_string()) <= COLUMNS
}
