//! The stacks that Go prints: after a crash, on `SIGQUIT`, for `/stacksz` and pprof, and for a data race.
//!
//! | module | does |
//! |---|---|
//! | `line` | recognises one line of a stack |
//! | `reader` | groups the goroutines that do the same, within limits |
//! | `version` | finds the version of a server whose log has no banner |
//!
//! Only the server's own functions are kept. Arguments are raw memory, and other code may be a user's.

mod line;
mod reader;
#[cfg(test)]
mod tests;
mod version;

use std::sync::Arc;

use smol_str::SmolStr;

pub(crate) use line::StackLine;
pub(super) use reader::StackReader;
pub(crate) use version::version_line;
pub use version::{InferredVersion, VersionSource};
pub(super) use version::{MentionedVersions, share_version};

/// The stacks that a process printed at one time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dump {
    pub file: Arc<str>,
    /// The number of its first line.
    pub line: u64,
    pub occasion: Occasion,
    /// All its goroutines, also those without a function of the server.
    pub goroutines: u64,
    /// Those with such a function, in the order of the dump.
    pub groups: Vec<GoroutineGroup>,
}

/// Why stacks were printed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Occasion {
    /// Somebody requested them, or their first lines are missing.
    #[default]
    Unknown,
    /// The process ended with this line.
    Crash(SmolStr),
    DataRace,
}

/// Goroutines in the same state and the same functions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GoroutineGroup {
    pub state: GoroutineState,
    pub count: u64,
    /// The longest wait. Go states it from one minute on.
    pub minutes: u64,
    /// Functions of the server such as `raft.run` or `stree.SubjectTree.match`, the innermost first.
    pub functions: Vec<SmolStr>,
    /// The innermost function as the stack has it, and its line.
    pub symbol: SmolStr,
    pub line: u64,
    /// Whether it has the first goroutine of the dump, which in a crash is the one that failed.
    pub is_first: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum GoroutineState {
    #[default]
    Unknown,
    Running,
    Syscall,
    /// Waiting for a mutex.
    Blocked,
    /// Waiting for work, which is normal for any length of time.
    Waiting,
}

impl GoroutineGroup {
    /// Its innermost function of the server.
    pub fn function(&self) -> &str {
        self.functions.first().map_or("", SmolStr::as_str)
    }
}

/// What a redacted copy keeps of a line of a stack, or of the line that states the version.
pub fn redacted_stack_line(text: &str) -> Option<String> {
    if version::is_version_line(text) {
        return Some(text.to_owned());
    }
    StackLine::parse(text).map(|line| line.to_string())
}
