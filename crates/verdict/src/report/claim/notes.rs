//! Adds to the steps of a claim what another source of evidence knows.

use super::{Advice, Claim, Phrase, Sentence};

impl Claim {
    /// Puts a step that names the cause before the others. It replaces the list of contributors.
    #[doc(hidden)]
    #[must_use]
    pub fn with_first_step(mut self, step: Phrase) -> Self {
        self.steps.insert(0, Advice::new(step));
        Self { contributors: None, ..self }
    }

    /// Ends each step with the note that `note` has for its text, in parentheses.
    #[doc(hidden)]
    pub fn annotate_steps(&mut self, note: &mut dyn FnMut(&str) -> Option<Phrase>) {
        for step in self.steps.iter_mut().map(|it| &mut it.says).chain(&mut self.afterwards) {
            if let Some(note) = note(&step.about(&Sentence::default()).to_string()) {
                *step = std::mem::take(step).text(" (").then(&note).text(")");
            }
        }
    }
}
