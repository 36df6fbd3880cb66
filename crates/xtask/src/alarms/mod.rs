//! `cargo xtask alarms`: whom would the checks wake? Counts what they find in recordings.

mod clients;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Write};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf, absolute};
use std::time::Duration;

use clap::Args;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::report::{Finding, Severity};
use nats_hindsight_analyzer::settings::Pattern;
use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_testkit::{BusyPlan, catch_interrupts, hindsight, record_busy, workspace_root};

use crate::Outcome;

/// Count what each check finds in recordings: whom would it wake?
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask alarms
  cargo xtask alarms ../bundles/healthy
  cargo xtask alarms --busy 60 --keep recordings
  cargo xtask alarms --clients 10 --keep runs
  cargo xtask alarms --judge runs

A healthy system must not show anything above info.")]
pub(crate) struct Alarms {
    /// Folders with one recording each; without any, all of fixtures/
    folders: Vec<PathBuf>,
    /// First run a healthy cluster under changing load for this many minutes, and record it every ten
    /// seconds
    #[arg(long, value_name = "MINUTES", requires = "keep")]
    busy: Option<u64>,
    /// Run real client libraries against the oldest and the newest pinned release for this many
    /// minutes, and fail on any warning
    #[arg(long, value_name = "MINUTES", requires = "keep", conflicts_with_all = ["busy", "folders"])]
    #[arg(value_parser = clap::value_parser!(u64).range(3..=1440))]
    clients: Option<u64>,
    /// Analyze again what --clients kept in this folder
    #[arg(long, value_name = "DIR", conflicts_with_all = ["busy", "clients", "keep", "folders"])]
    judge: Option<PathBuf>,
    /// Where the recordings of --busy or --clients go
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    /// A built `hindsight` to use, instead of building it first
    #[arg(long, value_name = "FILE")]
    hindsight: Option<PathBuf>,
}

/// Time between two epochs of a busy system.
const EVERY: Duration = Duration::from_secs(10);

/// Findings of a check by severity, and the recordings that have them.
#[derive(Default)]
struct Row {
    counts: BTreeMap<Severity, u64>,
    recordings: BTreeSet<String>,
}

impl Alarms {
    pub(crate) fn run(self) -> Outcome {
        let binary = || self.hindsight.clone().map_or_else(hindsight, Ok);
        if let Some(folder) = &self.judge {
            return clients::judge(&absolute(binary()?)?, folder);
        }
        if let (Some(minutes), Some(folder)) = (self.clients, &self.keep) {
            let hindsight = absolute(binary()?)?;
            clients::record(&hindsight, Duration::from_mins(minutes), folder)?;
            return clients::judge(&hindsight, folder);
        }
        let mut folders = self.folders.clone();
        if let (Some(minutes), Some(folder)) = (self.busy, &self.keep) {
            fs::create_dir_all(folder)?;
            let hindsight = binary()?;
            catch_interrupts()?;
            let plan = BusyPlan { every: EVERY, epochs: minutes * 60 / EVERY.as_secs() };
            record_busy(plan, &hindsight, folder)?;
            folders.push(folder.clone());
        }
        if folders.is_empty() {
            folders = recordings(&workspace_root().join("fixtures"))?;
        }
        let mut rows: BTreeMap<&'static str, Row> = BTreeMap::new();
        for folder in &folders {
            let name = folder.file_name().unwrap_or_default().to_string_lossy().into_owned();
            for finding in findings(folder)? {
                let row = rows.entry(finding.code).or_default();
                *row.counts.entry(finding.worst_severity).or_default() += 1;
                row.recordings.insert(name.clone());
            }
        }
        print(&rows, folders.len())?;
        Ok(true)
    }
}

/// The recorded scenarios of `fixtures/`, and the folders with archives.
fn recordings(root: &Path) -> io::Result<Vec<PathBuf>> {
    let listed = |folder: &Path| -> io::Result<Vec<PathBuf>> {
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
    };
    let mut all = listed(root)?;
    all.retain(|path| path.join("provenance.json").is_file());
    all.extend(listed(&root.join("bundles"))?.into_iter().filter(|path| path.is_dir()));
    all.sort();
    Ok(all)
}

fn findings(folder: &Path) -> Result<Vec<Finding>, Box<dyn std::error::Error>> {
    let intake = open(&[Source::Path(folder.to_owned())], &Limits::default(), &|_, _| {
        ControlFlow::Continue(())
    })?;
    let mut options = Options::default();
    let (service, reason) = ("EVENTS > batch".to_owned(), "the batch job of --busy".to_owned());
    options.settings.exceptions.may_be_zero.push(Pattern { account: None, service, reason });
    let report = analyze(&intake, &options, &|_, _| ControlFlow::Continue(()))?;
    Ok(report.systems.into_iter().flat_map(|system| system.findings).collect())
}

fn print(rows: &BTreeMap<&str, Row>, recordings: usize) -> io::Result<()> {
    let mut output = io::stdout();
    writeln!(output, "| check | critical | warning | info | of {recordings} recordings |")?;
    writeln!(output, "|---|--:|--:|--:|--:|")?;
    for (code, Row { counts, recordings }) in rows {
        let count = |severity| counts.get(&severity).copied().unwrap_or(0);
        let [critical, warning, info] =
            [Severity::Critical, Severity::Warning, Severity::Info].map(count);
        writeln!(output, "| {code} | {critical} | {warning} | {info} | {} |", recordings.len())?;
    }
    Ok(())
}
