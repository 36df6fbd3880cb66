//! `HINT_009`: a stream lost its most recent messages.

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::jetstream::origin::has_foreign_sequence;
use crate::kit::{
    Bad, Hidden, Identity, Judged, ON_STREAMS, Outcome, RowCheck, Seen, member_count, scan,
};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "HINT_009",
    slug: "stream-went-back",
    title: "a stream lost its most recent messages",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<StreamWentBack>().finds(Trouble::MessagesLost).marks("messages"),
    page: include_str!("hint_009_stream_went_back.md"),
    ..ON_STREAMS
};

struct StreamWentBack;

/// The highest last sequence of a stream.
#[derive(PartialEq)]
struct Highest {
    sequence: u64,
    /// Which stream it was. Servers before 2.9.7 do not report that.
    identity: Option<Identity>,
    /// Its Raft group, which is new for a recreated stream. It stands in where the row has no configuration.
    group: Option<SmolStr>,
    /// The process that had it, if the stream is on one server.
    process: Option<SmolStr>,
}

impl RowCheck for StreamWentBack {
    type Table = Stream;
    type Past = Option<Highest>;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::CREATED.declared(),
        stream::RAFT_GROUP.declared(),
        stream::FIRST_SEQ.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::STORAGE.declared(),
        stream::REPLICAS.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, highest: &mut Option<Highest>, at: &Judging<'_>) -> Judged {
        if has_foreign_sequence(&stream.row()?)? {
            return Ok(Outcome::NotApplicable);
        }
        let (identity, last) = (Identity::of(&stream.row()?).ok(), stream.get(stream::LAST_SEQ)?);
        at.measure(stream.subject(), Reading::count("last sequence", last));
        let server = only_server(stream);
        let process = server.and_then(|server| stream.attendance().process(server)).cloned();
        let is_bare = identity.is_none() && stream.get(stream::REPLICAS).is_err();
        let group = stream
            .get(stream::LEADER)
            .and(stream.get(stream::RAFT_GROUP))
            .ok()
            .filter(|it| is_bare && !it.is_empty());
        // A server that has just restarted reports its own old state, until it has joined the group again.
        if is_bare && group.is_none() && highest.as_ref().is_some_and(|it| it.group.is_some()) {
            return Err(Reason::Settling.into());
        }
        let now = Highest { sequence: last, identity, group, process };
        let is_first = highest.is_none();
        // Another stream of the same name begins at 0.
        let is_same = |before: &Highest| {
            let by_group = before.group.as_ref().zip(now.group.as_ref()).map(|(of, now)| of == now);
            before
                .identity
                .as_ref()
                .zip(now.identity.as_ref())
                .map(|(of, now)| of.is_same(now))
                .or(by_group)
        };
        let before = highest
            .take()
            .filter(|before| before.sequence > last && is_same(before) != Some(false));
        let Some(before) = before else {
            *highest = Some(now);
            return if is_first { Err(Reason::FirstEpoch.into()) } else { Ok(Outcome::Ok) };
        };
        let has_restarted =
            before.process.as_ref().zip(now.process.as_ref()).is_some_and(|(was, is)| was != is);
        if is_same(&before).is_none() {
            let what =
                format!("gone back from sequence {} to {}", number(before.sequence), number(last));
            let proof = "`nats stream info` shows when the stream was created, and so whether it was recreated or lost messages";
            // Across a restart, a loss is likelier than a deletion, so the suspicion stands.
            *highest = Some(if is_bare && has_restarted { before } else { now });
            let suspicion = Suspicion::new(Verb::HAVE, what, proof);
            return Err(Hidden::from(Reason::FieldUnseen).suspecting(suspicion));
        }

        let sequence = before.sequence;
        *highest = Some(Highest { identity: now.identity, ..before });
        lost(stream, (sequence, last), server.filter(|_| has_restarted))?.into()
    }
}

fn replicas(stream: &Seen<'_, Stream>) -> Result<u64, Hidden> {
    stream.get(stream::REPLICAS).or_else(|_| member_count(&stream.row()?))
}

/// The server of a stream that has one replica.
fn only_server<'a>(stream: &Seen<'a, Stream>) -> Option<&'a SmolStr> {
    match stream.context().told.as_slice() {
        [only] if replicas(stream).is_ok_and(|replicas| replicas < 2) => Some(only.server()),
        _ => None,
    }
}

/// The finding. `restarted` is the only server of the stream, if another process runs there now.
fn lost(
    stream: &Seen<'_, Stream>,
    (before, last): (u64, u64),
    restarted: Option<&SmolStr>,
) -> Result<Bad, Hidden> {
    let in_memory = effective::storage(&stream.row()?)? == "memory";
    let is_expected = in_memory && replicas(stream)? < 2;
    let step = if is_expected {
        Phrase::from("if the messages of ")
            .subject()
            .text(" must survive a restart, use file storage or 3 replicas")
    } else if in_memory {
        Phrase::from("check whether all servers of ")
            .subject()
            .text(" were down at once, which empties memory storage")
    } else {
        Phrase::from("check that store_dir is on a persistent volume on the servers of ").subject()
    };
    let logs = || match restarted {
        Some(server) => Phrase::from("to find the cause, read the log of ").name(server),
        None => {
            "to find the cause, search the server logs for \"Starting restore for stream\"".into()
        }
    };
    let (from, to, lost) = (number(before), number(last), before - last);
    let mut claim = Claim::new(Verb::state("lost", "lost", "lost"), "messages", step)
        .run(Command::new("nats stream info {stream}"))
        .then(
            Phrase::from("check whether consumers of ")
                .subject()
                .text(" are ahead of the last sequence"),
        )
        .run(Command::new("nats consumer report {stream}"))
        .detail(format!("last sequence fell from {from} to {to}"))
        .afterwards(logs());
    if let Some(seat) = restarted.map(|server| stream.attendance().seat(server)) {
        claim = claim.related(Relation::RunsOn, [seat.clone()]);
    }
    let summary = format!(
        "the last sequence fell from {from} to {to}, so the stream lost at least {}",
        quantity(lost, "message", "messages")
    );
    let bad = Bad::new(Severity::Critical, claim, summary)
        .detail("before", before)
        .detail("lost_at_least", lost);
    Ok(if is_expected { bad.milder() } else { bad })
}
