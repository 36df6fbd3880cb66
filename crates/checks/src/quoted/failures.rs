//! Puts the errors that are about one failure together, so that it is told once.

use std::collections::BTreeMap;

use nats_hindsight_messages::{Severity, Specificity};
use nats_hindsight_model::intake::{Identity, QuotedError, TextErrors};

#[derive(Clone, Copy)]
pub(super) struct Occurrence<'a> {
    pub(super) path: &'a str,
    pub(super) error: &'a QuotedError,
}

#[derive(Default)]
pub(super) struct Failure<'a> {
    /// Its most specific error, in each text that has it.
    pub(super) errors: Vec<Occurrence<'a>>,
    /// The vaguer errors of the same command or stack trace.
    pub(super) symptoms: Vec<Occurrence<'a>>,
}

pub(super) fn group<'a>(texts: &[TextErrors<'a>]) -> BTreeMap<Identity, Failure<'a>> {
    let mut all: BTreeMap<Identity, Failure<'a>> = BTreeMap::new();
    for &TextErrors { path, errors } in texts {
        let ranked: Vec<_> = errors.iter().map(|error| (error, rank(error))).collect();
        for &(error, own) in &ranked {
            let beside = ranked.iter().filter(|(it, _)| it.quote.failure == error.quote.failure);
            let occurrence = Occurrence { path, error };
            match beside.max_by_key(|(_, rank)| *rank) {
                Some((best, rank))
                    if *rank > own && own.specificity <= Some(Specificity::Symptom) =>
                {
                    all.entry(best.identity()).or_default().symptoms.push(occurrence);
                }
                _ => all.entry(error.identity()).or_default().errors.push(occurrence),
            }
        }
    }
    // Prose often repeats an error without the stream that its command names.
    let unnamed: Vec<Identity> = all.keys().filter(|it| it.stream.is_empty()).cloned().collect();
    for identity in unnamed {
        let mut alike = all
            .range(&identity..)
            .map(|(it, _)| it)
            .take_while(|it| it.message == identity.message);
        if let Some(named) = alike.find(|it| !it.stream.is_empty()).cloned()
            && let Some(repeated) = all.remove(&identity)
        {
            let failure = all.entry(named).or_default();
            failure.errors.extend(repeated.errors);
            failure.symptoms.extend(repeated.symptoms);
        }
    }
    all
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_serious: bool,
    /// `None` if the catalogue lacks the error.
    specificity: Option<Specificity>,
}

fn rank(error: &QuotedError) -> Rank {
    let explanation = error.explanation();
    Rank {
        is_serious: explanation.as_ref().is_none_or(|it| it.severity() > Severity::Info),
        specificity: explanation.map(|it| it.advice().specificity),
    }
}
