//! Timelines: one character per epoch shows what was known about a finding.

use super::canvas::{COLUMNS, Canvas, INDENT, LABEL};
use nats_hindsight_analyzer::report::{Finding, Gap, Severity, SystemReport, VerdictRun};

/// Columns beside the label of a timeline.
const WIDTH: usize = COLUMNS - INDENT - LABEL;

/// What the characters of a timeline mean.
const LEGEND: &str = "C critical, W warning, i info, ? not known, x another occurrence, . good or \
                      nothing to judge";

/// Explains the timelines of a system, if it has any.
pub(super) fn legend(canvas: &mut Canvas, system: &SystemReport) {
    if system.epochs.len() < 2 {
        return;
    }
    let stands_for = match per_character(system.epochs.len(), WIDTH) {
        _ if system.lacks_state() => format!("the time that the {} cover", system.source_names()),
        1 => "one character per epoch".to_owned(),
        step => format!("one character stands for {step} epochs and shows the worst of them"),
    };
    canvas.blank();
    canvas.paragraph(0, &format!("Timelines: {stands_for}. {LEGEND}."));
}

/// The timeline of one finding; none if there is only one epoch.
pub(super) fn line(system: &SystemReport, finding: &Finding) -> Option<String> {
    if system.epochs.len() < 2 {
        return None;
    }
    let step = per_character(system.epochs.len(), WIDTH);
    let marks = marks(finding);
    let worst = marks.chunks(step).filter_map(|chunk| chunk.iter().max());
    Some(worst.map(|mark| mark.character()).collect())
}

/// How many epochs one character stands for, if there are more epochs than columns.
pub(super) fn per_character(epochs: usize, columns: usize) -> usize {
    epochs.div_ceil(columns.max(1)).max(1)
}

/// What is known about one epoch, the least important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Nothing,
    /// Another finding of the same check about the same subject.
    Another,
    Unknown,
    Finding(Severity),
}

impl Mark {
    fn character(self) -> char {
        match self {
            Self::Nothing => '.',
            Self::Another => 'x',
            Self::Unknown => '?',
            Self::Finding(Severity::Info) => 'i',
            Self::Finding(Severity::Warning) => 'W',
            Self::Finding(Severity::Critical) => 'C',
        }
    }
}

/// Each mark comes from the verdicts of the finding, so an epoch that could not be judged is never drawn
/// as good.
fn marks(finding: &Finding) -> Vec<Mark> {
    let until = finding.last_seen.epoch;
    let mark = |verdict: &str, epoch: usize| match verdict {
        "unknown" | "omitted" => Mark::Unknown,
        // While the finding lasts, another collector may call the subject good, because it does not see
        // all members.
        _ if (finding.opened.moment.epoch..=until).contains(&epoch) => {
            Mark::Finding(finding.severity_at(epoch))
        }
        "finding" => Mark::Another,
        _ => Mark::Nothing,
    };
    let runs = finding.verdicts.iter();
    runs.flat_map(|VerdictRun(from, to, verdict)| (*from..=*to).map(|at| mark(verdict, at)))
        .collect()
}

/// Whether a gap is a step between two epochs in which nothing was recorded. It hides no epoch.
pub(super) fn is_step(gap: &Gap) -> bool {
    gap.reason == "not_recorded"
}
