//! `JETSTREAM_017`: a mirror or a stream with sources is further behind than its owner allows.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;
use serde_json::Value;

use crate::check::Check;
use crate::jetstream::origin::{self, Known, Origin};
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_017",
    slug: "mirror-lag-critical",
    title: "a mirror is further behind than its owner allows",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<Watched<MirrorLag>>(),
    page: include_str!("jetstream_017_mirror_lag_critical.md"),
    ..ON_STREAMS
};

struct MirrorLag;

impl Watch for MirrorLag {
    type Of = Stream;
    type Past = Known;
    const KEY: &'static Key = &monitor::LAG;
    const COLUMNS: &'static [&'static Declared] = origin::COLUMNS;

    fn judge(stream: &Seen<'_, Stream>, most: u64, known: &mut Known, _: &Judging<'_>) -> Judged {
        let mut all = Origin::all(stream, known)?;
        if all.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let is_unclear = all.iter().any(|origin| origin.may_have_more);
        all.retain(|origin| origin.behind >= most);
        let Some(worst) = all.iter().max_by_key(|origin| origin.behind) else {
            return if is_unclear { Err(Reason::NotSeen.into()) } else { Ok(Outcome::Ok) };
        };
        let own = || Subject::clone(stream.subject());
        let step =
            Phrase::from("check the limits of ").subject().text(", and its link to the origin");
        let detail = format!(", by {} messages", worst.behind);
        let claim = Claim::new(Verb::BE, "too far behind its origin", step)
            .detail(Phrase::default().name(&worst.name).text(&detail))
            .explained_by("JETSTREAM_003", own())
            .explained_by("JETSTREAM_010", own());
        let summary = format!(
            "{} messages of {} are missing; its owner allows {most}",
            worst.behind, worst.name
        );
        Bad::new(Severity::Critical, worst.explains(stream, claim), summary)
            .columns(Vec::new())
            .detail("behind", all.iter().map(Origin::to_json).collect::<Vec<Value>>())
            .detail("allowed", most)
            .facts(all.into_iter().flat_map(|origin| origin.facts))
            .into()
    }
}
