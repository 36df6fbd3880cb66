//! Passes what a check said about an epoch on to the engine.

use std::sync::Arc;

use nats_hindsight_verdict::verdict::{Closing, Judgement, Judging, Verdict};

/// Repeats everything that a case can expect, with each verdict passed through `change`.
pub(super) fn replay(said: Judgement, out: &mut Judging<'_>, change: impl Fn(Verdict) -> Verdict) {
    let mut verdicts = said.verdicts;
    for (subjects, plain) in said.plain {
        for (subject, verdict) in subjects.iter().zip(plain) {
            verdicts.extend(verdict.map(|plain| (Arc::clone(subject), plain.into(), None)));
        }
    }
    for (subject, verdict, members) in verdicts {
        let members = members.as_deref().unwrap_or_default().iter().cloned();
        match change(verdict) {
            Verdict::Ok(closing) if closing == Closing::cured() => out.ok(subject, members),
            Verdict::Ok(closing) => out.ok_ended(subject, members, closing.because),
            Verdict::Finding(draft) => out.finding(subject, *draft),
            Verdict::Unknown { reason, hides, closes: None } => out.unknown(subject, reason, hides),
            Verdict::Unknown { reason, hides, .. } => out.unknown_but_cured(subject, reason, hides),
            Verdict::NotApplicable(None) => out.not_applicable(subject),
            Verdict::NotApplicable(Some(closing)) => out.ended(subject, closing.because),
        }
    }
    for subject in &said.recreated {
        out.recreated(subject);
    }
    for (subject, details) in said.updated_details {
        out.update_details(subject, details);
    }
    if let Some(reason) = said.others {
        out.others_unknown(reason);
    }
}
