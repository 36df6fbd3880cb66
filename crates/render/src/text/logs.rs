//! The server logs that were read, and the warnings in them that are of no known kind.

use nats_hindsight_analyzer::report::{LogRow, UnknownLine};

use super::canvas::{Canvas, INDENT, Tone};

pub(super) fn draw(canvas: &mut Canvas, logs: &[LogRow], unknown: &[UnknownLine]) {
    if !logs.is_empty() {
        canvas.heading("Logs");
    }
    for log in logs {
        canvas.wrapped(2, Tone::Strong, &log.server);
        for (label, text) in &crate::logs::facts(log) {
            canvas.labelled(INDENT, label, text);
        }
    }
    if !unknown.is_empty() {
        canvas.heading("The most frequent warnings and errors of no known kind");
    }
    for line in unknown {
        canvas.labelled(
            2,
            &format!("{} ×", line.lines),
            &format!("{} ({})", line.text, line.where_),
        );
    }
}
