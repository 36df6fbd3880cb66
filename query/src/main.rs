//! `hindsight-query`: SQL over recordings of NATS systems.

mod args;
mod out;
mod selection;

use std::io::{self, IsTerminal as _, Read as _, Write as _};
use std::process::ExitCode;

use args::{Args, Role};
use clap::Parser as _;
use datafusion::error::{DataFusionError, Result};
use datafusion::prelude::SessionContext;
use mimalloc::MiMalloc;
use nats_hindsight_analyzer::plain;
use nats_hindsight_export::list;
use nats_hindsight_files::Inputs;
use nats_hindsight_query::ask::{Answered, Format, ask, statements};
use nats_hindsight_query::cluster::roles;
use nats_hindsight_query::prompt::{Prompt, Typed, WELCOME};
use nats_hindsight_query::session;
use nats_hindsight_query::table::Rules;
use nats_hindsight_settings::{Loader, SettingsError};
use out::Out;

/// An epoch consists of tens of thousands of short texts that one thread allocates and another
/// frees.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// Exit codes, as of `hindsight analyze`.
const WRONG: u8 = 2;
const NOTHING_READ: u8 = 3;
const NOT_COVERED: u8 = 4;

fn main() -> ExitCode {
    let args = Args::parse();
    env_logger::Builder::from_env(env_logger::Env::default().default_filter_or(match &args.role {
        Some(_) => "warn,nats_hindsight_query=info",
        None => "off",
    }))
    .init();
    let runtime = match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return fail(&format!("cannot start threads: {error}")),
    };
    let ended = runtime.block_on(run(&args));
    // Threads that still read for an answer nobody wants are not waited for.
    runtime.shutdown_background();
    match ended {
        Ok(code) => ExitCode::from(code),
        Err(DataFusionError::IoError(error)) if error.kind() == io::ErrorKind::BrokenPipe => {
            ExitCode::SUCCESS
        }
        Err(error) => fail(&message(&error)),
    }
}

fn fail(text: &str) -> ExitCode {
    say(&format!("error: {text}"));
    ExitCode::from(WRONG)
}

/// Writes a line to standard error. Names in it may come from a recording.
fn say(text: &str) {
    // If standard error is closed, there is nowhere to report it.
    let _ = writeln!(io::stderr(), "{}", plain::shown(text));
}

/// What went wrong, in one line, without the names of the layers that it passed.
fn message(error: &DataFusionError) -> String {
    let text = error.strip_backtrace();
    let plain = [
        "IO error: ",
        "Execution error: ",
        "SQL error: ",
        "Error during planning: ",
        "Schema error: ",
        "Invalid or Unsupported Configuration: ",
    ];
    let text = plain.iter().fold(text, |text, layer| text.replace(layer, ""));
    // A table can have a hundred columns.
    let text = match text.split_once("Valid fields are") {
        Some((before, _)) => format!("{before}`hindsight query --tables` lists all columns"),
        None => text,
    };
    text.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ")
}

/// A mistake in the settings, in the words of all commands.
fn wrong(error: &SettingsError) -> DataFusionError {
    DataFusionError::Configuration(error.to_string())
}

async fn run(args: &Args) -> Result<u8> {
    let mut loader = Loader::default();
    if let Some(folder) = &args.own_checks {
        loader.own_checks(folder).map_err(|error| wrong(&error))?;
    }
    match &args.role {
        Some(Role::Scheduler(args)) => return roles::schedule(args).await.map(|()| 0),
        Some(Role::Executor(args)) => {
            return roles::execute_with(args, loader.rules().clone()).await.map(|()| 0);
        }
        None => {}
    }
    if args.tables {
        write!(io::stdout(), "{}", list::described(&list::all()))?;
        return Ok(0);
    }
    let (places, question) = args.places_and_question().map_err(DataFusionError::Configuration)?;
    let config = args
        .config
        .as_deref()
        .map(|path| loader.config(path))
        .transpose()
        .map_err(|error| wrong(&error))?;
    let rules = Rules::of(loader.rules().clone(), config).with_log_zones(args.log_zone.clone());
    let mut inputs = Inputs::default();
    inputs.add(loader.files().iter().chain(&args.file));
    let session = session::open_with(&places, &rules, args.scheduler.as_deref()).await?;
    args.selection.apply(&session).await?;
    match question {
        Some(question) => answer_all(args, &inputs, &session, &question).await,
        None if io::stdin().is_terminal() => converse(args, &inputs, &session).await,
        None => {
            let mut question = String::new();
            io::stdin().read_to_string(&mut question)?;
            answer_all(args, &inputs, &session, &question).await
        }
    }
}

/// Answers all questions in a text, and says below each what it rests on.
async fn answer_all(
    args: &Args,
    inputs: &Inputs,
    session: &SessionContext,
    text: &str,
) -> Result<u8> {
    let mut out = match &args.out {
        Some(path) => Out::file(path, inputs)?,
        None if args.format == Format::Parquet && io::stdout().is_terminal() => {
            let text = "Parquet is nothing to look at; name a file with --out".to_owned();
            return Err(DataFusionError::Configuration(text));
        }
        None => Out::pipe(args.require_coverage),
    };
    let mut code = 0;
    for statement in statements(text)? {
        let Answered { rows, coverage } = ask(session, statement, args.format, &mut out).await?;
        out.flush()?;
        say(&coverage.told(rows));
        if coverage.systems > 0 && coverage.epochs == 0 {
            code = NOTHING_READ.max(code);
        } else if args.require_coverage && !coverage.is_complete() {
            code = NOT_COVERED;
        }
    }
    out.finish()?;
    Ok(code)
}

/// Answers questions as they are typed.
async fn converse(args: &Args, inputs: &Inputs, session: &SessionContext) -> Result<u8> {
    let failed = |error: rustyline::error::ReadlineError| DataFusionError::External(error.into());
    let mut prompt = Prompt::new().map_err(failed)?;
    say(WELCOME);
    loop {
        match prompt.read().map_err(failed)? {
            Typed::End => return Ok(0),
            Typed::Tables => write!(io::stdout(), "{}", list::described(&list::all()))?,
            Typed::Question(question) => {
                if let Err(error) = answer_all(args, inputs, session, &question).await {
                    say(&format!("error: {}", message(&error)));
                }
            }
        }
    }
}
