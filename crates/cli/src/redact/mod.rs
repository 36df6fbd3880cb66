//! `hindsight redact`: a copy of a ticket without its names. `hindsight unredact` puts them back into a text.

pub(crate) mod secrets;
mod summary;

use std::fs;
use std::io::{self, Read as _};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::plain;
use nats_hindsight_redact::{Copied, CopyError, allowed, copy_or_leak};

use crate::error::{CliError, print_message};
use crate::output::print_plain;
use crate::progress::Progress;
use crate::sources::{self, SourceArgs};
use crate::{interrupt, results};

const EXAMPLES: &str = "\
Examples:
  hindsight redact ticket --out redacted --key redact.key --map names.json
  hindsight analyze redacted --names names.json
  hindsight redact --fields

Send only the output folder. The key and the map stay with you.

Exit codes:
  0  the copy is written
  1  the final comparison failed, and nothing is written
  2  invalid options, or a result could not be written
  3  the input has nothing that can be read";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct RedactArgs {
    #[command(flatten)]
    sources: SourceArgs,
    /// A new or empty folder for the copy.
    #[arg(long, value_name = "DIR", required = true)]
    out: Option<PathBuf>,
    /// The key, which is created if it does not exist. Without it, a random key is used once.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Write what each pseudonym stands for to this file. An existing map of the same key is extended.
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// List the fields of replies that a copy can have, and what happens to each.
    #[arg(long, exclusive = true)]
    fields: bool,
}

pub(crate) fn run(args: &RedactArgs) -> Result<ExitCode, CliError> {
    let Some(out) = args.out.as_deref().filter(|_| !args.fields) else {
        let lines = allowed()
            .into_iter()
            .map(|(field, treatment)| [&field, "\t", treatment, "\n"].concat());
        return print_plain(&lines.collect::<String>()).map(|()| ExitCode::SUCCESS);
    };
    if !args.sources.log_zones().is_empty() {
        return Err(CliError::Usage(
            "a copy has the times of its logs as they are; give --log-zone to `hindsight analyze`"
                .into(),
        ));
    }
    secrets::keep_apart(out, args.key.as_deref(), args.map.as_deref())?;
    interrupt::discard_output_on_signal()?;
    let limits = sources::limits(&args.sources)?;
    let sources = sources::held(args.sources.paths(), &limits)?;
    let key = secrets::key(args.key.as_deref())?;
    let earlier =
        args.map.as_deref().map(|path| secrets::earlier_map(path, &key)).transpose()?.flatten();
    let progress = Progress::count("redacting");
    let copied =
        copy_or_leak(&sources, &limits, &key, out, &|done, total| progress.show(done, total));
    drop(progress);
    let Copied { folder, map, summary, .. } = match copied {
        Ok(Ok(copied)) => copied,
        Ok(Err(leak)) => {
            print_message("error", &plain::shown(&leak.to_string()));
            return Ok(ExitCode::FAILURE);
        }
        Err(CopyError::Intake(error)) => return Err(error.into()),
        Err(CopyError::Write(error)) => return Err(results::failed(out)(error)),
        Err(error) => {
            print_message("error", &error.to_string());
            return Ok(ExitCode::from(if matches!(error, CopyError::Nothing) { 3 } else { 1 }));
        }
    };
    // The map comes first, because a copy without it cannot be translated back.
    if let Some(path) = &args.map {
        secrets::write_map(path, map, earlier)?;
    }
    folder.commit().map_err(results::failed(out))?;
    print_plain(&summary::render(&summary, out, args))?;
    Ok(ExitCode::SUCCESS)
}

#[derive(Debug, Args)]
#[command(after_help = "Example:\n  hindsight unredact answer.txt --names names.json")]
pub(crate) struct UnredactArgs {
    /// A text with pseudonyms, such as the answer to a ticket. `-` is standard input.
    #[arg(value_name = "FILE", default_value = "-")]
    text: PathBuf,
    /// The map that `hindsight redact --map` wrote.
    #[arg(long, visible_alias = "map", value_name = "FILE")]
    names: PathBuf,
}

pub(crate) fn restore(args: &UnredactArgs) -> Result<ExitCode, CliError> {
    let restorer = secrets::restorer(&args.names, plain::shown)?;
    let read = if args.text.as_os_str() == "-" {
        let mut bytes = Vec::new();
        io::stdin().read_to_end(&mut bytes).map(|_| bytes)
    } else {
        fs::read(&args.text)
    };
    let bytes = read.map_err(|error| {
        CliError::Usage(format!("cannot read {}: {error}", args.text.display()))
    })?;
    let text = nats_hindsight_bundle::encoding::decode(&bytes).text;
    if !restorer.is_in(&text) {
        secrets::warn_of_no_match("text");
    }
    print_plain(&restorer.text(&text))?;
    Ok(ExitCode::SUCCESS)
}
