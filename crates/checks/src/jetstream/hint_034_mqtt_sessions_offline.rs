//! `HINT_034`: the server keeps messages for MQTT sessions that are offline.

use std::collections::BTreeSet;

use nats_hindsight_model::assets::{ConsumerRole, StreamRole};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, consumer, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "HINT_034",
    slug: "mqtt-sessions-offline",
    title: "the server keeps messages for MQTT sessions that are offline",
    severity: Severity::Info,
    category: "Saturation",
    scan: scan::<MqttSessionsOffline>().finds(Trouble::Waste),
    page: include_str!("hint_034_mqtt_sessions_offline.md"),
    ..ON_STREAMS
};

struct MqttSessionsOffline;

impl RowCheck for MqttSessionsOffline {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MESSAGES.declared(),
        stream::BYTES.declared(),
        stream::CONSUMERS.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::PENDING.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        if stream.role()? != StreamRole::Mqtt {
            return Ok(Outcome::NotApplicable);
        }
        let (mut sessions, mut pending) = (BTreeSet::new(), 0_u64);
        for (_, row) in stream.consumers()? {
            let is_offline = ConsumerRole::of(&row)? == ConsumerRole::MqttSession
                && !row.get(consumer::PUSH_BOUND)?;
            let name = row.text(consumer::NAME).and_then(|name| session_of(name));
            if let (true, Some(session), waiting @ 1..) =
                (is_offline, name, row.get(consumer::PENDING)?)
            {
                sessions.insert(session);
                pending = pending.saturating_add(waiting);
            }
        }
        if sessions.is_empty() {
            return Ok(Outcome::Ok);
        }
        let count = quantity(sessions.len() as u64, "session", "sessions");
        let step = "if the backlog keeps growing, check for devices that were retired with a persistent session";
        let verb = Verb::state("keeps", "keep", "kept");
        let claim = Claim::new(verb, "messages for offline MQTT sessions", step)
            .run(Command::new("nats consumer report {stream}"))
            .detail(format!("{} pending for {count}", quantity(pending, "message", "messages")));
        Bad::of(Severity::Info, claim)
            .detail("sessions", sessions.len())
            .detail("pending", pending)
            .into()
    }
}

/// The consumer of a subscription is named after the hash of its client ID. Those that start with
/// `$` deliver protocol packets.
fn session_of(consumer: &str) -> Option<&str> {
    if consumer.starts_with('$') { None } else { consumer.split('_').next() }
}
