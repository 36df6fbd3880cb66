//! Opens the recordings given on the command line.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, IsTerminal as _, Read as _};

use clap::Args;
use nats_hindsight_messages::Messages;
use nats_hindsight_model::intake::{self, Intake, IntakeError, Source};
use nats_hindsight_model::logs::LogZone;
use nats_hindsight_snapshot::format::Limits;

use crate::error::CliError;
use crate::progress::Progress;

/// What to read, and the limits for reading it.
#[derive(Debug, Args)]
pub(crate) struct SourceArgs {
    /// Files, folders and bundles, in any order. `-` is standard input, up to 1 GiB as compressed.
    #[arg(value_name = "PATH", required = true)]
    paths: Vec<OsString>,
    /// Change an input size limit. The message about an exceeded limit gives its name.
    #[arg(long, value_name = "NAME=NUMBER")]
    limit: Vec<String>,
    /// The time zone of server logs, such as `Europe/Berlin` or `+05:30`, for all or for one server or file.
    #[arg(long, value_name = "[SERVER=]ZONE", allow_hyphen_values = true)]
    log_zone: Vec<LogZone>,
}

impl SourceArgs {
    pub(crate) fn paths(&self) -> &[OsString] {
        &self.paths
    }

    pub(crate) fn log_zones(&self) -> &[LogZone] {
        &self.log_zone
    }
}

pub(crate) fn limits(args: &SourceArgs) -> Result<Limits, CliError> {
    let mut limits = Limits::default();
    for given in &args.limit {
        let parts = given.split_once('=');
        let parsed = parts.and_then(|(name, value)| Some((name, value.parse().ok()?)));
        if !parsed.is_some_and(|(name, value)| limits.set(name, value)) {
            let known: Vec<&str> = limits.all().iter().map(|(name, _)| *name).collect();
            return Err(CliError::Usage(format!(
                "--limit {given}: write NAME=NUMBER, where NAME is one of {}",
                known.join(", ")
            )));
        }
    }
    Ok(limits)
}

/// Opens all paths. `-` is standard input.
pub(crate) fn open(args: &SourceArgs, messages: Messages) -> Result<Intake, CliError> {
    let limits = limits(args)?;
    let mut intake = open_sources(&named(&args.paths, &limits)?, &limits, messages)?;
    intake.set_log_zones(&args.log_zone);
    Ok(intake)
}

/// Opens paths with the usual limits.
pub(crate) fn open_paths(paths: &[OsString]) -> Result<Intake, CliError> {
    let limits = Limits::default();
    open_sources(&named(paths, &limits)?, &limits, Messages::default())
}

/// The sources that paths name. Standard input is read here.
pub(crate) fn named(paths: &[OsString], limits: &Limits) -> Result<Vec<Source>, CliError> {
    let piped = paths.iter().filter(|path| *path == "-").count();
    if piped > 1 {
        return Err(CliError::Usage("`-` is standard input and can be given only once".into()));
    }
    if piped == 1 && io::stdin().is_terminal() {
        return Err(CliError::Usage(
            "`-` reads a recording from standard input, but that is a terminal; pipe a file into \
             it"
            .into(),
        ));
    }
    Ok(paths.iter().map(|path| Source::from_argument(path, limits)).collect::<Result<_, _>>()?)
}

/// The sources that paths name, in a form that can be read more than once.
pub(crate) fn held(paths: &[OsString], limits: &Limits) -> Result<Vec<Source>, CliError> {
    let named = named(paths, limits)?.into_iter();
    Ok(named.map(|source| hold_pipe(source, limits)).collect::<Result<_, _>>()?)
}

/// Reads a pipe into memory, as the intake would.
fn hold_pipe(source: Source, limits: &Limits) -> Result<Source, IntakeError> {
    let path = match &source {
        Source::Path(path) if fs::metadata(path).is_ok_and(|it| !it.is_file() && !it.is_dir()) => {
            path
        }
        _ => return Ok(source),
    };
    let (name, limit, mut bytes) = (path.display().to_string(), limits.stdin_held, Vec::new());
    match File::open(path)
        .and_then(|pipe| pipe.take(limit.saturating_add(1)).read_to_end(&mut bytes))
    {
        Err(source) => Err(IntakeError::Unreadable { name, source }),
        Ok(length) if length as u64 > limit => Err(IntakeError::TooLarge { name, limit }),
        Ok(_) => Ok(Source::Held { name, bytes: bytes.into() }),
    }
}

/// Opens sources as recordings.
pub(crate) fn open_sources(
    sources: &[Source],
    limits: &Limits,
    messages: Messages,
) -> Result<Intake, CliError> {
    let progress = Progress::bytes("reading");
    Ok(intake::open_with(sources, limits, messages, &|done, total| progress.show(done, total))?)
}

/// The message if there is no epoch. `found` is the number of inputs and problems.
pub(crate) fn no_epoch(found: usize) -> &'static str {
    if found == 0 {
        "found no recording; give snapshots (*.ndjson.zst), archives of `nats audit gather`, saved \
         replies, output of the `nats` tool, server logs, or a folder that contains them"
    } else {
        "no epoch could be read; standard output lists the problems"
    }
}

/// Why a command that needs epochs has nothing to work on.
pub(crate) fn without_epochs(intake: &Intake) -> &'static str {
    if intake.has_logs() {
        "found only server logs, and this needs a recording; `hindsight analyze` reads them"
    } else if intake.platform().is_some() {
        "found only Kubernetes objects, and this needs a recording; `hindsight analyze` reads them"
    } else if !intake.configurations().is_empty() {
        "found only server configuration, and this needs a recording; `hindsight analyze` reads it"
    } else if !intake.profiles().is_empty() {
        "found only heap profiles, and this needs a recording; `hindsight analyze` reads them"
    } else if !intake.quoted_errors().is_empty() {
        "found only quoted errors, and this needs a recording; `hindsight analyze` reads them"
    } else {
        "found no recording that can be read; `hindsight inspect` says why"
    }
}
