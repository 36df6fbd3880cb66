//! `USER_002`: a user has a high number of connections.

use std::cmp::Reverse;

use serde_json::{Value, json};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, Login, ON_USERS, Outcome, UserCheck, scan_users};
use crate::report::{Breakdown, Sentence, Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "USER_002",
    slug: "excessive-user-connections",
    title: "a user has a high number of connections",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&CONNECTIONS],
    scan: scan_users::<ExcessiveUserConnections>().finds(Trouble::HighCount),
    page: include_str!("user_002_excessive_user_connections.md"),
    ..ON_USERS
};

static CONNECTIONS: Threshold = Threshold::count(
    "connections",
    100,
    "connections of one user, across all servers, at which it is reported",
);

/// Most programs in the details.
const SHOWN: usize = 50;

struct ExcessiveUserConnections;

impl UserCheck for ExcessiveUserConnections {
    fn reading(user: &Login, at: &Judging<'_>) -> Option<Reading> {
        let reading = Reading::count("connections", user.connections());
        Some(reading.limit("threshold", at.settings.count(&CONNECTIONS)))
    }

    fn judge(user: &Login, at: &Judging<'_>) -> Judged {
        let (connections, most) = (user.connections(), at.settings.count(&CONNECTIONS));
        if connections < most.max(1) {
            return Ok(Outcome::Ok);
        }
        let mut programs: Vec<_> = user.programs.iter().collect();
        programs.sort_by_key(|(_, count)| Reverse(**count));
        let Some(&((name, ip), largest)) = programs.first() else { return Ok(Outcome::Ok) };
        let all = words::quantity(connections, "connection", "connections");
        let threshold = format!("threshold {}", words::number(most));
        let claim = |step| {
            let parts = programs.iter().map(|((name, ip), count)| (client(name, ip), **count));
            Claim::new(Verb::HAVE, all.as_str(), step)
                .run(Command::new("nats server report connections --account={account_id}"))
                .afterwards(
                    Phrase::from("to find the cause, check which clients connected as ").subject(),
                )
                .together("a high number of connections")
                .breakdown(
                    Breakdown::new("Clients with the most connections", parts)
                        .of_total(Unit::Count, connections),
                )
        };
        let bad = if *largest >= most && user.addresses_differ {
            let (client, largest) = (client(name, ip), words::number(*largest));
            let step = Phrase::from("check ").sentence(&client).text(" for a connection leak");
            let claim = claim(step)
                .detail(
                    Phrase::from(format!("{largest} from "))
                        .sentence(&client)
                        .text(&format!(" ({threshold})")),
                )
                .afterwards(Phrase::from("to find the cause, read the log of ").sentence(&client));
            let summary = format!("{largest} of the user's {all} come from {client} ({threshold})");
            Bad::new(Severity::Warning, claim, summary).kind("leak")
        } else {
            let step =
                Phrase::from("give each application its own user instead of sharing ").subject();
            let summary = format!(
                "{all} share one user ({threshold}), whose credentials can only be revoked for all of them"
            );
            Bad::new(Severity::Info, claim(step).detail(threshold), summary).kind("shared")
        };
        let rows = programs
            .iter()
            .take(SHOWN)
            .map(|((name, ip), count)| json!({ "name": name, "ip": ip, "connections": count }));
        bad.detail("connections", connections)
            .detail("programs", rows.collect::<Value>())
            .facts([user.fact.clone()])
            .into()
    }
}

/// `client billing at 10.0.0.7`, or `the client at 10.0.0.7` if it has no name.
fn client(name: &str, ip: &str) -> Sentence {
    let named =
        if name.is_empty() { "the client".into() } else { Sentence::from("client ").name(name) };
    if ip.is_empty() { named } else { named.text(" at ").name(ip) }
}
