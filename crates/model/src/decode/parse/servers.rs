//! Replies of servers, in the envelope of `$SYS` or bare as a monitoring port sends them.

use std::sync::{Arc, OnceLock};

use nats_hindsight_snapshot::format::{Body, Reply};
use nats_hindsight_snapshot::wire::{
    self, Accountz, BareReply, Envelope, Leafz, Routez, SoundConnz, Statsz, Varz,
};
use nats_hindsight_snapshot::{Endpoint, json};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use smol_str::SmolStr;

use super::reply::{Content, ServerReply};
use super::text::{owned, time};
use super::{connections, port_url};
use crate::epoch::{
    AccountzRecord, LeafzRecord, PeerRecord, RoutezRecord, ServerIdentity, SettingsRecord,
    StatszRecord, VarzRecord,
};
use crate::order::Order as _;
use crate::rows::{self, Layout, Quota};

/// Why a reply is useless without the id of its server.
pub(crate) const NO_SERVER: &str = "the reply does not say which server it is from";

/// Parses the records of a reply; `None` for endpoints of which only rows are read.
pub(super) fn parse(
    line: &Reply<'_>,
    body: &Body<'_>,
    with_settings: bool,
) -> Option<Result<ServerReply, String>> {
    let bare = port_url(line).is_some();
    Some(match line.endpoint {
        Endpoint::VARZ => parse_varz(body, bare, with_settings),
        Endpoint::STATSZ => read(body, bare, statsz),
        Endpoint::ROUTEZ => read(body, bare, routez),
        Endpoint::ACCOUNTZ => read(body, bare, accountz),
        Endpoint::LEAFZ => read(body, bare, leafz),
        Endpoint::CONNZ | Endpoint::CONNZ_CLOSED => read_any(body, bare, connections::page),
        _ => return None,
    })
}

/// The records of a page of connections that was read already.
pub(super) fn connections(read: &SoundConnz<'_>) -> Option<ServerReply> {
    let server = sender(read.server.as_ref()).ok()?;
    Some(reply(server, Some(Ok(&read.page)), |server, page| connections::page(server, page)))
}

/// Reads the sender of a reply and its rows in one pass.
pub(super) fn parse_rows(
    line: &Reply<'_>,
    body: &Body<'_>,
    layout: &Arc<Layout>,
    quota: &Quota,
) -> Result<ServerReply, String> {
    let bare = port_url(line).is_some();
    if !layout.wants(&line.endpoint) {
        return read(body, bare, |_, _: &IgnoredAny| Content::Nothing);
    }
    let (named, rows, unreadable) = match rows::read(&line.endpoint, body, bare, layout, quota) {
        Ok(reply) => (reply.server, reply.rows, None),
        // A reply that cannot be read still proves that its server answered.
        Err(why) if bare => (None, None, Some(why)),
        Err(why) => {
            let envelope: Envelope<'_> = body.parse().map_err(|error| error.to_string())?;
            (envelope.server, None, Some(why))
        }
    };
    let server = if bare {
        port_sender(body)?
    } else if line.endpoint == Endpoint::JSZ && line.filter().is_some() {
        // The file of one stream in an archive may not say whose it is.
        named.map(|server| identity(&server, false)).unwrap_or_default()
    } else {
        sender(named.as_ref())?
    };
    Ok(ServerReply { server: Arc::new(server), content: Content::Nothing, rows, unreadable })
}

/// Settings have a record of their own, because they can be read even if another field of VARZ has
/// an unexpected type.
fn parse_varz(body: &Body<'_>, bare: bool, with_settings: bool) -> Result<ServerReply, String> {
    let settings = |server: &ServerIdentity| {
        with_settings.then(|| {
            let (server, body) = (server.id.clone(), Arc::from(body.bytes()));
            Arc::new(SettingsRecord { server, bare, body, parsed: OnceLock::new() })
        })
    };
    let mut reply = read(body, bare, |server, varz: &Varz<'_>| {
        Content::Varz(Some(Arc::new(varz_record(server, varz))), settings(server))
    })?;
    if reply.unreadable.is_some() {
        reply.content = Content::Varz(None, settings(&reply.server));
    }
    Ok(reply)
}

/// Reads the sender of a reply, and its content as `T`. If it is sound, that takes one pass.
fn read<'a, T: Deserialize<'a>>(
    body: &Body<'a>,
    bare: bool,
    make: impl FnOnce(&ServerIdentity, &T) -> Content,
) -> Result<ServerReply, String> {
    let sound = (!bare).then(|| json::parse_sound::<Envelope<'a, T>>(body.bytes()));
    let Some(envelope) = sound.flatten() else { return read_any(body, bare, make) };
    let content = envelope.data.or(envelope.statsz).filter(|_| envelope.error.is_none());
    Ok(reply(sender(envelope.server.as_ref())?, content.map(Ok), make))
}

/// The same in two passes, because a reply that cannot be read still proves that its server answered.
fn read_any<'a, T: Deserialize<'a>>(
    body: &Body<'a>,
    bare: bool,
    make: impl FnOnce(&ServerIdentity, &T) -> Content,
) -> Result<ServerReply, String> {
    if bare {
        let server = port_sender(body)?;
        return Ok(reply(server, Some(body.parse().map_err(|error| error.to_string())), make));
    }
    let envelope: Envelope<'a, &'a RawValue> = body.parse().map_err(|error| error.to_string())?;
    let content = envelope.data.or(envelope.statsz).filter(|_| envelope.error.is_none());
    let content = content
        .map(|raw| serde_json::from_slice(raw.get().as_bytes()).map_err(|error| error.to_string()));
    Ok(reply(sender(envelope.server.as_ref())?, content, make))
}

fn reply<T>(
    server: ServerIdentity,
    content: Option<Result<T, String>>,
    make: impl FnOnce(&ServerIdentity, &T) -> Content,
) -> ServerReply {
    let (content, unreadable) = match content {
        Some(Ok(content)) => (make(&server, &content), None),
        Some(Err(why)) => (Content::Nothing, Some(why)),
        None => (Content::Nothing, None),
    };
    ServerReply { server: Arc::new(server), content, rows: None, unreadable }
}

/// The server that an envelope names. An envelope without its id is useless.
fn sender(server: Option<&wire::ServerIdentity<'_>>) -> Result<ServerIdentity, String> {
    let server = server.map(|server| identity(server, false));
    server.filter(|server| !server.id.is_empty()).ok_or_else(|| NO_SERVER.to_owned())
}

/// The server that sent a reply without envelope. Its id is empty if the reply does not hold it.
fn port_sender(body: &Body<'_>) -> Result<ServerIdentity, String> {
    let reply: BareReply<'_> = body.parse().map_err(|error| error.to_string())?;
    Ok(identity(&reply.into(), true))
}

/// A server as a reply describes it.
fn identity(server: &wire::ServerIdentity<'_>, bare: bool) -> ServerIdentity {
    // An envelope omits `jetstream` if it is off.
    let jetstream = server.jetstream.or((!bare).then_some(false));
    ServerIdentity {
        id: owned(server.id.as_ref()).unwrap_or_default(),
        name: owned(server.name.as_ref()),
        cluster: owned(server.cluster.as_ref()),
        domain: owned(server.domain.as_ref()),
        version: owned(server.version.as_ref()),
        now: time(server.time.as_deref()),
        jetstream,
        bare,
    }
}

fn varz_record(server: &ServerIdentity, varz: &Varz<'_>) -> VarzRecord {
    VarzRecord {
        server: server.id.clone(),
        bare: server.bare,
        git_commit: owned(varz.git_commit.as_ref()),
        go: owned(varz.go.as_ref()),
        start: time(varz.start.as_deref()),
        now: time(varz.now.as_deref()),
        connections: varz.connections,
        remotes: varz.remotes,
        in_msgs: varz.in_msgs,
        out_msgs: varz.out_msgs,
        host: owned(varz.host.as_ref()),
        port: varz.port,
        jetstream: varz.jetstream,
        operator_mode: varz.trusted_operators_jwt || varz.trusted_operators_claim,
    }
}

fn statsz(server: &ServerIdentity, statsz: &Statsz<'_>) -> Content {
    Content::Statsz(Arc::new(StatszRecord {
        server: server.id.clone(),
        start: time(statsz.start.as_deref()),
        now: server.now,
        connections: statsz.connections,
        active_servers: statsz.active_servers,
    }))
}

fn routez(server: &ServerIdentity, routez: &Routez<'_>) -> Content {
    let mut peers: Vec<PeerRecord> = routez
        .routes
        .iter()
        .filter_map(|route| {
            let id = owned(route.remote_id.as_ref())?;
            let name = owned(route.remote_name.as_ref()).unwrap_or_else(|| id.clone());
            Some(PeerRecord { id, name, ip: owned(route.ip.as_ref()) })
        })
        .collect();
    peers.order();
    peers.dedup_by(|a, b| a.id == b.id);
    Content::Routez(Arc::new(RoutezRecord { server: server.id.clone(), bare: server.bare, peers }))
}

fn accountz(server: &ServerIdentity, accountz: &Accountz<'_>) -> Content {
    Content::Accountz(Arc::new(AccountzRecord {
        server: server.id.clone(),
        bare: server.bare,
        system_account: owned(accountz.system_account.as_ref()),
        accounts: accountz.accounts.iter().map(SmolStr::new).collect(),
    }))
}

fn leafz(server: &ServerIdentity, leafz: &Leafz<'_>) -> Content {
    let mut leafs: Vec<_> = leafz
        .leafs
        .iter()
        .map(|leaf| (owned(leaf.name.as_ref()).unwrap_or_default(), owned(leaf.account.as_ref())))
        .collect();
    leafs.order();
    Content::Leafz(Arc::new(LeafzRecord { server: server.id.clone(), leafs }))
}
