//! Findings that were there before, from a report or a recording.

use std::collections::BTreeMap;
use std::path::Path;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::settings::Settings;
use nats_hindsight_files::Inputs;
use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::format::Limits;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::report_file::{self, MAX_GIB};
use crate::error::CliError;
use crate::progress::Progress;
use crate::{results, sources};

/// What a baseline needs of a stored report. The rest is skipped, so it takes no memory.
#[derive(Deserialize)]
struct Stored {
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
    messages: Messages,
    inputs: &mut Inputs,
) -> Result<BTreeMap<String, Severity>, CliError> {
    inputs.add([path]);
    let limits = Limits::default();
    let sources = sources::held(&[path.into()], &limits)?;
    for source in &sources {
        if let Some(stored) = report_file::read(source).map_err(|why| refused(path, &why))? {
            return Ok(open_findings(stored));
        }
    }
    let intake = sources::open_sources(&sources, &limits, messages)?;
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

    #[test]
    fn only_open_findings_are_known() {
        let report = r#"{"systems": [{"findings": [
            {"fingerprint": "a1", "severity": "warning"},
            {"fingerprint": "b2", "severity": "critical", "closed": {"how": "cured"}}
        ]}]}"#;
        let known = open_findings(serde_json::from_str(report).unwrap());
        assert_eq!(known, BTreeMap::from([("a1".to_owned(), Severity::Warning)]));
    }
}
