//! `HINT_023`: the JetStream storage of a server will soon be full.

use std::cmp::Reverse;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_SERVER_STREAMS, Outcome, Rise, Rising, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::{bytes, no_less_than};

pub(super) static CHECK: Check = Check {
    code: "HINT_023",
    slug: "storage-runway",
    title: "the JetStream storage of a server will soon be full",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&HORIZON, &WINDOW],
    scan: scan::<StorageRunway>(),
    page: include_str!("hint_023_storage_runway.md"),
    ..ON_SERVER_STREAMS
};

static HORIZON: Threshold = Threshold::seconds(
    "horizon",
    72 * 3600,
    "time until the storage is full at which it is reported",
);

static WINDOW: Threshold =
    Threshold::seconds("window", 86_400, "time over which the growth is measured");

struct StorageRunway;

impl RowCheck for StorageRunway {
    type Table = Server;
    type Past = Rising;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::NAME.declared(),
        stream::MAX_BYTES.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, past: &mut Rising, at: &Judging<'_>) -> Judged {
        if !seen.has_jetstream()? {
            return Ok(Outcome::NotApplicable);
        }
        let mut growing = Vec::new();
        for (_, row) in seen.replicas()? {
            if row.get(stream::MAX_BYTES)? <= 0 && row.get(stream::STORAGE)? == "file" {
                growing.push(row);
            }
        }
        let total = growing
            .iter()
            .filter_map(|row| row.get(stream::BYTES).ok())
            .fold(0, u64::saturating_add);
        let (used, limit) = (
            seen.get(server::JS_STORAGE)?,
            seen.get(server::JS_MAX_STORAGE)?.max(0).unsigned_abs(),
        );
        at.measure(
            seen.subject(),
            Reading::bytes("file storage", used).limit("max_file_store", limit),
        );
        let Some(rise) = past.look(total, at.settings.millis(&WINDOW), at.context.time)? else {
            return Ok(Outcome::Ok);
        };
        let (left_ms, horizon) =
            (time_to_fill(limit.saturating_sub(used), rise), at.settings.millis(&HORIZON));
        if limit == 0 || left_ms > horizon {
            return Ok(Outcome::Ok);
        }
        growing.sort_by_key(|row| Reverse(row.get(stream::BYTES).ok()));
        let names: Vec<&str> = growing
            .iter()
            .take(3)
            .filter_map(|row| Some(row.text(stream::NAME)?.as_str()))
            .collect();
        let step = Phrase::from("set max_bytes or max_age on ")
            .names(&names)
            .text(", or add storage to ")
            .subject();
        let claim = Claim::new(Verb::BE, "running out of JetStream storage", step).run(Command::new("nats server report jetstream"))
.detail(format!("{} of {} used, full in about {}", bytes(used), bytes(limit), no_less_than(left_ms)))
.concluded("the streams without max_bytes have kept growing, and are assumed to go on at that rate");
        let severity = if left_ms < horizon / 10 { Severity::Critical } else { Severity::Warning };
        Bad::of(severity, claim)
            .since(rise.since)
            .detail("left_s", left_ms / 1000)
            .detail("streams", names)
            .into()
    }
}

fn time_to_fill(room: u64, rise: Rise) -> i64 {
    let millis =
        u128::from(room) * u128::from(rise.millis.unsigned_abs()) / u128::from(rise.to - rise.from);
    millis.try_into().unwrap_or(i64::MAX)
}
