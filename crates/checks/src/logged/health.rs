//! What a server finds wrong with its own JetStream: it is off, cannot write, or has replicas that are broken or behind.

use std::collections::BTreeSet;

use nats_hindsight_messages::Specificity;
use nats_hindsight_model::logs::{Burst, Kind, Scene, Server};

use super::kit::{
    AWAY, MINUTE, Restarts, asset, asset_in_words, duration, error, first, happened, is_leaving,
    quotes, read_before, repeated, seat, until,
};
use super::messages::{advised, with_cause};
use super::meta;
use crate::explained;
use crate::internal::Relation;
use crate::kit::YOUNG;
use crate::report::{Sentence, Severity};
use crate::server::server_015_stream_recovery_failure::LASTING;
use crate::verdict::{Claim, Command, Episode, Hearing, Phrase, Verb};

fn failed<'a>(server: &'a Server, class: &'a str) -> impl Iterator<Item = &'a Burst> {
    let all = server.bursts(Kind::HealthFailed).iter();
    all.filter(move |burst| burst.class == class && !is_leaving(server, burst))
}

/// Whether the error of a burst is one that neither a restart explains nor time cures.
fn will_not_pass(burst: &Burst) -> bool {
    with_cause(burst).is_some_and(|known| {
        known.advice().specificity == Specificity::Cause
            && !known.advice().at_restarts
            && explained::severity(&known) > Some(Severity::Info)
    })
}

/// `SERVER_014`.
pub(crate) fn jetstream(scene: &Scene, out: &mut Hearing<'_>) {
    let young = out.micros(&YOUNG);
    for server in &scene.servers {
        // Health checks also fail like this before JetStream has started.
        let probed = failed(server, "off").filter(|burst| burst.duration() >= young);
        for burst in server.bursts(Kind::JsDisabled).iter().chain(probed) {
            let step = Phrase::from(
                "free up disk space and check the permissions of store_dir, then restart ",
            )
            .subject()
            .text(", which empties its R1 memory streams");
            let claim = Claim::new(Verb::HAVE, "JetStream disabled", step)
                .detail(if burst.kind == Kind::JsDisabled { burst.class.as_str() } else { "" })
                .afterwards(read_before(burst))
                .related(Relation::LimitedBy, [seat(server)]);
            let restart = server.between(Kind::Start, burst.first.time..i64::MAX).first();
            let episode =
                happened((server, burst), seat(server), ("off", Severity::Critical), claim);
            out.tell(
                until(episode, server, restart.map(|start| ("start", start)))
                    .explaining(burst.kind == Kind::JsDisabled),
            );
        }
        let writes =
            server.bursts(Kind::WriteError).iter().filter(|burst| !is_leaving(server, burst));
        for burst in writes.chain(failed(server, "write_error")) {
            let what =
                Phrase::from("to write to ").sentence(&asset_in_words(&burst.about, "its store"));
            let claim = Claim::new(
                Verb::event("failed"),
                what,
                Phrase::from("check the disk of ").subject(),
            )
            .detail(error(burst));
            out.tell(happened(
                (server, burst),
                seat(server),
                ("write_error", Severity::Critical),
                claim,
            ));
        }
        let behind =
            server.bursts(Kind::FallingBehind).iter().filter(|burst| burst.class == "meta");
        for burst in behind.chain(failed(server, "meta")) {
            let step = Phrase::from("check the disk and the routes of ").subject();
            let claim = Claim::new(Verb::BE, "not current with the meta leader", step.clone())
                .run(Command::new("nats server report jetstream"))
                .detail(format!("for {}", duration(burst.duration())))
                .afterwards(step);
            let episode =
                repeated((server, burst), seat(server), ("behind", Severity::Critical), claim);
            out.tell(episode.if_enough(burst.duration() >= young));
        }
    }
    for episode in meta::cut_off(scene) {
        out.tell(episode);
    }
}

/// `SERVER_015`.
pub(crate) fn replicas(scene: &Scene, out: &mut Hearing<'_>) {
    let restarts = Restarts::of(scene);
    for server in &scene.servers {
        let mut all: Vec<&Burst> =
            server.bursts(Kind::NotRecovered).iter().chain(failed(server, "broken")).collect();
        all.sort_by_key(|burst| burst.run);
        all.chunk_by(|a, b| a.run == b.run).for_each(|of_run| out.tell(broken(server, of_run)));
        let lagging =
            server.bursts(Kind::FallingBehind).iter().filter(|burst| burst.class != "meta");
        for burst in
            lagging.chain(server.bursts(Kind::CatchupFailed)).chain(failed(server, "behind"))
        {
            let episode = behind(server, burst, out);
            let (young, lasted) = (out.micros(&YOUNG), episode.seen - episode.from);
            let is_routine = restarts.any_between(episode.from - young, episode.from + young)
                || episode.until.is_some();
            out.tell(
                episode.if_enough(!is_leaving(server, burst) && (lasted >= young || !is_routine)),
            );
        }
    }
}

fn broken(server: &Server, bursts: &[&Burst]) -> Episode {
    let assets: BTreeSet<Sentence> =
        bursts.iter().map(|it| asset_in_words(&it.about, "a stream")).collect();
    let assets: Vec<Sentence> = assets.into_iter().collect();
    let (burst, named) = (bursts[0], Sentence::default().list(&assets, 3, Sentence::then));
    let step = Phrase::from("keep a copy of the store_dir of ")
        .subject()
        .text(", and check whether other replicas have the data");
    let (step, then) = if burst.class == "it needs a newer server" {
        let step = Phrase::from("upgrade ").subject().text(" to the version that it ran before");
        (step, "before the next downgrade, stop using the features that the older version lacks")
    } else {
        (step, "restore what has no other replica from a backup, which lacks the newer messages")
    };
    let why = match (burst.kind, burst.names.values().first()) {
        (Kind::NotRecovered, Some(error)) => Phrase::default().name(error),
        (Kind::NotRecovered, None) => burst.class.as_str().into(),
        _ => Phrase::default(),
    };
    let claim = Claim::new(
        Verb::state("cannot", "cannot", "could not"),
        Phrase::from("recover ").sentence(&named),
        step,
    )
    .run(Command::new("nats stream report"))
    .then(then)
    .detail(why)
    .afterwards(read_before(burst));
    let is_restored =
        |restored: &&Burst| restored.about.stream == burst.about.stream && restored.run > burst.run;
    let cure = server
        .between(Kind::Restored, burst.last().time..i64::MAX)
        .iter()
        .find(is_restored)
        .filter(|_| assets.len() == 1);
    let episode = Episode::new(
        seat(server),
        ("broken", Severity::Critical),
        advised(claim, burst),
        burst.first.time,
    )
    .lasting(burst.last().time, None)
    .quoting(bursts.iter().flat_map(|burst| quotes("not recovered", server, burst)))
    .explaining(burst.kind == Kind::NotRecovered);
    until(episode, server, cure.map(|cure| ("restored", cure)))
}

fn behind(server: &Server, burst: &Burst, out: &Hearing<'_>) -> Episode {
    let later = server.between(Kind::CaughtUp, burst.last().time..i64::MAX).iter().take(1000);
    let cure =
        later.take_while(|it| it.run == burst.run).find(|it| it.about.stream == burst.about.stream);
    // A Raft group says once that it falls behind, and once that this is over.
    let seen = cure
        .filter(|_| burst.about.account.is_empty())
        .map_or(burst.last().time, |cure| cure.first.time);
    let severity = if seen - burst.first.time >= out.micros(&LASTING) || will_not_pass(burst) {
        Severity::Warning
    } else {
        Severity::Info
    };
    let step = Phrase::from("check the disk and the routes of ").subject();
    let what = Phrase::from("behind with its replica of ")
        .sentence(&asset_in_words(&burst.about, "a Raft group"));
    let detail = match (burst.kind, with_cause(burst)) {
        (Kind::HealthFailed, Some(known)) => Phrase::default().sentence(&explained::says(&known)),
        (Kind::HealthFailed, None) => "its health check fails".into(),
        _ => error(burst),
    };
    let claim = Claim::new(Verb::BE, what, step).together("behind with replicas").detail(detail);
    happened((server, burst), seat(server), ("behind", severity), claim)
        .lasting(seen, cure.map(|cure| cure.first.time))
        .quoting(cure.map(|cure| first("caught up", server, cure)))
}

/// `SERVER_016`.
pub(crate) fn accounts(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        for burst in server.bursts(Kind::AccountFetch).iter().chain(failed(server, "account")) {
            let account = Sentence::from("account ").name(&burst.about.account);
            let account =
                if burst.about.account.is_empty() { "an account".into() } else { account };
            // A server that has just started may not have reached its resolver yet.
            let (run, last) = (&server.runs[burst.run], burst.last().time);
            let is_starting =
                run.has_start && last < run.from + out.micros(&YOUNG) && run.to >= last + MINUTE;
            let (verb, grade) = match burst.class.as_str() {
                "slow" => ("took long", ("slow", Severity::Info)),
                _ if is_starting => ("failed", ("failed", Severity::Info)),
                _ => ("failed", ("failed", Severity::Warning)),
            };
            let step = Phrase::from("check that the resolver of ")
                .subject()
                .text(" is reachable and has the JWT of the account");
            let claim =
                Claim::new(Verb::event(verb), Phrase::from("to resolve ").sentence(&account), step)
                    .detail(error(burst));
            out.tell(happened((server, burst), seat(server), grade, claim));
        }
    }
}

/// `CONSUMER_005`.
pub(crate) fn consumer_ahead(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::ConsumerAhead) {
        let step =
            Phrase::from("check whether the stream lost messages or was recreated, and recreate ")
                .subject()
                .text(" if so");
        let claim = Claim::new(Verb::WAS, "ahead of its stream", step)
            .detail(Phrase::from("on ").name(&server.name));
        out.tell(happened(
            (server, burst),
            asset(server, &burst.about),
            ("ahead", Severity::Critical),
            claim,
        ));
    }
}

/// `HINT_010`. Mirrors and sources also fail while the leader of their origin restarts.
pub(crate) fn sources(scene: &Scene, out: &mut Hearing<'_>) {
    let restarts = Restarts::of(scene);
    for (server, burst) in scene.bursts(Kind::SourceFailed) {
        let is_named = !burst.about.stream.is_empty();
        let subject = if is_named { asset(server, &burst.about) } else { seat(server) };
        let step = "check that the origin exists, and that its account exports the consumer API";
        let what =
            if is_named { "to follow its origin" } else { "to create the consumer of a mirror" };
        let claim = Claim::new(Verb::state("fails", "fail", "failed"), what, step)
            .detail(error(burst))
            .afterwards(step);
        let is_routine = restarts.any_between(burst.first.time - MINUTE, burst.first.time + MINUTE);
        let is_missing = burst.duration() >= AWAY && burst.last().text.contains("stream not found");
        let mut episode = repeated((server, burst), subject, ("stopped", Severity::Warning), claim);
        episode.is_vague = !is_named;
        out.tell(
            episode
                .if_enough(
                    burst.duration() >= MINUTE || is_missing || will_not_pass(burst) || !is_routine,
                )
                .explaining(is_named),
        );
    }
}
