//! What the first lines say of server logs.

use crate::report::{LogRow, Sentence, SystemReport};
use crate::words::quantity;

/// Most names of servers.
const NAMES: usize = 3;

/// Even a start has more lines than this.
const FEW_LINES: u64 = 10;
const FEW_WITHOUT_START: u64 = 100;

/// The headline of logs without a finding. It is no all-clear.
pub(super) fn without_findings(report: &SystemReport) -> Sentence {
    let unexplained = report.logs.iter().flat_map(|log| &log.kinds).map(|kind| kind.unexplained);
    let lines: u64 = report.logs.iter().map(|log| log.lines).sum();
    let has_banner = report.logs.iter().any(|log| !log.versions.is_empty());
    let is_short = lines < if has_banner { FEW_LINES } else { FEW_WITHOUT_START };
    match unexplained.chain(report.logs.iter().map(|log| log.unknown)).sum() {
        0 if is_short => "They are too short to rule out trouble.".into(),
        0 => "They show no trouble.".into(),
        lines => format!(
            "They give no finding, but have {} worth reading.",
            quantity(lines, "line", "lines")
        )
        .into(),
    }
}

/// What the logs of a system cannot show, and what in them was not understood.
pub(super) fn not_seen(report: &SystemReport) -> Vec<Sentence> {
    let mut all = Vec::new();
    if let Some(first) = report.unknown_lines.first() {
        let lines = report.logs.iter().map(|log| log.unknown).sum();
        let words = format!(
            "{} of no known kind, most often \"",
            quantity(lines, "warning or error is", "warnings and errors are")
        );
        all.push(Sentence::from(words).name(&first.text).text("\"; --full lists them"));
    }
    let files = |is: fn(&LogRow) -> bool| {
        let mut files: Vec<&str> = report
            .logs
            .iter()
            .filter(|log| is(log))
            .flat_map(|log| &log.files)
            .map(|it| it.trim_start_matches("./"))
            .collect();
        files.sort_unstable();
        files.dedup();
        (!files.is_empty()).then(|| Sentence::default().names(&files, NAMES))
    };
    let zoneless = files(|log| !log.aligned && log.clock.is_some());
    all.extend(zoneless.map(|files| {
        Sentence::from("the time zone of ")
            .then(&files)
            .text(" is not known, so those lines were judged by themselves; --log-zone sets it")
    }));
    let timeless = files(|log| log.from.is_none());
    all.extend(timeless.map(|files| {
        Sentence::from("the lines of ")
            .then(&files)
            .text(" have no times, so durations cannot be judged")
    }));
    let mixed = files(|log| log.mixed);
    all.extend(mixed.map(|files| {
        Sentence::from("several servers are mixed in ")
            .then(&files)
            .text(", so only their banners say whose a line is")
    }));
    let excerpts = files(|log| log.excerpt && !log.mixed);
    all.extend(excerpts.map(|files| {
        Sentence::from("lines seem to be filtered out of ")
            .then(&files)
            .text(", so shutdowns and recoveries may be missing")
    }));
    if report.lacks_state() {
        all.push(
            "most checks need a recording of `hindsight collect` or `nats audit gather`".into(),
        );
    }
    all
}
