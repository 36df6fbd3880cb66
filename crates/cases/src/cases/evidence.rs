//! Server logs, configuration files and Kubernetes objects in a case.

use std::collections::BTreeSet;

use nats_hindsight_analyzer::report::{Subject, SystemReport};
use nats_hindsight_model::intake::{EpochIndex, FileState, Intake, Source};
use nats_hindsight_model::logs::LogZone;
use serde::Deserialize;

use crate::recording::{self, Recording, fixtures};
use crate::verdicts::{Judged, subject_name};

/// An entry of `evidence`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Evidence {
    /// A file or folder, found like the recording of a case.
    pub(super) fixture: Option<String>,
    /// The content of a file.
    text: Option<String>,
    /// The name of that file, which also names the server of a log without a banner.
    name: Option<String>,
}

pub(super) fn sources(all: &[Evidence]) -> Vec<Source> {
    let source = |(evidence, number): (&Evidence, usize)| match evidence {
        Evidence { fixture: Some(path), text: None, name: None } => {
            Source::Path(fixtures().join(path))
        }
        Evidence { fixture: None, text: Some(text), name } => Source::Held {
            name: name.clone().unwrap_or_else(|| format!("evidence-{number}")),
            bytes: text.as_bytes().into(),
        },
        _ => panic!("evidence {number} needs either `fixture`, or `text` with an optional `name`"),
    };
    all.iter().zip(1..).map(source).collect()
}

/// Opens the logs and objects beside the edited recording. Epochs among the evidence are left out, unless it
/// is nothing but saved replies or output of the `nats` tool, and there is no recording.
pub(super) fn open(all: &[Evidence], zones: &[String], recording: &Recording) -> Intake {
    let sources = sources(all);
    let mut intake = recording::open(&sources);
    let is_pasted = !intake.epochs.is_empty() && intake.epochs.iter().all(EpochIndex::is_saved);
    if is_pasted && recording.epochs.is_empty() && !intake.has_logs() && intake.platform().is_none()
    {
        return intake;
    }
    for (source, number) in sources.chunks(1).zip(1..) {
        // A quiet case would pass on evidence that is not read.
        let alone = recording::open(source);
        assert!(
            alone.has_logs()
                || alone.platform().is_some()
                || !alone.quoted_errors().is_empty()
                || is_configuration(&alone, &intake),
            "evidence {number} has neither a server log, a server configuration nor Kubernetes objects; `hindsight inspect` says what a file is"
        );
    }
    intake.replace_epochs(recording.open().epochs);
    let zones: Result<Vec<LogZone>, _> = zones.iter().map(|zone| zone.parse()).collect();
    intake.set_log_zones(&zones.unwrap_or_else(|error| panic!("log_zones: {error}")));
    intake
}

/// An included file may be recognized only beside the file that includes it.
fn is_configuration(alone: &Intake, all: &Intake) -> bool {
    let mut read = all.inputs.iter().filter(|it| it.outcome.state == FileState::Read);
    let is_included = alone.epochs.is_empty()
        && read.any(|it| alone.inputs.iter().any(|own| own.path == it.path));
    !alone.configurations().is_empty() || (is_included && !all.configurations().is_empty())
}

/// The servers and clusters that configuration files describe.
pub(super) fn configured(intake: &Intake) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for config in intake.configurations() {
        let cluster =
            config.settings.get("cluster.name").and_then(|it| it.text()).unwrap_or(&config.label);
        all.insert(subject_name(&Subject::Server {
            cluster: cluster.clone(),
            server: config.label.clone(),
        }));
        all.insert(subject_name(&Subject::Cluster { cluster: cluster.clone() }));
    }
    all
}

/// The one verdict of a case with evidence, since logs and objects are not judged epoch by epoch.
pub(super) fn verdict(
    judged: &Judged,
    code: &str,
    subject: &str,
    configured: &BTreeSet<String>,
) -> String {
    if !judged.findings(code, subject).is_empty() {
        return "finding".to_owned();
    }
    if let Some(last) = judged.verdicts(code, subject).into_iter().rfind(|word| word != "-") {
        return last;
    }
    let systems = judged
        .report
        .systems
        .iter()
        .filter(|it| configured.contains(subject) || subjects(judged, it).contains(subject));
    let word = match systems.flat_map(|system| &system.checks).find(|totals| totals.code == code) {
        Some(totals) if totals.unknown > 0 => "unknown",
        Some(totals) if totals.ok > 0 => "ok",
        _ => "-",
    };
    word.to_owned()
}

/// The subjects of the case's check that the findings, logs and objects of a system name.
pub(super) fn subjects(judged: &Judged, system: &SystemReport) -> BTreeSet<String> {
    let mut all = Vec::new();
    for log in &system.logs {
        let cluster = log.cluster.as_ref().unwrap_or(&log.server);
        all.push(Subject::Server { cluster: cluster.into(), server: log.server.as_str().into() });
        all.push(Subject::Cluster { cluster: cluster.into() });
    }
    if judged.checks.iter().any(|check| check.config_rule().is_some()) {
        for it in &system.servers {
            all.push(Subject::Server {
                cluster: it.cluster.as_str().into(),
                server: it.server.as_str().into(),
            });
            all.push(Subject::Cluster { cluster: it.cluster.as_str().into() });
        }
    }
    let pods = system.platform.iter().flat_map(|platform| &platform.pods);
    all.extend(pods.map(|pod| Subject::Workload { workload: pod.workload.as_str().into() }));
    all.retain(|subject| judged.checks.iter().any(|check| check.subject.contains(subject.kind())));
    all.iter().chain(system.findings.iter().map(|it| &it.subject)).map(subject_name).collect()
}
