//! `hindsight explain`: a check, an error code of the JetStream API, or any message of NATS.

use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_messages::{Catalogue, Setting};
use nats_hindsight_model::logs::{explain_message, quotable_message};
use nats_hindsight_render::{message, page};
use nats_hindsight_settings::names;

use crate::error::CliError;
use crate::output::print_plain;

const EXAMPLES: &str = "\
Examples:
  hindsight explain SERVER_002
  hindsight explain server-version-mismatch
  hindsight explain nats-audit:SERVER_008
  hindsight explain 10047
  hindsight explain \"nats: no response from stream\"";

const LEVELS: [&str; 5] = ["[INF] ", "[WRN] ", "[ERR] ", "[FTL] ", "[DBG] "];

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct ExplainArgs {
    /// Code or slug of a check, a code of `nats audit analyze`, a JetStream error code, or a message in quotes.
    #[arg(value_name = "CODE|SLUG|MESSAGE", allow_hyphen_values = true)]
    check: String,
}

pub(crate) fn run(args: &ExplainArgs, rules: &Rules) -> Result<ExitCode, CliError> {
    let wanted = args.check.trim();
    let text = match names::checks_in(rules, wanted) {
        Ok(checks) => checks.iter().map(|check| page::check(check)).collect::<Vec<_>>().join("\n"),
        Err(no_check) => of_message(wanted, rules.messages().get()).ok_or_else(|| {
            CliError::Usage(if wanted.parse::<u64>().is_ok() {
                format!("{wanted} is no known error code of the JetStream API")
            } else if wanted.contains(' ') {
                "this is no known message of NATS; give the whole line as it was printed".to_owned()
            } else {
                no_check
            })
        })?,
    };
    print_plain(&text)?;
    Ok(ExitCode::SUCCESS)
}

fn of_message(wanted: &str, catalogue: &Catalogue) -> Option<String> {
    if let Some(entry) = catalogue.named(wanted) {
        return Some(message::entry(entry));
    }
    let logged = LEVELS.iter().find_map(|level| wanted.split_once(level));
    let text = quotable_message(logged.map_or(wanted, |(_, text)| text).trim());
    // A single word with a hyphen or an underscore is a misspelled check, even if a part of it is an error.
    let is_slug = !text.contains(' ') && text.contains(['-', '_']);
    let known =
        explain_message(&text, catalogue).or_else(|| catalogue.explain(&text, Setting::Nats));
    if let Some(known) = known.filter(|it| !is_slug || it.operation.range.len() == text.len()) {
        return Some(message::explanation(&known));
    }
    let mut numbers = wanted.split(|it: char| !it.is_ascii_digit());
    numbers.find_map(|number| catalogue.with_code(number.parse().ok()?)).map(message::entry)
}
