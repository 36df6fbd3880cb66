//! `OPT_BALANCE_005`: a server uses far more JetStream storage than its peers.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use super::balance::{Members, SETTLE_AFTER, is_hot};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Judged, ON_SERVERS, Open, Outcome, RowCheck, Seen, Storage, WITH_STREAMS, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_005",
    slug: "jetstream-storage-skew",
    title: "a server uses far more JetStream storage than its peers",
    severity: Severity::Info,
    category: "Saturation",
    enriching: WITH_STREAMS,
    thresholds: &[&FACTOR, &LEAST, &SETTLE_AFTER],
    scan: scan::<JetstreamStorageSkew>().finds(Trouble::StorageSkew).role(Role::Advice),
    page: include_str!("opt_balance_005_jetstream_storage_skew.md"),
    ..ON_SERVERS
};

static FACTOR: Threshold =
    Threshold::percent("factor", 200, "share of the average at which a server is reported");

static LEAST: Threshold =
    Threshold::bytes("least", 512 << 20, "bytes above the average that it takes");

struct JetstreamStorageSkew;

impl RowCheck for JetstreamStorageSkew {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JS_STORAGE.declared(),
        server::START.declared(),
        server::NOW.declared(),
        server::JETSTREAM.declared(),
        stream::account::ID.declared(),
        stream::account::NAME.declared(),
        stream::NAME.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, true, at)? else { return Ok(Outcome::NotApplicable) };
        let storage = |one: &Seen<'_, Server>| one.get(server::JS_STORAGE);
        let (own, average) = (storage(seen)?, members.average(storage)?);
        if !is_hot((own, average), [&FACTOR, &LEAST], open, at) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("move some of the largest streams on ")
            .subject()
            .text(" to other servers");
        let claim = Claim::new(Verb::HAVE, "far more JetStream data than its peers", step)
            .breakdown(seen.largest_streams(Storage::File))
            .run(Command::new("nats server report jetstream"))
            .detail(format!("{}, against an average of {}", bytes(own), bytes(average)));
        members.compare(storage)?.finding(claim).into()
    }
}
