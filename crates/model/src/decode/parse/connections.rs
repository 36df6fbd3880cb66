//! CONNZ, reduced to the connections that subscribe to `$SRV` or carry a JWT.

use jiff::Timestamp;
use memchr::{memchr, memchr2};
use nats_hindsight_snapshot::wire::{Connection, Connz, UserClaims};
use smol_str::SmolStr;

use super::reply::Content;
use super::text::{client_name, owned, time};
use crate::epoch::{ConnectionRecord, ConnzPage, Credential, Expiry, ServerIdentity};
use crate::rows::Row;
use crate::rows::tables::ConnectionPage;
use crate::rows::tables::connection::open;

/// The page as the server describes it.
pub(super) fn page(server: &ServerIdentity, connz: &Connz<'_>) -> Content {
    Content::Connz(ConnzPage {
        server: server.id.clone(),
        bare: server.bare,
        offset: connz.offset.unwrap_or(0),
        limit: connz.limit.unwrap_or(0),
        total: connz.total,
        rows: connz.connections.len() as u64,
        now: time(connz.now.as_deref()),
        connections: connz.connections.iter().filter_map(connection).collect(),
        ..ConnzPage::default()
    })
}

/// Only the ids of connections.
pub(super) fn ids(page: Row<'_, ConnectionPage>) -> Content {
    Content::ConnectionIds(page.below().filter_map(|row| row.get(open::ID).ok()).collect())
}

/// A row, if it announces a service, subscribes to all of them, or carries a JWT.
fn connection(row: &Connection<'_>) -> Option<ConnectionRecord> {
    let mut announces = Vec::new();
    let mut all_services = false;
    for subject in row.subscriptions() {
        match service_subject(subject) {
            // Each service is there once for each verb, and most connections have one service.
            Some(ServiceSubject::Instance(name, id))
                if announces.iter().take(2).any(|known| *known == (name, id)) => {}
            Some(ServiceSubject::Instance(name, id)) => announces.push((name, id)),
            Some(ServiceSubject::Wildcard) => all_services = true,
            None => {}
        }
    }
    let credential = credential(row);
    if announces.is_empty() && !all_services && credential.is_none() {
        return None;
    }
    announces.sort_unstable();
    announces.dedup();
    Some(ConnectionRecord {
        cid: row.cid.unwrap_or(0),
        // Servers before 2.9 name no kind; their rows are clients.
        kind: owned(row.kind.as_ref()).unwrap_or_else(|| "Client".into()),
        name: client_name(row.name.as_deref()),
        lang: owned(row.lang.as_ref()),
        version: owned(row.version.as_ref()),
        ip: owned(row.ip.as_ref()),
        account: owned(row.account.as_ref()),
        // Servers of 2.10 put the name of the user here.
        account_name: owned(row.name_tag.as_ref()).filter(|name| {
            credential.as_ref().is_none_or(|known| known.name.as_ref() != Some(name))
        }),
        start: time(row.start.as_deref()),
        stop: time(row.stop.as_deref()),
        reason: owned(row.reason.as_ref()),
        announces: announces
            .iter()
            .map(|(name, id)| (SmolStr::new(name), SmolStr::new(id)))
            .collect(),
        credential,
    })
}

/// The credential of a connection; `None` if it carries no JWT.
fn credential(row: &Connection<'_>) -> Option<Credential> {
    let jwt = row.jwt.as_deref().filter(|jwt| !jwt.is_empty())?;
    let key = row.authorized_user.as_deref().filter(|text| is_user_key(text)).map(SmolStr::new);
    let filled = |text: Option<String>| text.filter(|text| !text.is_empty()).map(SmolStr::from);
    Some(match UserClaims::of(jwt) {
        Some(claims) => Credential {
            user: filled(claims.sub).or(key),
            name: filled(claims.name),
            issuer: filled(claims.iss),
            expires: expiry(claims.exp),
        },
        None => Credential { user: key, name: None, issuer: None, expires: Expiry::Unreadable },
    })
}

/// Whether a text is the public key of a user. The collector may have scrubbed it.
fn is_user_key(text: &str) -> bool {
    text.len() == 56 && text.starts_with('U')
}

/// A time that no calendar holds counts as never.
fn expiry(seconds: Option<i64>) -> Expiry {
    let seconds = seconds.filter(|seconds| *seconds > 0);
    seconds.and_then(|s| Timestamp::from_second(s).ok()).map_or(Expiry::Never, Expiry::At)
}

enum ServiceSubject<'a> {
    /// Name and id of an instance.
    Instance(&'a str, &'a str),
    /// A wildcard that covers `$SRV.PING.<name>`.
    Wildcard,
}

/// Reads a subject of the service protocol, `$SRV.<verb>.<name>[.<id>]`. Neither names nor ids hold
/// a dot.
fn service_subject(subject: &str) -> Option<ServiceSubject<'_>> {
    let is_wildcard = |token: &str| token == "*" || token == ">";
    if memchr2(b'*', b'>', subject.as_bytes()).is_some() && subject.split('.').any(is_wildcard) {
        let mut tokens = subject.split('.').zip(["$SRV", "PING"]);
        let covers = tokens.all(|(token, wanted)| token == wanted || is_wildcard(token));
        return covers.then_some(ServiceSubject::Wildcard);
    }
    let verbs = ["$SRV.PING.", "$SRV.INFO.", "$SRV.STATS."];
    let rest = verbs.iter().find_map(|verb| subject.strip_prefix(verb))?;
    // With AVX-512, comparing an empty text is slow unless it points into another one.
    let (name, id) = rest.split_at(memchr(b'.', rest.as_bytes()).unwrap_or(rest.len()));
    let id = id.strip_prefix('.').unwrap_or(id);
    memchr(b'.', id.as_bytes()).is_none().then_some(ServiceSubject::Instance(name, id))
}
