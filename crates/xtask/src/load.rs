//! `cargo xtask load`: what recording costs the servers, as a table of `docs/performance.md`.

use std::io::{self, Write};

use clap::Args;
use nats_hindsight_testkit::{LoadPlan, LoadRow, V2_10, V2_15, hindsight, measure_load};

use crate::Outcome;

/// Measure what recording costs the servers, per epoch and server
#[derive(Args)]
#[command(after_help = "Examples:
  cargo xtask load
  cargo xtask load --epochs 30")]
pub(crate) struct Load {
    /// Epochs that are averaged over, for each line
    #[arg(long, default_value_t = 10)]
    epochs: u32,
}

/// Servers, connections and streams: each size grows in one of them.
const SIZES: [(usize, usize, usize); 4] = [(3, 30, 5), (3, 600, 5), (3, 30, 40), (9, 30, 5)];

impl Load {
    pub(crate) fn run(self) -> Outcome {
        // The build of the collector does not matter, because the servers are measured.
        let hindsight = hindsight()?;
        let mut output = io::stdout();
        writeln!(
            output,
            "| servers | version | connections | streams | profile | requests | replies | messages \
             in | bytes out | CPU | snapshot | took |\n|--:|---|--:|--:|---|--:|--:|--:|--:|--:|--:|--:|"
        )?;
        for version in [V2_10, V2_15] {
            for (servers, connections, streams) in SIZES {
                let epochs = self.epochs;
                let plan = LoadPlan { version, servers, connections, streams, epochs };
                for row in measure_load(plan, &hindsight)? {
                    writeln!(output, "{}", line(&plan, &row))?;
                }
            }
        }
        Ok(true)
    }
}

fn line(plan: &LoadPlan, row: &LoadRow) -> String {
    format!(
        "| {} | {} | {} | {} | {} | {:.0} | {:.0} | {:.0} | {:.1} kB | {:.1} ms | {:.1} kB | {:.2} s |",
        plan.servers,
        plan.version,
        plan.connections,
        plan.streams,
        row.profile,
        row.requests,
        row.replies,
        row.messages_in,
        row.bytes_out / 1000.0,
        row.cpu.as_secs_f64() * 1000.0,
        row.snapshot / 1000.0,
        row.took.as_secs_f64(),
    )
}
