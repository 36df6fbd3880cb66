//! How a check judges the errors that texts quote.

use nats_hindsight_model::intake::TextErrors;
use serde_json::Value;

use crate::internal::Trouble;
use crate::report::{ConsumerValues, Evidence, Severity, Subject};
use crate::verdict::Claim;

/// The endpoint of evidence from a text that is neither a reply nor a server's log.
pub const TEXT: &str = "TEXT";

/// It is a pure function, like the rest of a check.
pub type ErrorRule = fn(&[TextErrors<'_>], &State, &[OtherFinding<'_>]) -> Vec<ErrorFinding>;

/// What the last epoch shows. It is empty without one.
#[derive(Default)]
pub struct State {
    pub file_stores: Vec<Store>,
    pub memory_stores: Vec<Store>,
    pub streams: Vec<Subject>,
    pub consumers: Vec<ConsumerState>,
}

/// The JetStream storage of one server, in bytes.
#[derive(Clone)]
pub struct Store {
    pub server: String,
    pub used: u64,
    pub reserved: u64,
    pub limit: u64,
}

pub struct ConsumerState {
    pub subject: Subject,
    pub values: ConsumerValues,
}

/// A warning or worse that other evidence shows.
pub struct OtherFinding<'a> {
    pub code: &'static str,
    pub subject: &'a Subject,
    pub trouble: Trouble,
    pub kind: &'a str,
}

pub struct ErrorFinding {
    /// Tells it from the other errors about its subject.
    pub key: String,
    pub subject: Subject,
    pub severity: Severity,
    pub claim: Claim,
    pub details: Value,
    pub evidence: Vec<Evidence>,
}
