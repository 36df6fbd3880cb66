//! `hindsight`: the command line of NATS Hindsight.
//!
//! This crate turns arguments into calls, results into output, and outcomes into exit codes. The
//! other crates do the work.

mod advise;
mod analyze;
mod args;
mod checks;
mod collect;
mod compare;
mod completions;
mod cut;
mod diff;
mod error;
mod explain;
mod export;
mod finding_id;
mod gate;
mod inspect;
mod interrupt;
mod inventory;
mod manual;
mod output;
mod progress;
mod query;
mod quick;
mod redact;
mod results;
mod selection;
mod show;
mod sources;
mod target_release;
mod test;
mod timeline;
mod watch;

use std::io::Write as _;
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser as _};
use mimalloc::MiMalloc;
use nats_hindsight_analyzer::{plain, releases};
use nats_hindsight_settings::Loader;

use args::{Cli, Command};
use error::CliError;

/// An epoch consists of tens of thousands of short texts that one thread allocates and another
/// frees, which makes an analysis a quarter faster with mimalloc than with glibc.
///
/// It also replaces `malloc` for C code (feature `override`): a second allocator for zstd reserves so
/// much address space that hostile files no longer fit into 512 MiB. We use version 2 because it returns
/// memory after 10 ms, where version 3 takes a second.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    let cli = match Cli::try_parse() {
        Ok(cli) => cli,
        Err(error) => return refuse(&error),
    };
    match run(cli) {
        Ok(code) => code,
        Err(error) => {
            error.print();
            ExitCode::from(error.code())
        }
    }
}

/// Prints the help or what is wrong with the arguments. The message quotes the arguments, so
/// control characters in them are escaped.
fn refuse(error: &clap::Error) -> ExitCode {
    let words = std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned());
    let words: Vec<String> = words.collect();
    if let Some(text) = collect::without_credentials(error, &words) {
        let _ = writeln!(std::io::stderr(), "error: {text}");
        return ExitCode::from(2);
    }
    let deceiving: Vec<String> =
        words.into_iter().filter(|word| plain::shown(word) != *word).collect();
    if deceiving.is_empty() {
        error.exit();
    }
    let mut text = error.render().to_string();
    for word in &deceiving {
        let value = word.split_once('=').map_or(word.as_str(), |(_, value)| value);
        for part in [word.as_str(), value].into_iter().filter(|part| !part.is_empty()) {
            text = text.replace(part, &plain::shown(part));
        }
    }
    let lines: Vec<String> = text.lines().map(plain::shown).collect();
    // If standard error is closed, there is nowhere to report it.
    let _ = writeln!(std::io::stderr(), "{}", lines.join("\n"));
    ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(2))
}

fn run(cli: Cli) -> Result<ExitCode, CliError> {
    let mut loader = Loader::with_notes(|text| error::print_message("note", text));
    if let Some(folder) = &cli.own_checks {
        loader.own_checks(folder)?;
    }
    if let Some(file) = &cli.releases {
        loader.releases(file).map_err(CliError::Usage)?;
    }
    match cli.command {
        Command::Collect(args) => Ok(collect::run(*args)),
        Command::Watch(args) => watch::run(*args, loader),
        Command::Gate(args) => gate::run(*args, loader),
        Command::Analyze(args) => analyze::run(&args, loader, cli.color),
        Command::Advise(args) => advise::run(&args, loader, cli.color),
        Command::Show(args) => show::run(&args, loader, cli.color),
        Command::Inspect(args) => inspect::run(&args, loader.rules(), cli.color),
        Command::Inventory(args) => inventory::run(&args),
        Command::Timeline(args) => timeline::run(&args, loader),
        Command::Diff(args) => diff::run(&args, loader),
        Command::Cut(args) => cut::run(&args, loader.rules()),
        Command::Redact(args) => redact::run(&args),
        Command::Unredact(args) => redact::restore(&args),
        Command::Export(args) => export::run(&args, loader),
        Command::Query { .. } if cli.releases.is_some() => Err(CliError::Usage(
            "`hindsight query` always uses the built-in release data".to_owned(),
        )),
        Command::Query { arguments } => query::run(arguments, cli.own_checks),
        Command::Test(args) => test::run(&args, loader, cli.own_checks.as_deref()),
        Command::Checks(args) => checks::list(&args, loader.rules()),
        Command::Explain(args) => explain::run(&args, loader.rules()),
        Command::Releases => output::print_plain(releases::BUILT_IN).map(|()| ExitCode::SUCCESS),
        Command::Completions { shell } => completions::write(shell, loader.rules(), Cli::command()),
        Command::Man(args) => manual::write(&args, Cli::command()),
    }
}
