//! `HINT_017`: a stream has fewer replicas than `num_replicas`.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, member_count, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "HINT_017",
    slug: "stream-under-replicated",
    title: "a stream has fewer replicas than num_replicas",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&SETTLE_AFTER],
    scan: scan::<StreamUnderReplicated>().finds(Trouble::ReplicaCount).marks("replicas"),
    page: include_str!("hint_017_stream_under_replicated.md"),
    ..ON_STREAMS
};

static SETTLE_AFTER: Threshold = Threshold::seconds(
    "settle_after",
    300,
    "time for which a stream that is being scaled or moved may lack replicas",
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
        if configured > 1 {
            at.measure(
                stream.subject(),
                Reading::count("replicas", count).limit("num_replicas", configured),
            );
        }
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
    let step = Phrase::from(format!(
        "make sure that {configured} servers are online and have room for a replica of "
    ))
    .subject();
    let scale = |to: u64| {
        Command::new("nats stream edit {stream}").flag("--replicas", &to.to_string()).changing()
    };
    let claim = Claim::new(Verb::HAVE, "fewer replicas than configured", step)
        .run(Command::new("nats server report jetstream"))
        .then(format!("set num_replicas to the actual number, {count}. This needs a meta leader, and removes no replica"))
        .run(scale(count))
        .then(format!("set num_replicas back to {configured}. The meta leader assigns new peers, which copy the whole stream"))
        .run(scale(configured))
        .detail(format!("{count} of {configured} (num_replicas)"))
        .afterwards(Phrase::from("to find the cause, check who removed a peer of ").subject());
    let summary = format!(
        "num_replicas is {configured}, but the Raft group of the stream has only {}",
        quantity(count, "peer", "peers")
    );
    let members: Vec<&str> = members.iter().map(SmolStr::as_str).collect();
    Ok(Bad::new(Severity::Warning, claim, summary)
        .detail("members", members)
        .detail("missing", configured - count)
        .facts(facts))
}
