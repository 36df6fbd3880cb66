//! Snapshots in which names are replaced by pseudonyms.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::{CaptureLine, EpochLine, EventLine, ExpectsLine, ReplyLine};
use crate::Endpoint;
use crate::format::ReplyBody;

/// In `scrubbed` of a list of connections that was requested without their subscriptions.
pub const NO_SUBSCRIPTIONS: &str = "subscriptions_list";

/// Says that a snapshot is redacted, and what its original was.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct RedactedLine {
    /// Tells which key was used, and nothing of that key.
    pub key_id: String,
    /// [`Self::ARCHIVE`], [`Self::SAVED`] or `metrics`, unless the original was a snapshot.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Whether nothing says when the original was recorded.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub time_unknown: bool,
    /// If the original has rounded numbers: the UUIDs of the same epoch with the least and the greatest usage that
    /// they allow.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bounds: Option<[String; 2]>,
    /// Whether this is one of those two, and no epoch of its own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_bound: bool,
}

impl RedactedLine {
    /// The original was an archive of `nats audit gather`.
    pub const ARCHIVE: &str = "archive";
    /// The original was saved replies, or output of the `nats` tool.
    pub const SAVED: &str = "saved";
    /// The original was metrics.
    #[doc(hidden)]
    pub const METRICS: &str = "metrics";
}

/// Replaces the names in the lines of an epoch before they are written.
pub trait Redaction: Send + Sync {
    /// The label of a system.
    fn system(&self, label: &str) -> String;
    /// The id of a collector.
    fn collector(&self, id: &str) -> String;
    /// The header, which then says that it is redacted.
    fn header(&self, header: &EpochLine) -> EpochLine;
    /// The body of a reply from this source. `None` stands for one that is not JSON.
    fn body(&self, endpoint: &Endpoint, source: Option<&str>, json: Option<&str>) -> ReplyBody;
    /// A reply, with a result of [`Self::body`].
    fn reply<'a>(&self, line: &ReplyLine<'_>, body: &'a ReplyBody) -> ReplyLine<'a>;
    /// An event and its body, unless it is left out.
    fn event(&self, line: &EventLine<'_>) -> Option<(EventLine<'static>, Option<Box<RawValue>>)>;
    /// The outcome of a request.
    fn capture(&self, line: &CaptureLine) -> CaptureLine;
    /// What the next epoch expects.
    fn expects(&self, line: &ExpectsLine) -> ExpectsLine;
}
