//! Handling that took seconds, and messages and requests that a server dropped because it could not keep up.

use nats_hindsight_model::logs::{Burst, Kind, Scene};

use super::kit::{asset_in_words, at_least, happened, seat};
use crate::report::Severity;
use crate::server::hint_020_server_stalls::{LINES, LONG};
use crate::verdict::{Claim, Hearing, Phrase, Verb};
use crate::words::{duration_ms, quantity};

/// `HINT_020`.
pub(crate) fn stalls(scene: &Scene, out: &mut Hearing<'_>) {
    for server in &scene.servers {
        out.watched(seat(server), server);
        for burst in
            server.bursts(Kind::ReadLoopSlow).iter().chain(server.bursts(Kind::HandlerSlow))
        {
            let longest = i64::try_from(burst.most).unwrap_or(i64::MAX);
            let is_mqtt = is_of_mqtt_clients(burst);
            let is_serious = (burst.count >= out.settings.count(&LINES) && !is_mqtt)
                || longest >= out.settings.millis(&LONG);
            let (kind, what) = if burst.kind == Kind::HandlerSlow {
                ("handler", Phrase::from("the handler of ").names(&burst.names.values()))
            } else if is_mqtt {
                ("read_loop", Phrase::from("the read loop of an MQTT client"))
            } else {
                ("read_loop", Phrase::from("a read loop"))
            };
            let step = Phrase::from("check the CPU throttling and the disk latency of ").subject();
            let claim =
                Claim::new(Verb::event("stalled"), quantity(burst.count, "time", "times"), step)
                    .at_that_time()
                    .together("")
                    .detail(what.text(&format!(" took up to {}", duration_ms(longest))));
            let severity = if is_serious { Severity::Warning } else { Severity::Info };
            out.tell(
                happened((server, burst), seat(server), (kind, severity), claim)
                    .detail("longest_ms", longest),
            );
        }
        for burst in server.bursts(Kind::IngestDropped) {
            let stream = asset_in_words(&burst.about, "a stream");
            let step = Phrase::from("make the publishers to ")
                .sentence(&stream)
                .text(" wait for their acks");
            let claim = Claim::new(
                Verb::event("dropped"),
                Phrase::from("messages for ").sentence(&stream),
                step,
            )
            .then("if the disk keeps up, raise max_buffered_msgs and max_buffered_size")
            .detail("they arrived faster than it could store them");
            out.tell(happened(
                (server, burst),
                seat(server),
                ("dropped", Severity::Warning),
                claim,
            ));
        }
    }
}

/// The read loop of an MQTT client waits while JetStream creates its streams and consumers, which delays nobody else.
fn is_of_mqtt_clients(burst: &Burst) -> bool {
    let is_mqtt = |line: &str| line.split(" - ").nth(1).is_some_and(|id| id.starts_with("mid"));
    burst.kind == Kind::ReadLoopSlow && is_mqtt(&burst.first.text) && is_mqtt(&burst.last().text)
}

/// `JETSTREAM_005`.
pub(crate) fn api_dropped(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::ApiDropped) {
        let step = "find the clients that send the most JetStream API requests, such as consumer info in a loop";
        let what = at_least(burst.most.max(1), "JetStream API request", "JetStream API requests");
        let claim = Claim::new(Verb::event("dropped"), what, step)
            .together("JetStream API requests")
            .detail("its queue reached request_queue_limit");
        out.tell(happened((server, burst), seat(server), ("dropped", Severity::Warning), claim));
    }
}
