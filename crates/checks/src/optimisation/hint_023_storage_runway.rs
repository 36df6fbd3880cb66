//! `HINT_023`: the JetStream storage of a server will soon be full.

use std::cmp::Reverse;

use nats_hindsight_model::assets::{StreamRole, effective};
use nats_hindsight_model::rows::tables::{JetStream, Server, Stream, jetstream, server, stream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Judged, ON_SERVER_STREAMS, Outcome, Rise, Rising, RowCheck, Seen, how_to_shrink, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb, millis_between};
use crate::words::{bytes, no_less_than};

pub(super) static CHECK: Check = Check {
    code: "HINT_023",
    slug: "storage-runway",
    title: "the JetStream storage of a server will soon be full",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&HORIZON, &WINDOW],
    scan: scan::<StorageRunway>().finds(Trouble::StorageGrowth),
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
    type Past = Growth;
    const COLUMNS: &'static [&'static Declared] = &[
        server::JETSTREAM.declared(),
        server::JS_STORAGE.declared(),
        server::JS_MAX_STORAGE.declared(),
        stream::NAME.declared(),
        stream::MAX_BYTES.declared(),
        stream::STORAGE.declared(),
        stream::BYTES.declared(),
        stream::MESSAGES.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_AGE.declared(),
        stream::FIRST_TS.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(seen: &Seen<'_, Server>, past: &mut Growth, at: &Judging<'_>) -> Judged {
        if !seen.has_jetstream()? {
            return Ok(Outcome::NotApplicable);
        }
        let mut growing = Vec::new();
        for (_, row) in seen.replicas()? {
            if row.get(stream::MAX_BYTES)? <= 0 && effective::storage(&row)? == "file" {
                growing.push(row);
            }
        }
        let (mut total, mut unlimited, mut headroom) = (0_u64, 0_u64, 0_u64);
        for row in &growing {
            let size = row.get(stream::BYTES).unwrap_or(0);
            total = total.saturating_add(size);
            match final_size(row) {
                Some(most) => headroom = headroom.saturating_add(most.saturating_sub(size)),
                None => unlimited = unlimited.saturating_add(size),
            }
        }
        let (used, limit) = (
            seen.get(server::JS_STORAGE)?,
            seen.get(server::JS_MAX_STORAGE)?.max(0).unsigned_abs(),
        );
        at.measure(
            seen.subject(),
            Reading::bytes("file storage", used).limit("max_file_store", limit),
        );
        let (window, now) = (at.settings.millis(&WINDOW), at.context.time);
        let unlimited = past.unlimited.look(unlimited, window, now);
        let Some(rise) = past.total.look(total, window, now)? else {
            return Ok(Outcome::Ok);
        };
        let (room, horizon) = (limit.saturating_sub(used), at.settings.millis(&HORIZON));
        let mut left_ms = time_to_fill(room, rise);
        if headroom < room {
            // Streams with a limit level off, so the others would have to fill the rest.
            let Some(rise) = unlimited? else { return Ok(Outcome::Ok) };
            left_ms = left_ms.max(time_to_fill(room - headroom, rise));
            growing.retain(|row| final_size(row).is_none());
        }
        if limit == 0 || left_ms > horizon {
            return Ok(Outcome::Ok);
        }
        growing.sort_by_key(|row| Reverse(row.get(stream::BYTES).ok()));
        let names: Vec<&str> = growing
            .iter()
            .take(3)
            .filter_map(|row| Some(row.text(stream::NAME)?.as_str()))
            .collect();
        let detail = format!(
            "{} of {} used, full in about {}",
            bytes(used),
            bytes(limit),
            no_less_than(left_ms)
        );
        let claim = claim(&names, &growing).detail(detail);
        let severity = if left_ms < horizon / 10 { Severity::Critical } else { Severity::Warning };
        Bad::of(severity, claim)
            .since(rise.since)
            .detail("left_s", left_ms / 1000)
            .detail("streams", names)
            .into()
    }
}

/// The size of the file streams without `max_bytes`, and of those among them that have no other limit either.
#[derive(Default, PartialEq)]
struct Growth {
    total: Rising,
    unlimited: Rising,
}

/// The size at which `max_msgs` or `max_age` will hold a stream, at its average message size and rate.
fn final_size(row: &Row<'_, Stream>) -> Option<u64> {
    let size = u128::from(row.get(stream::BYTES).ok()?);
    let scaled = |used: u64, most: u64| {
        let bytes = size * u128::from(most) / u128::from(used.max(1));
        (most > 0).then(|| u64::try_from(bytes).unwrap_or(u64::MAX))
    };
    let max_msgs = u64::try_from(row.get(stream::MAX_MSGS).ok()?).unwrap_or(0);

    let by_count = scaled(row.get(stream::MESSAGES).ok()?, max_msgs);
    let by_age = || {
        let now = row.above::<JetStream>().get(jetstream::NOW).ok()?;
        let age_ms = millis_between(row.get(stream::FIRST_TS).ok()?, now).unsigned_abs();
        scaled(age_ms, row.get(stream::MAX_AGE).ok()? / 1_000_000)
    };
    by_count.into_iter().chain(by_age()).min()
}

/// `names` are the largest streams, and `growing` begins with their rows.
fn claim(names: &[&str], growing: &[Row<'_, Stream>]) -> Claim {
    let step =
        Phrase::from("add storage to ").subject().text(", or limit the growth of ").names(names);
    let claim = Claim::new(Verb::BE, "running out of JetStream storage", step)
        .run(Command::new("nats server report jetstream"))
        .concluded("the streams have kept growing, and are assumed to go on at that rate up to their limits");
    if growing.iter().any(|row| row.get(stream::MAX_AGE).is_err()) {
        return claim.in_part("the streams have kept growing, but the input does not show whether max_age will stop that");
    }
    match names.first().zip(growing.first().map(StreamRole::of)) {
        Some((name, role)) => {
            claim.then(Phrase::from("to shrink ").name(name).text(": ").text(how_to_shrink(role)))
        }
        None => claim,
    }
}

fn time_to_fill(room: u64, rise: Rise) -> i64 {
    let millis =
        u128::from(room) * u128::from(rise.millis.unsigned_abs()) / u128::from(rise.to - rise.from);
    millis.try_into().unwrap_or(i64::MAX)
}
