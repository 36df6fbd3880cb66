//! Opens snapshots, also those that somebody has unpacked.

use std::io;
use std::sync::Arc;

use nats_hindsight_bundle::encoding;
use nats_hindsight_snapshot::format::writer::frame_bytes;
use nats_hindsight_snapshot::lines::FrameLine;
use serde::Deserialize;

use super::{Candidate, Found, archive};
use crate::intake::input::{FileState, InputSource, Outcome};
use crate::intake::snapshot::{Scanned, scan_input};

/// How the first line of every frame begins.
const FRAME: &str = "{\"frame\":";

/// Searches the whole input for frames, because a snapshot may be damaged at its start, or follow the banner of
/// `ssh`.
pub(super) fn open(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let input = file.input;
    if input.size == 0 && !input.explicit {
        let advice = "the command that wrote it may have failed";
        let outcome = Outcome::new(FileState::Ignored, "an empty file", advice);
        return Ok(Some(Found { kind: "empty", outcome, ..Found::default() }));
    }
    if !input.explicit && !file.is_small() && !begins(&input.read_up_to(4)?) {
        return Ok(None);
    }
    let scanned = scan_input(input.open()?.as_ref(), file.limits, file.advance)?;
    file.digest.get_or_init(|| scanned.digest.clone());
    Ok((!scanned.is_foreign()).then(|| found(scanned, Arc::clone(input), "a snapshot")))
}

fn begins(head: &[u8]) -> bool {
    archive::is_zstd(head) || head.get(1..4) == Some(b"\x2a\x4d\x18")
}

fn found(scanned: Scanned, input: Arc<InputSource>, what: &str) -> Found {
    let (kind, outcome) = match (scanned.bytes, scanned.frames.is_empty()) {
        (0, _) => ("empty", Outcome::new(FileState::Ignored, "an empty file", "")),
        (_, true) => {
            let what = format!("{what} without an intact frame");
            ("snapshot", Outcome::new(FileState::NotRead, what, "ask for it again"))
        }
        _ => ("snapshot", Outcome::read(what)),
    };
    Found { kind, outcome, frames: Some((scanned, input)), ..Found::default() }
}

/// Whether a file begins as `zstdcat` prints a snapshot.
pub(super) fn is_unpacked(head: &[u8]) -> bool {
    encoding::decode(head).text.trim_start().starts_with(FRAME)
}

/// Packs the frames of an unpacked snapshot again, in memory. They are then read like any others.
pub(super) fn open_unpacked(file: &Candidate<'_>) -> io::Result<Option<Found>> {
    let (input, limit) = (file.input, file.limits.max_held);
    if input.size > limit {
        let what = format!("an unpacked snapshot of more bytes than limit `max_held`, {limit}");
        let outcome = Outcome::new(FileState::NotRead, what, "pass the original *.ndjson.zst");
        return Ok(Some(Found::foreign(input, outcome)));
    }
    let bytes = input.read_up_to(limit)?;
    let packed = pack(&encoding::decode(&bytes).text);
    let packed = Arc::new(InputSource::held(input.name.clone(), packed.into(), input.explicit));
    let scanned = scan_input(packed.open()?.as_ref(), file.limits, &|_| {})?;
    Ok((!scanned.frames.is_empty()).then(|| found(scanned, packed, "an unpacked snapshot")))
}

/// The frames of a text. A frame whose first line is damaged is left out, and the gap in the numbers of the frames
/// then reports it.
fn pack(text: &str) -> Vec<u8> {
    #[derive(Deserialize)]
    struct First {
        frame: FrameLine,
    }
    let (mut packed, mut first, mut lines) = (Vec::new(), None::<First>, Vec::new());
    // The last item only ends the last frame.
    for line in text.lines().map(|line| line.trim_matches([' ', '\u{feff}'])).chain([FRAME]) {
        if line.starts_with(FRAME) {
            let frame = first.take().and_then(|first| frame_bytes(first.frame, &lines).ok());
            packed.extend(frame.unwrap_or_default());
            first = serde_json::from_str(line).ok();
            lines.clear();
        } else if !line.is_empty() {
            lines.extend(line.as_bytes());
            lines.push(b'\n');
        }
    }
    packed
}
