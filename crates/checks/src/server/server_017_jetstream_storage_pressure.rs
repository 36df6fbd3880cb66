//! `SERVER_017`: most of `max_file_store` is reserved by streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, Storage, WITH_STREAMS, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_017",
    slug: "jetstream-storage-pressure",
    title: "most of max_file_store is reserved by streams",
    severity: Severity::Info,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&SHARE],
    scan: scan::<JetstreamStoragePressure>()
        .finds(Trouble::StorageReserved)
        .role(Role::Advice)
        .marks("file_storage"),
    page: include_str!("server_017_jetstream_storage_pressure.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "reserved share of max_file_store at which it is reported");

struct JetstreamStoragePressure;

impl RowCheck for JetstreamStoragePressure {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_RESERVED_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level =
            Level::of_jetstream(server, server::JS_RESERVED_STORAGE, server::JS_MAX_STORAGE)?;
        let reserved = (|used| Reading::bytes("reserved file storage", used), "max_file_store");
        level.measured(server.subject(), reserved, at).judge(&SHARE, open, at, |level| {
            // Then streams fill the server before they reach their own limits.
            let (kind, severity, what) = if level.is_exceeded() {
                ("over", Severity::Warning, "overcommitted JetStream file storage")
            } else {
                ("near", Severity::Info, "most of its JetStream file storage reserved")
            };
            let step = Phrase::from("lower max_bytes of the streams on ")
                .subject()
                .text(" that reserve more than they need. Going below their size deletes messages");
            let reserved =
                format!("{} % of max_file_store ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::HAVE, what, step)
                .breakdown(server.largest_reservations())
                .run(Command::new(
                    "nats server request jetstream --name={server} --streams --config",
                ))
                .then(server.raise_limit(Storage::File))
                .detail(reserved.as_str())
                .afterwards(
                    Phrase::from(
                        "to find the cause, check which streams with max_bytes were placed on ",
                    )
                    .subject(),
                )
                .same_as("JETSTREAM_012");
            Bad::new(severity, claim, format!("the max_bytes of the streams reserve {reserved}"))
                .kind(kind)
        })
    }
}
