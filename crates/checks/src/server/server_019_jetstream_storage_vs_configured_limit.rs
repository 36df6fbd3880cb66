//! `SERVER_019`: JetStream file storage is filling up.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, FirstSizes, Judged, Level, ON_SERVER_LOAD, Open, RowCheck, Seen, Storage, WITH_STREAMS,
    scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_019",
    slug: "jetstream-storage-vs-configured-limit",
    title: "JetStream file storage is filling up",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&SHARE],
    scan: scan::<JetstreamStorageVsConfiguredLimit>()
        .finds(Trouble::FileStoreLow)
        .marks("file_storage"),
    page: include_str!("server_019_jetstream_storage_vs_configured_limit.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of max_file_store at which it is reported");

struct JetstreamStorageVsConfiguredLimit;

#[derive(Default, PartialEq, Eq)]
struct Past {
    open: Open,
    limit: Option<Limit>,
    sizes: FirstSizes,
}

/// The limit of a process.
#[derive(Clone, PartialEq, Eq)]
struct Limit {
    most: i64,
    start: Option<Timestamp>,
    digest: Option<SmolStr>,
    /// Whether nobody set it.
    is_default: bool,
}

impl RowCheck for JetstreamStorageVsConfiguredLimit {
    type Table = Server;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        server::START.declared(),
        server::CONFIG_DIGEST.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::BYTES.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let level = Level::of_jetstream(server, server::JS_STORAGE, server::JS_MAX_STORAGE)?;
        let row = server.row()?;
        let limit = row.get(server::JS_MAX_STORAGE).ok().map(|most| {
            let digest = row.get(server::CONFIG_DIGEST).ok();
            Limit { most, start: row.get(server::START).ok(), digest, is_default: is_odd(most) }
                .after(past.limit.as_ref())
        });
        let is_default = limit.as_ref().is_some_and(|limit| limit.is_default);
        past.limit = limit;
        past.sizes.note(server);
        let storage = (|used| Reading::bytes("file storage", used), "max_file_store");
        level.measured(server.subject(), storage, at).judge(&SHARE, &mut past.open, at, |level| {
            let step = if is_default {
                Phrase::from("set max_file_store on ")
                    .subject()
                    .text(" explicitly: the default depends on the free disk space at startup")
            } else {
                Phrase::from("check whether the largest streams on ")
                    .subject()
                    .text(" can be limited or purged, which deletes messages")
            };
            let used =
                format!("{} % of max_file_store ({})", level.percent(), level.of_limit("bytes"));
            let claim = Claim::new(Verb::BE, "low on JetStream file storage", step)
                .breakdown(past.sizes.fillers(server))
                .run(Command::new("nats server report jetstream --host={server}"))
                .then(server.raise_limit(Storage::File))
                .detail(used.as_str())
                .afterwards(
                    Phrase::from("to find the cause, check which streams grew on ").subject(),
                )
                .same_as("JETSTREAM_016");
            let columns = [server::JS_STORAGE.declared(), server::JS_MAX_STORAGE.declared()];
            let bad = Bad::new(Severity::Warning, claim, format!("file streams use {used}"))
                .columns(columns.to_vec())
                .detail("default_limit", is_default);
            server.unless_bounded(Storage::File, bad)
        })
    }
}

impl Limit {
    /// The same limit, if the epoch before shows that it moved with a restart and not with the
    /// configuration.
    fn after(self, before: Option<&Self>) -> Self {
        let moved = before.is_some_and(|before| {
            let restarted = before.start != self.start;
            let same_file = self.digest.is_some() && before.digest == self.digest;
            let moved = restarted && same_file && before.most != self.most;
            moved || (!restarted && before.is_default)
        });
        Self { is_default: self.is_default || moved, ..self }
    }
}

/// People write limits in megabytes or mebibytes. A server that finds none takes three quarters of what
/// is free on the disk.
fn is_odd(limit: i64) -> bool {
    limit > 0 && limit % 1_000_000 != 0 && limit % (1 << 20) != 0
}
