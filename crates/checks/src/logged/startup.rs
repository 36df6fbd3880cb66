//! Starts that were refused or took long, and reloads that were refused.

use nats_hindsight_model::logs::{Burst, Kind, Scene, Server};

use super::ends::refusal;
use super::kit::{duration, error, first, happened, quotes, seat, until};
use super::messages::advised;
use crate::report::Severity;
use crate::server::server_001_connection_readiness_failure::STARTING;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};

/// `HINT_018`.
pub(crate) fn refused(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        out.watched(seat(server), server);
        let refusals: Vec<Option<&Burst>> =
            (0..server.runs.len()).map(|run| refusal(server, run)).collect();
        for in_a_row in refusals.split(Option::is_none).filter(|all| !all.is_empty()) {
            out.tell(start(server, &in_a_row.iter().flatten().copied().collect::<Vec<_>>()));
        }
        for burst in server.bursts(Kind::ReloadRefused) {
            out.tell(reload(server, burst));
        }
    }
}

/// The next process after a time that became ready and stayed up.
fn ready(server: &Server, after: i64) -> Option<&Burst> {
    server
        .between(Kind::Ready, after..i64::MAX)
        .iter()
        .find(|ready| refusal(server, ready.run).is_none())
}

fn start(server: &Server, attempts: &[&Burst]) -> Episode {
    let last = attempts[attempts.len() - 1];
    let cure = ready(server, last.first.time);
    let text = last.first.text.trim_start_matches("nats-server: ");
    let step = if last.kind == Kind::ConfigRefused {
        Phrase::from("correct the configuration, test it with `nats-server -t`, and start ")
            .subject()
    } else {
        Phrase::from("remove the cause that the error names, and start ").subject()
    };
    let claim = Claim::new(Verb::state("cannot", "cannot", "could not"), "start", step)
        .detail(Phrase::default().name(text))
        .afterwards(
            Phrase::from("find out what had changed on ")
                .subject()
                .text(" before its start failed"),
        );
    let severity = if cure.is_some() { Severity::Warning } else { Severity::Critical };
    let episode = Episode::new(
        seat(server),
        ("start", severity),
        advised(claim, last),
        attempts[0].first.time,
    )
    .lasting(last.last().time, None)
    .quoting(attempts.iter().rev().flat_map(|burst| quotes("error", server, burst)))
    .detail("attempts", attempts.len());
    until(episode, server, cure.map(|ready| ("ready", ready)))
}

fn reload(server: &Server, burst: &Burst) -> Episode {
    let step = Phrase::from("correct the configuration of ")
        .subject()
        .text(", and test it with `nats-server -t`");
    let claim =
        Claim::new(Verb::RUN, "with its previous configuration after a failed reload", step)
            .detail(error(burst))
            .afterwards(
                Phrase::from("test each change with `nats-server -t`; the reload of ")
                    .subject()
                    .text(" failed"),
            );
    let after = burst.last().time;
    let reloaded =
        server.between(Kind::Reloaded, after..i64::MAX).first().map(|it| ("reloaded", it));
    let cures = reloaded.into_iter().chain(ready(server, after).map(|it| ("ready", it)));
    // A server that cannot start again no longer runs with anything.
    let refused = server.between(Kind::ConfigRefused, after..i64::MAX).first();
    let cures = cures.chain(refused.map(|it| ("next start", it)));
    let episode = happened((server, burst), seat(server), ("reload", Severity::Warning), claim);
    until(episode, server, cures.min_by_key(|(_, cure)| cure.first.time))
}

/// `SERVER_001`.
pub(crate) fn slow(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, start) in
        scene.bursts(Kind::Start).into_iter().filter(|(server, _)| server.is_whole())
    {
        let ready = server.of_run(Kind::Ready, start.run).next();
        let seen = ready.map_or(server.runs[start.run].to, |ready| ready.first.time);
        // A process with lines of its work is running, and its log lacks a part.
        let is_working =
            ready.is_none() && server.of_run(Kind::LinkOpened, start.run).next().is_some();
        if seen - start.first.time < out.micros(&STARTING) || is_working {
            continue;
        }
        let slowest = server.of_run(Kind::Restored, start.run).max_by_key(|restored| restored.most);
        let step = Phrase::from("check the disk of ")
            .subject()
            .text(", which restores all its streams before it accepts clients");
        let claim = Claim::new(Verb::BE, "still starting", step)
            .detail(format!("not ready after {}", duration(seen - start.first.time)))
            .afterwards(
                Phrase::from("check the disk and the size of the streams that ")
                    .subject()
                    .text(" restored"),
            );
        let quotes = [("start", Some(start)), ("largest stream", slowest), ("ready", ready)];
        out.tell(
            Episode::new(seat(server), ("starting", Severity::Warning), claim, start.first.time)
                .lasting(seen, ready.map(|ready| ready.first.time))
                .quoting(
                    quotes
                        .into_iter()
                        .filter_map(|(name, burst)| Some(first(name, server, burst?))),
                ),
        );
    }
}
