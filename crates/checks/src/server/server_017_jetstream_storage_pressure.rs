//! `SERVER_017`: a server has promised nearly all of its disk space to streams.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_017",
    slug: "jetstream-storage-pressure",
    title: "a server has promised nearly all of its disk space to streams",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<JetstreamStoragePressure>(),
    page: include_str!("server_017_jetstream_storage_pressure.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the limit from which on it is a finding");

struct JetstreamStoragePressure;

impl RowCheck for JetstreamStoragePressure {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_RESERVED_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let level =
            Level::of_jetstream(server, server::JS_RESERVED_STORAGE, server::JS_MAX_STORAGE)?;
        level.judge(&SHARE, open, at, |level| {
            // Then streams fill the server before they reach their own limits.
            let (kind, severity, what) = if level.is_exceeded() {
                ("over", Severity::Warning, "promised more disk space than there is")
            } else {
                ("near", Severity::Info, "promised nearly all disk space")
            };
            let step = Phrase::from("lower max_bytes of streams on ")
                .subject()
                .text(", or raise its max_file");
            let itself = || Subject::clone(server.subject());
            let claim = Claim::new(Verb::HAVE, what, step)
                .detail(format!("{} % of max_file", level.percent()))
                .explained_by("JETSTREAM_012", itself())
                .explained_by("SERVER_019", itself());
            Bad::new(severity, claim, level.in_words("bytes")).kind(kind)
        })
    }
}
