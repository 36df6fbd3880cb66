//! `hindsight cut`: a part of a recording as a recording of its own.

mod contents;
mod expected;
mod period;
mod ticket;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::engine::{Options, analyze};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::{Finding, Report};
use nats_hindsight_analyzer::survey;
use nats_hindsight_files::NewFile;
use nats_hindsight_model::intake::{EpochIndex, Intake};

use crate::error::{CliError, print_message};
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};
use crate::{finding_id, interrupt, results};

const EXAMPLES: &str = "\
Examples:
  hindsight cut recordings --from 2026-12-24T09:00Z --to 2026-12-24T09:30Z --out outage.ndjson.zst
  hindsight cut recordings --finding 5023 --out case.ndjson.zst    # for a ticket, or for a test

The bytes of the replies stay as they were recorded. If a finding needs log lines or Kubernetes
objects, the cut is a ZIP archive that also holds these, without their secrets.";

/// The error for epochs that are not stored as snapshots.
fn cannot_cut(epochs: &[EpochIndex]) -> CliError {
    let text = if epochs.iter().any(|epoch| epoch.is_archive() && epoch.is_from_metrics()) {
        "metrics cannot be cut; fetch a shorter range with `hindsight collect --prometheus`"
    } else {
        "archives of `nats audit gather` cannot be cut; each is one epoch, so copy the file"
    };
    CliError::Usage(text.to_owned())
}

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct CutArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
    /// Keep only what is needed to reproduce a finding (the start of its id), or all findings of a check.
    #[arg(long, value_name = "ID|CODE|SLUG")]
    finding: Option<String>,
    /// The new file, which only you can read. An existing file is never replaced.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

pub(crate) fn run(args: &CutArgs, rules: &Rules) -> Result<ExitCode, CliError> {
    interrupt::discard_output_on_signal()?;
    let limits = sources::limits(&args.sources)?;
    let sources = sources::held(args.sources.paths(), &limits)?;
    let mut intake = sources::open_sources(&sources, &limits, rules.messages())?;
    if !intake.profiles().is_empty() {
        print_message("note", "a cut cannot keep heap profiles; send them separately");
    }
    if intake.has_logs()
        || intake.platform().is_some()
        || !intake.quoted_errors().is_empty()
        || !intake.configurations().is_empty()
    {
        // It is read again, because only copies of logs need a temporary folder.
        drop(intake);
        return ticket::cut(args, &sources, rules).map(|()| ExitCode::SUCCESS);
    }
    let all = intake.epochs.len();
    if all == 0 {
        print_message("error", sources::no_epoch(intake.inputs.len() + intake.problems.len()));
        return Ok(ExitCode::from(3));
    }
    let range = args.selection.keep_system(&mut intake)?;
    if let Some(id) = &args.finding {
        shrink(&mut intake, id, rules)?;
    }
    intake.epochs.retain(|epoch| range.contains(epoch.start()));
    if intake.epochs.is_empty() {
        let text = "the epochs that show the finding lie outside the range of --from and --to";
        return Err(CliError::Usage(text.to_owned()));
    }
    if intake.epochs.iter().any(EpochIndex::is_archive) {
        return Err(cannot_cut(&intake.epochs));
    }
    write(&intake, &args.out).map_err(results::failed(&args.out))?;
    if intake.epochs.iter().any(survey::has_credential) {
        print_message("warning", survey::REPLACE_THE_KEY);
    }
    let left = intake.epochs.len();
    print_message("cut", &format!("{left} of {all} epochs are in {}", args.out.display()));
    Ok(ExitCode::SUCCESS)
}

fn write(intake: &Intake, path: &Path) -> std::io::Result<()> {
    // A recording is not replaced by a part of itself.
    let mut out = NewFile::create(path)?;
    intake.epochs.iter().try_for_each(|epoch| epoch.copy_to(&mut out))?;
    out.commit()
}

fn judge(intake: &Intake, options: &Options) -> Result<Report, CliError> {
    Ok(analyze(intake, options, &|_, _| ControlFlow::Continue(()))?)
}

fn findings(report: &Report) -> impl Iterator<Item = &Finding> {
    report.systems.iter().flat_map(|system| &system.findings)
}

/// Leaves out epochs as long as the findings are still found.
fn shrink(intake: &mut Intake, id: &str, rules: &Rules) -> Result<(), CliError> {
    let mut options = Options { checks: rules.checks().to_vec(), ..Options::default() };
    let report = judge(intake, &options)?;
    let ids: BTreeSet<&str> = finding_id::in_report(id, &report, rules)?.into_iter().collect();
    let wanted: Vec<&Finding> = findings(&report).filter(|one| ids.contains(&*one.id)).collect();
    options.checks.retain(|check| wanted.iter().any(|one| one.code == check.code));
    let key = |one: &Finding| (one.fingerprint.clone(), one.worst_severity);
    let wanted: BTreeSet<_> = wanted.into_iter().map(key).collect();
    minimise(
        intake,
        |it| &mut it.epochs,
        |intake| {
            Ok(!intake.epochs.is_empty()
                && wanted.is_subset(&findings(&judge(intake, &options)?).map(key).collect()))
        },
    )
}

/// Removes items from a list in `whole` as long as the rest suffices: first large parts, then smaller ones.
fn minimise<W, T>(
    whole: &mut W,
    list: fn(&mut W) -> &mut Vec<T>,
    suffices: impl Fn(&W) -> Result<bool, CliError>,
) -> Result<(), CliError> {
    let mut size = list(whole).len() / 2;
    while size > 0 {
        let mut at = 0;
        while at < list(whole).len() {
            let to = (at + size).min(list(whole).len());
            let without: Vec<T> = list(whole).drain(at..to).collect();
            if !suffices(whole)? {
                list(whole).splice(at..at, without);
                at += size;
            }
        }
        size /= 2;
    }
    Ok(())
}
