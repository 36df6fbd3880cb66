//! Recognises the replies of servers and services, bare or in the envelope of `$SYS`.

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::REPLY_TYPE_PREFIX;

use super::{Context, Outcome, add, error, fragment, note, repeated_key, shortened};
use crate::document::by_keys;
use crate::pasted::found::Found;
use crate::pasted::json::{Fields, View};
use crate::reading::Kind;

/// What users call each endpoint over HTTP, and as a request.
const SOURCES: [(Endpoint, &str, &str); 20] = [
    (Endpoint::VARZ, "/varz", "VARZ"),
    (Endpoint::JSZ, "/jsz", "JSZ"),
    (Endpoint::HEALTHZ, "/healthz", "HEALTHZ"),
    (Endpoint::CONNZ, "/connz", "CONNZ"),
    (Endpoint::CONNZ_CLOSED, "/connz?state=closed", "CONNZ"),
    (Endpoint::ROUTEZ, "/routez", "ROUTEZ"),
    (Endpoint::GATEWAYZ, "/gatewayz", "GATEWAYZ"),
    (Endpoint::LEAFZ, "/leafz", "LEAFZ"),
    (Endpoint::SUBSZ, "/subsz", "SUBSZ"),
    (Endpoint::ACCOUNTZ, "/accountz", "ACCOUNTZ"),
    (Endpoint::ACCOUNTZ_DETAIL, "/accountz", "ACCOUNTZ"),
    (Endpoint::ACCOUNT_STATZ, "/accstatz", "ACCOUNT_STATZ"),
    (Endpoint::RAFTZ, "/raftz", "RAFTZ"),
    (Endpoint::IPQUEUESZ, "/ipqueuesz", "IPQUEUESZ"),
    (Endpoint::EXPVARZ, "/debug/vars", "EXPVARZ"),
    (Endpoint::STATSZ, "STATSZ", "STATSZ"),
    (Endpoint::USER_INFO, "$SYS.REQ.USER.INFO", "$SYS.REQ.USER.INFO"),
    (Endpoint::SRV_PING, "$SRV.PING", "$SRV.PING"),
    (Endpoint::SRV_INFO, "$SRV.INFO", "$SRV.INFO"),
    (Endpoint::SRV_STATS, "$SRV.STATS", "$SRV.STATS"),
];

pub(super) fn source(endpoint: &Endpoint, in_envelope: bool) -> &'static str {
    let names = SOURCES.iter().find(|(known, ..)| known == endpoint);
    names.map_or("reply", |(_, http, request)| if in_envelope { request } else { http })
}

pub(super) fn envelope(view: View<'_>, fields: &Fields<'_>, found: &mut Found) -> Option<Outcome> {
    let server = fields.get("server").filter(|server| server.is_object())?;
    if !fields.has_any(&["data", "statsz", "error"]) {
        return None;
    }
    let identity = server.fields();
    let is_nats = identity.has_any(&["ver", "seq"]) || identity.has(&["name", "id"]);
    let name = identity.text("name").map(|name| format!("Server `{}`", shortened(&name)));
    if is_nats
        && let Some(outcome) =
            error(fields.get("error"), name.as_deref().unwrap_or("A server"), found)
    {
        return Some(outcome);
    }
    let data = fields.inner("data");
    if data.repeats_key() {
        return Some(repeated_key(fields, view.line(), found));
    }
    let is_statsz = fields.get("statsz").is_some_and(View::is_object) && !fields.has(&["data"]);
    let is_open = fields.get("data").is_some_and(View::is_open);
    let whole = if is_statsz { Some(Endpoint::STATSZ) } else { endpoint(&data, true) };
    match whole.or_else(|| fragment::endpoint(&data, false).filter(|_| is_open)) {
        Some(endpoint) => {
            let source = source(&endpoint, true);
            Some(add(Kind::Reply(endpoint), source, view, found))
        }
        None if !is_nats || fragment::endpoint(&data, false).is_some() => None,
        None if is_open || view.is_open() => Some(Outcome::Unusable),
        None => Some(note(
            view,
            "This reply of a server is empty, or of a kind that no check reads.",
            found,
        )),
    }
}

pub(super) fn bare(
    view: View<'_>,
    fields: &Fields<'_>,
    context: Context,
    found: &mut Found,
) -> Option<Outcome> {
    let endpoint = endpoint(fields, context.is_expected && !context.is_headless)?;
    let source = source(&endpoint, false);
    Some(add(Kind::Reply(endpoint), source, view, found))
}

/// The endpoint of a reply that has all the keys by which it is known. Replies whose keys other programs use too are
/// recognised only where a reply is expected.
pub(super) fn endpoint(fields: &Fields<'_>, is_expected: bool) -> Option<Endpoint> {
    match fields.text("type").as_deref().and_then(|kind| kind.strip_prefix(REPLY_TYPE_PREFIX)) {
        Some("ping_response") => return Some(Endpoint::SRV_PING),
        Some("info_response") => return Some(Endpoint::SRV_INFO),
        Some("stats_response") => return Some(Endpoint::SRV_STATS),
        _ => {}
    }
    let user = ["user", "account", "account_name", "user_name", "permissions", "expires"];
    match by_keys(|keys| fields.has(keys)) {
        Some(Endpoint::CONNZ) => Some(connections(fields)),
        Some(Endpoint::ACCOUNTZ) if fields.has(&["memory"]) => Some(Endpoint::JSZ),
        Some(Endpoint::USER_INFO) if !is_expected || !fields.has_only(&user) => None,
        Some(endpoint) => Some(endpoint),
        None if fields.has(&["server_id", "now", "disabled"]) => Some(Endpoint::JSZ),
        None if is_expected && is_health(fields) => Some(Endpoint::HEALTHZ),
        None => keyed_by_name(fields),
    }
}

/// Connections are closed if all of them have an end.
pub(super) fn connections(fields: &Fields<'_>) -> Endpoint {
    let is_closed = |item: View<'_>| item.is_open() || item.fields().has(&["stop"]);
    let are_closed = fields.first_of("connections").has(&["stop"])
        && fields.get("connections").is_some_and(|list| list.all_items(is_closed));
    if are_closed { Endpoint::CONNZ_CLOSED } else { Endpoint::CONNZ }
}

fn is_health(fields: &Fields<'_>) -> bool {
    let explains = fields.has_any(&["error", "errors", "status_code"]);
    fields.has_only(&["status", "status_code", "error", "errors"])
        && match fields.text("status").as_deref() {
            Some("ok" | "unavailable") => true,
            Some("error" | "na") => explains,
            _ => false,
        }
}

/// Replies whose keys are names: of queues, or of accounts with their Raft groups.
fn keyed_by_name(fields: &Fields<'_>) -> Option<Endpoint> {
    let first = |fields: &Fields<'_>| {
        fields.0.iter().all(|(_, value)| value.is_object()) && !fields.0.is_empty()
    };
    let inner = first(fields).then(|| fields.0[0].1.fields())?;
    if inner.has(&["pending"]) && inner.has_only(&["pending", "in_progress"]) {
        return Some(Endpoint::IPQUEUESZ);
    }
    let group = first(&inner).then(|| inner.0[0].1.fields())?;
    (group.has(&["id", "state", "size"]) && group.has_any(&["quorum_needed", "committed", "term"]))
        .then_some(Endpoint::RAFTZ)
}
