//! Trouble that a check sees and cannot prove.

use crate::report::{Claim, Phrase, Sentence, Verb};

/// What one epoch shows of a subject whose verdict is `unknown`, and what would prove it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Suspicion {
    verb: Verb,
    what: Phrase,
    proof: &'static str,
}

impl Suspicion {
    /// `subject verb what`, such as `ORDERS | has | no leader`, and what would prove that this is trouble.
    pub fn new(verb: Verb, what: impl Into<Phrase>, proof: &'static str) -> Self {
        Self { verb, what: what.into(), proof }
    }

    /// That a claim may be true.
    #[doc(hidden)]
    pub fn perhaps(claim: &Claim, proof: &'static str) -> Self {
        let (verb, what) = claim.perhaps();
        Self { verb, what, proof }
    }

    /// The sentence about some subjects.
    pub fn says(&self, subjects: &Sentence, several: bool) -> Sentence {
        Claim::new(self.verb, self.what.clone(), "").short(subjects, several, false)
    }

    /// What would prove it.
    pub fn proof(&self) -> &'static str {
        self.proof
    }
}
