//! `JETSTREAM_017`: a mirror or sourcing stream has reached its lag-critical threshold.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;
use serde_json::Value;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::jetstream::origin::{self, Known, Origin};
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_017",
    slug: "mirror-lag-critical",
    title: "a mirror or sourcing stream has reached its lag-critical threshold",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<Watched<MirrorLag>>().finds(Trouble::Sourcing),
    page: include_str!("jetstream_017_mirror_lag_critical.md"),
    ..ON_STREAMS
};

struct MirrorLag;

impl Watch for MirrorLag {
    type Of = Stream;
    type Past = Known;
    const KEY: &'static Key = &monitor::LAG;
    const COLUMNS: &'static [&'static Declared] = origin::COLUMNS;

    fn judge(stream: &Seen<'_, Stream>, most: u64, known: &mut Known, at: &Judging<'_>) -> Judged {
        let mut all = Origin::all(stream, known)?;
        if all.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let is_unclear = all.iter().any(|origin| origin.may_have_more);
        let highest = all.iter().map(|origin| origin.behind).max().unwrap_or(0);
        at.measure(stream.subject(), Self::KEY.reading("lag behind the source", highest, most));
        all.retain(|origin| origin.behind >= most);
        let Some(worst) = all.iter().max_by_key(|origin| origin.behind) else {
            return if is_unclear { Err(Reason::NotSeen.into()) } else { Ok(Outcome::Ok) };
        };
        let own = || Subject::clone(stream.subject());
        let step = Phrase::from("check the limits of ")
            .subject()
            .text(" and the connection to stream ")
            .name(&worst.name);
        let (behind, set) = (quantity(worst.behind, "message", "messages"), Self::KEY.set_to(most));
        let lags = Verb::state("lags", "lag", "lagged");
        let claim = Claim::new(lags, Phrase::from("behind its source ").name(&worst.name), step)
            .run(Command::new("nats stream info {stream}"))
            .detail(format!("{behind} ({set})"))
            .afterwards(
                Phrase::from(
                    "to find the cause, check for a burst of messages or an outage of stream ",
                )
                .name(&worst.name),
            )
            .related(Relation::LimitedBy, [own()]);
        let summary = format!("the stream is {behind} behind {}, and {set}", worst.name);
        Bad::new(Severity::Critical, worst.explains(stream, claim), summary)
            .columns(Vec::new())
            .detail("behind", all.iter().map(Origin::to_json).collect::<Vec<Value>>())
            .detail("allowed", most)
            .facts(all.into_iter().flat_map(|origin| origin.facts))
            .into()
    }
}
