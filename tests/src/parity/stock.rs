//! What `nats audit analyze --json` said about an archive. The files lie beside the archives, as that tool
//! wrote them.

use std::fmt;
use std::path::{Path, PathBuf};

use nats_hindsight_analyzer::aliases::{self, Alias};
use serde::Deserialize;

use super::altered::Altered;

/// The result of one of its checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum Outcome {
    /// Nothing is wrong.
    Pass,
    /// The check did not judge.
    Skip,
    /// Something may be wrong.
    Warn,
    /// Something is wrong.
    Fail,
}

impl Outcome {
    /// Whether it reports something.
    pub fn is_finding(self) -> bool {
        matches!(self, Self::Warn | Self::Fail)
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pass => "PASS",
            Self::Skip => "SKIP",
            Self::Warn => "WARN",
            Self::Fail => "FAIL",
        })
    }
}

/// One check on one archive.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The check.
    pub check: &'static Alias,
    /// Its name there.
    pub name: String,
    /// Its result.
    pub outcome: Outcome,
    /// The first things it found.
    pub examples: Vec<String>,
}

#[derive(Deserialize)]
struct Analysis {
    checks: Vec<Row>,
}

#[derive(Deserialize)]
struct Row {
    check: Named,
    outcome_string: Outcome,
    #[serde(default)]
    examples: Examples,
}

#[derive(Deserialize)]
struct Named {
    code: String,
    name: String,
}

#[derive(Default, Deserialize)]
struct Examples {
    #[serde(default)]
    examples: Vec<String>,
}

/// The file with the outcome of a recorded archive.
pub fn beside(archive: &Path) -> PathBuf {
    archive.with_extension("audit.json")
}

/// The file with the outcome of an altered archive.
pub fn of_altered(altered: &Altered) -> PathBuf {
    altered_folder().join(format!("{}.audit.json", altered.name))
}

/// The file with the release that judged all of them.
pub fn version_file() -> PathBuf {
    altered_folder().join("version.txt")
}

/// Not in `fixtures/`, where `hindsight test --compare` takes every folder for a recording.
fn altered_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("altered")
}

/// The release that judged all of them.
///
/// # Panics
/// If its file is missing.
pub fn version() -> String {
    let path = version_file();
    let text = std::fs::read_to_string(&path);
    let text = text.unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    format!("natscli {}", text.trim().trim_start_matches('v'))
}

/// Reads one file.
///
/// # Panics
/// If it is missing, or has a check that no alias names.
pub fn read(path: &Path) -> Vec<Answer> {
    let of = path.display();
    let text = std::fs::read(path).unwrap_or_else(|error| {
        panic!("{of}: {error}; record it with `cargo xtask record-outcomes`")
    });
    let analysis: Analysis =
        serde_json::from_slice(&text).unwrap_or_else(|error| panic!("{of}: {error}"));
    let answer = |row: Row| {
        let name = format!("nats-audit:{}", row.check.code);
        let check = aliases::find(&name).unwrap_or_else(|| panic!("{of}: {name} is no alias"));
        let (outcome, examples) = (row.outcome_string, row.examples.examples);
        Answer { check, name: row.check.name, outcome, examples }
    };
    analysis.checks.into_iter().map(answer).collect()
}
