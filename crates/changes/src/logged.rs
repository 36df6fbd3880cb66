//! What server logs say happened, at its own time: starts, ends, reloads and elections.

use jiff::Timestamp;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_model::logs::{Burst, Clock, Kind, Server, SystemLogs};

use crate::timeline::{self, Happened};

pub(crate) fn of(logs: &SystemLogs) -> Vec<Happened> {
    let mut all = Vec::new();
    for scene in logs.scenes.iter().filter(|scene| scene.clock != Clock::Missing) {
        let clock =
            if let Clock::Of(server) = &scene.clock { Some(server.to_string()) } else { None };
        let mut bursts: Vec<(&Server, &Burst)> =
            TOLD.into_iter().flat_map(|kind| scene.bursts(kind)).collect();
        bursts.sort_by_key(|(_, burst)| burst.first.time);
        let mut meta_leader = None;
        for (server, burst) in bursts {
            // Every server logs each election of the meta leader.
            let is_repeated = burst.kind == Kind::MetaLeader
                && meta_leader.replace(leader(server, burst)) == Some(leader(server, burst));
            let time = Timestamp::from_millisecond(burst.first.time.div_euclid(1000))
                .ok()
                .filter(|_| !is_repeated);
            let Some((time, says)) = time.zip(says(server, burst)) else { continue };
            let (kind, place) =
                (burst.kind.entry().name, format!("{}:{}", burst.file, burst.first.line));
            let what = timeline::Kind::Logged {
                kind,
                server: server.name.to_string(),
                place,
                clock: clock.clone(),
            };
            all.push(Happened { time, system: logs.label.clone(), says, what });
        }
    }
    all
}

const TOLD: [Kind; 10] = [
    Kind::Start,
    Kind::LameDuck,
    Kind::Shutdown,
    Kind::CrashDump,
    Kind::Supervisor,
    Kind::Fatal,
    Kind::ConfigRefused,
    Kind::Reloaded,
    Kind::MetaLeader,
    Kind::Leader,
];

fn leader<'a>(server: &'a Server, burst: &'a Burst) -> &'a str {
    if burst.class == "self" { &server.name } else { &burst.about.peer }
}

fn says(server: &Server, burst: &Burst) -> Option<Sentence> {
    let (name, about) = (Sentence::default().name(&server.name), &burst.about);
    Some(match (burst.kind, burst.class.as_str()) {
        (Kind::Start, _) => match &server.runs[burst.run].banner.version {
            Some(version) => name.text(" started on ").name(version),
            None => name.text(" started"),
        },
        (Kind::LameDuck, _) => name.text(" entered lame duck mode"),
        (Kind::Shutdown, "done") => name.text(" shut down"),
        (Kind::Reloaded, _) => name.text(" reloaded its configuration"),
        (Kind::MetaLeader, _) if !leader(server, burst).is_empty() => {
            Sentence::default().name(leader(server, burst)).text(" became the meta leader")
        }
        (Kind::Leader, _) if about.consumer.is_empty() => {
            name.text(" became the leader of stream ").name(&about.stream)
        }
        (Kind::Leader, _) => {
            name.text(" became the leader of consumer ").consumer(&about.stream, &about.consumer)
        }
        (Kind::Shutdown | Kind::MetaLeader, _) => return None,
        _ => name.text(" ended: ").name(&burst.first.text),
    })
}
