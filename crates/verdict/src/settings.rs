//! Thresholds, severities, disabled checks and exceptions.
//!
//! Settings come from the command line and from a configuration file named there, never from a
//! recording.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use jiff::Timestamp;
use nats_hindsight_model::platform::Joined;

use crate::check::Check;
use crate::inventory::Inventory;
use crate::releases::Releases;
use crate::report::{ConfigUsed, Severity, Subject, fingerprint};

/// A number that a check compares with, and that the operator can set.
#[derive(Debug)]
pub struct Threshold {
    /// Key, as in `SERVER_002.recent`.
    pub key: &'static str,
    /// Value unless set.
    pub default: Setting,
    /// What it means, in one line.
    pub doc: &'static str,
}

/// Value of a threshold; its variant is the unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    /// Milliseconds.
    Duration(i64),
    /// A plain count.
    Count(u64),
    /// Percent of something.
    Percent(u64),
    /// Bytes.
    Bytes(u64),
    /// Events per second.
    PerSecond(u64),
}

impl Setting {
    /// The number, whatever its unit.
    pub fn number(self) -> u64 {
        match self {
            Self::Duration(millis) => u64::try_from(millis).unwrap_or(0),
            Self::Count(number)
            | Self::Percent(number)
            | Self::Bytes(number)
            | Self::PerSecond(number) => number,
        }
    }
}

/// The value as an option takes it.
impl fmt::Display for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Duration(millis) => duration(millis.unsigned_abs(), f),
            Self::Count(count) => write!(f, "{count}"),
            Self::Percent(percent) => write!(f, "{percent}%"),
            Self::PerSecond(events) => write!(f, "{events}/s"),
            Self::Bytes(bytes) => {
                let units = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB"), (1_000, "KB")];
                let whole = |(size, _): &&(u64, _)| bytes >= *size && bytes.is_multiple_of(*size);
                match units.iter().find(whole) {
                    Some((size, unit)) => write!(f, "{}{unit}", bytes / size),
                    None => write!(f, "{bytes}"),
                }
            }
        }
    }
}

fn duration(mut rest: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "min"), (1_000, "s"), (1, "ms")];
    if rest == 0 {
        return f.write_str("0s");
    }
    for (size, unit) in units {
        // Two days and less read better in hours.
        if rest < size || (unit == "d" && rest <= 2 * size) {
            continue;
        }
        write!(f, "{}{unit}", rest / size)?;
        rest %= size;
    }
    Ok(())
}

impl Threshold {
    /// A threshold in time; `default_s` in seconds.
    pub const fn seconds(key: &'static str, default_s: i64, doc: &'static str) -> Self {
        Self { key, default: Setting::Duration(default_s * 1000), doc }
    }

    /// A threshold in time; `default_ms` in milliseconds.
    pub const fn millis(key: &'static str, default_ms: i64, doc: &'static str) -> Self {
        Self { key, default: Setting::Duration(default_ms), doc }
    }

    /// A threshold that is a count.
    pub const fn count(key: &'static str, default: u64, doc: &'static str) -> Self {
        Self { key, default: Setting::Count(default), doc }
    }

    /// A threshold in percent.
    pub const fn percent(key: &'static str, default: u64, doc: &'static str) -> Self {
        Self { key, default: Setting::Percent(default), doc }
    }

    /// A threshold in bytes.
    pub const fn bytes(key: &'static str, default: u64, doc: &'static str) -> Self {
        Self { key, default: Setting::Bytes(default), doc }
    }

    /// A threshold in events per second.
    pub const fn per_second(key: &'static str, default: u64, doc: &'static str) -> Self {
        Self { key, default: Setting::PerSecond(default), doc }
    }
}

/// Everything that the operator set.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Thresholds by code and key.
    pub thresholds: BTreeMap<(String, String), Setting>,
    /// Severities by code. They replace the severity that the check gives.
    pub severities: BTreeMap<String, Severity>,
    /// Codes of checks that are switched off.
    pub disabled: BTreeSet<String>,
    /// Findings that are allowed.
    pub exceptions: Exceptions,
    /// What should be there.
    pub inventory: Inventory,
    /// Files these settings came from.
    pub config: Vec<ConfigUsed>,
}

impl Settings {
    #[doc(hidden)]
    pub fn threshold(&self, code: &str, threshold: &Threshold) -> Setting {
        // Checks ask for each subject, and few thresholds are set.
        let set = self.thresholds.iter().find(|((of, key), _)| of == code && key == threshold.key);
        set.map_or(threshold.default, |(_, value)| *value)
    }
}

/// Thresholds and exceptions in force for one check.
#[derive(Clone, Copy, Debug)]
pub struct CheckSettings<'a> {
    check: &'static Check,
    settings: &'a Settings,
    workloads: Option<&'a Joined>,
}

impl<'a> CheckSettings<'a> {
    #[doc(hidden)]
    pub fn new(check: &'static Check, settings: &'a Settings) -> Self {
        Self { check, settings, workloads: None }
    }

    /// The same for a system whose Kubernetes workloads are known.
    #[doc(hidden)]
    #[must_use]
    pub const fn with_workloads(self, workloads: Option<&'a Joined>) -> Self {
        Self { workloads, ..self }
    }

    /// The workloads, which set limits such as that of a container's memory.
    #[doc(hidden)]
    pub const fn workloads(&self) -> Option<&'a Joined> {
        self.workloads
    }

    /// The check that judges.
    #[doc(hidden)]
    pub fn check(&self) -> &'static Check {
        self.check
    }

    /// Milliseconds of a threshold in time.
    pub fn millis(&self, threshold: &Threshold) -> i64 {
        i64::try_from(self.count(threshold)).unwrap_or(i64::MAX)
    }

    /// Value of a threshold that is a number: a count, percent, bytes or events per second.
    pub fn count(&self, threshold: &Threshold) -> u64 {
        self.settings.threshold(self.check.code, threshold).number()
    }

    /// What should be there.
    pub fn inventory(&self) -> &'a Inventory {
        &self.settings.inventory
    }

    /// What is known about the releases of nats-server.
    pub fn releases(&self) -> &'a Releases {
        self.settings.inventory.releases.as_deref().unwrap_or_else(|| Releases::built_in())
    }

    /// Findings that the operator allows.
    pub fn exceptions(&self) -> &'a Exceptions {
        &self.settings.exceptions
    }
}

/// Findings that are allowed, each with a reason.
#[derive(Clone, Debug, Default)]
pub struct Exceptions {
    /// Services that are gone for good.
    pub retired: Vec<Retired>,
    /// Services that may have no instance, and as `STREAM > consumer` consumers that may have no client.
    pub may_be_zero: Vec<Pattern>,
    /// Services that run several versions on purpose.
    pub allowed_mixes: Vec<Mix>,
    /// Findings of any check that somebody accepted.
    pub accepted: Vec<Accepted>,
    /// Findings that were known before, by fingerprint, with the severity they had.
    pub baseline: BTreeMap<String, Severity>,
}

impl Exceptions {
    /// The entry of `may_be_zero` that allows a consumer to have no client.
    #[doc(hidden)]
    pub fn without_client(&self, subject: &Subject) -> Option<&Pattern> {
        let Subject::Consumer { account, account_id, stream, consumer, .. } = subject else {
            return None;
        };
        // The name of a service has no spaces, so `*` for all services does not select consumers.
        let mut of_consumers = self.may_be_zero.iter().filter(|one| one.service.contains(" > "));
        of_consumers.find(|one| one.matches(account, account_id, &format!("{stream} > {consumer}")))
    }

    /// Why a finding is no news: kind and reason of the exception.
    #[doc(hidden)]
    pub fn accept(
        &self,
        code: &str,
        subject: &Subject,
        (severity, time): (Severity, Timestamp),
    ) -> Option<(&'static str, String)> {
        let accepts = |one: &&Accepted| {
            one.code == code
                && one.until.is_none_or(|until| time < until)
                && glob(&one.subject, subject.short_name())
        };
        if let Some(one) = self.accepted.iter().find(accepts) {
            return Some((ACCEPTED, one.reason.clone()));
        }
        // Most runs have no baseline, and a fingerprint takes a while.
        let known = (!self.baseline.is_empty())
            .then(|| self.baseline.get(&fingerprint(code, subject)))
            .flatten();
        known
            .filter(|known| severity <= **known)
            .map(|_| (BASELINE, "it was there before, and is no worse".to_owned()))
    }
}

/// Kind of the exceptions that somebody accepted.
pub const ACCEPTED: &str = "accepted";
/// Kind of the exceptions that were known before.
pub const BASELINE: &str = "baseline";

/// A finding that somebody accepted.
#[derive(Clone, Debug)]
pub struct Accepted {
    /// Code of the check.
    pub code: String,
    /// Names of subjects, in which `*` stands for any characters.
    pub subject: String,
    /// Why, and who said so.
    pub reason: String,
    /// When this ends.
    pub until: Option<Timestamp>,
}

/// A service that is gone for good.
#[derive(Clone, Debug)]
pub struct Retired {
    /// The service.
    pub service: Pattern,
    /// Since when.
    pub from: Timestamp,
}

/// Selects services by account and name.
#[derive(Clone, Debug)]
pub struct Pattern {
    /// Account name or id; `None` means any.
    pub account: Option<String>,
    /// Service name, in which `*` stands for any characters.
    pub service: String,
    /// Why it is allowed.
    pub reason: String,
}

/// Versions of one service that may run side by side.
#[derive(Clone, Debug)]
pub struct Mix {
    /// Which service.
    pub service: Pattern,
    /// The versions; empty means any.
    pub versions: Vec<String>,
}

impl Pattern {
    /// Whether the pattern selects this service.
    pub fn matches(&self, account: &str, account_id: &str, service: &str) -> bool {
        self.account.as_deref().is_none_or(|wanted| wanted == account || wanted == account_id)
            && glob(&self.service, service)
    }
}

/// Matches text against a pattern in which `*` stands for any characters.
fn glob(pattern: &str, text: &str) -> bool {
    let mut parts = pattern.split('*');
    let first = parts.next().unwrap_or("");
    let Some(mut rest) = text.strip_prefix(first) else { return false };
    let mut parts: Vec<&str> = parts.collect();
    let Some(last) = parts.pop() else { return rest.is_empty() };
    for part in parts {
        let Some(at) = rest.find(part) else { return false };
        rest = &rest[at + part.len()..];
    }
    rest.ends_with(last)
}

#[cfg(test)]
mod tests {
    use super::glob;

    #[test]
    fn a_star_stands_for_any_characters() {
        assert!(glob("orders", "orders"));
        assert!(!glob("orders", "orders-v2"));
        assert!(glob("orders*", "orders-v2"));
        assert!(glob("*-night", "batch-night"));
        assert!(glob("a*b*c", "a-b-b-c"));
        assert!(!glob("a*b*c", "a-c-b"));
        assert!(!glob("ab*ab", "ab"));
    }
}
