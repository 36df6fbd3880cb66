//! Findings as JSON, one a line, for `jq` and for log pipelines.

use serde::Serialize;

use super::json;
use super::row::rows;
use nats_hindsight_analyzer::report::{Finding, Report};

#[derive(Serialize)]
struct Line<'a> {
    system: &'a str,
    event: &'a str,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    time_unknown: bool,
    #[serde(flatten)]
    finding: &'a Finding,
}

/// One line per finding: the finding as the JSON report has it, its system, and the id of the finding at the
/// root of its event.
pub fn render(report: &Report) -> String {
    let lines = rows(report).map(|row| Line {
        system: row.system,
        event: row.event,
        time_unknown: row.first_seen().is_none(),
        finding: row.finding,
    });
    lines.map(|line| json::line(&line)).collect()
}
