//! The units of the server's fields, which its JSON does not name.

use super::{bytes, duration_ms};

const NANOSECONDS: [&str; 13] = [
    "ack_wait",
    "active",
    "duplicate_window",
    "inactive_threshold",
    "last_duration",
    "max_age",
    "max_expires",
    "max_wait_time",
    "mirror_active",
    "ping_interval",
    "subject_delete_marker_ttl",
    "wait_time",
    "write_deadline",
];

/// Fields in bytes, beside those with one of [`BYTES_ENDINGS`].
const BYTES: [&str; 8] = [
    "gomemlimit",
    "max_control_line",
    "max_msg_size",
    "max_payload",
    "max_pending",
    "mem",
    "memory_before",
    "pending_size",
];
const BYTES_ENDINGS: [&str; 4] = ["bytes", "memory", "storage", "store"];

/// Limits that -1 turns off.
const LIMITS: [&str; 10] = [
    "max_ack_pending",
    "max_bytes",
    "max_consumers",
    "max_deliver",
    "max_memory",
    "max_msg_size",
    "max_msgs",
    "max_msgs_per_subject",
    "max_storage",
    "max_streams",
];

/// The value of a field of the server with its unit, such as `1 day` for `config.max_age`; `None` if the field is
/// a plain number. Only the last part of a path counts.
#[doc(hidden)]
pub fn in_unit(field: &str, value: i128) -> Option<String> {
    let field = field.rsplit('.').next().unwrap_or(field);
    let is_size = BYTES.contains(&field) || BYTES_ENDINGS.iter().any(|end| field.ends_with(end));
    // The server writes -1 into some unsigned fields.
    let is_off = (value == -1 && LIMITS.contains(&field)) || (is_size && value == u64::MAX.into());
    if is_off || (field == "max_age" && value == 0) {
        return Some("unlimited".to_owned());
    }
    if is_size {
        return u64::try_from(value).ok().map(bytes);
    }
    match NANOSECONDS.contains(&field).then_some(value)? {
        -1 if field.ends_with("active") => Some("never".to_owned()),
        ..0 => None,
        0 => Some("0 s".to_owned()),
        nanos @ 1..1_000 => Some(format!("{nanos} ns")),
        nanos @ 1_000..1_000_000 => Some(format!("{} µs", nanos / 1_000)),
        nanos => i64::try_from(nanos / 1_000_000).ok().map(duration_ms),
    }
}

#[cfg(test)]
mod tests {
    use super::in_unit;

    #[test]
    fn the_name_of_a_field_gives_its_unit() {
        for (field, value, words) in [
            ("replicas[name=a3].active", 15_099_545_135, Some("15 s")),
            ("mirror.active", -1, Some("never")),
            ("config.max_age", 86_400_000_000_000, Some("1 day")),
            ("config.max_age", 0, Some("unlimited")),
            ("config.max_msgs", -1, Some("unlimited")),
            ("reserved_storage", u64::MAX.into(), Some("unlimited")),
            ("data.max_pending", 64 << 20, Some("64 MiB")),
            ("config.max_ack_pending", 1_000, None),
            ("max_connections", -1, None),
        ] {
            assert_eq!(in_unit(field, value).as_deref(), words, "{field}");
        }
    }
}
