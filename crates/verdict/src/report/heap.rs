//! What the heap profile of a server shows.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Sentence, Step};

/// The latest heap profile of one server.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct HeapRow {
    /// Name of the server; null if nothing says whose profile it is.
    pub server: Option<String>,
    /// The input that holds it.
    #[serde(rename = "where")]
    pub where_: String,
    /// Whether it is part of an archive of `nats audit gather`.
    pub gathered: bool,
    /// When it was taken; null if it does not say.
    pub time: Option<String>,
    /// Go's estimate of the heap in use. The resident memory of the process is often two or three times as much.
    pub sampled_bytes: u64,
    /// The resident memory of the process; null without a reply from about that time.
    pub resident_bytes: Option<u64>,
    /// The answer in a sentence.
    pub says: Sentence,
    /// What to do about the largest shares.
    pub steps: Vec<Step>,
    /// The uses with at least 1 %, the largest first. Empty if the heap is too small to tell.
    pub shares: Vec<HeapShare>,
    /// Ids of the findings that it adds to.
    pub findings: Vec<String>,
}

/// One use of the heap.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct HeapShare {
    /// Stable name of the use, such as `message_ids` or `other`.
    pub kind: String,
    /// The use in words.
    pub label: String,
    /// Its share of the heap in use, rounded down.
    pub percent: u64,
    /// The function that allocated most of it.
    pub function: String,
    /// The streams, consumers or clients that most likely hold it; empty if no reply shows any.
    pub likely: Sentence,
}
