//! `USER_002`: a user has very many connections.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::users::UserKey;
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::logins::{self, Facts, Login};
use crate::check::{Check, Follow, Scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, FindingDraft, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "USER_002",
    slug: "excessive-user-connections",
    title: "a user has very many connections",
    severity: Severity::Warning,
    category: "Saturation",
    subject: "user, server",
    required: &[&[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&CONNECTIONS],
    scan: Scan::follow::<ExcessiveUserConnections>(),
    page: include_str!("user_002_excessive_user_connections.md"),
};

static CONNECTIONS: Threshold =
    Threshold::count("connections", 100, "connections of one user over all servers");

/// Most programs in the details.
const SHOWN: usize = 50;

struct ExcessiveUserConnections;

impl Follow for ExcessiveUserConnections {
    type Facts = Facts;
    type State = BTreeSet<UserKey>;
    const COLUMNS: &'static [&'static Declared] = logins::COLUMNS;

    fn observe(view: &View<'_>) -> Facts {
        logins::observe(view)
    }

    fn judge(found: &mut Self::State, servers: &Facts, out: &mut Judging<'_>) {
        let users = servers.iter().filter_map(|server| server.told.as_ref().ok()?.as_ref().ok());
        let logins = users.flat_map(|users| users.values());
        let addresses: BTreeSet<&SmolStr> =
            logins.flat_map(|login| login.programs.keys().map(|(_, ip)| ip)).collect();
        // Behind a proxy all clients have the same address, which says nothing then.
        let tells_apart = addresses.len() > 1;
        logins::judge(found, servers, out, |login, at| {
            draft(login, at.settings.count(&CONNECTIONS), tells_apart)
        });
    }
}

fn draft(login: &Login, most: u64, tells_apart: bool) -> Option<FindingDraft> {
    let connections = login.connections();
    if connections < most.max(1) {
        return None;
    }
    let mut programs: Vec<(&(SmolStr, SmolStr), &u64)> = login.programs.iter().collect();
    programs.order_by_key(|(program, count)| (std::cmp::Reverse(**count), *program));
    let ((name, ip), largest) = *programs.first()?;
    let leaks = *largest >= most && tells_apart;
    let (kind, step, summary) = if leaks {
        let program = if name.is_empty() { ip } else { name };
        (
            "leak",
            Phrase::from("find out why ").name(program).text(" opens so many"),
            format!("{largest} of {connections} connections are from one program at {ip}"),
        )
    } else {
        (
            "shared",
            Phrase::from("give each program a user of its own"),
            format!(
                "{connections} connections share one credential, which can only be revoked for all"
            ),
        )
    };
    let rows = programs
        .iter()
        .take(SHOWN)
        .map(|((name, ip), count)| json!({ "name": name, "ip": ip, "connections": count }));
    Some(FindingDraft {
        severity: if leaks { Severity::Warning } else { Severity::Info },
        claim: Claim::new(Verb::HAVE, "very many connections", step)
            .detail(connections.to_string()),
        summary,
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: json!({
            "kind": kind, "connections": connections, "programs": rows.collect::<Vec<Value>>(),
        }),
        evidence: vec![login.fact.clone()],
        members: BTreeSet::new(),
    })
}
