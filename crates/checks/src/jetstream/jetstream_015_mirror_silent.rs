//! `JETSTREAM_015`: a mirror or a stream with sources hears nothing from its origin.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;
use serde_json::Value;

use crate::check::Check;
use crate::jetstream::origin::{self, Known, Origin};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_015",
    slug: "mirror-silent",
    title: "a mirror hears nothing from its origin",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&SILENT],
    scan: scan::<MirrorSilent>(),
    page: include_str!("jetstream_015_mirror_silent.md"),
    ..ON_STREAMS
};

static SILENT: Threshold = Threshold::seconds(
    "silent",
    300,
    "a mirror or source that heard nothing for so long is a finding",
);

struct MirrorSilent;

impl RowCheck for MirrorSilent {
    type Table = Stream;
    type Past = Known;
    const COLUMNS: &'static [&'static Declared] = origin::COLUMNS;

    fn judge(stream: &Seen<'_, Stream>, known: &mut Known, at: &Judging<'_>) -> Judged {
        let limit_ns = u64::try_from(at.settings.millis(&SILENT)).unwrap_or(0) * 1_000_000;
        silent(stream, known, (limit_ns, Severity::Warning))
    }
}

/// Judges whether a stream has heard from all that it copies from within this time.
pub(super) fn silent(
    stream: &Seen<'_, Stream>,
    known: &mut Known,
    (limit_ns, severity): (u64, Severity),
) -> Judged {
    let mut all = Origin::all(stream, known)?;
    if all.is_empty() {
        return Ok(Outcome::NotApplicable);
    }
    let is_unclear = all.iter().any(|origin| origin.silent_ns.is_none());
    all.retain(|origin| origin.silent_ns.is_some_and(|silent| silent >= limit_ns));
    let Some(worst) = all.iter().max_by_key(|origin| origin.silent_ns) else {
        return if is_unclear { Err(Reason::HistoryShort.into()) } else { Ok(Outcome::Ok) };
    };
    let long = match worst.silent_ns.unwrap_or(0) / 1_000_000_000 {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds => format!("{} min", seconds / 60),
    };
    let step = Phrase::from("check that ")
        .name(&worst.name)
        .text(" exists, has a leader, and can be reached from ")
        .subject();
    let claim = Claim::new(Verb::HAVE, "no contact with its origin", step)
        .detail(Phrase::default().name(&worst.name).text(&format!(", for {long}")));
    let names: Vec<&str> = all.iter().map(|origin| origin.name.as_str()).collect();
    let summary = format!("no word from {} for {long}; one is sent every second", names.join(", "));
    Bad::new(severity, worst.explains(stream, claim), summary)
        .columns(Vec::new())
        .detail("silent", all.iter().map(Origin::to_json).collect::<Vec<Value>>())
        .facts(all.into_iter().flat_map(|origin| origin.facts))
        .into()
}
