//! Opens archives: those of `nats audit gather`, packed or unpacked, and those that hold other inputs.

use std::io;
use std::sync::Arc;

use nats_hindsight_bundle::{Container, Gather, Reader};
use nats_hindsight_snapshot::format::{Limits, ReadAt};

use super::{Candidate, Folded, Found, HEAD, PASTE, log};
use crate::intake::ENTRY_SEPARATOR;
use crate::intake::archive::{assemble_gathered, of_archive};
use crate::intake::budget::OpenBudget;
use crate::intake::digest::{InputDigest, digest};
use crate::intake::dumps::{Roots, holds_objects, slashed};
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::intake::names::{is_litter_folder, is_snapshot_name};
use crate::intake::problem::Problem;

/// How many archives may be inside each other. An archive can even contain itself.
const MAX_DEPTH: usize = 4;

const GATHERED: &str = "an archive of `nats audit gather`";

/// Whether a file begins like ZIP, tar or gzip.
pub(super) fn begins(head: &[u8]) -> bool {
    let marks: [&[u8]; 3] = [b"PK\x03\x04", b"PK\x05\x06", b"\x1f\x8b"];
    marks.iter().any(|mark| head.starts_with(mark)) || head.get(257..262) == Some(b"ustar")
}

/// Whether a file begins like zstd. If it is no snapshot, it may be a tar archive.
pub(super) fn is_zstd(head: &[u8]) -> bool {
    head.starts_with(b"\x28\xb5\x2f\xfd")
}

/// Whether an input is an archive so large that no other one is open at the same time.
pub(in crate::intake) fn is_large(input: &InputSource) -> bool {
    OpenBudget::allows_one_only(input.size) && input.read_up_to(HEAD).is_ok_and(|it| begins(&it))
}

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    file.budget.with(file.input.size, || {
        let source = file.input.open()?;
        let digest = InputDigest::begin(file.input)?;
        let limits = Limits { max_held: may_hold(file), ..file.limits.clone() };
        let mut large = log::InArchive::new(file.logs());
        match Container::open_diverting(source.as_ref(), &limits, &mut large) {
            Ok(Some(container)) => {
                let found = read(file, container, source.as_ref(), &large.logs);
                Ok(Some(Found { digest: Some(digest), ..found }))
            }
            // Otherwise a folder of other files would leave a thread behind for each.
            other => digest.wait().and(other).map(|_| None),
        }
    })
}

/// Opens the files of an unpacked archive of `nats audit gather` as if they were still packed.
pub(super) fn open_unpacked(
    file: &Candidate<'_>,
    files: &[(String, InputSource)],
) -> io::Result<Found> {
    let limit = file.limits.max_held;
    if file.input.size > limit {
        let what = format!("{GATHERED}, unpacked, with more bytes than limit `max_held`, {limit}");
        let outcome = Outcome::new(FileState::NotRead, what, "pass the original ZIP file");
        return Ok(Found::foreign(file.input, outcome));
    }
    let (mut bytes, mut entries) = (Vec::new(), Vec::new());
    for (name, input) in files {
        let content = input.read_up_to(limit)?;
        entries.push((name.as_str(), content.len()));
        bytes.extend(content);
    }
    let bytes: Arc<[u8]> = bytes.into();
    let container = Container::of_files(&entries, Arc::clone(&bytes), file.limits);
    let mut found = read(file, container, &bytes, &[]);
    found.digest = Some(InputDigest::Known(digest(&bytes)?));
    found.outcome.what = found.outcome.what.replacen(GATHERED, &format!("{GATHERED}, unpacked"), 1);
    Ok(found)
}

/// Makes epochs of the runs of `nats audit gather` in an archive, and takes out all other files. `logs` are the entries that are
/// already read, by their offsets.
fn read(
    file: &Candidate<'_>,
    container: Container,
    source: &dyn ReadAt,
    logs: &[(u64, Folded)],
) -> Found {
    let (input, container) = (file.input, Arc::new(container));
    if is_office_document(&container) {
        return Found::foreign(
            input,
            Outcome::new(FileState::Ignored, "an Office document", PASTE),
        );
    }
    let mut reader = Reader::new(&container, source);
    let runs = Gather::find(&mut reader, file.limits);
    let (epochs, problems) = assemble_gathered(input, &container, &mut reader, &runs);
    let mut found = Found { kind: "archive", epochs, problems, ..Found::default() };
    let others = (0..container.entries().len()).filter(|index| {
        let name = container.name(*index);
        !runs.iter().any(|run| run.holds(name)) && !name.split(['/', '\\']).any(is_litter_folder)
    });
    // A gzip file that ends before its first byte of content is damaged, and not empty.
    let is_lost = |index: &usize| {
        container.name(*index).is_empty()
            && logs.is_empty()
            && container
                .entries()
                .get(*index)
                .is_some_and(|entry| entry.length == 0 && entry.refused.is_none())
            && !container.problems().is_empty()
    };
    let others: Vec<usize> = others.filter(|index| !is_lost(index)).collect();
    if file.depth >= MAX_DEPTH && runs.is_empty() {
        let what = format!("an archive inside {MAX_DEPTH} others");
        let outcome = Outcome::new(FileState::NotRead, what, "unpack the outer archives");
        let problem = input.problem("nested_too_deep", format!("not read: {outcome}"));
        return Found { kind: "foreign", outcome, problems: vec![problem], ..Found::default() };
    }
    let mut left = may_hold(file);
    found.nested =
        others.into_iter().map(|at| take_out(input, &mut reader, (at, logs), &mut left)).collect();
    share(left, &mut found.nested);
    if !runs.is_empty() {
        found.outcome = match found.epochs.len() {
            0 => Outcome::new(FileState::NotRead, format!("{GATHERED} without a usable reply"), ""),
            _ => Outcome::read(GATHERED),
        };
        return found;
    }
    let mut problems = problems_of(&container, input);
    if found.nested.is_empty() {
        let state = if problems.is_empty() { FileState::Ignored } else { FileState::NotRead };
        let outcome = Outcome::new(state, "an archive that is empty or cannot be read", "");
        found = Found::foreign(input, outcome);
    } else if problems.iter().any(|it| it.kind != "entry_name_hostile") && is_cut(&container) {
        let what = "an archive that is damaged or too large, so files in it may be missing";
        (found.kind, found.outcome) = ("bundle", Outcome::new(FileState::PartlyRead, what, ""));
    } else {
        (found.kind, found.outcome) = ("bundle", Outcome::read("an archive of other files"));
    }
    found.problems.append(&mut problems);
    found
}

/// Those of the entries of a dump that are not read are left out, because they name pods.
fn problems_of(container: &Container, input: &InputSource) -> Vec<Problem> {
    let names = (0..container.entries().len()).filter(|_| !container.problems().is_empty());
    let roots = Roots::among(&names.map(|index| slashed(container.name(index))).collect());
    let is_private = |name: String| roots.of(&name).is_some() && !holds_objects(&name);
    let public = container
        .problems()
        .iter()
        .filter(|it| !it.entry.as_deref().map(slashed).is_some_and(is_private));
    public.map(|it| of_archive(it, input)).collect()
}

/// Whether an archive has a problem that is not about one of its listed entries.
fn is_cut(container: &Container) -> bool {
    container.is_salvaged() || container.problems().iter().any(|problem| problem.entry.is_none())
}

/// Office documents such as `.docx` and `.odt` are ZIP archives.
fn is_office_document(container: &Container) -> bool {
    let names = || (0..container.entries().len()).map(|index| container.name(index));
    names().any(|name| name == "[Content_Types].xml")
        || (container.name(0) == "mimetype" && names().any(|name| name == "content.xml"))
}

fn may_hold(file: &Candidate<'_>) -> u64 {
    file.input.may_hold.unwrap_or(file.limits.max_held)
}

/// Divides what is left of limit `max_held` among the archives in an archive, by their sizes. They are opened in
/// parallel, and which of them exceeds the limit must not depend on the order.
fn share(left: u64, nested: &mut [InputSource]) {
    let is_archive = |input: &InputSource| {
        input.read_up_to(HEAD).is_ok_and(|head| begins(&head) || is_zstd(&head))
    };
    let archives: Vec<&mut InputSource> = nested.iter_mut().filter(|it| is_archive(it)).collect();
    let total: u128 = archives.iter().map(|archive| u128::from(archive.size)).sum();
    for archive in archives {
        archive.may_hold =
            u64::try_from(u128::from(left) * u128::from(archive.size) / total.max(1)).ok();
    }
}

/// An entry as an input of its own, if it fits into the bytes that are `left`.
fn take_out(
    input: &InputSource,
    reader: &mut Reader<'_>,
    (index, logs): (usize, &[(u64, Folded)]),
    left: &mut u64,
) -> InputSource {
    let container = reader.container();
    let name = container.name(index);
    let path = match name {
        "" => input.name.clone(),
        _ => format!("{}{ENTRY_SEPARATOR}{}", input.name, name.replace('\\', "/")),
    };
    let entry = container.entries().get(index);
    if let Some((_, log)) =
        logs.iter().find(|(offset, _)| entry.is_some_and(|it| it.offset() == *offset))
    {
        return InputSource::folded(path, log.clone());
    }
    let refused = entry.and_then(|entry| entry.refused);
    let not_read = |what: &str, problem| {
        InputSource::unavailable(path.clone(), Outcome::new(FileState::NotRead, what, ""), problem)
    };
    let length = entry.filter(|_| refused.is_none()).map_or(0, |entry| entry.length);
    let Some(rest) = left.checked_sub(length) else {
        return not_read(
            "skipped: the files taken out of archives exceed limit `max_held`",
            Some("limit"),
        );
    };
    *left = rest;
    match reader.read(index) {
        Ok(bytes) => {
            let explicit = (name.is_empty() && input.explicit) || is_snapshot_name(name.as_ref());
            InputSource::held(path, bytes.into(), explicit)
        }
        // The problems of the archive already say why an entry is refused.
        Err(problem) => {
            not_read(&format!("it {}", problem.text), refused.is_none().then_some(problem.kind))
        }
    }
}
