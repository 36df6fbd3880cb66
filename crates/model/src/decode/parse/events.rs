//! Events that servers publish, reduced to those that checks read.

use nats_hindsight_snapshot::lines::EventLine;
use nats_hindsight_snapshot::wire::{ClientEvent, ServerIdentity};
use serde::Deserialize;

use super::text::{client_name, owned, time};
use crate::epoch::{Event, EventRecord, Leave};

/// Parses an event; `None` if no check reads events of its subject.
pub(crate) fn event(line: &EventLine<'_>) -> Result<Option<EventRecord>, String> {
    let tokens: Vec<&str> = line.subject.split('.').collect();
    let event = match tokens.as_slice() {
        // Only users of the system account can publish on `$SYS`, so an event that was heard in
        // another account does not come from a server.
        _ if line.account.is_some() => None,
        ["$SYS", "SERVER", id, "SHUTDOWN"] => Some(farewell(line, id, Leave::Shutdown)?),
        ["$SYS", "SERVER", id, "LAMEDUCK"] => Some(farewell(line, id, Leave::LameDuck)?),
        ["$SYS", "ACCOUNT", _, "DISCONNECT"] => disconnect(line)?,
        _ => None,
    };
    Ok(event.map(|event| EventRecord { arrival: line.arrival, event }))
}

fn body<'a, T: Deserialize<'a>>(line: &EventLine<'a>) -> Result<T, String> {
    let text = line.body.ok_or("the event is not JSON")?.get();
    serde_json::from_str(text).map_err(|error| error.to_string())
}

fn farewell(line: &EventLine<'_>, id: &str, leave: Leave) -> Result<Event, String> {
    let info: ServerIdentity<'_> = body(line)?;
    if info.id.is_some_and(|named| named != id) {
        return Err("the event is about another server than its subject".to_owned());
    }
    Ok(Event::Farewell { server: id.into(), leave })
}

fn disconnect(line: &EventLine<'_>) -> Result<Option<Event>, String> {
    let event: ClientEvent<'_> = body(line)?;
    let client = event.client.unwrap_or_default();
    let server = event.server.and_then(|server| owned(server.id.as_ref()));
    Ok(server.zip(client.id).map(|(server, cid)| Event::Disconnect {
        server,
        cid,
        reason: owned(event.reason.as_ref()).unwrap_or_default(),
        name: client_name(client.name.as_deref()),
        stop: time(client.stop.as_deref()),
    }))
}
