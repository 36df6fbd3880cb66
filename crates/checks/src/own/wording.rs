//! What a declared check says of a row, and the steps that it gives.

use super::step::Step;
use super::table::{Column, Table};
use super::template::{self, About, Part, Placeholders};
use super::{Declaration, Mistake};
use crate::verdict::{Claim, Command, Phrase, Verb};

/// The verbs that `says` can begin with. The engine needs each in the plural and in the past.
const VERBS: [(&str, Verb); 16] = [
    ("is", Verb::BE),
    ("has", Verb::HAVE),
    ("runs", Verb::RUN),
    ("does not", Verb::DO_NOT),
    ("accepts", Verb::state("accepts", "accept", "accepted")),
    ("allows", Verb::state("allows", "allow", "allowed")),
    ("exceeds", Verb::state("exceeds", "exceed", "exceeded")),
    ("holds", Verb::state("holds", "hold", "held")),
    ("keeps", Verb::state("keeps", "keep", "kept")),
    ("lacks", Verb::state("lacks", "lack", "lacked")),
    ("lags", Verb::state("lags", "lag", "lagged")),
    ("needs", Verb::state("needs", "need", "needed")),
    ("reports", Verb::state("reports", "report", "reported")),
    ("retains", Verb::state("retains", "retain", "retained")),
    ("stores", Verb::state("stores", "store", "stored")),
    ("uses", Verb::state("uses", "use", "used")),
];

#[derive(Debug)]
pub(super) struct Wording {
    verb: Verb,
    what: Vec<Part>,
    steps: Vec<Step>,
    /// The columns that it shows.
    pub(super) columns: Vec<Column>,
    /// An unknown placeholder that stays text.
    pub(super) tolerated: Option<Mistake>,
}

impl Wording {
    pub(super) fn read(declared: &Declaration, table: Table) -> Result<Self, Mistake> {
        let mistake = |field, why: String| Mistake { field, at: None, why };
        let rest = |word: &str| declared.says.strip_prefix(word)?.strip_prefix(' ');
        let said = VERBS.iter().find_map(|(word, verb)| Some((*verb, rest(word)?)));
        let (verb, what) = said.ok_or_else(|| {
            let all = VERBS.map(|(word, _)| word).join(", ");
            mistake("says", format!("the name stands before it, so begin with a verb: {all}"))
        })?;
        match (declared.steps.is_empty(), declared.changes.is_empty()) {
            (true, true) => return Err(mistake("steps", "say at least one thing to do".into())),
            (true, false) => {
                let why = "the first step must not change the system; put one that only reads \
                           into `steps`, which come before `changes`";
                return Err(mistake("changes", why.to_owned()));
            }
            _ => {}
        }
        let mut placeholders = Placeholders::of(table);
        let what = placeholders.read(what);
        let mut unknown = placeholders.unknown.take().map(|why| mistake("says", why));
        let mut steps = Vec::new();
        for (field, texts) in [("steps", &declared.steps), ("changes", &declared.changes)] {
            let read = |text: &String| Step::read(text, field == "changes", &mut placeholders);
            steps.extend(texts.iter().map(read));
            unknown = unknown.or(placeholders.unknown.take().map(|why| mistake(field, why)));
        }
        // In 0.1.0 only `{}` was a placeholder, and files with other braces have to keep loading.
        match unknown {
            Some(unknown) if placeholders.has_named || !declared.changes.is_empty() => Err(unknown),
            tolerated => Ok(Self { verb, what, steps, columns: placeholders.columns, tolerated }),
        }
    }

    pub(super) fn claim(&self, about: About<'_>) -> Claim {
        let what = template::add(Phrase::default(), &self.what, about, &mut true);
        // The first command only reads.
        let look = self.steps.first().filter(|step| step.changes);
        let look = look.map(|_| {
            (Phrase::from("check the state of ").subject(), Command::showing(about.subject))
        });
        let mut steps = look.into_iter().chain(self.steps.iter().map(|step| step.about(about)));
        let run = |claim: Claim, command: Option<_>| command.into_iter().fold(claim, Claim::run);
        let (first, command) = steps.next().unwrap_or_default();
        let claim = run(Claim::new(self.verb, what, first), command);
        steps.fold(claim, |claim, (step, command)| run(claim.then(step), command))
    }
}
