//! Reports progress of a run.

use crate::EpochSummary;

/// Receives progress, for example to show it in a terminal.
pub trait Watch: Send + Sync {
    /// An epoch has started.
    #[expect(deprecated, reason = "an older program implements that one")]
    fn epoch_started(&self, sequence: u64) {
        self.begins(sequence);
    }
    /// Another reply has arrived.
    #[expect(deprecated, reason = "an older program implements that one")]
    fn reply_received(&self) {
        self.received();
    }
    /// An epoch has been written.
    #[expect(deprecated, reason = "an older program implements that one")]
    fn epoch_written(&self, summary: &EpochSummary) {
        self.ended(summary);
    }
    /// Whether to record further epochs. Asked after each.
    fn wants_more(&self) -> bool {
        true
    }
    /// A problem that the user should know about at once. Never contains a secret.
    fn warn(&self, _text: &str) {}

    #[doc(hidden)]
    #[deprecated(since = "0.1.0", note = "use `epoch_started`")]
    fn begins(&self, _sequence: u64) {}
    #[doc(hidden)]
    #[deprecated(since = "0.1.0", note = "use `reply_received`")]
    fn received(&self) {}
    #[doc(hidden)]
    #[deprecated(since = "0.1.0", note = "use `epoch_written`")]
    fn ended(&self, _summary: &EpochSummary) {}
}
