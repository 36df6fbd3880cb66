//! A real Prometheus that scrapes one prometheus-nats-exporter for each server of a system.

mod exporter;
mod outage;
mod prometheus;

use std::collections::BTreeMap;

use serde_json::json;

use exporter::Exporter;
pub use exporter::exporter_binary;
pub use outage::record_outage;
use prometheus::Prometheus;
pub use prometheus::prometheus_binary;

use crate::error::{KitError, Result};
use crate::system::System;

/// The label `namespace` of all targets.
const NAMESPACE: &str = "messaging";

/// The default of Prometheus for the samples of one query.
pub(crate) const DEFAULT_MAX_SAMPLES: u32 = 50_000_000;

/// Prometheus and its targets. Dropping this ends them all.
pub(crate) struct Monitoring {
    pub(crate) prometheus: Prometheus,
    /// By the name of the server. An exporter keeps running while its server is down.
    exporters: BTreeMap<String, Exporter>,
}

impl Monitoring {
    /// Returns once every server has been scraped. Queries for more than `max_samples` are refused.
    pub(crate) fn start(system: &System, max_samples: u32) -> Result<Self> {
        let prometheus = Prometheus::start(max_samples)?;
        let mut monitoring = Self { prometheus, exporters: BTreeMap::new() };
        for server in system.names() {
            monitoring.add(system, server)?;
        }
        monitoring.prometheus.wait_scraped(monitoring.exporters.len())?;
        Ok(monitoring)
    }

    /// Starts the exporter of a running server, and makes it a target.
    pub(crate) fn add(&mut self, system: &System, server: &str) -> Result<()> {
        self.exporters.insert(server.to_owned(), Exporter::start(system, server)?);
        self.announce()
    }

    /// Ends an exporter and removes its target, as when a pod is deleted.
    pub(crate) fn remove(&mut self, server: &str) -> Result<()> {
        self.exporters.remove(server);
        self.announce()
    }

    /// Ends an exporter and keeps its target, so that its scrapes fail.
    fn stop_exporter(&mut self, server: &str) -> Result<()> {
        let missing = || KitError::Plan(format!("the server {server} has no exporter"));
        self.exporters.get_mut(server).ok_or_else(missing)?.process.kill();
        Ok(())
    }

    fn announce(&self) -> Result<()> {
        let targets = self.exporters.iter().map(|(server, exporter)| {
            json!({
                "targets": [format!("127.0.0.1:{}", exporter.port)],
                "labels": { "namespace": NAMESPACE, "pod": server },
            })
        });
        self.prometheus.set_targets(&targets.collect())
    }
}
