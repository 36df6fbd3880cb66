//! What a build of `hindsight` offers to programs, as one line per item.
//!
//! `cargo xtask release` stores these lines in `tests/released`, and a test requires every later
//! build to offer all of them. Both sides come from running a binary, and from the schemas and
//! cases of its source tree.

mod json;
mod keys;
mod outputs;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::Value;

/// A result, or why a build could not be examined.
pub type Examined<T> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// The ticket, with epochs and logs, of which each release stores a redacted copy and a report.
pub const REDACTED_TICKET: &str = "fixtures/logs/crash-loop-with-epochs";

type Items = BTreeSet<String>;

/// A binary and the source tree from which it was built.
pub struct Build {
    /// The absolute path of `hindsight`.
    pub program: PathBuf,
    /// The root of the source tree.
    pub source: PathBuf,
}

/// The folder `tests/released`.
pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("released")
}

/// The entries of a folder, sorted by name.
pub fn entries(folder: &Path) -> Examined<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<Examined<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

/// The file or folder of this name in each release that has one.
pub fn stored(name: &str) -> Examined<Vec<PathBuf>> {
    let paths = entries(&folder())?.into_iter().map(|release| release.join(name));
    let paths: Vec<PathBuf> = paths.filter(|path| path.exists()).collect();
    if paths.is_empty() {
        return Err(format!("no release has {name}").into());
    }
    Ok(paths)
}

impl Build {
    /// Everything that the build offers, except what `testkit::command_line` reads from its help.
    pub fn offered(&self) -> Examined<BTreeSet<String>> {
        let mut items = Items::new();
        for part in [
            keys::of_files,
            keys::of_options,
            keys::edits,
            outputs::checks,
            outputs::tables,
            outputs::metrics,
            outputs::exit_codes,
            json::in_schemas,
            json::in_outputs,
            json::in_findings,
        ] {
            items.extend(part(self)?);
        }
        Ok(items)
    }

    /// The command for a run in the root of the source tree, where `fixtures/` is.
    pub fn command(&self, arguments: &[&dyn AsRef<OsStr>]) -> Command {
        let mut command = Command::new(&self.program);
        command.current_dir(&self.source).args(arguments).stdin(Stdio::null());
        command.env_remove("HINDSIGHT_OWN_CHECKS");
        command
    }

    /// Runs a command line whose arguments have no spaces.
    fn run(&self, line: &str) -> Examined<Output> {
        Ok(self.command(&[]).args(line.split(' ')).output()?)
    }

    /// The standard output of a command line.
    pub fn text(&self, line: &str) -> Examined<String> {
        let output = self.run(line)?;
        if output.stdout.is_empty() {
            return Err(format!("`hindsight {line}` printed nothing: {output:?}").into());
        }
        Ok(String::from_utf8(output.stdout)?)
    }

    /// The same as JSON.
    pub fn json(&self, line: &str) -> Examined<Value> {
        Ok(serde_json::from_str(&self.text(line)?)?)
    }
}

/// The elements of a JSON array. Any other value has none.
pub fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The content of a JSON string. Any other value is empty.
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
