//! Stores that are full or damaged.

use nats_hindsight_model::logs::{Burst, Kind, Scene, Server};

use super::kit::{
    asset_in_words, error, first, happened, is_leaving, is_raft_group, read_before, repeated, seat,
};
use crate::kit::Storage;
use crate::report::Severity;
use crate::subjects::account;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};
use crate::words::{number, quantity};

fn full(scene: &Scene, is_memory: bool, out: &mut Hearing<'_>) {
    for (server, burst) in scene
        .bursts(Kind::ServerFull)
        .into_iter()
        .filter(|it| (it.1.class == "memory") == is_memory)
    {
        let limit = match burst.class.as_str() {
            "memory" => "max_memory_store",
            "file" => "max_file_store",
            _ => "max_file_store or max_memory_store",
        };
        let step = Phrase::from("check whether the largest streams on ")
            .subject()
            .text(" can be limited or purged, which deletes messages");
        let storage = if is_memory { Storage::Memory } else { Storage::File };
        let version = server.runs.last().and_then(|run| run.banner.version.as_deref());
        let claim = Claim::new(Verb::state("rejects", "reject", "rejected"), "messages", step)
            .then(storage.raise_limit(version))
            .detail(format!("its JetStream storage reached {limit}"))
            .afterwards(
                Phrase::from("find out which streams had filled the storage of ").subject(),
            );
        out.tell(repeated((server, burst), seat(server), ("full", Severity::Critical), claim));
    }
}

/// `JETSTREAM_016`. Servers before 2.12 do not say which storage is full, and nearly always it is this one.
pub(crate) fn file_full(scene: &Scene, out: &mut Hearing<'_>) {
    full(scene, false, out);
}

/// `JETSTREAM_007`.
pub(crate) fn memory_full(scene: &Scene, out: &mut Hearing<'_>) {
    full(scene, true, out);
}

/// `OPT_ACCT_001`.
pub(crate) fn quota_full(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::AccountFull) {
        let step = Phrase::from("raise the quota of ")
            .subject()
            .text(", or limit its largest streams, which deletes messages");
        let claim = Claim::new(Verb::BE, "at its JetStream storage quota", step)
            .detail("messages are rejected")
            .afterwards(Phrase::from("find out which streams had filled the quota of ").subject());
        out.tell(repeated(
            (server, burst),
            account(&burst.about.account),
            ("full", Severity::Warning),
            claim,
        ));
    }
}

/// `HINT_019`.
pub(crate) fn damaged(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        out.watched(seat(server), server);
        let kinds = [
            (Kind::StoreCorrupt, "found", "corrupt data in ", ("corrupt", Severity::Warning)),
            (Kind::ReplicaReset, "reset", "its replica of ", ("reset", Severity::Warning)),
            (Kind::OrphanRemoved, "removed", "the orphaned ", ("removed", Severity::Info)),
        ];
        for (kind, verb, what, grade) in kinds {
            for burst in server.bursts(kind).iter().filter(|burst| !is_leaving(server, burst)) {
                if let Some(episode) = deleted_with_messages(server, burst) {
                    out.tell(episode);
                    continue;
                }
                let is_stuck = burst.first.text.starts_with("Error applying");
                let (verb, what) =
                    if is_stuck { ("failed", "to apply entries to ") } else { (verb, what) };
                let what = Phrase::from(what).sentence(&asset_in_words(&burst.about, "its store"));
                let claim = damage(verb, what, burst).detail(error(burst));
                out.tell(happened((server, burst), seat(server), grade, claim));
            }
        }
        server
            .bursts(Kind::IndexRebuilt)
            .iter()
            .filter_map(|burst| rebuilt(server, burst))
            .for_each(|it| out.tell(it));
    }
}

/// An orphaned stream that had messages when this process restored it.
fn deleted_with_messages(server: &Server, burst: &Burst) -> Option<Episode> {
    if burst.kind != Kind::OrphanRemoved || !burst.about.consumer.is_empty() {
        return None;
    }
    let restored = server
        .of_run(Kind::Restored, burst.run)
        .find(|it| it.about == burst.about && it.most > 0)?;
    let stream = asset_in_words(&burst.about, "a stream");
    let what = Phrase::from("the orphaned ")
        .sentence(&stream)
        .text(&format!(" with {}", quantity(restored.most, "message", "messages")));
    let step = Phrase::from("check whether ").sentence(&stream).text(" still exists or was deleted on purpose. If neither, copy the store_dir of the other servers before any of them restarts");
    let claim = Claim::new(Verb::event("removed"), what, step)
        .detail("the meta group does not assign it to this server");
    Some(
        happened((server, burst), seat(server), ("removed", Severity::Warning), claim)
            .quoting([first("restored", server, restored)]),
    )
}

fn damage(verb: &'static str, what: Phrase, burst: &Burst) -> Claim {
    let step = Phrase::from("check the disk of ")
        .subject()
        .text(", and compare the messages with another replica or a backup");
    Claim::new(Verb::event(verb), what, step).then(read_before(burst)).at_that_time()
}

/// An index is rebuilt after every kill. After a clean shutdown, it is the only sign of a block that was cut.
fn rebuilt(server: &Server, burst: &Burst) -> Option<Episode> {
    let before = burst
        .run
        .checked_sub(1)
        .filter(|_| !is_raft_group(&burst.about.stream) && !server.is_mixed)?;
    let (earlier, own) = (&server.runs[before], &server.runs[burst.run]);
    let exit = server.of_run(Kind::Shutdown, before).find(|it| it.class == "done")?;
    // Another version may write its index in another format.
    let is_upgrade =
        earlier.banner.version.as_ref().is_some_and(|it| Some(it) != own.banner.version.as_ref());
    if !earlier.adjoins(own) || is_upgrade {
        return None;
    }
    let restored =
        |run| server.of_run(Kind::Restored, run).find(|it| it.about.stream == burst.about.stream);
    let counts = match (restored(before), restored(burst.run)) {
        (Some(then), Some(now)) => {
            format!(
                "{} restored, and {} at the previous start",
                quantity(now.most, "message", "messages"),
                number(then.most)
            )
        }
        (None, Some(now)) => format!("{} restored", quantity(now.most, "message", "messages")),
        _ => String::new(),
    };
    let what = Phrase::from("the index of ")
        .sentence(&asset_in_words(&burst.about, "a stream"))
        .text(" after a clean shutdown");
    let claim = damage("rebuilt", what, burst)
        .detail(counts)
        .concluded("after a clean shutdown, an index matches its blocks unless they changed");
    let lines = [
        ("shutdown", Some(exit)),
        ("restored before", restored(before)),
        ("restored", restored(burst.run)),
    ];
    let episode = happened((server, burst), seat(server), ("rebuilt", Severity::Warning), claim);
    Some(
        episode
            .quoting(lines.into_iter().filter_map(|(name, line)| Some(first(name, server, line?)))),
    )
}
