//! What `inspect` shows of a recording: its epochs, whether they are whole, which servers answered,
//! and which checks cannot judge it and why.

mod blind;
mod epoch;
mod leaked;
mod servers;
mod streams;

use std::collections::BTreeMap;

use nats_hindsight_model::intake::{Input, Intake, Problem};
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use rayon::prelude::*;
use schemars::JsonSchema;
use serde::Serialize;

pub use self::blind::Blind;
pub use self::epoch::EpochSurvey;
pub use self::leaked::{CREDENTIAL_RECORDED, REPLACE_THE_KEY, has_credential};
pub use self::servers::{ClockSurvey, ServerSurvey};
pub use self::streams::{ReplicaSurvey, SilentSurvey, StreamSurvey, StreamsSurvey};
use crate::check::Check;
use crate::engine::{EngineError, Options, Progress, analyze, pool};
use crate::report::{BlindSpot, LogRow, Platform, Unknown, UnknownLine};

/// Everything `inspect` shows.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Survey {
    /// All files and streams, whether they were read or not.
    pub inputs: Vec<Input>,
    /// Epochs in order of their start.
    pub epochs: Vec<EpochSurvey>,
    /// Checks that lack an endpoint they require, and in which epochs.
    pub blind: Vec<Blind>,
    /// Judgements that are missing, and what to do about it, by system.
    pub unknown: Vec<SystemUnknown>,
    /// The server logs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub logs: Vec<LogRow>,
    /// The most frequent warnings and errors in these logs that are of no known kind.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unknown_lines: Vec<UnknownLine>,
    /// What Kubernetes objects show of each system.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub platform: Vec<Platform>,
    /// Everything that was wrong with the input.
    pub problems: Vec<Problem>,
}

/// Judgements that are missing for one system.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SystemUnknown {
    /// Label of the system.
    pub system: String,
    /// Grouped by check, as in the report of `analyze`.
    pub unknowns: Vec<Unknown>,
    /// Grouped by cause, as in the report of `analyze`.
    pub blind: Vec<BlindSpot>,
}

/// Surveys a recording. It also runs the checks, to find out what they cannot judge. Epochs are read in
/// parallel and not kept.
pub fn survey(
    intake: &Intake,
    checks: &[&'static Check],
    progress: &Progress<'_>,
) -> Result<Survey, EngineError> {
    let surveys = || {
        let epochs = intake.epochs.par_iter().enumerate();
        epochs.map(|(index, epoch)| epoch::survey(index, epoch)).collect()
    };
    // These threads end here, and with them the memory that they keep. Those that judge have their own.
    let surveys: Vec<(EpochSurvey, Vec<Problem>)> = pool(None)?.install(surveys);
    let mut problems = intake.problems.clone();
    let mut epochs = Vec::new();
    for (epoch, found) in surveys {
        epochs.push(epoch);
        problems.extend(found);
    }
    list_streams(intake, &mut epochs);
    problems.order();
    problems.dedup();
    let options = Options { checks: checks.to_vec(), ..Options::default() };
    let mut report = analyze(intake, &options, progress)?;
    let (mut logs, mut unknown_lines) = (Vec::new(), Vec::new());
    for system in &mut report.systems {
        logs.append(&mut system.logs);
        unknown_lines.append(&mut system.unknown_lines);
    }
    let platform = report.systems.iter_mut().filter_map(|system| system.platform.take()).collect();
    let unknown = report
        .systems
        .into_iter()
        .filter(|system| !system.unknowns.is_empty())
        .map(|system| SystemUnknown {
            system: system.system,
            unknowns: system.unknowns,
            blind: system.blind,
        })
        .collect();
    let blind = blind::blind(&epochs, checks);
    Ok(Survey {
        inputs: intake.inputs.clone(),
        epochs,
        blind,
        unknown,
        logs,
        unknown_lines,
        platform,
        problems,
    })
}

/// Lists all streams of the last epoch of each system that has any. This epoch is read again, because
/// keeping the streams of every epoch until the last one is known would take too much memory.
fn list_streams(intake: &Intake, epochs: &mut [EpochSurvey]) {
    let has_streams =
        |epoch: &&EpochSurvey| epoch.streams.as_ref().is_some_and(|streams| streams.streams > 0);
    let last: BTreeMap<&str, usize> = epochs
        .iter()
        .filter(has_streams)
        .map(|epoch| (epoch.system.as_str(), epoch.index))
        .into_map();
    let last: Vec<usize> = last.into_values().collect();
    for index in last {
        let streams = epochs.get_mut(index).and_then(|survey| survey.streams.as_mut());
        if let (Some(epoch), Some(streams)) = (intake.epochs.get(index), streams) {
            streams.rows = streams::all(epoch);
        }
    }
}
