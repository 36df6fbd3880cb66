//! `OPT_SYS_017`: a busy hub compresses many leafnode connections at higher levels.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, link::leaf, server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_SERVERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_017",
    slug: "leafnode-auto-compression-with-high-count",
    title: "a busy hub compresses many leafnode connections at higher levels",
    severity: Severity::Info,
    category: "Performance",
    required: &[&[Endpoint::VARZ], &[Endpoint::LEAFZ]],
    thresholds: &[&LEAFS, &CPU],
    scan: scan::<LeafnodeAutoCompressionWithHighCount>()
        .finds(Trouble::Configuration)
        .role(Role::Advice),
    page: include_str!("opt_sys_017_leafnode_auto_compression_with_high_count.md"),
    ..ON_SERVERS
};

static LEAFS: Threshold =
    Threshold::count("leafs", 200, "compressed leafnode connections from which a hub is judged");

static CPU: Threshold = Threshold::percent("cpu", 80, "CPU usage per core at which it is reported");

struct LeafnodeAutoCompressionWithHighCount;

impl RowCheck for LeafnodeAutoCompressionWithHighCount {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::CPU.declared(),
        server::PROCESSORS.declared(),
        server::CORES.declared(),
        leaf::COMPRESSION.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        seen.row()?;
        let mut modes: BTreeMap<&str, u64> = BTreeMap::new();
        for mode in seen.leafs()?.filter_map(|row| row.text(leaf::COMPRESSION)) {
            if mode.starts_with("s2_") {
                *modes.entry(mode).or_default() += 1;
            }
        }
        // LEAFZ shows the level in effect and never `s2_auto`, which gives itself away by using several.
        let is_automatic = modes.len() > 1;
        modes.remove("s2_uncompressed");
        let compressed: u64 = modes.values().sum();
        if !is_automatic || compressed < at.settings.count(&LEAFS) {
            return Ok(Outcome::Ok);
        }
        let cores = seen.get(server::PROCESSORS).or_else(|_| seen.get(server::CORES))?.max(1);
        if seen.get(server::CPU)? / (cores as f64) < at.settings.count(&CPU) as f64 {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("set the leafnode compression of ").subject().text(" to s2_fast");
        let claim = Claim::new(Verb::BE, "busy with automatic leafnode compression", step)
            .run(Command::new("nats server report leafnodes"))
            .detail(quantity(compressed, "compressed connection", "compressed connections"));
        Bad::of(Severity::Info, claim).detail("modes", json!(modes)).into()
    }
}
