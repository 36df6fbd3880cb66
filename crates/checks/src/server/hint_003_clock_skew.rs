//! `HINT_003`: a server's clock is skewed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::epoch::Sighting;
use serde_json::json;

use crate::check::{Check, Scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects::{seat_of, silent_servers};
use crate::verdict::{
    Citation, Claim, Command, FindingDraft, Judging, Phrase, Reading, Reason, Verb,
};
use crate::words::{duration_ms, no_less_than};

pub(super) static CHECK: Check = Check {
    code: "HINT_003",
    slug: "clock-skew",
    title: "a server's clock is skewed",
    severity: Severity::Warning,
    category: "Consistency",
    subject: "server",
    required: &[SERVER_ENDPOINTS],
    enriching: &[],
    thresholds: &[&MAX_SKEW],
    scan: Scan::Epoch(scan),
    page: include_str!("hint_003_clock_skew.md"),
};

static MAX_SKEW: Threshold = Threshold::seconds(
    "max_skew",
    2,
    "clock skew that is tolerated, beyond the RTT of the request",
);

/// How far a clock is off, according to one reply.
struct Skew<'a> {
    skew_us: i64,
    sighting: &'a Sighting,
}

fn scan(view: &View<'_>, out: &mut Judging<'_>) {
    let census = view.census();
    let mut sightings: BTreeMap<&str, Vec<&Sighting>> = BTreeMap::new();
    for sighting in view.sightings() {
        sightings.entry(&sighting.server.id).or_default().push(sighting);
    }
    let mut readings: BTreeMap<Subject, Result<Skew<'_>, Reason>> = BTreeMap::new();
    for (id, process) in &census.servers {
        let subject = seat_of(id, process);
        let tightest = tightest(view, sightings.get(id.as_str()).map_or(&[], Vec::as_slice));
        let worst = readings.entry(subject).or_insert(Err(Reason::ClockUnseen));
        // Two sites with the same names share a subject. The worse clock counts.
        let worse = match (&*worst, &tightest) {
            (Ok(worst), Ok(tightest)) => tightest.skew_us.abs() > worst.skew_us.abs(),
            (Ok(_), Err(_)) => false,
            (Err(_), _) => true,
        };
        if worse {
            *worst = tightest;
        }
    }
    for subject in silent_servers(view, &census) {
        if !readings.contains_key(&subject) {
            out.unknown(subject, Reason::ServerSilent, Vec::new());
        }
    }
    for (subject, reading) in readings {
        let subject = Arc::new(subject);
        if let Ok(reading) = &reading {
            let skew_ns = reading.skew_us.unsigned_abs().saturating_mul(1_000);
            let most_ns = out.settings.millis(&MAX_SKEW).unsigned_abs().saturating_mul(1_000_000);
            out.measure(
                &subject,
                Reading::nanoseconds("clock skew", skew_ns).limit("threshold", most_ns),
            );
        }
        match reading {
            Err(reason) => out.unknown(subject, reason, Vec::new()),
            Ok(reading) if reading.skew_us.abs() / 1000 > out.settings.millis(&MAX_SKEW) => {
                out.finding(subject, draft(&reading, out.settings.millis(&MAX_SKEW)));
            }
            Ok(_) => out.ok(subject, []),
        }
    }
}

/// The reading with the smallest skew, or why there is no reading.
fn tightest<'a>(view: &View<'_>, sightings: &[&'a Sighting]) -> Result<Skew<'a>, Reason> {
    let readings = sightings.iter().filter_map(|sighting| reading(view, sighting));
    let tightest =
        readings.min_by_key(|reading| (reading.skew_us.abs(), reading.sighting.arrival_us));
    let has_clock = sightings.iter().any(|sighting| sighting.server.now.is_some());
    tightest.ok_or(if has_clock { Reason::ClockUntimed } else { Reason::ClockUnseen })
}

/// The server read its clock between the request and the arrival of the reply. What lies outside of
/// this span is skew, positive if the server is ahead.
fn reading<'a>(view: &View<'_>, sighting: &'a Sighting) -> Option<Skew<'a>> {
    let now_us = sighting.server.now?.as_microsecond();
    let start_us = view.time().as_microsecond();
    let arrived_us = start_us.checked_add(i64::try_from(sighting.arrival_us).ok()?)?;
    let asked_us = arrived_us.checked_sub(i64::try_from(sighting.rtt_us?).ok()?)?;
    let ahead = now_us.saturating_sub(arrived_us).max(0);
    let behind = asked_us.saturating_sub(now_us).max(0);
    Some(Skew { skew_us: ahead - behind, sighting })
}

fn claim(skew: &str) -> Claim {
    let check = Phrase::from("check time synchronization (NTP) on ")
        .subject()
        .text(" and on the host that made the recording");
    Claim::new(Verb::HAVE, "clock skew", check)
        .run(Command::new("nats server request variables --name={server}"))
        .detail(skew)
        .afterwards(Phrase::from("to find the cause, read the NTP log on the host of ").subject())
}

fn draft(reading: &Skew<'_>, threshold_ms: i64) -> FindingDraft {
    let skew_ms = reading.skew_us / 1000;
    let direction = if skew_ms > 0 { "ahead of" } else { "behind" };
    let (size, threshold) = (no_less_than(skew_ms.abs()), duration_ms(threshold_ms));
    let skew = format!("at least {size} {direction} the collector (threshold {threshold})");
    let name = reading.sighting.server.name.as_deref().unwrap_or(&reading.sighting.server.id);
    let now = reading.sighting.server.now.map(|now| now.to_string());
    let path = if reading.sighting.url.is_some() { "now" } else { "server.time" };
    let reply = Citation::reply(reading.sighting.endpoint.clone(), name);
    FindingDraft {
        severity: Severity::Warning,
        claim: claim(&skew),
        summary: format!(
            "the server's clock is at least {} ms {direction} the collector's clock",
            skew_ms.abs()
        ),
        key_fields: BTreeMap::from([("direction", direction.into())]),
        details: json!({ "skew_ms": skew_ms, "rtt_us": reading.sighting.rtt_us }),
        evidence: vec![reply.fact("clock", now, path)],
        members: BTreeSet::new(),
    }
}
