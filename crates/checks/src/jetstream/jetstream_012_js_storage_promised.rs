//! `JETSTREAM_012`: a server has promised all its disk space to streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVERS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_012",
    slug: "js-storage-promised",
    title: "a server has promised all its disk space to streams",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&CRITICAL],
    scan: scan::<JsStoragePromised>(),
    page: include_str!("jetstream_012_js_storage_promised.md"),
    ..ON_SERVERS
};

static CRITICAL: Threshold = Threshold::percent(
    "critical",
    95,
    "a server that promised this share of its limit is a finding",
);

struct JsStoragePromised;

impl RowCheck for JsStoragePromised {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_RESERVED_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        // Placement counts whichever is more.
        let used = Level::of_jetstream(server, server::JS_STORAGE, server::JS_MAX_STORAGE)?;
        let promised =
            Level::of_jetstream(server, server::JS_RESERVED_STORAGE, server::JS_MAX_STORAGE);
        let level = promised.as_ref().map_or(used, |promised| used.or_higher(*promised));
        let judged = level.judge(&CRITICAL, open, at, |level| {
            let step = Phrase::from("lower max_bytes of streams on ")
                .subject()
                .text(", or raise its max_file");
            let own = Subject::clone(server.subject());
            let claim = Claim::new(Verb::HAVE, "no disk space left to promise", step)
                .detail(format!("{} % promised or used", level.percent()))
                .explained_by("JETSTREAM_016", own.clone())
                .explained_by("JETSTREAM_007", own);
            Bad::new(Severity::Warning, claim, level.in_words("bytes"))
        });
        // Without the reservations, usage alone can prove a finding but cannot rule one out.
        if matches!(judged, Ok(Outcome::Ok)) { promised.and(judged) } else { judged }
    }
}
