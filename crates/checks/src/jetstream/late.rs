//! Replicas of a stream that are late.

use nats_hindsight_model::rows::tables::Stream;
use serde_json::Value;
use smol_str::SmolStr;

use crate::kit::{Bad, Judged, Outcome, Seen};
use crate::report::Severity;
use crate::verdict::{Claim, Fact, Judging, Phrase, Verb};

/// A replica that is late.
pub(super) struct Late {
    /// Name of its server.
    pub(super) server: SmolStr,
    /// How late it is, to find the worst one.
    pub(super) by: u64,
    /// The same in words, after the name of its server.
    pub(super) words: String,
    /// Its row in the details.
    pub(super) row: Value,
    pub(super) facts: Vec<Fact>,
}

impl Late {
    /// Judges the late replicas of a stream: `what` it has, and how severe that is.
    pub(super) fn judge(
        all: Vec<Self>,
        stream: &Seen<'_, Stream>,
        (severity, what): (Severity, &'static str),
    ) -> Judged {
        let Some(worst) = all.iter().max_by_key(|late| late.by) else { return Ok(Outcome::Ok) };
        let (name, attendance) = (&worst.server, stream.attendance());
        let seat = || attendance.seat(name);
        let (step, causes): (Phrase, &[&'static str]) = if attendance.answered(name) {
            // A full server stops its replicas, and only more room helps them.
            let step = Phrase::from("look at the disk and the log of ").name(name);
            (step, &["JETSTREAM_016", "JETSTREAM_007"])
        } else {
            (Phrase::from("bring ").name(name).text(" back"), &["HINT_001"])
        };
        let claim = Claim::new(Verb::HAVE, what, step)
            .detail(Phrase::from("on ").name(name).text(&format!(", {}", worst.words)));
        let claim = causes.iter().fold(claim, |claim, code| claim.explained_by(code, seat()));
        let words: Vec<String> =
            all.iter().map(|late| format!("{} {}", late.server, late.words)).collect();
        let rows: Vec<Value> = all.iter().map(|late| late.row.clone()).collect();
        Bad::new(severity, claim, format!("{what}: {}", words.join("; ")))
            .columns(Vec::new())
            .detail("replicas", rows)
            .facts(all.into_iter().flat_map(|late| late.facts))
            .into()
    }

    /// Whether all of them are on servers that started a moment ago, or that left in lame duck mode.
    pub(super) fn are_excused(all: &[Self], stream: &Seen<'_, Stream>, at: &Judging<'_>) -> bool {
        all.iter().all(|late| stream.is_excused(&late.server, at))
    }
}
