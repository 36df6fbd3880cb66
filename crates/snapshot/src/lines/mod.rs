//! The lines of a snapshot.
//!
//! Every line is a JSON object with exactly one key, the kind of the line: `frame`, `epoch`,
//! `reply`, `event`, `capture` or `end`. Later minor versions may add kinds, fields and values. A
//! reader uses what it knows, counts the rest and never fails because of it. So every field here
//! has a default, except for the identity of an epoch, and fields are only ever added.

mod capture;
mod cause;
mod ends;
mod expects;
mod redacted;
mod reply;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

pub use capture::{AttemptLine, CaptureLine, GapLine, ListenedLine, Status};
pub use cause::Cause;
pub use ends::{
    AskedLine, CollectorLine, ConnectionLine, EndLine, EpochLine, FormatName, OutcomeLine, RunLine,
    Unparsed,
};
pub use expects::{ExpectedServer, ExpectedService, ExpectsLine};
pub use redacted::{NO_SUBSCRIPTIONS, RedactedLine, Redaction};
pub use reply::{EventLine, FilterLine, PageLine, ReplyLine};

use crate::Endpoint;

#[doc(hidden)]
pub use crate::renamed::lines::*;

/// First line of every frame: the epoch that the frame belongs to. If the preamble says something
/// else, this line is right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FrameLine {
    /// UUID of the epoch.
    pub epoch: String,
    /// Label of the system.
    pub system: String,
    /// Start of the epoch by the collector's clock.
    pub start: Timestamp,
    /// Position of the frame in its epoch, from 0.
    pub n: u64,
    /// The endpoint of all replies and captures in this frame.
    pub endpoint: Endpoint,
}
