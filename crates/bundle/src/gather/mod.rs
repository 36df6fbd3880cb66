//! Reads archives of `nats audit gather`, from all its releases.
//!
//! The manifest describes every entry, so paths are normally not parsed. But it is the last entry,
//! and an archive that was cut short has lost it. Then the path gives the kind of an artifact, and
//! the document itself should say which server it is from.

mod artifact;
mod chunked;
mod manifest;
mod metadata;
mod pages;
mod path;
mod texts;

use std::collections::BTreeMap;

use nats_hindsight_snapshot::format::Limits;

pub use artifact::{Artifact, ArtifactKind};
pub use metadata::Metadata;

use crate::container::{Container, Reader};
use crate::problem::{Problem, Problems};
use chunked::ChunkedManifest;
use manifest::OnEntry;
use pages::{Run, RunEntries, RunPages};
use texts::TextTable;

/// One run of `nats audit gather`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Gather {
    /// The folder around the run in the container, with a trailing slash; empty if there is none.
    pub root: String,
    /// Whether the manifest is lost, so that paths had to describe the artifacts.
    pub identity_from_path: bool,
    /// Its artifacts, ordered by kind, cluster, server, account and stream.
    pub artifacts: Vec<Artifact>,
    /// Metadata of the run. A run that failed did not write it.
    pub metadata: Option<Metadata>,
    /// The log of the run, which mentions missing replies. Cut at limit `max_log`.
    pub log: Option<String>,
    /// Problems of the run, in addition to those of the container.
    pub problems: Vec<Problem>,
}

impl Gather {
    /// Finds every run in a container, in its root or one folder deeper. Ordered by folder.
    pub fn find(reader: &mut Reader<'_>, limits: &Limits) -> Vec<Self> {
        let mut found: Vec<Self> = Vec::new();
        let (roots, skipped) = roots(reader.container(), limits);
        for (root, entries) in roots {
            let gather = open(root, &entries, reader, limits);
            // Any archive may have a folder called `capture`.
            if !gather.identity_from_path || !gather.artifacts.is_empty() {
                found.push(gather);
            }
        }
        if let Some(last) = found.last_mut().filter(|_| skipped > 0) {
            let text = format!(
                "the archive has more runs of `nats audit gather` than limit `max_epochs` allows \
                 ({}); {skipped} entries of further runs are not read",
                limits.max_epochs
            );
            last.problems.push(Problem::new("limit", text));
        }
        found
    }

    /// Whether an entry of the container is a part of this run.
    pub fn holds(&self, entry: &str) -> bool {
        path::root_of_entry(&path::with_slashes(entry)) == Some(&self.root)
    }
}

/// Every folder with a run in it, and the number of entries in folders above the limit.
fn roots(container: &Container, limits: &Limits) -> (BTreeMap<String, RunEntries>, u64) {
    let mut skipped = 0;
    let mut roots: BTreeMap<String, RunEntries> = BTreeMap::new();
    let mut last: Option<(String, &mut RunEntries)> = None;
    for index in 0..container.entries().len() {
        let name = path::with_slashes(container.name(index));
        let Some(root) = path::root_of_entry(&name) else { continue };
        // Nearly always it is that of the entry before, and empty. With AVX-512, `==` is slow on empty texts.
        if last.as_ref().is_none_or(|(last, _)| !last.bytes().eq(root.bytes())) {
            let fits = roots.contains_key(root) || (roots.len() as u64) < limits.max_epochs;
            last = if fits {
                Some((root.to_owned(), roots.entry(root.to_owned()).or_default()))
            } else {
                None
            };
        }
        match &mut last {
            None => skipped += 1,
            Some((_, members)) if path::is_manifest(&name, root) => members.manifests.push(index),
            Some((_, members)) => members.entries.push(index),
        }
    }
    (roots, skipped)
}

fn open(root: String, members: &RunEntries, reader: &mut Reader<'_>, limits: &Limits) -> Gather {
    let mut problems = Problems::default();
    let mut texts = TextTable::default();
    let container = reader.container();
    let run = Run { root: &root, members, container, limits };
    let rows = match pick(members, container, &mut problems) {
        Some(index) => by_manifest(index, &run, reader, &mut texts, &mut problems),
        None => None,
    };
    let identity_from_path = rows.is_none();
    let rows = rows.unwrap_or_else(|| run.by_path(&mut texts, &mut problems));
    let RunPages { pages, metadata, log } = rows;
    let metadata = metadata.and_then(|index| read_metadata(index, reader, &mut problems));
    let log = log.and_then(|index| read_log(index, reader, limits, &mut problems));
    let artifacts = pages::group(pages, &texts, identity_from_path);
    let problems = problems.finish();
    Gather { root, identity_from_path, artifacts, metadata, log, problems }
}

/// Reads the pages from the manifest. A valid manifest is read in chunks; otherwise it is read as a
/// whole, to report what is wrong.
fn by_manifest(
    index: usize,
    run: &Run<'_>,
    reader: &mut Reader<'_>,
    texts: &mut TextTable,
    problems: &mut Problems,
) -> Option<RunPages> {
    let name = run.container.name(index);
    let known = run.container.entries().get(index);
    if known.is_some_and(|entry| entry.length <= run.limits.max_manifest) {
        let in_chunks = |texts: &mut TextTable, each: OnEntry<'_>| {
            let mut manifest = ChunkedManifest::default();
            let mut take = |chunk: &[u8], last| manifest.take(chunk, last, texts, each);
            reader.read_chunks(index, &mut take).then_some(()).ok_or(())
        };
        if let Ok(rows) = run.by_manifest(in_chunks, texts, problems) {
            return Some(rows);
        }
        *texts = TextTable::default();
    }
    let whole = |texts: &mut TextTable, each: OnEntry<'_>| {
        manifest::read(load(index, reader, run.limits)?, texts, each).map_err(|error| {
            let text = format!("cannot be read ({error}); entries are identified by their paths");
            Problem::new("manifest_damaged", text)
        })
    };
    let rows = run.by_manifest(whole, texts, problems);
    rows.map_err(|problem| problems.add(problem.of(name))).ok()
}

/// The manifest to use, if any can be read.
fn pick(members: &RunEntries, container: &Container, problems: &mut Problems) -> Option<usize> {
    let whole = |index: &&usize| {
        container.entries().get(**index).is_some_and(|entry| entry.refused.is_none())
    };
    // The manifest is written last, so the last one is complete.
    let last = members.manifests.iter().rfind(whole);
    if last.is_none() {
        let text = "the manifest is missing, so the run or the archive was cut short; entries are \
                    identified by their paths";
        problems.add(Problem::new("manifest_missing", text));
    } else if members.manifests.len() > 1 {
        let text = "there are several manifests; the last is used";
        problems.add(Problem::new("manifest_twice", text));
    }
    last.copied()
}

fn load<'r>(
    index: usize,
    reader: &'r mut Reader<'_>,
    limits: &Limits,
) -> Result<&'r [u8], Problem> {
    let container = reader.container();
    let length = container.entries().get(index).map_or(0, |entry| entry.length);
    if length > limits.max_manifest {
        let text = format!(
            "the manifest declares {length} bytes, limit `max_manifest` is {}",
            limits.max_manifest
        );
        return Err(Problem::new("limit", text).of(container.name(index)));
    }
    reader.read(index)
}

fn read_metadata(
    index: usize,
    reader: &mut Reader<'_>,
    problems: &mut Problems,
) -> Option<Metadata> {
    let name = reader.container().name(index);
    let read = reader.read(index).and_then(|bytes| {
        metadata::parse(bytes).map_err(|error| {
            Problem::new("metadata_damaged", format!("cannot be read: {error}")).of(name)
        })
    });
    read.map_err(|problem| problems.add(problem)).ok()
}

fn read_log(
    index: usize,
    reader: &mut Reader<'_>,
    limits: &Limits,
    problems: &mut Problems,
) -> Option<String> {
    let name = reader.container().name(index);
    let bytes = reader.read(index).map_err(|problem| problems.add(problem)).ok()?;
    let most = usize::try_from(limits.max_log).unwrap_or(usize::MAX);
    if bytes.len() > most {
        let text =
            format!("has more bytes than limit `max_log` allows ({most}); the rest is not read");
        problems.add(Problem::new("limit", text).of(name));
    }
    Some(String::from_utf8_lossy(&bytes[..bytes.len().min(most)]).into_owned())
}
