//! Replies of service instances.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use memchr::memmem::Finder;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Body, Reply};
use nats_hindsight_snapshot::json::ascii_text;
use nats_hindsight_snapshot::secrets::{Content, quotable, quotable_metadata};
use nats_hindsight_snapshot::wire::{
    Lenient, REPLY_TYPE_PREFIX, ServiceEndpoint, ServiceMetadata, ServiceOutline,
};
use serde_json::value::RawValue;
use smol_str::SmolStr;

use super::text::{owned, time};
use crate::decode::cache::ByteCache;
use crate::epoch::{EndpointWork, InstanceReply, ServedEndpoint};
use crate::order::Order as _;

/// Metadata of an instance, empty if unset; `None` if it cannot be read.
type Metadata = Option<Arc<BTreeMap<String, String>>>;

/// The endpoints that a reply announces.
#[derive(Clone)]
struct Announced {
    /// `None` if they cannot be read.
    endpoints: Option<Arc<[ServedEndpoint]>>,
    /// Whether some queue group cannot be read.
    mistyped_group: bool,
}

/// What all instances of a service have in common.
#[derive(Default)]
pub(crate) struct ServicePartCache {
    /// Whole replies, found by all of their bytes but the id.
    alike: ByteCache<Arc<InstanceReply>, MAX_PART_BYTES>,
    metadata: ByteCache<Metadata, MAX_PART_BYTES>,
    endpoints: ByteCache<Announced, MAX_PART_BYTES>,
}

/// Bytes of JSON whose values are kept, for each kind of part.
const MAX_PART_BYTES: usize = 32 << 20;

impl ServicePartCache {
    /// Forgets what this thread did not meet in its last epoch.
    pub(crate) fn next_epoch(&self) {
        self.alike.next_own_generation();
        self.metadata.next_own_generation();
        self.endpoints.next_own_generation();
    }
}

/// Parses a reply into its id and the rest. Mostly one that differs at most in its id was parsed before.
pub(super) fn parse(
    line: &Reply<'_>,
    body: &Body<'_>,
    cache: &ServicePartCache,
) -> Result<(SmolStr, Arc<InstanceReply>), String> {
    let source = line.source.as_deref().unwrap_or_default();
    let parts = around(source, body.bytes());
    let key = parts.and_then(|[before, _, after]| cache.alike.own_key(&[before, after]));
    if let Some(alike) = key.and_then(|key| cache.alike.get(&key)) {
        return Ok((SmolStr::new(source), alike));
    }
    let outline: ServiceOutline<'_> = body.parse().map_err(|error| error.to_string())?;
    let typed = outline.reply_type.as_deref().is_some_and(|t| t.starts_with(REPLY_TYPE_PREFIX));
    let id = outline.id.as_deref().filter(|id| !id.is_empty());
    let (Some(name), Some(id), true) = (owned(outline.name.as_ref()), id, typed) else {
        let why = "not a reply of a service (a stream that listens to `$SRV` answers too)";
        return Err(why.to_owned());
    };
    let reply = Arc::new(read(&line.endpoint, name, &outline, cache));
    // Metadata may have a field `id`, too. The parser has to have found the id in the very same place.
    let is_the_id = parts.is_some_and(|[_, found, _]| std::ptr::eq(found, id.as_bytes()));
    if let Some(key) = key.filter(|_| is_the_id) {
        cache.alike.insert(key, Arc::clone(&reply));
    }
    Ok((SmolStr::new(id), reply))
}

/// The work of the endpoints in a reply to STATS. It only adds to a finding, so an odd field costs nothing else.
pub(super) fn work(line: &Reply<'_>, body: &Body<'_>) -> Vec<EndpointWork> {
    #[derive(serde::Deserialize)]
    struct Stats {
        endpoints: Vec<EndpointWork>,
    }
    let stats = (line.endpoint == Endpoint::SRV_STATS).then(|| body.parse::<Stats>().ok());
    let mut endpoints = stats.flatten().map(|stats| stats.endpoints).unwrap_or_default();
    for error in endpoints.iter_mut().filter_map(|endpoint| endpoint.last_error.as_mut()) {
        *error = quotable(Content::Text, error).into();
    }
    endpoints
}

/// Cuts a body before and behind an id, if the first field `id` has it as ASCII without escapes.
fn around<'a>(id: &str, body: &'a [u8]) -> Option<[&'a [u8]; 3]> {
    static FIELD: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(b"\"id\":"));
    let value = body.get(FIELD.find(body)? + FIELD.needle().len()..)?;
    let text = value.trim_ascii_start().strip_prefix(b"\"")?;
    let (found, after) = text.split_at_checked(ascii_text(text)?)?;
    let is_id = !id.is_empty() && found == id.as_bytes();
    is_id.then(|| [&body[..body.len() - text.len()], found, after])
}

fn read(
    endpoint: &Endpoint,
    name: SmolStr,
    reply: &ServiceOutline<'_>,
    cache: &ServicePartCache,
) -> InstanceReply {
    let metadata = match reply.metadata {
        Some(raw) => cache.metadata.get_or_insert_with(raw.get(), || metadata(Some(raw))),
        None => metadata(None),
    };
    let announced = match reply.endpoints {
        // STATS counts requests, so its endpoints never repeat.
        Some(raw) if *endpoint != Endpoint::SRV_STATS => {
            cache.endpoints.get_or_insert_with(raw.get(), || announced(Some(raw)))
        }
        raw => announced(raw),
    };
    InstanceReply {
        name,
        version: owned(reply.version.as_ref()),
        started: time(reply.started.as_deref()),
        mistyped: mistyped(&metadata, &announced),
        metadata,
        endpoints: announced.endpoints,
    }
}

/// Fields of another type than the protocol has. Client libraries differ in these.
fn mistyped(metadata: &Metadata, announced: &Announced) -> Vec<&'static str> {
    let fields = [
        ("metadata", metadata.is_none()),
        ("endpoints", announced.endpoints.is_none()),
        ("queue_group", announced.mistyped_group),
    ];
    fields.into_iter().filter(|(_, mistyped)| *mistyped).map(|(field, _)| field).collect()
}

fn metadata(raw: Option<&RawValue>) -> Metadata {
    let mut all = Lenient::<ServiceMetadata>::of(raw).readable()?.0;
    for (key, value) in &mut all {
        *value = quotable_metadata(key, value).into_owned();
    }
    Some(Arc::new(all))
}

fn announced(raw: Option<&RawValue>) -> Announced {
    let announced = Lenient::<Vec<ServiceEndpoint<'_>>>::of(raw);
    let mistyped_group =
        announced.set().is_some_and(|all: &Vec<_>| all.iter().any(|e| e.queue_group.is_odd()));
    let endpoints = announced.readable().map(|all| {
        let mut all: Vec<ServedEndpoint> = all.into_iter().map(served).collect();
        all.order();
        all.dedup_by(|next, first| next.requests.is_none() && next == first);
        all.into()
    });
    Announced { endpoints, mistyped_group }
}

fn served(endpoint: ServiceEndpoint<'_>) -> ServedEndpoint {
    ServedEndpoint {
        name: owned(endpoint.name.as_ref()).unwrap_or_default(),
        subject: owned(endpoint.subject.as_ref()).unwrap_or_default(),
        queue_group: endpoint.queue_group.set().map(SmolStr::new),
        metadata_keys: endpoint
            .metadata
            .readable()
            .map(|all| all.0.into_keys().map(SmolStr::from).collect()),
        requests: endpoint.num_requests,
        errors: endpoint.num_errors,
    }
}

#[cfg(test)]
mod tests {
    use super::{Arc, Body, Endpoint, Reply, ServicePartCache, parse};

    fn line(source: &str) -> Reply<'_> {
        Reply {
            endpoint: Endpoint::SRV_PING,
            subject: "".into(),
            source: Some(source.into()),
            account: None,
            arrival_us: 0,
            rtt_us: 0,
            body: None,
            extra: None,
        }
    }

    fn body(fields: &str, id: &str) -> String {
        format!(r#"{{"type":"io.nats.micro.v1.ping_response","name":"x",{fields}}}"#)
            .replace('@', id)
    }

    #[test]
    fn instances_share_what_they_have_in_common() {
        let cache = ServicePartCache::default();
        let [(a, of_a), (b, of_b)] = ["A1", "B22"].map(|id| {
            let body = body(r#""id": "@","description":"a.\u003e""#, id);
            parse(&line(id), &Body::new(body.as_bytes()), &cache).unwrap()
        });
        assert_eq!([a, b], ["A1", "B22"]);
        assert!(Arc::ptr_eq(&of_a, &of_b));
    }

    #[test]
    fn a_reply_reads_the_same_whatever_was_read_before() {
        let cache = ServicePartCache::default();
        for fields in [
            r#""id":"@""#,
            r#""id":"A1""#,
            r#""id":"@2""#,
            r#""id":"@","metadata":{"pod":"@"}"#,
            r#""metadata":{"id":"@"},"id":"A1""#,
            r#""metadata":{"id":"@"},"id":"\u00411""#,
        ] {
            for id in ["A1", "B1", "", r#"A1","version":"2"#, "A\t1", r"\u00411"] {
                let body = body(fields, id);
                let read =
                    |cache| format!("{:?}", parse(&line(id), &Body::new(body.as_bytes()), cache));
                let empty = ServicePartCache::default();
                assert_eq!(read(&cache), read(&empty), "{body}");
            }
        }
    }
}
