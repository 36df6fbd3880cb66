//! `cargo xtask record-tool`: what releases of the `nats` tool print about real servers.

use std::io::{self, Write};

use clap::Args;
use clap::builder::PossibleValuesParser;
use nats_hindsight_testkit::{TOOL_MOMENTS, record_tool, workspace_root};

use crate::Outcome;

/// Record the text and JSON output of the `nats` tool into `fixtures/tool/<version>/<moment>/`
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask record-tool
  cargo xtask record-tool no-leader")]
pub(crate) struct RecordTool {
    /// Moments to record; all of them if none is named
    #[arg(value_name = "MOMENT", value_parser = PossibleValuesParser::new(TOOL_MOMENTS))]
    moments: Vec<String>,
}

impl RecordTool {
    pub(crate) fn run(self) -> Outcome {
        let folder = workspace_root().join("fixtures/tool");
        for moment in TOOL_MOMENTS {
            if self.moments.is_empty() || self.moments.iter().any(|named| named == moment) {
                let kib = record_tool(moment, &folder)?.div_ceil(1024);
                writeln!(io::stdout(), "{moment}: {kib} KiB")?;
            }
        }
        Ok(true)
    }
}
