//! What is known about the releases of nats-server: support, security advisories, defects and downgrades.
//! `releases.toml` has the built-in data, and explains its format.

mod settings;
mod signature;

use std::fmt;
use std::sync::LazyLock;

use jiff::civil::Date;
use nats_hindsight_model::version;
use serde::Deserialize;

#[doc(hidden)]
pub use settings::{Behaviour, SettingRule};
#[doc(hidden)]
pub use signature::Signature;

/// The text of the built-in data.
pub const BUILT_IN: &str =
    concat!(include_str!("releases.toml"), "\n", include_str!("releases/signatures.toml"));

/// Most entries of each list. Every one is compared with every server in every epoch.
const MAX_ENTRIES: usize = 1000;

/// Major, minor and patch number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub struct Release(pub u64, pub u64, pub u64);

impl Release {
    /// The release of a version, without a suffix such as `-RC.1`.
    pub fn of(version: &str) -> Option<Self> {
        version::release(version).map(|(major, minor, patch)| Self(major, minor, patch))
    }

    /// Its release line.
    pub const fn line(self) -> (u64, u64) {
        (self.0, self.1)
    }

    /// A line without a fix of its own is affected for good if it is older than the newest fix.
    pub fn lacks(self, fixes: &[Self]) -> bool {
        let own = fixes.iter().find(|fix| fix.line() == self.line());
        own.or(fixes.iter().max()).is_some_and(|fix| self < *fix)
    }
}

impl TryFrom<String> for Release {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        Self::of(&text).ok_or_else(|| format!("`{text}` is not a version such as 2.12.5"))
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0, self.1, self.2)
    }
}

/// The data of one file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Releases {
    /// When it was last compared with its sources.
    pub date: Date,
    /// The day of its newest advisory, if the file states it.
    #[doc(hidden)]
    pub advisories_date: Option<Date>,
    /// The oldest first.
    #[serde(rename = "line")]
    pub lines: Vec<ReleaseLine>,
    /// The security advisories of all lines.
    #[serde(default, rename = "advisory")]
    pub advisories: Vec<Advisory>,
    /// The known defects of all lines.
    #[serde(default, rename = "defect")]
    pub defects: Vec<Defect>,
    #[serde(default, rename = "signature")]
    signatures: Vec<Signature>,
    #[serde(default, rename = "setting")]
    settings: Vec<SettingRule>,
    #[serde(default, rename = "api_level")]
    api_levels: Vec<settings::ApiLevel>,
}

/// The releases with one minor number.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ReleaseLine {
    /// The day of its first release.
    pub since: Date,
    /// Its newest release.
    pub latest: Release,
    /// The oldest release that can use the stores of this line.
    pub floor: Option<Release>,
}

/// A security advisory.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Advisory {
    /// Its number at its source.
    pub note: String,
    /// Its CVE or GHSA id.
    pub id: String,
    /// What can happen, as a clause for a report.
    pub what: String,
    /// The first affected release.
    #[serde(default)]
    pub from: Release,
    /// The first release of each line that has the fix.
    #[serde(default)]
    pub fixed: Vec<Release>,
    /// The same for the releases of Go, if the defect is in Go.
    #[serde(default)]
    pub fixed_in_go: Vec<Release>,
    /// Whether an attacker needs no login.
    #[serde(default)]
    pub no_login: bool,
    /// What a system needs to have to be affected.
    #[serde(default)]
    pub needs: Vec<Exposure>,
    /// A further condition that no reply shows.
    pub unseen: Option<String>,
}

/// A condition of an advisory that VARZ shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Exposure {
    /// A WebSocket port is open.
    Websocket,
    /// An MQTT port is open.
    Mqtt,
    /// No MQTT port is open.
    NoMqtt,
    /// A leafnode port is open.
    LeafPort,
    /// JetStream is enabled.
    Jetstream,
    /// The server trusts an operator.
    OperatorMode,
    /// An HTTP or HTTPS monitoring port is open.
    MonitoringPort,
    /// Clients need a certificate.
    TlsVerify,
}

/// A defect that loses or misdelivers messages.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Defect {
    /// What can happen, as a clause for a report.
    pub what: String,
    /// The first release that has it, and the first that does not.
    pub ranges: Vec<[Release; 2]>,
    /// What a system needs to have to be affected.
    pub needs: Usage,
    /// Where it is published.
    pub source: String,
}

/// A condition of a defect that JSZ shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Usage {
    /// A KV bucket that is not replicated.
    BucketWithOneReplica,
    /// A stream with work queue or interest retention.
    WorkQueueOrInterest,
    /// A consumer with several filter subjects.
    SeveralFilters,
    /// A consumer with both wildcard and literal filter subjects.
    WildcardAndLiteralFilters,
    /// A replicated stream with file storage.
    ReplicatedFileStream,
    /// A replicated stream with work queue retention.
    ReplicatedWorkQueue,
    /// A consumer in clustered JetStream.
    ClusteredConsumer,
    /// A stream with file storage and a `max_msgs_per_subject` of 1.
    #[doc(hidden)]
    FileStreamWithLastValue,
    /// A stream with file storage and a higher `max_msgs_per_subject`.
    #[doc(hidden)]
    FileStreamWithHistory,
}

impl Advisory {
    /// Whether a release of nats-server lacks its fix.
    pub fn affects(&self, release: Release) -> bool {
        release >= self.from && release.lacks(&self.fixed)
    }
}

impl Defect {
    /// The next release without it, if this one has it.
    pub fn fix_for(&self, release: Release) -> Option<Release> {
        self.ranges
            .iter()
            .find(|[from, fixed]| (*from..*fixed).contains(&release))
            .map(|range| range[1])
    }
}

impl Releases {
    /// The data that this build was made with.
    ///
    /// # Panics
    /// If that is not valid, which a test rules out.
    pub fn built_in() -> &'static Self {
        static DATA: LazyLock<Releases> =
            LazyLock::new(|| Releases::parse(BUILT_IN).unwrap_or_else(|why| panic!("{why}")));
        &DATA
    }

    /// Reads the text of a file.
    ///
    /// # Errors
    /// The first mistake.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut data: Self = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            format!("line {}: {}", before.split('\n').count(), error.message())
        })?;
        data.lines.sort_by_key(|line| line.latest);
        if let Some(one) =
            data.advisories.iter().find(|it| it.fixed.is_empty() && it.fixed_in_go.is_empty())
        {
            return Err(format!("advisory {} needs `fixed` or `fixed_in_go`", one.note));
        }
        data.signatures.iter().try_for_each(Signature::validate)?;
        match [
            data.lines.len(),
            data.advisories.len(),
            data.defects.len(),
            data.signatures.len(),
            data.settings.iter().map(|it| it.names.len().max(1)).sum(),
            data.api_levels.len(),
        ] {
            [0, ..] => Err("it needs at least one `[[line]]`".to_owned()),
            counts if counts.iter().any(|count| *count > MAX_ENTRIES) => {
                Err(format!("a list has more than {MAX_ENTRIES} entries"))
            }
            _ => Ok(data),
        }
    }

    /// How known defects show in logs.
    #[doc(hidden)]
    pub fn signatures(&self) -> &[Signature] {
        &self.signatures
    }

    /// The line of a release.
    pub fn line_of(&self, release: Release) -> Option<&ReleaseLine> {
        self.lines.iter().find(|line| line.latest.line() == release.line())
    }

    /// Whether a release is newer than the data, and may have trouble that it lacks.
    pub fn is_newer(&self, release: Release) -> bool {
        self.line_of(release).or(self.lines.last()).is_none_or(|line| release > line.latest)
    }

    /// The lines after that of a release.
    pub fn lines_after(&self, release: Release) -> impl Iterator<Item = &ReleaseLine> {
        self.lines.iter().filter(move |line| line.latest.line() > release.line())
    }

    /// The day on which a release stopped getting fixes, or will. Only the two newest lines get them.
    pub fn end_of_support(&self, release: Release) -> Option<Date> {
        self.lines_after(release).nth(1).map(|line| line.since)
    }

    /// The advisories and defects whose fixes an older release lacks and a newer one has.
    pub fn fixed_between(&self, older: Release, newer: Release) -> Vec<&str> {
        let advisories =
            self.advisories.iter().filter(|it| it.affects(older) && !it.affects(newer));
        let defects = self
            .defects
            .iter()
            .filter(|it| it.fix_for(older).is_some() && it.fix_for(newer).is_none());
        advisories.map(|it| &*it.id).chain(defects.map(|it| &*it.source)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::{BUILT_IN, Release, Releases};

    #[test]
    fn a_line_without_a_fix_of_its_own_stays_affected() {
        let data = Releases::built_in();
        let count = |version| {
            data.advisories.iter().filter(|it| it.affects(Release::of(version).unwrap())).count()
        };
        assert_eq!(["2.11.11", "2.12.5", "2.12.8", "2.14.3"].map(count), [27, 24, 9, 0]);
    }

    #[test]
    fn only_the_two_newest_lines_are_supported() {
        let end = |minor| {
            Releases::built_in().end_of_support(Release(2, minor, 0)).map(|day| day.to_string())
        };
        assert_eq!([end(11), end(14)], [Some("2026-04-30".to_owned()), None]);
        let is_newer = [(10, 29), (10, 30), (99, 0), (1, 0)]
            .map(|(minor, patch)| Releases::built_in().is_newer(Release(2, minor, patch)));
        assert_eq!(is_newer, [false, true, true, false]);
    }

    #[test]
    fn a_file_that_lacks_any_line_is_read_or_refused_with_a_reason() {
        let lines: Vec<&str> = BUILT_IN.lines().collect();
        for at in (0..lines.len()).step_by(3) {
            let text = [&lines[..at], &lines[at + 1..]].concat().join("\n");
            assert!(Releases::parse(&text).err().is_none_or(|why| why.len() > 10));
        }
        let error = Releases::parse(&BUILT_IN.replacen("\"2.10.29\"", "\"ten\"", 1)).unwrap_err();
        assert!(error.starts_with("line ") && error.contains("`ten`"), "{error}");
    }
}
