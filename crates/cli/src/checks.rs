//! `hindsight checks`.

use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::{aliases, listing};
use nats_hindsight_render::json;

use crate::error::CliError;
use crate::output::print_plain;

const CHECKS_EXAMPLES: &str = "\
Examples:
  hindsight checks
  hindsight checks --format json | jq '.[].code'";

#[derive(Debug, Args)]
#[command(after_help = CHECKS_EXAMPLES)]
pub(crate) struct ChecksArgs {
    /// Format of the list.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum Format {
    /// A table for people.
    #[default]
    Text,
    /// For programs.
    Json,
}

/// Lists all checks.
pub(crate) fn list(args: &ChecksArgs, rules: &Rules) -> Result<ExitCode, CliError> {
    let checks = rules.checks();
    let text = match args.format {
        Format::Json => json::render(&listing::rows(checks)),
        Format::Text => table(checks),
    };
    print_plain(&text)?;
    Ok(ExitCode::SUCCESS)
}

fn table(checks: &[&'static Check]) -> String {
    let row = |cells: [&str; 6]| {
        let [code, slug, severity, category, judges, alias] = cells;
        let row =
            format!("{code:<14} {slug:<38} {severity:<9} {category:<12} {judges:<18} {alias}");
        row.trim_end().to_owned() + "\n"
    };
    let head = row(["code", "slug", "severity", "category", "judges", "alias"]);
    let rows = checks.iter().map(|check| {
        let alias = aliases::of(check.code).join(", ");
        row([
            check.code,
            check.slug,
            check.severity.as_str(),
            check.category,
            check.subject,
            &alias,
        ])
    });
    std::iter::once(head).chain(rows).collect()
}
