//! Values of a report in words. The name of a field says which unit it has.

use serde_json::Value;

use nats_hindsight_analyzer::report::{Evidence, rfc3339};
use nats_hindsight_analyzer::words::{clock, duration_ms, first_of, in_unit};

/// Entries of a list before the rest is only counted.
const ENTRIES: usize = 12;

/// A key without its unit. It keeps its underscores, because operators search for `max_ack_pending`.
pub(super) fn label(key: &str) -> String {
    ["_us", "_ms", "_s"].iter().find_map(|unit| key.strip_suffix(unit)).unwrap_or(key).to_owned()
}

/// Text of a scalar, or of a list of them.
pub(super) fn scalar(key: &str, value: &Value) -> String {
    match value {
        Value::Null => "none".to_owned(),
        Value::Bool(true) => "yes".to_owned(),
        Value::Bool(false) => "no".to_owned(),
        Value::String(text) => time(text),
        // Six digits are enough to read, and are the same after a round trip through JSON.
        Value::Number(number) if number.is_f64() => {
            let rounded = format!("{:.5e}", number.as_f64().unwrap_or_default());
            rounded.parse::<f64>().map_or(rounded, |rounded| rounded.to_string())
        }
        Value::Number(number) => {
            let of_server = number.as_i128().and_then(|whole| in_unit(key, whole));
            let own = || number.as_i64().map(|whole| by_suffix(key, whole));
            of_server.or_else(own).unwrap_or_else(|| number.to_string())
        }
        Value::Array(entries) => {
            let entries: Vec<String> = entries.iter().map(|entry| scalar(key, entry)).collect();
            first_of(&entries, ENTRIES)
        }
        Value::Object(_) => value.to_string(),
    }
}

/// The value of a piece of evidence. Its path ends with the server's field, which has the unit.
pub(crate) fn recorded(fact: &Evidence) -> String {
    scalar(if fact.path.is_empty() { &fact.name } else { &fact.path }, &fact.value)
}

/// Reformats a time, and leaves any other text alone.
fn time(text: &str) -> String {
    let is_time = text.ends_with('Z') && text.parse::<jiff::Timestamp>().is_ok();
    if is_time { clock(text) } else { text.to_owned() }
}

/// A number of a check, or the expiry of a JWT.
fn by_suffix(key: &str, number: i64) -> String {
    let expiry = jiff::Timestamp::from_second(number).ok();
    if let Some(time) = expiry.filter(|_| number > 0 && key.rsplit('.').next() == Some("exp")) {
        clock(&rfc3339(time))
    } else if key.ends_with("_us") {
        format!("{number} µs")
    } else if key.ends_with("_ms") {
        duration_ms(number)
    } else if key.ends_with("_s") && number == 0 {
        "0 s".to_owned()
    } else if key.ends_with("_s") {
        duration_ms(number.saturating_mul(1_000))
    } else {
        number.to_string()
    }
}
