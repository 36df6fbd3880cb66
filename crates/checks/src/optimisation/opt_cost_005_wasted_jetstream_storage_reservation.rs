//! `OPT_COST_005`: streams reserve file storage on a server and do not use it.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};
use nats_hindsight_snapshot::Endpoint;

use super::reservation::{self, PROMISED, USED};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Judged, ON_SERVERS, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "OPT_COST_005",
    slug: "wasted-jetstream-storage-reservation",
    title: "streams reserve file storage on a server and do not use it",
    severity: Severity::Info,
    category: "Consistency",
    enriching: &[Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ],
    thresholds: &[&PROMISED, &USED],
    scan: scan::<WastedJetstreamStorageReservation>()
        .finds(Trouble::UnusedReservation)
        .role(Role::Advice),
    page: include_str!("opt_cost_005_wasted_jetstream_storage_reservation.md"),
    ..ON_SERVERS
};

struct WastedJetstreamStorageReservation;

impl RowCheck for WastedJetstreamStorageReservation {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_RESERVED_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
        stream::BYTES.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        let columns = (server::JS_STORAGE, server::JS_RESERVED_STORAGE, server::JS_MAX_STORAGE);
        reservation::judge(seen, "file", columns, at)
    }
}
