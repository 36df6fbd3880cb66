//! Groups the entries of a run into artifacts with their pages.

use std::borrow::Cow;
use std::cell::Cell;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use foldhash::fast::RandomState;
use nats_hindsight_snapshot::format::Limits;

use super::artifact::{Artifact, ArtifactKind};
use super::manifest::{OnEntry, Tags};
use super::path;
use super::texts::{TextId, TextTable};
use crate::container::Container;
use crate::problem::{Problem, Problems};

/// The entries of one run.
#[derive(Default)]
pub(super) struct RunEntries {
    pub(super) entries: Vec<usize>,
    pub(super) manifests: Vec<usize>,
}

/// Kind, cluster, server, account, stream, profile and folder. Pages with the same key belong to
/// one artifact.
type Key = [TextId; 7];

/// One page of an artifact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PageRow {
    key: Key,
    page: u32,
    entry: Option<u32>,
}

/// All pages of a run, and the two entries that describe the run itself.
#[derive(Debug, Default)]
pub(super) struct RunPages {
    pub(super) pages: Vec<PageRow>,
    pub(super) metadata: Option<usize>,
    pub(super) log: Option<usize>,
}

impl RunPages {
    fn special(&mut self, name: &str, entry: usize) {
        match name {
            "audit_gather_metadata" => self.metadata = Some(entry),
            "audit_gather_log" => self.log = Some(entry),
            // Later releases may add more.
            _ => {}
        }
    }

    fn push(&mut self, tags: Tags, folder: TextId, page: u32, entry: Option<usize>) {
        let Tags { kind, cluster, server, account, stream, profile_name, .. } = tags;
        let key = [kind, cluster, server, account, stream, profile_name, folder];
        // Indexes are below limit `max_entries`. A larger one would count as missing.
        let entry = entry.and_then(|index| u32::try_from(index).ok());
        self.pages.push(PageRow { key, page, entry });
    }
}

/// The entries of a run by name, with forward slashes and without the folder around the run.
struct EntriesByName<'a> {
    first: HashMap<Cow<'a, str>, usize, RandomState>,
    /// All entries that share a name, by the index of the first.
    several: HashMap<usize, Vec<usize>>,
    /// For each entry, whether the manifest lists it.
    named: Vec<Cell<bool>>,
}

impl<'a> EntriesByName<'a> {
    fn new(root: &str, members: &RunEntries, container: &'a Container) -> Self {
        let mut first =
            HashMap::with_capacity_and_hasher(members.entries.len(), RandomState::default());
        let mut several: HashMap<usize, Vec<usize>> = HashMap::new();
        for index in &members.entries {
            match first.entry(below_root(container.name(*index), root)) {
                Entry::Vacant(place) => {
                    place.insert(*index);
                }
                Entry::Occupied(place) => {
                    several.entry(*place.get()).or_insert_with(|| vec![*place.get()]).push(*index);
                }
            }
        }
        Self { first, several, named: vec![Cell::new(false); container.entries().len()] }
    }

    /// The entries with a name, in the order of the archive.
    fn get(&self, name: &str) -> &[usize] {
        let Some(first) = self.first.get(name) else { return &[] };
        self.several.get(first).map_or(std::slice::from_ref(first), Vec::as_slice)
    }
}

/// The name of an entry of a run, with forward slashes and without the folder that all of them begin with.
fn below_root<'a>(name: &'a str, root: &str) -> Cow<'a, str> {
    path::with_slashes(name.get(root.len()..).unwrap_or(name))
}

/// A run whose pages are listed.
pub(super) struct Run<'a> {
    pub(super) root: &'a str,
    pub(super) members: &'a RunEntries,
    pub(super) container: &'a Container,
    pub(super) limits: &'a Limits,
}

impl Run<'_> {
    /// Lists the pages from the manifest, which `read` reads, and reports differences between
    /// manifest and archive. If the manifest cannot be read, only that is reported, by the caller.
    pub(super) fn by_manifest<E>(
        &self,
        read: impl FnOnce(&mut TextTable, OnEntry<'_>) -> Result<(), E>,
        texts: &mut TextTable,
        problems: &mut Problems,
    ) -> Result<RunPages, E> {
        let (members, container) = (self.members, self.container);
        let names = EntriesByName::new(self.root, members, container);
        let mut rows = RunPages::default();
        rows.pages.reserve_exact(members.entries.len());
        // These are dropped if the manifest turns out to be unusable.
        let mut found = Problems::default();
        let mut count = 0;
        let mut each = |path: &str, tags: Tags, texts: &TextTable| {
            count += 1;
            if count > self.limits.max_entries {
                return Err("it lists more entries than limit `max_entries` allows");
            }
            add_entry(path, (tags, texts), container, &names, &mut rows, &mut found);
            Ok(())
        };
        read(texts, &mut each)?;
        problems.join(found);
        for index in &members.entries {
            if !names.named[*index].get() {
                let text = "is not in the manifest; it is not used";
                problems.add(Problem::new("entry_unlisted", text).of(container.name(*index)));
            }
        }
        Ok(rows)
    }

    /// Lists the pages from the paths of the entries.
    pub(super) fn by_path(&self, texts: &mut TextTable, problems: &mut Problems) -> RunPages {
        let mut rows = RunPages::default();
        for index in &self.members.entries {
            let name = below_root(self.container.name(*index), self.root);
            let Some(found) = path::read(&name, texts) else {
                let text = "its path does not identify it; it is not used";
                let name = self.container.name(*index);
                problems.add(Problem::new("entry_unplaced", text).of(name));
                continue;
            };
            match texts.get(found.tags.special) {
                Some(special) => rows.special(special, *index),
                None => rows.push(found.tags, found.folder, path::page(&name), Some(*index)),
            }
        }
        rows
    }
}

/// Adds one entry of the manifest.
fn add_entry(
    path: &str,
    (tags, texts): (Tags, &TextTable),
    container: &Container,
    names: &EntriesByName<'_>,
    rows: &mut RunPages,
    problems: &mut Problems,
) {
    let slashed = path::with_slashes(path);
    let Some(entries) = claim(path, &slashed, names, problems) else { return };
    if let Some(special) = texts.get(tags.special) {
        if let Some(entry) = entries.last() {
            rows.special(special, *entry);
        }
        return;
    }
    let Some(kind) = texts.get(tags.kind) else {
        let text = "the manifest does not say what it is; it is not used";
        problems.add(Problem::new("manifest_incomplete", text).of(path));
        return;
    };
    let entries = if entries.len() > 1 { &distinct(entries, container) } else { entries };
    // Profiles of servers with the same name share a path.
    if entries.len() > 1 && **kind != *ArtifactKind::Profile.as_str() {
        let text = "several different entries have this name; all are read";
        problems.add(Problem::new("entry_duplicate", text).of(path));
    }
    let page = path::page(&slashed);
    if entries.is_empty() {
        rows.push(tags, TextId::default(), page, None);
    }
    for entry in entries {
        rows.push(tags, TextId::default(), page, Some(*entry));
    }
}

/// The entries with a path. `None` if the manifest has listed it before.
fn claim<'n>(
    path: &str,
    slashed: &str,
    names: &'n EntriesByName<'_>,
    problems: &mut Problems,
) -> Option<&'n [usize]> {
    let entries = names.get(slashed);
    if entries.iter().any(|index| names.named[*index].get()) {
        let text = "is in the manifest twice; the first one is used";
        problems.add(Problem::new("manifest_repeats", text).of(path));
        return None;
    }
    for index in entries {
        names.named[*index].set(true);
    }
    if entries.is_empty() {
        let text = "is in the manifest but missing from the archive";
        problems.add(Problem::new("entry_missing", text).of(path));
    }
    Some(entries)
}

/// Leaves out entries that have the same content as another one.
fn distinct(entries: &[usize], container: &Container) -> Vec<usize> {
    let content = |index: usize| {
        let entry = container.entries().get(index)?;
        entry.refused.is_none().then_some((entry.crc?, entry.length))
    };
    let mut kept: Vec<usize> = Vec::with_capacity(entries.len());
    for index in entries {
        let same = |other: &usize| content(*index).is_some() && content(*other) == content(*index);
        // Comparing with a few is enough: entries rarely share a name.
        if !kept.iter().take(16).any(same) {
            kept.push(*index);
        }
    }
    kept
}

/// Groups pages into artifacts, in order.
pub(super) fn group(
    mut rows: Vec<PageRow>,
    texts: &TextTable,
    identity_from_path: bool,
) -> Vec<Artifact> {
    let kinds = kinds(&rows, texts);
    let ranks = texts.ranks();
    rows.sort_by_cached_key(|row| {
        let [kind, who @ ..] = row.key;
        let kind = kinds.get(&kind).map_or(0, |(rank, _)| *rank);
        let [cluster, server, account, stream, profile, folder] = who.map(|id| ranks.of(id));
        // Two numbers at a time are compared faster.
        let pair = |high: u32, low: u32| (u64::from(high) << 32) | u64::from(low);
        (
            pair(kind, cluster),
            pair(server, account),
            pair(stream, profile),
            pair(folder, row.page),
            row.entry,
        )
    });
    let same = |a: &PageRow, b: &PageRow| a.key == b.key;
    // Count them first, so that the list takes no more memory than it needs.
    let mut artifacts = Vec::with_capacity(rows.chunk_by(same).count());
    for rows in rows.chunk_by(same) {
        let key = &rows[0].key;
        let Some((_, kind)) = kinds.get(&key[0]) else { continue };
        let entries = rows.iter().filter_map(|row| usize::try_from(row.entry?).ok());
        let mut pages = Vec::with_capacity(rows.len());
        pages.extend(entries);
        let missing = u32::try_from(rows.len() - pages.len()).unwrap_or(u32::MAX);
        let artifact = empty(kind.clone(), key, texts, identity_from_path);
        artifacts.push(Artifact { pages, missing, ..artifact });
    }
    artifacts
}

/// All kinds, in order.
fn kinds(rows: &[PageRow], texts: &TextTable) -> BTreeMap<TextId, (u32, ArtifactKind)> {
    // Collecting would sort all rows first.
    let mut ids = BTreeSet::new();
    ids.extend(rows.iter().map(|row| row.key[0]));
    let kind = |id: TextId| ArtifactKind::named(texts.get(id).map_or("", AsRef::as_ref));
    let mut kinds: Vec<(ArtifactKind, TextId)> = ids.into_iter().map(|id| (kind(id), id)).collect();
    kinds.sort();
    (0..).zip(kinds).map(|(rank, (kind, id))| (id, (rank, kind))).collect()
}

fn empty(kind: ArtifactKind, key: &Key, texts: &TextTable, identity_from_path: bool) -> Artifact {
    let [_, cluster, server, account, stream, profile_name, folder] =
        key.map(|id| texts.get(id).cloned());
    let (pages, missing) = (Vec::new(), 0);
    Artifact {
        kind,
        cluster,
        server,
        account,
        stream,
        profile_name,
        folder,
        identity_from_path,
        pages,
        missing,
    }
}
