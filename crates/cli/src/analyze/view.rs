//! What the text report shows: an overview, one finding or everything.

use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::Report;
use nats_hindsight_render::text;

use super::AnalyzeArgs;
use crate::error::CliError;
use crate::output::columns;
use crate::{finding_id, selection};

/// A part of the text report.
pub(super) enum View {
    Overview,
    /// The findings with these ids.
    Findings(Vec<String>),
}

impl View {
    pub(super) fn render(&self, report: &Report, style: bool) -> String {
        match self {
            Self::Overview => text::overview(report, style, columns()),
            Self::Findings(ids) => {
                let findings = ids.iter().filter_map(|id| text::finding(report, id, style));
                findings.collect::<Vec<_>>().join("\n")
            }
        }
    }
}

/// The part that the arguments ask for; none if they ask for everything.
pub(super) fn text(
    report: &Report,
    args: &AnalyzeArgs,
    rules: &Rules,
) -> Result<Option<View>, CliError> {
    let Some(wanted) = &args.finding else {
        return Ok((!args.full).then_some(View::Overview));
    };
    let ids = finding_id::in_report(wanted, report, rules)?;
    Ok(Some(View::Findings(ids.into_iter().map(str::to_owned).collect())))
}

/// Leaves only one system in the report.
pub(super) fn only_system(report: &mut Report, name: &str) -> Result<(), CliError> {
    if !report.systems.iter().any(|system| system.system == name) {
        return Err(selection::no_such_system(name, &report.worst_first));
    }
    report.systems.retain(|system| system.system == name);
    report.worst_first.retain(|system| system == name);
    report.problems.retain(|problem| problem.system.as_deref().is_none_or(|system| system == name));
    Ok(())
}
