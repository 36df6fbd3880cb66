//! `cargo xtask record-metrics`: what a real Prometheus knows of a killed server and a stopped exporter.

use std::fs;
use std::io::{self, Write};
use std::path::{PathBuf, absolute};

use clap::Args;
use nats_hindsight_testkit::drill::RECORDING;
use nats_hindsight_testkit::metrics::record_outage;
use nats_hindsight_testkit::{hindsight, workspace_root};

use crate::Outcome;

/// Record `fixtures/metrics/recorded-outage` with real exporters and the installed Prometheus
#[derive(Args)]
pub(crate) struct RecordMetrics {
    /// A built `hindsight` to record with, instead of building it first
    #[arg(long, value_name = "FILE")]
    hindsight: Option<PathBuf>,
    /// Write `recorded-outage` into this folder, instead of `fixtures/metrics`
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl RecordMetrics {
    pub(crate) fn run(self) -> Outcome {
        let hindsight = absolute(self.hindsight.map_or_else(hindsight, Ok)?)?;
        let parent = self.out.unwrap_or_else(|| workspace_root().join("fixtures/metrics"));
        fs::create_dir_all(&parent)?;
        // The old recording stays until the new one is complete.
        let draft = tempfile::Builder::new().suffix(".partial").tempdir_in(&parent)?;
        record_outage(&hindsight, draft.path())?;
        // The collector's own state, which includes a key, is not part of a fixture.
        for state in [".hindsight-collector-id", ".hindsight-user-key"] {
            fs::remove_file(draft.path().join(RECORDING).join(state))?;
        }
        let folder = parent.join("recorded-outage");
        if folder.exists() {
            fs::remove_dir_all(&folder)?;
        }
        fs::rename(draft.path(), &folder)?;
        writeln!(io::stdout(), "recorded {}", folder.display())?;
        Ok(true)
    }
}
