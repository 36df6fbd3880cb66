//! The columns that show whether an advisory or a known defect applies to a server.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{consumer, jetstream, server, stream};

pub(super) const OF_ADVISORIES: &[&Declared] = &[
    server::VERSION.declared(),
    server::GO.declared(),
    server::WEBSOCKET_PORT.declared(),
    server::MQTT_PORT.declared(),
    server::LEAF_PORT.declared(),
    server::JETSTREAM.declared(),
    server::OPERATOR_MODE.declared(),
    server::HTTP_PORT.declared(),
    server::HTTPS_PORT.declared(),
    server::TLS_VERIFY.declared(),
];

const USAGE: &[&Declared] = &[
    stream::NAME.declared(),
    stream::REPLICAS.declared(),
    stream::RETENTION.declared(),
    stream::STORAGE.declared(),
    stream::MAX_MSGS_PER_SUBJECT.declared(),
    stream::CONSUMERS.declared(),
    consumer::FILTERS.declared(),
    jetstream::META.declared(),
];

pub(super) const OF_DEFECTS: &[&Declared] =
    &with_usage::<{ 2 + USAGE.len() }>(&[server::VERSION.declared(), server::JETSTREAM.declared()]);

pub(crate) const OF_BOTH: &[&Declared] =
    &with_usage::<{ OF_ADVISORIES.len() + USAGE.len() }>(OF_ADVISORIES);

const fn with_usage<const N: usize>(first: &[&'static Declared]) -> [&'static Declared; N] {
    let mut all = [USAGE[0]; N];
    let (head, tail) = all.split_at_mut(first.len());
    head.copy_from_slice(first);
    tail.copy_from_slice(USAGE);
    all
}
