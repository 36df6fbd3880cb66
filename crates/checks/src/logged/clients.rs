//! Slow consumers, and clients that a server rejected.

use std::collections::BTreeMap;

use nats_hindsight_model::conf::UserName;
use nats_hindsight_model::logs::{Burst, Kind, Link, Scene, Server};

use super::kit::{MINUTE, at_least, error, first, happened, seat};
use crate::conn::conn_003_connection_stopped::LEAST;
use crate::conn::reasons::{Harmless, ending};
use crate::internal::{Logins, Relation};
use crate::report::{Sentence, Severity};
use crate::server::{server_004_slow_consumers as slow, server_013_stalled_clients as stalls};
use crate::subjects::account;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};
use crate::words::{duration_ms, quantity};

/// The clients of a burst by their names or users, and else by their hosts.
fn who(burst: &Burst) -> Vec<&str> {
    let mut hosts: Vec<&str> = burst
        .addresses
        .values()
        .into_iter()
        .map(|it| it.rsplit_once(':').map_or(it, |it| it.0))
        .collect();
    hosts.sort_unstable();
    hosts.dedup();
    let is_named = burst.names.distinct() > 0 && burst.kind != Kind::ClientTls;
    if is_named { burst.names.values() } else { hosts }
}

fn clients(names: &[&str]) -> Sentence {
    Sentence::from(if names.len() == 1 { "client " } else { "clients " }).names(names, 3)
}

/// The server logs a client twice if it exceeds both `max_pending` and `write_deadline`.
fn disconnected(burst: &Burst, verb: &'static str) -> (u64, Claim) {
    let (count, who) = (burst.addresses.distinct().max(1), who(burst));
    let step = Phrase::from("find out why ")
        .sentence(&clients(&who))
        .text(" could not keep up with the message rate");
    let claim =
        Claim::new(Verb::event(verb), quantity(count, "slow consumer", "slow consumers"), step)
            .then(
                "move slow work out of the message handler, or spread the load over a queue group",
            )
            .detail(Phrase::default().sentence(&clients(&who)))
            .together("slow consumers");
    (count, claim)
}

/// `SERVER_004`.
pub(crate) fn slow_consumers(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        out.watched(seat(server), server);
        for burst in server
            .bursts(Kind::SlowConsumer)
            .iter()
            .filter(|it| matches!(it.link, Link::Client | Link::None))
        {
            let (count, claim) = disconnected(burst, "disconnected");
            let episode =
                happened((server, burst), seat(server), ("clients", Severity::Warning), claim);
            out.tell(
                episode
                    .detail("clients", who(burst))
                    .if_enough(count >= out.settings.count(&slow::NEW)),
            );
        }
        let slow = server.bursts(Kind::SlowConsumer).iter().chain(server.bursts(Kind::SlowLink));
        for burst in slow.filter(|it| it.link > Link::Client && it.class != "recovered") {
            out.tell(slow_link(server, burst));
        }
    }
}

fn slow_link(server: &Server, burst: &Burst) -> Episode {
    let kind = match burst.link {
        Link::Route => "route",
        Link::Gateway => "gateway",
        _ => "leafnode",
    };
    let step = Phrase::from("check the network to ")
        .names(&who(burst))
        .text(", and the load of the server there");
    let claim =
        Claim::new(Verb::HAVE, format!("slow consumers on its {kind} connections"), step.clone())
            .afterwards(step);
    let severity = if burst.duration() >= MINUTE { Severity::Critical } else { Severity::Warning };
    let last = burst.last().time;
    let mut later = server.between(Kind::SlowLink, burst.first.time..last + MINUTE).iter();
    let recovered =
        later.find(|it| it.class == "recovered" && it.link == burst.link && it.last().time >= last);
    let episode = happened((server, burst), seat(server), ("links", severity), claim);
    let until = recovered.map(|it| it.last().time).or(episode.until);
    episode.lasting(last, until).quoting(recovered.map(|it| first("recovered", server, it)))
}

/// `ACCOUNTS_002`. Lines name the account from 2.12 on.
pub(crate) fn slow_in_account(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::SlowConsumer) {
        if burst.link == Link::Client && !burst.about.account.is_empty() {
            let (count, claim) = disconnected(burst, "had");
            let (subject, claim) =
                (account(&burst.about.account), claim.related(Relation::RunsOn, [seat(server)]));
            let episode = happened((server, burst), subject, ("clients", Severity::Warning), claim);
            out.tell(
                episode.if_enough(
                    count
                        >= out
                            .settings
                            .count(&crate::accounts::accounts_002_account_slow_consumers::NEW),
                ),
            );
        }
    }
}

/// `SERVER_013`.
pub(crate) fn stalled(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::ProducerStalled) {
        let longest = duration_ms(i64::try_from(burst.most).unwrap_or(i64::MAX));
        let claim = Claim::new(
            Verb::event("stalled"),
            "publishers",
            "find the subscriber that cannot keep up with them",
        )
        .detail(format!("{}, for up to {longest}", at_least(burst.count, "time", "times")))
        .related(Relation::Implicated, [seat(server)]);
        let episode = happened((server, burst), seat(server), ("stalled", Severity::Info), claim);
        out.tell(episode.if_enough(burst.count >= out.settings.count(&stalls::NEW)));
    }
}

/// The reason that `/connz` gives for the connections of a burst.
fn reason(burst: &Burst) -> Option<&'static str> {
    Some(match (burst.kind, burst.class.as_str()) {
        (Kind::AuthFailed, _) => "Authentication Failure",
        (Kind::MaxConnections, _) => "Maximum Connections Exceeded",
        (Kind::AccountLimit, "connections") => "Maximum Account Connections Exceeded",
        (Kind::AccountLimit, _) => "Maximum Subscriptions Exceeded",
        (Kind::BadProtocol, "payload") => "Maximum Message Payload Exceeded",
        (Kind::BadProtocol, "control line") => "Maximum Control Line Exceeded",
        (Kind::BadProtocol, _) => "Parse Error",
        (Kind::ClientTls, "") => "TLS Handshake Failure",
        _ => return None,
    })
}

/// Whether all handshakes of a burst timed out or were not TLS. Newer servers take these for probes, and log them
/// only with debug logging (`isClientProbeTLSHandshakeError` in client.go).
fn is_probing(burst: &Burst) -> bool {
    let of_probes = ["timeout", "does not look like a TLS handshake", "broken pipe", "EOF"];
    let is_probe = |error: &&str| of_probes.iter().any(|part| error.contains(part));
    burst.kind == Kind::ClientTls && burst.names.values().iter().all(is_probe)
}

/// `CONN_003`.
pub(crate) fn rejected(scene: &Scene, out: &mut Hearing<'_>) {
    let kinds = [
        Kind::AuthFailed,
        Kind::MaxConnections,
        Kind::AccountLimit,
        Kind::BadProtocol,
        Kind::ClientTls,
    ];
    let all = kinds
        .into_iter()
        .flat_map(|kind| scene.bursts(kind))
        .filter(|(_, burst)| burst.link <= Link::Client);
    for (server, burst) in all {
        let Some((reason, ending)) = reason(burst).and_then(|it| Some((it, ending(it)?))) else {
            continue;
        };
        let ending = ending.excused(is_probing(burst).then_some(Harmless::Probes));
        let ((verb, noun), who) = (ending.did, who(burst));
        let is_user = burst.kind == Kind::AuthFailed && burst.names.distinct() > 0;
        let named = if is_user {
            Sentence::from(if who.len() == 1 { "user " } else { "users " }).names(&who, 3)
        } else {
            clients(&who)
        };
        let claim = Claim::new(
            Verb::event(verb),
            at_least(burst.count, noun, &format!("{noun}s")),
            ending.step(&who),
        )
        .together(format!("{noun}s"))
        .detail(Phrase::from(format!("{reason}, ")).sentence(&named));
        let claim = match burst.kind {
            Kind::AuthFailed => with_user(claim, burst),
            Kind::MaxConnections => claim.related(Relation::LimitedBy, [seat(server)]),
            Kind::AccountLimit => {
                claim.related(Relation::LimitedBy, [account(&burst.about.account)])
            }
            _ => claim,
        };
        let is_enough = ending.one_is_enough || burst.count >= out.settings.count(&LEAST);
        let counts: BTreeMap<_, _> =
            burst.names.ranked().into_iter().map(|(name, count, ())| (name, count)).collect();
        let episode = happened((server, burst), seat(server), (reason, ending.severity), claim);
        out.tell(episode.detail("named", serde_json::json!(counts)).if_enough(is_enough));
    }
    for (server, burst) in
        scene.bursts(Kind::Permission).into_iter().filter(|(_, burst)| burst.link <= Link::Client)
    {
        out.tell(denied(server, burst, out.settings.count(&LEAST)));
    }
}

/// Declares the user that was rejected most often. A line without a user may have the name of the client instead.
fn with_user(mut claim: Claim, burst: &Burst) -> Claim {
    let names_user = ["User \"", "Nkey \""].iter().any(|it| burst.first.text.contains(it));
    if names_user && let Some(name) = burst.names.values().first() {
        claim.circumstances_mut().logins = Some(Logins::Of([UserName::new(name)].into()));
    }
    claim
}

/// The class of a burst is the subject that no consumer works without, if that is what was denied.
fn denied(server: &Server, burst: &Burst, least: u64) -> Episode {
    let who = who(burst);
    let detail = Phrase::from("Permissions Violation, ").sentence(&clients(&who));
    if burst.class.is_empty() {
        let step = Phrase::from("compare the permissions of ")
            .names(&who)
            .text(" with the subjects in use");
        let claim = Claim::new(
            Verb::event("denied"),
            at_least(burst.count, "operation", "operations"),
            step,
        )
        .together("operations")
        .detail(detail);
        return happened((server, burst), seat(server), ("denied", Severity::Info), claim);
    }
    let step =
        Phrase::from("allow the user of ").names(&who).text(" to publish to ").name(&burst.class);
    let claim =
        Claim::new(Verb::event("denied"), Phrase::from("publishes to ").name(&burst.class), step)
            .detail(detail)
            .related(Relation::Affects, [super::kit::cluster(server)]);
    let severity = if burst.count >= least { Severity::Warning } else { Severity::Info };
    happened((server, burst), seat(server), ("acks_denied", severity), claim)
}

/// `SERVER_011`.
pub(crate) fn server_full(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::MaxConnections) {
        let step = Phrase::from("find the clients that hold the most connections to ")
            .subject()
            .text(", or raise max_connections");
        let claim = Claim::new(Verb::event("reached"), "max_connections", step);
        out.tell(happened((server, burst), seat(server), ("refuses", Severity::Critical), claim));
    }
    for (server, burst) in scene.bursts(Kind::AcceptError) {
        let step = Phrase::from("raise the limit on open files of ")
            .subject()
            .text(", or find what holds them");
        let claim =
            Claim::new(Verb::event("failed"), "to accept connections", step).detail(error(burst));
        out.tell(
            happened((server, burst), seat(server), ("accept_error", Severity::Critical), claim)
                .explaining(true),
        );
    }
}

fn account_limit(
    scene: &Scene,
    class: &str,
    limit: &str,
    severity: Severity,
    out: &mut Hearing<'_>,
) {
    let named =
        scene.bursts(Kind::AccountLimit).into_iter().filter(|(_, it)| !it.about.account.is_empty());
    for (server, burst) in named.filter(|(_, burst)| burst.class == class) {
        let step = Phrase::from(format!("close unused {class}, or raise the limit of ")).subject();
        let claim = Claim::new(Verb::event("reached"), limit, step);
        out.tell(happened(
            (server, burst),
            account(&burst.about.account),
            ("refused", severity),
            claim,
        ));
    }
}

/// `ACCOUNTS_001`.
pub(crate) fn account_full(scene: &Scene, out: &mut Hearing<'_>) {
    account_limit(scene, "connections", "its connection limit", Severity::Critical, out);
}

/// `ACCOUNTS_006`.
pub(crate) fn subscriptions_full(scene: &Scene, out: &mut Hearing<'_>) {
    account_limit(scene, "subscriptions", "its subscription limit", Severity::Warning, out);
}
