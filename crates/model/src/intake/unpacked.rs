//! Finds archives of `nats audit gather` that somebody has unpacked. Their files do not say which account or
//! stream they belong to; only the layout and the manifest do, so they become one input again.

use std::collections::{BTreeMap, BTreeSet};

use super::dumps::slashed;
use super::input::{Content, InputSource};
use super::names::is_litter;
use crate::intake::ENTRY_SEPARATOR;

/// The folders of a run, below `capture`.
const FOLDERS: [&str; 4] = ["misc/", "clusters/", "accounts/", "profiles/"];

/// Files that only `nats audit gather` writes. A run that failed has no manifest.
const MARKS: [&str; 3] =
    ["misc/manifest.json", "misc/audit_gather_log.log", "misc/audit_gather_metadata.json"];

/// Replaces the files of each unpacked archive by one input.
pub(super) fn regroup(inputs: Vec<InputSource>) -> Vec<InputSource> {
    let roots: BTreeSet<String> =
        inputs.iter().filter_map(|it| root_of_mark(&slashed(&it.name))).collect();
    if roots.is_empty() {
        return inputs;
    }
    let (mut others, mut runs) = (Vec::new(), BTreeMap::<&str, Vec<_>>::new());
    for input in inputs {
        let path = slashed(&input.name);
        let mut starts = FOLDERS.iter().flat_map(|folder| path.match_indices(folder));
        let root = starts.find_map(|(at, _)| roots.get(&path[..at]));
        let has_bytes = matches!(input.content, Content::File(_) | Content::Held(_));
        match root.filter(|_| has_bytes && !is_litter(&path)) {
            Some(root) => {
                let name = format!("capture/{}", &path[root.len()..]);
                runs.entry(root).or_default().push((name, input));
            }
            None => others.push(input),
        }
    }
    let runs = runs.into_iter().map(|(root, files): (_, Vec<(String, InputSource)>)| InputSource {
        name: Some(root.trim_end_matches('/'))
            .filter(|it| !it.is_empty())
            .unwrap_or(".")
            .to_owned(),
        size: files.iter().map(|(_, file)| file.size).fold(0, u64::saturating_add),
        content: Content::Unpacked(files.into()),
        explicit: true,
        may_hold: None,
    });
    others.extend(runs);
    others
}

/// What stands before the folders of a run, if this is one of its own files.
fn root_of_mark(path: &str) -> Option<String> {
    let root = MARKS.iter().find_map(|mark| path.strip_suffix(mark))?;
    (root.is_empty() || root.ends_with('/') || root.ends_with(ENTRY_SEPARATOR))
        .then(|| root.to_owned())
}
