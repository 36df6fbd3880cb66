//! The server logs that a report rests on.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::saved;

/// The log of one server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LogRow {
    /// Name of the server, or what stands for it.
    pub server: String,
    /// Its cluster, if that is known.
    pub cluster: Option<String>,
    /// How the lines were attributed to it: `banner`, `strand` (the banner of another process in the same file),
    /// `raft_node`, `connection` (one that an epoch lists), `label` (of a wrapper) or `file`.
    pub named_by: String,
    /// The files with its lines.
    pub files: Vec<String>,
    /// The versions in its banners, in order.
    pub versions: Vec<String>,
    /// The processes that wrote it.
    pub processes: u64,
    /// Minutes by which the clock of its first line is ahead of UTC, or of `clock`.
    pub offset_minutes: i64,
    /// How that is known: `option`, `wrapper`, `start` (of the process in an epoch), `connection`, `pairs` (of lines
    /// in two logs) or `nothing`.
    pub offset_by: String,
    /// The server by whose clock its times are; null if they are in UTC.
    pub clock: Option<String>,
    /// Whether its times can be compared with those of the report. Otherwise it was judged by itself.
    pub aligned: bool,
    /// Time of its first line; null if its lines have no times.
    #[serde(deserialize_with = "saved::exact_time")]
    pub from: Option<String>,
    /// Time of its last line.
    #[serde(deserialize_with = "saved::exact_time")]
    pub to: Option<String>,
    /// Whether somebody filtered it, so that a missing line proves nothing.
    pub excerpt: bool,
    /// Whether its file has the lines of several servers, and nothing tells them apart.
    pub mixed: bool,
    /// Its lines.
    pub lines: u64,
    /// Its warnings and errors of no known kind.
    pub unknown: u64,
    /// The kinds of line in it that a healthy system does not always write.
    pub kinds: Vec<LineCount>,
}

/// The lines of one kind in a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LineCount {
    /// The kind, as `docs/log-lines.md` names it.
    pub kind: String,
    /// Its lines.
    pub lines: u64,
    /// Those of them that no finding is about and no restart explains.
    pub unexplained: u64,
    /// The message of the first such line, or else of the first line.
    pub text: String,
    /// `file:line` of that line.
    #[serde(rename = "where")]
    pub where_: String,
}

/// Warnings or errors of no known kind that differ only in their numbers and quoted parts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct UnknownLine {
    /// Their message, with `#` for each number and `…` for each quoted part.
    pub text: String,
    /// How many there are at least.
    pub lines: u64,
    /// `file:line` of one of them.
    #[serde(rename = "where")]
    pub where_: String,
}
