//! Problems of inputs and epochs, as reports show them.

use schemars::JsonSchema;
use serde::Serialize;

/// Kind of the problem that an input itself reports trouble, such as a limit that an account has reached.
pub const REPORTED_TROUBLE: &str = "reported_trouble";

/// A part of an input that could not be used, or that contradicts another part.
///
/// Everything but `where_` depends on the recorded data alone, not on names or order of files.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
pub struct Problem {
    /// UUID of the epoch it is about, where that is known.
    pub epoch: Option<String>,
    /// A stable code.
    pub kind: &'static str,
    /// One sentence.
    pub text: String,
    /// File and offset.
    #[serde(rename = "where")]
    pub where_: Option<String>,
}

impl Problem {
    /// The same problem, of one epoch.
    pub(super) fn of_epoch(self, uuid: &str) -> Self {
        Self { epoch: Some(uuid.to_owned()), ..self }
    }
}
