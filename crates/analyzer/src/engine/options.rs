//! What is to be judged, and how.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_verdict::releases::Release;

use super::stopwatch::Stopwatch;
use crate::check::Check;
use crate::settings::Settings;
use crate::{inventory, registry};

/// The checks of a run, in the order of their codes.
pub(super) type Checks = Arc<[&'static Check]>;

/// How much a report holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Extent {
    #[default]
    Findings,
    /// Also the figures, which cost time and memory in every epoch.
    Figures,
    /// Tables with every row, and no series.
    AllRows,
}

/// What a run returns besides the findings.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Request {
    pub(crate) extent: Extent,
    pub(crate) lists_changes: bool,
    pub(crate) target: Option<Release>,
    pub(crate) stopwatch: Stopwatch,
}

/// What is to be judged, and how.
#[derive(Clone)]
pub struct Options {
    /// The checks to run.
    pub checks: Vec<&'static Check>,
    /// Thresholds, severities and exceptions.
    pub settings: Settings,
    /// Report only what touches the time from here on.
    pub from: Option<Timestamp>,
    /// Report only what touches the time up to here.
    pub to: Option<Timestamp>,
    /// Report only what touches the last epoch at or before this time.
    pub at: Option<Timestamp>,
    /// Number of threads; all cores if not set. It never changes the report.
    pub threads: Option<usize>,
    /// Keep every verdict for [`verdicts`](super::verdicts). A long sequence has too many of them.
    pub keep_verdicts: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            checks: registry::all(),
            settings: Settings::default(),
            from: None,
            to: None,
            at: None,
            threads: None,
            keep_verdicts: false,
        }
    }
}

impl Options {
    /// The checks that judge epochs, in the order of their codes.
    pub(super) fn selected(&self) -> Checks {
        self.enabled().into_iter().filter(|check| check.reads_epochs()).collect()
    }

    /// The checks that judge server logs, in the same order.
    pub(super) fn selected_for_logs(&self) -> Vec<&'static Check> {
        self.enabled().into_iter().filter(|check| check.log_rule().is_some()).collect()
    }

    /// The checks that judge Kubernetes workloads, in the same order.
    pub(super) fn selected_for_platform(&self) -> Vec<&'static Check> {
        self.enabled().into_iter().filter(|check| check.platform_rule().is_some()).collect()
    }

    /// The checks that judge quoted errors, in the same order.
    pub(super) fn selected_for_errors(&self) -> Vec<&'static Check> {
        self.enabled().into_iter().filter(|check| check.error_rule().is_some()).collect()
    }

    /// The checks that judge the configuration of servers, in the same order.
    pub(super) fn selected_for_configuration(&self) -> Vec<&'static Check> {
        self.enabled().into_iter().filter(|check| check.config_rule().is_some()).collect()
    }

    fn enabled(&self) -> Vec<&'static Check> {
        let mut checks = self.checks.clone();
        checks.retain(|check| !self.settings.disabled.contains(check.code));
        if self.settings.inventory.is_empty() {
            checks.retain(|check| !inventory::is_compared_by(check.code));
        }
        checks.order_by_key(|check| check.code);
        checks
    }
}
