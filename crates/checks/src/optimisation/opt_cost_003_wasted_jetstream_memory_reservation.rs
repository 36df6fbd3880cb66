//! `OPT_COST_003`: streams reserve memory storage on a server and do not use it.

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
    code: "OPT_COST_003",
    slug: "wasted-jetstream-memory-reservation",
    title: "streams reserve memory storage on a server and do not use it",
    severity: Severity::Info,
    category: "Consistency",
    enriching: &[Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ],
    thresholds: &[&PROMISED, &USED],
    scan: scan::<WastedJetstreamMemoryReservation>().finds(Trouble::Waste).role(Role::Advice),
    page: include_str!("opt_cost_003_wasted_jetstream_memory_reservation.md"),
    ..ON_SERVERS
};

struct WastedJetstreamMemoryReservation;

impl RowCheck for WastedJetstreamMemoryReservation {
    type Table = Server;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_MEMORY.declared(),
        server::JS_RESERVED_MEMORY.declared(),
        server::JS_MAX_MEMORY.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
        stream::BYTES.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, (): &mut (), at: &Judging<'_>) -> Judged {
        let columns = (server::JS_MEMORY, server::JS_RESERVED_MEMORY, server::JS_MAX_MEMORY);
        reservation::judge(seen, "memory", columns, at)
    }
}
