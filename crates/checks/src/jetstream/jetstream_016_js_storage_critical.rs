//! `JETSTREAM_016`: the JetStream file storage of a server is full.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, FirstSizes, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, Storage, WITH_STREAMS,
    scan,
};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_016",
    slug: "js-storage-critical",
    title: "JetStream file storage is full or nearly full",
    severity: Severity::Critical,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&CRITICAL],
    scan: scan::<JsStorageCritical>()
        .and_logs(logged::storage::file_full)
        .finds(Trouble::FileStoreFull)
        .marks("file_storage"),
    page: include_str!("jetstream_016_js_storage_critical.md"),
    ..ON_SERVER_LOAD
};

static CRITICAL: Threshold =
    Threshold::percent("critical", 95, "share of max_file_store at which it is reported");

struct JsStorageCritical;

#[derive(Default, PartialEq, Eq)]
struct Past {
    open: Open,
    sizes: FirstSizes,
}

impl RowCheck for JsStorageCritical {
    type Table = Server;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_STORAGE, server::JS_MAX_STORAGE)?;
        past.sizes.note(server);
        let storage = (|used| Reading::bytes("file storage", used), "max_file_store");
        level.measured(server.subject(), storage, at).judge(
            &CRITICAL,
            &mut past.open,
            at,
            |level| {
                let step = Phrase::from("check whether the largest streams on ")
                    .subject()
                    .text(" can be limited or purged, which deletes messages");
                let state = if level.percent() < 100 { "nearly out" } else { "out" };
                let used = format!(
                    "{} % of max_file_store ({})",
                    level.percent(),
                    level.of_limit("bytes")
                );
                let claim =
                    Claim::new(Verb::BE, format!("{state} of JetStream file storage"), step)
                        .breakdown(past.sizes.fillers(server))
                        .run(Command::new("nats server report jetstream --host={server}"))
                        .then(server.raise_limit(Storage::File))
                        .detail(used.as_str())
                        .afterwards(
                            Phrase::from("to find the cause, check which streams grew on ")
                                .subject(),
                        );
                Bad::new(Severity::Critical, claim, format!("file streams use {used}"))
            },
        )
    }
}
