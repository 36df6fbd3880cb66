//! A saved JSON report as the input of `analyze`: it is rendered, and nothing is judged again.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;

use nats_hindsight_analyzer::report::{Report, Saved};
use nats_hindsight_model::intake::{Intake, Source};

use super::{AnalyzeArgs, report_file};
use crate::error::{CliError, print_message};

/// The report, if that is what the only source is.
pub(super) fn read(sources: &[Source], args: &AnalyzeArgs) -> Result<Option<Report>, CliError> {
    let [source] = sources else { return Ok(None) };
    let name = match source {
        Source::Path(path) => path.display().to_string(),
        Source::Held { name, .. } => name.clone(),
    };
    let unusable = |why: String| CliError::Report(format!("{name}: {why}"));
    let Some(saved) = report_file::read::<Saved>(source).map_err(unusable)? else {
        return Ok(None);
    };
    if let Some(option) = judging_option(args) {
        return Err(CliError::Usage(format!(
            "{name} is a saved report, which is not judged again; to use {option}, give the recordings"
        )));
    }
    let inconsistent = |why| unusable(format!("the report cannot be used: {why}"));
    saved.into_report().map(Some).map_err(inconsistent)
}

/// The first option that changes what is judged, or how.
fn judging_option(args: &AnalyzeArgs) -> Option<&'static str> {
    let options = [
        ("--from", args.selection.from.is_some()),
        ("--to", args.selection.to.is_some()),
        ("--at", args.at.is_some()),
        ("--quick", args.quick),
        ("--timings", args.timings),
        ("--check", !args.check.is_empty()),
        ("--skip", !args.skip.is_empty()),
        ("--set", !args.set.is_empty()),
        ("--config", args.config.is_some()),
        ("--target-release", args.target.is_given()),
        ("--baseline", args.baseline.is_some()),
    ];
    options.into_iter().find_map(|(option, is_given)| is_given.then_some(option))
}

/// Says which of several paths are reports. They are no error, because `*` may have matched them.
pub(super) fn note_skipped(paths: &[OsString], intake: &Intake) {
    let others =
        intake.inputs.iter().filter(|input| !["snapshot", "archive"].contains(&input.kind));
    let paths: BTreeSet<&Path> = paths.iter().map(Path::new).collect();
    for path in others.map(|input| Path::new(&input.path)) {
        if paths.contains(path) && report_file::is_report(path) {
            let text = "is a saved report and was skipped; give it alone to open it";
            print_message("note", &format!("{} {text}", path.display()));
        }
    }
}
