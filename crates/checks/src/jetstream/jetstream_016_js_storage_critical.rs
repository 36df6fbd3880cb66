//! `JETSTREAM_016`: a server has no room left for file streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_016",
    slug: "js-storage-critical",
    title: "a server has no room left for file streams",
    severity: Severity::Critical,
    category: "Saturation",
    thresholds: &[&CRITICAL],
    scan: scan::<JsStorageCritical>(),
    page: include_str!("jetstream_016_js_storage_critical.md"),
    ..ON_SERVER_LOAD
};

static CRITICAL: Threshold =
    Threshold::percent("critical", 95, "share of the limit from which on it is a finding");

struct JsStorageCritical;

impl RowCheck for JsStorageCritical {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_STORAGE, server::JS_MAX_STORAGE)?;
        level.judge(&CRITICAL, open, at, |level| {
            let step =
                Phrase::from("raise max_file of ").subject().text(", or delete from its streams");
            let claim = Claim::new(Verb::HAVE, "no room left for file streams", step)
                .detail(format!("{} % used", level.percent()));
            Bad::new(Severity::Critical, claim, level.in_words("bytes"))
        })
    }
}
