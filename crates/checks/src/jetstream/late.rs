//! Replicas of a stream that lag, or that their leader has not seen.

use nats_hindsight_model::rows::tables::{Peer as _, Stream, StreamPeer};
use serde_json::Value;
use smol_str::SmolStr;

use crate::kit::{Bad, Judged, Outcome, Seen, explained};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Verb};

/// A replica that is late.
pub(super) struct Late {
    /// Name of its server.
    pub(super) server: SmolStr,
    /// How late it is, to find the worst one.
    pub(super) by: u64,
    /// The same in words: `284 messages behind`.
    pub(super) words: String,
    /// Its row in the details.
    pub(super) row: Value,
    pub(super) facts: Vec<Fact>,
}

impl Late {
    /// Judges the late replicas of a stream. `state` is an adjective such as `lagging`, and `limit` names the
    /// threshold with its value.
    pub(super) fn judge(
        all: Vec<Self>,
        stream: &Seen<'_, Stream>,
        (severity, state, limit): (Severity, &str, &str),
    ) -> Judged {
        let Some(worst) = all.iter().max_by_key(|late| late.by) else { return Ok(Outcome::Ok) };
        let name = &worst.server;
        let mut names: Vec<SmolStr> = all.iter().map(|late| late.server.clone()).collect();
        names.sort();
        let (what, detail) = if names.len() == 1 {
            let article = if state.starts_with(['o', 'u']) { "an" } else { "a" };
            (format!("{article} {state} replica on "), Phrase::default())
        } else {
            (format!("{state} replicas on "), Phrase::default().name(name).text(" "))
        };
        let has = format!("the stream has {what}");
        let what = Phrase::from(what).names(&names);
        let search =
            |words: &str| Phrase::from(words).name(name).text(" for \"Catchup for stream\"");
        let (claim, afterwards) = if is_running(stream, name) {
            // A full server stops its replicas, and only more room helps them.
            let step = Phrase::from("check the JetStream storage and the disk of ").name(name);
            let claim = Claim::new(Verb::HAVE, what, step)
                .run(Command::new("nats server report jetstream").flag("--host", name))
                .then(search("search the log of "))
                .at_that_time();
            (claim, search("to find the cause, search the log of "))
        } else {
            let step = Phrase::from("bring ").name(name).text(" back online");
            let claim =
                Claim::new(Verb::HAVE, what, step).run(Command::new("nats stream info {stream}"));
            (claim, Phrase::from("to find the cause, read the log of ").name(name))
        };
        let claim =
            claim.detail(detail.text(&format!("{} ({limit})", worst.words))).afterwards(afterwards);
        let claim = explained(claim, stream, std::slice::from_ref(name));
        let words: Vec<String> =
            all.iter().map(|late| format!("{}, {}", late.server, late.words)).collect();
        let rows: Vec<Value> = all.iter().map(|late| late.row.clone()).collect();
        Bad::new(severity, claim, format!("{has}{} ({limit})", words.join(", and on ")))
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

/// Whether a server answered, or a paste shows that the leader has just heard from it.
fn is_running(stream: &Seen<'_, Stream>, server: &SmolStr) -> bool {
    const JUST_NOW_NS: u64 = 5_000_000_000;
    let mut peers = stream.row().into_iter().flat_map(|row| row.below::<StreamPeer>());
    let peer = peers.find(|peer| peer.text(StreamPeer::NAME) == Some(server));
    let is_heard = peer.is_some_and(|it| matches!(it.get(StreamPeer::ACTIVE), Ok(1..JUST_NOW_NS)));
    stream.attendance().answered(server)
        || (is_heard && stream.attendance().is_pasted(stream.subject()))
}
