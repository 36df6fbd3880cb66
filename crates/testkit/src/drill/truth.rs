//! What a drill injected, in the terms of the JSON report.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// What really happened in a drill.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Truth {
    /// Together with the kind, it repeats the drill.
    pub seed: u64,
    /// The name of the kind of drill.
    pub kind: String,
    /// Release and topology.
    pub system: String,
    /// Whether it was planned work, which should raise no alarm.
    pub routine: bool,
    /// The incident or operation, or two independent faults.
    pub injected: Vec<Fault>,
    /// What was wrong before the recording began.
    pub chronic: Vec<Fault>,
    /// The impact as the applications counted it.
    pub failed_requests: BTreeMap<String, u64>,
}

/// An incident, a chronic flaw or an operation.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Fault {
    /// A description for the reader of the score.
    pub what: String,
    /// When the injection began.
    pub at: Option<String>,
    /// Each of these names the cause.
    pub causes: Vec<Signature>,
    /// Effects that belong to this fault and to no other in the drill.
    pub effects: Vec<Signature>,
}

/// Describes findings and triggers by their class and subject.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Signature {
    /// Any of these classes.
    pub kinds: Vec<String>,
    /// The subjects that may be named.
    pub subjects: Vec<Subject>,
    /// How many of them must be named.
    pub at_least: usize,
}

/// A subject of the report. Names are unique within a drill.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// Such as `server` or `stream`.
    pub kind: String,
    /// Its own name, without account or cluster.
    pub name: String,
}

impl Subject {
    /// A subject of a kind.
    pub fn new(kind: &str, name: &str) -> Self {
        Self { kind: kind.to_owned(), name: name.to_owned() }
    }
}

impl Signature {
    fn new(kinds: &[&str], subjects: &[Subject], at_least: usize) -> Self {
        let kinds = kinds.iter().map(|&kind| kind.to_owned()).collect();
        Self { kinds, subjects: subjects.to_vec(), at_least }
    }
}

impl Fault {
    /// A fault that no root names yet.
    pub fn new(what: impl Into<String>) -> Self {
        Self { what: what.into(), ..Self::default() }
    }

    /// A root of one of these kinds names the cause if it has one of these subjects.
    #[must_use]
    pub fn cause(mut self, kinds: &[&str], subjects: &[Subject]) -> Self {
        self.causes.push(Signature::new(kinds, subjects, 1));
        self
    }

    /// The same if it has all of these subjects.
    #[must_use]
    pub fn cause_with_all(mut self, kinds: &[&str], subjects: &[Subject]) -> Self {
        self.causes.push(Signature::new(kinds, subjects, subjects.len()));
        self
    }

    /// Findings of these kinds on these subjects are its effects.
    #[must_use]
    pub fn effect(mut self, kinds: &[&str], subjects: &[Subject]) -> Self {
        self.effects.push(Signature::new(kinds, subjects, 1));
        self
    }
}
