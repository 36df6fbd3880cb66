//! `JETSTREAM_015`: a mirror or sourcing stream has no contact with its source.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, Stream, jetstream, stream};
use serde_json::Value;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::origin::{self, Known, Origin};
use crate::kit::monitor::Key;
use crate::kit::{Bad, Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{
    Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between,
};
use crate::words::{no_less_than, quantity};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_015",
    slug: "mirror-silent",
    title: "a mirror or sourcing stream has no contact with its source",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&SILENT],
    scan: scan::<MirrorSilent>().finds(Trouble::Sourcing),
    page: include_str!("jetstream_015_mirror_silent.md"),
    ..ON_STREAMS
};

static SILENT: Threshold = Threshold::seconds(
    "silent",
    300,
    "time without a heartbeat from the source at which it is reported",
);

/// A new stream or leader has reached its origins after this time.
const CONNECTS_MS: i64 = 10_000;

/// Lag from which a pasted mirror or source is mentioned, although it is in contact.
const LARGE_LAG: u64 = 10_000;

struct MirrorSilent;

impl RowCheck for MirrorSilent {
    type Table = Stream;
    type Past = Known;
    const COLUMNS: &'static [&'static Declared] = origin::COLUMNS;

    fn judge(stream: &Seen<'_, Stream>, known: &mut Known, at: &Judging<'_>) -> Judged {
        let limit_ns = u64::try_from(at.settings.millis(&SILENT)).unwrap_or(0) * 1_000_000;
        match silent(stream, known, (limit_ns, None), at) {
            Ok(Outcome::Ok) if at.context.previous.is_none() => match unreachable(stream, known) {
                Some(suspicion) => Err(Hidden::from(Reason::FirstEpoch).suspecting(suspicion)),
                None => Ok(Outcome::Ok),
            },
            judged => judged.map_err(|hidden| hidden.suspecting(unreachable(stream, known))),
        }
    }
}

/// An origin with an error, or one that was never seen, although the input does not show that this lasts.
fn unreachable(stream: &Seen<'_, Stream>, known: &mut Known) -> Option<Suspicion> {
    let row = stream.row().ok()?;
    let began = row.get(stream::LEADER_SINCE).or_else(|_| row.get(stream::CREATED)).ok();
    let now = row.above::<JetStream>().get(jetstream::NOW).ok();
    let is_new = began
        .zip(now)
        .is_some_and(|(began, now)| (0..CONNECTS_MS).contains(&millis_between(began, now)));
    let is_suspect =
        |origin: &Origin| !origin.error.is_empty() || (origin.is_never_seen && !is_new);
    let all = Origin::all(stream, known).ok()?;
    let Some(origin) = all.iter().find(|origin| is_suspect(origin)) else {
        return far_behind(stream, &all);
    };
    let what = if origin.error.is_empty() {
        Phrase::from("never seen its source ").name(&origin.name)
    } else {
        Phrase::from("an error from its source ").name(&origin.name).text(": ").name(&origin.error)
    };
    let proof = "run `nats stream info` again in a few minutes, to see whether the source is still unreachable";
    Some(Suspicion::new(Verb::HAVE, what, proof))
}

/// Judges whether a stream has heard from all that it copies from within this time. It is critical if the time
/// comes from a key in its metadata.
pub(super) fn silent(
    stream: &Seen<'_, Stream>,
    known: &mut Known,
    (limit_ns, key): (u64, Option<&Key>),
    at: &Judging<'_>,
) -> Judged {
    let mut all = Origin::all(stream, known)?;
    if all.is_empty() {
        return Ok(Outcome::NotApplicable);
    }
    if let Some(longest) = all.iter().filter_map(|origin| origin.silent_ns).max() {
        let name = "time since the source was seen";
        let own = || Reading::nanoseconds(name, longest).limit("threshold", limit_ns);
        at.measure(
            stream.subject(),
            key.map_or_else(own, |key| key.reading(name, longest, limit_ns)),
        );
    }
    let is_unclear = all.iter().any(|origin| origin.silent_ns.is_none());
    all.retain(|origin| origin.silent_ns.is_some_and(|silent| silent >= limit_ns));
    let Some(worst) = all.iter().max_by_key(|origin| origin.silent_ns) else {
        return if is_unclear { Err(Reason::HistoryShort.into()) } else { Ok(Outcome::Ok) };
    };
    let time = |ns: u64| no_less_than(i64::try_from(ns / 1_000_000).unwrap_or(i64::MAX));
    let long = time(worst.silent_ns.unwrap_or(0));
    let limit =
        key.map_or_else(|| format!("threshold {}", time(limit_ns)), |key| key.set_to(limit_ns));
    let step = Phrase::from("check that stream ")
        .name(&worst.name)
        .text(" exists, has a leader and can be reached from ")
        .subject();
    let claim =
        Claim::new(Verb::HAVE, Phrase::from("no contact with its source ").name(&worst.name), step)
            .run(Command::new("nats stream report"))
            .detail(format!("not seen for {long} ({limit})"))
            .afterwards(
                Phrase::from("to find the cause, read what the server logs say about stream ")
                    .name(&worst.name),
            );
    let (severity, claim) = match key {
        Some(_) => (Severity::Critical, claim),
        None => (Severity::Warning, claim.same_as("JETSTREAM_018")),
    };
    let names: Vec<&str> = all.iter().map(|origin| origin.name.as_str()).collect();
    let error = if worst.error.is_empty() {
        String::new()
    } else {
        format!("; the server reports: {}", worst.error)
    };
    let summary = format!(
        "no message or heartbeat has arrived from {} for {long} ({limit}){error}",
        names.join(", ")
    );
    Bad::new(severity, worst.explains(stream, claim), summary)
        .columns(Vec::new())
        .detail("silent", all.iter().map(Origin::to_json).collect::<Vec<Value>>())
        .facts(all.into_iter().flat_map(|origin| origin.facts))
        .into()
}

fn far_behind(stream: &Seen<'_, Stream>, all: &[Origin]) -> Option<Suspicion> {
    let worst = all.iter().max_by_key(|origin| origin.behind)?;
    if worst.behind < LARGE_LAG || !stream.attendance().is_pasted(stream.subject()) {
        return None;
    }
    let behind = format!("{} behind its source ", quantity(worst.behind, "message", "messages"));
    let proof = "run `nats stream info` again in a minute, to see whether the lag shrinks";
    Some(Suspicion::new(Verb::BE, Phrase::from(behind).name(&worst.name), proof))
}
