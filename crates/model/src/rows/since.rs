//! The releases of nats-server that report a field.
//!
//! Servers omit many fields when they are zero. A server that is too old to know the field omits it too, so
//! only its version says whether a missing field means zero.

use std::fmt;

use crate::version::{generation, parse};

/// A server whose version is unknown is assumed to report the fields of this release.
const BASELINE: Release = (2, 10, 0);

/// Major, minor and patch number.
type Release = (u64, u64, u64);

/// The first releases that report a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Since {
    /// Oldest first, one for each release line. Later lines than the last one all report it.
    releases: &'static [Release],
    is_feature: bool,
}

impl Since {
    /// Older servers may have a value, but do not report it.
    pub(super) const fn reported(releases: &'static [Release]) -> Self {
        Self { releases, is_feature: false }
    }

    /// Older servers lack the feature itself.
    pub(super) const fn introduced(releases: &'static [Release]) -> Self {
        Self { releases, is_feature: true }
    }

    /// Whether older servers lack the feature itself, so that it is certainly not in use there.
    pub const fn is_feature(self) -> bool {
        self.is_feature
    }

    /// Whether a server may be expected to report the column, even if its version is unknown or unreadable.
    pub(super) fn is_expected_of(self, version: Option<&str>) -> bool {
        match version.filter(|version| parse(version).is_some()) {
            Some(version) => self.includes(version),
            None => self.releases.iter().all(|release| *release <= BASELINE),
        }
    }

    /// Whether a server of this version is known to report the column.
    pub fn includes(self, version: &str) -> bool {
        let Some(first) = generation(self.releases, version) else { return false };
        // A field that was backported to 2.10.28 is still missing in 2.11.0.
        let (major, minor, _) = first;
        let next_line = [(major, minor + 1, 0)];
        let is_in_line = generation(&next_line, version.split('-').next().unwrap_or(version));
        self.releases.last() == Some(&first) || is_in_line.is_none()
    }
}

impl fmt::Display for Since {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, (major, minor, patch)) in self.releases.iter().enumerate() {
            write!(f, "{}{major}.{minor}.{patch}", if at == 0 { "" } else { " and " })?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Since;

    #[test]
    fn a_backport_leaves_out_the_early_releases_of_the_next_line() {
        let since = Since::reported(&[(2, 10, 28), (2, 11, 2)]);
        for version in ["2.10.28", "2.10.29", "2.11.2", "2.12.0", "v2.15.1", "3.0.0-beta.1"] {
            assert!(since.includes(version), "{version}");
        }
        for version in ["2.9.25", "2.10.27", "2.11.0-RC.1", "2.11.1", "2.11.2-RC.1", "dev", ""] {
            assert!(!since.includes(version), "{version}");
        }
        assert_eq!(since.to_string(), "2.10.28 and 2.11.2");
    }

    #[test]
    fn an_unknown_version_is_expected_to_report_the_fields_of_2_10() {
        let (old, new) = (Since::reported(&[(2, 10, 0)]), Since::reported(&[(2, 10, 4)]));
        for version in [None, Some("dev")] {
            assert!(old.is_expected_of(version) && !new.is_expected_of(version), "{version:?}");
        }
        assert!(!old.is_expected_of(Some("2.9.25")) && new.is_expected_of(Some("2.10.4")));
    }
}
