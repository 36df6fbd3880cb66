//! `JETSTREAM_001`: a stream replica lags behind its leader.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{JetStream, Peer, Stream, StreamPeer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, Row};
use serde_json::json;
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::late::Late;
use crate::kit::{Hidden, Judged, ON_STREAMS, Outcome, RowCheck, Seen, YOUNG, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_001",
    slug: "stream-replica-lag",
    title: "a stream replica lags behind its leader",
    severity: Severity::Warning,
    category: "Consistency",
    thresholds: &[&MIN_BEHIND, &SHARE, &YOUNG],
    scan: scan::<StreamReplicaLag>().finds(Trouble::ReplicaLag).marks("replicas"),
    page: include_str!("jetstream_001_stream_replica_lag.md"),
    ..ON_STREAMS
};

static MIN_BEHIND: Threshold =
    Threshold::count("min_behind", 100, "smallest lag in messages that is reported");

static SHARE: Threshold = Threshold::percent(
    "share",
    10,
    "smallest lag that is reported, as a share of the stream's messages",
);

/// Stands in for the messages of a stream of which only the cluster section was pasted.
const ASSUMED_MESSAGES: u64 = 100_000;

struct StreamReplicaLag;

impl RowCheck for StreamReplicaLag {
    type Table = Stream;
    type Past = Past;
    const TOLD_BY: &'static [&'static str] = &["HINT_005"];
    const COLUMNS: &'static [&'static Declared] = &[
        stream::LAST_SEQ.declared(),
        stream::FIRST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::FIRST_TS.declared(),
        stream::LAST_TS.declared(),
        StreamPeer::NAME.declared(),
        StreamPeer::CURRENT.declared(),
        StreamPeer::LAG.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let leader = stream.row()?;
        past.members.update(&stream.context().members, at.context.time);
        let messages = match leader.get(stream::MESSAGES) {
            Err(_) if stream.attendance().is_pasted(stream.subject()) => ASSUMED_MESSAGES,
            messages => messages?,
        };
        let share = u128::from(messages) * u128::from(at.settings.count(&SHARE)) / 100;
        let share = u64::try_from(share).unwrap_or(u64::MAX);
        let most =
            share.max(at.settings.count(&MIN_BEHIND)).max(past.in_flight(&leader, at)).max(1);
        let (mut late, mut hidden, mut peers) = (Vec::new(), None, 0);
        let mut highest = 0;
        for peer in leader.below::<StreamPeer>() {
            peers += 1;
            let Ok(server) = peer.get(StreamPeer::NAME) else {
                hidden = hidden.or(Some(Reason::FieldUnseen.into()));
                continue;
            };
            let row = stream.of_server(&server).transpose()?;
            let behind = if let Some(row) = row {
                messages_behind(&leader, &peer, &row)?
            } else {
                // The leader counts entries. Nearly all hold a message, and some hold thousands.
                hidden = hidden.or_else(|| Some(stream.attendance().hidden_by(&server)));
                // A paste may show the lag of one replica and not that of another.
                let Ok(lag) = peer.get(StreamPeer::LAG) else {
                    hidden = Some(Reason::FieldUnseen.into());
                    continue;
                };
                lag
            };
            highest = highest.max(behind);
            let is_current =
                peer.get(StreamPeer::CURRENT).or_else(|missing| row.map(|_| false).ok_or(missing));
            if behind >= most && !is_current? {
                late.push(late_by(behind, &peer, server, stream)?);
            }
        }
        if peers == 0 {
            // A paste without the state may lack the cluster section too.
            leader.get(stream::MESSAGES)?;
            return Ok(Outcome::NotApplicable);
        }
        if hidden.is_none() || highest > 0 {
            let lag = Reading::count("replica lag in messages", highest);
            at.measure(stream.subject(), lag.limit("threshold", most));
        }
        let is_passing = Late::are_excused(&late, stream, at)
            || late.iter().all(|one| past.members.is_new(&one.server, at));
        match hidden {
            Some(hidden) if late.is_empty() => Err(hidden.suspecting(outdated(stream, at))),
            _ if late.is_empty() => Ok(Outcome::Ok),
            _ => {
                let severity = if is_passing { Severity::Info } else { Severity::Warning };
                let limit = format!("threshold {}", number(most));
                Late::judge(late, stream, (severity, "lagging", &limit))
                    .map(|outcome| outcome.same_as("JETSTREAM_022"))
            }
        }
    }
}

/// Without `current`, a difference may only be the time between two rows, so it counts as far as `lag` confirms it.
fn messages_behind(
    leader: &Row<'_, Stream>,
    peer: &Row<'_, StreamPeer>,
    replica: &Row<'_, Stream>,
) -> Result<u64, Hidden> {
    let behind = leader.get(stream::LAST_SEQ)?.saturating_sub(replica.get(stream::LAST_SEQ)?);
    if behind == 0 || peer.get(StreamPeer::CURRENT).is_ok() {
        return Ok(behind);
    }
    Ok(behind.min(peer.get(StreamPeer::LAG)?))
}

#[derive(Default, PartialEq)]
struct Past {
    members: Members,
    /// The last sequence at the last look, if the row has no times of messages.
    last: Option<(u64, Timestamp)>,
}

impl Past {
    /// The messages of two seconds, by their times or else by the rate since the last look.
    fn in_flight(&mut self, leader: &Row<'_, Stream>, at: &Judging<'_>) -> u64 {
        let (Err(_), Ok(last)) = (leader.get(stream::LAST_TS), leader.get(stream::LAST_SEQ)) else {
            return in_flight(leader);
        };
        self.last
            .replace((last, at.context.time))
            .and_then(|(before, then)| {
                last.saturating_sub(before)
                    .saturating_mul(2000)
                    .checked_div(millis_between(then, at.context.time).unsigned_abs())
            })
            .unwrap_or(0)
    }
}

/// The replica that a paste shows furthest behind, although by too small a share of the stream for a finding.
fn outdated(stream: &Seen<'_, Stream>, at: &Judging<'_>) -> Option<Suspicion> {
    if !stream.attendance().is_pasted(stream.subject()) {
        return None;
    }
    let peers = stream.row().ok()?.below::<StreamPeer>();
    let (lag, server) = peers
        .filter(|peer| matches!(peer.get(StreamPeer::CURRENT), Ok(false)))
        .filter_map(|peer| peer.get(StreamPeer::LAG).ok().zip(peer.get(StreamPeer::NAME).ok()))
        .max()?;
    let behind = format!(", {} behind", quantity(lag, "operation", "operations"));
    let what = Phrase::from("a lagging replica on ").name(&server).text(&behind);
    let proof = "run `nats stream info` again in a minute, to see whether the lag shrinks";
    (lag >= at.settings.count(&MIN_BEHIND)).then(|| Suspicion::new(Verb::HAVE, what, proof))
}

/// The servers of a stream, each with the time at which it was added, if that was recorded.
#[derive(Default, PartialEq)]
struct Members(BTreeMap<SmolStr, Option<Timestamp>>);

impl Members {
    fn update(&mut self, names: &[SmolStr], now: Timestamp) {
        if self.0.keys().eq(names) {
            return;
        }
        let added = if self.0.is_empty() { None } else { Some(now) };
        self.0.retain(|name, _| names.contains(name));
        for name in names {
            self.0.entry(name.clone()).or_insert(added);
        }
    }

    /// A new replica has to copy the whole stream first.
    fn is_new(&self, server: &str, at: &Judging<'_>) -> bool {
        let added = self.0.get(server).copied().flatten();
        added.is_some_and(|added| {
            millis_between(added, at.context.time) < at.settings.millis(&YOUNG)
        })
    }
}

fn late_by(
    behind: u64,
    peer: &Row<'_, StreamPeer>,
    server: SmolStr,
    stream: &Seen<'_, Stream>,
) -> Result<Late, Hidden> {
    let last = [stream::LAST_SEQ.declared()];
    let leader = stream.facts(&stream.row()?, &last);
    let own = stream.facts_of(&server, &last);
    // The leader alone does not know how many messages are in the entries that a replica lacks.
    let (least, of_peer) = if own.is_empty() {
        ("at least ", &[StreamPeer::LAG.declared(), StreamPeer::CURRENT.declared()][..])
    } else {
        ("", &[StreamPeer::CURRENT.declared()][..])
    };
    let told = stream.facts(peer, of_peer);
    Ok(Late {
        row: json!({ "server": server, "behind": behind, "lag": peer.get(StreamPeer::LAG)? }),
        server,
        by: behind,
        words: format!("{least}{} behind", quantity(behind, "message", "messages")),
        facts: leader.into_iter().chain(own).chain(told).collect(),
    })
}

/// The messages of two seconds, if the stream is in use at this moment.
fn in_flight(leader: &Row<'_, Stream>) -> u64 {
    let whole: Row<'_, JetStream> = leader.above();
    let times =
        (leader.get(stream::FIRST_TS), leader.get(stream::LAST_TS), whole.get(jetstream::NOW));
    let (Ok(first), Ok(last), Ok(now)) = times else { return 0 };
    let (Ok(from), Ok(to)) = (leader.get(stream::FIRST_SEQ), leader.get(stream::LAST_SEQ)) else {
        return 0;
    };
    let lasted = u64::try_from(millis_between(first, last)).unwrap_or(0).max(1);
    if millis_between(last, now) > 2000 {
        0
    } else {
        to.saturating_sub(from).saturating_mul(2000) / lasted
    }
}
