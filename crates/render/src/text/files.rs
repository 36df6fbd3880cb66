//! The list of files: what each was read as, or why it was not read.

use nats_hindsight_analyzer::report::{FileState, Input};

use super::canvas::{Canvas, Tone};
use crate::files::{File, listed};

/// Files of one kind that were read whole and are listed one by one. A recording has thousands of snapshots.
const ALIKE: usize = 40;

/// Lists the files. Each one that was not read whole has its entry.
pub(super) fn files(canvas: &mut Canvas, inputs: &[Input]) {
    let all = listed(inputs);
    if all.is_empty() {
        return;
    }
    canvas.heading("Files");
    let is_alike = |a: &File<'_>, b: &File<'_>| a.outcome == b.outcome;
    for alike in all.chunk_by(is_alike) {
        let Some(File { state, outcome, .. }) = alike.first() else { continue };
        let most = if outcome.state == FileState::Read { ALIKE } else { usize::MAX };
        for file in alike.iter().take(most) {
            canvas.wrapped(2, Tone::Plain, file.path);
        }
        if alike.len() > most {
            canvas.wrapped(
                2,
                Tone::Plain,
                &format!("and {} more, in the JSON output", alike.len() - most),
            );
        }
        canvas.wrapped(4, Tone::Faint, &format!("{state}: {outcome}"));
    }
}
