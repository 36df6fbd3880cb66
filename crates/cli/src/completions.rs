//! `hindsight completions`.

use std::process::ExitCode;

use clap::Command;
use clap::builder::PossibleValuesParser;
use clap_complete::Shell;
use nats_hindsight_analyzer::registry::Rules;

use crate::error::CliError;
use crate::output::print_plain;

/// Command and argument of each option that takes checks.
const CHECKS: [(&str, &str); 3] = [("explain", "check"), ("analyze", "check"), ("analyze", "skip")];

/// Prints the completions for a shell.
pub(crate) fn write(shell: Shell, rules: &Rules, command: Command) -> Result<ExitCode, CliError> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut with_codes(command, rules), "hindsight", &mut script);
    print_plain(&String::from_utf8_lossy(&script))?;
    Ok(ExitCode::SUCCESS)
}

/// Adds the codes of checks as values. This is for completions alone: the real parser also accepts
/// slugs and any case, and suggests a code for a misspelt one.
fn with_codes(command: Command, rules: &Rules) -> Command {
    CHECKS.iter().fold(command, |whole, (command, argument)| {
        whole.mut_subcommand(command, |command| {
            command.mut_arg(argument, |argument| {
                let codes = rules.checks().iter().map(|check| check.code);
                argument.value_parser(PossibleValuesParser::new(codes))
            })
        })
    })
}
