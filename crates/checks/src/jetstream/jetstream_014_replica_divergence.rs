//! `JETSTREAM_014`: the replicas of a stream have diverged.

use std::collections::BTreeMap;

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::tables::{Peer, Stream, StreamPeer, stream};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_014",
    slug: "replica-divergence",
    title: "the replicas of a stream have diverged",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<ReplicaDivergence>().finds(Trouble::ReplicaDivergence).marks("replicas"),
    page: include_str!("jetstream_014_replica_divergence.md"),
    ..ON_STREAMS
};

/// Fewest deletes by which replicas of a work queue or interest stream differ. Fewer may be acks on their way.
const IN_FLIGHT: i128 = 5;

struct ReplicaDivergence;

/// The replicas that differ, each with how many more deletes it has than the leader.
type Different = BTreeMap<SmolStr, i128>;

/// Epochs in a row with the same difference that prove it while messages are being deleted.
const STEADY: u32 = 5;

/// How a follower differed from the leader.
#[derive(PartialEq)]
struct Difference {
    by: i128,
    /// The epochs in a row in which it differed by that much.
    epochs: u32,
    /// All messages that the leader had ever removed.
    removed: u64,
    is_proven: bool,
}

impl Difference {
    /// Replies are of different moments, and each replica expires messages with a TTL by its own timer. A difference
    /// therefore proves little while messages are being removed.
    fn after(before: Option<&Self>, by: i128, removed: u64, has_ttls: bool) -> Self {
        let Some(before) = before.filter(|before| before.by == by) else {
            return Self { by, epochs: 1, removed, is_proven: false };
        };
        let epochs = before.epochs.saturating_add(1);
        let is_steady = !has_ttls && epochs >= STEADY && by.abs() >= IN_FLIGHT;
        Self {
            by,
            epochs,
            removed,
            is_proven: before.is_proven || before.removed == removed || is_steady,
        }
    }
}

impl RowCheck for ReplicaDivergence {
    type Table = Stream;
    type Past = BTreeMap<SmolStr, Difference>;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::RETENTION.declared(),
        stream::FIRST_SEQ.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
        StreamPeer::CURRENT.declared(),
        stream::ALLOW_MSG_TTL.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, before: &mut Self::Past, _: &Judging<'_>) -> Judged {
        let leader = stream.row()?;
        if leader.below::<StreamPeer>().next().is_none() {
            return Ok(Outcome::NotApplicable);
        }
        let (now, hidden) = different(stream, &leader)?;
        // Other streams delete a message when a replica learns that it was read, so their differences come and go.
        let is_limited = !effective::removes_acknowledged(&leader)?;
        let has_ttls = leader.get(stream::ALLOW_MSG_TTL).unwrap_or(false);
        let removed = leader.get(stream::LAST_SEQ)?.saturating_sub(leader.get(stream::MESSAGES)?);
        let earlier = std::mem::take(before);
        for (name, by) in now.into_iter().filter(|(_, by)| is_limited || by.abs() >= IN_FLIGHT) {
            let difference = Difference::after(earlier.get(&name), by, removed, has_ttls);
            before.insert(name, difference);
        }
        let proven = before.iter().find(|(_, difference)| difference.is_proven);
        let Some(server) = proven.map(|(name, _)| name.clone()) else {
            let reason =
                if is_limited && !has_ttls { Reason::Contradiction } else { Reason::HistoryShort };
            let hidden = if before.is_empty() { hidden } else { Some(reason.into()) };
            return hidden.map_or(Ok(Outcome::Ok), Err);
        };
        let step = Phrase::from("compare the replicas of ")
            .subject()
            .text(" to find the one that is missing messages");
        let own = stream
            .of_server(&server)
            .and_then(|row| interior_deletes(&row.ok()?).ok())
            .unwrap_or(0);
        let (own, of_leader) = (
            quantity(own, "deleted message", "deleted messages"),
            number(interior_deletes(&leader)?),
        );
        let claim = Claim::new(Verb::HAVE, Phrase::from("a diverged replica on ").name(&server), step)
            .run(Command::new("nats server stream-check --stream={stream}"))
            .then("back up the stream, then rebuild the incomplete replica as `hindsight explain JETSTREAM_013` describes. Messages that only that replica has are lost")
            .detail(format!("{own} there, {of_leader} on the leader"))
            .afterwards(Phrase::from("to find the cause, search the log of ").name(&server).text(" for \"Catchup for stream\""))
.related(Relation::Implicated, [Subject::clone(stream.subject())]);
        let summary = format!(
            "the replica on {server} is current and has the leader's last sequence, but it has {own} where the leader has {of_leader}"
        );
        let columns = [stream::MESSAGES.declared(), stream::FIRST_SEQ.declared()];
        let servers: Vec<&str> = before.keys().map(SmolStr::as_str).collect();
        Bad::new(Severity::Warning, claim, summary)
            .detail("servers", servers)
            .facts(stream.facts_of(&server, &columns))
            .into()
    }
}

/// The followers that have the last message of the leader and lack others or have more, and why one
/// cannot be compared.
fn different(
    stream: &Seen<'_, Stream>,
    leader: &Row<'_, Stream>,
) -> Result<(Different, Option<Hidden>), Hidden> {
    let (last, deleted) = (leader.get(stream::LAST_SEQ)?, interior_deletes(leader)?);
    let (mut all, mut hidden) = (Different::new(), None);
    for peer in leader.below::<StreamPeer>() {
        let name = peer.get(StreamPeer::NAME)?;
        let Some(row) = stream.of_server(&name).transpose()? else {
            hidden = Some(stream.attendance().hidden_by(&name));
            continue;
        };
        let is_current = peer.get(StreamPeer::CURRENT)? && row.get(stream::LAST_SEQ)? == last;
        let by = i128::from(interior_deletes(&row)?) - i128::from(deleted);
        let is_comparable = !effective::removes_acknowledged(leader)?
            || row.get(stream::FIRST_SEQ)? == leader.get(stream::FIRST_SEQ)?;
        if is_current && is_comparable && by != 0 {
            all.insert(name, by);
        }
    }
    Ok((all, hidden))
}

/// How many messages between the first and the last one are missing. Each replica deletes the oldest
/// ones by its own clock, so their number alone differs all the time.
pub(crate) fn interior_deletes(row: &Row<'_, Stream>) -> Result<u64, Hidden> {
    let (first, last) = (row.get(stream::FIRST_SEQ)?, row.get(stream::LAST_SEQ)?);
    Ok(last.saturating_add(1).saturating_sub(first).saturating_sub(row.get(stream::MESSAGES)?))
}
