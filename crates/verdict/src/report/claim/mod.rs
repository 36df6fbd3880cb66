//! What a finding says, in parts. The engine makes sentences from them: about one subject or about
//! several alike, in the present or in the past.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::breakdown::Breakdown;
use super::command::Command;
use super::phrase::{Phrase, Statement, Verb};
use super::saved::word::{self, Word};
use super::sentence::Sentence;
use super::subject::Subject;
use crate::internal::{Circumstances, Relation};

/// Most causes that are kept from earlier epochs. A finding can last for months.
const EARLIER_CAUSES: usize = 64;

/// How sure a finding is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Certainty {
    /// `proven` if replies state it, `concluded` if it follows from silence while the rest was in
    /// sight, `in_part` if something that could change it was not seen.
    #[serde(deserialize_with = "word::one")]
    pub level: Word,
    /// Why.
    pub because: String,
}

impl Certainty {
    /// For a finding of a report 1.0.
    pub(super) fn unstated() -> Self {
        Self { level: "unknown", because: "the saved report does not say".to_owned() }
    }
}

/// What a finding says of its subject, how sure it is, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    verb: Verb,
    what: Phrase,
    /// Stands for `what` in a sentence about several subjects.
    together: Option<Phrase>,
    detail: Phrase,
    sure: Certainty,
    steps: Vec<Advice>,
    afterwards: Option<Phrase>,
    /// Whether its steps are about a known cause, and so still apply once it is over.
    has_cause: bool,
    circumstances: Box<Circumstances>,
    same_as: Vec<&'static str>,
    contributors: Option<Box<Breakdown>>,
}

/// A step of a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Advice {
    says: Phrase,
    pub command: Option<Command>,
    /// Whether the time range of the finding completes the sentence.
    pub has_time: bool,
}

impl Advice {
    fn new(says: impl Into<Phrase>) -> Self {
        Self { says: says.into(), command: None, has_time: false }
    }

    pub fn about(&self, subjects: &Sentence) -> Sentence {
        self.says.about(subjects)
    }
}

impl Claim {
    /// `subject verb what`, such as `orders | is | down`, and what to do first. Replies prove it,
    /// unless [`Self::concluded`] or [`Self::in_part`] says otherwise.
    pub fn new(verb: Verb, what: impl Into<Phrase>, first_step: impl Into<Phrase>) -> Self {
        Self {
            verb,
            what: what.into(),
            together: None,
            detail: Phrase::default(),
            sure: Certainty { level: "proven", because: String::new() },
            steps: vec![Advice::new(first_step)],
            afterwards: None,
            has_cause: false,
            circumstances: Box::default(),
            same_as: Vec::new(),
            contributors: None,
        }
    }

    /// For a finding of a saved report, whose sentences are already made.
    pub(super) fn unstated() -> Self {
        Self::new(Verb::BE, "", "")
    }

    /// Adds a detail that stands after a colon, such as the measured number and its limit.
    #[must_use]
    pub fn detail(self, detail: impl Into<Phrase>) -> Self {
        Self { detail: detail.into(), ..self }
    }

    /// The same with its cause in place of the detail, and with the steps of `remedy` in place of its own.
    #[doc(hidden)]
    #[must_use]
    pub fn because(self, cause: Phrase, remedy: Self) -> Self {
        let is_renamed = remedy.what != Phrase::default();
        let (what, together) =
            if is_renamed { (remedy.what, None) } else { (self.what, self.together) };
        Self {
            what,
            together,
            detail: cause,
            steps: remedy.steps,
            sure: remedy.sure,
            has_cause: true,
            ..self
        }
    }

    /// The same with the steps and the meaning of another claim.
    #[doc(hidden)]
    #[must_use]
    pub fn advised_by(mut self, remedy: Self) -> Self {
        self.circumstances.meaning = remedy.circumstances.meaning;
        Self { steps: remedy.steps, ..self }
    }

    /// The same with other words.
    #[doc(hidden)]
    #[must_use]
    pub fn saying(self, what: impl Into<Phrase>) -> Self {
        Self { what: what.into(), ..self }
    }

    /// Whether its steps still apply once it is over.
    #[doc(hidden)]
    pub const fn has_cause(&self) -> bool {
        self.has_cause
    }

    /// Adds a further step.
    #[must_use]
    pub fn then(mut self, step: impl Into<Phrase>) -> Self {
        self.steps.push(Advice::new(step));
        self
    }

    /// Gives the last step its command. The command of the first step only reads.
    #[must_use]
    pub fn run(mut self, command: Command) -> Self {
        if let Some(step) = self.steps.last_mut() {
            step.command = Some(command);
        }
        self
    }

    /// Ends the last step with the time in which the finding began: `read the log of a3` becomes
    /// `read the log of a3 from 12:20:55 to 12:20:58`.
    #[must_use]
    pub fn at_that_time(mut self) -> Self {
        if let Some(step) = self.steps.last_mut() {
            step.has_time = true;
        }
        self
    }

    /// Where to find the cause once the finding is over, when its steps no longer apply. The time in which it began
    /// completes the sentence. An event keeps its steps.
    #[must_use]
    pub fn afterwards(self, step: impl Into<Phrase>) -> Self {
        Self { afterwards: Some(step.into()), ..self }
    }

    /// The words for several subjects, where those for one hold a number or a name: `3 slow consumers` for one
    /// server, and `slow consumers` for several. Findings with the same such words share a row.
    #[must_use]
    pub fn together(self, what: impl Into<Phrase>) -> Self {
        Self { together: Some(what.into()), ..self }
    }

    /// Names a check that judges the same number of the same subject more severely. Its finding stands for both.
    #[must_use]
    pub fn same_as(mut self, code: &'static str) -> Self {
        self.same_as.push(code);
        self
    }

    /// Names what makes up the measured number, in its unit, under a title such as `Clients with the most
    /// pending bytes`. The three largest above zero are kept.
    #[must_use]
    pub fn contributors(
        self,
        title: &'static str,
        all: impl IntoIterator<Item = (Sentence, u64)>,
    ) -> Self {
        self.breakdown(Breakdown::new(title, all))
    }

    /// The same for contributors that may be shares of a total. The first step then names them.
    #[doc(hidden)]
    #[must_use]
    pub fn breakdown(self, breakdown: Breakdown) -> Self {
        let contributors = (!breakdown.largest.is_empty()).then(|| Box::new(breakdown));
        Self { contributors, ..self }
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

    /// Names the check and the subject whose finding explains this one. Of several checks, the first one
    /// that has a finding counts, and all subjects that it has a finding about share the blame.
    #[must_use]
    pub fn explained_by(self, code: &'static str, subject: Subject) -> Self {
        self.related(Relation::FoundBy(code), [subject])
    }

    /// The same, for several subjects that one check may have a finding about.
    #[must_use]
    pub fn explained_by_any(
        self,
        code: &'static str,
        subjects: impl IntoIterator<Item = Subject>,
    ) -> Self {
        self.related(Relation::FoundBy(code), subjects)
    }

    /// States which other subjects are involved. The table of causes decides what follows from that.
    #[doc(hidden)]
    #[must_use]
    pub fn related(
        mut self,
        relation: Relation,
        subjects: impl IntoIterator<Item = Subject>,
    ) -> Self {
        self.circumstances.related.extend(subjects.into_iter().map(|subject| (relation, subject)));
        self
    }

    fn sure(self, level: &'static str, because: impl Into<String>) -> Self {
        Self { sure: Certainty { level, because: because.into() }, ..self }
    }

    /// The sentence without its detail.
    #[doc(hidden)]
    pub fn short(&self, subjects: &Sentence, several: bool, over: bool) -> Sentence {
        if self.verb == Verb::CLAUSE {
            return self.what.about(subjects);
        }
        let verb = self.verb.form(several, over);
        let what = self.together.as_ref().filter(|_| several).unwrap_or(&self.what);
        let what = what.about(subjects).of(several);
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
        let (related, before) = (&mut self.circumstances.related, &earlier.circumstances.related);
        if related == before {
            return self;
        }
        if related.is_empty() && self.what == earlier.what {
            self.detail.clone_from(&earlier.detail);
        }
        let known: BTreeSet<_> = related.iter().cloned().collect();
        let before = before.iter().filter(|one| !known.contains(one));
        related.extend(before.take(EARLIER_CAUSES).cloned());
        self
    }

    /// The steps, the first one first.
    #[doc(hidden)]
    pub fn steps_about(&self, subjects: &Sentence) -> Vec<Sentence> {
        self.steps.iter().map(|step| step.about(subjects)).collect()
    }

    /// The steps with their commands.
    #[doc(hidden)]
    pub fn advice(&self) -> &[Advice] {
        &self.steps
    }

    /// Where to find the cause once it is over, if the check says.
    #[doc(hidden)]
    pub fn afterwards_about(&self, subjects: &Sentence) -> Option<Sentence> {
        self.afterwards.as_ref().map(|step| step.about(subjects))
    }

    /// Whether it tells of one moment and not of a condition.
    #[doc(hidden)]
    pub const fn is_event(&self) -> bool {
        self.verb.is_event()
    }

    /// The checks whose finding about the same subject stands for this one.
    #[doc(hidden)]
    pub fn told_by(&self) -> &[&'static str] {
        &self.same_as
    }

    /// What makes up the measured number, with its title.
    #[doc(hidden)]
    pub fn largest(&self) -> Option<&Breakdown> {
        self.contributors.as_deref()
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

    /// The same, with the circumstances and the contributors of another claim about the same finding.
    #[must_use]
    #[doc(hidden)]
    pub fn instead_of(mut self, other: &Self) -> Self {
        let own = std::mem::replace(&mut self.circumstances, other.circumstances.clone());
        self.circumstances.meaning = own.meaning;
        self.circumstances.logins = own.logins;
        self.circumstances.related.splice(0..0, own.related);
        self.contributors = self.contributors.or_else(|| other.contributors.clone());
        self
    }

    /// Whether the check gave a reason for its certainty.
    #[doc(hidden)]
    pub fn says_how_sure(&self) -> bool {
        !self.sure.because.is_empty()
    }

    /// Its verb and words, for a claim that is only possibly true.
    pub(crate) fn perhaps(&self) -> (Verb, Phrase) {
        self.verb.perhaps(&self.what)
    }

    /// What the engine links, groups and ranks the finding by.
    #[doc(hidden)]
    pub const fn circumstances(&self) -> &Circumstances {
        &self.circumstances
    }

    #[doc(hidden)]
    pub const fn circumstances_mut(&mut self) -> &mut Circumstances {
        &mut self.circumstances
    }

    /// What it states of any subject. Claims that state the same can share a sentence.
    #[doc(hidden)]
    pub fn statement(&self) -> Statement<'_> {
        Statement {
            verb: self.verb,
            what: self.together.as_ref().unwrap_or(&self.what),
            detail: None,
        }
    }

    /// The same with its detail.
    #[doc(hidden)]
    pub fn detailed_statement(&self) -> Statement<'_> {
        Statement { detail: Some(&self.detail), ..self.statement() }
    }
}

mod notes;
#[cfg(test)]
mod tests;
