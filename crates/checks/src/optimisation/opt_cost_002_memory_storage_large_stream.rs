//! `OPT_COST_002`: a large stream uses memory storage.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Gain, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan, stored_bytes};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_COST_002",
    slug: "memory-storage-large-stream",
    title: "a large stream uses memory storage",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&SIZE],
    scan: scan::<MemoryStorageLargeStream>().finds(Trouble::StreamDesign).role(Role::Advice),
    page: include_str!("opt_cost_002_memory_storage_large_stream.md"),
    ..ON_STREAMS
};

static SIZE: Threshold =
    Threshold::bytes("size", 100 << 20, "size from which a memory stream is reported");

struct MemoryStorageLargeStream;

impl RowCheck for MemoryStorageLargeStream {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::STORAGE.declared(), stream::BYTES.declared(), stream::REPLICAS.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        if row.get(stream::STORAGE)? != "memory" {
            return Ok(Outcome::NotApplicable);
        }
        let size = row.get(stream::BYTES)?;
        if size < at.settings.count(&SIZE) {
            return Ok(Outcome::Ok);
        }
        let risk = if row.get(stream::REPLICAS)? < 2 {
            ", and a restart of its only server empties it"
        } else {
            ""
        };
        let step = Phrase::from("check whether ").subject().text(" needs memory storage");
        let claim = Claim::new(Verb::BE, "large for memory storage", step)
            .run(Command::new("nats stream info {stream}"))
            .then("if not, copy it into a new stream with file storage. The storage type cannot be edited, and deleting the stream loses its messages and consumers")
            .detail(format!("{}{risk}", bytes(size)));
        Bad::of(Severity::Info, claim).gain(stored_bytes(&row)?, Gain::Memory).into()
    }
}
