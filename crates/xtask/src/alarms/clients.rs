//! `--clients` and `--judge`: what `hindsight analyze` says about a healthy system with real clients.

use std::collections::BTreeSet;
use std::error::Error;
use std::io::{self, Write};
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use std::{fs, thread};

use nats_hindsight_testkit::applications::{INPUTS, Programs, RELEASE_CHECKS, Run, SUMMARY};
use nats_hindsight_testkit::{VERSIONS, catch_interrupts};
use serde_json::Value;

use crate::Outcome;

/// Records the oldest and the newest release side by side, each into a folder of its name.
pub(super) fn record(
    hindsight: &Path,
    duration: Duration,
    folder: &Path,
) -> Result<(), Box<dyn Error>> {
    fs::create_dir_all(folder)?;
    if fs::read_dir(folder)?.next().is_some() {
        return Err(format!(
            "{} is not empty; choose another folder, or use --judge",
            folder.display()
        )
        .into());
    }
    writeln!(io::stderr(), "Installing the clients")?;
    let programs = &Programs::install()?;
    catch_interrupts()?;
    let [oldest, .., newest] = VERSIONS;
    writeln!(
        io::stderr(),
        "Recording {oldest} and {newest} for {} minutes",
        duration.as_secs() / 60
    )?;
    let record = |version| {
        let outcome =
            Run { version, duration, hindsight, folder: &folder.join(version) }.record(programs);
        if let Err(error) = &outcome {
            // At once, because the other run may go on for long.
            let _ = writeln!(io::stderr(), "{version}: {error}");
        }
        outcome.is_ok()
    };
    thread::scope(|scope| {
        let runs = [oldest, newest].map(|version| scope.spawn(move || record(version)));
        if runs.into_iter().all(|run| run.join().unwrap_or(false)) {
            Ok(())
        } else {
            Err("a run failed, so it says nothing about false alarms".into())
        }
    })
}

/// Prints the counts for each run and input, and then every finding. Succeeds if none is above info,
/// except those about the release.
pub(super) fn judge(hindsight: &Path, folder: &Path) -> Outcome {
    let mut output = io::stdout();
    let releases = releases(folder)?;
    writeln!(
        output,
        "| nats-server | input | verdicts | critical | warning | unconfirmed | info | about the release |"
    )?;
    writeln!(output, "|---|---|--:|--:|--:|--:|--:|--:|")?;
    let mut lines = BTreeSet::new();
    let mut quiet = true;
    for release in releases {
        for inputs in INPUTS {
            let report = analyze(hindsight, &folder.join(&release), inputs)?;
            let (about_release, others): (Vec<_>, Vec<_>) = listed(&report, "findings")
                .partition(|finding| RELEASE_CHECKS.iter().any(|code| finding["code"] == *code));
            let [critical, warning, info] = ["critical", "warning", "info"].map(|severity| {
                others.iter().filter(|it| it["worst_severity"] == severity).count()
            });
            let unconfirmed = listed(&report, "unproven").count();
            let counts =
                listed(&report, "checks").flat_map(|check| [&check["ok"], &check["finding"]]);
            let verdicts: u64 = counts.filter_map(Value::as_u64).sum();
            let input = inputs.join(" + ");
            writeln!(
                output,
                "| {release} | {input} | {verdicts} | {critical} | {warning} | {unconfirmed} | {info} | {} |",
                about_release.len()
            )?;
            quiet &= critical + warning == 0;
            for finding in listed(&report, "findings").chain(listed(&report, "unproven")) {
                let severity = finding["worst_severity"].as_str().unwrap_or("unconfirmed");
                let parts = finding["says"].as_array().into_iter().flatten();
                let says: String = parts
                    .filter_map(|part| part["text"].as_str().or(part["name"].as_str()))
                    .collect();
                let code = finding["code"].as_str().unwrap_or_default();
                lines.insert(format!("{release} {severity} {code}: {says}"));
            }
        }
    }
    writeln!(output)?;
    lines.iter().try_for_each(|line| writeln!(output, "{line}"))?;
    Ok(quiet)
}

/// The names of the runs in a folder, all of which must be complete.
fn releases(folder: &Path) -> Result<BTreeSet<String>, Box<dyn Error>> {
    let mut names = BTreeSet::new();
    for entry in fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))? {
        let entry = entry?;
        let path = entry.path();
        if path.join(SUMMARY).is_file() {
            names.insert(entry.file_name().to_string_lossy().into_owned());
        } else if path.is_dir() {
            return Err(
                format!("{} is not a complete run: it has no {SUMMARY}", path.display()).into()
            );
        }
    }
    if names.is_empty() {
        return Err(format!("{} has no run of --clients", folder.display()).into());
    }
    Ok(names)
}

fn analyze(hindsight: &Path, run: &Path, inputs: &[&str]) -> Result<Value, Box<dyn Error>> {
    let mut command = Command::new(hindsight);
    command.env_clear().current_dir(run).arg("analyze").args(inputs);
    let output = command.args(["--format", "json", "--fail-on", "never"]).output()?;
    if !output.status.success() {
        let error = String::from_utf8_lossy(&output.stderr);
        return Err(format!("cannot analyze {inputs:?} in {}: {error}", run.display()).into());
    }
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// The entries of one list of all systems.
fn listed<'a>(report: &'a Value, list: &'a str) -> impl Iterator<Item = &'a Value> {
    let systems = report["systems"].as_array().into_iter().flatten();
    systems.flat_map(move |system| system[list].as_array().into_iter().flatten())
}
