//! `hindsight test --compare`: what another set of rules says of the same recordings.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_bundle::encoding::decode;
use nats_hindsight_cases::workers::on_all_cores;
use nats_hindsight_render::{json, markdown};
use serde::Serialize;
use serde_json::Value;

use crate::args::OWN_CHECKS;
use crate::error::{CliError, print_message};
use crate::output::{Format, print_plain};

/// A finding that only one side has, or that both see in another way.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
struct Difference {
    recording: String,
    code: String,
    /// `gained`, `lost` or `changed`.
    change: &'static str,
    /// What the finding says, here or there.
    says: String,
    /// What is different of a finding that both have.
    how: String,
}

/// A finding by check, system, subject and the epoch in which it began.
type Key = (String, String, String, u64);

/// Compares what this build finds in some recordings with what another one finds. `other` is its program, or
/// a folder with its reports. Only this build judges with `own_checks`, so that these can be compared with none.
pub(crate) fn run(
    other: &Path,
    own_checks: Option<&Path>,
    folders: &[PathBuf],
    format: Format,
) -> Result<ExitCode, CliError> {
    let recordings = recordings(folders)?;
    let own = std::env::current_exe().map_err(|error| CliError::Usage(error.to_string()))?;
    let compare = |recording: &PathBuf| {
        let (here, there) = (report(&own, own_checks, recording)?, report(other, None, recording)?);
        Ok::<_, String>(differences(&name(recording), &findings(&here), &findings(&there)))
    };
    let compared: Vec<_> = on_all_cores(&recordings, compare);
    let (mut all, mut failed) = (Vec::new(), false);
    for (recording, differences) in recordings.iter().zip(compared) {
        match differences {
            Ok(differences) => all.extend(differences),
            Err(why) => {
                failed = true;
                print_message("error", &format!("{}: {why}", recording.display()));
            }
        }
    }
    all.sort();
    print_plain(&match format {
        Format::Json => json::render(&all),
        Format::Text => all.iter().map(line).collect(),
        Format::Markdown => table(&all),
    })?;
    let count = |change: &str| all.iter().filter(|one| one.change == change).count();
    let [gained, lost, changed] = ["gained", "lost", "changed"].map(count);
    let recordings = recordings.len();
    let counts =
        format!("{gained} gained, {lost} lost, {changed} changed in {recordings} recordings");
    print_message("findings", &counts);
    Ok(ExitCode::from(if failed { 3 } else { u8::from(!all.is_empty()) }))
}

/// The recordings in some folders.
fn recordings(folders: &[PathBuf]) -> Result<Vec<PathBuf>, CliError> {
    let mut all = Vec::new();
    for folder in folders {
        let entries = nats_hindsight_settings::folder::entries(folder).map_err(|error| {
            CliError::Usage(format!("cannot read {}: {error}", folder.display()))
        })?;
        let (folders, files): (Vec<_>, Vec<_>) =
            entries.into_iter().partition(|path| path.is_dir());
        if folders.is_empty() || files.iter().any(|file| file.to_string_lossy().ends_with(".zst")) {
            all.push(folder.clone());
        } else {
            all.extend(folders);
        }
    }
    all.sort();
    Ok(all)
}

fn name(recording: &Path) -> String {
    recording.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// The report of a program, or the one that lies in a folder.
fn report(of: &Path, own_checks: Option<&Path>, recording: &Path) -> Result<Value, String> {
    let text = if of.is_dir() {
        let path = of.join(name(recording) + ".json");
        fs::read(&path).map_err(|error| format!("{}: {error}", path.display()))?
    } else {
        let mut command = Command::new(of);
        command.args(["analyze", "--format", "json", "--threads", "1", "--fail-on", "never"]);
        match own_checks {
            Some(folder) => command.env(OWN_CHECKS, folder),
            None => command.env_remove(OWN_CHECKS),
        };
        let output = command.arg(recording).output();
        output.map_err(|error| format!("{}: {error}", of.display()))?.stdout
    };
    let report: Value = serde_json::from_str(&decode(&text).text)
        .map_err(|_| format!("{} gave no report", of.display()))?;
    if report["systems"].as_array().is_none_or(Vec::is_empty) {
        return Err("there is no epoch in it".to_owned());
    }
    Ok(report)
}

fn findings(report: &Value) -> BTreeMap<Key, &Value> {
    let systems = report["systems"].as_array().into_iter().flatten();
    let findings = systems.flat_map(|system| {
        let findings = system["findings"].as_array().into_iter().flatten();
        findings.map(move |finding| (system, finding))
    });
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let key = |(system, finding): (&Value, &'_ Value)| {
        let began = finding["opened"]["epoch"].as_u64().unwrap_or(0);
        (text(&finding["code"]), text(&system["system"]), text(&finding["fingerprint"]), began)
    };
    findings.map(|(system, finding)| (key((system, finding)), finding)).collect()
}

fn differences(
    recording: &str,
    here: &BTreeMap<Key, &Value>,
    there: &BTreeMap<Key, &Value>,
) -> Vec<Difference> {
    let keys: BTreeSet<&Key> = here.keys().chain(there.keys()).collect();
    let difference = |key: &Key| {
        let (change, finding, how) = match (here.get(key), there.get(key)) {
            (Some(here), None) => ("gained", here, String::new()),
            (None, Some(there)) => ("lost", there, String::new()),
            (Some(here), Some(there)) => {
                let how = how(here, there);
                if how.is_empty() {
                    return None;
                }
                ("changed", here, how)
            }
            (None, None) => return None,
        };
        let says = says(&finding["says"]);
        Some(Difference { recording: recording.to_owned(), code: key.0.clone(), change, says, how })
    };
    keys.into_iter().filter_map(difference).collect()
}

/// What matters of a finding and is different.
fn how(here: &Value, there: &Value) -> String {
    let shown = |value: &Value| match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let fields = [
        ("/severity", "severity"),
        ("/worst_severity", "worst"),
        ("/closed/epoch", "over in epoch"),
    ];
    let mut changes = Vec::new();
    for (path, name) in fields {
        let value = |finding: &Value| shown(finding.pointer(path).unwrap_or(&Value::Null));
        let (before, now) = (value(there), value(here));
        if before != now {
            changes.push(format!("{name}: {before}, now {now}"));
        }
    }
    changes.join("; ")
}

/// The sentence of a finding: a list of words and names.
fn says(sentence: &Value) -> String {
    let pieces = sentence.as_array().into_iter().flatten();
    let piece =
        |piece: &Value| piece["text"].as_str().or(piece["name"].as_str()).map(str::to_owned);
    pieces.filter_map(piece).collect()
}

fn line(one: &Difference) -> String {
    let Difference { recording, code, change, says, how } = one;
    let how = if how.is_empty() { String::new() } else { format!(" ({how})") };
    format!("{change:<8} {code:<14} {}: {}{how}\n", plain::shown(recording), plain::shown(says))
}

fn table(all: &[Difference]) -> String {
    let mut text = "| | check | recording | finding |\n|---|---|---|---|\n".to_owned();
    for Difference { recording, code, change, says, how } in all {
        let name = |text: &str| markdown::prose(&Sentence::default().name(text));
        let _ =
            writeln!(text, "| {change} | {code} | {} | {} {how} |", name(recording), name(says));
    }
    text
}
