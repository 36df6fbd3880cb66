//! `OPT_COST_004`: a large file stream is not compressed.

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_COST_004",
    slug: "uncompressed-large-stream",
    title: "a large file stream is not compressed",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&SIZE],
    scan: scan::<UncompressedLargeStream>().finds(Trouble::StreamDesign).role(Role::Advice),
    page: include_str!("opt_cost_004_uncompressed_large_stream.md"),
    ..ON_STREAMS
};

static SIZE: Threshold =
    Threshold::bytes("size", 1 << 30, "size from which an uncompressed stream is reported");

struct UncompressedLargeStream;

impl RowCheck for UncompressedLargeStream {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::STORAGE.declared(), stream::BYTES.declared(), stream::COMPRESSION.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        if row.get(stream::STORAGE)? != "file"
            || matches!(stream.role()?, StreamRole::ObjectStore | StreamRole::Mqtt)
        {
            return Ok(Outcome::NotApplicable);
        }
        let size = row.get(stream::BYTES)?;
        if size < at.settings.count(&SIZE) || row.get(stream::COMPRESSION)? == "s2" {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("try S2 compression on ")
            .subject()
            .text(", and compare its disk usage and the CPU load");
        let claim = Claim::new(Verb::BE, "not compressed", step)
            .run(Command::new("nats stream edit {stream} --compression=s2 --dry-run"))
            .detail(bytes(size));
        Bad::of(Severity::Info, claim).into()
    }
}
