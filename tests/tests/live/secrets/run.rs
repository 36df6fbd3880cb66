//! Runs the collector and searches all its outputs for secrets.

use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD, URL_SAFE_NO_PAD};

use crate::recorder::without_nats_settings;

/// Arguments and environment of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Arguments {
    pub(crate) words: Vec<String>,
    pub(crate) environment: Vec<(String, String)>,
}

/// One planned run.
pub(crate) struct Case {
    arguments: Arguments,
    more: Vec<String>,
    command: &'static [&'static str],
    timeout: &'static str,
}

/// All outputs of a run.
pub(crate) struct Outcome {
    code: i32,
    /// Standard output and standard error.
    pub(crate) output: String,
    pub(crate) bytes_recorded: usize,
    /// The written files, both stored and unpacked.
    written: Vec<(PathBuf, Vec<u8>)>,
}

impl Case {
    pub(crate) fn new(arguments: &Arguments) -> Self {
        Self {
            arguments: arguments.clone(),
            more: Vec::new(),
            command: &["collect"],
            timeout: "700ms",
        }
    }

    /// Another command that takes the options of `collect`.
    pub(crate) fn command(self, command: &'static [&'static str]) -> Self {
        Self { command, ..self }
    }

    /// For runs that must be complete on a busy machine.
    pub(crate) fn patient(self) -> Self {
        Self { timeout: "10s", ..self }
    }

    pub(crate) fn and(mut self, word: &str) -> Self {
        self.more.push(word.to_owned());
        self
    }

    pub(crate) fn run(self) -> Outcome {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new(nats_hindsight_testkit::hindsight().unwrap());
        command.args(self.command);
        command.args(["--timeout", self.timeout, "--confirm-after", "300ms", "--out"]);
        command.arg(folder.path()).args(&self.arguments.words).args(&self.more);
        command.stdin(Stdio::null());
        without_nats_settings(&mut command);
        // With as much output as possible.
        command.env("RUST_LOG", "trace").env("RUST_BACKTRACE", "full");
        command.envs(self.arguments.environment);
        let output = command.output().unwrap();
        let mut outcome = Outcome {
            code: output.status.code().unwrap(),
            output: String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
            bytes_recorded: 0,
            written: Vec::new(),
        };
        assert!(!outcome.output.contains("panicked"), "{outcome}");
        outcome.read(folder.path());
        outcome
    }
}

impl Outcome {
    pub(crate) fn ended(&self, codes: &[i32]) -> bool {
        codes.contains(&self.code)
    }

    fn read(&mut self, folder: &Path) {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let bytes = fs::read(&path).unwrap();
            if path.to_string_lossy().ends_with(".ndjson.zst") {
                let unpacked = zstd::stream::decode_all(bytes.as_slice()).unwrap();
                self.bytes_recorded += unpacked.len();
                self.written.push((path.clone(), unpacked));
            }
            self.written.push((path, bytes));
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "code {}: {}", self.code, self.output)
    }
}

/// Finds a mark in any form that could be used to log in.
pub(crate) fn leaks(run: &Outcome, marks: &[String]) -> Vec<String> {
    let mut places: Vec<(String, &[u8])> = vec![("output".to_owned(), run.output.as_bytes())];
    for (path, bytes) in &run.written {
        places.push((path.display().to_string(), bytes));
        places.push(("a file name".to_owned(), path.as_os_str().as_encoded_bytes()));
    }
    let mut found = Vec::new();
    for mark in marks {
        for form in forms(mark) {
            let hits = places.iter().filter(|(_, bytes)| contains(bytes, form.as_bytes()));
            found.extend(hits.map(|(place, _)| format!("{form} in {place}")));
        }
    }
    found
}

pub(crate) fn forms(mark: &str) -> Vec<String> {
    let mut forms = vec![mark.to_owned()];
    // Cut so that the bytes before or after it do not change it.
    for shift in 0..3 {
        let inner = mark.get(shift..).unwrap_or_default();
        let whole = inner.len() / 3 * 3;
        let inner = inner.get(..whole).unwrap_or_default();
        forms.extend([STANDARD_NO_PAD.encode(inner), URL_SAFE_NO_PAD.encode(inner)]);
    }
    forms.push(STANDARD.encode(mark));
    forms.retain(|form| form.len() >= 8);
    forms.dedup();
    // A form that contains another would be reported twice.
    let all = forms.clone();
    forms.retain(|form| !all.iter().any(|other| other != form && form.starts_with(other.as_str())));
    forms
}

fn contains(bytes: &[u8], needle: &[u8]) -> bool {
    bytes.windows(needle.len()).any(|window| window == needle)
}
