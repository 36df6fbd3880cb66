//! Turns `--from` and `--to` into the time to fetch. There is no recording yet, so they refer to the current time.

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_settings::time::Time;
use nats_hindsight_snapshot::fetched::Period;

const DAY: SignedDuration = SignedDuration::from_hours(24);
/// A longer range is more likely a typo than worth thousands of queries.
const MAX_DAYS: i32 = 90;

/// The range in whole seconds. Without a date, `from` is its latest occurrence, and `to` the next one after that.
pub(super) fn resolve(from: &Time, to: Option<&Time>, now: Timestamp) -> Result<Period, String> {
    let starts = from.spans_in(&[now - DAY * 365, now - DAY, now]);
    let start = starts.iter().map(|span| span.first).rfind(|start| *start < now);
    let start = start.ok_or_else(|| {
        format!("--from {from} is not in the past; times are in UTC unless they have an offset")
    })?;
    let end = match to {
        Some(to) => {
            let ends = to.spans_in(&[start, now.min(start + DAY), now]);
            let end = ends.iter().map(|span| span.last).find(|end| *end > start);
            end.ok_or_else(|| {
                format!("--to {to} is before --from {from}; a duration counts back from now")
            })?
        }
        None => now,
    };
    // The end of a typed time is rounded up, but never into the future.
    let [from, to] = [start.as_second(), now.as_second().min(end.as_second() + 1)]
        .map(|second| Timestamp::from_second(second).unwrap_or(now));
    match to.duration_since(from) {
        SignedDuration::ZERO => {
            Err("the range is shorter than a second; give an earlier --from".into())
        }
        length if length > DAY * MAX_DAYS => Err(format!(
            "one run fetches at most {MAX_DAYS} days; give a later --from or an earlier --to"
        )),
        _ => Ok(Period { from, to }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_refer_to_now() {
        let now = "2026-01-02T09:30:00.5Z".parse().unwrap();
        for (from, to, wanted) in [
            ("6h", "", "2026-01-02 03:30:00 to 09:30:00"),
            ("6h", "1h", "2026-01-02 03:30:00 to 08:30:01"),
            ("23:00", "01:00", "2026-01-01 23:00:00 to 2026-01-02 01:01:00"),
            ("09:00", "10:00", "2026-01-02 09:00:00 to 09:30:00"),
            ("30 Dec 08:00", "08:59", "2025-12-30 08:00:00 to 09:00:00"),
            ("1h", "6h", "is before --from"),
            ("2026-01-03", "", "not in the past"),
            ("91d", "", "at most 90 days"),
        ] {
            let period = resolve(&from.parse().unwrap(), to.parse().ok().as_ref(), now);
            let said = period.map_or_else(|error| error, |period| period.to_string());
            assert!(said.contains(wanted), "{from} {to}: {said}");
        }
    }
}
