//! `OPT_BALANCE_008`: a server is nearly out of JetStream storage while a peer has room.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use nats_hindsight_model::rows::tables::{Server, Stream, server, stream};
use nats_hindsight_model::rows::{Declared, Row};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::balance::{Members, SETTLE_AFTER};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, Level, ON_SERVERS, Open, Outcome, RowCheck, Seen, Storage, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_008",
    slug: "jetstream-storage-saturation-with-skew",
    title: "a server is nearly out of JetStream storage while a peer has room",
    severity: Severity::Warning,
    category: "Saturation",
    enriching: &[Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::JSZ],
    thresholds: &[&NEAR, &ROOM, &SETTLE_AFTER],
    scan: scan::<JetstreamStorageSaturationWithSkew>()
        .finds(Trouble::StorageHotspot)
        .role(Role::Advice),
    page: include_str!("opt_balance_008_jetstream_storage_saturation_with_skew.md"),
    ..ON_SERVERS
};

static NEAR: Threshold =
    Threshold::percent("near", 80, "used share of max_file_store at which it is reported");

static ROOM: Threshold = Threshold::percent("room", 50, "used share up to which a peer has room");

struct JetstreamStorageSaturationWithSkew;

impl RowCheck for JetstreamStorageSaturationWithSkew {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::NAME.declared(),
        stream::BYTES.declared(),
        stream::STORAGE.declared(),
        stream::MAX_BYTES.declared(),
        server::START.declared(),
        server::NOW.declared(),
        server::JETSTREAM.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, true, at)? else { return Ok(Outcome::NotApplicable) };
        let level = |one: &Seen<'_, Server>| {
            Level::of_jetstream(one, server::JS_STORAGE, server::JS_MAX_STORAGE)
        };
        let own = level(seen)?;
        if own.is_reached(at.settings.count(&NEAR), open) != Some(true) {
            return Ok(Outcome::Ok);
        }
        let used = members.compare(move |one| Ok(level(one)?.percent()))?;
        let roomy = used.others().filter(|one| one.value <= at.settings.count(&ROOM));
        let roomy: Vec<&SmolStr> = roomy.map(|one| &one.server).collect();
        if roomy.is_empty() {
            return Ok(Outcome::Ok);
        }
        let size = |(_, row): (_, Row<'_, Stream>)| {
            Some((Reverse(row.get(stream::BYTES).ok()?), row.get(stream::NAME).ok()?))
        };
        let streams: BTreeSet<_> = seen.replicas().into_iter().flatten().filter_map(size).collect();
        let largest: Vec<&str> = streams.iter().take(3).map(|(_, name)| name.as_str()).collect();
        let step =
            Phrase::from("move the largest streams of ").subject().text(" to ").names(&roomy);
        let claim =
            Claim::new(Verb::BE, "nearly out of JetStream storage while peers have room", step)
                .run(Command::new("nats server report jetstream"))
                .detail(own.in_words("bytes"));
        let bad = Bad::of(Severity::Warning, claim).detail("largest", largest);
        seen.unless_bounded(Storage::File, bad).into()
    }
}
