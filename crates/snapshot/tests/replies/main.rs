//! Replies of real servers of every pinned version, read into the wire structs.
//!
//! `fixtures/replies/<version>/asked.json` lists the requests; `cargo xtask record-replies` records
//! them again. All versions got the same requests about the same streams and consumers. In `operator`
//! are those of a server in operator mode. The model tests what its columns read from the same replies.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod frozen;
mod servers;
mod states;

use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_snapshot::wire::{Envelope, ServerIdentity};
use serde::Deserialize;

/// Versions with recorded replies, oldest first.
pub(crate) const VERSIONS: [&str; 6] =
    ["2.10.25", "2.10.26", "2.11.11", "2.12.8", "2.14.6", "2.15.1"];

/// Whether a version is `first` or later.
pub(crate) fn is_since(version: &str, first: &str) -> bool {
    VERSIONS.iter().skip_while(|known| **known != first).any(|known| *known == version)
}

fn folder(version: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/replies").join(version)
}

/// The text of a reply, such as `JSZ` or `http/JSZ`. It is leaked, so that structs can borrow from
/// it without a lifetime.
pub(crate) fn reply(version: &str, name: &str) -> &'static str {
    let path = folder(version).join(format!("{name}.json.zst"));
    let packed = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let text = zstd::decode_all(packed.as_slice()).unwrap();
    Box::leak(String::from_utf8(text).unwrap().into_boxed_str())
}

/// The server that replied, and the reply itself.
pub(crate) fn read<T: Deserialize<'static>>(
    version: &str,
    name: &str,
) -> (ServerIdentity<'static>, T) {
    let envelope: Envelope<'static> = serde_json::from_str(reply(version, name)).unwrap();
    let server = envelope.server.unwrap();
    assert_eq!(server.version.as_deref(), Some(version), "{name}");
    assert!(envelope.error.is_none(), "{version} {name}: {:?}", envelope.error);
    let data = envelope.data.unwrap();
    (server, serde_json::from_str(data.get()).unwrap())
}

/// A reply over HTTP, which has no envelope.
pub(crate) fn read_http<T: Deserialize<'static>>(version: &str, name: &str) -> T {
    serde_json::from_str(reply(version, &format!("http/{name}"))).unwrap()
}

#[test]
fn every_request_has_its_recorded_reply() {
    let mut versions: Vec<String> = fs::read_dir(folder(""))
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    versions.sort();
    assert_eq!(versions, VERSIONS);
    let both = |version| [(version, "", 50), (version, "operator/", 7)];
    for (version, part, least) in VERSIONS.into_iter().flat_map(both) {
        let asked = fs::read(folder(version).join(part).join("asked.json")).unwrap();
        let asked: serde_json::Value = serde_json::from_slice(&asked).unwrap();
        assert_eq!(asked["version"], version);
        let replies = asked["replies"].as_array().unwrap();
        assert!(replies.len() >= least, "{version}: {}", replies.len());
        for row in replies {
            let Some(file) = row["file"].as_str() else {
                assert!(row["status"] == 503 || row["status"] == 404, "{row}");
                continue;
            };
            let name = file.strip_suffix(".json.zst").unwrap();
            let text = reply(version, &format!("{part}{name}"));
            assert_eq!(row["bytes"], text.len(), "{version} {part}{file}");
        }
    }
}

/// A server without an endpoint answers "no responders", so there is no reply to read.
#[test]
fn endpoints_that_a_version_lacks_have_no_reply() {
    for version in VERSIONS {
        let asked = fs::read_to_string(folder(version).join("asked.json")).unwrap();
        let asked: serde_json::Value = serde_json::from_str(&asked).unwrap();
        let silent = |part: &str| {
            let rows = asked["replies"].as_array().unwrap().iter();
            rows.filter(|row| row["asked"].as_str().unwrap().contains(part))
                .all(|row| row["file"].is_null())
        };
        assert_eq!(silent(".RAFTZ"), version == "2.10.25", "{version}");
        assert_eq!(silent(".IPQUEUESZ"), version == "2.10.25", "{version}");
        assert_eq!(silent("/debug/vars"), !is_since(version, "2.11.11"), "{version}");
        assert!(silent("/expvarz") && !silent("/raftz") && !silent(".EXPVARZ"), "{version}");
    }
}
