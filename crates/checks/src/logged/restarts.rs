//! `SERVER_008`: restarts, and how the process before each ended.

use nats_hindsight_model::logs::{Burst, Clock, Scene, Server};

use super::crashes::Shortage;
use super::ends::{self, End, How};
use super::kit::{duration, first, place, seat};
use super::peers::Peers;
use crate::report::Severity;
use crate::server::server_008_server_restarted::LOOP;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};

/// Restarts within the threshold that make a loop.
const IN_A_LOOP: usize = 3;

const AFTER_A_CRASH: &str = "after a crash";

/// The end of a process, and the start of the next.
type Restart<'a> = (&'a End<'a>, &'a Burst);

pub(crate) fn restarted(scene: &Scene, out: &mut Hearing<'_>) {
    let (peers, window) = (Peers::of(scene), out.micros(&LOOP));
    for server in &scene.servers {
        out.watched(seat(server), server);
        let ends = ends::of(server, &peers, out.settings.releases());
        let restarts = ends.iter().filter_map(|end| Some((end, end.next?)));
        let restarts: Vec<Restart<'_>> =
            restarts.filter(|restart| !is_upgrade(server, *restart)).collect();
        for close in restarts.chunk_by(|a, b| b.1.first.time - a.1.first.time <= window) {
            let is_fast = |some: &[Restart<'_>]| {
                some[IN_A_LOOP - 1].1.first.time - some[0].1.first.time <= window
            };
            // Without versions, these may be the steps of an upgrade.
            let is_plain = scene.clock != Clock::Missing
                && (!server.is_excerpt || close.iter().any(|it| it.0.cause.is_some()));
            if is_plain && close.windows(IN_A_LOOP).any(is_fast) {
                out.tell(in_a_loop(server, close, window));
            } else {
                for restart in close {
                    out.tell(once(server, *restart));
                }
            }
        }
    }
}

/// `SERVER_002` follows upgrades, unless the old process crashed.
fn is_upgrade(server: &Server, (end, start): Restart<'_>) -> bool {
    let [before, after] = [end.run, start.run].map(|run| &server.runs[run].banner.version);
    before.is_some() && after.is_some() && before != after && end.how != How::Crashed
}

/// What to do first about a process that nobody shut down.
pub(super) fn find_cause(end: &End<'_>) -> Phrase {
    if let Some(crash) = &end.crash {
        return crash.step();
    }
    if let Some(shortage) = end.cause.as_ref().and_then(|(_, it)| Shortage::of(&it.first.text)) {
        return shortage.step();
    }
    match &end.cause {
        Some((_, burst)) if burst.class == "oom" => Shortage::Memory.step(),
        Some((_, burst)) if burst.class.starts_with("SIG") => {
            let sender = format!(", and find out what sent {} to ", burst.class);
            Phrase::from("read the stacks at ").name(&place(burst)).text(&sender).subject()
        }
        Some((_, burst)) if ["panic", "fatal error"].contains(&burst.class.as_str()) => {
            let report = ", and check whether a later release fixes the crash of ";
            Phrase::from("read the stacks at ").name(&place(burst)).text(report).subject()
        }
        _ => Phrase::from(
            "check systemd or Kubernetes for an OOM kill or a failed liveness probe of ",
        )
        .subject(),
    }
}

/// A claim with its step and its certainty, by how the process ended.
fn claim(verb: Verb, what: &str, (end, start): Restart<'_>) -> Claim {
    let step = if end.how.is_ordered() {
        Phrase::from("find out who stopped ").subject()
    } else {
        find_cause(end)
    };
    let claim = Claim::new(verb, what, step.clone());
    let claim = match &end.crash {
        Some(crash) => {
            let start = if what == AFTER_A_CRASH { String::new() } else { format!("{what} ") };
            crash.lookup.qualify(
                claim.saying(Phrase::from(start).sentence(&crash.in_words())).together(what),
            )
        }
        None => claim.at_that_time(),
    };
    match end.how {
        How::WithoutNotice => {
            claim.concluded(format!("the log has no shutdown before the start at {}", place(start)))
        }
        How::NotKnown => {
            claim.in_part("the lines that show how the previous process ended may be missing")
        }
        _ => claim,
    }
    .afterwards(step)
}

fn once(server: &Server, (end, start): Restart<'_>) -> Episode {
    let [before, after] = [end.run, start.run].map(|run| &server.runs[run].banner.digest);
    let (grade, what, detail) = match (end.how, &end.cause) {
        (_, Some((cause, _))) => {
            (("crashed", Severity::Warning), AFTER_A_CRASH, Phrase::default().sentence(cause))
        }
        (How::WithoutNotice, _) => (
            ("without_notice", Severity::Warning),
            "without a shutdown",
            "probably killed or crashed".into(),
        ),
        (How::NotKnown, _) => {
            (("not_known", Severity::Info), "", "the log does not show why".into())
        }
        _ if before.is_some() && after.is_some() && before != after => (
            ("ordered", Severity::Info),
            "after a clean shutdown",
            "with a changed configuration".into(),
        ),
        _ => (("ordered", Severity::Info), "after a clean shutdown", Phrase::default()),
    };
    let claim =
        claim(Verb::event("restarted"), what, (end, start)).detail(detail).same_as("HINT_001");
    end.add_details(Episode::new(seat(server), grade, claim, end.when()))
        .lasting(start.first.time, Some(start.first.time))
        .quoting(end.quotes.iter().cloned().chain([first("start", server, start)]))
        .explaining(end.how != How::NotKnown)
}

fn in_a_loop(server: &Server, all: &[Restart<'_>], window: i64) -> Episode {
    let (from, last) = (all[0].0.when(), all[all.len() - 1].1.first.time);
    let rank = |restart: &&Restart<'_>| {
        [How::WithoutNotice, How::Crashed].iter().position(|how| *how == restart.0.how)
    };
    let worst = *all.iter().max_by_key(rank).unwrap_or(&all[0]);
    let alike = all.iter().filter(|(end, _)| end.how == worst.0.how).count();
    let share = if alike == all.len() { "each".to_owned() } else { alike.to_string() };
    let detail = Phrase::from(format!("{} restarts within {}", all.len(), duration(last - from)));
    let detail = match (worst.0.how, &worst.0.cause) {
        (_, Some((cause, _))) => detail.text(", ").sentence(cause),
        (How::WithoutNotice, _) => detail.text(&format!(", {share} without a shutdown")),
        (How::NotKnown, _) => detail,
        _ => detail.text(&format!(", {share} after a clean shutdown")),
    };
    let quotes = all
        .iter()
        .flat_map(|(end, start)| end.quotes.iter().cloned().chain([first("start", server, start)]));
    let episode = Episode::new(
        seat(server),
        ("loop", Severity::Critical),
        claim(Verb::BE, "in a restart loop", worst).detail(detail),
        from,
    )
    .lasting(server.to, (server.to > last + window).then_some(last))
    .quoting(quotes)
    .detail("restarts", all.len())
    .explaining(true);
    worst.0.add_details(episode)
}
