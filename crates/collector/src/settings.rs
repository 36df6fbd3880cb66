//! The settings of a run.

use std::path::PathBuf;
use std::time::Duration;

use nats_hindsight_snapshot::Endpoint;

use crate::connect::ConnectionSpec;
use crate::http::HttpTarget;
use crate::record::Output;
use crate::retention::Keep;
use crate::selection::Selection;

/// What a run of the collector records, and how.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Connections to make. The system connection comes first, if there is one.
    pub connections: Vec<ConnectionSpec>,
    /// Monitoring ports to ask over HTTP.
    pub http: Vec<HttpTarget>,
    /// Label of the system.
    pub system: String,
    /// Whether the user chose the label.
    pub system_set: bool,
    /// Id of this collector. If `None`, it is kept in the output folder.
    pub collector_id: Option<String>,
    /// Where to write epochs.
    pub output: Output,
    /// Time between the starts of two epochs. If `None`, the run records one epoch.
    pub every: Option<Duration>,
    /// Number of epochs. If `None` and `every` is set, the run records until it is stopped.
    pub count: Option<u64>,
    /// Which old epochs to keep in the output folder.
    pub keep: Keep,
    /// Snapshot to load expectations from, instead of the newest one in the output folder.
    pub expect_from: Option<PathBuf>,
    /// The endpoints to record.
    pub selection: Selection,
    /// How long to wait.
    pub timing: Timing,
}

impl Settings {
    /// Whether the run listens to events between epochs.
    pub(crate) fn listens(&self) -> bool {
        self.every.is_some() && self.selection.has(&Endpoint::EVENTS)
    }
}

/// How long to wait.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// For one answer.
    pub timeout: Duration,
    /// For another reply to a broadcast after the last one.
    pub stall: Duration,
    /// Between two requests that confirm that a service is gone.
    pub confirm_after: Duration,
    /// Until a missing server or service is no longer expected.
    pub forget_after: Duration,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            timeout: Duration::from_secs(2),
            stall: Duration::from_millis(500),
            confirm_after: Duration::from_secs(5),
            forget_after: Duration::from_hours(48),
        }
    }
}
