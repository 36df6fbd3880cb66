//! The Kubernetes objects that were read, and what they were joined to.

use nats_hindsight_analyzer::report::Platform;

use super::canvas::Canvas;

pub(super) fn draw<'a>(canvas: &mut Canvas, all: impl IntoIterator<Item = &'a Platform>) {
    for platform in all {
        canvas.heading("Kubernetes");
        for (label, text) in &crate::platform::facts(platform) {
            canvas.labelled(2, label, text);
        }
    }
}
