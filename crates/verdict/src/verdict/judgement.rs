//! Verdicts, and everything else that a check says about one epoch.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use serde_json::Value;
use smol_str::SmolStr;

use super::fact::Fact;
use super::reading::Reading;
use super::reason::Reason;
use super::suspicion::Suspicion;
use crate::report::{Claim, Severity, Subject};

/// Where in a sequence a check judges.
#[derive(Clone, Copy, Debug)]
pub struct EpochContext {
    /// Index of the epoch in the timeline of its system.
    pub epoch: usize,
    /// Start of the epoch: the only "now" there is.
    pub time: Timestamp,
    /// Start of the previous epoch of the same track.
    pub previous: Option<Timestamp>,
    /// Milliseconds that two proofs of absence must be apart, as the collector was configured.
    pub confirm_after_ms: u64,
    /// Whether the header of the epoch is lost, so that nobody knows which servers should have answered.
    pub header_lost: bool,
}

impl EpochContext {
    /// Milliseconds since the previous epoch of the track; 0 in the first.
    pub fn since_previous_ms(&self) -> i64 {
        self.previous.map_or(0, |previous| millis_between(previous, self.time))
    }
}

/// Milliseconds from one time to another, never negative.
pub fn millis_between(from: Timestamp, to: Timestamp) -> i64 {
    (to.as_millisecond() - from.as_millisecond()).max(0)
}

/// The members that a check saw to be good, in order. Most verdicts have none, and many may share one list.
pub(super) type Members = Option<Arc<[SmolStr]>>;

/// How an interval closes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closing {
    /// `cured` or `ended`.
    pub how: &'static str,
    /// What ended it, in words; empty for a plain cure.
    pub because: String,
}

impl Closing {
    /// The subject is good again.
    pub fn cured() -> Self {
        Self { how: "cured", because: String::new() }
    }

    /// The subject ended, or its bad part is not seen any more.
    pub fn ended(because: impl Into<String>) -> Self {
        Self { how: "ended", because: because.into() }
    }
}

/// The judgement on one subject in one epoch.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// The subject is good. An open interval closes.
    Ok(Closing),
    /// Something is wrong with it.
    Finding(Box<FindingDraft>),
    /// It cannot be judged.
    Unknown {
        /// Why.
        reason: Reason,
        /// The subjects that hide the answer.
        hides: Vec<Subject>,
        /// Set if the earlier finding is certainly over, although the subject cannot be judged as a whole.
        closes: Option<Closing>,
    },
    /// The check does not apply.
    NotApplicable(Option<Closing>),
}

/// A verdict without anything to add, as nearly all are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Plain {
    Ok,
    NotApplicable,
    Unknown(Reason),
}

impl From<Plain> for Verdict {
    fn from(plain: Plain) -> Self {
        match plain {
            Plain::Ok => Self::Ok(Closing::cured()),
            Plain::NotApplicable => Self::NotApplicable(None),
            Plain::Unknown(reason) => Self::Unknown { reason, hides: Vec::new(), closes: None },
        }
    }
}

/// The subjects of a table in one epoch. All checks on the table share them.
#[doc(hidden)]
pub type Subjects = Arc<[Arc<Subject>]>;

/// The name of the verdict on a subject that could not be judged.
#[doc(hidden)]
pub const UNKNOWN: &str = "unknown";

impl Verdict {
    /// Its name in reports.
    pub const fn word(&self) -> &'static str {
        match self {
            Self::Ok(_) => "ok",
            Self::Finding(_) => "finding",
            Self::Unknown { .. } => UNKNOWN,
            Self::NotApplicable(_) => "not_applicable",
        }
    }
}

/// What a finding looks like in one epoch.
#[derive(Clone, Debug)]
pub struct FindingDraft {
    /// How bad it is.
    pub severity: Severity,
    /// What it says of its subject, in parts.
    pub claim: Claim,
    /// One sentence, which may say more.
    pub summary: String,
    /// The fields whose change the report lists.
    pub key_fields: BTreeMap<&'static str, Value>,
    /// All fields of the check.
    pub details: Value,
    /// The facts behind it.
    pub evidence: Vec<Fact>,
    /// The members concerned. Another track closes the interval only if it sees all of them.
    pub members: BTreeSet<SmolStr>,
}

/// Adds lists of rows to details. `json!` would copy every row once more.
pub fn with_rows<const N: usize>(
    mut details: Value,
    lists: [(&'static str, Vec<Value>); N],
) -> Value {
    for (name, rows) in lists {
        details[name] = Value::Array(rows);
    }
    details
}

/// Everything that a check says about one epoch.
#[derive(Debug, Default)]
pub struct Judgement {
    /// Verdicts, each with the members that were seen to be good, in order.
    #[doc(hidden)]
    pub verdicts: Vec<(Arc<Subject>, Verdict, Members)>,
    /// Further verdicts, by the place of the subject in its table.
    #[doc(hidden)]
    pub plain: Vec<(Subjects, Vec<Option<Plain>>)>,
    /// Subjects that are another stream or consumer than the one of this name before.
    #[doc(hidden)]
    pub recreated: Vec<Arc<Subject>>,
    #[doc(hidden)]
    pub problems: Vec<(&'static str, String)>,
    #[doc(hidden)]
    pub exceptions: Vec<(&'static str, Subject, String)>,
    #[doc(hidden)]
    pub names: BTreeMap<SmolStr, SmolStr>,
    #[doc(hidden)]
    pub unseen: Vec<(&'static str, Subject)>,
    #[doc(hidden)]
    pub updated_details: BTreeMap<Subject, Value>,
    #[doc(hidden)]
    pub suspicions: Vec<(Arc<Subject>, Suspicion)>,
    #[doc(hidden)]
    pub readings: Vec<(Arc<Subject>, Reading)>,
    /// Why the subjects without a verdict could not be judged, if they may still exist.
    #[doc(hidden)]
    pub others: Option<Reason>,
}
