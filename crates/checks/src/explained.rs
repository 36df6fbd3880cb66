//! The claim of a message that the catalogue explains, wherever it was found.

use nats_hindsight_messages::{self as messages, Entry, Explanation, Part};

use crate::internal::{Meaning, Trouble};
use crate::report::{Sentence, Severity};
use crate::verdict::{Claim, Command, Phrase, Verb};

/// What failed and why, with the steps of the cause. `opening` says where, such as `on a1, `, and may be empty.
pub(crate) fn claim(explanation: &Explanation<'_, '_>, opening: Phrase) -> Claim {
    remedy(explanation).saying(opening.sentence(&says(explanation)))
}

/// The steps and the meaning of a message, for a claim that has words of its own.
pub(crate) fn remedy(explanation: &Explanation<'_, '_>) -> Claim {
    let advice = explanation.advice();
    let mut steps = advice
        .steps
        .iter()
        .map(|step| Phrase::default().sentence(&filled(explanation, advice, step)));
    let mut claim = Claim::new(Verb::CLAUSE, Phrase::default(), steps.next().unwrap_or_default());
    if let Some(command) = &advice.command {
        claim = claim.run(Command::new(command));
    }
    let mut claim = steps.fold(claim, Claim::then);
    let named = explanation.operation.entry.trouble.as_ref().or(advice.trouble.as_ref());
    let known = claim.circumstances_mut();
    known.trouble = named.and_then(|name| Trouble::named(name));
    known.meaning = Some(Meaning {
        cause: None,
        means: advice.means.clone(),
        causes: advice.causes.clone(),
        specificity: advice.specificity as u8,
    });
    claim
}

pub(crate) fn says(explanation: &Explanation<'_, '_>) -> Sentence {
    let of = |entry: &Entry| filled(explanation, entry, &entry.says);
    let operation = of(explanation.operation.entry);
    match &explanation.cause {
        Some(cause) => operation.text(": ").then(&of(cause.entry)),
        None => operation,
    }
}

/// A harmless message has none.
pub(crate) fn severity(explanation: &Explanation<'_, '_>) -> Option<Severity> {
    match explanation.severity() {
        messages::Severity::Harmless => None,
        messages::Severity::Info => Some(Severity::Info),
        messages::Severity::Warning => Some(Severity::Warning),
        messages::Severity::Critical => Some(Severity::Critical),
    }
}

pub(crate) fn filled(explanation: &Explanation<'_, '_>, entry: &Entry, template: &str) -> Sentence {
    let parts =
        explanation.fill(entry, template).into_iter().filter(|part| !part.as_str().is_empty());
    parts.fold(Sentence::default(), |all, part| match part {
        Part::Words(words) => all.text(words),
        Part::Value(value) => all.name(value),
    })
}
