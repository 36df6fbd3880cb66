//! Everything that the commands write about an input, to search it for secrets.

use std::path::Path;
use std::process::{Command, Stdio};
use std::{fs, io};

use crate::bundles::sorted_entries;

const FORMATS: &str = "text json html markdown jsonl csv sarif junit github prometheus";
const TABLES: &str = "servers accounts streams consumers connections services";
const OTHERS: [&str; 7] = [
    "advise",
    "timeline",
    "timeline --format json",
    "inspect",
    "inspect --format json",
    "diff",
    "diff --format json",
];

/// Standard output and standard error of several commands, and the files that they wrote.
#[derive(Debug, Default)]
pub struct Outputs(pub String);

impl Outputs {
    /// The report of an input or of a saved report, in all formats.
    pub fn of_report(hindsight: &Path, input: &Path) -> io::Result<Self> {
        let mut outputs = Self::default();
        outputs.add(Command::new(hindsight).args(["analyze", "--full"]).arg(input))?;
        for format in FORMATS.split(' ') {
            outputs
                .add(Command::new(hindsight).args(["analyze", "--format", format]).arg(input))?;
        }
        Ok(outputs)
    }

    /// The same, the other commands, and all exported tables.
    pub fn of_all_commands(hindsight: &Path, input: &Path) -> io::Result<Self> {
        let mut outputs = Self::of_report(hindsight, input)?;
        for command in OTHERS {
            outputs.add(Command::new(hindsight).args(command.split(' ')).arg(input))?;
        }
        for table in TABLES.split(' ') {
            outputs.add(
                Command::new(hindsight).args(["show", table, "--format", "json"]).arg(input),
            )?;
        }
        let tables = tempfile::tempdir()?;
        let export = ["export", "--format", "csv", "--out"];
        outputs.add(Command::new(hindsight).args(export).arg(tables.path()).arg(input))?;
        for table in sorted_entries(tables.path()) {
            outputs.0 += &fs::read_to_string(table)?;
        }
        Ok(outputs)
    }

    fn add(&mut self, command: &mut Command) -> io::Result<()> {
        let output = command.stdin(Stdio::null()).output()?;
        let errors = String::from_utf8_lossy(&output.stderr);
        if errors.contains("try '--help'") || errors.contains("panicked") {
            return Err(io::Error::other(format!("{command:?}: {errors}")));
        }
        self.0.extend([String::from_utf8_lossy(&output.stdout), errors]);
        Ok(())
    }

    /// # Panics
    /// If an output has the secret.
    pub fn assert_lack(&self, secret: &str) {
        let text = &self.0;
        let found = text.match_indices(secret).take(20).map(|(at, _)| {
            &text
                [text.floor_char_boundary(at.saturating_sub(100))..text.ceil_char_boundary(at + 30)]
        });
        let found: Vec<&str> = found.collect();
        assert!(found.is_empty(), "{found:#?}");
    }

    /// # Panics
    /// If no output has one of these texts.
    pub fn assert_have(&self, texts: &[&str]) {
        let missing: Vec<&&str> = texts.iter().filter(|text| !self.0.contains(**text)).collect();
        assert!(missing.is_empty(), "no output has {missing:#?}");
    }
}
