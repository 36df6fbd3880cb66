//! `SERVER_005`: JetStream memory storage is filling up.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, Storage, WITH_STREAMS, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_005",
    slug: "jetstream-memory-pressure",
    title: "JetStream memory storage is filling up",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&SHARE],
    scan: scan::<JetstreamMemoryPressure>().finds(Trouble::MemoryStoreLow).marks("memory_storage"),
    page: include_str!("server_005_jetstream_memory_pressure.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of max_memory_store at which it is reported");

struct JetstreamMemoryPressure;

impl RowCheck for JetstreamMemoryPressure {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_MEMORY.declared(),
        server::JS_MAX_MEMORY.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::BYTES.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_MEMORY, server::JS_MAX_MEMORY)?;
        let memory = (|used| Reading::bytes("memory storage", used), "max_memory_store");
        level.measured(server.subject(), memory, at).judge(&SHARE, open, at, |level| {
            let step = Phrase::from("check whether the largest memory streams on ")
                .subject()
                .text(" can be limited or purged, which deletes messages");
            let used =
                format!("{} % of max_memory_store ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::BE, "low on JetStream memory storage", step)
                .breakdown(server.largest_streams(Storage::Memory))
                .run(Command::new("nats server report jetstream --host={server}"))
                .then(server.raise_limit(Storage::Memory))
                .detail(used.as_str())
                .afterwards(
                    Phrase::from("to find the cause, check which memory streams grew on ")
                        .subject(),
                )
                .same_as("JETSTREAM_007");
            let bad = Bad::new(Severity::Warning, claim, format!("memory streams use {used}"));
            server.unless_bounded(Storage::Memory, bad)
        })
    }
}
