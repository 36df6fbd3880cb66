//! What a check says of a row.

use std::collections::BTreeSet;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::Declared;
use serde_json::{Map, Value};
use smol_str::SmolStr;

use super::hidden::Hidden;
use crate::internal::{Circumstances, Relation};
use crate::report::{Breakdown, Severity, Subject, rfc3339};
use crate::verdict::{Claim, Fact, FindingDraft, Judging};

/// The verdict on a row, or why there is none.
pub(crate) type Judged = Result<Outcome, Hidden>;

/// The verdict on a row.
pub(crate) enum Outcome {
    Ok,
    /// The check does not apply to this subject.
    NotApplicable,
    /// The subject does not exist any more.
    Ended(&'static str),
    Bad(Box<Bad>),
}

impl Outcome {
    /// Names a check whose finding about the same subject stands for this one, if it is a finding.
    pub(crate) fn same_as(self, code: &'static str) -> Self {
        match self {
            Self::Bad(bad) => Self::Bad(Box::new(Bad { claim: bad.claim.same_as(code), ..*bad })),
            other => other,
        }
    }
}

/// Adds the verdict on a subject. A finding cites only the facts that it was given.
pub(crate) fn report(subject: impl Into<Arc<Subject>>, judged: Judged, out: &mut Judging<'_>) {
    match judged {
        Ok(Outcome::Ok) => out.ok(subject, []),
        Ok(Outcome::NotApplicable) => out.not_applicable(subject),
        Ok(Outcome::Ended(because)) => out.ended(subject, because),
        Ok(Outcome::Bad(bad)) => out.finding(subject, bad.draft(Vec::new())),
        Err(Hidden { reason, by, suspicion }) => {
            let subject = subject.into();
            if let Some(suspicion) = suspicion {
                out.suspect(Arc::clone(&subject), *suspicion);
            }
            out.unknown(subject, reason, by);
        }
    }
}

/// Something is wrong with a subject.
pub(crate) struct Bad {
    severity: Severity,
    claim: Claim,
    summary: String,
    /// The field whose change the report shows.
    key: Option<(&'static str, Value)>,
    details: Map<String, Value>,
    /// The columns that are evidence; all that the check reads if it does not choose.
    pub(super) columns: Option<Vec<&'static Declared>>,
    facts: Vec<Fact>,
    members: BTreeSet<SmolStr>,
}

/// The unit of what acting on a finding would gain.
#[derive(Clone, Copy)]
pub(crate) enum Gain {
    Bytes,
    Memory,
    AtRisk,
    Reserved,
    Traffic,
    Servers,
    Consumers,
    Connections,
}

impl Bad {
    /// A finding whose claim says all that there is to say.
    pub(crate) fn of(severity: Severity, claim: Claim) -> Self {
        Self::new(severity, claim, "")
    }

    /// What is wrong, and one sentence that may say more than the claim.
    pub(crate) fn new(severity: Severity, claim: Claim, summary: impl Into<String>) -> Self {
        Self {
            severity,
            claim,
            summary: summary.into(),
            key: None,
            details: Map::new(),
            columns: None,
            facts: Vec::new(),
            members: BTreeSet::new(),
        }
    }

    /// A word for what it is. The report shows when it changes.
    pub(crate) fn kind(self, kind: &'static str) -> Self {
        self.key("kind", kind).detail("kind", kind)
    }

    /// The value whose change the report shows, where that is not a kind.
    pub(crate) fn key(self, name: &'static str, value: &str) -> Self {
        Self { key: Some((name, value.into())), ..self }
    }

    /// The servers concerned, where the subject is a cluster. Another track closes the finding only if it sees
    /// all of them.
    pub(crate) fn members(self, members: BTreeSet<SmolStr>) -> Self {
        Self { members, ..self }
    }

    /// States which other subjects are involved.
    pub(crate) fn related(
        self,
        relation: Relation,
        subjects: impl IntoIterator<Item = Subject>,
    ) -> Self {
        Self { claim: self.claim.related(relation, subjects), ..self }
    }

    /// Adds to what the engine knows of it.
    pub(crate) fn noting(mut self, note: impl FnOnce(&mut Circumstances)) -> Self {
        note(self.claim.circumstances_mut());
        self
    }

    /// Says something else of the subject.
    pub(crate) fn claim(self, claim: Claim) -> Self {
        Self { claim: claim.instead_of(&self.claim), ..self }
    }

    /// Names the largest contributors to its total.
    pub(crate) fn breakdown(self, breakdown: Breakdown) -> Self {
        Self { claim: self.claim.breakdown(breakdown), ..self }
    }

    /// Lowers the severity to info.
    pub(crate) fn milder(self) -> Self {
        Self { severity: Severity::Info, ..self }
    }

    /// Adds a detail.
    pub(crate) fn detail(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.details.insert(name.to_owned(), value.into());
        self
    }

    /// What acting on it would gain. Advice is ranked by this.
    pub(crate) fn gain(self, amount: u64, unit: Gain) -> Self {
        let unit = match unit {
            Gain::Bytes => "bytes",
            Gain::Memory => "bytes_in_memory",
            Gain::AtRisk => "bytes_at_risk",
            Gain::Reserved => "bytes_reserved",
            Gain::Traffic => "bytes_per_second",
            Gain::Servers => "servers",
            Gain::Consumers => "consumers",
            Gain::Connections => "connections",
        };
        self.noting(|it| it.gain = Some(crate::internal::Gain { amount, unit }))
            .detail("gain", amount)
            .detail("gain_unit", unit)
    }

    /// When it began, if that was before the epoch in which it became a finding.
    pub(crate) fn since(self, time: Timestamp) -> Self {
        self.noting(|it| it.onset = Some(time)).detail("since", rfc3339(time))
    }

    /// Cites these columns only.
    pub(crate) fn columns(self, columns: Vec<&'static Declared>) -> Self {
        Self { columns: Some(columns), ..self }
    }

    /// Adds evidence from other rows.
    pub(crate) fn facts(mut self, facts: impl IntoIterator<Item = Fact>) -> Self {
        self.facts.extend(facts);
        self
    }

    /// The finding. The values that were told are its details and its evidence.
    pub(super) fn draft(self, told: Vec<(&'static Declared, Fact)>) -> FindingDraft {
        let values = told.iter();
        let values = values.map(|(column, fact)| (column.name.to_lowercase(), fact.value.clone()));
        let mut details: Map<String, Value> = values.collect();
        details.extend(self.details);
        FindingDraft {
            severity: self.severity,
            claim: self.claim,
            summary: self.summary,
            key_fields: self.key.into_iter().into_map(),
            details: Value::Object(details),
            evidence: told.into_iter().map(|(_, fact)| fact).chain(self.facts).collect(),
            members: self.members,
        }
    }
}

impl From<Bad> for Judged {
    fn from(bad: Bad) -> Self {
        Ok(Outcome::Bad(Box::new(bad)))
    }
}
