//! `USER_002`: a user has very many connections.

use std::cmp::Reverse;

use serde_json::{Value, json};

use crate::check::Check;
use crate::kit::{Bad, Judged, Login, ON_USERS, Outcome, UserCheck, scan_users};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "USER_002",
    slug: "excessive-user-connections",
    title: "a user has very many connections",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&CONNECTIONS],
    scan: scan_users::<ExcessiveUserConnections>(),
    page: include_str!("user_002_excessive_user_connections.md"),
    ..ON_USERS
};

static CONNECTIONS: Threshold =
    Threshold::count("connections", 100, "connections of one user over all servers");

/// Most programs in the details.
const SHOWN: usize = 50;

struct ExcessiveUserConnections;

impl UserCheck for ExcessiveUserConnections {
    fn judge(user: &Login, at: &Judging<'_>) -> Judged {
        let (connections, most) = (user.connections(), at.settings.count(&CONNECTIONS));
        if connections < most.max(1) {
            return Ok(Outcome::Ok);
        }
        let mut programs: Vec<_> = user.programs.iter().collect();
        programs.sort_by_key(|(_, count)| Reverse(**count));
        let Some(&((name, ip), largest)) = programs.first() else { return Ok(Outcome::Ok) };
        let claim = |step| {
            Claim::new(Verb::HAVE, "very many connections", step).detail(connections.to_string())
        };
        let bad = if *largest >= most && user.addresses_differ {
            let program = if name.is_empty() { ip } else { name };
            let step = Phrase::from("find out why ").name(program).text(" opens so many");
            let summary =
                format!("{largest} of {connections} connections are from one program at {ip}");
            Bad::new(Severity::Warning, claim(step), summary).kind("leak")
        } else {
            let step = Phrase::from("give each program a user of its own");
            let summary = format!(
                "{connections} connections share one credential, which can only be revoked for all"
            );
            Bad::new(Severity::Info, claim(step), summary).kind("shared")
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
