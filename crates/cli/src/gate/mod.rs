//! `hindsight gate`: stops a pipeline until what it deployed is there, or says why it is not.

mod condition;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Args;
use nats_hindsight::printed::{Answer, Outcome, State};
use nats_hindsight_analyzer::engine::Follower;
use nats_hindsight_analyzer::inventory::Inventory;
use nats_hindsight_analyzer::words::duration_ms;
use nats_hindsight_collector::Role;
use nats_hindsight_model::intake::Intake;
use nats_hindsight_render::json;
use nats_hindsight_settings::Loader;

use self::condition::{Condition, Seen};
use crate::collect::{self, RecordArgs, duration};
use crate::error::{CliError, print_message};
use crate::output::print_plain;
use crate::sources;
use crate::watch::deployed::Deployed;
use crate::watch::{Least, live};

const EXAMPLES: &str = "\
Examples:
  hindsight gate --context system --account-context app --service orders=1.3.0
  hindsight gate --context system --cluster A=2.15.1 --fail-on warning --within 30m
  hindsight gate --context system --config hindsight.toml --inventory
  hindsight gate --context system --fail-on critical --within 5m --baseline before-the-deployment

The last line on standard output is JSON, and says why.

Exit codes:
  0  all conditions hold
  1  they did not hold in time, or something new went wrong
  2  invalid options
  4  undecided, because replies are missing or the account of a service was not asked";

/// Time between two epochs, unless `--every` says another one.
const EVERY: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
// Without its own long help, `--help` would show that of the flattened options of `collect`.
#[command(after_help = EXAMPLES, after_long_help = EXAMPLES)]
pub(crate) struct GateArgs {
    /// All instances of a service run this version, and there are as many as before.
    #[arg(long, value_name = "NAME=VERSION", value_parser = condition::wanted, help_heading = "Conditions")]
    service: Vec<(String, String)>,
    /// All servers of a cluster run this version, and there are as many as before.
    #[arg(long, value_name = "NAME=VERSION", value_parser = condition::wanted, help_heading = "Conditions")]
    cluster: Vec<(String, String)>,
    /// Fail if a finding of at least this severity is new or became worse. Without another condition, the
    /// gate watches for the whole time.
    #[arg(
        long,
        visible_alias = "no-new",
        value_enum,
        value_name = "SEVERITY",
        help_heading = "Conditions"
    )]
    fail_on: Option<Least>,
    /// Servers and services match the inventory in the `--config` file.
    #[arg(long, requires = "config", help_heading = "Conditions")]
    inventory: bool,
    /// How long to wait.
    #[arg(long, value_name = "TIME", default_value = "10m", value_parser = duration::parse, help_heading = "Conditions")]
    within: Duration,
    /// A recording from before the deployment. Defaults to the first epoch that the gate records.
    #[arg(long, value_name = "PATH", help_heading = "Conditions")]
    baseline: Option<PathBuf>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE", help_heading = "Conditions")]
    config: Option<PathBuf>,
    #[command(flatten)]
    collect: RecordArgs,
}

pub(crate) fn run(mut args: GateArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let options = loader.options(args.config.as_deref(), &[])?;
    let conditions = conditions(&args, &options.settings.inventory)?;
    args.collect.every.get_or_insert(EVERY);
    // A pipeline wants the answer, and no files, unless it names a folder for them.
    let folder = tempfile::tempdir()
        .map_err(|source| CliError::Write { what: "a temporary folder".to_owned(), source })?;
    if args.collect.out == Path::new(".") {
        folder.path().clone_into(&mut args.collect.out);
    }
    let to_the_end = args.service.is_empty() && args.cluster.is_empty() && !args.inventory;
    let settings = collect::settings(args.collect).map_err(CliError::Usage)?;
    let mut follower = Follower::new(&settings.system, &options)?;
    let mut before = args.baseline.as_deref().map(|path| seen(path, &mut follower)).transpose()?;
    let (begin, mut epochs, mut last) = (Instant::now(), 0, Vec::new());
    let has_account = settings.connections.iter().any(|one| one.role == Role::Account);
    let ended = live::each_epoch(&settings, |intake, summary| {
        let unasked = summary.unasked_accounts.clone();
        let now = Seen { unasked, ..judge(intake, &mut follower)? };
        let before = before.get_or_insert_with(|| now.clone());
        let outcomes: Vec<Outcome> =
            conditions.iter().map(|condition| condition.judge(before, &now)).collect();
        epochs += 1;
        for outcome in outcomes.iter().filter(|outcome| !last.contains(*outcome)) {
            print_message(outcome.state.word(), &outcome.why);
        }
        last = outcomes;
        let in_time = begin.elapsed() < args.within;
        let state = State::of(&last);
        // Something new that is wrong does not become better by waiting.
        let is_over = if to_the_end { state == State::Fails } else { state == State::Holds };
        // Neither does a connection that the command line lacks.
        let lacks_account = !has_account && conditions.iter().any(|one| one.needs_account(&now));
        let goes_on = in_time && !is_over && !(lacks_account && state == State::Unknown);
        if goes_on && epochs == 1 {
            let within = duration_ms(i64::try_from(args.within.as_millis()).unwrap_or(i64::MAX));
            print_message("waiting", &format!("up to {within} (--within)"));
        }
        Ok(goes_on)
    })?;
    if let Err(error) = ended {
        return Ok(collect::failed(&error));
    }
    let state = if last.is_empty() { State::Unknown } else { State::of(&last) };
    let (gate, code) = match state {
        State::Holds => ("passed", 0),
        State::Fails => ("failed", 1),
        State::Unknown => ("unknown", 4),
    };
    print_plain(&json::line(&Answer { gate, conditions: &last, epochs }))?;
    Ok(ExitCode::from(code))
}

fn conditions(args: &GateArgs, listed: &Inventory) -> Result<Vec<Condition>, CliError> {
    if args.inventory && listed.is_empty() {
        let text = "--inventory: the file of --config has no [inventory]; `hindsight inventory` writes one";
        return Err(CliError::Usage(text.to_owned()));
    }
    let services = args.service.iter().cloned();
    let services = services.map(|(name, version)| Condition::Service { name, version });
    let clusters = args.cluster.iter().cloned();
    let clusters = clusters.map(|(name, version)| Condition::Cluster { name, version });
    let no_new = args.fail_on.map(|least| Condition::NoNew(least.into()));
    let inventory = args.inventory.then_some(Condition::Inventory);
    let all: Vec<Condition> = services.chain(clusters).chain(inventory).chain(no_new).collect();
    if all.is_empty() {
        let text =
            "there is nothing to wait for; give --service, --cluster, --inventory or --fail-on";
        return Err(CliError::Usage(text.to_owned()));
    }
    Ok(all)
}

/// The end of a recording.
fn seen(path: &Path, follower: &mut Follower<'_>) -> Result<Seen, CliError> {
    let intake = sources::open_paths(&[path.as_os_str().to_owned()])?;
    if intake.epochs.is_empty() {
        let text = format!("--baseline {} has no epoch", path.display());
        return Err(CliError::Usage(text));
    }
    judge(&intake, follower)
}

fn judge(intake: &Intake, follower: &mut Follower<'_>) -> Result<Seen, CliError> {
    for epoch in &intake.epochs {
        follower.add(epoch);
    }
    Ok(Seen { deployed: Deployed::of(intake)?, findings: follower.open(), unasked: Vec::new() })
}
