//! Opens an input that is not a snapshot: an archive, or a text with saved replies.

use std::io;
use std::sync::Arc;

use nats_hindsight_bundle::{Container, Reader};
use nats_hindsight_snapshot::format::source::read_up_to;
use nats_hindsight_snapshot::format::{Limits, ReadAt};

use super::epoch::Assembled;
use super::gathered;
use super::problem::of_archive;
use super::saved::{SavedReply, find_saved};
use crate::intake::detect::{FileKind, detect, is_snapshot_name};
use crate::intake::digest::InputDigest;
use crate::intake::input::InputSource;
use crate::intake::problem::Problem;

/// The contents of an input that is not a snapshot.
#[derive(Debug, Default)]
pub(in crate::intake) struct Contents {
    /// `archive`, `bundle` or `replies`.
    pub(in crate::intake) kind: &'static str,
    pub(in crate::intake) digest: InputDigest,
    pub(in crate::intake) bytes: u64,
    pub(in crate::intake) epochs: Vec<Assembled>,
    pub(in crate::intake) saved: Vec<SavedReply>,
    /// Files in a bundle, which are inputs themselves.
    pub(in crate::intake) nested: Vec<InputSource>,
    pub(in crate::intake) problems: Vec<Problem>,
}

/// Opens an archive. One without a run of `nats audit gather` is a bundle of other inputs, which
/// are taken out if `unpack` says so. `None` if it is no archive.
pub(in crate::intake) fn open_container(
    input: &Arc<InputSource>,
    source: &dyn ReadAt,
    unpack: bool,
    limits: &Limits,
) -> io::Result<Option<Contents>> {
    let digest = InputDigest::begin(input)?;
    let container = match Container::open(source, limits) {
        Ok(Some(container)) => Arc::new(container),
        // Otherwise a folder of other files would leave a thread behind for each.
        other => return digest.wait().and(other).map(|_| None),
    };
    let mut reader = Reader::new(&container, source);
    let (epochs, problems) = gathered::assemble(input, &container, &mut reader, limits);
    let contents =
        Contents { digest, bytes: source.size()?, epochs, problems, ..Contents::default() };
    if !contents.epochs.is_empty() || !contents.problems.is_empty() {
        return Ok(Some(Contents { kind: "archive", ..contents }));
    }
    let mut contents = Contents { kind: "bundle", ..contents };
    contents.problems = container.problems().iter().map(|p| of_archive(p, input)).collect();
    if unpack {
        unpack_bundle(input, &mut reader, limits, &mut contents);
    } else if !container.entries().is_empty() {
        let text = "not opened: it is a bundle inside another archive; unpack the outer archive";
        contents.problems.push(input.problem("nested_too_deep", text));
    }
    Ok(Some(contents))
}

/// Takes out the files that may be snapshots, archives or replies.
fn unpack_bundle(
    input: &InputSource,
    reader: &mut Reader<'_>,
    limits: &Limits,
    contents: &mut Contents,
) {
    let container = reader.container();
    let mut budget = limits.max_held;
    for (index, entry) in container.entries().iter().enumerate() {
        // The problems of the archive say why an entry is refused.
        if entry.refused.is_some() {
            continue;
        }
        let name = container.name(index);
        let path = match name {
            "" => input.name.clone(),
            _ => format!("{}, entry {}", input.name, name.replace('\\', "/")),
        };
        if entry.length > budget {
            let text = "skipped: the files taken out of this archive exceed limit `max_held`";
            let problem = input.problem("limit", text);
            contents.problems.push(Problem { where_: Some(path), ..problem });
            continue;
        }
        match reader.read(index) {
            Ok(bytes) => {
                let kind = detect(bytes, name);
                if kind != FileKind::Other {
                    budget -= entry.length;
                    let whole = name.is_empty() && input.explicit;
                    let explicit =
                        whole || kind != FileKind::Text || is_snapshot_name(name.as_ref());
                    contents.nested.push(InputSource::held(path, bytes.into(), explicit));
                }
            }
            Err(problem) => contents.problems.push(of_archive(&problem, input)),
        }
    }
}

/// Finds saved replies in a text with this digest and size. `None` if it has none.
pub(in crate::intake) fn open_text(
    input: &Arc<InputSource>,
    source: &dyn ReadAt,
    (digest, bytes): (&str, u64),
    limits: &Limits,
) -> io::Result<Option<Contents>> {
    let Ok(want) = usize::try_from(bytes.min(limits.max_entry_length)) else { return Ok(None) };
    let mut text = Vec::new();
    read_up_to(source, 0, want, &mut text)?;
    let (saved, mut problems) = find_saved(input, &text, limits);
    if saved.is_empty() {
        return Ok(None);
    }
    if (want as u64) < bytes {
        let text = format!(
            "has more bytes than limit `max_entry_length`, {}; the rest is not read",
            limits.max_entry_length
        );
        problems.push(input.problem("limit", text));
    }
    let (kind, digest) = ("replies", InputDigest::Known(digest.to_owned()));
    Ok(Some(Contents { kind, digest, bytes, saved, problems, ..Contents::default() }))
}
