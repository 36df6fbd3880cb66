//! `JETSTREAM_007`: JetStream memory storage is full or nearly full.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, Storage, WITH_STREAMS, scan,
};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_007",
    slug: "js-memory-critical",
    title: "JetStream memory storage is full or nearly full",
    severity: Severity::Critical,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&CRITICAL],
    scan: scan::<JsMemoryCritical>()
        .and_logs(logged::storage::memory_full)
        .finds(Trouble::MemoryStoreFull)
        .marks("memory_storage"),
    page: include_str!("jetstream_007_js_memory_critical.md"),
    ..ON_SERVER_LOAD
};

static CRITICAL: Threshold =
    Threshold::percent("critical", 95, "share of max_memory_store at which it is reported");

struct JsMemoryCritical;

impl RowCheck for JsMemoryCritical {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_MEMORY.declared(),
        server::JS_MAX_MEMORY.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_MEMORY, server::JS_MAX_MEMORY)?;
        let storage = (|used| Reading::bytes("memory storage", used), "max_memory_store");
        level.measured(server.subject(), storage, at).judge(&CRITICAL, open, at, |level| {
            let step = Phrase::from("check whether the largest memory streams on ")
                .subject()
                .text(" can be limited or purged, which deletes messages");
            let state = if level.percent() < 100 { "nearly out" } else { "out" };
            let used =
                format!("{} % of max_memory_store ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::BE, format!("{state} of JetStream memory storage"), step)
                .breakdown(server.largest_streams(Storage::Memory))
                .run(Command::new("nats server report jetstream --host={server}"))
                .then(server.raise_limit(Storage::Memory))
                .detail(used.as_str())
                .afterwards(
                    Phrase::from("to find the cause, check which memory streams grew on ")
                        .subject(),
                );
            Bad::new(Severity::Critical, claim, format!("memory streams use {used}"))
        })
    }
}
