//! The parts of a claim: a verb in its forms, and words with a place for the subject.

use super::sentence::Sentence;

/// A verb for one subject and for several, now and in the past.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Verb {
    now: [&'static str; 2],
    past: [&'static str; 2],
    /// What follows `may`.
    maybe: [&'static str; 2],
    is_event: bool,
}

impl Verb {
    /// `is`.
    pub const BE: Self =
        Self { past: ["was", "were"], maybe: ["be", ""], ..Self::state("is", "are", "was") };
    /// `has`.
    pub const HAVE: Self = Self::state("has", "have", "had");
    /// `runs`.
    pub const RUN: Self = Self::state("runs", "run", "ran");
    /// `does not`.
    pub const DO_NOT: Self =
        Self { maybe: ["not", ""], ..Self::state("does not", "do not", "did not") };

    /// A verb for a condition that lasts: `sees`, `see`, `saw`, or `has lost`, `have lost`, `lost`.
    pub const fn state(one: &'static str, several: &'static str, past: &'static str) -> Self {
        Self { now: [one, several], past: [past; 2], maybe: [several, ""], is_event: false }
    }

    /// A verb in the simple past for something that happened at one moment, such as `restarted`. An event is
    /// never reported as ongoing.
    pub const fn event(past: &'static str) -> Self {
        Self { now: [past; 2], past: [past; 2], maybe: ["have ", past], is_event: true }
    }

    /// An event in the passive voice: `was` or `were`, followed by words such as `deleted and recreated`.
    pub const WAS: Self =
        Self { now: ["was", "were"], maybe: ["have been", ""], is_event: true, ..Self::BE };

    /// No verb and no subject before the words, which are a whole clause about an event.
    #[doc(hidden)]
    pub const CLAUSE: Self = Self::event("");

    pub(super) const fn is_event(self) -> bool {
        self.is_event
    }

    pub(super) const fn form(self, several: bool, over: bool) -> &'static str {
        let forms = if over { self.past } else { self.now };
        forms[several as usize]
    }

    /// The verb and the words of a claim that is only possibly true.
    pub(super) fn perhaps(self, what: &Phrase) -> (Self, Phrase) {
        let space = if *what == Phrase::default() { "" } else { " " };
        let before = Sentence::from(self.maybe.concat()).text(space).then(&what.before);
        (Self::state("may", "may", "may"), Phrase { before, after: what.after.clone() })
    }
}

/// The parts of a claim that several subjects can have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
pub struct Statement<'a> {
    pub(super) verb: Verb,
    pub(super) what: &'a Phrase,
    pub(super) detail: Option<&'a Phrase>,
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

    /// Adds words and names.
    #[must_use]
    pub fn sentence(self, other: &Sentence) -> Self {
        self.extend(|sentence| sentence.then(other))
    }

    /// Adds another phrase that does not name the subject.
    #[doc(hidden)]
    #[must_use]
    pub fn then(self, other: &Self) -> Self {
        self.sentence(&other.before)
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

    pub(super) fn about(&self, subjects: &Sentence) -> Sentence {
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
