//! How much was judged, and what could not be judged and why. Without these numbers, a report with no
//! finding would look like good news.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::saved::word::{self, Word};
use super::subject::Subject;

/// Judgements of one check that are missing for the same reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unknown {
    /// Code of the check.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// Stable name of the reason.
    #[serde(deserialize_with = "word::one")]
    pub reason: Word,
    /// The subjects that hide the answer, such as a server that did not answer.
    pub hides: Vec<Subject>,
    /// The reason in one sentence.
    pub text: String,
    /// What to do about it: an option, a permission, a place to look.
    pub cure: String,
    /// Runs of epochs, each with its first and last.
    pub epochs: Vec<[usize; 2]>,
    /// Number of subjects.
    pub count: usize,
    /// The first twenty of them.
    pub subjects: Vec<Subject>,
}

impl Unknown {
    /// Whether something is missing that was asked for.
    pub fn is_gap(&self) -> bool {
        is_gap(self.reason)
    }
}

/// Reasons that only a longer recording would cure.
const TOO_EARLY: [&str; 2] = ["first_epoch", "history_short"];

/// Reasons that a recording with more requests would cure.
const NOT_ASKED: [&str; 3] = ["not_asked", "connections_selected", "not_in_metrics"];

/// Reasons that remain however complete the input is: only the collector times replies, no endpoint
/// says whether a server lets anonymous clients in, and the release data has a date.
const NOT_RECORDABLE: [&str; 3] = ["clock_untimed", "login_unproven", "release_unknown"];

/// Whether a reason tells of a gap in the recording. Nobody misses what nobody asked for.
#[doc(hidden)]
pub fn is_gap(reason: &str) -> bool {
    !TOO_EARLY.contains(&reason)
        && !NOT_ASKED.contains(&reason)
        && !NOT_RECORDABLE.contains(&reason)
}

/// One cause of missing judgements, and all checks and subjects that it affects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BlindSpot {
    /// Stable name of the reason.
    #[serde(deserialize_with = "word::one")]
    pub reason: Word,
    /// The subject that hides the answers, such as a server that did not answer; null if there is none.
    pub by: Option<Subject>,
    /// The reason in one sentence.
    pub text: String,
    /// What to do about it: an option, a permission, a place to look.
    pub cure: String,
    /// Runs of epochs, each with its first and last.
    pub epochs: Vec<[usize; 2]>,
    /// Codes of the checks that could not judge because of it.
    #[serde(deserialize_with = "word::list")]
    pub checks: Vec<Word>,
    /// Missing judgements: each check, subject and epoch counts once. A judgement with several causes
    /// counts for each of them.
    pub judgements: usize,
    /// Number of subjects that could not be judged.
    pub count: usize,
    /// The first twenty of them.
    pub subjects: Vec<Subject>,
}

impl BlindSpot {
    /// Whether something is missing that was asked for.
    pub fn is_gap(&self) -> bool {
        is_gap(self.reason)
    }

    /// Whether the collector would have to ask for more.
    #[doc(hidden)]
    pub fn was_not_asked(&self) -> bool {
        NOT_ASKED.contains(&self.reason)
    }
}

/// A fact that no reply showed. The check reached a verdict without it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unseen {
    /// Code of the check.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// Name of the missing fact.
    #[serde(deserialize_with = "word::one")]
    pub facet: Word,
    /// Runs of epochs, each with its first and last.
    pub epochs: Vec<[usize; 2]>,
    /// Number of subjects.
    pub count: usize,
    /// The first twenty of them.
    pub subjects: Vec<Subject>,
}

/// A finding that the configuration allows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Exception {
    /// `retired`, `may_be_zero`, `allowed_mix`, `accepted` or `baseline`.
    #[serde(deserialize_with = "word::one")]
    pub kind: Word,
    /// Code of the check.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// The subject that was allowed.
    pub subject: Subject,
    /// The reason given in the configuration.
    pub reason: String,
    /// Runs of epochs, each with its first and last.
    pub epochs: Vec<[usize; 2]>,
}

/// How often a check judged, counted in (subject, epoch) pairs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckTotals {
    /// Code.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// Distinct subjects.
    pub subjects: usize,
    /// Pairs judged good.
    pub ok: usize,
    /// Pairs judged bad.
    pub finding: usize,
    /// Pairs that could not be judged.
    pub unknown: usize,
    /// Pairs to which the check does not apply.
    pub not_applicable: usize,
}

/// How the requests to one endpoint went, over all epochs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CoverageRow {
    /// Endpoint.
    pub endpoint: String,
    /// Requests.
    pub asked: u64,
    /// Requests that got all expected answers.
    pub ok: u64,
    /// The other requests, by outcome.
    pub gaps: Vec<CoverageGap>,
}

/// Requests to one endpoint with the same outcome, other than `ok`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CoverageGap {
    /// The outcome.
    pub status: String,
    /// Number of requests.
    pub count: u64,
    /// Runs of epochs, each with its first and last.
    pub epochs: Vec<[usize; 2]>,
    /// The first twenty servers, services, accounts or URLs that were asked.
    pub targets: Vec<String>,
}
