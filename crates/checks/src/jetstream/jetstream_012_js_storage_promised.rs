//! `JETSTREAM_012`: a server has little or no JetStream file storage left to reserve.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, Level, ON_SERVERS, Open, Outcome, RowCheck, Seen, Storage, WITH_STREAMS, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_012",
    slug: "js-storage-promised",
    title: "a server has little or no JetStream file storage left to reserve",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&CRITICAL],
    scan: scan::<JsStoragePromised>().finds(Trouble::StorageReserved).marks("file_storage"),
    page: include_str!("jetstream_012_js_storage_promised.md"),
    ..ON_SERVERS
};

static CRITICAL: Threshold = Threshold::percent(
    "critical",
    95,
    "share of max_file_store, reserved or used, at which it is reported",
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
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
        stream::MAX_BYTES.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        // Placement counts whichever is more.
        let used = Level::of_jetstream(server, server::JS_STORAGE, server::JS_MAX_STORAGE)?;
        let promised =
            Level::of_jetstream(server, server::JS_RESERVED_STORAGE, server::JS_MAX_STORAGE);
        let level = promised.as_ref().map_or(used, |promised| used.or_higher(*promised));
        let (stored, reserved) =
            (server.get(server::JS_STORAGE), server.get(server::JS_RESERVED_STORAGE));
        let is_reserved =
            reserved.is_ok_and(|reserved| stored.is_ok_and(|stored| reserved >= stored));
        let (name, how) = if is_reserved {
            ("reserved file storage", "reserved")
        } else {
            ("file storage", "used")
        };
        let storage = (|taken| Reading::bytes(name, taken), "max_file_store");
        let level = level.measured(server.subject(), storage, at);
        let judged = level.judge(&CRITICAL, open, at, |level| {
            let step = if is_reserved {
                Phrase::from("lower max_bytes of the streams on ").subject().text(". Going below their size deletes messages")
            } else {
                Phrase::from("check whether the largest streams on ").subject().text(" can be limited or purged, which deletes messages")
            };
            let largest = if is_reserved { server.largest_reservations() } else { server.largest_streams(Storage::File) };
            let left = if level.percent() < 100 { "little" } else { "no" };
            let taken = format!("{} % of max_file_store {how} ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::HAVE, format!("{left} file storage left for new streams"), step)
                .breakdown(largest)
                .run(Command::new("nats server report jetstream --host={server}"))
                .then(server.raise_limit(Storage::File))
                .detail(taken.as_str())
                .afterwards(Phrase::from("to find the cause, check which streams were created or grew on ").subject())
                .same_as("JETSTREAM_016");
            let summary = format!("the server has {taken}; a stream whose max_bytes exceeds the rest cannot be placed there");
            Bad::new(Severity::Warning, claim, summary)
        });
        // Without the reservations, usage alone can prove a finding but cannot rule one out.
        if matches!(judged, Ok(Outcome::Ok)) { promised.and(judged) } else { judged }
    }
}
