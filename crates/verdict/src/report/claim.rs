//! What a finding says, in parts. The engine makes sentences from them: about one subject or about
//! several alike, in the present or in the past.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;

use super::sentence::Sentence;
use super::subject::Subject;

/// Most causes that are kept from earlier epochs. A finding can last for months.
const EARLIER_CAUSES: usize = 64;

/// How sure a finding is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Certainty {
    /// `proven` if replies state it, `concluded` if it follows from silence while the rest was in
    /// sight, `in_part` if something that could change it was not seen.
    pub level: &'static str,
    /// Why.
    pub because: String,
}

/// A verb for one subject and for several, now and in the past.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Verb {
    now: [&'static str; 2],
    past: [&'static str; 2],
}

impl Verb {
    /// `is`.
    pub const BE: Self = Self { now: ["is", "are"], past: ["was", "were"] };
    /// `has`.
    pub const HAVE: Self = Self { now: ["has", "have"], past: ["had", "had"] };
    /// `runs`.
    pub const RUN: Self = Self { now: ["runs", "run"], past: ["ran", "ran"] };
    /// `does not`.
    pub const DO_NOT: Self = Self { now: ["does not", "do not"], past: ["did not", "did not"] };

    const fn form(self, several: bool, over: bool) -> &'static str {
        let forms = if over { self.past } else { self.now };
        forms[several as usize]
    }
}

/// Words with a place for the name of the subject, which the engine fills in.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Phrase {
    before: Sentence,
    /// What follows the name of the subject.
    after: Option<Sentence>,
}

impl Phrase {
    /// Adds words.
    #[must_use]
    pub fn text(self, words: &str) -> Self {
        self.extend(|sentence| sentence.text(words))
    }

    /// Adds a name from the recording.
    #[must_use]
    pub fn name(self, name: &str) -> Self {
        self.extend(|sentence| sentence.name(name))
    }

    /// Adds names from the recording as a list of at most four.
    #[must_use]
    pub fn names<T: AsRef<str>>(self, names: &[T]) -> Self {
        self.extend(|sentence| sentence.names(names, 3))
    }

    /// Adds the name of the subject. A phrase names it once.
    #[must_use]
    pub fn subject(self) -> Self {
        Self { after: Some(Sentence::default()), ..self }
    }

    fn extend(mut self, add: impl FnOnce(Sentence) -> Sentence) -> Self {
        let end = self.after.as_mut().unwrap_or(&mut self.before);
        *end = add(std::mem::take(end));
        self
    }

    fn about(&self, subjects: &Sentence) -> Sentence {
        match &self.after {
            Some(after) => self.before.clone().then(subjects).then(after),
            None => self.before.clone(),
        }
    }
}

impl From<&str> for Phrase {
    fn from(words: &str) -> Self {
        Self { before: words.into(), after: None }
    }
}

impl From<String> for Phrase {
    fn from(words: String) -> Self {
        words.as_str().into()
    }
}

/// What a finding says of its subject, how sure it is, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    verb: Verb,
    what: Phrase,
    detail: Phrase,
    sure: Certainty,
    steps: Vec<Phrase>,
    causes: Vec<(&'static str, Subject)>,
}

impl Claim {
    /// `subject verb what`, such as `orders | is | down`, and what to do first. Replies prove it,
    /// unless [`Self::concluded`] or [`Self::in_part`] says otherwise.
    pub fn new(verb: Verb, what: impl Into<Phrase>, first_step: impl Into<Phrase>) -> Self {
        Self {
            verb,
            what: what.into(),
            detail: Phrase::default(),
            sure: Certainty { level: "proven", because: String::new() },
            steps: vec![first_step.into()],
            causes: Vec::new(),
        }
    }

    /// Adds a detail that stands after a colon where there is room.
    #[must_use]
    pub fn detail(self, detail: impl Into<Phrase>) -> Self {
        Self { detail: detail.into(), ..self }
    }

    /// Adds a further step.
    #[must_use]
    pub fn then(mut self, step: impl Into<Phrase>) -> Self {
        self.steps.push(step.into());
        self
    }

    /// Replies state it: in these words instead of their number.
    #[must_use]
    pub fn proven(self, because: impl Into<String>) -> Self {
        self.sure("proven", because)
    }

    /// It follows from silence, while the rest was in sight.
    #[must_use]
    pub fn concluded(self, because: impl Into<String>) -> Self {
        self.sure("concluded", because)
    }

    /// Something that could change it was not seen.
    #[must_use]
    pub fn in_part(self, because: impl Into<String>) -> Self {
        self.sure("in_part", because)
    }

    /// If there is no reply of so many members, they could change it.
    #[must_use]
    pub fn in_part_if_silent(self, count: usize) -> Self {
        match count {
            0 => self,
            1 => self.in_part("1 member was not checked"),
            count => self.in_part(format!("{count} members were not checked")),
        }
    }

    /// Names the check and the subject whose finding explains this one. If it names several, the
    /// first one that has a finding counts.
    #[must_use]
    pub fn explained_by(mut self, code: &'static str, subject: Subject) -> Self {
        self.causes.push((code, subject));
        self
    }

    /// The same, for several subjects that one check may have a finding about.
    #[must_use]
    pub fn explained_by_any(
        mut self,
        code: &'static str,
        subjects: impl IntoIterator<Item = Subject>,
    ) -> Self {
        self.causes.extend(subjects.into_iter().map(|subject| (code, subject)));
        self
    }

    fn sure(self, level: &'static str, because: impl Into<String>) -> Self {
        Self { sure: Certainty { level, because: because.into() }, ..self }
    }

    /// The sentence without its detail.
    #[doc(hidden)]
    pub fn short(&self, subjects: &Sentence, several: bool, over: bool) -> Sentence {
        let verb = self.verb.form(several, over);
        let what = self.what.about(subjects).of(several);
        let space = if what.is_empty() { "" } else { " " };
        subjects.clone().text(" ").text(verb).text(space).then(&what)
    }

    /// The detail, which may be empty.
    #[doc(hidden)]
    pub fn detail_about(&self, subjects: &Sentence, several: bool) -> Sentence {
        self.detail.about(subjects).of(several)
    }

    /// The same claim, with what earlier epochs of the finding knew about its cause: a server that answers
    /// again was lost all the same.
    #[must_use]
    #[doc(hidden)]
    pub fn after(mut self, earlier: &Self) -> Self {
        if self.causes == earlier.causes {
            return self;
        }
        if self.causes.is_empty() {
            self.detail.clone_from(&earlier.detail);
        }
        let known: BTreeSet<_> = self.causes.iter().cloned().collect();
        let earlier = earlier.causes.iter().filter(|cause| !known.contains(cause));
        self.causes.extend(earlier.take(EARLIER_CAUSES).cloned());
        self
    }

    /// The steps, the first one first.
    #[doc(hidden)]
    pub fn steps_about(&self, subjects: &Sentence) -> Vec<Sentence> {
        self.steps.iter().map(|step| step.about(subjects)).collect()
    }

    /// How sure it is, if so many replies are cited.
    #[doc(hidden)]
    pub fn certainty(&self, replies: usize) -> Certainty {
        let mut sure = self.sure.clone();
        if sure.because.is_empty() {
            sure.because = if replies == 1 {
                "a reply says so".into()
            } else {
                format!("{replies} replies say so")
            };
        }
        sure
    }

    /// Its verb and words, for a claim that is only possibly true.
    pub(crate) fn perhaps(&self) -> (Verb, Phrase) {
        let forms = [(Verb::BE, "may be"), (Verb::HAVE, "may have"), (Verb::RUN, "may run")];
        let form =
            forms.iter().find(|(verb, _)| *verb == self.verb).map_or("may not", |(_, form)| form);
        (Verb { now: [form; 2], past: [form; 2] }, self.what.clone())
    }

    /// The checks and subjects of which a finding would explain this one.
    #[doc(hidden)]
    pub fn causes(&self) -> &[(&'static str, Subject)] {
        &self.causes
    }
}

#[cfg(test)]
mod tests {
    use super::{Claim, Phrase, Verb};
    use crate::report::Sentence;

    #[test]
    fn a_claim_reads_as_a_sentence() {
        let start = Phrase::from("start ").subject().text(" again");
        let claim = Claim::new(Verb::BE, "down", start).detail(Phrase::from("with ").name("a3"));
        let one = Sentence::default().name("orders");
        assert_eq!(claim.short(&one, false, false).to_string(), "orders is down");
        assert_eq!(claim.steps_about(&one)[0].to_string(), "start orders again");
        let both = Sentence::default().names(&["orders", "billing"], 3);
        assert_eq!(claim.short(&both, true, true).to_string(), "orders and billing were down");
        assert_eq!(claim.detail_about(&both, true).to_string(), "with a3");
    }

    #[test]
    fn what_one_subject_owns_several_own_together() {
        let detail = Phrase::from("its limits, as of ").name("its name");
        let claim = Claim::new(Verb::DO_NOT, "follow its origin", "").detail(detail);
        let both = Sentence::default().names(&["A", "B"], 3);
        assert_eq!(
            claim.short(&both, true, false).to_string(),
            "A and B do not follow their origin"
        );
        assert_eq!(claim.detail_about(&both, true).to_string(), "their limits, as of its name");
        assert_eq!(claim.detail_about(&both, false).to_string(), "its limits, as of its name");
    }
}
