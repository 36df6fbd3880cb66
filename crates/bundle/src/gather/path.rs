//! Reads paths of entries: always for the number of a page, and for everything else if the manifest
//! is lost.

use std::borrow::Cow;

use super::artifact::ArtifactKind;
use super::manifest::Tags;
use super::texts::{TextId, TextTable};

/// The folder of a run.
const CAPTURE: &str = "capture/";

/// The path of the manifest.
const MANIFEST: &str = "capture/misc/manifest.json";

/// A name with forward slashes. Archives made on Windows have backslashes in some names, and
/// repacking may change them.
pub(super) fn with_slashes(name: &str) -> Cow<'_, str> {
    if memchr::memchr(b'\\', name.as_bytes()).is_some() {
        Cow::Owned(name.replace('\\', "/"))
    } else {
        Cow::Borrowed(name)
    }
}

/// Whether this is the manifest of the run in folder `root`.
pub(super) fn is_manifest(slashed: &str, root: &str) -> bool {
    slashed.get(root.len()..) == Some(MANIFEST) && slashed.starts_with(root)
}

/// The folder around the run that an entry belongs to: empty, or one folder of any name with a
/// trailing slash. `None` if the entry belongs to no run.
pub(super) fn root_of_entry(slashed: &str) -> Option<&str> {
    if slashed.starts_with(CAPTURE) {
        return Some("");
    }
    let (folder, rest) = slashed.split_once('/')?;
    (!folder.is_empty() && rest.starts_with(CAPTURE)).then(|| &slashed[..=folder.len()])
}

/// The number of a page, with any number of digits; 0 if the artifact has no pages.
pub(super) fn page(slashed: &str) -> u32 {
    let file = &slashed[slashed.bytes().rposition(|byte| byte == b'/').map_or(0, |at| at + 1)..];
    let stem = &file[..file.bytes().position(|byte| byte == b'.').unwrap_or(file.len())];
    let digits = !stem.is_empty() && stem.bytes().all(|byte| byte.is_ascii_digit());
    if digits { stem.parse().unwrap_or(u32::MAX) } else { 0 }
}

/// The tags that a path gives.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct PathTags {
    pub(super) tags: Tags,
    /// The folder `<cluster>__<server>`. It cannot be split, because names may contain `__`.
    pub(super) folder: TextId,
}

/// Reads the tags from a path below the folder around the run.
pub(super) fn read(path: &str, texts: &mut TextTable) -> Option<PathTags> {
    let parts: Vec<&str> = path.strip_prefix(CAPTURE)?.split('/').collect();
    let (family, rest) = parts.split_first()?;
    let mut found = PathTags::default();
    let tags = &mut found.tags;
    match (*family, rest) {
        ("clusters", [cluster, server, file @ ..]) => {
            tags.cluster = texts.cluster(cluster);
            tags.server = texts.id(server);
            tags.kind = texts.id(kind(file)?);
        }
        ("accounts", [account, "servers", folder, file @ ..]) => {
            tags.account = texts.id(account);
            found.folder = texts.id(folder);
            tags.kind = texts.id(kind(file)?);
        }
        ("accounts", [account, "streams", stream, "replicas", folder, file @ ..]) => {
            tags.account = texts.id(account);
            tags.stream = texts.id(stream);
            found.folder = texts.id(folder);
            tags.kind = texts.id(kind(file)?);
        }
        ("profiles", [cluster, file]) => {
            tags.cluster = texts.cluster(cluster);
            found.folder = texts.id(file.strip_suffix(".prof")?);
            tags.kind = texts.id(ArtifactKind::Profile.as_str());
        }
        ("misc", [file]) => tags.special = texts.id(file.rsplit_once('.')?.0),
        _ => return None,
    }
    Some(found)
}

/// The kind, from `<kind>.json` or `<kind>/<page>.json`.
fn kind<'a>(file: &[&'a str]) -> Option<&'a str> {
    let name = match file {
        [file] => file.strip_suffix(".json")?,
        [kind, page] => page.strip_suffix(".json").map(|_| *kind)?,
        _ => return None,
    };
    // Without a manifest, only known kinds can be told from unrelated files.
    (!matches!(ArtifactKind::named(name), ArtifactKind::Other(_))).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_numbers_of_any_width() {
        for (name, expected) in [
            ("capture/a/0001.json", 1),
            ("capture/a/12345.json", 12_345),
            ("capture/a/99999999999.json", u32::MAX),
            ("capture/a/subs.json", 0),
            ("capture/a/1a.json", 0),
            ("capture/a/.json", 0),
            ("", 0),
        ] {
            assert_eq!(page(name), expected, "{name}");
        }
    }

    #[test]
    fn paths_of_every_family() {
        let mut texts = TextTable::default();
        for (path, expected) in [
            ("capture/clusters/A/a1/health/0001.json", "health A a1 - - - -"),
            ("capture/clusters/unclustered/solo/subs.json", "subs - solo - - - -"),
            (
                "capture/accounts/$G/servers/A__a__1/account_subs/1.json",
                "account_subs - - $G - - A__a__1",
            ),
            (
                "capture/accounts/X/streams/S/replicas/A__a1/stream_info.json",
                "stream_info - - X S - A__a1",
            ),
            ("capture/profiles/A/a1__heap.prof", "profile A - - - - a1__heap"),
            ("capture/misc/audit_gather_log.log", "- - - - - audit_gather_log -"),
            ("capture/clusters/A/a1/of_the_future/0001.json", ""),
            ("capture/clusters/A/a1/health/more/0001.json", ""),
            ("capture/accounts/X/health.json", ""),
            ("capture/readme", ""),
            ("elsewhere/clusters/A/a1/health.json", ""),
        ] {
            let found =
                read(path, &mut texts).map_or(String::new(), |PathTags { tags, folder }| {
                    let Tags { kind, cluster, server, account, stream, special, .. } = tags;
                    let ids = [kind, cluster, server, account, stream, special, folder];
                    ids.map(|id| texts.get(id).map_or("-", AsRef::as_ref)).join(" ")
                });
            assert_eq!(found, expected, "{path}");
        }
    }

    #[test]
    fn a_run_is_in_the_root_or_one_folder_deeper() {
        for (name, root) in [
            ("capture/x", Some("")),
            ("ticket/capture/x", Some("ticket/")),
            ("a/b/capture/x", None),
            ("/capture/x", None),
            ("captures/x", None),
        ] {
            assert_eq!(root_of_entry(name), root, "{name}");
        }
    }
}
