//! Opens heap profiles: files of their own, and replies to PROFILEZ in a text. The row for archives unpacks gzip first.

use std::io;

use nats_hindsight_bundle::encoding;
use nats_hindsight_bundle::profile::{self, MAX_BYTES, Refusal};

use super::{Candidate, Found};
use crate::heap::{HeapProfile, is_of_server};
use crate::intake::ENTRY_SEPARATOR;
use crate::intake::input::{FileState, InputSource, Outcome};

pub(super) use profile::begins;

const KIND: &str = "profile";
const ASK: &str = "for memory, ask for the files that `nats server request profile heap` writes";

pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let input = file.input;
    Ok(Some(match profile::read(&input.read_up_to(MAX_BYTES + 1)?) {
        Ok(heap) if is_of_server(&heap) => Found {
            kind: KIND,
            outcome: Outcome::read("a heap profile"),
            profiles: vec![HeapProfile::new(&heap, &input.name, server_in(&input.name))],
            ..Found::default()
        },
        Ok(_) => {
            let what = "a heap profile that shows no running nats-server";
            Found::foreign(input, Outcome::new(FileState::Ignored, what, ASK))
        }
        Err(refusal) => Found::foreign(input, refused(refusal)),
    }))
}

fn refused(refusal: Refusal) -> Outcome {
    let state = match refusal {
        Refusal::OtherKind(_) | Refusal::Empty => FileState::Ignored,
        _ => FileState::NotRead,
    };
    Outcome::new(state, refusal.to_string(), ASK)
}

/// The server in a file name of the `nats` tool: `heap-20260102-150405-SERVER` or `SERVER__heap.prof`.
fn server_in(path: &str) -> Option<&str> {
    let file = path.rsplit(['/', '\\']).next()?.rsplit(ENTRY_SEPARATOR).next()?;
    let file =
        [".gz", ".pb", ".pprof", ".prof"].iter().fold(file, |file, end| file.trim_end_matches(end));
    let is_number = |text: &str| text.len() >= 6 && text.bytes().all(|it| it.is_ascii_digit());
    match file.splitn(4, '-').collect::<Vec<_>>()[..] {
        ["heap" | "allocs", day, time, server] if is_number(day) && is_number(time) => Some(server),
        _ => file.strip_suffix("__heap").or_else(|| file.strip_suffix("__allocs")),
    }
}

/// The replies in a text, and the rest of that text.
pub(super) fn in_text(input: &InputSource, bytes: &[u8]) -> Option<(Found, Vec<u8>)> {
    let (replies, rest) = profile::take_replies(encoding::decode(bytes).text.as_bytes())?;
    let (mut profiles, mut refusals) = (Vec::new(), Vec::new());
    for reply in &replies {
        match reply.heap() {
            Ok(heap) => profiles.push(HeapProfile::new(&heap, &input.name, Some(reply.server()))),
            Err(refusal) => refusals.push(refused(refusal)),
        }
    }
    refusals.extend(profile::has_encoded(&rest).then(|| refused(Refusal::BrokenReply)));
    let what = "heap profiles in replies to PROFILEZ";
    let outcome = match refusals.into_iter().min_by_key(|it| it.state) {
        Some(refusal) if profiles.is_empty() => {
            return Some((Found::foreign(input, refusal), rest));
        }
        Some(lost) if lost.state == FileState::NotRead => {
            Outcome::new(FileState::PartlyRead, format!("{what}; not read: {}", lost.what), ASK)
        }
        _ => Outcome::read(what),
    };
    Some((Found { kind: KIND, outcome, profiles, ..Found::default() }, rest))
}

/// What is said of a table or a graph of `go tool pprof`, which has lost the stacks.
pub(super) fn printed(text: &[u8]) -> Option<Outcome> {
    let mark = b"Showing nodes accounting for";
    let is_printed = text.windows(mark.len()).take(64 << 10).any(|it| it == mark);
    is_printed.then(|| Outcome::new(FileState::Ignored, "output of `go tool pprof`", ASK))
}
