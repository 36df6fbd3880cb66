//! Progress bars. They appear only on a terminal.

use std::ops::ControlFlow;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

/// A bar on standard error that disappears when dropped.
pub(crate) struct Progress {
    bar: ProgressBar,
}

impl Progress {
    /// A bar that counts bytes.
    pub(crate) fn bytes(what: &'static str) -> Self {
        Self::new(what, "{msg} {bar:30} {bytes}/{total_bytes}")
    }

    /// A bar that counts items.
    pub(crate) fn count(what: &'static str) -> Self {
        Self::new(what, "{msg} {bar:30} {pos}/{len}")
    }

    /// A bar for slow steps, with a clock that runs between them.
    pub(crate) fn percent(what: &'static str) -> Self {
        let progress = Self::new(what, "{msg} {bar:30} {percent}% {elapsed}");
        progress.bar.enable_steady_tick(Duration::from_millis(500));
        progress
    }

    /// Prints lines above the bar.
    pub(crate) fn above(&self, print: impl FnOnce()) {
        self.bar.suspend(print);
    }

    fn new(what: &'static str, template: &str) -> Self {
        // This target draws nothing unless standard error is a terminal.
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
        if let Ok(style) = ProgressStyle::with_template(template) {
            bar.set_style(style);
        }
        bar.set_message(what);
        Self { bar }
    }

    /// Updates the bar. The work goes on: who wants no more ends the process.
    pub(crate) fn show(&self, done: u64, total: u64) -> ControlFlow<()> {
        self.bar.set_length(total);
        self.bar.set_position(done);
        ControlFlow::Continue(())
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}
