//! Findings that were there before, from a report or a recording.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, IsTerminal as _, Read};
use std::ops::ControlFlow;
use std::path::Path;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_bundle::encoding::{decode, is_text};
use nats_hindsight_files::Inputs;
use nats_hindsight_model::intake::{self, Source};
use nats_hindsight_snapshot::format::Limits;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::error::CliError;
use crate::progress::Progress;
use crate::{results, sources};

/// Most GiB of a report that serves as a baseline.
const MAX_GIB: u64 = 1;

/// Bytes at the start of a file that show whether it may be a report.
const HEAD: u64 = 64 << 10;

/// What `--baseline` names.
enum Baseline {
    Report(Stored),
    /// Anything else, left to the intake.
    Path,
    /// Anything else from a pipe, which cannot be read again.
    Piped(Vec<u8>),
}

/// What a baseline needs of a stored report. The rest is skipped, so it takes no memory.
#[derive(Deserialize)]
struct Stored {
    report: String,
    systems: Vec<StoredSystem>,
}

#[derive(Deserialize)]
struct StoredSystem {
    #[serde(default)]
    findings: Vec<StoredFinding>,
}

#[derive(Deserialize)]
struct StoredFinding {
    fingerprint: Option<String>,
    severity: Option<String>,
    closed: Option<IgnoredAny>,
}

/// What was open at the end, by fingerprint, with its severity.
pub(super) fn known(
    path: &Path,
    checks: &[&'static Check],
    settings: &Settings,
    inputs: &mut Inputs,
) -> Result<BTreeMap<String, Severity>, CliError> {
    inputs.add([path]);
    let intake = match read(path).map_err(|why| refused(path, &why))? {
        Baseline::Report(stored) => return Ok(open_findings(stored)),
        Baseline::Path => sources::open_paths(&[path.as_os_str().to_owned()])?,
        Baseline::Piped(bytes) => {
            let source = Source::Held { name: path.display().to_string(), bytes: bytes.into() };
            intake::open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(()))?
        }
    };
    inputs.add(results::recorded_in(&intake));
    let (checks, settings) = (checks.to_vec(), settings.clone());
    let options = Options { checks, settings, ..Options::default() };
    let progress = Progress::count("judging the baseline");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let report = analyze(&intake, &options, &show)?;
    if report.systems.is_empty() {
        let why = format!(
            "neither a report of `hindsight analyze --format json` within the limit of {MAX_GIB} GiB, \
             nor a recording"
        );
        return Err(refused(path, &why));
    }
    let findings = report.systems.into_iter().flat_map(|system| system.findings);
    let open = findings.filter(|finding| finding.closed.is_none());
    Ok(open.map(|finding| (finding.fingerprint, finding.severity)).collect())
}

fn refused(path: &Path, why: &str) -> CliError {
    CliError::Usage(format!("--baseline {}: {why}", path.display()))
}

/// Tells a report from a recording by its content. The intake explains a path that cannot be read.
fn read(path: &Path) -> Result<Baseline, String> {
    if path == "-" {
        return if io::stdin().is_terminal() { Ok(Baseline::Path) } else { piped(io::stdin()) };
    }
    let opened = File::open(path).and_then(|file| Ok((file.metadata()?, file)));
    let Ok((metadata, file)) = opened else { return Ok(Baseline::Path) };
    if !metadata.is_file() {
        return if metadata.is_dir() { Ok(Baseline::Path) } else { piped(file) };
    }
    let mut bytes = Vec::new();
    if (&file).take(HEAD).read_to_end(&mut bytes).is_err() || !may_be_report(&bytes) {
        return Ok(Baseline::Path);
    }
    if metadata.len() > MAX_GIB << 30 {
        return Err(too_large());
    }
    read_rest(file, &mut bytes)?;
    Ok(report(&bytes)?.map_or(Baseline::Path, Baseline::Report))
}

fn piped(from: impl Read) -> Result<Baseline, String> {
    let mut bytes = Vec::new();
    read_rest(from, &mut bytes)?;
    let stored = if may_be_report(&bytes) { report(&bytes)? } else { None };
    Ok(stored.map_or(Baseline::Piped(bytes), Baseline::Report))
}

fn read_rest(from: impl Read, bytes: &mut Vec<u8>) -> Result<(), String> {
    from.take((MAX_GIB << 30) + 1).read_to_end(bytes).map_err(|error| error.to_string())?;
    if bytes.len() as u64 > MAX_GIB << 30 { Err(too_large()) } else { Ok(()) }
}

fn too_large() -> String {
    format!("it is larger than the limit of {MAX_GIB} GiB")
}

/// Whether the start of a file has the mark of a report, or begins an object that may have it further
/// down, as after `jq --sort-keys`. This keeps large recordings from being read twice.
fn may_be_report(bytes: &[u8]) -> bool {
    let head = bytes.get(..usize::try_from(HEAD).unwrap_or(usize::MAX)).unwrap_or(bytes);
    let text = decode(head).text;
    let goes_on = |start: usize| {
        let first =
            serde_json::Deserializer::from_str(&text[start..]).into_iter::<IgnoredAny>().next();
        first.is_some_and(|first| first.is_err_and(|error| error.is_eof()))
    };
    is_text(head) && (is_marked(&text) || start(&text).is_some_and(goes_on))
}

/// Whether a text has the field by which a report names itself.
fn is_marked(text: &str) -> bool {
    text.match_indices("\"report\"").any(|(at, key)| {
        let value = text[at + key.len()..].trim_start().strip_prefix(':');
        value.is_some_and(|value| value.trim_start().starts_with("\"nats-hindsight\""))
    })
}

/// The offset of the first line that opens an object. Messages of the run may come before it.
fn start(text: &str) -> Option<usize> {
    let before = text.split_inclusive('\n').take_while(|line| !line.trim_start().starts_with('{'));
    Some(before.map(str::len).sum()).filter(|start| *start < text.len())
}

/// The report in a text file; `None` if there is none. The fields that a baseline needs are ASCII, so no
/// guess at a code page can change them.
fn report(bytes: &[u8]) -> Result<Option<Stored>, String> {
    let text = decode(bytes).text;
    let Some(start) = start(&text).filter(|_| is_marked(&text)) else { return Ok(None) };
    let (before, json) = text.split_at(start);
    let mut values = serde_json::Deserializer::from_str(json).into_iter::<Stored>();
    match values.next() {
        Some(Ok(_)) if is_marked(&json[values.byte_offset()..]) => {
            Err("there are several reports in it; keep one".to_owned())
        }
        Some(Err(error)) => {
            let line = before.matches('\n').count() + error.line();
            let said = error.to_string();
            let cause = said.rsplit_once(" at line ").map_or(&*said, |(cause, _)| cause);
            let what = if error.is_eof() { "cut off" } else { "damaged" };
            Err(format!("the report is {what} at line {line}: {cause}"))
        }
        first => Ok(first.and_then(Result::ok).filter(|stored| stored.report == "nats-hindsight")),
    }
}

fn open_findings(stored: Stored) -> BTreeMap<String, Severity> {
    let findings = stored.systems.into_iter().flat_map(|system| system.findings);
    let known = findings.filter(|finding| finding.closed.is_none()).filter_map(|finding| {
        let name = finding.severity?;
        Some((finding.fingerprint?, Severity::ALL.into_iter().find(|one| name == one.as_str())?))
    });
    known.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPORT: &str = r#"{
  "report": "nats-hindsight",
  "systems": [{"system": "Zürich", "findings": [
    {"fingerprint": "a1", "severity": "warning"},
    {"fingerprint": "b2", "severity": "critical", "closed": {"how": "cured"}}
  ]}]
}
"#;

    /// The open findings of a report, which a file of any name and a pipe must agree on.
    fn open(bytes: &[u8]) -> Result<Option<BTreeMap<String, Severity>>, String> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, bytes).unwrap();
        let [of_file, of_pipe] = [read(file.path()), piped(bytes)].map(|read| match read? {
            Baseline::Report(stored) => Ok(Some(open_findings(stored))),
            Baseline::Path | Baseline::Piped(_) => Ok(None),
        });
        assert_eq!(of_file, of_pipe);
        of_file
    }

    #[test]
    fn a_report_is_known_by_its_content() {
        let windows = format!("\u{feff}{}", REPORT.replace('\n', "\r\n"));
        let long = format!("{{\"inputs\": \"{}\",", "x".repeat(100_000));
        let forms: [Vec<u8>; 7] = [
            REPORT.into(),
            windows.clone().into(),
            windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            REPORT.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            REPORT.chars().map(|c| u8::try_from(c).unwrap()).collect(),
            format!("note: from standard error\n{REPORT}error: 1 finding\n").into(),
            REPORT.replacen('{', &long, 1).into(),
        ];
        for (number, form) in forms.iter().enumerate() {
            let wanted = BTreeMap::from([("a1".to_owned(), Severity::Warning)]);
            assert_eq!(open(form), Ok(Some(wanted)), "form {number}");
        }
    }

    #[test]
    fn anything_else_is_left_to_the_intake() {
        for bytes in
            [&b"{\"server_id\": \"N1\"}"[..], b"{\"server_id\": ", b"\x28\xb5\x2f\xfd\0", b""]
        {
            assert_eq!(open(bytes), Ok(None));
        }
    }

    #[test]
    fn a_damaged_report_is_an_error_that_names_the_cause() {
        for (text, why) in [
            (format!("note\n{}", &REPORT[..50]), "cut off at line 4"),
            (REPORT.replace("\"a1\"", "“a1”"), "damaged at line 4"),
            (REPORT.repeat(2), "several reports"),
        ] {
            let said = open(text.as_bytes()).unwrap_err();
            assert!(said.contains(why), "{said}");
        }
    }

    #[test]
    fn a_report_beyond_the_limit_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, REPORT.repeat(4)).unwrap();
        file.as_file().set_len((MAX_GIB << 30) + 1).unwrap();
        assert!(read(file.path()).is_err_and(|why| why.contains("limit of 1 GiB")));
    }
}
