//! `SERVER_005`: a server has little room left for memory streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_005",
    slug: "jetstream-memory-pressure",
    title: "a server has little room left for memory streams",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<JetstreamMemoryPressure>(),
    page: include_str!("server_005_jetstream_memory_pressure.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the limit from which on it is a finding");

struct JetstreamMemoryPressure;

impl RowCheck for JetstreamMemoryPressure {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_MEMORY.declared(),
        server::JS_MAX_MEMORY.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_MEMORY, server::JS_MAX_MEMORY)?;
        level.judge(&SHARE, open, at, |level| {
            let step = Phrase::from("raise max_mem of ")
                .subject()
                .text(", or set limits on its memory streams");
            let claim = Claim::new(Verb::HAVE, "little room for memory streams", step)
                .detail(format!("{} % used", level.percent()))
                .explained_by("JETSTREAM_007", Subject::clone(server.subject()));
            Bad::new(Severity::Warning, claim, level.in_words("bytes"))
        })
    }
}
