//! `JETSTREAM_007`: a server has no room left for memory streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_007",
    slug: "js-memory-critical",
    title: "a server has no room left for memory streams",
    severity: Severity::Critical,
    category: "Saturation",
    thresholds: &[&CRITICAL],
    scan: scan::<JsMemoryCritical>(),
    page: include_str!("jetstream_007_js_memory_critical.md"),
    ..ON_SERVER_LOAD
};

static CRITICAL: Threshold =
    Threshold::percent("critical", 95, "share of the limit from which on it is a finding");

struct JsMemoryCritical;

impl RowCheck for JsMemoryCritical {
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
        level.judge(&CRITICAL, open, at, |level| {
            let step = Phrase::from("raise max_mem of ")
                .subject()
                .text(", or delete from its memory streams");
            let claim = Claim::new(Verb::HAVE, "no room left for memory streams", step)
                .detail(format!("{} % used", level.percent()));
            Bad::new(Severity::Critical, claim, level.in_words("bytes"))
        })
    }
}
