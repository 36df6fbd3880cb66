//! Findings that were there before, from a report or a recording.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufReader, Read as _};
use std::path::Path;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_files::Inputs;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::error::CliError;
use crate::progress::Progress;
use crate::{results, sources};

/// Most GiB of a report that serves as a baseline.
const MAX_GIB: u64 = 1;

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
    if let Some(report) = report(path)? {
        return Ok(report);
    }
    let intake = sources::open_paths(&[path.as_os_str().to_owned()])?;
    inputs.add(results::recorded_in(&intake));
    let (checks, settings) = (checks.to_vec(), settings.clone());
    let options = Options { checks, settings, ..Options::default() };
    let progress = Progress::count("judging the baseline");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let report = analyze(&intake, &options, &show)?;
    if report.systems.is_empty() {
        let text = "neither a report of `hindsight analyze --format json` nor a recording";
        return Err(CliError::Usage(format!("--baseline {}: {text}", path.display())));
    }
    let findings = report.systems.into_iter().flat_map(|system| system.findings);
    let open = findings.filter(|finding| finding.closed.is_none());
    Ok(open.map(|finding| (finding.fingerprint, finding.severity)).collect())
}

/// The same from a report. `None` if the file is none.
fn report(path: &Path) -> Result<Option<BTreeMap<String, Severity>>, CliError> {
    let is_json = path.extension().is_some_and(|extension| extension == "json");
    let Some(file) = is_json.then(|| File::open(path).ok()).flatten() else { return Ok(None) };
    if file.metadata().is_ok_and(|metadata| metadata.len() > MAX_GIB << 30) {
        let text = format!("the report is larger than the limit of {MAX_GIB} GiB");
        return Err(CliError::Usage(format!("--baseline {}: {text}", path.display())));
    }
    let stored = serde_json::from_reader(BufReader::new(file.take(MAX_GIB << 30))).ok();
    Ok(stored.filter(|stored: &Stored| stored.report == "nats-hindsight").map(open_findings))
}

fn open_findings(stored: Stored) -> BTreeMap<String, Severity> {
    let findings = stored.systems.into_iter().flat_map(|system| system.findings);
    let known = findings.filter(|finding| finding.closed.is_none()).filter_map(|finding| {
        let name = finding.severity?;
        Some((finding.fingerprint?, Severity::ALL.into_iter().find(|one| name == one.as_str())?))
    });
    known.collect()
}
