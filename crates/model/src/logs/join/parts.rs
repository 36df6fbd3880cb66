//! The fragments of all files, each with what is found out about it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smol_str::SmolStr;

use super::paths;
use crate::logs::fold::{Fragment, LogFile};
use crate::logs::scene::{NamedBy, ZoneBy};

/// A server, by its cluster and its name.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Seat {
    pub(super) name: SmolStr,
    pub(super) cluster: Option<SmolStr>,
}

#[derive(Clone, Debug)]
pub(super) struct Part {
    pub(super) fragment: Fragment,
    pub(super) file: Arc<str>,
    /// Its strand, the path of that, and its label.
    pub(super) strand: usize,
    pub(super) path: Arc<str>,
    pub(super) label: SmolStr,
    /// How often the clock of its strand was set back before it.
    pub(super) stretch: usize,
    /// Forms of unknown lines, each with its count and one line.
    pub(super) unknown: Vec<(String, u64, u64)>,
    pub(super) seat: Seat,
    pub(super) named_by: NamedBy,
    pub(super) is_mixed: bool,
    /// What was taken from its times to put them on another clock, and how that is known.
    pub(super) offset: i64,
    pub(super) zone_by: ZoneBy,
}

impl Part {
    /// Whether only its label or its file names its server.
    pub(super) fn is_stand_in(&self) -> bool {
        self.named_by >= NamedBy::Label && self.fragment.banner.id.is_none()
    }

    pub(super) fn shift(&mut self, offset: i64, zone_by: ZoneBy) {
        (self.offset, self.zone_by) = (offset, zone_by);
        self.fragment.change_times(|time| time - offset);
    }
}

/// The parts of files, by strand, and within that by file and time.
pub(super) fn of(files: &[(&str, &LogFile)]) -> Vec<Part> {
    let mut strands: BTreeMap<_, Vec<Vec<Part>>> = BTreeMap::new();
    for (name, log) in files {
        let (file, path): (Arc<str>, Arc<str>) = ((*name).into(), paths::strand(name).into());
        let mut by_label: BTreeMap<usize, Vec<Part>> = BTreeMap::new();
        let unknown = log.unknown.ranked();
        for (at, fragment) in log.in_order().filter(|(_, fragment)| fragment.is_server) {
            let mut fragment = fragment.clone();
            fragment.bursts.iter_mut().for_each(|burst| burst.file = Arc::clone(&file));
            let label =
                Some(log.labels[fragment.label].0.as_str()).filter(|label| !label.is_empty());
            let unknown = unknown.iter().filter(|(.., (of, _))| *of == at);
            by_label.entry(fragment.label).or_default().push(Part {
                fragment,
                file: Arc::clone(&file),
                strand: 0,
                path: Arc::clone(&path),
                label: label.or(paths::pod(name)).unwrap_or_default().into(),
                stretch: 0,
                unknown: unknown
                    .map(|(form, count, (_, line))| ((*form).to_owned(), *count, *line))
                    .collect(),
                seat: Seat::default(),
                named_by: NamedBy::File,
                is_mixed: false,
                offset: 0,
                zone_by: ZoneBy::Nothing,
            });
        }
        for (label, parts) in by_label {
            strands.entry((Arc::clone(&path), &log.labels[label])).or_default().push(parts);
        }
    }
    // The sidecars of a pod may write the same header as its server.
    let has_known =
        |files: &[Vec<Part>]| files.iter().flatten().any(|part| part.fragment.has_known);
    let known = strands.iter().filter(|(_, files)| has_known(files));
    let pods: BTreeSet<SmolStr> = known.map(|(_, files)| files[0][0].label.clone()).collect();
    strands.retain(|_, files| {
        has_known(files) || files[0][0].label.is_empty() || !pods.contains(&files[0][0].label)
    });
    let mut all = Vec::new();
    for (strand, mut files) in strands.into_values().enumerate() {
        files.sort_by_key(|parts| parts[0].fragment.from);
        let mut stretch = 0;
        for part in files.into_iter().flatten() {
            stretch += usize::from(part.fragment.is_set_back);
            all.push(Part { strand, stretch, ..part });
        }
    }
    all
}
