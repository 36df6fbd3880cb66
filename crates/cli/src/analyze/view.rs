//! What the text report shows: an overview, one finding or everything.

use std::io::IsTerminal;

use nats_hindsight_analyzer::report::Report;
use nats_hindsight_render::text;

use super::AnalyzeArgs;
use crate::error::CliError;
use crate::finding_id;

/// Columns where there is no terminal.
const COLUMNS: usize = 80;

/// A part of the text report.
pub(super) enum View {
    Overview,
    /// The finding with this id.
    Finding(String),
}

impl View {
    pub(super) fn render(&self, report: &Report, style: bool) -> String {
        match self {
            Self::Overview => text::overview(report, style, columns()),
            Self::Finding(id) => text::finding(report, id, style).unwrap_or_default(),
        }
    }
}

/// The part that the arguments ask for; none if they ask for everything.
pub(super) fn text(report: &Report, args: &AnalyzeArgs) -> Result<Option<View>, CliError> {
    let Some(start) = &args.finding else {
        return Ok((!args.full).then_some(View::Overview));
    };
    let ids = report.findings_with(start).into_iter().map(|finding| finding.id.as_str());
    Ok(Some(View::Finding(finding_id::resolve(start, ids)?.to_owned())))
}

/// Leaves only one system in the report.
pub(super) fn only_system(report: &mut Report, name: &str) -> Result<(), CliError> {
    if !report.systems.iter().any(|system| system.system == name) {
        let known: Vec<&str> = report.worst_first.iter().take(10).map(String::as_str).collect();
        return Err(CliError::Usage(format!(
            "there is no system `{name}` in the recordings; there is {}",
            if known.is_empty() { "none".to_owned() } else { known.join(", ") }
        )));
    }
    report.systems.retain(|system| system.system == name);
    report.worst_first.retain(|system| system == name);
    report.problems.retain(|problem| problem.system.as_deref().is_none_or(|system| system == name));
    Ok(())
}

fn columns() -> usize {
    let size = std::io::stdout().is_terminal().then(terminal_size::terminal_size).flatten();
    size.map_or(COLUMNS, |(width, _)| usize::from(width.0))
}
