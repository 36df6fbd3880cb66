//! `HINT_017`: a stream has fewer members than `num_replicas`.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{Bad, Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, member_count, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "HINT_017",
    slug: "stream-under-replicated",
    title: "a stream has fewer members than its configured replicas",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SETTLE_AFTER],
    scan: scan::<StreamUnderReplicated>(),
    page: include_str!("hint_017_stream_under_replicated.md"),
    ..ON_STREAMS
};

static SETTLE_AFTER: Threshold = Threshold::seconds(
    "settle_after",
    300,
    "a stream that is being scaled or moved may lack members for this long",
);

struct StreamUnderReplicated;

impl RowCheck for StreamUnderReplicated {
    type Table = Stream;
    /// Since when members are missing, and whether that was reported.
    type Past = Option<(Timestamp, bool)>;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::REPLICAS.declared(),
        stream::LEADER.declared(),
        stream::MIGRATING.declared(),
        StreamPeer::NAME.declared(),
    ];
    const TOLD_BY: &'static [&'static str] = &["JETSTREAM_021"];

    fn judge(stream: &Seen<'_, Stream>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let leader = stream.row()?;
        let configured = leader.get(stream::REPLICAS)?;
        let count = member_count(&leader)?;
        if count >= configured {
            *past = None;
            return Ok(if configured < 2 { Outcome::NotApplicable } else { Outcome::Ok });
        }
        let (since, is_reported) = past.get_or_insert((at.context.time, false));
        let lasts = millis_between(*since, at.context.time) >= at.settings.millis(&SETTLE_AFTER);
        *is_reported |= lasts || !is_changing(stream, count, configured);
        if !*is_reported {
            return Err(Reason::FirstEpoch.into());
        }
        too_few(stream, &leader, count, configured)?.into()
    }
}

/// Whether the replies show a stream that is being created, scaled or moved: a server says so, servers disagree on
/// `num_replicas`, or one has a replica that the leader does not list yet.
fn is_changing(stream: &Seen<'_, Stream>, count: u64, configured: u64) -> bool {
    let (replicas, _) = stream.replicas();
    let differs = |row: &Row<'_, Stream>| {
        row.get(stream::MIGRATING).is_ok()
            || row.get(stream::REPLICAS).is_ok_and(|n| n != configured)
    };
    replicas.len() as u64 > count || replicas.iter().any(|(_, row)| differs(row))
}

fn too_few(
    stream: &Seen<'_, Stream>,
    leader: &Row<'_, Stream>,
    count: u64,
    configured: u64,
) -> Result<Bad, Hidden> {
    let mut members: Vec<SmolStr> = leader.get(stream::LEADER).into_iter().collect();
    let mut facts = Vec::new();
    for peer in leader.below::<StreamPeer>() {
        members.push(stream.name_of(&peer.get(StreamPeer::NAME)?));
        facts.extend(stream.facts(&peer, &[StreamPeer::NAME.declared()]));
    }
    members.sort();
    let step = Phrase::from(format!("make sure that {configured} servers can take a replica of "))
        .subject();
    let scale = format!(
        "scale it to the members that it has and back: `nats stream edit STREAM --replicas {count}`, then \
         `nats stream edit STREAM --replicas {configured}`"
    );
    let claim = Claim::new(Verb::HAVE, "fewer replicas than configured", step)
        .then(scale)
        .detail(format!("{count} of {configured}"));
    let summary = format!("num_replicas is {configured}, but its Raft group has only {count}");
    let members: Vec<&str> = members.iter().map(SmolStr::as_str).collect();
    Ok(Bad::new(Severity::Warning, claim, summary)
        .detail("members", members)
        .detail("missing", configured - count)
        .facts(facts))
}
