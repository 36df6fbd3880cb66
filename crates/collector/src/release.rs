//! Behavior that differs between releases of nats-server.

use semver::Version;

/// Whether a version has a change that shipped in these releases: one for each line that it was
/// backported to, oldest first. `None` if the version is unknown.
fn has(version: Option<&str>, since: &[(u64, u64, u64)]) -> Option<bool> {
    let version = Version::parse(version?.trim_start_matches('v')).ok()?;
    let line = (version.major, version.minor);
    let Some(&(major, minor, patch)) = since.iter().find(|first| (first.0, first.1) >= line) else {
        return Some(true);
    };
    Some(version >= Version::new(major, minor, patch))
}

/// Whether the first page of JSZ is sorted like the others. Earlier releases sort only if `offset`
/// is not 0.
pub(crate) fn sorts_first_page(version: Option<&str>) -> bool {
    has(version, &[(2, 10, 28), (2, 11, 2)]).unwrap_or(false)
}

/// Whether the server closes a leaf connection that delivers a message above `max_payload`. A
/// release candidate may already do so.
pub(crate) fn limits_leaf_payload(version: Option<&str>) -> bool {
    let release = version.and_then(|version| version.split('-').next());
    has(release, &[(2, 11, 16), (2, 12, 7), (2, 14, 0)]).unwrap_or(true)
}

/// Whether `server_name` in a request can be an exact name. Earlier releases answer if their name
/// contains it.
pub(crate) fn matches_names_exactly(version: Option<&str>) -> bool {
    has(version, &[(2, 12, 0)]).unwrap_or(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backport_counts_only_in_its_own_line() {
        for version in ["2.9.25", "2.10.27", "2.11.0", "2.11.1", "2.11.2-RC.1", "nightly"] {
            assert!(!sorts_first_page(Some(version)), "{version}");
        }
        for version in ["2.10.28", "2.11.2", "2.12.0", "v2.15.1", "3.0.0"] {
            assert!(sorts_first_page(Some(version)), "{version}");
        }
        for version in ["2.10.29", "2.11.15", "2.12.6"] {
            assert!(!limits_leaf_payload(Some(version)), "{version}");
        }
        for version in ["2.11.16", "2.12.7", "2.14.0-RC.1", "2.15.1", "nightly"] {
            assert!(limits_leaf_payload(Some(version)), "{version}");
        }
    }
}
