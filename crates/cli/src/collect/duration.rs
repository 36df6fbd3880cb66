//! Durations in options: `500ms`, `30s`, `1h30m`, `7d`.

use std::time::Duration;

use nats_hindsight_settings::value::duration_ms;

/// Ten years. More is a typo.
const MAX_MS: i64 = 3650 * 86_400_000;

/// Parses a duration that is not zero.
pub(crate) fn parse(text: &str) -> Result<Duration, String> {
    match duration_ms(text) {
        Ok(0) => Err("it must not be zero".to_owned()),
        Ok(millis @ 1..=MAX_MS) => Ok(Duration::from_millis(millis.unsigned_abs())),
        _ => Err("write a number and a unit, such as 500ms, 30s, 5m, 48h or 7d".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_units_and_limits() {
        assert_eq!(parse("500ms"), Ok(Duration::from_millis(500)));
        assert_eq!(parse("5m"), Ok(Duration::from_mins(5)));
        assert_eq!(parse("7d"), Ok(Duration::from_hours(168)));
        assert_eq!(parse("1h30m"), Ok(Duration::from_mins(90)));
        for wrong in ["5", "s", "-1s", "0s", "99999999999999999999d", "9999999d"] {
            assert!(parse(wrong).is_err(), "{wrong}");
        }
    }
}
