//! Counts how the requests of an epoch went, for the summary.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};

/// Further remarks are only counted.
const REMARKS: usize = 20;

/// Outcomes of the requests of one epoch.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// Requests per endpoint and status.
    pub endpoints: BTreeMap<Endpoint, BTreeMap<Status, u64>>,
    /// Ids of servers that did not answer when asked directly.
    pub silent: BTreeSet<String>,
    /// Notes on outcomes that the user can do something about, such as missing permissions. Each is
    /// listed once.
    pub remarks: Vec<String>,
    /// Number of remarks beyond the listed ones.
    pub more_remarks: usize,
}

impl Coverage {
    /// Counts one capture.
    pub(crate) fn count(&mut self, capture: &CaptureLine) {
        let outcomes = self.endpoints.entry(capture.endpoint.clone()).or_default();
        *outcomes.entry(capture.status.clone()).or_default() += 1;
        if capture.endpoint == Endpoint::STATSZ
            && capture.status == Status::Timeout
            && let Some(server) = &capture.target
        {
            self.silent.insert(server.clone());
        }
        let is_actionable = matches!(
            capture.status,
            Status::Denied | Status::Skipped | Status::NoResponders | Status::Malformed
        );
        if let Some(note) = &capture.note
            && (is_actionable || capture.cause().is_some())
        {
            self.remark(note);
        }
    }

    /// Adds a remark unless it is listed already.
    pub(crate) fn remark(&mut self, text: &str) {
        if self.remarks.iter().any(|known| known == text) {
            return;
        }
        if self.remarks.len() < REMARKS {
            self.remarks.push(text.to_owned());
        } else {
            self.more_remarks += 1;
        }
    }

    /// Number of requests to one endpoint.
    pub fn asked(&self, endpoint: &Endpoint) -> u64 {
        self.endpoints.get(endpoint).map_or(0, |outcomes| outcomes.values().sum())
    }
}
