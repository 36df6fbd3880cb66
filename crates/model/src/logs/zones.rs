//! The zone that a user gives to logs.

use std::str::FromStr;

use jiff::Timestamp;
use jiff::tz::{Offset, TimeZone};

use super::SECOND;

/// `ZONE` for all logs, or `SERVER=ZONE` for those of one server, label or file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogZone {
    pub(super) server: Option<String>,
    zone: TimeZone,
}

impl FromStr for LogZone {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (server, name) =
            text.rsplit_once('=').map_or((None, text), |(it, name)| (Some(it), name));
        let name = name.trim();
        let zone = fixed(name).map(TimeZone::fixed).or_else(|| TimeZone::get(name).ok());
        let zone = zone.ok_or_else(|| {
            format!("`{name}` is no time zone; write a name such as Europe/Berlin or UTC, or an offset such as +05:30")
        })?;
        Ok(Self { server: server.map(|server| server.trim().to_owned()), zone })
    }
}

/// `Z`, `+05:30`, `-0500`, `+2` or `UTC+2`.
fn fixed(name: &str) -> Option<Offset> {
    let name = name.to_ascii_uppercase();
    let offset = ["UTC", "GMT", "Z"].iter().find_map(|it| name.strip_prefix(it));
    if offset == Some("") {
        return Some(Offset::UTC);
    }
    let (sign, digits) = offset.unwrap_or(&name).split_at_checked(1)?;
    let sign = match sign {
        "+" => 1,
        "-" => -1,
        _ => return None,
    };
    let parts =
        digits.split_once(':').or_else(|| digits.split_at_checked(2).filter(|_| digits.len() == 4));
    let (hours, minutes) = parts.unwrap_or((digits, "0"));
    let (hours, minutes) = (hours.parse::<u8>().ok()?, minutes.parse::<u8>().ok()?);
    let seconds = sign * (i32::from(hours) * 60 + i32::from(minutes)) * 60;
    Offset::from_seconds(seconds).ok().filter(|_| hours <= 14 && minutes < 60)
}

impl LogZone {
    /// How far a clock in this zone is ahead of UTC when it shows a time. One hour a year is shown twice.
    pub(super) fn offset(&self, local: i64, is_set_back: bool) -> i64 {
        let utc = Timestamp::from_microsecond(local).ok().and_then(|local| {
            let both = self.zone.to_ambiguous_timestamp(Offset::UTC.to_datetime(local));
            if is_set_back { both.later() } else { both.compatible() }.ok()
        });
        utc.map_or(0, |utc| (local - utc.as_microsecond()) / SECOND * SECOND)
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::{LogZone, SECOND};

    fn minutes(zone: &str, local: &str, is_set_back: bool) -> i64 {
        let local = local.parse::<Timestamp>().unwrap().as_microsecond();
        zone.parse::<LogZone>().unwrap().offset(local, is_set_back) / SECOND / 60
    }

    #[test]
    fn a_zone_is_a_name_or_an_offset() {
        for zone in ["Asia/Kolkata", "asia/kolkata", "+05:30", "+0530", "UTC+5:30", "a1=+05:30"] {
            assert_eq!(minutes(zone, "2026-12-26T00:00Z", false), 330, "{zone}");
        }
        assert!("Mars/Olympus".parse::<LogZone>().unwrap_err().contains("Mars/Olympus"));
    }

    #[test]
    fn the_hour_at_the_end_of_summer_time_has_two_offsets() {
        let both = [false, true].map(|later| minutes("Europe/Berlin", "2026-10-25T02:30Z", later));
        assert_eq!(both, [120, 60]);
    }
}
