//! Reloads and changes of the JetStream domain.

use std::collections::BTreeSet;

use nats_hindsight_model::logs::{Burst, Kind, SECOND, Scene};

use super::kit::{MINUTE, by_cluster, cluster, first, seat};
use crate::internal::Relation;
use crate::report::Severity;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};

/// `CHANGE_001`.
pub(crate) fn reloads(scene: &Scene, out: &mut Hearing<'_>) {
    scene.servers.iter().for_each(|server| out.watched(cluster(server), server));
    for (subject, reloads) in by_cluster(scene, Kind::Reloaded) {
        for close in reloads.chunk_by(|a, b| b.1.first.time - a.1.first.time < MINUTE) {
            let applied = close.iter().flat_map(|(server, it)| {
                server.between(Kind::OptionReloaded, it.first.time - 5 * SECOND..it.first.time + 1)
            });
            let options: BTreeSet<&str> = applied.flat_map(|burst| burst.names.values()).collect();
            let mut options: Vec<&str> = options.into_iter().collect();
            // Every reload applies these again, whether they changed or not.
            options
                .sort_by_key(|option| option.starts_with("authorization") || *option == "accounts");
            let names: BTreeSet<&str> =
                close.iter().map(|(server, _)| server.name.as_str()).collect();
            let names: Vec<&str> = names.into_iter().collect();
            let times = if close.len() > names.len() {
                format!("{} reloads", close.len())
            } else {
                String::new()
            };
            let joint = if times.is_empty() || options.is_empty() { "" } else { " of " };
            let is_alone = names == [subject.short_name()];
            let what = if is_alone {
                "its configuration".into()
            } else {
                Phrase::from("the configuration of ").names(&names)
            };
            let claim =
                Claim::new(Verb::event("reloaded"), what, "check that the change was intended")
                    .together("server configurations")
                    .detail(Phrase::from(times).text(joint).names(&options))
                    .related(Relation::Affects, close.iter().map(|(server, _)| seat(server)));
            let last = close[close.len() - 1].1.first.time;
            out.tell(
                Episode::new(
                    subject.clone(),
                    ("reloaded", Severity::Info),
                    claim,
                    close[0].1.first.time,
                )
                .lasting(last, Some(last))
                .quoting(close.iter().map(|(server, burst)| first("reloaded", server, burst)))
                .explaining(!options.is_empty())
                .detail("options", options),
            );
        }
    }
}

/// `CHANGE_002`.
pub(crate) fn domains(scene: &Scene, out: &mut Hearing<'_>) {
    for server in scene.servers.iter().filter(|server| server.is_whole()) {
        // The domain stands between the start and the line that says that the server is ready.
        let ready =
            server.bursts(Kind::Ready).iter().filter(|ready| server.runs[ready.run].has_start);
        let ready: Vec<&Burst> = ready.collect();
        for pair in ready.windows(2) {
            let [before, now] = [0, 1]
                .map(|at| server.runs[pair[at].run].banner.domain.as_deref().unwrap_or("(none)"));
            let Some(start) =
                server.of_run(Kind::Start, pair[1].run).next().filter(|_| before != now)
            else {
                continue;
            };
            let step = "check that clients, mirrors, sources and leaf nodes use the new domain";
            let detail = Phrase::from("from ")
                .name(before)
                .text(" to ")
                .name(now)
                .text(" on ")
                .name(&server.name);
            let claim =
                Claim::new(Verb::event("changed"), "its JetStream domain", step).detail(detail);
            let episode = Episode::new(
                cluster(server),
                ("changed", Severity::Warning),
                claim,
                start.first.time,
            );
            out.tell(
                episode
                    .lasting(start.first.time, Some(start.first.time))
                    .quoting([first("start", server, start)]),
            );
        }
    }
}
