//! The finding of a user whose credentials expire.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::epoch::Expiry;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::users::{User, UserConnection, UserKey};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::{EXPIRING_WITHIN, Lifetimes, SHORT_LIVED, URGENT_WITHIN};
use crate::kit::valid_until;
use crate::report::{Severity, rfc3339};
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Judging, Phrase, Verb};

/// Most connections listed.
const LISTED: usize = 50;

type Place<'a> = (&'a (SmolStr, u64), &'a UserConnection, Timestamp);

/// The finding of a user, if one of its JWTs expires soon. A user has several while they are
/// renewed; the one that expires first counts.
pub(super) fn draft(
    key: &UserKey,
    user: &User,
    lifetimes: &Lifetimes,
    servers: &BTreeMap<SmolStr, SmolStr>,
    out: &Judging<'_>,
) -> Option<FindingDraft> {
    let left = |at: Timestamp| at.as_millisecond() - out.context.time.as_millisecond();
    let mut soon: Vec<Place<'_>> = user
        .connections
        .iter()
        .filter_map(|(place, held)| match held.expires {
            Expiry::At(at) if left(at) <= out.settings.millis(&EXPIRING_WITHIN) => {
                Some((place, held, at))
            }
            _ => None,
        })
        .collect();
    soon.order_by_key(|(place, _, at)| (*at, *place));
    let (_, first, at) = *soon.first()?;
    let stage = match left(at) {
        left if left <= 0 => "expired",
        left if left <= out.settings.millis(&URGENT_WITHIN) => "urgent",
        _ => "expiring",
    };
    let services: BTreeSet<&SmolStr> =
        soon.iter().flat_map(|(_, held, _)| &held.services).collect();
    // Such credentials are about to expire from the moment they are issued.
    let is_routine =
        stage == "urgent" && lifetimes.is_within(&key.1, out.settings.millis(&SHORT_LIVED));
    Some(FindingDraft {
        severity: if stage == "expiring" || is_routine {
            Severity::Info
        } else {
            Severity::Warning
        },
        claim: claim(at, left(at)),
        summary: summary(stage, at, left(at), soon.len(), &services),
        key_fields: BTreeMap::from([("stage", stage.into())]),
        details: json!({
            "stage": stage,
            "name": user.name,
            "user": key.1,
            "issuer": first.issuer,
            "expires": rfc3339(at),
            "expires_in_s": left(at).div_euclid(1000),
            "services": services,
            "connections": rows(&soon, servers),
            "connections_in_all": user.connections.len(),
        }),
        evidence: soon.iter().map(|row| fact(row, servers)).collect(),
        members: soon.iter().map(|((server, _), ..)| server.clone()).collect(),
    })
}

fn claim(end: Timestamp, left_ms: i64) -> Claim {
    let renew = Phrase::from("issue new credentials for ")
        .subject()
        .text(", and reconnect the clients with the new file");
    let (what, left) = match left_ms {
        ..=0 => ("expired credentials", String::new()),
        _ => ("expiring credentials", format!(" ({} left)", span(left_ms))),
    };
    let cause = Phrase::from("to find the cause, check why the credentials of ")
        .subject()
        .text(" were not renewed");
    Claim::new(Verb::HAVE, what, renew)
        .run(Command::new(
            "nats server report connections --account={account_id} --username={user_id}",
        ))
        .detail(format!("{}{left}", valid_until(end)))
        .afterwards(cause)
}

fn summary(
    stage: &str,
    at: Timestamp,
    left_ms: i64,
    connections: usize,
    services: &BTreeSet<&SmolStr>,
) -> String {
    let when = rfc3339(at);
    let carried = match connections {
        1 => "1 connection uses them".to_owned(),
        many => format!("{many} connections use them"),
    };
    let served = match services.first() {
        None => String::new(),
        Some(first) if services.len() == 1 => format!(", for service {first}"),
        Some(first) => format!(", for service {first} and {} more", services.len() - 1),
    };
    if stage == "expired" {
        return format!(
            "the credentials expired at {when}, and the user is not disconnected yet; \
             {carried}{served}"
        );
    }
    format!("the credentials expire in {}, at {when}; {carried}{served}", span(left_ms))
}

/// A time in the future, rounded down to hours or days, so that it never promises too much.
fn span(left_ms: i64) -> String {
    let minutes = left_ms / 60_000;
    match (minutes / 1440, minutes / 60, minutes) {
        (days, ..) if days >= 2 => format!("{days} days"),
        (_, hours, _) if hours >= 2 => format!("{hours} hours"),
        (.., minutes) => format!("{minutes} min"),
    }
}

fn rows(soon: &[Place<'_>], servers: &BTreeMap<SmolStr, SmolStr>) -> Vec<Value> {
    soon.iter()
        .take(LISTED)
        .map(|((server, cid), held, at)| {
            json!({
                "server": servers.get(server).unwrap_or(server),
                "cid": cid,
                "connection": held.name,
                "kind": held.kind,
                "expires": rfc3339(*at),
            })
        })
        .collect()
}

fn fact(((server, cid), held, at): &Place<'_>, servers: &BTreeMap<SmolStr, SmolStr>) -> Fact {
    let name = servers.get(server).unwrap_or(server);
    let path = format!("connections[cid={cid}].jwt.exp");
    Citation::data(Endpoint::CONNZ, name, held.bare).fact("JWT exp", at.as_second(), path)
}
