//! The fuzz targets, and the rules that must hold for any input.
//!
//! Each target is a function that takes bytes and panics if a rule is broken. The property tests
//! call it with mutations of recordings (`tests/tests/recorded/mutations.rs`), libFuzzer with
//! inputs that reach new code (`fuzz/`).

mod configuration;
mod cursor;
mod metrics;
pub mod seeds;
mod structs;

use std::fmt::Write as _;
use std::ops::ControlFlow;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_analyzer::engine::{self, Options, VerdictRow};
use nats_hindsight_analyzer::{registry, survey};
use nats_hindsight_model::decode;
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::intake::{self, Intake, Source};
use nats_hindsight_redact::{CopyError, Key, copy};
use nats_hindsight_render::{json, text};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::writer::frame_bytes;
use nats_hindsight_snapshot::format::{Limits, Line, Reply, Scratch, read_frame};
use nats_hindsight_snapshot::lines::{EpochLine, FrameLine, ReplyLine};
use nats_hindsight_verdict::platform::Beside;
use nats_hindsight_verdict::settings::CheckSettings;
use nats_hindsight_verdict::verdict::Hearing;

use crate::recording::open_folder;

pub use configuration::conf;
pub use cursor::json;
pub use metrics::metrics;
pub use structs::wire;

/// Limits so small that a target that ignores them is noticed by its memory.
fn limits() -> Limits {
    Limits {
        max_frame_stored: 1 << 20,
        max_frame_length: 4 << 20,
        min_unpacked: 16 << 20,
        max_header: 1 << 20,
        max_frames: 10_000,
        max_search: 16 << 20,
        ..Limits::default()
    }
}

/// The stored bytes of one frame. Reading them twice gives the same result, within limits.
///
/// # Panics
/// If the reader has a defect.
pub fn frame(stored: &[u8]) {
    let (limits, mut scratch) = (limits(), Scratch::default());
    let mut read = || match read_frame(stored, &limits, &mut scratch) {
        Ok(frame) => {
            assert!(frame.length() as u64 <= limits.max_frame_length);
            let lines: Vec<String> = frame.lines().map(|line| format!("{line:?}")).collect();
            format!("{:?} {lines:?}", frame.line)
        }
        Err(error) => error.to_string(),
    };
    assert_eq!(read(), read());
}

/// One line of a frame, as text. A line that is read and written again reads the same.
///
/// # Panics
/// If the reader has a defect.
pub fn record(line: &[u8]) {
    // A line ends where the next begins.
    let line: Vec<u8> = line.iter().copied().filter(|byte| *byte != b'\n').collect();
    let first = first_line(0);
    let Ok(packed) = frame_bytes(first.clone(), &[&line, b"\n".as_slice()].concat()) else {
        return;
    };
    let Some((once, again)) = read_one(&packed, &first) else { return };
    if let Some(again) = again {
        let packed = frame_bytes(first.clone(), again.as_bytes());
        let packed = packed.unwrap_or_else(|error| panic!("{error}: {again}"));
        let twice = read_one(&packed, &first);
        let twice = twice.unwrap_or_else(|| panic!("cannot read it again: {again}"));
        assert_eq!(once, twice.0, "{again}");
        assert_eq!(Some(again), twice.1);
    }
}

fn first_line(n: u64) -> FrameLine {
    FrameLine {
        epoch: "00000000-0000-4000-8000-000000000000".to_owned(),
        system: "prod".to_owned(),
        start: Timestamp::UNIX_EPOCH,
        n,
        endpoint: Endpoint::VARZ,
    }
}

/// The only line after the first: as it is decoded, and as it is written again.
fn read_one(packed: &[u8], first: &FrameLine) -> Option<(String, Option<String>)> {
    let stored = &packed[8 + preamble_length(packed)..];
    let mut scratch = Scratch::default();
    let frame = read_frame(stored, &Limits::default(), &mut scratch);
    let frame = frame.unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(frame.line, *first);
    let mut lines = frame.lines();
    let line = lines.next()?;
    assert!(lines.next().is_none());
    if let Line::Reply(reply) = &line {
        decode_everywhere(reply);
    }
    let understood = match &line {
        Line::Epoch(header) => format!("{:?}", header.clone().parse_all().ok()),
        Line::End(end) => format!("{:?}", end.clone().parse_all().ok()),
        line => format!("{line:?}"),
    };
    Some((understood, written(&line)))
}

fn preamble_length(packed: &[u8]) -> usize {
    let length = packed.get(4..8).and_then(|length| length.try_into().ok());
    length.map_or(0, u32::from_le_bytes) as usize
}

/// The text of a line when it is written; `None` for lines that the writer does not write.
fn written(line: &Line<'_>) -> Option<String> {
    let (kind, value) = match line {
        Line::Epoch(line) => ("epoch", serde_json::to_string(&line.clone().parse_all().ok()?)),
        Line::Reply(reply) => {
            let body = match reply.body {
                Some(body) => Some(serde_json::from_str(body.text()?).ok()?),
                None => None,
            };
            ("reply", serde_json::to_string(&ReplyLine { body, ..reply.line() }))
        }
        Line::Event(line) => ("event", serde_json::to_string(line)),
        Line::Capture(line) => ("capture", serde_json::to_string(line)),
        Line::End(line) => ("end", serde_json::to_string(&line.clone().parse_all().ok()?)),
        Line::OtherMajor { .. } | Line::Unknown { .. } | Line::Malformed { .. } => return None,
    };
    let value = value.unwrap_or_else(|error| panic!("{kind}: {error}"));
    Some(format!("{{\"{kind}\":{value}}}\n"))
}

/// Decodes a reply into the tables of an epoch, under every endpoint.
fn decode_everywhere(reply: &Reply<'_>) {
    let head = r#"{"format":{"name":"","version":"1.1"},"uuid":"","system":"",
        "collector":{"id":""},"start":"1970-01-01T00:00:00Z"}"#;
    let head: EpochLine = serde_json::from_str(head).unwrap_or_else(|error| panic!("{error}"));
    let mut epoch = Epoch::empty(head.with_expects(Arc::default()));
    for endpoint in Endpoint::KNOWN {
        let reply = Reply { endpoint: endpoint.clone(), ..reply.clone() };
        decode::reply(&mut epoch, &reply, &Limits::default(), &decode::DecodeCache::default());
    }
}

/// Any text. The readers of pasted JSON and of the `nats` tool's output give the same result twice, and every
/// document that they find is valid JSON on a line that exists.
///
/// # Panics
/// If a reader has a defect.
pub fn pasted(bytes: &[u8]) {
    let [once, again] = [(); 2].map(|()| nats_hindsight_bundle::pasted::read(bytes, &limits()));
    assert_eq!((&once.documents, &once.remarks), (&again.documents, &again.remarks));
    assert_eq!(once.errors, again.errors);
    for error in &once.errors {
        assert!((1..=bytes.len()).contains(&(error.quote.line as usize)), "{error:?}");
        assert!(error.quote.text.len() <= nats_hindsight_bundle::quoted::MAX_QUOTE, "{error:?}");
    }
    for document in &once.documents {
        assert!((1..=bytes.len()).contains(&(document.line as usize)), "{document:?}");
        let json = document.tree().map_or_else(|| "null".to_owned(), |tree| tree.to_json());
        assert!(serde_json::from_str::<serde_json::Value>(&json).is_ok(), "{json}");
    }
}

/// Any text as a server log. Each line that the reader finds exists and is within its limit, and [`file`] holds.
///
/// # Panics
/// If anything between the bytes and the report has a defect.
pub fn log(bytes: &[u8]) {
    use nats_hindsight_bundle::log::{MAX_LINE, order, read};
    let lines = bytes.split(|byte| *byte == b'\n').count() as u64;
    read(&mut &*bytes, order(bytes), limits().max_text, &mut |line| {
        assert!((1..=lines).contains(&line.number) && line.message.len() <= MAX_LINE, "{line:?}");
    });
    file(bytes);
}

/// Any text, read as Kubernetes objects. The result is repeatable, and the property of [`file`] holds.
///
/// # Panics
/// If the reader has a defect.
pub fn platform(bytes: &[u8]) {
    let read = || nats_hindsight_bundle::platform::read(&mut &*bytes, &"fuzz".into());
    assert_eq!(format!("{:?}", read()), format!("{:?}", read()));
    let text = String::from_utf8_lossy(bytes);
    if let Some((_, rest)) = nats_hindsight_bundle::platform::printed_in(&text, &"fuzz".into()) {
        let mut lines = rest.lines().zip(text.lines());
        assert!(!text.contains('\n') || lines.all(|(kept, line)| kept.is_empty() || kept == line));
    }
    file(bytes);
}

/// Any bytes as a heap profile. The shares never add up to more than the whole, and the property of [`file`] holds.
///
/// # Panics
/// If the reader has a defect.
pub fn profile(bytes: &[u8]) {
    let read = || nats_hindsight_bundle::profile::read(bytes);
    assert_eq!(read(), read());
    for profile in open(bytes).profiles() {
        let row = nats_hindsight_checks::heap::describe(profile, None, None);
        assert!(row.shares.iter().map(|it| it.percent).sum::<u64>() <= 100, "{row:?}");
    }
    file(bytes);
}

/// A whole file. Bytes that are text are lines: they are first packed into frames with valid
/// checksums, so that the code after the checksums is tested, too.
///
/// There is always a report and a survey, they are the same for any number of threads, and no check
/// fails.
///
/// # Panics
/// If anything between the bytes and the report has a defect.
pub fn file(bytes: &[u8]) {
    let packed = std::str::from_utf8(bytes).ok().and_then(pack);
    let intake = open(packed.as_deref().unwrap_or(bytes));
    let again = open(packed.as_deref().unwrap_or(bytes));
    assert_eq!(report(&intake, 1), report(&again, 2));
    let survey = survey::survey(&intake, &registry::all(), &|_, _| ControlFlow::Continue(()));
    let survey = survey.unwrap_or_else(|error| panic!("{error}"));
    assert!(!json::render(&survey).is_empty() && !text::survey(&survey, false).is_empty());
}

/// Any input of [`file`]. If it can be read, it has a redacted copy that passes the final comparison, and that copy has a
/// report.
///
/// # Panics
/// If redaction has a defect.
pub fn redact(bytes: &[u8]) {
    let packed = std::str::from_utf8(bytes).ok().and_then(pack);
    let source = held(packed.as_deref().unwrap_or(bytes));
    let key =
        Key::new(b"the key of the fuzz target").unwrap_or_else(|| panic!("the key is too short"));
    let folder = tempfile::tempdir().unwrap_or_else(|error| panic!("{error}"));
    match copy(&[source], &limits(), &key, folder.path(), &|_, _| ControlFlow::Continue(())) {
        Ok(copied) => copied.folder.commit().unwrap_or_else(|error| panic!("{error}")),
        Err(CopyError::Nothing) => return,
        Err(error) => panic!("{error}"),
    }
    report(&open_folder(folder.path()), 1);
}

fn held(bytes: &[u8]) -> Source {
    Source::Held { name: "fuzz".to_owned(), bytes: Arc::from(bytes) }
}

fn open(bytes: &[u8]) -> Intake {
    let opened = intake::open(&[held(bytes)], &limits(), &|_, _| ControlFlow::Continue(()));
    opened.unwrap_or_else(|error| panic!("{error}"))
}

/// A pod without its status is `unknown`, and so is one whose rule fails. Called directly, such a rule panics.
fn judge_pods(intake: &Intake) {
    let Some(view) = intake.platform() else { return };
    let (joined, options) = (view.alone(0), Options::default());
    let told = std::collections::BTreeSet::new();
    for check in nats_hindsight_checks::platform::CHECKS {
        let Some(rule) = check.platform_rule() else { continue };
        let settings = CheckSettings::new(check, &options.settings);
        let beside = Beside {
            joined: &joined,
            told: &told,
            now: joined.newest.unwrap_or_default(),
            settings,
        };
        for workload in &joined.workloads {
            rule(workload, &beside);
        }
    }
}

/// An incomplete configuration is `unknown`, which would hide that the same check failed on a log beside it.
fn judge_logs(intake: &Intake, options: &Options) {
    let systems = engine::logs(intake, Some(1)).unwrap_or_else(|error| panic!("{error}"));
    for check in &options.checks {
        let Some(rule) = check.log_rule() else { continue };
        for scene in systems.iter().flat_map(|it| &it.scenes) {
            rule(scene, &mut Hearing::new(CheckSettings::new(check, &options.settings)));
        }
    }
}

/// The report and the survey of a recording.
fn report(intake: &Intake, threads: usize) -> String {
    let options = Options { threads: Some(threads), ..Options::default() };
    let (report, log) = engine::verdicts(intake, options).unwrap_or_else(|error| panic!("{error}"));
    let failed: Vec<&VerdictRow> =
        log.iter().filter(|row| row.reason == Some("check_failed")).collect();
    assert!(failed.is_empty(), "{failed:#?}");
    // A rule on logs gives no verdicts. If it fails, its check has an unknown that no epoch accounts for.
    let of_logs = report.systems.iter().filter(|system| system.has_only_logs());
    judge_pods(intake);
    let on_files = configuration::judge(intake.configurations());
    if !on_files.is_empty() {
        judge_logs(intake, &Options::default());
    }
    for totals in of_logs.flat_map(|system| &system.checks) {
        assert!(
            totals.unknown == 0
                || totals.code.starts_with("PLATFORM")
                || on_files.contains(&totals.code)
        );
    }
    let mut all = json::render(&report);
    let _ = write!(all, "{}{log:?}", text::render(&report, false));
    all
}

/// Packs the lines of an unpacked recording into frames; `None` if the text is no recording.
fn pack(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    for frame in text.strip_prefix("{\"frame\":")?.split("\n{\"frame\":") {
        let (first, lines) = frame.split_once('\n').unwrap_or((frame, ""));
        let first = first.strip_suffix('}').unwrap_or(first);
        // A first line that cannot be read makes a foreign frame.
        let line = serde_json::from_str(first).unwrap_or_else(|_| first_line(9));
        let lines = if lines.is_empty() { String::new() } else { format!("{lines}\n") };
        bytes.extend(frame_bytes(line, lines.as_bytes()).ok()?);
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use nats_hindsight_verdict::check::{Check, Scan};

    use super::{Options, judge_logs, open};

    #[test]
    #[should_panic(expected = "a defect in a rule")]
    fn a_rule_that_fails_on_a_log_is_noticed() {
        let mut options = Options::default();
        let scan = Scan::only_logs(|_, _| panic!("a defect in a rule"));
        options.checks[0] = Box::leak(Box::new(Check { scan, ..*options.checks[0] }));
        judge_logs(&open(b"[7] 2026/03/02 10:00:00.000000 [INF] Starting nats-server\n"), &options);
    }
}
