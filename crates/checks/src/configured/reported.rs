//! Compares the settings of a file with those that a server reports in VARZ.

use nats_hindsight_model::conf::{ServerConfig, Setting, Value};
use nats_hindsight_verdict::configured::Process;

/// The keys that VARZ shows as they were set and that no flag overrides, each with its path there.
const REPORTED: &[(&str, &str)] = &[
    ("max_payload", "max_payload"),
    ("max_control_line", "max_control_line"),
    ("max_connections", "max_connections"),
    ("max_subscriptions", "max_subscriptions"),
    ("max_pending", "max_pending"),
    ("write_deadline", "write_deadline"),
    ("ping_interval", "ping_interval"),
    ("ping_max", "ping_max"),
    ("system_account", "system_account"),
    ("cluster.pool_size", "cluster.pool_size"),
    ("jetstream.domain", "jetstream.config.domain"),
    ("jetstream.max_file_store", "jetstream.config.max_storage"),
    ("jetstream.max_memory_store", "jetstream.config.max_memory"),
    ("jetstream.sync_interval", "jetstream.config.sync_interval"),
    ("jetstream.strict", "jetstream.config.strict"),
    ("jetstream.limits.max_ack_pending", "jetstream.limits.max_ack_pending"),
    ("jetstream.limits.max_request_batch", "jetstream.limits.max_request_batch"),
    ("jetstream.limits.duplicate_window", "jetstream.limits.max_duplicate_window"),
    ("websocket.no_tls", "websocket.no_tls"),
    ("websocket.same_origin", "websocket.same_origin"),
];

pub(super) struct Difference<'a> {
    pub(super) declared: &'a Setting,
    pub(super) running: Value,
}

/// An equal digest outranks the values, of which VARZ may show old ones after a reload.
pub(super) fn differences<'a>(
    config: &'a ServerConfig,
    process: &Process<'_>,
) -> Vec<Difference<'a>> {
    if process.has_same_digest == Some(true) {
        return Vec::new();
    }
    let compare = |(key, path): &(&str, &str)| {
        let (declared, reported) = (config.settings.get(key)?, process.server.values.get(*path)?);
        // Zero and negative numbers select a default.
        let running = match declared.value {
            Value::Number(1..) => Value::Number(reported.as_i64()?),
            Value::Bytes(1..) => Value::Bytes(reported.as_i64()?),
            Value::Nanoseconds(1..) => Value::Nanoseconds(reported.as_i64()?),
            Value::Switch(_) => Value::Switch(reported.as_bool()?),
            Value::Name(_) => Value::Name(reported.as_str()?.into()),
            _ => return None,
        };
        (running != declared.value).then_some(Difference { declared, running })
    };
    REPORTED.iter().filter_map(compare).collect()
}

/// Whether the server is known to run something else.
pub(super) fn is_stale(config: &ServerConfig, process: &Process<'_>) -> bool {
    process.has_same_digest == Some(false) || !differences(config, process).is_empty()
}

#[cfg(test)]
mod tests {
    #[test]
    fn all_compared_keys_are_declared() {
        for (key, _) in super::REPORTED {
            assert!(nats_hindsight_model::conf::is_declared(key), "{key}");
        }
    }
}
